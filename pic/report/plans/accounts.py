"""Reports the outcome of every Ingress that was read, as counts and as rows."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from pic.core import wording
from pic.core.remedies import Deploy
from pic.core.text import format_count, make_visible
from pic.model import serialise
from pic.model.host_status import WAITING, PlanState
from pic.model.names import INGRESS
from pic.model.notices import (
    Ending,
    HostOutcome,
    Ignored,
    Level,
    Notice,
    Reason,
    SourceAccount,
    Stop,
    count_endings,
)
from pic.model.plan import Plan
from pic.model.serialise import Json
from pic.planning.changes import Changes
from pic.planning.host_views import (
    build_host_views,
    label_absent_hosts,
)
from pic.report.layout.sections import Column, Section
from pic.report.plans import possible_holds

ABSENT = "-"
# The states of a host that the plan exposes, but that pic has not seen live.
FAILED = "failed"
PLANNED = "planned"
UNKNOWN = "unknown"
ALL_LIVE: Mapping[str, str] = frozendict()
# For a reader, "held" only means that something waits for an acknowledgement. JSON has one value.
KEPT = "kept"
# A live host that exposes more than its Ingress asks for.
SHARED = "shared"
_STATES = (
    FAILED,
    Ending.REFUSED,
    Ending.HELD,
    KEPT,
    UNKNOWN,
    PLANNED,
    Ending.EXPOSED,
    Ending.IGNORED,
)
_NOT_LIVE = (FAILED, Ending.REFUSED, UNKNOWN, PLANNED)


def describe_host_state(outcome: HostOutcome, absent: Mapping[str, str]) -> str:
    """Return the ending of a host, or its state in `absent` if only the plan exposes it."""
    state = KEPT if outcome.is_kept else outcome.ending.value
    return absent.get(outcome.host, state) if outcome.ending is Ending.EXPOSED else state


def describe_source_state(source: SourceAccount, absent: Mapping[str, str]) -> str:
    """Return the state of an Ingress, which is the state of its best host."""
    states = [
        describe_host_state(outcome, absent)
        for outcome in source.hosts
        if outcome.ending is Ending.EXPOSED
    ]
    held = [outcome.is_kept for outcome in source.hosts if outcome.ending is Ending.HELD]
    ending = KEPT if held and all(held) else source.ending.value
    return max(states, key=_STATES.index, default=ending)


def select_waiting(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the labels `held` and `kept`, which reports add to the state of a live host."""
    return {host: label for host, label in labels.items() if label in WAITING}


def describe_left_out(sources: Sequence[SourceAccount], labels: Mapping[str, str]) -> str:
    """Return how many hosts are not exposed, and how many sources are ignored; empty for none.

    Args:
        sources: The outcome of each Ingress. A rule without a usable host counts for its source.
        labels: The state of each host that is not simply exposed.
    """
    hosts = Counter(labels.values())
    for source in sources:
        hosts.update({outcome.ending for outcome in source.hosts if not outcome.host})
    parts = [f"{format_count(hosts[state], 'host')} {state}" for state in _NOT_LIVE if hosts[state]]
    ignored = Counter(source.about.kind for source in sources if source.ending is Ending.IGNORED)
    if ingresses := ignored.pop(INGRESS, 0):
        parts.append(f"{format_count(ingresses, INGRESS)} ignored")
    if ignored:
        parts.append(f"{format_count(ignored.total(), 'other object')} ignored")
    return ", ".join(parts)


def _describe_misspelt_classes(sources: Sequence[SourceAccount]) -> list[str]:
    """Return the message about each class that seems to mean one of ours, without duplicates."""
    messages = (
        source.stop.message for source in sources if source.stop.reason == Ignored.MISSPELT_CLASS
    )
    return [make_visible(message) for message in dict.fromkeys(messages)]


def build_section(sources: Sequence[SourceAccount], *, is_certain: bool = True) -> Section:
    """Return a table with a row for each Ingress. Rows that need a user's attention come first.

    `is_certain` says whether a deployment would hold the changes that the plan holds.
    """
    columns = (
        Column("Ingress"),
        Column("Ending", literal=False),
        Column("Hosts"),
        Column("Reason", literal=False),
        Column("Why"),
    )
    ordered = sorted(sources, key=_rank_source)
    return Section(
        "Ingresses",
        columns,
        tuple(_build_row(source, is_certain=is_certain) for source in ordered),
        tuple(source.about.namespace for source in ordered),
    )


def _rank_source(source: SourceAccount) -> tuple[int, bool, tuple[str, str]]:
    misspelt = source.stop.reason == Ignored.MISSPELT_CLASS
    about = source.about
    return list(Ending).index(source.ending), not misspelt, (about.namespace, about.name)


def _build_row(source: SourceAccount, *, is_certain: bool) -> tuple[str | None, ...]:
    hosts = ", ".join(outcome.host for outcome in source.hosts if outcome.host)
    name = f"{source.about.short} ({source.origin})" if source.origin else source.about.short
    stop = source.stop
    state = describe_source_state(source, ALL_LIVE)
    why = stop.message or None
    if state == Ending.HELD and not is_certain:
        state = possible_holds.LABEL
        why = stop.possible_message or stop.message
    return name, state, hosts or None, stop.name or None, why


def build_plain_rows(rows: Section) -> list[dict[str, str]]:
    """Return a section as rows of a plain table, in which no character moves the cursor."""
    titles = [column.title.upper() for column in rows.columns]
    return [
        dict(zip(titles, (make_visible(cell) if cell else ABSENT for cell in row), strict=True))
        for row in rows.rows
    ]


def serialise_unexposed_hosts(plan: Plan, changes: Changes) -> Iterator[Json]:
    """Yield the hosts that Ingresses ask for, and that failed, are held, refused or not live."""
    failures = {name.partition("/")[0]: why for name, why in changes.failed.items()}
    views = build_host_views(plan, changes)
    states = {**label_absent_hosts(views), **dict.fromkeys(failures, FAILED)}
    outcomes = [
        (
            outcome.ending.value if outcome.is_kept else describe_host_state(outcome, states),
            source,
            outcome,
        )
        for source in plan.sources
        for outcome in source.hosts
    ]
    for state, source, outcome in sorted(outcomes, key=lambda row: _STATES.index(row[0])):
        if state not in (Ending.EXPOSED, Ending.IGNORED):
            stop = _make_stops_by_state().get(state, outcome.stop)
            if state == FAILED:
                stop = Stop(Reason.HOST_FAILED, failures[outcome.host])
            yield {
                "state": state,
                "host": outcome.host or None,
                "namespace": source.about.namespace,
                "ingress": source.about.key[1],
                "reason": stop.reason or None,
                "message": stop.message,
            }
    unapproved = (Reason.SHARED_UNAPPROVED, Reason.PROXY_LOGIN_LOST)
    # An exposed Ingress may ask for further names in Pi-hole, which are not among its hosts.
    unlisted = {host for host, view in views.items() if view.planned is PlanState.REFUSED}
    unlisted -= {outcome.host for _, _, outcome in outcomes}
    for notice in plan.notices:
        if notice.reason in unapproved:
            yield _serialise_notice(SHARED, notice)
        elif notice.host in unlisted and notice.level is Level.WARNING:
            yield _serialise_notice(PlanState.REFUSED.value, notice)


def _serialise_notice(state: str, notice: Notice) -> Json:
    return {
        "state": state,
        "host": notice.host,
        "namespace": notice.about.namespace,
        "ingress": notice.about.key[1],
        "reason": notice.reason,
        "message": notice.message,
    }


def describe_none_exposed(
    sources: Sequence[SourceAccount], absent: Mapping[str, str] = ALL_LIVE
) -> str:
    """Return the line for a stack in which hosts are asked for and none is exposed; else empty."""
    tally = Counter(
        PLANNED if outcome.lacks_record else describe_host_state(outcome, absent)
        for source in sources
        for outcome in source.hosts
        # Such a name resolves as its Ingress asks, although the record belongs to someone else.
        if outcome.host and outcome.stop.reason is not Reason.RECORD_EXISTS
    )
    count = tally[Ending.REFUSED] + tally[PLANNED] + tally[FAILED]
    if not count or tally[Ending.EXPOSED] or tally[Ending.HELD] or tally[KEPT] or tally[UNKNOWN]:
        return ""
    return f"No host is exposed, although {count:,} {'is' if count == 1 else 'are'} asked for"


def as_json(sources: Sequence[SourceAccount], *, rows: bool) -> Json:
    """Return the counts as JSON, and the rows if they are asked for."""
    listed = [_serialise_source(source) for source in sorted(sources, key=_rank_source)]
    return {
        "counts": {ending.value: count for ending, count in count_endings(sources).items()},
        "near": _describe_misspelt_classes(sources),
        **({"rows": listed} if rows else {}),
    }


def _serialise_source(source: SourceAccount) -> Json:
    return {
        **serialise.dump_source(source.about),
        "file": source.origin or None,
        **serialise_ending(source),
        "hosts": [
            {"host": outcome.host or None, **serialise_ending(outcome)} for outcome in source.hosts
        ],
    }


def serialise_ending(account: SourceAccount | HostOutcome) -> Json:
    """Return the ending of an Ingress or of one of its hosts, with its reason, as JSON."""
    return {
        "ending": account.ending.value,
        "reason": account.stop.reason or None,
        "message": account.stop.message or None,
    }


def _make_stops_by_state() -> dict[str, Stop]:
    return {
        PLANNED: Stop("", f"it is not deployed yet: {wording.advise(Deploy())}"),
        UNKNOWN: Stop(Reason.PIHOLE_UNREADABLE, "Pi-hole was not read"),
    }
