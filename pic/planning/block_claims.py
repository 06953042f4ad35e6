"""Lets a message say that a host is blocked only if that block is deployed.

Planning words each block as a plan, and adds the wording `once_blocked`. That one is chosen once
the target has the block: before a run as pic has seen it, or after a run that has written it.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace

from pic.model.access_control.policy import Part
from pic.model.knowledge import Basis
from pic.model.plan import Plan
from pic.model.resources import LiveResource
from pic.planning.desired import Desired


def find_deployed_blocks(plan: Plan, lives: Iterable[LiveResource]) -> set[str]:
    """Return the planned hosts whose live resource is known to be blocked."""
    blocked = {
        live.key
        for live in lives
        if live.spec.http.block_access
        and live.get_knowledge(Part.BLOCKED).basis is not Basis.UNKNOWN
    }
    return {resource.host for resource in plan.resources if resource.key in blocked}


def confirm_blocks(plan: Plan, hosts: Collection[str]) -> Plan:
    """Return a plan whose notices and held changes state the blocks of some hosts as facts."""
    notices = (
        notice.with_deployed_block() if notice.host in hosts else notice for notice in plan.notices
    )
    held = (
        change.with_deployed_block() if change.host in hosts else change for change in plan.held
    )
    return replace(plan, notices=tuple(notices), held=tuple(held))


def confirm_rule_conflicts(desired: Desired, hosts: Collection[str]) -> Desired:
    """Do the same for the conflicts of rules, whose messages `pic status` takes from `desired`."""
    confirmed = {}
    for resource in desired.resources:
        requested = desired.requested_access.get(resource.key)
        if resource.host in hosts and requested and (conflict := requested.rule_conflict):
            fact = replace(conflict, message=conflict.once_blocked or conflict.message)
            confirmed[resource.key] = requested._replace(rule_conflict=fact)
    if not confirmed:
        return desired
    return replace(desired, requested_access={**desired.requested_access, **confirmed})
