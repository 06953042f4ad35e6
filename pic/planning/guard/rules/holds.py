"""Takes the held changes, which await an approval, out of a host.

Pulumi deletes every host that a run does not declare, so pic cannot just skip the host. A held move
keeps the namespace, a held retarget keeps the backends, and a held *widening*, a change that may
let in someone new, keeps the protection.

Sometimes pic cannot write the protection that was last approved, such as a password whose Secret no
source names any more. That is no error. The host is then blocked, or not published.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.access_control.widening import (
    WayInAdded,
    find_widenings,
    restrict_policy,
)
from pic.model.decisions import Absent, Blocked, Fate, Unpublished, Waiting, make_planned_fate
from pic.model.notices import Verdict
from pic.model.resources import LiveResource, Resource
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.findings.widened_hosts import split_widenings
from pic.planning.guard.kinds import REMOVALS, GuardedChange
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access, private
from pic.planning.hosts.cut_lists import can_return_alone, list_added_rules
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import make_live_form

UNWRITABLE = "pic cannot keep the old protection"


def undo_held_changes(case: HostCase) -> Fate:
    """Return the first fate of a host: as it is planned, without its held changes."""
    if case.held:
        return make_hold(case.held)
    return make_planned_fate(case.run.hosts.planned.get(case.name))


def make_hold(changes: Sequence[GuardedChange]) -> Fate:
    """Return the fate of one host, given all its held changes.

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
        return Absent()
    if any(
        kinds.is_given_up(change) or isinstance(change, kinds.ResourceTakeOver)
        for change in changes
    ):
        return Absent()
    # If any held change is about more than access, the host's move cannot go ahead.
    if host.is_moved_by(resource) and not _concern_only_access(changes):
        return make_live_form_hold(host)
    return _make_partial_hold(resource, host, changes)


def _concern_only_access(changes: Sequence[GuardedChange]) -> bool:
    """Say whether all changes are about access in Pangolin, so that new backends may pass."""
    of_access = kinds.AccessChange | kinds.ForeignSecrets | kinds.LostSign
    return all(isinstance(change, of_access) for change in changes)


def _make_partial_hold(
    resource: Resource, host: HostSubject, changes: Sequence[GuardedChange]
) -> Fate:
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
    allowed = _settle_returns(wanted.with_parts_from(host.approved, held_parts), host, changes)
    allowed = _settle_returning_rules(allowed, wanted, changes)
    # A widening has `ignores_limit` if it ends protection that someone has set outside pic.
    if host.current is None and (
        credentials_from_other_namespace or any(change.ignores_limit for change in changes)
    ):
        # A new resource would get a copy of the protection that others had set. pic would count the
        # copy as its own, and the settings may let pic remove that without an approval.
        return Unpublished(resource, allowed, UNWRITABLE)
    if not _concern_only_access(changes):
        if host.live is None:
            return Absent()
        resource = _with_live_backends(resource, host.live, is_private=wanted.private)
    return _make_widening_hold(resource, host, allowed=allowed, wanted=wanted)


def _settle_returns(
    allowed: AccessPolicy, host: HostSubject, held: Sequence[GuardedChange]
) -> AccessPolicy:
    """Return a policy without the returning names if their change is held, and else with them."""
    of_access = [change for change in held if isinstance(change, kinds.WiderAccess)]
    is_held = any(isinstance(change, kinds.Return) for change in of_access)
    for widening in of_access[0].access.returns if of_access else ():
        if isinstance(widening.edit, WayInAdded) and (member := widening.edit.member):
            names = set(getattr(allowed, widening.part) or ())
            if is_held:
                # A returning `*@example.com` may have replaced addresses that are approved.
                names = names.union(getattr(host.approved, widening.part) or ()) - {member}
            else:
                names.add(member)
            allowed = allowed.with_part(widening.part, tuple(sorted(names)))
    return allowed


def _settle_returning_rules(
    allowed: AccessPolicy, wanted: AccessPolicy, held: Sequence[GuardedChange]
) -> AccessPolicy:
    """Return a policy without the held `allow` rules, if they have a digest of their own."""
    if len(held_access := [it for it in held if isinstance(it, kinds.WiderAccess)]) != 1:
        return allowed
    (change,) = held_access
    access = change.access
    widenings = split_widenings(restrict_policy(access.before, wanted), wanted).others
    is_held_by_other = any(
        Part.RULES in kinds.get_held_parts(it) for it in held if it is not change
    )
    has_return = any(widening.part is Part.RULES for widening in access.returns)
    if is_held_by_other or not (has_return and can_return_alone(widenings, access.returns)):
        return allowed
    waiting = list_added_rules(change.widenings)
    return allowed.with_part(
        Part.RULES, tuple(rule for rule in wanted.rules if rule not in waiting)
    )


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


def make_live_form_hold(host: HostSubject) -> Fate:
    """Return a host in its live form, but without any edit that widens its approved access.

    Nothing is declared if the host is not live.
    """
    if host.live is None:
        return Absent()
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
) -> Fate:
    """Return a host with only the parts of the wanted access that let in nobody new.

    The host is blocked or unpublished if pic cannot write such an access.

    Args:
        resource: The resource to declare, whose access is replaced.
        host: The host that the resource is for.
        allowed: The access that must not be widened.
        wanted: The access that the host would have without the hold.
    """
    # This takes from `wanted` each part that only keeps visitors out.
    policy = restrict_policy(allowed, wanted)
    live = host.current
    serves_nobody = live is None or live.is_bare
    is_new_service = serves_nobody or host.is_moved_by(resource)
    if is_new_service and Part.RULES in policy.managed and not wanted.private:
        # The login that stays must have only the written exceptions. For any other host,
        # `waiting_hosts` sees to that.
        policy = restrict_policy(policy, policy.with_part(Part.RULES, wanted.rules))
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
    can_be_written = policy.private == in_force.private and not find_widenings(allowed, in_force)
    # A host without a resource or a backend lets nobody in. The hold must not put it online with a
    # way in that the register remembers, but that the sources no longer ask for.
    opens_from_memory = serves_nobody and bool(find_widenings(wanted, in_force))
    if can_be_written and not opens_from_memory:
        return Waiting(declared)
    # pic cannot write an access that is as narrow as the allowed one.
    if policy.emails == ():
        # The register cannot store a whitelist that is on but empty, so it gets the allowed one.
        policy = policy.with_part(Part.EMAILS, allowed.emails)
    # Only a resource in Pangolin that pic updates in place is blocked. Any other host is not
    # published.
    if live is None or not effective_access.is_updated_in_place(declared, live):
        return Unpublished(resource, replace(allowed, managed=policy.managed), UNWRITABLE)
    # Should someone lift the block, visitors of a host that had a login still meet one.
    needs_login = allowed.has_login and not in_force.has_login
    http = replace(spec.http, block_access=True, sso=spec.http.sso or needs_login)
    # A resource without backends gets none, so the next run still knows that it has served nobody.
    backends = () if live.is_bare else spec.targets
    blocked = replace(declared, spec=replace(spec, http=http, targets=backends))
    return Blocked(blocked, replace(policy, private=in_force.private), UNWRITABLE)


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
