"""Decides when the watcher publishes its status, and starts the process that does it.

That process reads the cluster itself and makes the reports, so the watcher stays small. It gets
what the watcher has read of Pangolin, and repeats none of those requests.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from pic.core.logs import Log
from pic.model.plan import Plan
from pic.watch.runner.child_process import ChildProcess
from pic.watch.schedule import NEVER, EvaluationResult
from pic.watch.status.handover import HANDOVER_VARIABLE, Handover, write_temporary_file

# Gives the process the error of the last run, which no object in the cluster shows.
ERROR_VARIABLE = "PIC_LAST_ERROR"
# Gives it the digests that approve that run, if the guard has refused it.
DIGEST_VARIABLE = "PIC_LAST_DIGEST"
_LONGEST_ERROR = 4_000
# A pending host gets ready without any change in the cluster, for example once newt has connected.
FIRST_RETRY = 10.0


@dataclass
class Publisher:
    """Publishes after each run, at each resync, and when an evaluation finds something new.

    Attributes:
        command: Publishes the status, and exits with code 0 if all hosts are well.
        wake: Called once the process has ended.
    """

    command: Sequence[str]
    environment: Mapping[str, str]
    log: Log
    wake: Callable[[], None]

    def __post_init__(self) -> None:
        self.handover = Handover()
        self._child: ChildProcess | None = None
        self._due_at = NEVER
        self._retry = FIRST_RETRY
        self._seen = 0
        self._error = ""
        self._digest = ""

    def record_evaluation(
        self, evaluation: EvaluationResult, plan: Plan | None, *, is_resync: bool
    ) -> None:
        """Take in an evaluation, and its plan if it has made one."""
        seen = hash((evaluation, plan.held, plan.sources)) if plan else self._seen
        if evaluation.in_sync and self._error:
            self.record_run_end("")
        if seen != self._seen:
            self._seen = seen
            self._retry = FIRST_RETRY
            self._due_at = -NEVER
        elif is_resync:
            self._due_at = -NEVER

    def record_run_end(self, error: str, digest: str = "") -> None:
        """Take in the end of a run, with its error and the digest that would approve it."""
        self._digest = digest
        self._error = error[:_LONGEST_ERROR]
        self._retry = FIRST_RETRY
        self._due_at = -NEVER

    def publish_if_due(self, now: float) -> float:
        """Start the process if that is due, and return when to check again."""
        if self._child and self._child.exit_code is not None:
            if self._child.wait():
                # The resync bounds the wait.
                self._due_at = min(self._due_at, now + self._retry)
                self._retry = 2 * self._retry
            self._child = None
        if self._child is None and now >= self._due_at:
            environment = {
                **self.environment,
                ERROR_VARIABLE: self._error,
                DIGEST_VARIABLE: self._digest,
                HANDOVER_VARIABLE: "1",
            }
            with write_temporary_file(self.handover) as file:
                self._child = ChildProcess(
                    self.command, environment, self.log, self.wake, stdin=file
                )
            self._due_at = NEVER
        if self._due_at > now:
            # A retry is to see whether a site has come online, so it needs new lists.
            self.handover = self.handover.without_lists()
        return NEVER if self._child else self._due_at

    def stop(self) -> None:
        """End the process, if there is one. The status is then still due."""
        if self._child:
            self._child.terminate()
            self._child = None
            self._due_at = -NEVER
