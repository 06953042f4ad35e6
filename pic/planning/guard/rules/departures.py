"""Decides how a host leaves: it is closed, or it is absent for a cause that the register notes."""

from dataclasses import replace

from pic.model import serialise
from pic.model.decisions import Absent, Closed, Declared, Fate, Untouched
from pic.model.notices import NO_STOP, Notice, Reason
from pic.model.register import GoneBy, HostEntry
from pic.model.resources import LiveResource, Resource
from pic.planning.guard import kinds
from pic.planning.guard.rules.cases import GuardRun, HostCase
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership.edits import has_edited_backends
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.live_entries import with_protection_by_others


def close_host(case: HostCase, fate: Fate) -> Fate:
    """Close a host whose deletion is held, and keep one closed that no source can open.

    `findings.deletions` says why such a deletion is held. A refused run closes no further host.
    """
    run = case.run
    host = None
    if case.name in run.hosts.closed and isinstance(fate, Declared) and fate.resource.kept:
        host = case.live_subject
    for change in case.held:
        if isinstance(change, kinds.ClosingDeletion) and not run.request.protects_only:
            host = change.subject
    if host is None or host.live is None:
        return fate
    return Closed(_make_closed_resource(host.live), _make_closed_entry(run, host))


def explain_absence(case: HostCase, fate: Fate) -> Fate:
    """Say who has removed an absent host. Only pic's own removals count towards the limit."""
    if not isinstance(fate, Absent):
        return fate
    hosts = case.run.hosts
    if case.name in hosts.left_with_operator:
        return Untouched()
    if any(change.verdict in kinds.REMOVALS for change in case.approved):
        return Absent(GoneBy.ACKNOWLEDGED)
    if case.name in case.run.exempt_removals:
        return Absent(GoneBy.OWNER)
    if hosts.is_gone_without_pic(case.name):
        return Absent(GoneBy.KUBERNETES)
    return fate


def report_lost_host(case: HostCase, fate: Fate) -> Fate:
    """Keep the entry of an exposed host that has lost its resource and cannot return, and warn.

    So each run fails, until the host returns or no source of its owner asks for it.
    """
    run, name = case.run, case.name
    memory, desired = run.request.memory, run.desired
    claimants = desired.claimants.get(name)
    if not (claimants and isinstance(fate, Absent) and run.hosts.is_lost(name)) or case.held:
        return fate
    entry = memory.register.hosts[name]
    stop = desired.obstacles.get(name, NO_STOP)
    sources = run.request.snapshot.index_sources()
    asking = (sources[key] for key in claimants.keys if key in sources)
    source = next((source for source in asking if not source.going), None)
    is_taken = claimants.home != entry.namespace or stop.reason is Reason.HOST_CONFLICT
    if source is None or is_taken or (entry.tenants and source.namespace not in entry.tenants):
        return fate
    message = f"{name} has lost its resource, and cannot return: {stop.message}"
    (cause, *_) = desired.mistakes.get(name) or [stop.cause]
    case.report_outage(Notice(Reason.HOST_LOST, source.about, message, name, typed_cause=cause))
    return Untouched()


def _make_closed_resource(live: LiveResource) -> Resource:
    """Return a host with a block, and otherwise exactly as it is, even if others have edited it."""
    kept = replace(make_live_form(live), keeps_rename=True)
    if live.port:
        # Pangolin cannot block a port.
        return replace(kept, spec=replace(kept.spec, enabled=False))
    return kept.with_block()


def _make_closed_entry(run: GuardRun, host: HostSubject) -> HostEntry:
    """Return a closed host's register entry: the one that it had, with the time of its closing."""
    # The entry records the protection from the dashboard, in case someone deletes the resource
    # there. It records a block from outside pic as pic's own, so that lifting it needs an approval.
    entry = replace(host.entry, block_access=host.approved.blocked)
    entry = with_protection_by_others(entry, host.approved)
    spec_hash = serialise.UNSETTLED
    if host.live and has_edited_backends(host.live, host.entry):
        # Only this hash tells the next run that a backend is from the dashboard.
        spec_hash = serialise.parse_deployed_hash(entry.spec_hash) + serialise.EDITED
    entry = replace(entry, gone="", spec_hash=spec_hash, reopened=False)
    if entry.closed:
        return entry
    # A host that only turns private does not count towards the limit on removals.
    is_exempt = host.planned is not None or host.id in run.exempt_removals
    return replace(
        entry, closed=run.request.memory.now, gone_by=GoneBy.OWNER if is_exempt else GoneBy.PIC
    )
