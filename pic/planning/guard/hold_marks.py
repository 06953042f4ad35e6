"""Keeps a change held once a limit has held it, by a mark in the subject's register entry.

A limit counts the changes of one run. Without a mark, the approval of one change, or a few new
hosts, would bring the others under the limit. A mark has the verdict and the setting of its limit,
so that it ends when someone raises that setting.

The mark `MANY_LOGINS` is for the fixed limit of `pic:autoApprove` on hosts that lose their login.

The mark `INFERRED` is for a host or record that pic knows only by its marker. Its owner is then a
guess. Once pic has declared it, the register and the state have it, and would otherwise make that
guess a fact.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import assert_never

from pic.model.marks import EntryMark, FlagMark, LimitMark
from pic.model.notices import Verdict
from pic.model.stored_marks import round_ratio, sort_marks
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.hashed_values import list_proxy_tokens
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.objections import (
    PlainObjection,
)
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects
from pic.planning.hosts import logins
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import AutoApprove, Settings, Tenants


def is_marked(change: GuardedChange, memory: Memory) -> bool:
    """Say whether an earlier run held the same kind of change of this subject.

    Its mark keeps the change held even in a run that is within the limit, until someone raises the
    limit.
    """
    name = change.subject.id
    register = memory.register
    entry = register.hosts.get(name) or register.records.get(name)
    current_mark = _make_limit_mark(change.verdict, memory.limits.settings)
    if entry is None or current_mark is None:
        return False
    return any(_still_holds(mark, current_mark) for mark in entry.marks)


def _still_holds(mark: EntryMark, current: LimitMark) -> bool:
    """Say whether a mark is for the same verdict as `current`, and no number has grown since."""
    if isinstance(mark, FlagMark) or mark.verdict is not current.verdict:
        return False
    return all(new <= old for old, new in zip(mark.numbers, current.numbers, strict=False))


def compute_next_marks(
    request: PlanRequest,
    held: Sequence[GuardedChange],
    builder: PlanBuilder,
    hosts: HostSubjects,
    records: RecordSubjects,
) -> dict[str, tuple[EntryMark, ...]]:
    """Return the marks that hosts and DNS records have after a run, by host or record id.

    Old marks stay until the subject is deployed as its sources ask. Each change that a limit holds
    adds a mark, unless it only waits for earlier removals to leave `pic:removalWindow`.
    """
    register = request.memory.register
    marks: dict[str, set[EntryMark]] = {}
    for entries in (register.hosts, register.records):
        for name, entry in entries.items():
            # `INFERRED` is decided anew below.
            if entry.marks and not _follows_sources(name, builder):
                marks[name] = set(entry.marks) - {FlagMark.INFERRED}
    for change in held:
        mark = _make_limit_mark(change.verdict, request.settings)
        if mark and _leaves_mark(change):
            marks.setdefault(change.subject.id, set()).add(mark)
        if _exceeds_login_limit(change, request.settings):
            marks.setdefault(change.subject.id, set()).add(FlagMark.MANY_LOGINS)
    for name in _find_inferred_ids(builder, hosts, records):
        marks.setdefault(name, set()).add(FlagMark.INFERRED)
    return {name: sort_marks(marks[name]) for name in marks}


def _leaves_mark(held: GuardedChange) -> bool:
    """Say whether a held change gets the mark of its verdict's limit."""
    if isinstance(held, kinds.RemovalOverLimit):
        return not held.passes_in_time
    # No limit holds the deletion of a closed host, or a change at a proxy.
    return not (isinstance(held, kinds.ClosingDeletion) or list_proxy_tokens(held))


def with_opt_outs(
    marks: Mapping[str, tuple[EntryMark, ...]],
    held: Sequence[GuardedChange],
    builder: PlanBuilder,
    desired: Desired,
    memory: Memory,
) -> dict[str, tuple[EntryMark, ...]]:
    """Return the marks, with `OPTED_OUT` where the recorded annotations may not show an opt-out.

    That is so during a hold, and while a login from the dashboard delays the default login.
    """
    completed = dict(marks)
    held_hosts = collect_subject_ids(held)
    for name, resource in builder.resources.items():
        requested = desired.requested_access.get(resource.key)
        if requested and requested.no_sso:
            needs_mark = name in held_hosts and not resource.kept
        else:
            entry = memory.register.hosts.get(name)
            needs_mark = bool(entry and logins.has_opted_out(entry) and resource.policy.has_login)
        if needs_mark and not resource.spec.policy.has_login:
            completed[name] = sort_marks((*marks.get(name, ()), FlagMark.OPTED_OUT))
    return completed


def _exceeds_login_limit(held: GuardedChange, settings: Settings) -> bool:
    """Say whether the limit of `pic:autoApprove` holds the loss of a login, or has held it."""
    if not kinds.ends_login(held) or kinds.get_objection(held) is not PlainObjection.MANY_LOGINS:
        return False
    return (
        settings.auto_approve is AutoApprove.EXPLICIT
        or FlagMark.MANY_LOGINS in held.subject.entry.marks
    )


def _find_inferred_ids(
    builder: PlanBuilder, hosts: HostSubjects, records: RecordSubjects
) -> Iterator[str]:
    """Yield the ids of the hosts and DNS records that get the mark `INFERRED`, anew in each run.

    The run declares them without a source, which may still arrive, and pic knows them only by their
    marker. An entry with the mark `AWAITED` is left out: it was copied from the old cluster, so its
    owner is known.
    """
    without_source = (
        *(
            hosts.find_live(name)
            for name, resource in builder.resources.items()
            if not resource.owners
        ),
        *(records.find_live(name) for name, record in builder.records.items() if not record.owners),
    )
    for subject in without_source:
        if subject and subject.is_awaited and FlagMark.AWAITED not in subject.entry.marks:
            yield subject.id


def _follows_sources(name: str, builder: PlanBuilder) -> bool:
    """Say whether a run declares a host or record as its sources ask, so old marks can end.

    Sources are the Ingresses or routes that ask for it. `kept` means that it keeps its live form.
    """
    declared = builder.resources.get(name) or builder.records.get(name)
    return declared is not None and not declared.kept


def _make_limit_mark(verdict: Verdict, settings: Settings) -> LimitMark | None:
    """Return the mark for a held change; None if the settings give its verdict no limit."""
    removal_limit = LimitMark(
        verdict, settings.max_removals, round_ratio(settings.max_removal_ratio)
    )
    match verdict:
        case Verdict.REMOVED:
            return removal_limit
        case Verdict.RETARGETED:
            return LimitMark(verdict, settings.max_retargeted)
        case Verdict.MOVED:
            count = settings.max_moves
        case Verdict.WEAKENED:
            count = settings.max_weakened
            # With a single tenant, widenings have the limit of removals by default.
            if count is None and settings.tenants is Tenants.ONE:
                return removal_limit
        case Verdict.OUTSIDE | Verdict.SHADOWING | Verdict.SHARED:
            return None
        case _:
            assert_never(verdict)
    # A limit of 0 holds each change without a mark.
    return LimitMark(verdict, count) if count else None
