"""Holds the rows of a status, builds them from an operator's objects, and renders them. No I/O."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace

from pic.cluster import readiness
from pic.core.json_values import MalformedError, Raw, as_map, as_str, as_str_map
from pic.core.text import (
    blank_invisible,
    clip_text,
    format_duration,
    format_json,
)
from pic.model.knowledge import Basis, Knowledge
from pic.model.ports import HostOrPort
from pic.model.problems import (
    HostProblem,
    Link,
    ReadyState,
    Risk,
    choose_worst_state,
    list_cause_problems,
)
from pic.model.resources import LiveResource
from pic.model.troubles import Cause, Trouble
from pic.planning.ownership.owner_kinds import OWN_KINDS, Ownership
from pic.planning.sources.paths import choose_served_path
from pic.report.layout.message_table import MessageRow, is_too_wide, render_rows
from pic.snapshot import pangolin
from pic.snapshot.operator_object import OperatorObject
from pic.snapshot.parse import parse_identity

# Of the JSON: it changes when readers have to change.
VERSION = 1
# Characters of a message in a table row.
LONGEST_MESSAGE = 160
NONE_LIVE = "This stack has no live host."
_UNCHECKED = "ACCESS is what pic asked the operator for. It was not checked in Pangolin."


@dataclass(frozen=True, slots=True)
class StatusRow(HostOrPort):
    """One PangolinResource of the stack with its status.

    Attributes:
        host: The public host; empty if the object cannot be read.
        readiness: The state that pic concludes from the status.
        phase: `status.status` as the operator wrote it, such as `Creating`; empty before that.
        message: The operator's reason, or why pic does not trust the phase yet.
        url: The public URL in Pangolin; empty until the operator has written it.
        binding: `status.bindingMode`: whether the operator created its counterpart in Pangolin or
            bound an existing one.
        access: Who can open the host by the live object; empty if it cannot be read.
        path: A path that the host serves by its live object; empty if pic knows none.
        probe: The result of a request over HTTPS; empty without `--probe`.
        ruled: Whether rules decide by address or path, so that a visitor may be refused.
        sites: Each site of a host that has several, with its state, such as `offline`.
        is_direct: Whether the host is in Pangolin itself, so that no object has `name`.
        problems: The details behind `readiness` and `message`, in the order of `HostProblem.order`.
        owners: The namespaces that own the host. Behind a Gateway, `namespace` is the Gateway's.
        knowledge: How pic knows its `access` and its `paths`, each by its least certain part.
        age: The seconds since the oldest part was read; 0 for just now, or if pic cannot say.
        has_login: Whether it has a login, even if its rules make it count as public.
        redirects_to: The origins to which Pangolin itself redirects some of its requests.
    """

    host: str
    namespace: str
    name: str
    _: KW_ONLY
    readiness: ReadyState
    phase: str = ""
    message: str = ""
    url: str = ""
    binding: str = ""
    access: str = ""
    path: str = ""
    probe: str = ""
    ruled: bool = False
    sites: tuple[tuple[str, str], ...] = ()
    is_direct: bool = False
    problems: tuple[HostProblem, ...] = field(default=(), compare=False)
    owners: tuple[str, ...] = field(default=(), compare=False)
    knowledge: Mapping[str, Knowledge] = field(default_factory=dict, compare=False)
    age: int = field(default=0, compare=False)
    has_login: bool = field(default=False, compare=False)
    redirects_to: tuple[str, ...] = field(default=(), compare=False)

    def is_in_namespace(self, namespace: str) -> bool:
        """Say whether a namespace owns the host or has its object. An empty name stands for all."""
        return namespace in ("", self.namespace, *self.owners)

    @property
    def is_remembered(self) -> bool:
        """Whether pic takes a part of the host from the register."""
        return any(known.basis is Basis.REMEMBERED for known in self.knowledge.values())

    @property
    def caveat(self) -> str:
        """A remark on how certain the row is; empty if pic has read the whole host just now."""
        if self.is_remembered:
            return (
                f"last read in full {format_duration(self.age)} ago" if self.age else "remembered"
            )
        caveats = [f"read {format_duration(self.age)} ago"] if self.age else []
        if any(known.basis is Basis.UNKNOWN for known in self.knowledge.values()):
            caveats.append("partly unreadable")
        return ", ".join(caveats)

    def with_problems(self, *more: HostProblem) -> StatusRow:
        """Return the same row with further problems."""
        if not more:
            return self
        known = self.problems
        if not known and self.readiness is not ReadyState.READY:
            known = (HostProblem(Link.RESOURCE, self.readiness, self.message),)
        problems = sorted(dict.fromkeys((*known, *more)), key=lambda problem: problem.order)
        return replace(
            self,
            readiness=choose_worst_state(problem.readiness for problem in problems),
            message="; ".join(problem.text for problem in problems if problem.text),
            problems=tuple(problems),
        )

    def with_troubles(self, troubles: Sequence[Trouble]) -> StatusRow:
        """Return the row with one problem for each cause of some troubles, which it may have."""
        problems = list(self.problems)
        for trouble in troubles:
            for cause, new in zip(trouble.causes, list_cause_problems(trouble), strict=True):
                same = [
                    it for it in problems if cause in (it.cause, it.repeats and it.repeats.cause)
                ]
                # A gap says more than the forecast of its block, because it has a risk.
                known = max(same, key=lambda problem: problem.risk is not Risk.NONE, default=None)
                problems = [problem for problem in problems if problem not in same]
                problems.append(known.with_trouble(trouble, cause) if known else new)
        base = replace(self, readiness=ReadyState.READY, problems=()) if self.problems else self
        return base.with_problems(*problems)

    @property
    def troubles(self) -> list[Trouble]:
        """The troubles of its problems, each once."""
        return list(dict.fromkeys(problem.part_of for problem in self.problems if problem.part_of))

    @property
    def risks(self) -> tuple[HostProblem, ...]:
        """The problems of a protection that is asked for, and not in force or not verifiable.

        An accepted one is left out.
        """
        return tuple(it for it in self.problems if it.risk is not Risk.NONE and not it.is_accepted)

    @property
    def key(self) -> tuple[str, str]:
        """Namespace and name."""
        return self.namespace, self.name

    @property
    def order(self) -> tuple[int, str, str, str]:
        """Errors first, then by host."""
        return list(ReadyState).index(self.readiness), self.host, self.namespace, self.name


@dataclass(frozen=True, slots=True)
class StatusReport:
    """The rows of a stack, in their order."""

    rows: tuple[StatusRow, ...] = ()

    @property
    def counts(self) -> dict[ReadyState, int]:
        """The number of rows of each readiness."""
        counter = Counter(row.readiness for row in self.rows)
        return {readiness: counter[readiness] for readiness in ReadyState}

    @property
    def is_ready(self) -> bool:
        """Whether every object is ready; true for a stack without objects."""
        return self.counts[ReadyState.READY] == len(self.rows)


def build_report(objects: Iterable[Raw], ownership: Ownership) -> StatusReport:
    """Return the report on the PangolinResources that are ours."""
    return sort_rows(row for raw in objects if (row := _build_row_if_ours(raw, ownership)))


def sort_rows(rows: Iterable[StatusRow]) -> StatusReport:
    """Return a report of the rows, errors first."""
    return StatusReport(tuple(sorted(rows, key=lambda row: row.order)))


def select_rows(report: StatusReport, keys: Iterable[tuple[str, str]]) -> StatusReport:
    """Return the rows of some objects, by namespace and name; a missing object is pending."""
    rows = {row.key: row for row in report.rows}
    missing = "the host does not exist, or belongs to another owner"
    return sort_rows(
        rows.get(key) or StatusRow("", *key, readiness=ReadyState.PENDING, message=missing)
        for key in set(keys)
    )


def _build_row_if_ours(raw: Raw, ownership: Ownership) -> StatusRow | None:
    try:
        live = pangolin.parse_live_resource(raw)
        return (
            build_object_row(live, raw) if ownership.classify_by_labels(live) in OWN_KINDS else None
        )
    except MalformedError as error:
        return _build_unreadable_row(raw, ownership, error)


def _build_unreadable_row(
    raw: Raw, ownership: Ownership, error: MalformedError
) -> StatusRow | None:
    """Return a row for a malformed object if its labels make it ours."""
    try:
        namespace, name = parse_identity(raw)
        metadata = as_map(raw.get("metadata"), "metadata")
        labels = as_str_map(metadata.get("labels"), "metadata.labels")
    except MalformedError:
        return None
    if (
        ownership.classify_by_labels(LiveResource(namespace, name, uid="", host="", labels=labels))
        not in OWN_KINDS
    ):
        return None
    problem = HostProblem(Link.RESOURCE, ReadyState.ERROR, f"cannot be read: {error}")
    return StatusRow("", namespace, name, readiness=ReadyState.READY).with_problems(problem)


def build_object_row(live: OperatorObject, raw: Raw) -> StatusRow:
    """Return the row for the status of an object. With an empty `raw`, that is only its phase."""
    status = as_map(raw.get("status"), "status")
    ready_state, message = readiness.judge(live, status)
    advice = "" if live.status or live.going else "Check that the Pangolin operator is running"
    problem = HostProblem(Link.RESOURCE, ready_state, message, advice=advice)
    return StatusRow(
        live.host,
        live.namespace,
        live.name,
        readiness=ready_state,
        phase=live.status,
        message=message,
        url=as_str(status.get("url")),
        binding=as_str(status.get("bindingMode")),
        access=live.policy.label,
        path=choose_served_path(live.spec.targets),
        problems=() if ready_state is ReadyState.READY else (problem,),
    )


def format_report(  # noqa: PLR0913 - the report, and how to show it
    report: StatusReport,
    width: int = 0,
    none: str = NONE_LIVE,
    *,
    whole: bool = False,
    waiting: Mapping[str, str] = {},
    troubles: Sequence[Trouble] = (),
) -> str:
    """Return the rows as a table, with the messages below each host.

    Args:
        report: The report.
        width: How many characters a line may have; 0 for any number.
        none: The text for a report without rows.
        whole: Whether the messages are pic's own, which end in a remedy and are not cut.
        waiting: The label `held` or `kept`, for each host that is so.
        troubles: Their causes are left out, because the report shows them elsewhere.
    """
    if not report.rows:
        return none
    is_direct = any(row.is_direct for row in report.rows)
    is_shown = {
        "OBJECT": not is_direct,
        "PHASE": not is_direct,
        "BINDING": not is_direct,
        "NAMESPACE": is_direct
        or any(row.owners not in ((), (row.namespace,)) for row in report.rows),
        "PROBE": any(row.probe for row in report.rows),
        "SITES": any(row.sites for row in report.rows),
    }
    every = map(_format_cells, report.rows)
    cells = [
        {title: cell for title, cell in row.items() if is_shown.get(title, True)} for row in every
    ]
    for row, line in zip(report.rows, cells, strict=True):
        accepted = "accepted" if any(problem.is_accepted for problem in row.problems) else ""
        if notes := ", ".join(filter(None, (waiting.get(row.host), accepted, row.caveat))):
            line["STATE"] += f" ({notes})"
    urls = ""
    if is_too_wide(cells, width):
        # Most URLs only repeat their host.
        for line in cells:
            del line["URL"]
        urls = "\n".join(
            format_one_line(f"{row.host} is at {row.url}")
            for row in report.rows
            if row.url not in ("", f"https://{row.host}")
        )
    is_unchecked = any(row.access and not row.is_direct for row in report.rows)
    caveat = _UNCHECKED if is_unchecked and not whole else ""
    cited = {(trouble.host, cause) for trouble in troubles for cause in trouble.causes}
    rows = [
        MessageRow(line, _list_messages(row, cited, whole=whole))
        for row, line in zip(report.rows, cells, strict=True)
    ]
    return "\n\n".join(filter(None, (render_rows(rows, width), urls, caveat)))


def _format_cells(row: StatusRow) -> dict[str, str]:
    return {
        "STATE": row.readiness.value,
        "HOST": row.host or "-",
        "ACCESS": row.access or "-",
        "PROBE": format_short_line(row.probe) or "-",
        "SITES": format_short_line(", ".join(map(" ".join, row.sites))) or "-",
        "NAMESPACE": ", ".join(row.owners) or row.namespace,
        "OBJECT": "/".join(row.key),
        "PHASE": row.phase or "-",
        "BINDING": format_short_line(row.binding) or "-",
        "URL": format_short_line(row.url) or "-",
    }


def _list_messages(
    row: StatusRow, cited: Collection[tuple[str, Cause]], *, whole: bool
) -> list[str]:
    problems = [problem for problem in row.problems if (row.host, problem.cause) not in cited]
    if row.readiness is ReadyState.READY:
        # An operator's message about a ready object adds nothing.
        return [format_one_line(problem.message) for problem in problems]
    if not row.problems:
        return [format_short_line(row.message)]
    is_own = whole or any(
        problem.link is not Link.RESOURCE or problem.advice for problem in problems
    )
    format_line = format_one_line if is_own else format_short_line
    return [format_line(problem.text) for problem in problems]


def format_one_line(message: str) -> str:
    """Return a message as one line without characters that could control a terminal."""
    return " ".join(blank_invisible(message).split())


def format_short_line(message: str) -> str:
    """Return a message as one safe line, cut to fit a table."""
    return clip_text(format_one_line(message), LONGEST_MESSAGE - 1, end=LONGEST_MESSAGE // 4)


def format_counts(report: StatusReport) -> str:
    """Return the counts as one line."""
    counts = report.counts
    caveats = []
    if ages := [row.age for row in report.rows if row.age and not row.is_remembered]:
        caveats.append(f"{len(ages)} read up to {format_duration(max(ages))} ago")
    if remembered := sum(row.is_remembered for row in report.rows):
        caveats.append(f"{remembered} partly remembered, not read")
    remark = f" ({'; '.join(caveats)})" if caveats else ""
    return (
        f"{counts[ReadyState.READY]} of {len(report.rows)} ready,"
        f" {counts[ReadyState.PENDING]} pending, {counts[ReadyState.ERROR]} in error{remark}"
    )


def _serialise_findings(row: StatusRow) -> dict[str, object]:
    problems = [
        {
            "link": problem.link.value,
            "state": problem.readiness.value,
            "message": problem.message,
            "advice": problem.advice or None,
            "protection": problem.risk.value or None,
            **({"accepted": True} if problem.is_accepted else {}),
        }
        for problem in row.problems
    ]
    knowledge = {
        part: {"basis": known.basis.value, "at": known.at or None, "why": known.why or None}
        for part, known in row.knowledge.items()
    }
    return {
        "namespaces": list(row.owners or [row.namespace]),
        "problems": problems,
        "knowledge": knowledge,
        "ageSeconds": None if row.is_remembered and not row.age else row.age,
    }


def as_json(
    report: StatusReport, held: Sequence[Raw] = (), extra: Mapping[str, object] | None = None
) -> str:
    """Return the report as JSON, with complete messages.

    Args:
        report: The report.
        held: The changes that wait for an acknowledgement, as JSON.
        extra: Further keys of the document.
    """
    rows = [
        {
            "host": row.host,
            "namespace": row.namespace,
            "name": row.name,
            "state": row.readiness.value,
            "phase": row.phase,
            "message": row.message,
            "url": row.url,
            "binding": row.binding,
            "access": row.access or None,
            **({"probe": row.probe} if row.probe else {}),
            **({"sites": dict(row.sites)} if row.sites else {}),
            **_serialise_findings(row),
        }
        for row in report.rows
    ]
    counts = {readiness.value: count for readiness, count in report.counts.items()}
    document = {"version": VERSION, "counts": counts, "resources": rows, "held": list(held)}
    document |= extra or {}
    return format_json(document)
