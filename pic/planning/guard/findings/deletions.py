"""Holds back the deletion of a Pangolin resource with settings that pic cannot make again.

Suppose that someone has set a password for wiki.example.com in Pangolin's dashboard, and then the
Ingress is deleted by mistake. Deleting the resource would lose the password for good. So pic
*closes* the host instead: it blocks the host, and holds the change as `removed` until a user
approves it. `pic.planning.ownership.hand_made` says which settings count.

The register, the ConfigMaps in which pic remembers each host, keeps the host's owner and access. So
the host opens again as soon as a source (an Ingress or a route) of its namespace can be deployed.

A host whose removal is held for another cause, such as the limit on removals, stays online. The
message about that removal names the settings that an approval would lose.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace

from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.findings.planned_moves import find_host_move
from pic.planning.guard.findings.verdicts import Verdicts
from pic.planning.guard.kinds import REMOVALS, GuardedChange, HandMadeLoss, collect_subject_ids
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership import hand_made
from pic.planning.ownership.live_entries import with_protection_by_others
from pic.planning.ownership.plan_request import PlanRequest


class Deletions:
    """Examines each resource that a run would otherwise delete, to find what would be lost.

    Attributes:
        at_stake: The hosts whose settings a run must read in full, to know what a deletion loses.
        changes: The changes that need an approval, with the deletions among them.
        closing: The hosts that are not closed yet, and that this run closes instead of removing
            them. Each has the version of its register entry, made of start time and serial.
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
        self._given_up = list(filter(kinds.is_given_up, changes))
        self.closing: dict[str, str] = {}
        by_id: dict[str, list[GuardedChange]] = defaultdict(list)
        for change in changes:
            by_id[change.subject.id].append(self._with_inheritance(change))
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
        """Return the held changes, adjusted for the hosts whose deletion the user has approved.

        Another namespace may ask for such a host. This run deletes the old resource, so the held
        move is computed again as that of a name without a resource.
        """
        removed = {host.id for host in self._verdicts.removed}
        deleted = removed & collect_subject_ids(change for change in approved if change.loss)
        updated = [change for change in held if change.subject.id not in deleted]
        for host in (move.subject for move in self._given_up):
            if isinstance(host, HostSubject) and host.id in deleted:
                entry = with_protection_by_others(host.entry, host.approved)
                if move := find_host_move(replace(host, entry=entry, live=None, objects=())):
                    updated.append(replace(move, follows_deletion=True, is_given_up=True))
        return updated

    def _with_inheritance(self, change: GuardedChange) -> GuardedChange:
        """Return a move with the dashboard's settings that the new namespace would inherit.

        This applies to a host that is given up, which means that its owner no longer asks for it.
        Any other change is returned as it is.
        """
        host = change.subject
        if not (kinds.is_given_up(change) and isinstance(host, HostSubject)) or _is_replaced(host):
            return change
        loss = self._assess_loss(host)
        if loss is None or self._verdicts.is_deleted_on_purpose(host):
            return change
        return replace(change, loss=replace(loss, is_inherited=True))

    def _judge_removal(
        self, host: HostSubject, changes: list[GuardedChange]
    ) -> list[GuardedChange]:
        """Return the changes to hold for a host that would be removed, given its changes so far.

        If no other check holds the removal, but it would lose settings, the deletion is held. If
        another namespace asks for the host, the user can approve that move instead, which keeps the
        settings. That choice is left out if the move needs a new resource anyway.
        """
        if any(change.verdict in REMOVALS for change in changes):
            loss = self._assess_loss(host)
            return [
                replace(change, loss=loss) if isinstance(change, kinds.PlainRemoval) else change
                for change in changes
            ]
        if host.live is None or self._verdicts.is_deleted_on_purpose(host):
            return changes
        loss = self._assess_loss(host)
        if loss is None:
            return changes
        if not host.is_closed:
            self.closing[host.id] = f"{host.entry.since}/{host.entry.serial}"
        can_move = any(kinds.is_given_up(change) and change.loss for change in changes)
        deletion = kinds.HandMadeDeletion(
            subject=host,
            loss=loss,
            is_run_refused=self._is_closing_refused(host),
            cause=self._desired.removal_reasons.get(host.live.key),
            can_move=can_move,
        )
        return [*changes, deletion] if can_move else [deletion]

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
        if loss is None:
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
                replace(change, loss=loss, ignores_limit=True) for change in changes + within_limit
            ]
        # One approval covers all changes of the host. The register entry of a closed host stays as
        # it is, so it could not record that only some of the changes are approved.
        is_refused = self._is_closing_refused(host)
        return [
            kinds.PrivateReplacement(
                subject=host, loss=loss, is_run_refused=is_refused, included=changes
            )
        ]

    def _assess_loss(self, host: HostSubject) -> HandMadeLoss | None:
        """Return the loss that a host's deletion would cause, and add the host to `at_stake`."""
        live = host.live
        # pic cannot see the dashboard's settings if it deploys through the Kubernetes operator.
        if live is None or not live.is_observed:
            return None
        self.at_stake.add(host.id)
        settings = tuple(hand_made.describe_settings(live, self._request.memory))
        # What the API key may not list can be there too.
        unlistable = map(live.policy.get_unread_reason, sorted(live.policy.unlistable))
        failure = live.read_failure or next(unlistable, None)
        if not settings and not failure and host.is_closed:
            # A key that may list redirects may have closed it for one.
            failure = live.redirects_unread
        if not settings and not failure:
            return None
        return HandMadeLoss(settings=settings, read_failure=failure)

    def _is_closing_refused(self, host: HostSubject) -> bool:
        """Say whether a host stays open because pic refuses a run that would remove every host."""
        return self._verdicts.nothing_survives and not host.is_closed


def _is_replaced(host: HostSubject) -> bool:
    """Say whether a host turns private (VPN only) or public, which needs a new resource."""
    if host.live is None or host.planned is None:
        return False
    return effective_access.is_replaced(host.planned, host.live)
