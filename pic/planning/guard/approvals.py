"""Says which changes the user has approved, and warns of approvals that match no change.

pic holds a risky change back until a user puts its digest, a hash of exactly that change, into the
setting `pic:acknowledge`.

If two namespaces ask for one host, the host stays with its owner, and pic offers the other
namespace a digest that moves the host. Such an *offered move* is approved in an earlier step of
planning, before this module runs.
"""

from collections.abc import Sequence

from pic.model.notices import Notice, Reason, Ref, Verdict, combine_digests
from pic.model.plan import Plan, make_record_id
from pic.planning.changes import Changes, compute_changes
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.digests import Digests
from pic.planning.guard.kinds import GuardedChange
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.plan_request import PlanRequest

SETTING = Ref("Setting", "", "acknowledge")


class Approvals:
    """The digests that a run was given in `pic:acknowledge`, and which of them are still unused.

    Args:
        request: The input of planning.
        digests: Computes the digest of each change.
        desired: Has the digests that earlier steps have used, to move a host or to let a further
            namespace own it.
    """

    def __init__(self, request: PlanRequest, digests: Digests, desired: Desired) -> None:
        self._request = request
        self._digests = digests
        self._approved_moves = desired.approved_moves
        self._given = set(request.settings.given_digests)
        # Planning has already used the digests that approve a move or a further owner.
        co_owner_digests = (
            by_namespace.values() for by_namespace in desired.approved_owners.values()
        )
        self._unused = self._given.difference(desired.approved_moves.values(), *co_owner_digests)

    def approve_changes(self, changes: Sequence[GuardedChange]) -> list[GuardedChange]:
        """Return the changes that the user has approved, one by one or all at once.

        One hash of the digests of all `changes` approves them all. Digests in the formats of
        earlier releases count too. Each digest that matches counts as used.
        """
        if not self._given:
            return []
        # Planning has accepted the digests of the offered moves already, so no report has shown
        # those moves as held.
        approved = [change for change in changes if self.is_offered_move(change)]
        others = [change for change in changes if not self.is_offered_move(change)]
        # Each change has one digest in each format: the current one, and those of earlier releases.
        digests_by_change = [
            (self._digests.compute_digest(change), *self._digests.compute_earlier_formats(change))
            for change in others
        ]
        digests_by_format = zip(*digests_by_change, strict=True)
        digests_for_all = [combine_digests(set(digests)) for digests in digests_by_format]
        approves_all = self._is_any_given(*digests_for_all)
        self._mark_used(*digests_for_all)
        for change, digests in zip(others, digests_by_change, strict=True):
            if approves_all or self._is_any_given(*digests):
                self._mark_used(*digests)
                approved.append(change)
        return approved

    def is_offered_move(self, change: GuardedChange) -> bool:
        """Say whether a change is a move that the user has approved with its offered digest.

        That digest does not approve a password, PIN or basic authentication from another
        namespace's Secret. pic reports the use of such a Secret as `MOVED` too, but gives it its
        own digest.
        """
        is_move = isinstance(change, kinds.OwnerChange | kinds.TunnelMove)
        return is_move and change.subject.id in self._approved_moves

    def approve_warnings(self, warnings: Sequence[kinds.ProxyExposure]) -> list[GuardedChange]:
        """Return the approved warnings about the ingress controller or Gateway behind a host.

        Such a warning says what visitors reach already, so an approval only ends the warning. A
        digest approves one warning, or all warnings that have the same cause. The digests that
        earlier releases printed count too.
        """
        if not self._given:
            return []
        approved: list[GuardedChange] = []
        for digest_for_all, of_one_cause in self._digests.group_by_joint_digest(warnings).items():
            if self._is_any_given(digest_for_all):
                self._mark_used(digest_for_all)
                approved += of_one_cause
        for warning in warnings:
            digests = (
                self._digests.compute_digest(warning),
                *self._digests.compute_earlier_formats(warning),
                self._digests.compute_earlier_warning_digest(warning),
            )
            if self._is_any_given(*digests):
                self._mark_used(*digests)
                approved.append(warning)
        return approved

    def approve_by_first_release_digest(
        self, changes: Sequence[GuardedChange], desired: Desired
    ) -> list[GuardedChange]:
        """Return the changes that a digest in the format of pic's first release approves.

        That release, the one before 0.1.0, had one digest for a whole run, `earlier_digest`. It
        named the run's removals, moves and changes that let more visitors in. pic still accepts it,
        so that an approval survives an upgrade. The result is empty unless the user has given that
        digest.
        """
        if not self._unused:
            return []
        run = self._compute_run_changes(Plan(resources=desired.resources, records=desired.records))
        removed = {live.host for live in run.removed} | set(
            map(make_record_id, run.records.removed)
        )
        subjects_by_verdict = {
            Verdict.REMOVED: removed,
            Verdict.OUTSIDE: removed,
            Verdict.MOVED: {move.live.host for move in run.moved},
            Verdict.WEAKENED: {weakening.host for weakening in run.weakened},
        }
        # That release had no register, the ConfigMaps in which pic remembers each host and DNS
        # record. An entry there has a serial that rises when the entry changes. A serial above 1
        # means a change since the upgrade, which a digest from before the upgrade cannot cover.
        unchanged = [change for change in changes if change.subject.entry.serial <= 1]
        approved = [
            change
            for change in unchanged
            if change.subject.id in subjects_by_verdict.get(change.verdict, ())
        ]
        if not approved:
            return []
        run_digest = run.earlier_digest
        if not self._is_any_given(run_digest):
            return []
        self._mark_used(run_digest)
        return approved

    def report_unused(self, judged: Plan, notices: NoticeLog) -> None:
        """Warn of each given digest that matches neither a change nor the run as a whole."""
        # If Pangolin or Pi-hole was not read, a digest may belong to a change that this run misses.
        if not self._unused or self._request.snapshot.unread:
            return
        # If pic refuses a whole run, the digest of that run lifts the refusal. So that digest is
        # not reported, whether it has the current format or the one before 0.3.0.
        run = self._compute_run_changes(judged)
        for digest in sorted(self._unused - {run.digest, run.earlier_digest}):
            message = (
                f"{digest} matches no held change. The digest was already used, or the change is"
                " now a different one. Remove it, and approve with the digest that pic shows now,"
                " if the change is still held"
            )
            notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, SETTING, message))

    def _is_any_given(self, *digests: str) -> bool:
        """Say whether `pic:acknowledge` has at least one of the digests."""
        return not self._given.isdisjoint(digests)

    def _mark_used(self, *digests: str) -> None:
        """Note that the digests have approved something, so that `report_unused` skips them."""
        self._unused.difference_update(digests)

    def _compute_run_changes(self, plan: Plan) -> Changes:
        """Return the changes of a plan, from which the digest of the whole run is made."""
        return compute_changes(
            self._request.snapshot, plan, self._request.stack, self._request.memory
        )
