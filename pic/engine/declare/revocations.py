"""Finds the hosts that stay more open than asked, because a list of Pangolin is unread. No I/O.

`pic up` fails whenever a list is missing. A program only warns, unless it leaves such a host.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.widening import find_widenings
from pic.model.spec import Spec
from pic.run import plan_steps
from pic.run.context import RunContext

_LEFT = {
    Part.BLOCKED: "lacks its block",
    Part.PRIVATE: "is on the internet, although it should be private",
    Part.RULES: "has its former rules",
}


def describe_hosts_left_open(context: RunContext) -> str:
    """Return the error about the hosts that stay more open than asked; empty if there is none."""
    snapshot = context.snapshot
    published = context.snapshot.published
    lists = [*published.members.unread.values()] if published and published.members else []
    if snapshot.private_unread:
        lists.append(snapshot.private_unread)
    if not published or not lists:
        return ""
    # Without members, planning takes each name for granted, as it does for files.
    whole = replace(snapshot, published=replace(published, members=None, private_unread=""))
    asked = {
        resource.host: resource.spec
        for resource in plan_steps.build_plan(context.config, whole).resources
    }
    lines = [
        f"{resource.host} still {what}"
        for resource in context.plan.resources
        if (what := next(_describe_remaining_access(resource.spec, asked.get(resource.host)), ""))
    ]
    if not lines:
        return ""
    cause = f"pic has not read all of Pangolin: {'; '.join(dict.fromkeys(lists))}"
    return "\n".join([*(f"{line}." for line in lines), f"{cause}. Fix that, and run pic again."])


def _describe_remaining_access(kept: Spec, asked: Spec | None) -> Iterator[str]:
    if asked is None:
        yield "exists, although no Ingress asks for it"
        return
    # The kept policy is more open than the asked one if going back to it would open the host.
    wanted = asked.policy
    policy = kept.policy
    parts = {widening.part for widening in find_widenings(wanted, policy)}
    yield from (description for part, description in _LEFT.items() if part in parts)
    for part in sorted(parts.intersection((*MEMBERS, Part.EMAILS))):
        dropped = sorted({*getattr(policy, part)} - {*(getattr(wanted, part) or ())})
        yield f"admits {', '.join(dropped)}, which its Ingress no longer names"
    # That includes the old value of a credential that was rotated.
    if policy.credentials.items() - wanted.credentials.items():
        yield "accepts a password or a PIN that its Ingress no longer names"
    if parts:
        yield "lacks the login that its Ingress asks for"
