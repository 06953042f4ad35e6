"""Lets a message say that a host is blocked only if that block is deployed.

Planning words each block as a plan, with a phrase of this module. The phrase becomes a fact once
the target has the block: before a run as pic has seen it, or after a run that has written it.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace

from pic.model.access_control.policy import Part
from pic.model.knowledge import Basis
from pic.model.notices import Held, Notice
from pic.model.plan import LiveResource, Plan
from pic.planning.desired import Desired

PLANS_TO_BLOCK = "pic plans to block"
TO_BE_BLOCKED = "is to be blocked"
TO_BE_KEPT_BLOCKED = "is to be kept blocked"
TO_BE_CLOSED = "is to be closed to all visitors"
_FACTS = {
    PLANS_TO_BLOCK: "pic blocks",
    TO_BE_BLOCKED: "is blocked",
    TO_BE_KEPT_BLOCKED: "stays blocked",
    TO_BE_CLOSED: "is closed to all visitors",
}


def find_deployed_blocks(plan: Plan, lives: Iterable[LiveResource]) -> set[str]:
    """Return the planned hosts whose live resource is known to be blocked."""
    blocked = {
        live.key
        for live in lives
        if live.spec.http.block_access
        and live.get_knowledge(Part.BLOCKED).basis is not Basis.UNKNOWN
    }
    return {resource.host for resource in plan.resources if resource.key in blocked}


def word_as_deployed(text: str) -> str:
    """Return a message as it reads once its block is deployed."""
    for planned, fact in _FACTS.items():
        text = text.replace(planned, fact)
    return text


def confirm_blocks(plan: Plan, hosts: Collection[str]) -> Plan:
    """Return a plan whose notices and held changes state the blocks of some hosts as facts."""
    return replace(
        plan,
        notices=tuple(_confirm_notice(notice, hosts) for notice in plan.notices),
        held=tuple(_confirm_hold(change, hosts) for change in plan.held),
    )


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


def _confirm_notice(notice: Notice, hosts: Collection[str]) -> Notice:
    if notice.host not in hosts:
        return notice
    return replace(notice, message=word_as_deployed(notice.message))


def _confirm_hold(change: Held, hosts: Collection[str]) -> Held:
    if change.host not in hosts:
        return change
    return replace(
        change, reason=word_as_deployed(change.reason), meanwhile=word_as_deployed(change.meanwhile)
    )
