"""Names the dashboard's settings that are lost when pic deletes a resource regardless. No I/O.

pic does so for a host whose sources have `enabled: "false"`, and for a port, which Pangolin cannot
block. Other hosts with something to lose are closed, and their hold names the loss.
"""

from dataclasses import replace

from pic.model.access_control.access import Access
from pic.model.pass_through import HOST_HEADER
from pic.model.plan import LiveResource, Plan
from pic.model.published import Detail
from pic.planning.desired import Desired
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.ownership import hand_made
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.plan_request import PlanRequest
from pic.targets.pangolin_api import forwarding

_UNREAD = "any settings from Pangolin's dashboard that pic has not read"
# `hand_made` names the headers, and a health check is named as a whole.
_NAMED_ELSEWHERE = ("headers", "responseHeaders", HOST_HEADER.field, forwarding.CHECK_REQUEST)


def with_deletion_losses(plan: Plan, request: PlanRequest, desired: Desired) -> Plan:
    """Return a plan that names the losses, and has the run read the deleted resources in full."""
    hosts = HostSubjects(request, Inventory(request.snapshot.live, request.memory), planned={})
    losses = {}
    for host in hosts.find_removed(staying=plan.hosts):
        if host.live and (host.port or hosts.is_disabled_explicitly(host, desired)):
            losses[host.id] = _list_losses(host.live, host.entry.access, request)
    return replace(plan, deletion_losses=losses, at_stake=plan.at_stake.union(losses))


def _list_losses(live: LiveResource, own: Access, request: PlanRequest) -> tuple[str, ...]:
    """Return a phrase for each setting that pic has not made. `own` is the access that pic set."""
    published = request.snapshot.published
    detail = published.get_detail(live.pangolin_id) if published else None
    losses = [] if live.port else hand_made.describe_settings(live, request.memory)
    # A private resource has none of these settings.
    if detail and not live.policy.private:
        losses += _list_dashboard_settings(detail, own)
    if detail is None or live.read_failure:
        losses.append(_UNREAD)
    return tuple(dict.fromkeys(losses))


def _list_dashboard_settings(detail: Detail, own: Access) -> list[str]:
    """Return the settings from the dashboard that change how requests reach the backends."""
    left_out = {*_NAMED_ELSEWHERE, *own.pass_through.index_by_field()}
    settings = [label for field, label in detail.forwarding.items() if field not in left_out]
    if not own.checked:
        checked = (backend for backend in detail.targets if backend.health)
        settings += [f"the health check of {backend.ip}:{backend.port}" for backend in checked]
    return settings
