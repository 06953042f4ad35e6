"""Finds the changes that would be held once an offered move is approved, for the offer to name.

An offer is made before the guard has seen the host in its new namespace. So pic plans once more, as
if the offer were approved. If a hold would then keep the host where it is, the offer has the digest
of that hold too.
"""

from collections.abc import Callable, Collection
from dataclasses import replace

from pic.core.remedies import Approve
from pic.model.plan import Plan
from pic.planning.desired import Desired
from pic.planning.ownership.memory import FollowUp
from pic.planning.ownership.plan_request import PlanRequest


def find_follow_ups(
    request: PlanRequest,
    desired: Desired,
    plan: Plan,
    decide: Callable[[PlanRequest], tuple[Desired, Plan]],
) -> dict[str, FollowUp]:
    """Return the holds that each offer would raise, by its digest. Most offers raise none.

    Args:
        request: The input from which the plan was made.
        desired: Has the offers.
        plan: Has the held changes that the user sees anyway.
        decide: Plans another request, and logs nothing.
    """
    # One trial can move a host to only one namespace. A further rival learns of a hold once its
    # move is approved, and that hold then has the command for both.
    offers: dict[str, str] = {}
    for refused in desired.refused_hosts:
        if isinstance(remedy := refused.problem.remedy, Approve):
            offers.setdefault(refused.host, remedy.digest)
    if not offers:
        return {}
    moved, trial = decide(_with_approvals(request, offers.values()))
    shown = {(change.host, change.verdict, change.new) for change in plan.held}
    found = {}
    for host, digest in offers.items():
        held = [change for change in trial.held if change.host == host]
        if void := moved.void_moves.get(digest):
            found[digest] = FollowUp(obstacle=void.obstacle)
        elif needed := [change for change in held if digest in change.together_with]:
            found[digest] = FollowUp(tuple(needed), tuple(change.digest for change in needed))
        elif raised := [
            change for change in held if (host, change.verdict, change.new) not in shown
        ]:
            found[digest] = FollowUp(tuple(raised))
    return found


def _with_approvals(request: PlanRequest, digests: Collection[str]) -> PlanRequest:
    """Return a request in which exactly these digests are approved."""
    settings = replace(request.settings, acknowledge=",".join(digests))
    memory = replace(request.memory, limits=replace(request.memory.limits, settings=settings))
    return replace(request, settings=settings, memory=memory)
