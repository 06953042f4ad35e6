"""Tests the locks of a stack: those of the engine, and that of pic on one host."""

import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from pic.backend import processes, stores
from pic.core import logs, private_folder
from pic.core.errors import EngineError, InterruptedRunError, LockedError
from pic.engine.drive.engine import Engine
from tests.support.deployed import A, urn
from tests.support.events import failure_event, step_event
from tests.support.fake_cli import (
    CliAnswer,
    FakeCli,
    empty_program,
    error_of,
    make_engine,
    one_step,
)
from tests.support.wording import says


def locked(*owners: tuple[str, int], since: str = "2100-01-01") -> CliAnswer:
    lines = [
        f"  file:///locks/{at}.json: created by me@{host} (pid {pid}) at {since}T00:00:00Z\n"
        for at, (host, pid) in enumerate(owners)
    ]
    return CliAnswer(
        err=f"error: the stack is currently locked by some lock(s)\n{''.join(lines)}", code=255
    )


UP = "up --yes --skip-preview --client=HERE --exec-kind auto.inline --stack prod"
HERE, ENDED = socket.gethostname(), 2**22 + 1  # no process has this id
WAYS_OUT = "pic up --steal-locks", "pic:lockTimeout", "pulumi cancel --stack prod"
CREATED = one_step("create", urn(A))
# pic does not reach the locks in such a backend.
ELSEWHERE = "azblob://states"


def mask_this_run() -> dict[str, str]:
    """Return the patterns for this machine and process. A copy of the process has another id."""
    return {re.escape(f"me@{HERE}"): "me@<here>", rf"\b({os.getpid()}|{ENDED})\b(?!-)": "<pid>"}


def owner(host: str, pid: int) -> tuple[object, ...]:
    return f"me@{host}", pid, "2100-01-01 00:00:00 UTC"


@pytest.fixture
def runtime(tmp_path: Path) -> Path:
    """Provide the private folder, with a record of a process that has ended."""
    return record_ended(tmp_path, ELSEWHERE, "2100-01-01")


def record_ended(tmp_path: Path, url: str, day: str) -> Path:
    """Write a record of a process that has ended: it may have made a lock on a day."""
    machine = processes.identify_machine()
    assert machine is not None
    moment = datetime.fromisoformat(f"{day}T00:00:00Z").timestamp()
    fields = {
        "boot": machine.boot,
        "namespace": machine.namespace,
        "host": HERE,
        "pid": ENDED,
        "start": 1,
        "since": moment,
        "until": moment + 1,
    }
    folder = private_folder.prepare(tmp_path / "pic")
    (folder / "runs").mkdir(exist_ok=True)
    (folder / "runs" / f"{stores.make_stack_key(url, 'prod')}-a.json").write_text(
        json.dumps(fields)
    )
    return folder


def engine_of(cli: FakeCli, runtime: Path, url: str = ELSEWHERE) -> Engine:
    return replace(make_engine(cli, {"PULUMI_BACKEND_URL": url}), runtime_folder=runtime)


@pytest.mark.linux
def test_a_lock_of_a_live_or_unknown_run_is_an_error(runtime: Path) -> None:
    here, pid = HERE, os.getpid()
    cli = FakeCli(
        locked((here, ENDED), (here, pid)), locked(("far", ENDED)), locked((here, 7)), locked()
    )

    errors = [error_of(lambda: engine_of(cli, runtime).up(empty_program)) for _ in range(4)]

    assert {kind for kind, _ in errors} == {LockedError}
    two, far, unknown, unnamed = (message for _, message in errors)
    assert says(two, *owner(here, ENDED), pid, *WAYS_OUT, varying=mask_this_run())
    assert says(far, *owner("far", ENDED), *WAYS_OUT, varying=mask_this_run())
    assert says(unknown, *owner(here, 7), *WAYS_OUT, varying=mask_this_run())
    assert says(unnamed, *WAYS_OUT)


@pytest.mark.linux
def test_only_a_lock_whose_run_pic_sees_is_called_live(tmp_path: Path) -> None:
    runtime = record_ended(tmp_path, ELSEWHERE, "2100-01-01")
    (path,) = (runtime / "runs").iterdir()
    alive = {"pid": os.getpid(), "start": processes.read_start_ticks(os.getpid())}
    path.write_text(json.dumps(json.loads(path.read_text()) | alive))
    cli = FakeCli(locked((HERE, os.getpid())))

    kind, message = error_of(lambda: engine_of(cli, runtime).up(empty_program))

    assert (kind, "--steal-locks" in message) == (LockedError, False)
    assert says(message, "prod", *owner(HERE, os.getpid()), varying=mask_this_run())


@pytest.mark.linux
def test_where_pic_reaches_no_locks_all_must_be_dead_and_the_cli_removes_them(
    runtime: Path,
) -> None:
    cli = FakeCli(locked((HERE, ENDED)), CliAnswer(), CREATED)

    assert engine_of(cli, runtime).up(empty_program).steps == {"create": [urn(A)]}
    assert cli.command_lines == [UP, "cancel --yes --stack prod", UP]


@pytest.mark.linux
def test_dead_locks_are_removed_only_once(runtime: Path) -> None:
    cli = FakeCli(locked((HERE, ENDED)), CliAnswer(), locked((HERE, ENDED)))
    stuck = FakeCli(locked((HERE, ENDED)), CliAnswer(err="error: no access", code=255))

    kind, message = error_of(lambda: engine_of(cli, runtime).up(empty_program))

    assert issubclass(kind, LockedError)
    assert says(message, *owner(HERE, ENDED), *WAYS_OUT, varying=mask_this_run())
    assert error_of(lambda: engine_of(stuck, runtime).up(empty_program)) == (
        EngineError,
        "no access",
    )


@pytest.mark.linux
def test_only_the_dead_lock_goes_where_pic_reaches_the_locks(tmp_path: Path) -> None:
    url = f"file://{tmp_path}"
    runtime = record_ended(tmp_path, url, "2100-01-01")
    folder = tmp_path / ".pulumi/locks/organization/pic/prod"
    folder.mkdir(parents=True)
    for pid in (ENDED, 7):
        lock = {"pid": pid, "username": "me", "hostname": HERE, "timestamp": "2100-01-01T00:00:00Z"}
        (folder / f"{pid}.json").write_text(json.dumps(lock))
    cli = FakeCli(locked((HERE, ENDED), (HERE, 7)), locked((HERE, 7)))

    kind, message = error_of(lambda: engine_of(cli, runtime, url).up(empty_program))

    assert kind is LockedError
    assert says(message, *owner(HERE, 7), *WAYS_OUT, varying=mask_this_run())
    assert [path.name for path in folder.iterdir()] == ["7.json"]
    assert cli.command_lines == [UP, UP]


@pytest.mark.linux
def test_an_abandoned_lock_of_an_unknown_run_is_removed_only_with_an_age_limit(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    runtime = record_ended(tmp_path, ELSEWHERE, "2000-01-01")
    old = locked(("far", 7), (HERE, ENDED), since="2000-01-01")
    stealing, cli = FakeCli(old, CliAnswer(), CREATED), FakeCli(old)
    young = FakeCli(locked(("far", 7)))

    assert issubclass(error_of(lambda: engine_of(cli, runtime).up(empty_program))[0], LockedError)
    logs.configure(None, logs.INFO)
    thief = replace(engine_of(stealing, runtime), steal_after=timedelta(minutes=30))

    assert thief.up(empty_program).steps == {"create": [urn(A)]}
    assert stealing.command_lines == [UP, "cancel --yes --stack prod", UP]
    assert says(capsys.readouterr().err, "me@far", 7, "2000-01-01 00:00:00 UTC")
    waiting = replace(engine_of(young, runtime), steal_after=timedelta(minutes=30))
    kind, message = error_of(lambda: waiting.up(empty_program))
    assert kind is LockedError
    assert says(message, *owner("far", 7), *WAYS_OUT)


@pytest.mark.parametrize(("code", "left"), [(0, 0), (255, 1)])
@pytest.mark.linux
def test_a_record_goes_with_a_run_that_succeeds(tmp_path: Path, code: int, left: int) -> None:
    cli = FakeCli(CliAnswer(code=code))
    folder = private_folder.prepare(tmp_path / "pic")

    with contextlib.suppress(EngineError):
        engine_of(cli, folder).up(empty_program)

    assert len(list((folder / "runs").iterdir())) == left
    assert Path(cli.environment["PIC_RUN_RECORD"]).parent == folder / "runs"


def test_a_preview_has_no_record(tmp_path: Path) -> None:
    cli = FakeCli(one_step("create", urn(A)))

    with contextlib.suppress(EngineError):
        engine_of(cli, tmp_path / "pic").preview(empty_program)

    assert ("PIC_RUN_RECORD" in cli.environment, (tmp_path / "pic").exists()) == (False, False)


def test_an_interrupted_run_is_reported_as_interrupted_however_the_engine_ended() -> None:
    cli = FakeCli(
        CliAnswer(
            step_event("create", urn(A)) + "\n" + failure_event(A), code=255, interrupted=True
        ),
        CliAnswer(code=-2, interrupted=True),
        CliAnswer("{}", interrupted=True),
    )

    errors = [
        error_of(action)
        for action in (
            lambda: make_engine(cli).up(empty_program),
            *[make_engine(cli).read_outputs] * 2,
        )
    ]

    assert [kind for kind, _ in errors] == [InterruptedRunError] * 3
    assert says([message for _, message in errors])


@pytest.mark.parametrize(
    ("code", "complaint", "is_saved"),
    [
        (0, "", True),
        (255, "", True),
        (255, "warning: a new version is available\nerror: update canceled", True),
        (255, "error: writing snapshot: the bucket does not answer", False),
        (2, "panic: runtime error", False),
        (128 + signal.SIGTERM, "", False),
        (128 + signal.SIGKILL, "", False),
    ],
)
def test_an_interrupted_run_is_called_saved_only_if_the_engine_has_saved(code, complaint, is_saved):
    cli = FakeCli(CliAnswer("", complaint, code=code, interrupted=True))

    kind, message = error_of(lambda: make_engine(cli).up(empty_program))

    assert (kind, "saved what was done" in message) == (InterruptedRunError, is_saved)


HOLD = """
import sys, fcntl
file = open(sys.argv[1], "w")
fcntl.flock(file, fcntl.LOCK_EX)
print(sys.argv[2], end="", file=file, flush=True)
print("held", flush=True)
sys.stdin.read()
"""


def locking_engine(folder: Path, environment: Mapping[str, str] | None = None) -> Engine:
    return replace(make_engine(FakeCli(), environment), runtime_folder=folder / "pic")


def test_only_one_of_two_runs_on_one_host_gets_the_stack(tmp_path: Path) -> None:
    ours = locking_engine(tmp_path)
    with ours.hold_local_lock():
        [file] = (tmp_path / "pic").iterdir()
        assert file.read_text() == f"{os.getpid()}\n"
        assert file.stat().st_mode & 0o777 == 0o600
    assert says(refused_by_another(ours, file, "4711"), 4711, "prod")
    assert says(refused_by_another(ours, file, ""), "prod")
    with ours.hold_local_lock():
        assert file.read_text() == f"{os.getpid()}\n"


def refused_by_another(ours: Engine, file: Path, pid: str) -> str:
    """Let another process lock the file, and return the error."""
    command = [sys.executable, "-I", "-S", "-c", HOLD, str(file), pid]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()
        kind, message = error_of(ours.hold_local_lock().__enter__)
        process.communicate()
    assert kind is LockedError
    return message


def test_two_checkouts_of_one_stack_have_one_lock(tmp_path: Path) -> None:
    """The CLI gets its backend from the environment or from the project file."""
    url = f"file://{tmp_path}/state"
    (tmp_path / "Pulumi.yaml").write_text(f"name: pic\nbackend: {{url: '{url}/'}}\n")
    one = locking_engine(tmp_path, {"PULUMI_BACKEND_URL": url})
    other = replace(locking_engine(tmp_path), root=tmp_path, stack="organization/pic/prod")

    with one.hold_local_lock():
        assert error_of(other.hold_local_lock().__enter__)[0] is LockedError


def test_other_stacks_and_backends_can_be_deployed_at_the_same_time(tmp_path: Path) -> None:
    others = [
        replace(locking_engine(tmp_path), stack="dev"),
        locking_engine(tmp_path, {"PULUMI_BACKEND_URL": "file:///elsewhere"}),
    ]

    with (
        locking_engine(tmp_path).hold_local_lock(),
        others[0].hold_local_lock(),
        others[1].hold_local_lock(),
    ):
        assert len(list((tmp_path / "pic").iterdir())) == 3
