"""Keeps the messages about a blocked host true: a hold claims a block only once it is deployed."""

from collections.abc import Collection, Iterable
from dataclasses import replace

from pic.model.access_control.policy import Part
from pic.model.knowledge import Basis
from pic.model.notices import Reason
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


def drop_sign_forecasts(plan: Plan) -> Plan:
    """Return a plan whose warnings about signs call no host public that the guard has blocked."""
    blocked = {resource.host for resource in plan.resources if resource.spec.policy.blocked}
    notices = (
        replace(notice, message=str(notice.stop.cause))
        if notice.reason is Reason.FOREIGN_PROTECTION
        and notice.host in blocked
        and not notice.is_loss
        else notice
        for notice in plan.notices
    )
    return replace(plan, notices=tuple(notices))
