"""Completes a plan that a test has built by hand."""

from dataclasses import replace

from pic.planning.desired import Desired
from pic.planning.host_statuses import decide_statuses


def with_statuses(plan):
    return replace(plan, statuses=decide_statuses(Desired(), plan))
