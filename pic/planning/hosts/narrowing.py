"""Takes from a kept or held host each way in that its sources no longer write. No I/O.

Each access annotation is judged alone. If it is valid or absent, what it takes away is gone,
whatever else is wrong with the host. An invalid or misspelt list counts item by item
(`valid_items`). If anything else is unclear, or its source is deleted or unread, its part stays.

The result never admits anyone new, and never lacks a login that the host had. It leaves alone the
parts from Pangolin's dashboard for which there is no annotation. If no access that pic can write is
narrow enough, the guard blocks the host.

Other code changes the access of such a host too. `merge` adds what valid sources ask for, so that
it can be approved, and drops the members that the dashboard has added. Several passes of the guard
set or lift a block, and these of its modules change more:

- `holds` takes out what is not approved, and the credentials of an interrupted move.
- `dashboard_rules` keeps or gives up the rules that the dashboard has made stricter.
- `register_capacity` adds a requested login to a host that the register has no more room for.
- `protectors` undoes the narrowing of a list that would need more room in a full register.
- `widened_hosts` drops a login or a block that the CRD has no field for.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from pic.model import names
from pic.model.access_control.access import DENY, NO_ACCESS, Access, AccessRule
from pic.model.access_control.policy import (
    LOGINS,
    MEMBERS,
    OPTIONAL,
    SECRETS,
    AccessPolicy,
    Part,
    make_declared_policy,
    refuses_everyone,
)
from pic.model.access_control.secrets import Stamp
from pic.model.ingress import Ingress, Key
from pic.model.notices import Reason
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Cause
from pic.planning.desired import Narrowed
from pic.planning.hosts import (
    access_merge,
    effective_access,
    member_lists,
    target_limits,
    written_access,
)
from pic.planning.hosts.claims import Claim, ClaimedHost, Claims
from pic.planning.hosts.rules import HostRules
from pic.planning.hosts.written_access import WrittenAccess, list_named_methods
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PASSING, PREFIX
lazy from pic.model.access_control.widening import restrict_policy
lazy from pic.planning.hosts import logins, valid_items
lazy from pic.planning.hosts.role_slips import RoleSlips

# The parts of a policy that belong to each login method.
_METHOD_PARTS = {
    Part.SSO: (Part.SSO, *MEMBERS),
    **{method: (method,) for method in (Part.EMAILS, *SECRETS)},
}


@dataclass(frozen=True, slots=True)
class _Host:
    """A host to narrow.

    Attributes:
        unseen: The annotations of its deleted or unread sources.
        has_unclear_members: Whether a list of roles or users is invalid or misspelt as written.
    """

    live: LiveResource
    entry: HostEntry
    written: WrittenAccess
    unseen: frozenset[str]
    has_unclear_members: bool


class Narrower:
    """Narrows the hosts of one plan."""

    def __init__(self, request: PlanRequest, rules: HostRules, claims: Claims) -> None:
        self._request = request
        self._rules = rules
        self._claimed_gateways = claims.gateways
        # Planning has warned that an operator cannot protect these hosts, and they get a block.
        unsupported = target_limits.find_unsupported_protections(
            claims.of_hosts, request.snapshot.schema
        )
        self._unsupported_hosts = {claim.host for claim, _ in unsupported}

    def narrow_host(
        self,
        resource: Resource,
        live: LiveResource,
        sources: Sequence[Ingress],
        protectors: Sequence[Ingress],
        *,
        awaits_new_login: bool = False,
    ) -> Narrowed:
        """Return a host without the visitors whom its sources refuse.

        The guard may still change the result, as the module's docstring says.

        Args:
            resource: The host as it would be declared.
            live: The host as its target has it.
            sources: The Ingresses, routes and Gateways that decide who gets in.
            protectors: Those that may block the host, or give it a first login.
            awaits_new_login: Whether only the held swap of its login keeps it from being private.
        """
        entry = self._request.memory.find_entry(live.host) or make_entry_from_live(live)
        before = effective_access.compute_policy_after(resource, live)
        unseen = written_access.find_unseen_annotations(entry, sources)
        valid = valid_items.with_valid_items(sources, entry, before, self._is_supported)
        is_unclear = member_lists.has_unclear_list(self._read_sources(sources, entry).separate)
        host = _Host(live, entry, self._read_sources(valid, entry), unseen, is_unclear)
        protecting = [
            claim for source in protectors for claim in self._read_sources([source], entry).separate
        ]
        wanted = before
        if any(claim.options.asks_for_block for claim in protecting):
            wanted = replace(wanted, blocked=True)
        # If login and rules come from a policy that is `shared` in Pangolin, pic can only block.
        if not before.shared:
            if not before.has_login:
                wanted = self._add_first_login(wanted, protecting, host)
                if not wanted.has_login and self._regains_default_login(sources, host):
                    wanted = replace(wanted, sso=True)
            if self._request.snapshot.schema.access:
                wanted = self._narrow_rules(self._narrow_login(wanted, host), host)
        after = restrict_policy(before, wanted)
        # A block keeps the old list, so that the correction of a slip needs no approval.
        is_slip = valid != list(sources) or not refuses_everyone(wanted.rules)
        emptied = _find_emptied_list(before, after, may_refuse_everyone=not is_slip)
        if emptied:
            after = after.with_parts_from(before, [emptied])
        if after != before:
            resource = replace(resource, spec=resource.spec.with_policy(after))
        lacks_privacy = not (after.private or awaits_new_login)
        return Narrowed(resource, _find_block_cause(host, emptied, lacks_privacy=lacks_privacy))

    def _is_supported(self, rule: AccessRule) -> bool:
        return not self._rules.list_unknown_values(Access(rules=(rule,)))

    def narrow_claimed_host(
        self, resource: Resource, live: LiveResource, claimed: ClaimedHost
    ) -> Resource:
        """Return a kept host as its claims narrow it.

        The guard narrows every host once it knows the holds. But it also hashes the planned host
        into digests, which must be the same before and after the run that narrows the host.
        """
        entry = self._request.memory.find_entry(live.host)
        sources = self._look_up_sources(claimed.claims)
        gateways = self._claimed_gateways.get((resource.namespace, claimed.host)) or {
            *(entry.gateways if entry else ()),
            *written_access.list_parent_gateways(sources, self._request.settings),
        }
        sources += (
            gateway.source
            for gateway in self._request.snapshot.gateways
            if not gateway.parent
            and str(gateway.source.about) in gateways - claimed.refused_gateways
        )
        protectors = [*sources, *self._look_up_sources(claimed.losing_claims)]
        return self.narrow_host(resource, live, sources, protectors).resource

    def _look_up_sources(self, claims: Iterable[Claim]) -> list[Ingress]:
        """Return the readable sources of some claims, without the annotations that they inherit."""
        keys = dict.fromkeys(claim.ingress.key for claim in claims)
        return [self._sources[key] for key in keys if key in self._sources]

    @cached_property
    def _sources(self) -> Mapping[Key, Ingress]:
        return self._request.snapshot.index_sources()

    def _read_sources(self, sources: Sequence[Ingress], entry: HostEntry) -> WrittenAccess:
        request = self._request
        checked = list(map(self._invalidate_unknown_values, sources))
        return written_access.read_sources(checked, entry, request.snapshot, request.settings)

    def _invalidate_unknown_values(self, source: Ingress) -> Ingress:
        """Return a source in which a value that the target lacks is empty, and so invalid."""
        unknown = self._rules.list_unknown_values(annotations.read(source.annotations).access)
        emptied = {f"{PREFIX}{name}": "" for name in unknown}
        return replace(source, annotations={**source.annotations, **emptied}) if emptied else source

    def _add_first_login(
        self,
        policy: AccessPolicy,
        protecting: Sequence[Claim],
        host: _Host,
    ) -> AccessPolicy:
        """Return a policy with the login that the sources share, or else with that of any one."""
        if not self._request.snapshot.schema.access:
            return replace(policy, sso=any(map(self._needs_operator_sso, protecting)))
        if access_merge.has_disjoint_whitelists(host.written.separate):
            return policy  # The list of one source would admit visitors whom another refuses.
        alone = (_without_foreign_ways_in(claim, host.entry) for claim in protecting)
        credentials_first = sorted(alone, key=lambda claim: not claim.options.access.credentials)
        for claims in (host.written.separate, *([claim] for claim in credentials_first)):
            # A mistake gets the temporary block, since the end of SSO would need an approval.
            meant = claims if host.entry.sso else list(map(_without_accidental_sso, claims))
            access = self._merge_access(meant, host)
            sso = access_merge.has_sso([claim.options for claim in meant])
            login = make_declared_policy(access.in_force, sso=sso, blocked=False)
            if login.has_login:
                return policy.with_parts_from(login, LOGINS & login.managed)
        return policy

    def _regains_default_login(self, sources: Sequence[Ingress], host: _Host) -> bool:
        """Say whether `pic:defaultLogin` applies again, because `sso: "false"` was deleted."""
        if not self._request.settings.default_login:
            return False
        if any(logins.decides_login(claim.options) for claim in host.written.separate):
            return False
        return logins.have_deleted_opt_out(sources, host.entry, host.live)

    def _needs_operator_sso(self, claim: Claim) -> bool:
        """Say whether a claim gets SSO from an operator, where that stands in for other logins."""
        options = claim.options
        if options.sso or options.protection_unreadable:
            return True
        return access_merge.has_other_login(options) and claim.host not in self._unsupported_hosts

    def _narrow_login(self, policy: AccessPolicy, host: _Host) -> AccessPolicy:
        """Return a policy with the methods, members and credentials that the sources still name.

        The lists may also have new names, which `restrict_policy` leaves out.
        """
        own_parts = self._list_own_parts(policy, host)
        present = _list_methods(policy) & own_parts
        claims = self._select_login_claims(policy, present, host)
        shared = _list_methods(access_merge.merge_policy(claims)) & present
        for method in present:
            naming = [claim for claim in claims if method in list_named_methods(claim.options)]
            if claims and method not in shared and (shared or not naming):
                for part in own_parts.intersection(_METHOD_PARTS[method]):
                    policy = policy.with_part(part, getattr(AccessPolicy(), part))
            elif naming:
                # While the sources share no method, each method follows the sources that name it.
                deciding = claims if shared else naming
                policy = self._narrow_method(policy, method, deciding, host)
        return policy

    def _select_login_claims(
        self, policy: AccessPolicy, present: set[Part], host: _Host
    ) -> list[Claim]:
        """Return the claims with a say in the present login, and fill their unclear parts."""
        claims = host.written.separate
        if self._request.settings.default_login and not any(
            logins.decides_login(claim.options) for claim in claims
        ):
            claims = [replace(claim, options=replace(claim.options, sso=True)) for claim in claims]
        # A source that names none of the present methods asks for a change that needs an approval.
        claims = [claim for claim in claims if list_named_methods(claim.options) & present]
        # One that names a method only by mistake must not take the others from a valid source.
        deciding = [claim for claim in claims if written_access.has_valid_login(claim.options)]
        deciding = deciding or [
            claim for claim in claims if access_merge.may_name_login(claim.options)
        ]
        others = (claim.options for claim in claims if claim not in deciding)
        unseen = host.unseen.union(*(options.unclear for options in others))
        return [_fill_unclear_parts(claim, deciding, policy, unseen) for claim in deciding]

    def _narrow_method(
        self, policy: AccessPolicy, method: Part, claims: Sequence[Claim], host: _Host
    ) -> AccessPolicy:
        """Return a policy in which a method that stays has the values that some claims ask for."""
        asked = access_merge.merge_access(claims)
        usable = self._merge_access(claims, host)
        own_parts = self._list_own_parts(policy, host)
        for part in MEMBERS if method is Part.SSO else (method,):
            value = getattr(usable, part)
            if value is None and part in SECRETS:
                value = _find_new_version(getattr(policy, part), part, claims)
            if value is not None and (value != getattr(policy, part) or part in own_parts):
                policy = policy.with_part(part, value)
            elif part in MEMBERS and part in own_parts and getattr(asked, part) is None:
                policy = policy.with_part(part, ())
        return policy

    def _narrow_rules(self, policy: AccessPolicy, host: _Host) -> AccessPolicy:
        """Return a policy with the written rules. `restrict_policy` takes out what is wider."""
        claims = [_without_absent_login(claim, policy) for claim in host.written.combined]
        if not claims or policy.private or access_merge.has_rule_conflict(claims):
            return policy
        rules = access_merge.merge_access(claims).rules
        if rules is None and Part.RULES not in self._list_own_parts(policy, host):
            return policy
        unclear = host.unseen.union(*(claim.options.unclear for claim in host.written.separate))
        exceptions = {rule for rule in policy.rules if rule.action != DENY}
        if PASSING[Part.RULES] in unclear and not (rules and exceptions.issubset(rules)):
            return policy  # The missing rules may be in the list that pic cannot read.
        return policy.with_part(Part.RULES, rules or ())

    def _merge_access(self, claims: Sequence[Claim], host: _Host) -> Access:
        """Return the access that claims ask for together, with None where pic cannot set it."""
        claims = RoleSlips(self._rules.published, host.entry, host.live).correct_claims(claims)
        history = member_lists.make_history(host.entry)
        merged = member_lists.merge_access(claims, history)
        access = access_merge.without_unshared_credentials(merged)
        if not host.has_unclear_members:
            access = access.with_both_member_lists()
        resolved = self._rules.resolve_members(access, history, host.entry.host)
        return self._rules.without_unknown_parts(resolved.access)

    def _list_own_parts(self, policy: AccessPolicy, host: _Host) -> set[Part]:
        """Return the parts that pic has set, including those that a failed write was to remove."""
        own = host.entry.access.with_defaults(
            self._request.memory.find_access_to_clear(host.entry.host)
        )
        parts = {part for part in OPTIONAL if getattr(own, part) is not None}
        return parts | {Part.SSO} | {part for part in policy.managed if getattr(policy, part)}


def _find_emptied_list(
    before: AccessPolicy, after: AccessPolicy, *, may_refuse_everyone: bool
) -> Part | None:
    """Return the list on which narrowing has left nobody who can get in; else None."""
    # Pangolin cannot store an empty whitelist, and without it the host would have no login.
    is_only_login = Part.EMAILS in after.managed and not replace(after, emails=None).has_login
    if after.emails == () and is_only_login:
        return Part.EMAILS
    if refuses_everyone(after.rules) and not (
        may_refuse_everyone or refuses_everyone(before.rules)
    ):
        return Part.RULES
    return None


def _find_block_cause(host: _Host, emptied: Part | None, *, lacks_privacy: bool) -> Cause | None:
    """Return why a narrowed host still admits visitors whom its sources refuse; else None."""
    claims = host.written.separate
    is_clear = not (host.unseen or any(claim.options.unclear for claim in claims))
    if is_clear and access_merge.has_disjoint_whitelists(claims):
        text, part = "the whitelists of its sources have no address in common", Part.EMAILS
        fix = "Give them the same whitelist"
    elif emptied:
        text = f"{PREFIX}{PASSING[emptied]} admits none of its present visitors any more"
        part, fix = emptied, ""
    elif lacks_privacy and any(claim.options.access.private for claim in claims):
        text, part = "it should be private, and pic cannot make it so yet", Part.PRIVATE
        fix = ""
    else:
        return None
    return Cause(Reason.PROTECTION_MISSING, text, fix, facts=(part,))


def _list_methods(policy: AccessPolicy) -> set[Part]:
    """Return the login methods of a policy."""
    methods = set(policy.credentials)
    if policy.sso:
        methods.add(Part.SSO)
    if policy.emails is not None:
        methods.add(Part.EMAILS)
    return methods


def _find_new_version(stamp: str, credential: Part, claims: Sequence[Claim]) -> str | None:
    """Return the present stamp of a deployed Secret, if one of the claims still names it."""
    named = filter(None, (claim.options.access.credentials.get(credential) for claim in claims))
    return next((new for new in named if stamp and Stamp.of(new)[:2] == Stamp.of(stamp)[:2]), None)


def _fill_unclear_parts(
    claim: Claim, claims: Sequence[Claim], policy: AccessPolicy, unseen: frozenset[str]
) -> Claim:
    """Return a claim that asks for the host's present value wherever pic cannot read its own."""
    options = claim.options
    values: dict[str, Any] = {}
    for part in (*MEMBERS, Part.EMAILS, *SECRETS):
        is_unseen = PASSING[part] in unseen and getattr(options.access, part) is None
        if is_unseen or PASSING[part] in options.unclear:
            # Where another source has a valid value, this one must not contradict it.
            valid = (getattr(other.options.access, part) for other in claims)
            values[part] = next(filter(None, valid), getattr(policy, part) or None)
    keeps_sso = Part.SSO in list_named_methods(options) or Part.SSO in unseen
    access = replace(options.access, **values)
    return replace(claim, options=replace(options, sso=keeps_sso and policy.sso, access=access))


def _without_accidental_sso(claim: Claim) -> Claim:
    return replace(claim, options=written_access.without_accidental_sso(claim.options))


def _without_foreign_ways_in(claim: Claim, entry: HostEntry) -> Claim:
    """Return a claim without members and credentials, unless it is known to belong to the host."""
    source = claim.ingress
    if source.kind == names.GATEWAY or source.namespace in (entry.tenants or (entry.namespace,)):
        return claim
    return replace(claim, options=replace(claim.options, access=NO_ACCESS))


def _without_absent_login(claim: Claim, policy: AccessPolicy) -> Claim:
    """Return a claim with only its rules, if the host has none of the login methods that it names.

    The login of one source turns each `allow` of another into `pass`. That has to wait with it.
    """
    options = claim.options
    if options.require_login or list_named_methods(options) & _list_methods(policy):
        return claim
    rules_alone = IngressOptions(
        access=Access(rules=options.access.rules), has_rule_conflict=options.has_rule_conflict
    )
    return replace(claim, options=rules_alone)
