"""Keeps a change held once a limit has held it.

A limit counts the changes of one run. Without a mark in the register, the approval of one change,
or a few new hosts, would bring the others under the limit. A mark has the verdict and the setting
of its limit, such as `weakened:5`, so that it ends when someone changes that setting.

The mark `INFERRED` does the same for what pic has only found. Once pic has declared such a host,
the register and the state have it, and would otherwise make the guess a fact.
"""

from collections.abc import Sequence

from pic.model.notices import Verdict
from pic.model.register import AWAITED, INFERRED
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subjects import GuardedChange, HostSubjects, RecordSubjects
from pic.planning.ownership.memory import Memory, PlanRequest
from pic.settings.parse import Settings, Tenants


def is_marked(change: GuardedChange, memory: Memory) -> bool:
    """Say whether an earlier run has held such a change of its subject, under the same limit."""
    name, register = change.subject.id, memory.register
    entry = register.hosts.get(name) or register.records.get(name)
    return entry is not None and _mark(change.verdict, memory.limits.settings) in entry.held


def after(
    request: PlanRequest,
    waiting: Sequence[GuardedChange],
    draft: PlanBuilder,
    hosts: HostSubjects,
    records: RecordSubjects,
) -> dict[str, tuple[str, ...]]:
    """Return the marks that hosts and records have after a run."""
    register = request.memory.register
    marks: dict[str, set[str]] = {}
    for entries in (register.hosts, register.records):
        for name, entry in entries.items():
            if entry.held and not _is_decided(name, draft):
                marks[name] = set(entry.held) - {INFERRED}
    for change in waiting:
        mark = _mark(change.verdict, request.settings)
        if mark and not change.passes_in_time:
            marks.setdefault(change.subject.id, set()).add(mark)
    unowned = [hosts.live(name) for name, it in draft.resources.items() if not it.owners]
    unowned_records = [records.live(name) for name, it in draft.records.items() if not it.owners]
    for subject in (*unowned, *unowned_records):
        if subject and subject.is_awaited and AWAITED not in subject.entry.held:
            marks.setdefault(subject.id, set()).add(INFERRED)
    return {name: tuple(sorted(marks[name])) for name in marks}


def _is_decided(name: str, draft: PlanBuilder) -> bool:
    """Say whether a run follows the sources of a subject. If not, it cannot see a change undone."""
    if name in draft.resources:
        return not draft.resources[name].held
    if name in draft.records:
        return not draft.records[name].held
    return False


def _mark(verdict: Verdict, settings: Settings) -> str:
    """Return the mark of a verdict; empty if its limit lets nothing through anyway."""
    of_removals = f"{settings.max_removals}/{settings.max_removal_ratio:g}"
    limits = {
        Verdict.REMOVED: of_removals,
        Verdict.RETARGETED: str(settings.max_retargeted),
        Verdict.MOVED: settings.max_moves,
        Verdict.WEAKENED: settings.max_weakened,
    }
    if settings.max_weakened is None and settings.tenants is Tenants.ONE:
        limits[Verdict.WEAKENED] = of_removals
    limit = limits.get(verdict)
    return f"{verdict}:{limit}" if limit else ""
