"""Holds the deletion of a resource with settings that pic cannot make again.

Such a host is closed in place of being deleted: pic blocks it, and holds the change as `removed`.
Its entry in the register stays as it was, so the host opens again as soon as a source of its
namespace can be deployed. A removal that is held for another cause stays online, and its hold
names the loss. `pic.planning.ownership.hand_made` says which settings count, such as a password
that someone has set in Pangolin's dashboard.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from pic.core.text import join_with_and
from pic.model import serialise
from pic.model.notices import Verdict
from pic.model.plan import LiveResource
from pic.model.register import GoneBy, HostEntry
from pic.planning.block_claims import (
    TO_BE_CLOSED,
)
from pic.planning.desired import Desired
from pic.planning.guard.holds import Hold, PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import REMOVALS, GuardedChange, HostSubject, collect_subject_ids
from pic.planning.guard.verdicts import Verdicts, make_removal
from pic.planning.hosts import effective_access
from pic.planning.ownership import hand_made
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.next_register import with_protection_by_others
from pic.planning.ownership.plan_request import PlanRequest

_CLOSED_LATER = "stays as it is. Lifting the refusal closes it, and does not delete it"
_UNDO_REMOVAL = "To keep the host, restore or correct its source. To delete it, approve the removal"
_MOVE_INSTEAD = "To keep the host, approve its move or both. To delete it, approve only the removal"
_MOVES_LATER = (
    "This run deletes the old resource. The next run needs no approval if the settings allow the"
    " move"
)
_UNDO_PRIVATE = "To keep the public host, undo the change. To replace it, approve the removal"


@dataclass(frozen=True, slots=True)
class _Loss:
    """The settings that are lost with a resource; false if pic can make the resource again.

    Attributes:
        descriptions: The settings that pic has found, such as "its password".
        read_failure: Why there may be more.
    """

    descriptions: tuple[str, ...] = ()
    read_failure: str = ""

    def __bool__(self) -> bool:
        return bool(self.descriptions or self.read_failure)

    def __str__(self) -> str:
        """Return the effect of the deletion, as in "would lose its password"."""
        losses = []
        if self.descriptions:
            losses.append(
                f"would lose {join_with_and(self.descriptions)}, which pic cannot make again"
            )
        if self.read_failure:
            losses.append(f"may lose what pic failed to read ({self.read_failure})")
        return ", and ".join(losses)

    @property
    def digest_values(self) -> tuple[str, ...]:
        """The losses that an approval covers. The text of a failure may differ from run to run."""
        return (*self.descriptions, "unread") if self.read_failure else self.descriptions


class Deletions:
    """Examines each resource that the guard would otherwise let a run delete.

    Attributes:
        at_stake: The hosts whose settings a run must read in full, to know what a deletion loses.
        changes: The changes that need an approval, with the deletions among them.
        closing: The hosts that are open and get closed in place of their removal, each with the
            version of its entry in the register.
    """

    def __init__(
        self,
        request: PlanRequest,
        hosts: HostSubjects,
        desired: Desired,
        verdicts: Verdicts,
        changes: Sequence[GuardedChange],
    ) -> None:
        self._request = request
        self._desired = desired
        self._verdicts = verdicts
        self.at_stake: set[str] = set()
        self._given_up = [change for change in changes if change.is_given_up]
        self.closing: dict[str, str] = {}
        by_id: dict[str, list[GuardedChange]] = defaultdict(list)
        for change in changes:
            by_id[change.subject.id].append(self._with_inheritance_named(change))
        removed = {host.id for host in verdicts.removed}
        for host in verdicts.removed:
            if isinstance(host, HostSubject):
                by_id[host.id] = self._judge_removal(host, by_id[host.id])
        for host in hosts.known.values():
            if host.id not in removed and _is_replaced(host):
                by_id[host.id] = self._judge_replacement(host, by_id[host.id])
        self.changes = [change for of_subject in by_id.values() for change in of_subject]

    def update_moves(
        self, held: Sequence[GuardedChange], approved: Sequence[GuardedChange]
    ) -> list[GuardedChange]:
        """Return the held changes, with the move of each deleted host as that of a free name."""
        removed = {host.id for host in self._verdicts.removed}
        deleted = removed & collect_subject_ids(change for change in approved if change.loses)
        updated = [change for change in held if change.subject.id not in deleted]
        for host in (move.subject for move in self._given_up):
            if isinstance(host, HostSubject) and host.id in deleted:
                entry = with_protection_by_others(host.entry, host.approved)
                if move := replace(host, entry=entry, live=None, objects=()).find_planned_move():
                    reason = f"{move.reason}. {_MOVES_LATER}"
                    updated.append(replace(move, reason=reason, is_given_up=True))
        return updated

    def _with_inheritance_named(self, change: GuardedChange) -> GuardedChange:
        """Return the move of a given-up host, naming the settings that the new owner inherits.

        Any other change is returned as it is.
        """
        host = change.subject
        if not (change.is_given_up and isinstance(host, HostSubject)) or _is_replaced(host):
            return change
        loss = self._assess_loss(host)
        if not loss or self._verdicts.is_deleted_on_purpose(host):
            return change
        unread = ("whatever pic failed to read",) if loss.read_failure else ()
        reason = (
            f"{change.reason}. If you approve, that namespace gets the host's resource with"
            f" {join_with_and((*loss.descriptions, *unread))}"
        )
        return replace(change, reason=reason, loses=loss.digest_values)

    def _judge_removal(
        self, host: HostSubject, changes: list[GuardedChange]
    ) -> list[GuardedChange]:
        """Return the changes to hold for a host that no source keeps, given its changes so far.

        If the removal would pass, but would lose something, its deletion is held. A move to
        another namespace is offered beside it, unless that needs a new resource anyway.
        """
        if any(change.verdict in REMOVALS for change in changes):
            return [self._with_removal_loss(change, host) for change in changes]
        if host.live is None or self._verdicts.is_deleted_on_purpose(host):
            return changes
        loss = self._assess_loss(host)
        if not loss:
            return changes
        if not host.is_closed:
            self.closing[host.id] = f"{host.entry.since}/{host.entry.serial}"
        cause = self._desired.removal_reasons.get(host.live.key)
        why = cause.text if cause else "only another namespace asks for the host"
        can_move = any(change.is_given_up and change.loses for change in changes)
        reason = f"{why}. Deleting the host {loss}. {_MOVE_INSTEAD if can_move else _UNDO_REMOVAL}"
        return [*(changes if can_move else ()), self._make_held_deletion(host, reason, loss)]

    def _with_removal_loss(self, change: GuardedChange, host: HostSubject) -> GuardedChange:
        """Return a removal that is held for another cause, naming the settings that it would lose.

        A change that is no removal is returned as it is.
        """
        if change.verdict not in REMOVALS:
            return change
        change = _with_loss_named(change, self._assess_loss(host))
        return replace(change, meanwhile=TO_BE_CLOSED) if host.is_closed else change

    def _judge_replacement(
        self, host: HostSubject, changes: list[GuardedChange]
    ) -> list[GuardedChange]:
        """Return the changes to hold for a host that turns private or public.

        Pangolin needs a new resource for that, so the old one is deleted. `changes` are those found
        for the host so far. They are returned as they are if the deletion loses nothing.
        """
        # Whoever has approved the host's move was told that the host gets a new resource.
        if host.id in self._desired.approved_moves or self._verdicts.is_preview(host):
            return changes
        loss = self._assess_loss(host)
        if not loss:
            return changes
        if host.live and host.live.policy.private:
            # A host that leaves the private network lets more visitors in. Because of the loss,
            # that needs an approval even if it is within the limit on such changes.
            within_limit = [
                change
                for change in self._verdicts.unapproved_widenings
                if change.subject.id == host.id
            ]
            return [
                replace(_with_loss_named(change, loss), ignores_limit=True)
                for change in changes + within_limit
            ]
        # One approval covers all changes of the host. The entry of a closed host stays as it is, so
        # it could not keep the approval of only some.
        reason = f"a private host needs a new resource. Deleting the public one {loss}"
        reason = ". Besides, ".join((reason, *(change.reason for change in changes)))
        # `tokens` are what the register notes once a change at the host's proxy is approved.
        tokens = tuple(token for change in changes for token in change.tokens)
        deletion = self._make_held_deletion(host, f"{reason}. {_UNDO_PRIVATE}", loss)
        return [replace(deletion, tokens=tokens)]

    def _assess_loss(self, host: HostSubject) -> _Loss:
        """Return the loss that a host's deletion would cause, and add the host to `at_stake`."""
        live = host.live
        # pic sees no dashboard behind an operator's object, and a port has nothing that counts.
        if live is None or not live.is_observed or live.port:
            return _Loss()
        self.at_stake.add(host.id)
        descriptions = tuple(hand_made.describe_settings(live, self._request.memory))
        return _Loss(descriptions=descriptions, read_failure=live.read_failure)

    def _make_held_deletion(self, host: HostSubject, reason: str, loss: _Loss) -> GuardedChange:
        """Return the held deletion of a host that is closed in the meantime."""
        # A run that would remove every host is refused as a whole, and closes no further host.
        is_refused = self._verdicts.nothing_survives and not host.is_closed
        change = replace(make_removal(Verdict.REMOVED, host, reason), loses=loss.digest_values)
        return replace(change, closes=True, meanwhile=_CLOSED_LATER if is_refused else TO_BE_CLOSED)


def _is_replaced(host: HostSubject) -> bool:
    """Say whether a live host turns private or public, for which Pangolin needs a new resource."""
    if host.live is None or host.planned is None:
        return False
    return effective_access.is_replaced(host.planned, host.live)


def _with_loss_named(change: GuardedChange, loss: _Loss) -> GuardedChange:
    """Return a change whose reason names the loss that its approval would cause, if any."""
    if not loss:
        return change
    reason = f"{change.reason}. Approving deletes its resource, and {loss}"
    return replace(change, reason=reason, loses=loss.digest_values)


def close_hosts(
    builder: PlanBuilder,
    request: PlanRequest,
    hosts: HostSubjects,
    held: Collection[GuardedChange],
    verdicts: Verdicts,
) -> None:
    """Block the hosts whose deletion is held, and the closed ones that no source can open.

    A refused run closes no further host.
    """
    to_close: dict[str, HostSubject] = {}
    for name in hosts.closed:
        declared = builder.resources.get(name)
        host = hosts.find_live(name)
        if host and declared and declared.kept:
            to_close[name] = host
    if not request.protects_only:
        for change in held:
            if change.closes and isinstance(change.subject, HostSubject):
                to_close[change.subject.id] = change.subject
    for name, host in to_close.items():
        if host.live:
            builder.set_host(name, _make_blocking_hold(host.live))
            builder.closed[name] = _make_closed_entry(host, request.memory.now, verdicts)


def _make_blocking_hold(live: LiveResource) -> Hold:
    """Return a host with a block, and otherwise exactly as it is, even if others have edited it."""
    kept = make_live_form(live)
    spec = replace(kept.spec, http=replace(kept.spec.http, block_access=True))
    return Hold(replace(kept, spec=spec, keeps_rename=True))


def _make_closed_entry(host: HostSubject, now: str, verdicts: Verdicts) -> HostEntry:
    """Return the entry of a closed host: the one that it had, with the time of its closing."""
    # The protection from the dashboard must be remembered if someone deletes the resource there.
    # The entry takes a block from outside pic as pic's own, so that lifting it needs an approval.
    entry = replace(host.entry, block_access=host.approved.blocked)
    entry = with_protection_by_others(entry, host.approved)
    entry = replace(entry, gone="", spec_hash=serialise.UNSETTLED, reopened=False)
    if entry.closed:
        return entry
    # A host that only changes its visibility has never counted towards the limit on removals.
    is_exempt = host.planned is not None or verdicts.is_exempt(host)
    # Only removals by `GoneBy.PIC` count towards that limit.
    return replace(entry, closed=now, gone_by=GoneBy.OWNER if is_exempt else GoneBy.PIC)
