"""Reads, edits and locks the state of one stack, in its backend or through the CLI."""

import contextlib
import json
import os
import re
import signal
from collections.abc import Callable, Collection, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cached_property
from pathlib import Path

from pic.backend import checkpoint, location, obstacles, passphrase, state, stores
from pic.backend.command import Command, CommandResult, require_success
from pic.backend.obstacles import Obstacles
from pic.backend.state import StackState
from pic.cluster.pinned import Pinned
from pic.core import private_folder, wording
from pic.core.errors import EngineError, InterruptedRunError, LockedError
from pic.core.file_lock import try_lock
from pic.core.json_values import MalformedError, Raw, as_map
from pic.engine.drive import private_kubeconfig
from pic.engine.outcome.events import Outcome
lazy from pic.backend import locks, run_records, unreadable_locks
lazy from pic.backend.locks import Judge

NO_STACK = 6  # the exit code of the CLI if the backend has no such stack
# An engine that stops on request reports that in an event, and has no error of its own.
_FAILURE = re.compile(r"^(?:error|panic): (?!\w+ cancell?ed$)(.*)", re.MULTILINE)
# The exit codes of a supervisor whose CLI has died of a signal, or that has died itself.
_KILLED = {code for number in signal.Signals for code in (128 + number, -number)}
# The outputs of a stack, which are None if the backend has no such stack, and its obstacles.
type _Summary = tuple[Raw | None, Obstacles]


@dataclass
class Stack:
    """One stack of the project in a folder, and the options of the operations on it.

    Attributes:
        root: The folder of Pulumi.yaml.
        environment: The environment of this process.
        on_progress: Gets the outcome so far, during an operation.
        steal_after: The age from which a lock of an unknown owner counts as abandoned; None never
            removes such a lock.
        kubeconfig: The only way to a cluster that an operation gets; None leaves it to the
            environment.
        message: The text for each deployment in the history of the stack; empty leaves that to
            the CLI.
        hosts: The size of the stack, which decides how much memory an operation may use.
        runtime_folder: Where runs keep their locks and records, the same for all of this user.
        contexts: The contexts that the providers in the state name, once the state was read.
    """

    root: Path
    stack: str
    environment: Mapping[str, str]
    on_progress: Callable[[Outcome], None] = lambda _: None
    command: Command = field(default_factory=Command)
    steal_after: timedelta | None = None
    runtime_folder: Path = field(default_factory=private_folder.locate)
    kubeconfig: Pinned | None = None
    message: str = ""
    hosts: int = 0
    contexts: frozenset[str] = frozenset()
    _prefetched: Future[_Summary] | None = None

    def prefetch_outputs(self) -> None:
        """Start to read the stack's outputs in the background."""
        self._prefetched = ThreadPoolExecutor(1).submit(self._read_summary)

    def read_outputs(self) -> Raw | None:
        """Return the stack's outputs; None when the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        prefetched = self._prefetched
        self._prefetched = None
        return (prefetched.result() if prefetched else self._read_summary())[0]

    def peek_outputs(self) -> Raw | None:
        """Return the outputs as `read_outputs` does, and keep them for its next call."""
        return self._prefetched.result()[0] if self._prefetched else self.read_outputs()

    def read_obstacles(self) -> Obstacles:
        """Return the obstacles that keep pic from running the engine, as far as names show them.

        This takes no time after `prefetch_outputs`. The whole state shows all obstacles.

        Raises:
            EngineError: The backend cannot be read.
        """
        return (self._prefetched.result() if self._prefetched else self._read_summary())[1]

    def _read_summary(self) -> _Summary:
        if checkpoint.is_absent(self.backend, self.stack):
            return None, Obstacles()
        content = self._read_checkpoint()
        outputs = checkpoint.parse_outputs(content)
        if outputs is not None and obstacles.is_plain(content, outputs):
            return outputs, Obstacles()
        found = self._load_state(content)
        return (found.outputs, found.obstacles) if found else (None, Obstacles())

    def read_state(self) -> StackState:
        """Return the state of the stack; an empty one if the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        return self.find_state() or StackState()

    def find_state(self) -> StackState | None:
        """Return the state of the stack; None if the backend has no such stack."""
        return self._load_state(self._read_checkpoint())

    def export_state(self) -> Raw | None:
        """Return the whole state as JSON; None if the backend has no such stack.

        Raises:
            EngineError: The backend cannot be read.
        """
        return self._load_export(self._read_checkpoint())

    def _load_export(self, content: bytes) -> Raw | None:
        if (exported := checkpoint.parse_export(content)) is not None:
            return exported
        if checkpoint.is_absent(self.backend, self.stack):
            return None
        result = self.run_cli("stack", "export")
        return None if result.code == NO_STACK else _parse_cli_json(require_success(result).stdout)

    def _load_state(self, content: bytes) -> StackState | None:
        exported = self._load_export(content)
        if exported is None:
            return None
        try:
            found = state.parse(exported)
        except MalformedError as error:
            raise EngineError(f"the state of stack {self.stack} cannot be read: {error}") from error
        self.contexts = found.contexts
        return found

    def _read_checkpoint(self) -> bytes:
        return checkpoint.read(self.backend, self.stack, self.environment) or b""

    def forget_resources(self, urns: Collection[str]) -> None:
        """Remove resources from the state; their live counterparts stay as they are.

        Raises:
            EngineError: The backend refuses.
        """
        exported = _parse_cli_json(require_success(self.run_cli("stack", "export")).stdout)
        # The file has the content of the state, so only this user may read it.
        with private_kubeconfig.write_temporary_file(
            json.dumps(state.without_resources(exported, urns))
        ) as path:
            require_success(self.run_cli("stack", "import", "--file", str(path)))

    def untaint(self, urns: Collection[str]) -> None:
        """Remove the marks of `pulumi state taint`.

        Raises:
            EngineError: The backend refuses.
        """
        require_success(self.run_cli("state", "untaint", "--yes", *urns))

    def create(self) -> None:
        """Create the stack in the backend.

        Raises:
            EngineError: The backend refuses.
        """
        require_success(self.run_cli("stack", "init", "--no-select"))

    @contextlib.contextmanager
    def hold_local_lock(self) -> Iterator[None]:
        """Keep other runs of pic of this user away from this stack, whatever their checkout.

        Raises:
            LockedError: Another run has the stack.
            SettingsError: The folder of the lock is not private.
        """
        path = private_folder.prepare(self.runtime_folder) / f"{self.key}.lock"
        flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
        with os.fdopen(os.open(path, flags, 0o600), "r+") as file:
            if not try_lock(file.fileno()):
                owner = file.read().strip() or "unknown"
                raise LockedError(
                    f"another pic on this machine (pid {owner}) is deploying stack {self.stack}."
                    " Wait for that run to finish"
                )
            file.truncate(0)
            print(os.getpid(), file=file, flush=True)
            yield

    @cached_property
    def backend(self) -> str:
        """The URL of the backend."""
        return location.find_backend_url(self.root, self.environment)

    @property
    def key(self) -> str:
        """The key that identifies the stack on this machine, whatever its checkout."""
        return stores.make_stack_key(self.backend, self.stack)

    def run_cli(self, *arguments: str) -> CommandResult:
        """Run a command of the CLI for this stack, and once more after an unreadable lock."""
        result = self._run_cli_once(arguments)
        if result.code != 0 and self.remove_unreadable_locks(result.stderr):
            return self._run_cli_once(arguments)
        return result

    def _run_cli_once(self, arguments: tuple[str, ...]) -> CommandResult:
        command = [*arguments, "--stack", self.stack]
        result = self.command.run(command, str(self.root), {"PULUMI_SKIP_UPDATE_CHECK": "true"})
        self.check_interrupted(result.stderr)
        if result.code != 0:
            self.check_passphrase_and_damage(result.stderr)
        return result

    def make_lock_judge(self) -> Judge:
        """Return a judge that decides which locks of the stack are dead now."""
        before = datetime.now(UTC) - self.steal_after if self.steal_after else None
        return locks.Judge(run_records.read(self.runtime_folder, self.key), before)

    def remove_unreadable_locks(self, complaint: str) -> bool:
        """Remove unreadable locks if the CLI may have failed for them; say whether there were any.

        Raises:
            LockedError: One of them has to stay.
            EngineError: There may be one in a backend whose files pic cannot read.
        """
        is_undecoded = unreadable_locks.may_explain(complaint)
        if not is_undecoded and locks.parse_message(complaint) is None:
            return False
        try:
            with stores.open_store(self.backend, self.environment) as store:
                return unreadable_locks.remove(store, self.stack, self.make_lock_judge())
        except EngineError as error:
            if not is_undecoded:
                return False
            quoted = complaint.strip().removeprefix("error: ")
            raise EngineError(unreadable_locks.describe_likely_cause(self.stack, quoted)) from error

    def check_passphrase_and_damage(self, complaint: str) -> None:
        """Raise a clearer error if the CLI complains about the passphrase or a damaged state."""
        if passphrase.is_missing(complaint, self.environment):
            raise EngineError(f"stack {self.stack} has a passphrase: the {passphrase.MISSING}")
        if diagnosis := obstacles.diagnose_complaint(self.stack, complaint):
            raise EngineError(": ".join(diagnosis))

    def check_interrupted(self, complaint: str) -> None:
        """Raise an error if a signal has asked pic to stop; `complaint` is the CLI's stderr."""
        if not self.command.interrupted:
            return
        failure = _FAILURE.search(complaint)
        if not failure and self.command.code not in _KILLED:
            raise InterruptedRunError(
                "interrupted: the engine has stopped and saved what was done. Run again to finish"
            )
        reason = failure[1] if failure else "it was killed"
        raise InterruptedRunError(
            f"interrupted: the engine has not confirmed that its state is saved ({reason}). Run"
            f" {wording.format_command('up')} again, which imports what the state lacks"
        )


def _parse_cli_json(output: str) -> Raw:
    try:
        return as_map(json.loads(output or "{}"), "the answer of pulumi")
    except (ValueError, MalformedError) as error:
        raise EngineError(f"pulumi did not answer with JSON: {error}") from error
