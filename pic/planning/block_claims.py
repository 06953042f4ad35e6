"""Lets a hold say that its host is blocked only once the target has that block."""

from collections.abc import Collection, Iterable
from dataclasses import replace

from pic.model.access_control.policy import Part
from pic.model.knowledge import Basis
from pic.model.plan import Plan
from pic.model.resources import LiveResource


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
    """Return a plan whose held changes state the blocks of some hosts as facts."""
    held = (
        replace(change, is_block_deployed=True) if change.host in hosts else change
        for change in plan.held
    )
    return replace(plan, held=tuple(held))
