"""Decides what a run deploys for a host or a DNS record while a change of it awaits approval.

Such a change is *held*. Pulumi deletes every host that a run does not declare, so pic cannot just
skip the host. It declares the host without the held change instead. A held move keeps the
namespace, a held retarget keeps the backends, and a held *widening*, a change that may let in
someone new, keeps the protection. `hosts.narrowing` then takes away the access that the host's
sources (its Ingresses or routes) no longer grant.

Sometimes pic cannot write the protection that was last approved, such as a password whose Secret no
source names any more. That is no error. The host is then *withheld*: it is blocked or, if it has no
live resource (one that exists in Pangolin), is not published. The register, the ConfigMaps with an
entry for each host, still remembers the approved protection for later runs.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.access_control.rule_lists import Rules
from pic.model.access_control.widening import (
    find_widenings,
    find_widenings_to_approve,
    restrict_policy,
)
from pic.model.notices import Reason, Verdict
from pic.model.plan import LiveResource, Record, Resource
from pic.model.register import HostEntry
from pic.planning import block_texts
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.kinds import REMOVALS, GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject, RecordSubject
from pic.planning.hosts import effective_access, private
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.next_register import Withheld


@dataclass(frozen=True, slots=True)
class Hold:
    """The form in which a run declares one host, and the form that the register remembers.

    Attributes:
        resource: The resource to declare; None to declare nothing.
        withheld: The form that the register remembers instead; None if it remembers `resource`.
    """

    resource: Resource | None
    withheld: Withheld | None = None

    @property
    def remembered_resource(self) -> Resource | None:
        """The resource from which the host's entry in the register is made; None for no entry."""
        return self.withheld.resource if self.withheld else self.resource


@dataclass
class PlanBuilder:
    """The hosts and DNS records that a run declares, while the guard is still changing them.

    Attributes:
        resources: The resources to declare, by host.
        records: The DNS records to declare, by id.
        withheld: The form in which the register has to remember each withheld host, by host.
        untouched: The hosts and records whose entry in the register stays exactly as it is.
        closed: The entry of each host that is blocked in place of being deleted.
        displaced_rules: pic's own rules for each host that keeps the rules from Pangolin's
            dashboard in their place (`dashboard_rules`).
    """

    resources: dict[str, Resource]
    records: dict[str, Record]
    withheld: dict[str, Withheld] = field(default_factory=dict)
    untouched: set[str] = field(default_factory=set)
    closed: dict[str, HostEntry] = field(default_factory=dict)
    displaced_rules: dict[str, Rules] = field(default_factory=dict)

    def set_host(self, host: str, outcome: Hold) -> None:
        """Set the resource that the run declares for a host, and whether the host is withheld."""
        self.resources.pop(host, None)
        self.withheld.pop(host, None)
        if outcome.resource:
            self.resources[host] = outcome.resource
        if outcome.withheld:
            self.withheld[host] = outcome.withheld

    def block_host(self, host: HostSubject | None, name: str, access: AccessPolicy) -> None:
        """Block a declared host, and count it as withheld.

        The register remembers `access`, and not this block. So the block ends with its cause, and
        lifting it needs no approval.

        Args:
            host: The host's live form and register entry; None if it has neither.
            name: The host name.
            access: Whom Pangolin would let in without this block.
        """
        blocked = self.resources[name].with_block()
        # While its move is held, a host is declared as it is live, so `access` may include the
        # block that the last run has set here. The register must remember a block only if it is
        # approved, or if the host's sources ask for it.
        if host and host.planned:
            is_asked_for = host.approved.blocked or host.planned.spec.policy.blocked
            access = replace(access, blocked=access.blocked and is_asked_for)
        self.set_host(name, Hold(blocked, Withheld(blocked, access)))

    def hold_changes(self, held_changes: Sequence[GuardedChange]) -> None:
        """Undo the held changes, so that the run does not deploy them."""
        by_host: dict[str, list[GuardedChange]] = {}
        # If only another namespace still asks for a DNS record, the record can have two held
        # changes. Holding the move drops the record, and holding the removal puts it back. So such
        # moves must come first.
        for change in sorted(held_changes, key=lambda change: not kinds.is_given_up(change)):
            if isinstance(change.subject, HostSubject):
                by_host.setdefault(change.subject.id, []).append(change)
            else:
                self._hold_record(change, change.subject)
        for host, changes in by_host.items():
            self.set_host(host, make_hold(changes))

    def _hold_record(self, change: GuardedChange, subject: RecordSubject) -> None:
        """Declare a DNS record with its live address; drop it if it is not live or given up.

        A record is given up if its owner no longer asks for it, and only another namespace does.
        """
        if subject.live is None or kinds.is_given_up(change):
            self.records.pop(subject.id, None)
            return
        # The planned sources stay the owners only if nothing but the address would change. If the
        # record would also move, they are in the new namespace.
        keeps_owners = change.verdict is Verdict.RETARGETED and not subject.has_planned_move
        owners = self.records[subject.id].owners if keeps_owners else ()
        self.records[subject.id] = Record(subject.live.host, subject.live.ip, owners, kept=True)

    def keep_cut_lists(self, hosts: HostSubjects, held_hosts: Collection[str]) -> None:
        """Note on each waiting host what an administrator has taken off it, for the register."""
        for name, resource in self.resources.items():
            host = hosts.find_live(name) if resource.kept or name in held_hosts else None
            if host is None or (cut_lists := host.cut_lists) == NO_ACCESS:
                continue
            self.resources[name] = replace(resource, cut_lists=cut_lists)
            if withheld := self.withheld.get(name):
                remembered = replace(withheld.resource, cut_lists=cut_lists)
                self.withheld[name] = replace(withheld, resource=remembered)

    def block_unfinished_moves(self, hosts: HostSubjects, notices: NoticeLog) -> None:
        """Block each host that an interrupted move to another namespace has left unsafe.

        This concerns the `kept` hosts, which the run declares as they are instead of finishing the
        move. Such a host may have the backend of one namespace and the password of the other. It is
        blocked if it has a credential (a password, a PIN or basic authentication), or still leads
        to the old backend.
        """
        kept_hosts = [
            resource for resource in self.resources.values() if resource.kept and not resource.port
        ]
        for resource in kept_hosts:
            host = hosts.find_live(resource.host)
            if host is None or not host.is_moving:
                continue
            # These are its credentials, and those that the interrupted write was to remove.
            credentials = {*resource.spec.access.credentials, *host.credentials_to_clear}
            if credentials or host.has_former_backend:
                self.set_host(
                    host.id, _make_block_without_credentials(resource, host, sorted(credentials))
                )
                cause = (
                    f"its move to namespace {host.owners[0]} was interrupted."
                    " pic finishes the move once the host has no other problem"
                )
                problem = block_texts.make_block_problem(Reason.HOST_FAILED, host.id, cause)
                notices.put(problem.to_notice(host.about))


def _make_block_without_credentials(
    resource: Resource, host: HostSubject, credentials: Sequence[str]
) -> Hold:
    """Return a host as withheld: blocked, and with the named credentials removed.

    After an interrupted move, nobody knows which namespace has set those credentials.
    """
    policy = replace(resource.spec.policy, blocked=True)
    for credential in credentials:
        # Should someone lift the block, visitors still meet a login.
        policy = replace(policy.with_part(Part(credential), None), sso=True)
    blocked = replace(resource, spec=resource.spec.with_policy(policy))
    # The run declares the blocked host, while the register remembers the approved access.
    return Hold(blocked, Withheld(blocked, host.approved))


def make_hold(changes: Sequence[GuardedChange]) -> Hold:
    """Return the form in which the run declares one host, given all its held changes.

    If a removal or a move is held, the host stays as it is live. Nothing is declared for:

    - a new host that takes the name of a server such as Pangolin (`SHADOWING`);
    - a host that only another namespace still asks for, unless its removal is held too;
    - a held take-over of a resource that someone else has made.

    Any other host gets the planned changes that are not held.
    """
    by_verdict = {
        change.verdict: change.subject
        for change in changes
        if isinstance(change.subject, HostSubject)
    }
    for verdict in REMOVALS:
        if verdict in by_verdict:
            return make_live_form_hold(by_verdict[verdict])
    host = next(iter(by_verdict.values()))
    resource = host.planned
    if resource is None or Verdict.SHADOWING in by_verdict:
        return Hold(None)
    if any(
        kinds.is_given_up(change) or isinstance(change, kinds.ResourceTakeOver)
        for change in changes
    ):
        return Hold(None)
    # If any held change is about more than access, the host's move cannot go ahead.
    if host.is_moved_by(resource) and not _concern_only_access(changes):
        return make_live_form_hold(host)
    return _make_partial_hold(resource, host, changes)


def _concern_only_access(changes: Sequence[GuardedChange]) -> bool:
    """Say whether all changes are about access in Pangolin, so that new backends may pass."""
    return all(isinstance(change, kinds.AccessChange | kinds.ForeignSecrets) for change in changes)


def _make_partial_hold(
    resource: Resource, host: HostSubject, changes: Sequence[GuardedChange]
) -> Hold:
    """Return a planned host without its held widenings, and with its live backends if needed.

    The live backends stay if any held change is about more than access. If the hold needs the
    backends or the protection of a live resource and there is none, nothing is declared.
    """
    credentials_from_other_namespace = [
        credential
        for change in changes
        if isinstance(change, kinds.ForeignSecrets)
        for credential in change.secrets
    ]
    held_parts = frozenset(part for change in changes for part in kinds.get_held_parts(change))
    wanted = effective_access.compute_policy_after(resource, host.current)
    if credentials_from_other_namespace:
        # The guard judged the access with these credentials in place. Without them, any other part
        # could let in someone new, so those parts are held too.
        held_parts |= frozenset(Part) - {Part.BLOCKED, Part.ENABLED}
        wanted = _compute_policy_without_credentials(
            resource, host, credentials_from_other_namespace
        )
    may_open = host.approved.blocked or (host.approved.has_login and not wanted.has_login)
    has_change_at_proxy = any(map(list_proxy_tokens, changes))
    if may_open and host.entry.proxy and has_change_at_proxy:
        # The hold keeps the host at its old proxy (ingress controller or Gateway), but the guard
        # has checked only the routes at the planned one. Without its block or login, the host could
        # expose unchecked routes, so all of its access is held.
        held_parts = frozenset(Part)
    # The held parts of the access, such as the roles or the rules, stay as they were approved. All
    # others follow the plan.
    allowed = wanted.with_parts_from(host.approved, held_parts)
    # A widening has `ignores_limit` if it ends protection that someone has set outside pic.
    if host.current is None and (
        credentials_from_other_namespace or any(change.ignores_limit for change in changes)
    ):
        # A new resource would get a copy of the protection that others had set. pic would count the
        # copy as its own, and the settings may let pic remove that without an approval.
        return Hold(None, Withheld(resource, allowed))
    if not _concern_only_access(changes):
        if host.live is None:
            return Hold(None)
        resource = _with_live_backends(resource, host.live, is_private=wanted.private)
    return _make_widening_hold(resource, host, allowed=allowed, wanted=wanted)


def _compute_policy_without_credentials(
    resource: Resource, host: HostSubject, credentials: Sequence[Part]
) -> AccessPolicy:
    """Return the policy that a host would have if its resource did not ask for `credentials`.

    A credential that someone else has set stays as it is live. One that pic has set is removed.
    """
    # This is the live access that stays in Pangolin when the resource is written.
    live_policy = replace(
        effective_access.compute_surviving_policy(resource, host.current), managed=frozenset()
    )
    policy = effective_access.compute_policy_after(resource, host.current).with_parts_from(
        live_policy, credentials
    )
    # `managed` has the parts of a policy that pic sets.
    for credential in host.approved.managed.intersection(credentials):
        policy = policy.with_part(credential, None)
    return policy


def make_live_form_hold(host: HostSubject) -> Hold:
    """Return a host in its live form, but without any edit that widens its approved access.

    Nothing is declared if the host is not live.
    """
    if host.live is None:
        return Hold(None)
    resource = make_live_form(host.live)
    return _make_widening_hold(
        resource,
        host,
        allowed=host.approved,
        wanted=effective_access.compute_policy_after(resource, host.live),
    )


def _with_live_backends(resource: Resource, live: LiveResource, *, is_private: bool) -> Resource:
    """Return a host in its live form, made private or public as `is_private` says.

    The host stays public if it has no backends, or has some that private hosts do not support. A
    switch between private and public drops the other access settings and the health checks.
    """
    kept = make_live_form(live)
    if resource.namespace == kept.namespace:
        # A resource that is read from Pangolin does not name its sources (`owners`). They are taken
        # from the plan, or the register would forget them.
        kept = replace(
            kept,
            owners=resource.owners,
            labels=resource.labels,
            tenants=resource.tenants,
            requires_login=resource.requires_login,
            spec=replace(kept.spec, targets=resource.waiting_backends or kept.spec.targets),
        )
    spec = kept.spec
    if is_private == bool(spec.access.private):
        return kept
    if is_private and (not spec.targets or private.find_backend_problem(spec.access, spec.targets)):
        return kept
    access = Access(private=True) if is_private else NO_ACCESS
    backends = tuple(replace(backend, health=None) for backend in spec.targets)
    return replace(kept, spec=replace(spec, access=access, targets=backends))


def _make_widening_hold(
    resource: Resource, host: HostSubject, allowed: AccessPolicy, wanted: AccessPolicy
) -> Hold:
    """Return a host with only the parts of the wanted access that let in nobody new.

    The host is withheld if pic cannot write such an access.

    Args:
        resource: The resource to declare, whose access is replaced.
        host: The host that the resource is for.
        allowed: The access that must not be widened.
        wanted: The access that the host would have without the hold.
    """
    # This takes from `wanted` each part that only keeps visitors out.
    policy = restrict_policy(allowed, wanted)
    live = host.current
    if policy.private != bool(resource.spec.access.private) and live:
        resource = _with_live_backends(resource, live, is_private=policy.private)
    # pic clears only the parts that are `managed`. So a part that pic set earlier stays managed,
    # even if the new policy lacks it.
    if live and effective_access.is_updated_in_place(resource, live):
        policy = replace(policy, managed=policy.managed | allowed.managed)
    spec = resource.spec.with_policy(
        _without_unwritable_credentials(policy, wanted, resource, host)
    )
    declared = replace(resource, spec=spec)
    # This is the access that Pangolin would enforce once `declared` is written.
    in_force = effective_access.compute_policy_after(declared, live)
    # Replacing an email whitelist with `sso` needs no approval, unless the host has a credential
    # too. If this run dropped that credential, the next run would find nothing to approve, and
    # would deploy the held change.
    drops_credential = bool(policy.credentials.keys() - in_force.credentials.keys())
    ends_itself = drops_credential and not find_widenings_to_approve(in_force, wanted)
    can_be_written = policy.private == in_force.private and not find_widenings(allowed, in_force)
    # A host without a resource or a backend lets nobody in. The hold must not put it online with a
    # way in that the register remembers, but that the sources no longer ask for.
    serves_nobody = live is None or live.is_bare
    opens_from_memory = serves_nobody and bool(find_widenings(wanted, in_force))
    if can_be_written and not ends_itself and not opens_from_memory:
        return Hold(declared)
    # pic cannot write an access that is as narrow as the allowed one, so it withholds the host.
    if policy.emails == ():
        # The register cannot store a whitelist that is on but empty, so it gets the allowed one.
        policy = policy.with_part(Part.EMAILS, allowed.emails)
    # Only a resource in Pangolin that pic updates in place is blocked. Any other host is not
    # published.
    if live is None or not effective_access.is_updated_in_place(declared, live):
        return Hold(None, Withheld(resource, replace(allowed, managed=policy.managed)))
    # Should someone lift the block, visitors of a host that had a login still meet one.
    needs_login = allowed.has_login and not in_force.has_login
    http = replace(spec.http, block_access=True, sso=spec.http.sso or needs_login)
    # A resource without backends gets none, so the next run still knows that it has served nobody.
    backends = () if live.is_bare else spec.targets
    blocked = replace(declared, spec=replace(spec, http=http, targets=backends))
    return Hold(blocked, Withheld(blocked, replace(policy, private=in_force.private)))


def _without_unwritable_credentials(
    policy: AccessPolicy, wanted: AccessPolicy, resource: Resource, host: HostSubject
) -> AccessPolicy:
    """Return a policy without the credentials that pic cannot write and Pangolin will not keep.

    pic can write a credential only while a source names its Secret. It never passes a credential on
    to another namespace.
    """
    kept_by_pangolin = effective_access.compute_surviving_policy(resource, host.current).credentials
    # During a move, the password in Pangolin may still be that of the former namespace.
    if moves.is_move(host.entry, resource) or host.is_moving or host.entry.withheld:
        kept_by_pangolin = {}
    for credential, stamp in policy.credentials.items():
        # A stamp names the version of the Secret that a credential came from. It differs from the
        # wanted one if no source asks for that version any more.
        is_unwritable = bool(stamp) and stamp != wanted.credentials.get(credential)
        if is_unwritable and credential not in kept_by_pangolin:
            policy = policy.with_part(credential, None)
    return policy
