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

from collections.abc import Sequence
from typing import assert_never

from pic.model.marks import IMPOSED_MARKS, EntryMark, FlagMark, LimitMark
from pic.model.notices import Verdict
from pic.model.register import AnyEntry
from pic.model.resources import Record, Resource
from pic.model.stored_marks import round_ratio, sort_marks
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.auto_approval.objections import PlainObjection
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subjects import Subject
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
    entry: AnyEntry | None,
    held: Sequence[GuardedChange],
    declared: Resource | Record | None,
    live: Subject | None,
) -> tuple[EntryMark, ...]:
    """Return the marks that a host or DNS record has after a run.

    The marks of its old `entry` stay until it is deployed as its sources ask. Each change that a
    limit holds adds a mark, unless it only waits for earlier removals to leave `pic:removalWindow`.
    """
    marks: set[EntryMark] = set()
    if entry and (declared is None or declared.kept):
        marks = set(entry.marks) - {FlagMark.INFERRED, FlagMark.SIGN_BLOCK, *IMPOSED_MARKS}
    for change in held:
        mark = _make_limit_mark(change.verdict, request.settings)
        if mark and _leaves_mark(change):
            marks.add(mark)
        if _exceeds_login_limit(change, request.settings):
            marks.add(FlagMark.MANY_LOGINS)
    # The run declares this without a source, because one may still arrive. An entry with `AWAITED`
    # was copied from the old cluster's register, so its owner is no guess.
    is_awaited = declared and not declared.owners and live and live.is_awaited
    if is_awaited and live and FlagMark.AWAITED not in live.entry.marks:
        marks.add(FlagMark.INFERRED)
    return sort_marks(marks)


def _leaves_mark(held: GuardedChange) -> bool:
    """Say whether a held change gets the mark of its verdict's limit."""
    if isinstance(held, kinds.RemovalOverLimit):
        return not held.passes_in_time
    # No limit applies to a change at a proxy, even if it is only part of a take-over.
    return held.has_limit and not list_proxy_tokens(held)


def needs_opt_out_mark(
    resource: Resource, desired: Desired, memory: Memory, *, is_held: bool
) -> bool:
    """Say whether pic could forget a host's `sso: "false"` without the mark `OPTED_OUT`.

    `sso: "false"` opts a host out of `pic:defaultLogin`. The annotations that the register stores
    usually show that, but they may be outdated or empty while a change of the host is held. The
    mark also stays after the annotation has gone, while a login from Pangolin's dashboard delays
    the default login.
    """
    if resource.spec.policy.has_login:
        return False
    requested = desired.requested_access.get(resource.key)
    if requested and requested.no_sso:
        return is_held and not resource.kept
    entry = memory.register.hosts.get(resource.host)
    if memory.find_inherited_entry(resource.host):
        entry = memory.find_entry(resource.host)
    return bool(entry and logins.has_opted_out(entry) and resource.policy.has_login)


def _exceeds_login_limit(held: GuardedChange, settings: Settings) -> bool:
    """Say whether the limit of `pic:autoApprove` holds the loss of a login, or has held it."""
    if not kinds.ends_login(held) or kinds.get_objection(held) is not PlainObjection.MANY_LOGINS:
        return False
    return (
        settings.auto_approve is AutoApprove.EXPLICIT
        or FlagMark.MANY_LOGINS in held.subject.entry.marks
    )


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
