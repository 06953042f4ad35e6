"""Decides when a deployment shows the doubts about whether a host works as meant. No I/O.

Many users never read a plan, so a deployment shows the doubts about the hosts and records that it
creates or changes. That needs no memory of earlier runs.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.planning.changes import Changes

_REASONS = frozenset(
    {
        Reason.ADDRESS_GUESS,
        Reason.APP_PROTOCOL_IGNORED,
        Reason.FOREIGN_ANNOTATION,
        Reason.RULE_DOUBTFUL,
        Reason.SCHEME_GUESS,
    }
)


def is_doubt(notice: Notice) -> bool:
    """Say whether a notice is a doubt. The list of a whole source's foreign annotations is none."""
    return notice.reason in _REASONS and notice.host is not None


def drop_doubts(notices: Iterable[Notice]) -> Iterator[Notice]:
    """Yield the notices that a deployment logs whatever it changes."""
    for notice in notices:
        if notice.without_doubts:
            yield replace(notice, message=notice.without_doubts)
        elif notice.without_doubts is None and not is_doubt(notice):
            yield notice


def select_doubts(plan: Plan, details: Iterable[Notice], changes: Changes) -> list[Notice]:
    """Return the doubts about the hosts and DNS records that a run creates or changes, sorted.

    Args:
        plan: The resources and records that the run declares.
        details: The notices that the plan only sums up.
        changes: The changes that the run makes.
    """
    changed_hosts = {resource.host for resource in changes.written}
    # A kept host keeps its backends, even if the run blocks it.
    planned_hosts = {resource.host for resource in plan.resources if not resource.kept}
    written_hosts = planned_hosts & changed_hosts
    written = (resource for resource in plan.resources if resource.host in written_hosts)
    written_sources = {owner.about for resource in written for owner in resource.owners}
    written_records = {record.host for record in changes.records.written}

    def is_due(doubt: Notice) -> bool:
        # A kept host may still get a first login and its rules.
        if doubt.reason is Reason.RULE_DOUBTFUL:
            return doubt.host in changed_hosts
        # This covers a DNS record after a change of class, which changes only the host.
        if doubt.host in written_hosts:
            return True
        if doubt.reason is not Reason.ADDRESS_GUESS:
            return False
        if doubt.host in written_records:
            return True
        # A name that only Pi-hole has goes with the hosts of its Ingress.
        return doubt.host not in planned_hosts and doubt.about in written_sources

    doubts = filter(is_doubt, (*plan.notices, *details))
    return sorted(filter(is_due, doubts), key=lambda doubt: doubt.order)
