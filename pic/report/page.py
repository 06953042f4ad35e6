"""Prints an exposure, or a review, as one HTML page that needs no other file and no network.

The author of an Ingress chooses hosts and annotations. The template escapes every text, invisible
characters are made visible, and a policy in the page lets only its own script and style run,
whatever the texts contain.
"""

import base64
import hashlib
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from importlib import resources
from typing import NamedTuple

from jinja2 import Environment, StrictUndefined, Template
from markupsafe import Markup

from pic.core import wording
from pic.core.text import make_visible
from pic.planning.host_views import HostState
from pic.report import troubles as words
from pic.report.explain import exposure, history
from pic.report.explain.exposure import ExposureReport, HostRow
from pic.report.layout.blocks import Block
from pic.report.layout.sections import Section
from pic.report.plans import accounts, comment_lists, notice_blocks, possible_holds, summary, tables
from pic.report.plans.review import Review

ASSETS = "assets"
MOST_HAPPENINGS = 50
# More hosts that need attention are folded, so that the table stays within reach.
MOST_ON_TOP = 10
# A longer name would leave too little of 1,280 pixels for the other columns.
LONGEST_UNBROKEN = 48


class PageColumn(NamedTuple):
    """A column of the table of hosts.

    Attributes:
        key: The name of its cells in the template, the style and the script.
        filtered: Whether a reader can choose one of its values.
    """

    key: str
    title: str
    filtered: bool = False


_COLUMNS = (
    PageColumn("host", "Host"),
    PageColumn("access", "Access", filtered=True),
    PageColumn("state", "State", filtered=True),
    PageColumn("backends", "Backends"),
    PageColumn("sources", "Ingress"),
    PageColumn("namespace", "Namespace", filtered=True),
)
_SINCE = PageColumn("since", "Since")
_CHANGE = PageColumn("change", "Change", filtered=True)
_WHO = PageColumn("access", "Who gets in", filtered=True)


def render(shown: ExposureReport, review: Review | None = None) -> str:
    """Return the page.

    Args:
        shown: The content of the page.
        review: The changes that it is about; None for a page of the live hosts.
    """
    tunnel = PageColumn("tunnel", shown.kind.tunnel.capitalize(), filtered=True)
    columns: tuple[PageColumn, ...] = (*_COLUMNS, tunnel, _SINCE)
    if review is not None:
        columns = (columns[0], _CHANGE, *columns[1:])
    has_who = review is None and any(row.who for row in shown.rows)
    if has_who:
        columns = (columns[0], _WHO, *columns[2:])
    style = read_asset("page.css")
    script = read_asset("page.js")
    renderer = wording.get_renderer()
    if shown.stack:
        renderer = renderer.with_stack(shown.stack)
    return _load_template().render(
        renderer=renderer,
        policy=_format_security_policy(style, script),
        style=_mark_trusted(style),
        script=_mark_trusted(script),
        shown=shown,
        review=review,
        counts=summary.format_totals(review) if review else exposure.format_counts(shown),
        later_approval=summary.describe_later_approval(review) if review else "",
        refused_on_base=summary.describe_refused_on_base(review) if review else "",
        possible_holds=possible_holds,
        stays_held=summary.STAYS_HELD,
        held=review.with_assumed_logins(_build_held_blocks(review)) if review else (),
        would_fail=words.WOULD_FAIL,
        findings=words.build_entries(review.failures) if review else (),
        lists=comment_lists.build_lists(review) if review else (),
        verbs=comment_lists.VERBS,
        columns=columns,
        has_who=has_who,
        attention=[] if review else exposure.list_hosts_needing_attention(shown.rows),
        most_on_top=MOST_ON_TOP,
        longest_unbroken=LONGEST_UNBROKEN,
        filters=list(_build_filters(columns, shown.rows)),
        sections=_build_sections(shown, review),
        accounts="" if review else accounts.describe_left_out(shown.sources, shown.labels),
        happenings=_build_history_rows(shown),
        horizon=history.describe_horizon(shown.past) if shown.past else "",
        stories=[row.story for row in shown.rows],
    )


def render_review(review: Review) -> str:
    """Return a review as a page with all its rows, and every host below them."""
    explainer = review.explainer
    everything = review.all_sources
    rows = exposure.build_rows(explainer, everything=everything) if explainer else ()
    shown = ExposureReport(
        title=f"Changes to stack {review.stack}{': refused' if review.refusals else ''}",
        rows=_with_possible_holds(exposure.sort_by_change(rows), review),
        sources=review.sources,
        footer=summary.format_footer(review),
        unread=review.changes.unread,
        kind=review.kind,
    )
    return render(shown, review)


def _with_possible_holds(rows: tuple[HostRow, ...], review: Review) -> tuple[HostRow, ...]:
    """Return the rows, with an unknown outcome for each host whose hold is not certain."""
    if not review.hold_doubt:
        return rows
    stories: dict[str, list[tuple[str, str]]] = {}
    for held in review.changes.held:
        text = " ".join(notice_blocks.build_possible_hold_block(held).details)
        entry = possible_holds.LABEL, make_visible(text[: exposure.LONGEST_SENTENCE])
        stories.setdefault(held.host.partition("/")[0], []).append(entry)
    return tuple(
        replace(
            row,
            state=HostState.UNKNOWN,
            change=possible_holds.LABEL,
            before=row.before or ("" if row.is_new else row.access),
            access="unknown",
            story=tuple(stories[row.host]),
        )
        if row.host in stories
        else row
        for row in rows
    )


def read_asset(name: str) -> str:
    """Return a file of the page, which is part of the package."""
    return resources.files("pic.report").joinpath(ASSETS, name).read_text(encoding="utf-8")


@cache
def _load_template() -> Template:
    def make_value_visible(value: object) -> object:
        return (
            make_visible(value)
            if isinstance(value, str) and not isinstance(value, Markup)
            else value
        )

    environment = Environment(
        autoescape=True,
        undefined=StrictUndefined,
        finalize=make_value_visible,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    return environment.from_string(read_asset("page.html"))


def _mark_trusted(text: str) -> str:
    """Return a text of pic itself as markup."""
    return Markup(text)  # noqa: S704 - the file is part of the package


def _format_security_policy(style: str, script: str) -> str:
    """Return the content security policy: exactly this style and this script, and nothing else."""
    return (
        f"default-src 'none'; style-src {_format_hash_source(style)};"
        f" script-src {_format_hash_source(script)}; base-uri 'none'; form-action 'none'"
    )


def _format_hash_source(text: str) -> str:
    digest = hashlib.sha256(text.encode()).digest()
    return f"'sha256-{base64.b64encode(digest).decode()}'"


class PageFilter(NamedTuple):
    """The values of a column that a reader can choose, each with its count."""

    column: PageColumn
    values: Sequence[tuple[str, int]]


def _build_filters(columns: Sequence[PageColumn], rows: Sequence[HostRow]) -> Iterator[PageFilter]:
    for column in columns:
        if column.filtered:
            attribute = "state_name" if column.key == "state" else column.key
            values = Counter(str(getattr(row, attribute)) for row in rows)
            del values[""]
            yield PageFilter(column, sorted(values.items()))


def _build_held_blocks(review: Review) -> list[Block]:
    """Return the held changes, each with its digest. One command below them approves them all."""
    if review.hold_doubt:
        return list(map(notice_blocks.build_possible_hold_block, review.changes.held))
    blocks = notice_blocks.build_held_blocks(review.changes.held)
    if review.offline:
        return blocks
    return [
        replace(block, source=f"digest {held.approval}")
        for block, held in zip(blocks, review.changes.held, strict=True)
    ]


def _build_sections(shown: ExposureReport, review: Review | None) -> Sequence[Section]:
    """Return all tables but the table of hosts."""
    if review is None:
        return list(tables.build_notice_sections("Other notices", shown.notices))
    if not (review.all_sources and review.sources):
        return []
    section = accounts.build_section(review.sources, is_certain=not review.hold_doubt)
    return [tables.fold_long_section(section)]


def _build_history_rows(shown: ExposureReport) -> Sequence[Mapping[str, str]]:
    """Return the latest rows of the history."""
    if not shown.past:
        return []
    return list(history.build_rows(shown.past.happenings[:MOST_HAPPENINGS], shown.kind))
