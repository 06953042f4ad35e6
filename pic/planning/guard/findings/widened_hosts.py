"""Finds the hosts whose access a plan widens, and makes the changes to hold for them.

A widening is a change of access that may let in someone new, such as a dropped login or a further
role. Reports and settings call it `weakened`. A held change is not deployed until a user approves
it by its digest, a code that pic prints for it.

A host has at most three such changes, which can be approved separately: the end of its login or its
block, the return of visitors whom an administrator has taken off, and all other widenings.

The access before the change comes from the deployed (`live`) host and from its entry in the
register, the ConfigMaps in which pic remembers each host between runs. The wanted access comes from
its sources, the Ingresses or HTTPRoutes that ask for it.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.core import wording
from pic.model.access_control.coverage import misses_login
from pic.model.access_control.policy import LOGINS, AccessLevel, AccessPolicy, Part, opens_host
from pic.model.access_control.rule_lists import RuleRemoved
from pic.model.access_control.widening import (
    Lifted,
    Widening,
    find_widenings_to_approve,
    restrict_policy,
)
from pic.model.ingress import UNLISTED
from pic.model.names import GATEWAY
from pic.model.notices import Notice, Reason
from pic.model.resources import Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.hosts.cut_lists import can_return_alone, is_return
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import change_reasons, hand_made
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.selection import find_controller


@dataclass(frozen=True, slots=True, kw_only=True)
class SplitWidenings:
    """The widenings of a host that need an approval, by the change that they belong to.

    Attributes:
        lost: The end of the login, the end of the block, or both.
        changes_visibility: Whether the host becomes private (for Pangolin's VPN clients only) or
            stops being private. It then gets another resource in Pangolin, so its widenings can
            only be deployed together.
    """

    lost: Sequence[Widening]
    others: Sequence[Widening]
    changes_visibility: bool


def split_widenings(before: AccessPolicy, wanted: AccessPolicy) -> SplitWidenings:
    """Return the widenings between two policies that need an approval."""
    found = find_widenings_to_approve(before, wanted)
    others = [widening for widening in found if not widening.ends_login_or_block]
    return SplitWidenings(
        lost=[widening for widening in found if widening.ends_login_or_block],
        others=others,
        changes_visibility=bool(others) and before.private != wanted.private,
    )


def find_widening_changes(
    request: PlanRequest, hosts: HostSubjects, moving: Collection[str], desired: Desired
) -> Iterator[kinds.AccessChange]:
    """Yield each planned change that lets more visitors reach a host.

    Args:
        request: The input of planning.
        hosts: The hosts of the plan.
        moving: The hosts whose move to another namespace needs an approval. That approval shows the
            old and the new login, block and visibility, so it covers their loss, but no other
            widening.
        desired: The desired state, which has the routes of the hosts behind a Gateway.
    """
    ingresses = request.snapshot.index_sources()
    for name, resource in hosts.planned.items():
        host = hosts.find_with_history(resource)
        if host is None:
            continue
        before, wanted = host.compare_access(resource)
        if name in moving:
            before = replace(before, private=wanted.private)
        widenings = find_widenings_to_approve(before, wanted)
        if not widenings:
            continue
        cut_lists = host.cut_lists
        planned = change_reasons.with_routes_as_owners(resource, desired, ingresses)
        lacks_required_login = planned.requires_login and misses_login(wanted)
        opens = opens_host(before, wanted) and wanted.label == AccessLevel.PUBLIC
        access = kinds.AccessComparison(
            planned=planned,
            sources=ingresses,
            before=before,
            wanted=wanted,
            opens=opens and not lacks_required_login,
            lacks_required_login=lacks_required_login,
            loses_unmanaged=_loses_unmanaged(host, planned, before, wanted),
            returns=[widening for widening in widenings if is_return(widening, cut_lists)],
            of_dashboard=_select_of_dashboard(widenings, host, request.memory),
        )
        # Some widenings need an approval whatever the limit is, because they drop protection that
        # others have set: that of a resource that pic creates anew, that of a resource that
        # `pic:takeOver` names (`offered`), or that of another host with the same backend or source,
        # which the new host would bypass (`is_new_second_name`). So does the return of a visitor
        # whom an administrator has taken off.
        is_taken_over = bool(host.current and host.current.offered)
        ignores_limit = access.loses_unmanaged or is_taken_over or host.is_new_second_name
        for change in _make_changes(request, host, access, is_moving=name in moving):
            has_return = any(widening in access.returns for widening in change.widenings)
            yield replace(change, ignores_limit=ignores_limit or has_return)


def _select_of_dashboard(
    widenings: Sequence[Widening], host: HostSubject, memory: Memory
) -> list[Widening]:
    live = host.live
    if live is None or not live.is_observed or live.offered or memory.is_inferred(host.id):
        return []
    by_hand = hand_made.find_access(live, memory)
    rules, undoing = set(map(str, by_hand.rules)), [Lifted.DISABLED]
    if by_hand.sso and not change_reasons.may_have_pangolins_login(host.entry, live):
        undoing.append(Lifted.LOGIN)
    entry = host.entry
    is_own_block = entry.block_access or entry.has_temporary_block(is_confirmed=host.is_confirmed)
    if entry.unmanaged.blocked or not is_own_block:
        undoing.append(Lifted.BLOCK)
    return [
        widening
        for widening in widenings
        if widening.edit in undoing
        or (isinstance(widening.edit, RuleRemoved) and widening.edit.rule in rules)
    ]


def _loses_unmanaged(
    host: HostSubject, planned: Resource, before: AccessPolicy, wanted: AccessPolicy
) -> bool:
    """Say whether a new resource would lack protection that no annotation has asked for.

    An example is a password that an administrator has set in Pangolin's dashboard. Such protection
    is lost with the resource that has it, when pic replaces that resource or recreates a deleted
    host. So the result is False if pic updates the live resource in place.
    """
    if host.current and not effective_access.is_replaced(planned, host.current):
        return False
    # `entry.declared` is the access that pic itself has set. A widening that shows against the
    # whole earlier access, but not against `entry.declared`, is the loss of someone else's
    # protection.
    by_annotations = find_widenings_to_approve(host.entry.declared, wanted)
    return any(
        widening not in by_annotations for widening in find_widenings_to_approve(before, wanted)
    )


def _make_changes(
    request: PlanRequest, host: HostSubject, access: kinds.AccessComparison, *, is_moving: bool
) -> Iterator[kinds.AccessChange]:
    """Yield a change each for the lost login or block, the returns, and all other widenings.

    A host that becomes private, or stops being private, gets a single change instead.
    """
    # If an edit both restricts and widens the access, the run deploys the restrictions at once. So
    # the widenings are measured from that stricter access. Otherwise the next run, which starts
    # from there, would find other changes, and the digests of this run would not approve them.
    stricter = restrict_policy(access.before, access.wanted)
    stricter = replace(stricter, unseen_login=access.before.unseen_login)
    found = split_widenings(stricter, access.wanted)
    lost_parts = frozenset(widening.part for widening in found.lost)
    if Part.SSO in lost_parts:
        lost_parts |= LOGINS
    if found.changes_visibility:
        yield kinds.VisibilityChange(
            subject=host,
            access=access,
            widenings=found.others,
            parts=frozenset(Part),
            ends_block=Part.BLOCKED in lost_parts,
        )
        return
    # The approval of a move to another namespace covers the login and the block. And if the
    # operator's CRD is too old to have fields for them, a hold could not keep them.
    if found.lost and not is_moving and request.snapshot.schema.protection:
        settings = request.settings
        source = access.sources.get(host.about.key)
        has_controller = bool(source and find_controller(source, settings))
        yield kinds.LostLoginOrBlock(
            subject=host,
            access=access,
            widenings=found.lost,
            parts=lost_parts,
            default_login_has_ended=host.entry.login_by_default and not settings.default_login,
            is_behind_proxy=host.about.kind == GATEWAY or has_controller,
            has_unlisted_kinds=any(
                unreadable.name == UNLISTED for unreadable in request.snapshot.all_unreadable
            ),
        )
    rule_parts = frozenset(widening.part for widening in access.returns) & {Part.RULES}
    if can_return_alone(found.others, access.returns):
        rule_parts = frozenset()
    returning = [it for it in found.others if it in access.returns or it.part in rule_parts]
    if returning:
        yield kinds.Return(subject=host, access=access, widenings=returning, parts=rule_parts)
    if others := [widening for widening in found.others if widening not in returning]:
        parts = frozenset(Part) - lost_parts - rule_parts
        yield kinds.WiderAccess(subject=host, access=access, widenings=others, parts=parts)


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
    """Yield each change's host with the widenings that the run deploys despite other holds."""
    for name, host in {change.subject.id: change.subject for change in passing}.items():
        if isinstance(host, HostSubject) and name in declared:
            after = effective_access.compute_policy_after(declared[name], host.current)
            if found := find_widenings_to_approve(host.approved_without_imposed, after):
                yield host, found
