"""Keeps a change waiting for its approval in later runs, once it has exceeded a limit.

A limit such as `pic:maxRemovals` counts the changes of one run. Suppose that it allows five
removals, and a run would remove six hosts, so that all six are held for an approval. Approving just
one would bring the other five under the limit, and so could a few new hosts, where the limit is a
share of all hosts.

To prevent that, pic stores a *mark*, a note for later runs, in the entry of each such host or DNS
record in its register (a set of ConfigMaps). The mark has the verdict, which is the kind of change,
and the value of its limit. So the mark stops holding the change when someone raises that limit.

The mark `MANY_LOGINS` is for the fixed limit of `pic:autoApprove` on hosts that lose their login.

The mark `INFERRED` is for a host or record that pic recognises only by the identifier, label or
comment that shows which stack has made it. Its owner is then a guess. Once a run has declared it,
the register and Pulumi's state have it, and without the mark later runs would trust that guess.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import assert_never

from pic.model.marks import EntryMark, FlagMark, LimitMark
from pic.model.notices import Verdict
from pic.model.stored_marks import round_ratio, sort_marks
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.auto_approval.objections import (
    PlainObjection,
)
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.rules.holds import PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects
from pic.planning.hosts import logins
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import AutoApprove, Settings


def is_marked(change: GuardedChange, memory: Memory) -> bool:
    """Say whether an earlier run held the same kind of change of this host or DNS record.

    The mark keeps the change held even in a run that is within the limit, until someone raises the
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
    """Say whether a mark has the verdict of `current`, and its limit has not been raised since."""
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

    Old marks stay until the host or record is deployed as its sources, such as Ingresses, ask. Each
    change that a limit holds adds a mark, unless it only waits for earlier removals to leave
    `pic:removalWindow`.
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
    # These changes are held whatever the limits are: a deletion that would lose settings from
    # Pangolin's dashboard, and a change at a host's ingress controller or Gateway.
    return not (isinstance(held, kinds.ClosingDeletion) or list_proxy_tokens(held))


def with_opt_outs(
    marks: Mapping[str, tuple[EntryMark, ...]],
    held: Sequence[GuardedChange],
    builder: PlanBuilder,
    desired: Desired,
    memory: Memory,
) -> dict[str, tuple[EntryMark, ...]]:
    """Return the marks, with `OPTED_OUT` for hosts whose `sso: "false"` pic could otherwise forget.

    `sso: "false"` opts a host out of `pic:defaultLogin`. The annotations that the register stores
    usually show that, but they may be outdated or empty while a change of the host is held. The
    mark also stays after the annotation has gone, while a login from Pangolin's dashboard delays
    the default login.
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

    The run declares them although no source asks for them, because their source may still arrive,
    as in a rebuilt cluster. pic knows only that this stack has made them. An entry with the mark
    `AWAITED` is left out: it was copied from the old cluster's register, so its owner is known.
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

    Sources are the Ingresses or routes that ask for it. `kept` means that it stays as it is.
    """
    declared = builder.resources.get(name) or builder.records.get(name)
    return declared is not None and not declared.kept


def _make_limit_mark(verdict: Verdict, settings: Settings) -> LimitMark | None:
    """Return the mark for a held change; None if the settings give its verdict no limit."""
    match verdict:
        case Verdict.REMOVED:
            ratio = round_ratio(settings.max_removal_ratio)
            return LimitMark(verdict, settings.max_removals, ratio)
        case Verdict.RETARGETED:
            return LimitMark(verdict, settings.max_retargeted)
        case Verdict.MOVED:
            count = settings.max_moves
        case Verdict.WEAKENED:
            count = settings.max_weakened
        case Verdict.OUTSIDE | Verdict.SHADOWING | Verdict.SHARED:
            return None
        case _:
            assert_never(verdict)
    # A limit of 0 holds every change in every run, so no mark is needed.
    return LimitMark(verdict, count) if count else None
