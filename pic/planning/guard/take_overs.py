"""Finds the take-overs after which strangers would reach more paths or other backends.

In a resource from the dashboard, the targets protect too: it may publish only `/hook` of an
application. Such a take-over waits as a whole, so its resource stays as foreign as it was.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.model.notices import Verdict
from pic.model.plan import LiveResource, Resource
from pic.model.policy import Part
from pic.planning.guard.subjects import GuardedChange, HostSubjects
from pic.planning.hosts import effective_access, reached
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts
from pic.planning.ownership.memory import PlanRequest


def with_reach(
    changes: Sequence[GuardedChange], request: PlanRequest, hosts: HostSubjects
) -> list[GuardedChange]:
    """Return the changes that need an approval, with one for each take-over that gains reach.

    That change replaces all others of its host, and has their reasons. The register has no entry
    for a resource that is not taken over, so it could not keep the approval of only some of them.
    """
    snapshot, found = request.snapshot, list(changes)
    virtual_hosts = VirtualHosts(snapshot, request.settings)
    for planned in hosts.planned.values():
        live, host = hosts.current(planned), hosts.with_history(planned)
        if not (live and live.offered and host and snapshot.published):
            continue
        if not _admits_strangers(planned, live):
            continue
        detail = snapshot.published.detail(live.pangolin_id)
        routes = reached.gained(detail, planned, snapshot, virtual_hosts.at(planned))
        if not routes:
            continue
        named = {f"{host.id if host.port else it.match.path} to {it.backend}" for it in routes}
        listed = ", ".join(sorted(named))
        reason = f"the take-over would newly send {listed}"
        if detail is None:
            reason = f"pic could not read the old targets, and the take-over would send {listed}"
        # The held change has no other row, and its approval deploys the take-over at once.
        if planned.losses:
            reason += f". The host would lose {', '.join(planned.losses)}"
        others = [it for it in found if it.subject.id == host.id]
        found = [it for it in found if it.subject.id != host.id]
        found.append(
            GuardedChange(
                Verdict.WEAKENED,
                host,
                ("backends", "; ".join((listed, *(it.difference[1] for it in others)))),
                ". Besides, ".join((reason, *(it.reason for it in others))),
                tokens=tuple(token for it in others for token in it.tokens),
                cause="".join(it.cause for it in others),
                meanwhile="is not taken over, and stays as it is",
                opens=any(it.opens for it in others),
                is_take_over=True,
            )
        )
    return found


def _admits_strangers(planned: Resource, live: LiveResource) -> bool:
    """Say whether a stranger may get into a host once it has the access that its sources ask for.

    A block does not count, because nothing names the new paths when it is lifted.
    """
    # pic cannot change a policy that several resources share in Pangolin.
    policy = live.policy if live.policy.shared else effective_access.after(planned, live)
    unblocked = replace(policy, blocked=False, enabled=True)
    return bool(policy.unread(Part.RULES)) or strangers.can_enter(unblocked)
