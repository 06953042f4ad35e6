"""Runs one operation of the engine, such as `up`, and turns its failure into an error of pic."""

import contextlib
import re
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.backend import (
    locks,
    run_records,
    stores,
)
from pic.backend.command import require_success
from pic.backend.run_records import Recording
from pic.core import logs, wording
from pic.core.errors import EngineError, LockedError
from pic.engine.drive import automation, private_kubeconfig
from pic.engine.drive.stack import Stack
from pic.engine.outcome.events import AbortedError, Outcome

_MISSING_PLUGIN = re.compile(
    r"no resource plugin 'pulumi-resource-kubernetes'.*? version v?(\S*\w)"
)


@dataclass
class Runner:
    """Runs operations on the stack of an engine."""

    engine: Stack

    def run(self, operation: str, **arguments: object) -> Outcome:
        """Run an operation, and once more if only the locks of dead runs were in its way."""
        try:
            return self._run_past_dead_locks(operation, **arguments)
        except _RemovedLocksError:
            return self._run_past_dead_locks(operation, **arguments)

    def _run_past_dead_locks(self, operation: str, **arguments: object) -> Outcome:
        try:
            return self._run_once(operation, **arguments)
        except _DeadLocksError as error:
            self._remove_dead_locks(error.owners)
            return self._run_once(operation, **arguments)

    def _run_once(self, operation: str, **arguments: object) -> Outcome:
        outcome = Outcome()
        errors = list[str]()
        record = self._begin_record(operation)
        turn = threading.Lock()

        def add_output_line(line: str) -> None:
            record.confirm()
            with turn:
                outcome.add_line(line)
                self.engine.on_progress(outcome)

        def report_progress() -> None:
            # An engine that waits prints nothing, so the time has to trigger the progress too.
            with turn:
                if outcome.running:
                    self.engine.on_progress(outcome)

        with self._pin_kubeconfig() as environment, _call_each_second(report_progress):
            program = arguments.get("program")
            parallel = getattr(program, "parallel", automation.PARALLEL)
            given = environment, self.engine.command, record.path, parallel
            api = automation.Automation(
                self.engine.root, self.engine.stack, *given, self.engine.hosts
            )
            try:
                api.run(operation, on_output=add_output_line, on_error=errors.append, **arguments)
            except RuntimeError as error:
                # A preview raises this when the engine did not finish; `_check_outcome` says why.
                if self.engine.command.code == 0:
                    raise EngineError(str(error)) from error
        if self.engine.command.code == 0:
            record.discard()
        elif operation == "preview":
            outcome.note_preview_failures()
        with self._attach_steps(operation, outcome):
            self._check_outcome(outcome, "\n".join(errors).strip())
        return outcome

    @contextlib.contextmanager
    def _attach_steps(self, operation: str, outcome: Outcome) -> Iterator[None]:
        """Let the error of a failed deployment carry its steps, so that the user learns of them."""
        try:
            yield
        except EngineError as error:
            if operation == "up" and outcome.steps and self.engine.command.code != 0:
                raise AbortedError(str(error), outcome) from error
            raise

    def _begin_record(self, operation: str) -> Recording:
        if operation == "preview":  # it takes no lock
            return Recording(None, self.engine.key)
        return run_records.begin(self.engine.runtime_folder, self.engine.key)

    @contextlib.contextmanager
    def _pin_kubeconfig(self) -> Iterator[Mapping[str, str]]:
        """Return the environment in which the engine finds the cluster of this run and no other."""
        if self.engine.kubeconfig is None:
            yield self.engine.environment
            return
        # A provider in the state may name a context that has another name here, or that leads
        # elsewhere by now. All of them are names of the pinned context.
        with private_kubeconfig.write_temporary_file(
            self.engine.kubeconfig.format_kubeconfig(self.engine.contexts)
        ) as path:
            yield {**self.engine.environment, "KUBECONFIG": str(path)}

    def _check_outcome(self, outcome: Outcome, stderr: str) -> None:
        self.engine.check_interrupted(stderr)
        if self.engine.command.code == 0 and not outcome.is_understood:
            raise EngineError(
                "pic could not read the events of the engine, which may have changed hosts. Run"
                f" {wording.format_command('status')} to see what is live, and"
                f" {wording.format_command('doctor')} to check the Pulumi CLI"
            )
        if self.engine.command.code == 0 or outcome.failures or outcome.pardoned:
            return
        self.engine.check_passphrase_and_damage(stderr)
        if conflict := locks.describe_conflict(self.engine.stack, stderr):
            raise LockedError(conflict)
        if self.engine.remove_unreadable_locks(stderr):
            raise _RemovedLocksError(f"stack {self.engine.stack} had a lock that cannot be read")
        owners = locks.parse_message(stderr)
        if owners is not None:
            raise self._make_locked_error(owners)
        errors = (
            "\n".join(outcome.list_other_errors())
            or stderr
            or "the engine failed and gave no reason"
        )
        if missing := _MISSING_PLUGIN.search(errors):
            errors = (
                f"{errors.rstrip()}\nPulumi needs the plugin in the version of the Python package"
                f" pulumi-kubernetes. Run pulumi plugin install resource kubernetes {missing[1]},"
                " or install that package in a version that pulumi plugin ls shows"
            )
        raise EngineError(errors.removeprefix("error: "))

    def _make_locked_error(self, owners: Sequence[locks.Lock]) -> LockedError:
        message = _describe_locks(self.engine.stack, owners, self.engine.make_lock_judge())
        if any(map(self.engine.make_lock_judge().is_dead, owners)):
            return _DeadLocksError(message, owners)
        return LockedError(message)

    def _remove_dead_locks(self, owners: Sequence[locks.Lock]) -> None:
        """Remove the dead locks of the stack, and no other where pic reaches the backend.

        Args:
            owners: The locks as the CLI has named them.

        Raises:
            PicError: pic does not reach the backend, and a lock is not dead, or the CLI fails.
        """
        judge = self.engine.make_lock_judge()
        try:
            with stores.open_store(self.engine.backend, self.engine.environment) as store:
                removed = locks.remove_dead(store, self.engine.stack, judge)
        except EngineError:
            # The CLI can only remove all locks of a stack at once.
            if not all(map(judge.is_dead, owners)):
                raise LockedError(_describe_locks(self.engine.stack, owners, judge)) from None
            removed = tuple(owners)
            require_success(self.engine.run_cli("cancel", "--yes"))
        if abandoned := ", ".join(str(lock) for lock in removed if judge.is_abandoned(lock)):
            logs.log(logs.WARN, f"removing the lock that was left by {abandoned}")


class _RemovedLocksError(LockedError):
    """The engine has failed for unreadable locks, which are gone now."""


class _DeadLocksError(LockedError):
    """A lock of the stack belongs to a run that ended.

    Attributes:
        owners: All locks of the stack, as the CLI has named them.
    """

    def __init__(self, message: str, owners: Sequence[locks.Lock]) -> None:
        self.owners = owners
        super().__init__(message)


@contextlib.contextmanager
def _call_each_second(action: Callable[[], None]) -> Iterator[None]:
    ended = threading.Event()

    def repeat_action() -> None:
        while not ended.wait(1):
            action()

    thread = threading.Thread(target=repeat_action)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


def _describe_locks(stack: str, owners: Sequence[locks.Lock], judge: locks.Judge) -> str:
    names = ", ".join(map(str, owners)) or "an unknown owner"
    if owners and all(judge.classify_owner(lock) is locks.LockOwner.RUNNING for lock in owners):
        return f"stack {stack} is locked by a live run of {names}. Wait for that run to finish"
    return (
        f"stack {stack} is locked by {names}. pic cannot see from here whether that run is"
        f" still active. If it has ended, run {wording.format_command('up', '--steal-locks')}"
        f" once the lock is older than {wording.name_setting('lockTimeout')},"
        f" or pulumi cancel --stack {stack}"
    )
