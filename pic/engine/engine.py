"""Runs the Pulumi engine for one stack, with the program inside this process.

Outputs and state come from the backend or the CLI. Only an operation imports the Automation API.
"""

import contextlib
import json
import os
import threading
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cached_property
from pathlib import Path

from pic.backend import (
    checkpoint,
    history,
    locks,
    obstacles,
    passphrase,
    run_records,
    state,
    stores,
)
from pic.backend.command import Command, CommandResult
from pic.backend.obstacles import Obstacles
from pic.backend.run_records import Recording
from pic.backend.state import StackState
from pic.cluster.pinned import Pinned
from pic.core import logs, private_folder
from pic.core.errors import EngineError, InterruptedRunError, LockedError
from pic.core.file_lock import try_lock
from pic.core.json_values import MalformedError, Raw, mapping
from pic.engine import private_kubeconfig
from pic.engine.outcome import Outcome

NO_STACK = 6  # the exit code of the CLI if the backend has no such stack
# A pattern, since the engine refuses a plain URN that it does not know.
NO_RESOURCE = "urn:pulumi:*::*::pic:index:Nothing::*"

Program = Callable[[], None]
# The outputs of a stack, which are None if the backend has no such stack, and its obstacles.
_Summary = tuple[Raw | None, Obstacles]


@dataclass
class Engine:
    """The engine for one stack of the project in a folder.

    Attributes:
        root: The folder of Pulumi.yaml.
        environment: The environment of this process.
        on_progress: Gets the outcome so far, during an operation.
        steal_after: The age from which a lock of an unknown owner counts as abandoned; None never
            removes such a lock.
        kubeconfig: The only way to a cluster that an operation gets; None leaves it to the
            environment.
        message: What the history of the stack says about each deployment; empty leaves that to
            the CLI.
        hosts: The size of the stack, which decides how much memory an operation may use.
        runtime_folder: Where runs keep their locks and records, the same for all of this user.
    """

    root: Path
    stack: str
    environment: Mapping[str, str]
    on_progress: Callable[[Outcome], None] = lambda _: None
    command: Command = field(default_factory=Command)
    steal_after: timedelta | None = None
    runtime_folder: Path = field(default_factory=private_folder.path)
    kubeconfig: Pinned | None = None
    message: str = ""
    hosts: int = 0
    _contexts: frozenset[str] = frozenset()
    _prefetched: "Future[_Summary] | None" = None

    def prefetch_outputs(self) -> None:
        """Start to read the stack's outputs in the background."""
        self._prefetched = ThreadPoolExecutor(1).submit(self._summary)

    def outputs(self) -> Raw | None:
        """Return the stack's outputs; None when the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        prefetched, self._prefetched = self._prefetched, None
        return (prefetched.result() if prefetched else self._summary())[0]

    def obstacles(self) -> Obstacles:
        """Return what keeps pic from running the engine, as far as names show it.

        This takes no time after `prefetch_outputs`. The whole state shows all obstacles.

        Raises:
            EngineError: The backend cannot be read.
        """
        return (self._prefetched.result() if self._prefetched else self._summary())[1]

    def _summary(self) -> _Summary:
        if checkpoint.is_absent(self._backend, self.stack):
            return None, Obstacles()
        content = self._checkpoint()
        outputs = checkpoint.outputs(content)
        if outputs is not None and obstacles.is_plain(content, outputs):
            return outputs, Obstacles()
        found = self._state_in(content)
        return (found.outputs, found.obstacles) if found else (None, Obstacles())

    def state(self) -> StackState:
        """Return the state of the stack; an empty one if the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        return self.find_state() or StackState()

    def find_state(self) -> StackState | None:
        """Return the state of the stack; None if the backend has no such stack."""
        return self._state_in(self._checkpoint())

    def exported(self) -> Raw | None:
        """Return the whole state as JSON; None if the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        return self._exported(self._checkpoint())

    def _exported(self, content: bytes) -> Raw | None:
        if (exported := checkpoint.export(content)) is not None:
            return exported
        answer = self._run_cli("stack", "export")
        return None if answer.code == NO_STACK else _json(_checked(answer).stdout)

    def _state_in(self, content: bytes) -> StackState | None:
        exported = self._exported(content)
        if exported is None:
            return None
        try:
            found = state.read(exported)
        except MalformedError as error:
            raise EngineError(f"the state of stack {self.stack} cannot be read: {error}") from error
        self._contexts = found.contexts
        return found

    def _checkpoint(self) -> bytes:
        return checkpoint.read(self._backend, self.stack, self.environment) or b""

    @cached_property
    def version(self) -> "Future[str]":
        """The version of the CLI, which is asked in the background from the first use on."""
        return ThreadPoolExecutor(1).submit(lambda: str(self.command.version))

    def forget(self, urns: Collection[str]) -> None:
        """Remove resources from the state; what they stand for stays as it is.

        Raises:
            EngineError: The backend refuses.
        """
        exported = _json(_checked(self._run_cli("stack", "export")).stdout)
        # The file has what the state has, so only this user may read it.
        with private_kubeconfig.written(json.dumps(state.without(exported, urns))) as path:
            _checked(self._run_cli("stack", "import", "--file", str(path)))

    def create(self) -> None:
        """Create the stack in the backend.

        Raises:
            EngineError: The backend refuses.
        """
        _checked(self._run_cli("stack", "init", "--no-select"))

    def up(self, program: Program) -> Outcome:
        """Run the program and deploy what it declares. The engine trusts its state: no refresh.

        Raises:
            PicError: The program refused, the stack is locked, or the engine could not start.
        """
        return self._run("up", program=program, **self._told)

    def up_targeted(self, program: Program, urns: Collection[str]) -> Outcome:
        """Deploy only these resources, and keep all others in the state; raises as `up` does."""
        # Without any target, the engine would delete all that the program leaves out.
        targets = sorted(urns) or [NO_RESOURCE]
        return self._run("up", program=program, target=targets, **self._told)

    def preview(self, program: Program) -> Outcome:
        """Run the program and return what `up` would do; raises as `up` does."""
        return self._run("preview", program=program)

    def refresh(self, urns: Sequence[str]) -> Outcome:
        """Refresh some resources from the cluster; raises as `up` does."""
        # Without a program, the CLI starts the project's Python host, which first builds a .venv.
        return self._run("refresh", program=lambda: None, target=list(urns), run_program=False)

    def destroy(self, program: Program) -> Outcome:
        """Delete everything in the state; raises as `up` does. The program registers the hooks."""
        return self._run("destroy", program=program, run_program=True, **self._told)

    @contextlib.contextmanager
    def exclusive(self) -> Iterator[None]:
        """Keep other runs of pic of this user away from this stack, whatever their checkout.

        Raises:
            LockedError: Another run has the stack.
            SettingsError: The folder of the lock is not private.
        """
        path = private_folder.prepare(self.runtime_folder) / f"{self._key}.lock"
        flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
        with os.fdopen(os.open(path, flags, 0o600), "r+") as file:
            if not try_lock(file.fileno()):
                owner = file.read().strip() or "unknown"
                raise LockedError(
                    f"another pic on this host (pid {owner}) is deploying stack {self.stack}: wait"
                    " for it to end"
                )
            file.truncate(0)
            print(os.getpid(), file=file, flush=True)
            yield

    @property
    def _told(self) -> dict[str, str]:
        return {"message": self.message} if self.message else {}

    @cached_property
    def _backend(self) -> str:
        return history.backend_url(self.root, self.environment)

    @property
    def _key(self) -> str:
        return stores.stack_key(self._backend, self.stack)

    def _run_cli(self, *arguments: str) -> CommandResult:
        command = [*arguments, "--stack", self.stack]
        answer = self.command.run(command, str(self.root), {"PULUMI_SKIP_UPDATE_CHECK": "true"})
        self._check_interrupted()
        if answer.code != 0:
            self._check_whole(answer.stderr)
        return answer

    def _check_whole(self, complaint: str) -> None:
        if passphrase.is_missing(complaint, self.environment):
            raise EngineError(f"stack {self.stack} has a passphrase: the {passphrase.MISSING}")
        if diagnosis := obstacles.diagnosis(self.stack, complaint):
            raise EngineError(": ".join(diagnosis))

    def _check_interrupted(self) -> None:
        if self.command.interrupted:
            raise InterruptedRunError(
                "interrupted: the engine has stopped and saved what was done. Run again to finish"
            )

    def _run(self, operation: str, **arguments: object) -> Outcome:
        try:
            return self._attempt(operation, **arguments)
        except _DeadLocksError as error:
            self._remove_dead_locks(error.owners)
            return self._attempt(operation, **arguments)

    def _attempt(self, operation: str, **arguments: object) -> Outcome:
        from pic.engine import automation  # noqa: PLC0415 - a fifth of a second to import

        outcome, errors = Outcome(), list[str]()
        record = self._begin_record(operation)
        turn = threading.Lock()

        def add(line: str) -> None:
            record.confirm()
            with turn:
                outcome.add_line(line)
                self.on_progress(outcome)

        def tick() -> None:
            # An engine that waits prints nothing, so the time has to trigger the progress too.
            with turn:
                if outcome.running:
                    self.on_progress(outcome)

        with self._pinned_environment() as environment, _each_second(tick):
            program = arguments.get("program")
            parallel = getattr(program, "parallel", automation.PARALLEL)
            given = environment, self.command, record.path, parallel
            variables = getattr(program, "variables", {})
            api = automation.Automation(self.root, self.stack, *given, variables, self.hosts)
            try:
                api.run(operation, on_output=add, on_error=errors.append, **arguments)
            except RuntimeError as error:
                # A preview raises this when the engine did not finish; _check says why.
                if self.command.code == 0:
                    raise EngineError(str(error)) from error
        if self.command.code == 0:
            record.discard()
        self._check(outcome, "\n".join(errors).strip())
        return outcome

    def _begin_record(self, operation: str) -> Recording:
        if operation == "preview":  # it takes no lock
            return Recording(None, self._key)
        return run_records.begin(self.runtime_folder, self._key)

    @contextlib.contextmanager
    def _pinned_environment(self) -> Iterator[Mapping[str, str]]:
        """Return the environment in which the engine finds the cluster of this run and no other."""
        if self.kubeconfig is None:
            yield self.environment
            return
        # A provider in the state may name a context that has another name here, or that leads
        # elsewhere by now. All of them are names of the pinned context.
        with private_kubeconfig.written(self.kubeconfig.as_text(self._contexts)) as path:
            yield {**self.environment, "KUBECONFIG": str(path)}

    def _check(self, outcome: Outcome, stderr: str) -> None:
        self._check_interrupted()
        if self.command.code == 0 and not outcome.is_understood:
            raise EngineError(
                "pic could not read the events of the engine, which may have changed hosts: run"
                " pic status to see what is live, and pic doctor to check the Pulumi CLI"
            )
        if self.command.code == 0 or outcome.failures or outcome.pardoned:
            return
        self._check_whole(stderr)
        if conflict := locks.conflict(self.stack, stderr):
            raise LockedError(conflict)
        owners = locks.parse(stderr)
        if owners is not None:
            raise self._locked(owners)
        errors = (
            "\n".join(outcome.other_errors()) or stderr or "the engine failed and gave no reason"
        )
        raise EngineError(errors.removeprefix("error: "))

    def _locked(self, owners: Sequence[locks.Lock]) -> LockedError:
        message = _lock_message(self.stack, owners, self._judge())
        if any(map(self._judge().is_dead, owners)):
            return _DeadLocksError(message, owners)
        return LockedError(message)

    def _judge(self) -> locks.Judge:
        before = datetime.now(UTC) - self.steal_after if self.steal_after else None
        return locks.Judge(run_records.read(self.runtime_folder, self._key), before)

    def _remove_dead_locks(self, owners: Sequence[locks.Lock]) -> None:
        """Remove the dead locks of the stack, and no other where pic reaches the backend.

        Args:
            owners: The locks as the CLI has named them.

        Raises:
            PicError: pic does not reach the backend, and a lock is not dead, or the CLI fails.
        """
        judge = self._judge()
        try:
            with stores.open_store(self._backend, self.environment) as store:
                removed = locks.remove_dead(store, self.stack, judge)
        except EngineError:
            # The CLI can only remove all locks of a stack at once.
            if not all(map(judge.is_dead, owners)):
                raise LockedError(_lock_message(self.stack, owners, judge)) from None
            removed = tuple(owners)
            _checked(self._run_cli("cancel", "--yes"))
        if abandoned := ", ".join(str(lock) for lock in removed if judge.is_abandoned(lock)):
            logs.log(logs.WARN, f"removing the lock that was left by {abandoned}")


class _DeadLocksError(LockedError):
    """A lock of the stack belongs to a run that ended.

    Attributes:
        owners: All locks of the stack, as the CLI has named them.
    """

    def __init__(self, message: str, owners: Sequence[locks.Lock]) -> None:
        self.owners = owners
        super().__init__(message)


@contextlib.contextmanager
def _each_second(action: Callable[[], None]) -> Iterator[None]:
    ended = threading.Event()

    def repeat() -> None:
        while not ended.wait(1):
            action()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


def _checked(answer: CommandResult) -> CommandResult:
    if answer.code != 0:
        message = answer.stderr.strip() or answer.stdout.strip()
        raise EngineError(message.removeprefix("error: "))
    return answer


def _json(answer: str) -> Raw:
    try:
        return mapping(json.loads(answer or "{}"), "the answer of pulumi")
    except (ValueError, MalformedError) as error:
        raise EngineError(f"pulumi did not answer with JSON: {error}") from error


def _lock_message(stack: str, owners: Sequence[locks.Lock], judge: locks.Judge) -> str:
    names = ", ".join(map(str, owners)) or "an owner that it does not name"
    if owners and all(judge.owner(lock) is locks.Owner.RUNNING for lock in owners):
        return f"stack {stack} is locked by a live run of {names}: wait for it to end"
    return (
        f"stack {stack} is locked by {names}. pic cannot see from here whether that run lives: if"
        " it is gone, run pic up --steal-locks once the lock is older than pic:lockTimeout, or"
        f" pulumi cancel --stack {stack}"
    )
