"""Finds the hosts whose access a plan widens, and describes each widening as a change to hold.

A host has at most two such changes: one for the end of its login or its block, and one for all
other widenings. Reports and settings call their verdict `weakened`.

The digest of a change covers its `difference`: the texts for the access that the host keeps, and
for the access that it would get. Release 0.2 hashed other texts, `difference_0_2`, and its digests
stay valid after an upgrade.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.core import wording
from pic.core.remedies import Deploy
from pic.model.access_control.access import ALLOW, CREDENTIALS, DENY, AccessRule
from pic.model.access_control.coverage import misses_login
from pic.model.access_control.policy import (
    LOGINS,
    MEMBERS,
    SECRETS,
    AccessLevel,
    AccessPolicy,
    Part,
    opens_host,
)
from pic.model.access_control.rule_lists import RuleAdded, RuleRemoved
from pic.model.access_control.widening import (
    Widening,
    find_widenings_to_approve,
    restrict_policy,
)
from pic.model.formats import BLOCK, LOGIN
from pic.model.ingress import UNLISTED, Ingress, Key
from pic.model.names import GATEWAY, INGRESS
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.plan import Resource
from pic.model.register import Barrier, HostEntry
from pic.model.resource_types import KIND
from pic.planning.desired import Desired
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import Difference, GuardedChange, HostSubject
from pic.planning.hosts import effective_access, protections
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import change_reasons
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations
from pic.planning.sources.keys import REQUIRE_LOGIN, SECRET_REFS
from pic.planning.sources.selection import find_controller

# The protection that stays while a part's widening is held. Digests hash these texts: keep them.
_STAYS = {
    Part.ROLES: "roles",
    Part.USERS: "users",
    Part.EMAILS: "whitelist",
    Part.RULES: "rules",
    **dict.fromkeys((*SECRETS, Part.SSO, Part.LINKS, Part.CLIENTS), "login methods"),
    Part.PRIVATE: "private visibility",
    Part.ENABLED: "disabled state",
    Part.CERTIFICATE: "client certificate",
    Part.SHARED: "shared policy",
}
_LOGIN_AND_BLOCK_PARTS = {LOGIN: LOGINS, BLOCK: frozenset({Part.BLOCKED})}
_UNMANAGED_NOTE = (
    "Under this or an earlier name, the host had protection that was set outside pic{}. A new"
    " resource would not have that protection"
)


def find_widening_changes(
    request: PlanRequest, hosts: HostSubjects, moving: Collection[str], desired: Desired
) -> Iterator[GuardedChange]:
    """Yield each planned change that lets more visitors reach a host.

    Args:
        request: The input of planning.
        hosts: The hosts of the plan.
        moving: The hosts whose move to another namespace needs an approval. That approval shows the
            old and the new login, block and visibility, so it covers their loss, but no other
            widening.
        desired: It has the routes of the hosts behind a Gateway.
    """
    ingresses = request.snapshot.index_sources()
    for name, resource in hosts.planned.items():
        host = hosts.find_with_history(resource)
        if host is None:
            continue
        before, wanted = host.compare_access(resource)
        if name in moving:
            before = replace(before, private=wanted.private)
        if find_widenings_to_approve(before, wanted):
            # A move's approval covers the login and the block, and an older CRD cannot keep them.
            guards_login_and_block = name not in moving and request.snapshot.schema.protection
            with_routes = change_reasons.with_routes_as_owners(resource, desired, ingresses)
            widened = _WidenedHost(
                host=host,
                resource=with_routes,
                wanted=wanted,
                ingresses=ingresses,
                guards_login_and_block=guards_login_and_block,
            )
            for change in widened.find_changes(before):
                reworded = _with_allow_list_reason(request, change, ingresses)
                yield _with_default_login_reason(request, reworded, host)


def find_default_login_hosts(
    request: PlanRequest, planned: Mapping[str, Resource], declared: Collection[str]
) -> set[str]:
    """Return the declared hosts whose login, if they have one, came from `pic:defaultLogin`."""
    entries = request.memory.register.hosts
    is_on = request.settings.default_login
    had_default_login = {
        host for host in declared if host in entries and entries[host].login_by_default
    }
    if not (is_on or had_default_login):
        return set()
    ingresses = request.snapshot.index_sources()

    def has_default_login(host: str) -> bool:
        resource = planned.get(host)
        if resource is None or resource.kept or not resource.spec.http.sso:
            # Its sources did not decide this login, so the login still has its earlier cause.
            return host in had_default_login
        return is_on and _lacks_login_annotations(resource, ingresses)

    return set(filter(has_default_login, declared))


def _lacks_login_annotations(resource: Resource, ingresses: Mapping[Key, Ingress]) -> bool:
    """Say whether all sources of a host are Ingresses without an annotation for a login.

    Those annotations are `sso` and those that imply it.
    """
    keys = {f"{annotations.PREFIX}{name}" for name in (change_reasons.SSO, *annotations.IMPLY_SSO)}
    sources = [ingresses.get(owner.about.key) for owner in resource.owners]
    # An HTTPRoute (`source.route`) does not count, since it may inherit a login from its Gateway.
    return bool(sources) and all(
        source and not source.route and keys.isdisjoint(source.annotations) for source in sources
    )


def _with_default_login_reason(
    request: PlanRequest, change: GuardedChange, host: HostSubject
) -> GuardedChange:
    """Return a change, and name `pic:defaultLogin` in its reason if that is the cause.

    It is the cause if the host loses a login that came from this setting, which is now off.
    """
    default_has_ended = host.entry.login_by_default and not request.settings.default_login
    if not (default_has_ended and change.ends_login):
        return change
    cause = f"the login came from {wording.name_setting('defaultLogin')}, which is now off"
    return replace(change, reason=f"{cause}, and {change.reason}")


def _with_allow_list_reason(
    request: PlanRequest, change: GuardedChange, ingresses: Mapping[Key, Ingress]
) -> GuardedChange:
    """Return a change, with another reason if it ends the block of a host behind a proxy.

    pic also blocks such a host because of an address allow list at the proxy. So the reason must
    name both possible causes of the block. Any other change is returned as it is.
    """
    source = ingresses.get(change.subject.about.key)
    has_proxy = change.subject.about.kind == GATEWAY or (
        source and find_controller(source, request.settings)
    )
    what_ends = change.difference[0]
    if what_ends != BLOCK or not has_proxy:
        return change
    reason = (
        f"neither {change_reasons.BLOCK} nor an address allow list keeps the host blocked any more"
    )
    # This name stands for all objects of a kind that pic has no permission to list.
    if any(unreadable.name == UNLISTED for unreadable in request.snapshot.all_unreadable):
        reason = (
            "pic sees no cause for the block any more, but an address allow list may be among the"
            " objects that it may not list"
        )
    return replace(change, reason=reason)


def describe_bypass(other_host: str, bypassed: Barrier) -> str:
    """Return a clause on the protection of another host that a second name would bypass."""
    barrier = {
        Barrier.LOGIN: f"without the login that {other_host} got in Pangolin's dashboard",
        Barrier.ADDRESS_LIST: (
            f"without the list of addresses that {other_host} got in Pangolin's dashboard"
        ),
        Barrier.BLOCK: "which should have a login and had lost it",
        Barrier.UNREAD_RULES: "whose rules pic has failed to read. Each run tries again",
    }[bypassed]
    return f"the host may lead to the same application as {other_host}, {barrier}"


def _explain_second_name(change: GuardedChange, entry: HostEntry, wanted: AccessPolicy) -> str:
    """Return why a new public host waits, which would bypass the protection of another host."""
    reason = f"{describe_bypass(entry.second_name_of, entry.bypassed)}. "
    if wanted.has_login:
        reason += (
            "Visitors can skip the new host's login. To protect all of it, remove the allow rules"
            f" from {annotations.PREFIX}rules"
        )
    else:
        reason += (
            f"To protect the new host, add the annotation {annotations.PREFIX}sso or"
            f" {annotations.PREFIX}{SECRET_REFS['password']}"
        )
    if entry.bypassed is Barrier.ADDRESS_LIST:
        reason += f", or repeat the list in {annotations.PREFIX}rules"
    return reason if change.ends_login_or_block else f"{change.reason}. Besides, {reason}"


@dataclass(frozen=True, slots=True)
class _WidenedHost:
    """Describes the widenings of one host.

    Attributes:
        resource: The host as it is planned.
        wanted: The access that the host would have after the run.
        guards_login_and_block: Whether the end of its login or its block needs its own approval.
    """

    host: HostSubject
    resource: Resource
    wanted: AccessPolicy
    ingresses: Mapping[Key, Ingress]
    guards_login_and_block: bool

    @property
    def _lacks_required_login(self) -> bool:
        """Whether an approval would end in a block, and not in a public host."""
        return self.resource.requires_login and misses_login(self.wanted)

    def find_changes(self, before: AccessPolicy) -> Iterator[GuardedChange]:
        """Yield the changes to hold, given the access that the host has before the run.

        The run deploys at once each restriction that keeps visitors out. So the changes are
        measured from that stricter access, and the next run finds the same changes and digests.
        """
        # Up to the first release of 0.2.0, pic measured from `before`, and those digests must still
        # approve a change. There are at most two changes, which `ends_login_or_block` tells apart.
        older_differences = {
            change.ends_login_or_block: change.legacy_difference
            for change in self._make_changes(before)
        }
        # Losing protection that someone has set outside pic needs an approval whatever the limit.
        loses_unmanaged = self._loses_unmanaged(before)
        # So does any widening of a resource that `pic:takeOver` names (`offered`), since others
        # have protected it.
        is_taken_over = bool(self.host.current and self.host.current.offered)
        opens = opens_host(before, self.wanted) and self.wanted.label == AccessLevel.PUBLIC
        own_credentials = self.host.entry.access.credentials
        unmanaged_credentials = [
            CREDENTIALS[credential]
            for credential in before.credentials
            if credential not in own_credentials
        ]
        example = f", such as its {unmanaged_credentials[0]}" if unmanaged_credentials else ""
        note = _UNMANAGED_NOTE.format(example)
        other_host = "" if self.host.current else self.host.entry.second_name_of
        stricter = replace(restrict_policy(before, self.wanted), unseen_login=before.unseen_login)
        for change in self._make_changes(stricter):
            reason = f"{change.reason}. {note}" if loses_unmanaged else change.reason
            if other_host:
                reason = _explain_second_name(change, self.host.entry, self.wanted)
            older = older_differences.get(change.ends_login_or_block)
            yield replace(
                change,
                reason=reason,
                older_difference=older,
                ignores_limit=loses_unmanaged or is_taken_over or bool(other_host),
                opens=opens and not self._lacks_required_login,
            )

    def _loses_unmanaged(self, before: AccessPolicy) -> bool:
        """Say whether a new resource would lack protection that no annotation has asked for.

        Someone has set such protection in Pangolin, and it ends with the live resource. So the
        result is False if pic updates that resource in place.
        """
        current = self.host.current
        if current and not effective_access.is_replaced(self.resource, current):
            return False
        # `entry.declared` is the access that pic itself has set. A widening that this does not
        # explain is the loss of someone else's protection.
        by_annotations = find_widenings_to_approve(self.host.entry.declared, self.wanted)
        return any(
            widening not in by_annotations
            for widening in find_widenings_to_approve(before, self.wanted)
        )

    def _make_changes(self, before: AccessPolicy) -> Iterator[GuardedChange]:
        """Yield a change for the lost login or block, and another for all other widenings.

        A host that becomes private, or stops being private, gets a single change instead.
        """
        # These are the widenings that need an approval. The `token` of each describes it.
        found = find_widenings_to_approve(before, self.wanted)
        lost = [widening.token for widening in found if widening.token in _LOGIN_AND_BLOCK_PARTS]
        others = [widening for widening in found if widening.token not in _LOGIN_AND_BLOCK_PARTS]
        lost_parts = frozenset(part for token in lost for part in _LOGIN_AND_BLOCK_PARTS[token])
        if others and before.private != self.wanted.private:
            # With another visibility it is another resource, so no part can pass on its own.
            yield self._make_visibility_change(others, lost)
            return
        if lost and self.guards_login_and_block:
            yield self._make_login_or_block_change(lost, lost_parts)
        if others:
            # One difference serves both the reports and the digests of release 0.2.
            difference = _describe_difference(others)
            yield self._make_widening_change(
                difference=difference,
                difference_0_2=difference,
                found=others,
                parts=frozenset(Part) - lost_parts,
            )

    def _make_login_or_block_change(
        self, lost: Sequence[str], parts: frozenset[Part]
    ) -> GuardedChange:
        """Return the change that ends a login or a block, with the annotations that are missing.

        `lost` has `LOGIN`, `BLOCK` or both, and `parts` the parts of the policy that they stand
        for. The reason says which annotations the sources have dropped, or else that no source asks
        for them.
        """
        host = self.host
        what = " and ".join(lost)
        credentials = host.entry.access.credentials
        lost_annotations = self._list_lost_annotations(lost)
        details = change_reasons.explain_missing_annotations(
            self.resource, self.ingresses, lost_annotations
        ).text
        kinds = " or ".join(sorted({owner.about.kind for owner in self.resource.owners})) or INGRESS
        # The reason is empty if pic is not sure that an annotation was removed.
        reason = change_reasons.describe_dropped_annotations(
            self.resource, self.ingresses, lost_annotations, host.entry
        )
        if not reason:
            reason = f"no {kinds} asks for the {what}"
            if details:
                reason += f". {details}"
        if LOGIN in lost:
            reason = change_reasons.with_default_login_hint(reason, host.entry, host.live)
        # If the login consists of credentials alone, the report names them: "keeps its password".
        meanwhile = ""
        if lost == [LOGIN] and credentials and change_reasons.SSO not in lost_annotations:
            meanwhile = (
                f"keeps its {' and '.join(CREDENTIALS[credential] for credential in credentials)}"
            )
        if self.resource.kept and lost == [LOGIN] and host.live and host.live.is_observed:
            # A held host is planned in its live form, so its Ingress may still ask for the login.
            reason = "the login was removed in Pangolin, and the host would be public without it"
        after = self.wanted
        if self._lacks_required_login:
            reason += f". Without a login, {annotations.PREFIX}{REQUIRE_LOGIN} blocks the host"
            after = replace(after, blocked=True)
        difference = what, protections.describe_policy(after)
        difference_0_2 = what, protections.format_digest_token(self.resource.spec.policy)
        return GuardedChange(
            verdict=Verdict.WEAKENED,
            subject=host,
            difference=difference,
            hashed_difference=(what, protections.describe_for_digest(after)),
            reason=reason,
            difference_0_2=difference_0_2,
            parts=parts,
            ends_login_or_block=True,
            meanwhile=meanwhile,
        )

    def _list_lost_annotations(self, lost: Collection[str]) -> list[str]:
        """Return the annotations that would ask for the host's lost `BLOCK` or `LOGIN` again."""
        entry = self.host.entry
        keys = []
        if BLOCK in lost:
            keys.append(change_reasons.BLOCK)
        if LOGIN in lost:
            credentials = entry.access.credentials
            keys += [SECRET_REFS[credential] for credential in credentials]
            drops_requirement = entry.requires_login and not self.resource.requires_login
            if drops_requirement:
                keys.append(REQUIRE_LOGIN)
            if entry.sso or not (credentials or drops_requirement):
                keys.append(change_reasons.SSO)
        return keys

    def _make_visibility_change(
        self, found: Sequence[Widening], lost: Collection[str]
    ) -> GuardedChange:
        """Return the single change for a host that becomes private, or stops being private.

        `found` has its widenings. `lost` has `LOGIN` or `BLOCK` if the host loses those too.
        """
        # This one approval covers all of the new access, so the difference must name that access.
        kept_while_held = _STAYS[Part.PRIVATE]
        label_prefix = "on the internet: "
        if self.wanted.private:
            kept_while_held = "login on the internet"
            label_prefix = ""
        label = protections.describe_policy(self.wanted)
        # Release 0.2 hashed another text for the access, and its digests still approve the change.
        label_0_2 = protections.format_digest_token(self.resource.spec.policy)
        _, widenings_text = _describe_difference(found)
        difference = kept_while_held, f"{widenings_text} ({label_prefix}{label})"
        difference_0_2 = kept_while_held, f"{widenings_text} ({label_prefix}{label_0_2})"
        change = self._make_widening_change(
            difference, difference_0_2, found, parts=frozenset(Part)
        )
        hashed_value = (
            f"{widenings_text} ({label_prefix}{protections.describe_for_digest(self.wanted)})"
        )
        change = replace(change, hashed_difference=(kept_while_held, hashed_value))
        if BLOCK in lost:
            return replace(change, reason=f"{change.reason}. The {BLOCK} would also end")
        return change

    def _make_widening_change(
        self,
        difference: Difference,
        difference_0_2: Difference,
        found: Sequence[Widening],
        parts: frozenset[Part],
    ) -> GuardedChange:
        """Return one change for widenings such as a new role, a new password or a removed rule.

        `difference` has a report's texts for the access that the host keeps and would get.
        `difference_0_2` is the same for the digests of release 0.2. `parts` are the parts of the
        policy that must not widen during the hold.
        """
        remarks = dict.fromkeys(widening.remark for widening in found if widening.remark)
        reason = "; ".join((f"more visitors would get in: {difference[1]}", *remarks))
        if any(widening.part is Part.RULES for widening in found):
            reason += _describe_waiting_rules(self.host.approved.rules, self.wanted.rules)
        # `meanwhile` tells the user what the host does until the approval.
        meanwhile = ""
        if all(widening.part in MEMBERS for widening in found):
            # A login for administrators has no roles or users that it could keep.
            members = " or ".join(dict.fromkeys(_STAYS[widening.part] for widening in found))
            meanwhile = f"lets in no further {members}"
        return GuardedChange(
            verdict=Verdict.WEAKENED,
            subject=self.host,
            difference=difference,
            reason=reason,
            difference_0_2=difference_0_2,
            parts=parts,
            meanwhile=meanwhile,
            member_lists=_describe_member_lists(found, self.host.approved, self.wanted),
        )


def _describe_member_lists(
    found: Sequence[Widening], before: AccessPolicy, after: AccessPolicy
) -> tuple[str, ...]:
    """Return the old and the new lists, such as `roles: Devs`; nothing if they do not say all."""
    parts = dict.fromkeys(widening.part for widening in found)
    if before.private != after.private or before.sso != after.sso:
        return ()
    if list(parts) == [Part.RULES] and not before.get_unread_reason(Part.RULES):
        return _describe_rule_sides(found)
    if any(part not in (*MEMBERS, Part.EMAILS) or before.get_unread_reason(part) for part in parts):
        return ()

    def describe_list(policy: AccessPolicy, part: Part) -> str:
        members = ", ".join(sorted(getattr(policy, part) or ()))
        return f"{_STAYS[part]}: {members or 'none'}"

    return tuple("; ".join(describe_list(side, part) for part in parts) for side in (before, after))


def _describe_rule_sides(found: Sequence[Widening]) -> tuple[str, ...]:
    """Return the added and removed rules, as before and as after; nothing for any other edit."""
    # A run may narrow the whole list between a review and its approval, but not these rules.
    before, after = [], []
    for widening in found:
        match widening.edit:
            case RuleAdded(rule):
                before.append(f"without {rule}")
                after.append(f"with {rule}")
            case RuleRemoved(rule):
                before.append(f"with {rule}")
                after.append(f"without {rule}")
            case _:
                return ()
    return f"rules {', '.join(before)}", f"rules {', '.join(after)}"


def _describe_waiting_rules(kept: Sequence[AccessRule], wanted: Sequence[AccessRule]) -> str:
    """Return a sentence that names the stricter rules which wait together with a held list.

    A user would expect a new `deny`, or the removal of an `allow`, to take effect at once. The
    result is empty if the wanted list has no such edit.
    """
    edits = [f"adding {rule}" for rule in wanted if rule.action == DENY and rule not in kept]
    for old in kept:
        is_still_allowed = any(rule.action == ALLOW and rule.covers(old) for rule in wanted)
        if old.action == ALLOW and not is_still_allowed:
            edits.append(f"removing {old}")
    if not edits:
        return ""
    return (
        ". pic writes a list of rules only as a whole, so this waits too:"
        f" {annotations.format_first_names(edits)}"
    )


def _describe_difference(found: Sequence[Widening]) -> Difference:
    """Return the protection that a host keeps while widenings are held, and a list of them.

    Both are text, such as `("roles", "role Devs added")`.
    """
    kept_while_held = " and ".join(dict.fromkeys(_STAYS[widening.part] for widening in found))
    return kept_while_held, ", ".join(widening.token for widening in found)


def report_unapproved(
    request: PlanRequest,
    unapproved_widenings: Sequence[GuardedChange],
    declared: Mapping[str, Resource],
    notices: NoticeLog,
) -> None:
    """Warn of each widening that a run deploys only because `pic:maxWeakened` is not set."""
    if request.settings.max_weakened is not None or request.protects_only:
        return
    for subject, _ in _list_deployed_widenings(unapproved_widenings, declared):
        host = subject.id
        message = (
            f"{host} lets more visitors in without an approval, because"
            f" {wording.name_setting('tenants')} is one and {wording.name_setting('maxWeakened')}"
            f" is not set. To hold such changes, set {wording.name_setting('maxWeakened')} to 0"
        )
        notices.put(Notice(Reason.OPENED_UNAPPROVED, subject.about, message, host))


def report_auto_approved(
    approved: Sequence[GuardedChange], declared: Mapping[str, Resource], notices: NoticeLog
) -> None:
    """Name each widening that a run deploys because `pic:autoApprove` has approved it."""
    for host, found in _list_deployed_widenings(approved, declared):
        phrases = [
            f"{widening.token} removed" if widening.ends_login_or_block else widening.token
            for widening in found
        ]
        message = (
            f"{wording.name_setting('autoApprove')} has approved an edit of {host.id} that lets"
            f" more visitors in: {', '.join(phrases)}"
        )
        notices.put(Notice(Reason.AUTO_APPROVED, host.about, message, host.id))


def _list_deployed_widenings(
    passing: Sequence[GuardedChange], declared: Mapping[str, Resource]
) -> Iterator[tuple[HostSubject, list[Widening]]]:
    """Yield the host of each change with its widenings, unless another hold keeps its access."""
    for name, host in {change.subject.id: change.subject for change in passing}.items():
        if isinstance(host, HostSubject) and name in declared:
            after = effective_access.compute_policy_after(declared[name], host.current)
            if found := find_widenings_to_approve(host.approved, after):
                yield host, found


def drop_unsupported_protection(
    request: PlanRequest, resources: Mapping[str, Resource], notices: NoticeLog
) -> dict[str, Resource]:
    """Return the resources, each without its login and block if the CRD has no such fields.

    Each host that loses a login or a block gets a notice. A hold would not help, because the API
    server drops those fields. The register remembers them, so they come back with the CRD.
    """
    if request.snapshot.schema.protection:
        return dict(resources)
    supported = {}
    for host, resource in resources.items():
        entry = request.memory.find_entry(host)
        if entry and entry.namespace == resource.namespace and (entry.sso or entry.block_access):
            message = (
                f"{host} has lost its {protections.describe_policy(entry.declared)},"
                " because the CRD has no sso and no blockAccess any more."
                f" Restore the CRD and {wording.advise(Deploy())}, or remove the host"
            )
            about = resource.owners[0].about if resource.owners else Ref(KIND, *resource.key)
            notices.put(Notice(Reason.PROTECTION_UNSUPPORTED, about, message, host))
        http = replace(resource.spec.http, sso=None, block_access=None)
        supported[host] = replace(resource, spec=replace(resource.spec, http=http))
    return supported
