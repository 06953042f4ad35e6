"""Parses the report of `pic up --report`: the deployed fingerprint, and when to retry. No I/O.

The exit code alone is not enough: a run can fail for one reason that a retry fixes and for another
one that only a user can fix.
"""

import json
from dataclasses import dataclass, field

from pic.core import logs
from pic.core.errors import FailedError, RefusedError, SettingsError
from pic.core.json_values import Raw, as_int, as_list, as_map, as_str, as_str_map
from pic.run.plan_log import LogLine

RATE_LIMITED = "rateLimited"
INVALID = "invalid"


@dataclass(frozen=True, slots=True)
class RunReport:
    """How a run ended.

    Attributes:
        exit_code: The exit code of the process.
        retry_after: The seconds to wait before the next request to a target that limits requests;
            None if no target does.
        temporary: Something failed, and a later run may succeed without a change.
        deployed: Digest and means of what is deployed now; None if the run failed.
        raw: The report as it was written.
        lines: The notices and the held changes of the run, which it has not logged.
    """

    exit_code: int
    retry_after: int | None = None
    temporary: bool = False
    deployed: Raw | None = None
    raw: Raw = field(default_factory=dict)
    failed_hosts: frozenset[str] = field(default=frozenset(), compare=False)
    lines: tuple[LogLine, ...] = ()

    @property
    def refused(self) -> bool:
        """The guard refused the changes."""
        return self.exit_code == RefusedError.exit_code

    def has_failed_for(self, host: str) -> bool:
        """Say whether the run names a host as failed, or has failed without changing anything."""
        if self.exit_code and not self.raw.get("changed"):
            return True
        return host in self.failed_hosts


def parse(content: str, exit_code: int) -> RunReport:
    """Parse a report; if it is missing or malformed, only the exit code of the process counts."""
    try:
        return _build_report(as_map(json.loads(content), "the report"), exit_code)
    except ValueError:
        raw = {"version": 1, "exitCode": exit_code, "error": "the run ended without a report"}
        return _build_report(raw, exit_code)


def _build_report(raw: Raw, exit_code: int) -> RunReport:
    failures = [
        as_map(failure, "failures[]") for failure in as_list(raw.get("failures"), "failures")
    ]
    classes = {as_str(failure.get("class")) for failure in failures}
    waits = [
        as_int(failure.get("retryAfter")) or 0
        for failure in failures
        if failure.get("class") == RATE_LIMITED
    ]
    unfinished = frozenset(map(as_str, as_list(raw.get("unfinished"), "unfinished")))
    return RunReport(
        exit_code,
        retry_after=max(waits, default=None),
        temporary=bool(unfinished) or _is_temporary(exit_code, classes),
        deployed=as_map(raw.get("deployed"), "deployed") or None if exit_code == 0 else None,
        raw=raw,
        lines=tuple(
            _parse_log_line(as_map(line, "log[]")) for line in as_list(raw.get("log"), "log")
        ),
        failed_hosts=unfinished.union(as_str(failure.get("host")) for failure in failures),
    )


def _parse_log_line(raw: Raw) -> LogLine:
    level = as_int(raw.get("level")) or logs.WARN
    return LogLine(level, as_str(raw.get("message")), as_str_map(raw.get("fields"), "log[].fields"))


def _is_temporary(exit_code: int, classes: set[str]) -> bool:
    match exit_code:
        case SettingsError.exit_code:
            return False
        case 0 | RefusedError.exit_code:
            # A target may not have answered when pic read it, although the deployment succeeded.
            # A refused run may have failed to close a host.
            return bool(classes - {INVALID})
        case FailedError.exit_code if classes:
            return bool(classes - {INVALID})
        case _:
            # Without details, such as after a kill, a retry does less harm than a wait for a user.
            return True
