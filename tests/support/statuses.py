"""Completes a plan that a test has built by hand."""

from dataclasses import replace

from pic.model.decisions import HostDecision, make_planned_fate
from pic.planning.desired import Desired
from pic.planning.host_statuses import decide_statuses


def with_decisions(plan):
    resources = {resource.host: resource for resource in plan.resources}
    # The id of a DNS record has a slash.
    held = {change.host for change in plan.held if "/" not in change.host}
    decisions = {
        host: HostDecision(make_planned_fate(resources.get(host)), is_held=host in held)
        for host in sorted({*resources, *held})
    }
    return replace(plan, decisions=decisions)


def with_statuses(plan):
    plan = with_decisions(plan)
    return replace(plan, statuses=decide_statuses(Desired(), plan))
