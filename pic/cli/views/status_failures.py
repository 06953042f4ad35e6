"""Lists why `pic status` fails. Its exit code and its last line both come from this list."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from pic.cluster.status import StatusReport, StatusRow, format_one_line
from pic.model.notices import Reason
from pic.model.problems import ReadyState, Risk
from pic.model.serialise import Json
from pic.model.troubles import Effect, Trouble
from pic.report.plans import accounts
from pic.run.status_checks.backends import NO_BACKEND
from pic.run.status_checks.in_force import format_first_names
from pic.run.status_checks.records import RecordRow

_CAUSES = {
    Effect.BLOCKED: "a mistake blocks a host",
    Effect.LOST: "a resource is missing",
    Effect.STALE: "a path does not lead where its source says",
    Effect.LOCKED_OUT: "a list of roles is mistyped",
    Effect.IMPOSED: "sso is invalid",
}


def list_failures(
    report: StatusReport,
    asked: Sequence[Json],
    records: Sequence[RecordRow],
    troubles: Sequence[Trouble],
) -> list[str]:
    """Return each cause with its hosts, such as `a backend is missing (a.example.com)`.

    `asked` has the hosts that are not exposed as asked. A host is named once, for its worst cause.
    """
    causes: dict[str, str] = {}
    for host, cause in _find_causes(report, asked, records, troubles):
        causes.setdefault(host, cause)
    hosts_by_cause = defaultdict(list)
    for host, cause in causes.items():
        hosts_by_cause[cause].append(host)
    return [f"{cause} ({format_first_names(hosts)})" for cause, hosts in hosts_by_cause.items()]


def format_last_line(failures: Sequence[str]) -> str:
    """Return the line that says why the status fails."""
    return format_one_line(f"The status fails: {'; '.join(failures)}.")


def _find_causes(
    report: StatusReport,
    asked: Sequence[Json],
    records: Sequence[RecordRow],
    troubles: Sequence[Trouble],
) -> Iterator[tuple[str, str]]:
    """Yield each host that fails the status, with a cause. The most telling causes come first."""
    for row in report.rows:
        if cause := _find_cause_of_live_host(row):
            yield _name_row(row), cause
    for host in asked:
        if cause := _find_cause_of_unexposed_host(host):
            yield str(host["host"] or f"{host['namespace']}/{host['ingress']}"), cause
    failing = (it for it in troubles if not it.is_accepted and it.effect in _CAUSES)
    yield from ((trouble.host, _CAUSES[trouble.effect]) for trouble in failing)
    failing_records = (record for record in records if record.state == ReadyState.ERROR)
    yield from ((record.host, "a DNS record is in error") for record in failing_records)
    for row in report.rows:
        if row.readiness is not ReadyState.READY:
            state = "in error" if row.readiness is ReadyState.ERROR else "pending"
            yield _name_row(row), f"a host is {state}"


def _find_cause_of_live_host(row: StatusRow) -> str:
    """Return why a live host fails the status, if that says more than its state; else empty."""
    if any(problem.risk is Risk.NOT_IN_FORCE for problem in row.risks):
        return "a protection is not in force"
    return "a protection cannot be verified" if row.risks else ""


def _find_cause_of_unexposed_host(host: Json) -> str:
    """Return why a host that is not exposed as asked fails the status; empty if it does not."""
    applies = {
        "a change has failed": host["state"] == accounts.FAILED,
        "a change at a proxy is not approved": host["state"] == accounts.SHARED,
        "a backend is missing or invalid": host["reason"] in NO_BACKEND,
        "rules contradict each other": host["reason"] == Reason.RULE_CONFLICT,
        "a resource is missing": host.get("lost"),
        "a hold keeps a host down": host.get("down"),
    }
    return next((cause for cause in applies if applies[cause]), "")


def _name_row(row: StatusRow) -> str:
    return row.host or "/".join(row.key)
