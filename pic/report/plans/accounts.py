"""Reports the outcome of every Ingress that was read, as counts and as rows."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from types import MappingProxyType

from pic.core import wording
from pic.core.remedies import Deploy
from pic.core.text import make_visible
from pic.model import serialise
from pic.model.names import INGRESS
from pic.model.notices import (
    Ending,
    Held,
    HostOutcome,
    Ignored,
    Reason,
    SourceAccount,
    Stop,
    count_endings,
)
from pic.model.plan import Plan
from pic.model.serialise import Json
from pic.planning.changes import Changes
from pic.report.layout.blocks import format_count
from pic.report.layout.sections import Column, Section

ABSENT = "-"
# The states of a host that the plan exposes, but that pic has not seen live.
FAILED = "failed"
PLANNED = "planned"
UNKNOWN = "unknown"
ALL_LIVE: Mapping[str, str] = MappingProxyType({})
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


def find_waiting(outcomes: Iterable[HostOutcome], held: Iterable[Held]) -> dict[str, str]:
    """Return `held` or `kept` by host. Reports add that label to the state of a live host."""
    states = {change.host: Ending.HELD.value for change in held}
    return states | {outcome.host: KEPT for outcome in outcomes if outcome.is_kept}


def describe_left_out(
    sources: Sequence[SourceAccount], absent: Mapping[str, str] = ALL_LIVE
) -> str:
    """Return how many hosts are not exposed, and how many sources are ignored; empty for none.

    Args:
        sources: The outcome of each Ingress.
        absent: The result of `find_absent_hosts`, for a report of live hosts and not of a plan.
    """
    by_host: dict[object, str] = {}
    for source in sources:
        for outcome in source.hosts:
            key = outcome.host or source.about
            # A host that several sources ask for counts once, as that of a source which gets it.
            if by_host.get(key) in (None, Ending.IGNORED, Ending.REFUSED):
                by_host[key] = describe_host_state(outcome, absent)
    hosts = Counter(by_host.values())
    parts = [f"{format_count(hosts[state], 'host')} {state}" for state in _NOT_LIVE if hosts[state]]
    ignored = Counter(source.about.kind for source in sources if source.ending is Ending.IGNORED)
    if ingresses := ignored.pop(INGRESS, 0):
        parts.append(f"{ingresses:,} {INGRESS if ingresses == 1 else 'Ingresses'} ignored")
    if ignored:
        parts.append(f"{format_count(ignored.total(), 'other object')} ignored")
    return ", ".join(parts)


def _describe_misspelt_classes(sources: Sequence[SourceAccount]) -> list[str]:
    """Return the message about each class that seems to mean one of ours, without duplicates."""
    messages = (
        source.stop.message for source in sources if source.stop.reason == Ignored.MISSPELT_CLASS
    )
    return [make_visible(message) for message in dict.fromkeys(messages)]


def build_section(sources: Sequence[SourceAccount]) -> Section:
    """Return a table with a row for each Ingress. Rows that need a user's attention come first."""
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
        tuple(map(_build_row, ordered)),
        tuple(source.about.namespace for source in ordered),
    )


def _rank_source(source: SourceAccount) -> tuple[int, bool, tuple[str, str]]:
    misspelt = source.stop.reason == Ignored.MISSPELT_CLASS
    about = source.about
    return list(Ending).index(source.ending), not misspelt, (about.namespace, about.name)


def _build_row(source: SourceAccount) -> tuple[str | None, ...]:
    hosts = ", ".join(outcome.host for outcome in source.hosts if outcome.host)
    name = f"{source.about.short} ({source.origin})" if source.origin else source.about.short
    stop = source.stop
    return (
        name,
        describe_source_state(source, ALL_LIVE),
        hosts or None,
        stop.name or None,
        stop.message or None,
    )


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
    states = {**find_absent_hosts(plan, changes), **dict.fromkeys(failures, FAILED)}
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
    for notice in (notice for notice in plan.notices if notice.reason in unapproved):
        yield {
            "state": SHARED,
            "host": notice.host,
            "namespace": notice.about.namespace,
            "ingress": notice.about.key[1],
            "reason": notice.reason,
            "message": notice.message,
        }


def find_dns_only_hosts(plan: Plan) -> set[str]:
    """Return the names that have a DNS record and that pic does not expose."""
    return {record.host for record in plan.records} - {resource.host for resource in plan.resources}


def find_absent_hosts(plan: Plan, changes: Changes) -> dict[str, str]:
    """Return the hosts that a plan exposes and that pic has not seen live, each with its state."""
    new = {record.key for record in changes.records.created}
    # A host with an object is exposed by that, and one record is enough for a name to resolve.
    named = find_dns_only_hosts(plan)
    missing = named - {record.host for record in plan.records if record.key not in new}
    missing |= {resource.host for resource in changes.created}
    missing |= {update.resource.host for update in changes.updated if update.live.is_bare}
    failed = {name.partition("/")[0] for name in changes.failed}
    unknown = {} if changes.records.compared else dict.fromkeys(named, UNKNOWN)
    return {**{host: FAILED if host in failed else PLANNED for host in missing}, **unknown}


def describe_none_exposed(
    sources: Sequence[SourceAccount], absent: Mapping[str, str] = ALL_LIVE
) -> str:
    """Return the line for a stack in which hosts are asked for and none is exposed; else empty."""
    tally = Counter(
        PLANNED if outcome.lacks_record else describe_host_state(outcome, absent)
        for source in sources
        for outcome in source.hosts
        if outcome.host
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
