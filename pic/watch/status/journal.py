"""Logs each notice and each held change once, whether the watcher or its run finds it first."""

from collections.abc import Iterable
from dataclasses import dataclass

from pic.core import logs
from pic.core.logs import Log
from pic.model.notices import Reason
from pic.model.read_failures import ReadFailure
from pic.run.plan_log import LogLine
from pic.settings.targets import CAPABILITIES


@dataclass
class Journal:
    """Remembers hashes of the lines that still apply. A line that returns is logged again."""

    log: Log

    def __post_init__(self) -> None:
        self._of_plan: set[int] = set()
        # A run also reads the state, so it may find what no plan of the watcher has.
        self._only_of_run: set[int] = set()
        self._was_unread = False

    def log_read_failures(self, read_failures: Iterable[ReadFailure]) -> None:
        """Log that Pangolin has stopped answering. A run may wait for minutes before it says so."""
        # Pi-hole has a notice for that.
        unread = [
            failure
            for failure in read_failures
            if CAPABILITIES[failure.target].hosts and not failure.partly
        ]
        if unread and not self._was_unread:
            self.log(logs.WARN, str(unread[0]))
        self._was_unread = bool(unread)

    def log_plan(self, lines: Iterable[LogLine], *, is_whole: bool) -> None:
        """Log the new lines of a plan. A plan that lacks a target ends no earlier line."""
        current = self._log_new_lines(lines)
        self._of_plan = current if is_whole else self._of_plan | current
        self._only_of_run -= current

    def log_run_report(self, lines: Iterable[LogLine], *, is_whole: bool) -> None:
        """Log the new lines in the report of a run. A failed run ends no earlier line."""
        current = self._log_new_lines(lines) - self._of_plan
        self._only_of_run = current if is_whole else self._only_of_run | current

    def _log_new_lines(self, lines: Iterable[LogLine]) -> set[int]:
        current = {_hash_line(line): line for line in lines}
        for key, line in current.items():
            if line.fields.get("reason") == Reason.LOGIN_SKIPPED:
                continue  # the alarm of the host says the same
            if key not in self._of_plan and key not in self._only_of_run:
                self.log(line.level, line.message, **line.fields)
        return set(current)


def _hash_line(line: LogLine) -> int:
    # The reason of a held change may count other changes, so only its digest identifies it.
    return hash(line.fields.get("digest") or (line.message, *sorted(line.fields.items())))
