"""Passes the labels of a host on to the resource that replaces it. No I/O.

A new name or a new visibility needs a new resource. Labels change nothing for visitors, so they
hold no such change, but the dashboard's lists should still show the host under them.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace

from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.model.published import Label, Published
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.hosts.effective_access import is_replaced
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.plan_request import PlanRequest


def with_inherited_labels(
    request: PlanRequest, desired: Desired, plan: Plan, notices: NoticeLog
) -> Plan:
    """Return the plan with the labels that new resources get, and warn of those that are lost."""
    published = request.snapshot.published or Published()
    labels_by_id = {row.id: row.labels for row in published.resources if row.labels}
    if not labels_by_id:
        return plan
    lives = Inventory(request.snapshot.live, request.memory).ours
    live_hosts = {live.host for live in lives}
    asked = {resource.host: resource for resource in desired.resources}
    planned = {resource.host: resource for resource in plan.resources}
    new = [resource for resource in desired.resources if resource.host not in live_hosts]
    inherited: dict[str, list[int]] = defaultdict(list)
    for live in (live for live in lives if live.pangolin_id in labels_by_id):
        labels = labels_by_id[live.pangolin_id]
        if live.host in asked:
            is_due = live.host in planned and is_replaced(planned[live.host], live)
            heir = live.host if is_due else ""
        else:
            heir = _find_new_name(live, new)
        if heir in planned and published.attaches_labels is not False:
            inherited[heir] += (label.id for label in labels)
        elif heir in planned:
            notices.put(
                _make_notice(live, heir, labels, 'the key lacks the permission "Attach Label"')
            )
        elif heir and live.host not in planned:
            notices.put(_make_notice(live, heir, labels, "this run does not create it"))
    resources = (
        replace(resource, inherited_labels=tuple(sorted(set(inherited[resource.host]))))
        if resource.host in inherited
        else resource
        for resource in plan.resources
    )
    return replace(plan, resources=tuple(resources))


def _find_new_name(old: LiveResource, new: Sequence[Resource]) -> str:
    """Return the new host of the same source that is most like the old one; empty without one."""
    sources = {source.about for source in old.sources}
    addresses = {backend.ip for backend in old.spec.targets}

    def measure_likeness(resource: Resource) -> tuple[bool, bool]:
        has_first_label = resource.host.partition(".")[0] == old.host.partition(".")[0]
        return has_first_label, {backend.ip for backend in resource.spec.targets} == addresses

    heirs = [
        resource for resource in new if any(owner.about in sources for owner in resource.owners)
    ]
    return max(heirs, key=measure_likeness).host if heirs else ""


def _make_notice(old: LiveResource, heir: str, labels: Sequence[Label], why: str) -> Notice:
    names = ", ".join(sorted(label.name for label in labels))
    message = (
        f"the new resource of {heir} does not get the labels of {old.host} ({names}), because {why}"
    )
    return Notice(Reason.LABELS_NOT_COPIED, old.about, message, old.host, ends_with_run=True)
