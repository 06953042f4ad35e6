"""Chooses the messages that a program logs about its plan: notices, changes and held changes."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from pic.core import wording
from pic.core.text import make_visible
from pic.engine.prepare.final_plan import FinalPlan
from pic.engine.prepare.repair import Untracked
from pic.model.notices import Level, Notice, Reason
from pic.model.resources import make_record_id
from pic.model.troubles import Trouble
from pic.planning.changes import Changes
from pic.planning.doubts import drop_doubts
from pic.report import troubles as words
from pic.report.layout import groups, shares
from pic.report.plans import engine_plan
from pic.report.plans import review as reviews
from pic.report.plans import text as text_report
from pic.run import stack_config
from pic.run.context import RunContext
from pic.settings.stack_file import PROJECT

type Message = tuple[Level, str]


@dataclass(frozen=True, slots=True)
class PlanView:
    """How a program shows its changes.

    Attributes:
        may_skip: Whether the engine may leave out some of them.
        details: Whether the values of the sources may be shown.
    """

    may_skip: bool = False
    details: bool = True


def build_messages(
    context: RunContext,
    final: FinalPlan | None,
    view: PlanView | None,
    findings: Sequence[Trouble] = (),
) -> list[Message]:
    """Return the messages of a pass, in order: only the notices without a final plan or a view.

    The program reports its `findings` last, so the notices that they cite are left out.
    """
    notices = [*context.config.remarks, *drop_doubts(context.plan.notices)]
    held = context.changes.held
    if final is None or view is None:
        found = list(_describe_notices(notices))
    else:
        found = [
            *_describe_notices(words.omit_cited(groups.omit_hold_notices(held, notices), findings)),
            *_list_notices(context.doubts, Level.NORMAL),
            _describe_changes(context, final, view, findings),
            (Level.WARNING, text_report.render_held(held)),
            (Level.NORMAL, words.mention_accepted(findings, context.newly_accepted)),
        ]
    return [(level, text) for level, text in found if text]


def _describe_notices(notices: Iterable[Notice]) -> Iterator[Message]:
    """Yield notices, with one line for all objects that may be meant for other stacks."""
    ignored = []
    others = []
    for notice in notices:
        if notice.reason is Reason.OBJECT_IGNORED and notice.level is Level.NORMAL:
            ignored.append(notice)
        else:
            others.append(notice)
    yield from _list_notices(others, Level.WARNING)
    if len(ignored) == 1:
        yield Level.NORMAL, text_report.format_notice_text(ignored[0])
    elif ignored:
        objects = groups.Group(Level.NORMAL, Reason.OBJECT_IGNORED, tuple(ignored)).objects
        line = (
            f"this stack ignores {objects}. For the reasons, see {wording.format_command('plan')}"
        )
        yield Level.NORMAL, make_visible(f"{Reason.OBJECT_IGNORED}: {line}")


def _list_notices(notices: Iterable[Notice], level_of_rest: Level) -> Iterator[Message]:
    """Yield notices, warnings first. Namespaces share the log, apart from what stands alone."""
    ordered = sorted(notices, key=lambda notice: (notice.level is not Level.WARNING, notice.order))
    for notice in ordered:
        if notice.stands_alone:
            yield notice.level, text_report.format_notice_text(notice)
    ordered = [notice for notice in ordered if not notice.stands_alone]
    most = text_report.SHOWN_NOTICES
    for notice in shares.select_fair_share(ordered, most, lambda notice: notice.about.namespace):
        yield notice.level, text_report.format_notice_text(notice)
    if len(ordered) > most:
        yield level_of_rest, text_report.describe_omitted_notices(len(ordered) - most)


def _describe_changes(
    context: RunContext, final: FinalPlan, view: PlanView, findings: Sequence[Trouble]
) -> Message:
    plan = stack_config.with_remarks(context.plan, context.config.remarks)
    changes = _without_untracked(final, _without_waiting(context))
    review = reviews.build(reviews.StackRef(PROJECT, changes.stack), plan, changes)
    text = engine_plan.render(
        replace(reviews.with_host_kind(review, context.settings), findings=findings),
        engine_plan.PLANNED if final.may_deploy else engine_plan.REFUSED,
        may_skip=view.may_skip,
        details=view.details,
    )
    return Level.WARNING if changes.weakened else Level.NORMAL, text


def _without_waiting(context: RunContext) -> Changes:
    """Return the changes without the hosts that this run leaves out of its plan."""
    planned = context.plan.hosts
    return context.changes.filter_writes(lambda host: host in planned)


def _without_untracked(final: FinalPlan, changes: Changes) -> Changes:
    """Leave out the removals of resources that the state lacks.

    The engine cannot delete them. A warning names them.
    """
    if not final.has_state:
        return changes
    untracked = Untracked.from_changes(changes, final.state, final.context.settings)
    hosts = {live.identity for live in untracked.resources}
    records = set(map(make_record_id, untracked.records))
    removed_records = tuple(
        record for record in changes.records.removed if make_record_id(record) not in records
    )
    return replace(
        changes,
        removed=tuple(live for live in changes.removed if live.identity not in hosts),
        records=replace(changes.records, removed=removed_records),
    )
