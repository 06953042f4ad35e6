"""Blocks a host whose old list of rules cannot stand in for the list that its sources ask for.

pic writes a list whole or not at all. The old list stays while the new one is held, and while the
lists of the sources merge into one that refuses everyone. A block leaves that list untouched, so
the host is as before once the edit is undone.

A *held* change waits for a user's approval. A *withheld* host is blocked or unpublished for now,
while the register, pic's memory between runs, keeps the access that the host would have had.
"""

from collections.abc import Collection
from dataclasses import replace

from pic.model.notices import Notice, Reason
from pic.model.policy import AccessPolicy, lets_everyone_in
from pic.planning.desired import Desired, RequestedAccess
from pic.planning.guard.holds import Hold, PlanBuilder
from pic.planning.guard.subjects import HostSubject, HostSubjects
from pic.planning.hosts import effective_access
from pic.planning.notice_log import NoticeLog

_SKIPS_LOGIN = "The rules that stay would let everyone skip the login"


def block_unsafe(
    builder: PlanBuilder,
    hosts: HostSubjects,
    desired: Desired,
    held: Collection[str],
    notices: NoticeLog,
) -> None:
    """Block each host whose kept rules skip a requested login, or whose sources' rules conflict.

    Args:
        builder: What the run declares. It is changed in place.
        hosts: The hosts of the plan.
        desired: Has what the sources of each live host ask for.
        held: The hosts with a held change. That change tells the user of the block.
        notices: Gets a warning for any other host that is blocked for a skipped login.
    """
    in_conflict = {key for key, it in desired.requested_access.items() if it.rule_conflict}
    for name, resource in list(builder.resources.items()):
        may_keep_rules = resource.held or name in held or resource.key in in_conflict
        if not may_keep_rules or name in builder.withheld or name not in hosts.planned:
            continue
        host = hosts.with_history(hosts.planned[name])
        requested = _requested(host, desired, is_kept=resource.held) if host else None
        if host is None or requested is None:
            continue
        in_force = effective_access.after(resource, host.current)
        # The host has a block of its own, unless this run ends that.
        if in_force.blocked and (requested.policy.blocked or host.approved.blocked):
            continue
        if requested.rule_conflict:
            builder.block(host, name, in_force)
        elif _skips_login(in_force, requested.policy):
            _withhold(builder, host, in_force)
            if name not in held:
                message = f"{name} is blocked until its sources are correct. {_SKIPS_LOGIN}"
                notices.put(Notice(Reason.LOGIN_SKIPPED, host.about, message, name))


def _withhold(builder: PlanBuilder, host: HostSubject, access: AccessPolicy) -> None:
    """Block a host whose login would be skipped, or leave it unpublished if it is not live."""
    builder.block(host, host.id, access)
    withheld = replace(builder.withheld[host.id], why=_SKIPS_LOGIN)
    builder.put(host.id, Hold(withheld.resource if host.current else None, withheld))


def _requested(host: HostSubject, desired: Desired, *, is_kept: bool) -> RequestedAccess | None:
    """Return the access that a host's owners ask for; None if only another namespace asks.

    `is_kept` says that the run declares the host in its live form.
    """
    if host.planned is None or (is_kept and host.is_moved_by(host.planned)):
        return None
    planned_access = RequestedAccess(host.planned.spec.policy)
    return desired.requested_access.get(host.planned.key, planned_access)


def _skips_login(in_force: AccessPolicy, asked: AccessPolicy) -> bool:
    """Say whether the rules in force let everyone skip a login that the sources ask for.

    Say that an Ingress adds `sso`, while the old list stays, and allows every address. The answer
    is False if the requested rules let everyone in too, since the owner then wants that.
    """
    asked_rules = asked.filled_from(in_force).rules
    return (
        asked.has_login and lets_everyone_in(in_force.rules) and not lets_everyone_in(asked_rules)
    )
