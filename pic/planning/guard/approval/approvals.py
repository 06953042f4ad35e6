"""Says which changes the user has approved, and warns of approvals that match no change.

pic holds a risky change back until a user puts its digest, a hash of exactly that change, into the
setting `pic:acknowledge`.

If two namespaces ask for one host, the host stays with its owner, and pic offers the other
namespace a digest that moves the host. Such an *offered move* is approved in an earlier step of
planning, before this module runs.
"""

from collections.abc import Sequence

from pic.model.notices import Notice, Reason, Ref, combine_digests
from pic.model.plan import Plan
from pic.planning.changes import compute_changes
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.approval.digests import Digests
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
        self._unused = self._given.difference(
            desired.approved_moves.values(), desired.void_moves, *co_owner_digests
        )

    def approve_changes(self, changes: Sequence[GuardedChange]) -> list[GuardedChange]:
        """Return the changes that the user has approved, one by one or all at once.

        One hash of the digests of all `changes` approves them all. Each digest that matches counts
        as used.
        """
        if not self._given:
            return []
        # Planning has accepted the digests of the offered moves already, so no report has shown
        # those moves as held.
        approved = [change for change in changes if self.is_offered_move(change)]
        others = [change for change in changes if not self.is_offered_move(change)]
        digests = list(map(self._digests.compute_digest, others))
        approves_all = bool(digests) and self._use(combine_digests(set(digests)))
        for change, digest in zip(others, digests, strict=True):
            if self._use(digest) or approves_all:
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
        digest approves one warning, or all warnings that have the same cause.
        """
        if not self._given:
            return []
        approved: list[GuardedChange] = []
        for digest_for_all, of_one_cause in self._digests.group_by_joint_digest(warnings).items():
            if self._use(digest_for_all):
                approved += of_one_cause
        approved += (
            warning for warning in warnings if self._use(self._digests.compute_digest(warning))
        )
        return approved

    def report_unused(self, judged: Plan, notices: NoticeLog) -> None:
        """Warn of each given digest that matches neither a change nor the run as a whole."""
        # If Pangolin or Pi-hole was not read, a digest may belong to a change that this run misses.
        if not self._unused or self._request.snapshot.unread:
            return
        # If pic refuses a whole run, the digest of that run lifts the refusal. So that digest is
        # not reported.
        request = self._request
        run = compute_changes(request.snapshot, judged, request.stack, request.memory)
        for digest in sorted(self._unused - {run.digest}):
            message = (
                f"{digest} matches no held change and no finding. The digest was already used, or"
                " the change is now a different one. Remove it, and use the digest that pic shows"
                " now, if there is one"
            )
            notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, SETTING, message))

    def _use(self, digest: str) -> bool:
        """Say whether `pic:acknowledge` has a digest, which `report_unused` then skips."""
        self._unused.discard(digest)
        return digest in self._given
