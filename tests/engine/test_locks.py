"""Tests with real locks that the lock of a live run stays, and that of a killed run goes."""

import json
import os
import signal
import socket
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import pytest

from tests.engine.processes import is_engine, only
from tests.engine.stage import SECONDS, PicRun, Stage
from tests.support.facts import mentions
from tests.support.installed import require_namespace
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

# It gives a command its own process ids, as a container does, but the host name of this machine.
# Only root may do that without a user namespace.
UNSHARE = ("unshare", "--map-current-user", "--pid", "--fork", "--kill-child", "--mount-proc")


def pic(stage: Stage) -> Sequence[str]:
    return (str(stage.workspace.python), "-m", "pic", "up", "--stack", stage.name)


def pulumi(stage: Stage) -> Sequence[str]:
    return stage.workspace.pulumi_command("up", "--yes", "--skip-preview")


def previewing(stage: Stage) -> Sequence[str]:
    return stage.workspace.pulumi_command("up", "--yes")


def contained(stage: Stage) -> Sequence[str]:
    return (*UNSHARE, *pulumi(stage))


@pytest.fixture
def busy_stage(stage: Stage) -> Stage:
    """Provide a stage whose next run has much to do."""
    stage.ingress("web", *[f"h{number}" for number in range(30)])
    return stage


@contextmanager
def stopped_run(stage: Stage, command: Sequence[str]) -> Iterator[int]:
    """Start a run, stop its CLI once it holds its lock, and let it finish after the block."""
    with stage.workspace.start(*command) as process:
        until(lambda: stage.run_records, "the run is recorded")
        until(lambda: names(stage), "the run holds its lock")
        pid = only(stage, is_engine)
        os.kill(pid, signal.SIGSTOP)
        try:
            yield pid
        finally:
            os.kill(pid, signal.SIGCONT)
        printed, _ = process.communicate(timeout=SECONDS)
    assert process.returncode == 0, printed


def kill_run(stage: Stage, command: Sequence[str]) -> None:
    """Start a run, and kill all its processes at once while it holds its lock."""
    with stage.workspace.start(*command):
        until(lambda: stage.run_records and names(stage), "the run is recorded and has its lock")
        os.kill(only(stage, is_engine), signal.SIGKILL)
    stage.workspace.end()


def names(stage: Stage) -> list[str]:
    return sorted(path.name for path in stage.locks.glob("*.json"))


def locked(stage: Stage, run: PicRun) -> bool:
    return run.code == 4 and mentions(run.err, stage.name, f"@{socket.gethostname()}")


def test_the_lock_of_a_killed_plain_up_goes(busy_stage: Stage) -> None:
    kill_run(busy_stage, previewing(busy_stage))
    assert len(names(busy_stage)) == 1

    run = busy_stage.pic("up")

    assert (run.code, run.err) == (0, "")
    assert (names(busy_stage), busy_stage.run_records) == ([], ())


def test_a_live_lock_of_a_container_with_this_host_name_stays(busy_stage: Stage) -> None:
    require_namespace(*UNSHARE, "true")
    with stopped_run(busy_stage, contained(busy_stage)):
        before = names(busy_stage)
        lock = json.loads((busy_stage.locks / before[0]).read_text())
        assert lock["hostname"] == socket.gethostname()

        assert locked(busy_stage, busy_stage.pic("up"))

        assert names(busy_stage) == before
    assert names(busy_stage) == []


def test_the_lock_of_a_killed_pic_goes_and_one_without_a_record_stays(busy_stage: Stage) -> None:
    kill_run(busy_stage, pic(busy_stage))
    assert len(names(busy_stage)) == 1
    lock = {"pid": 2**22 + 1, "username": "me", "hostname": socket.gethostname()}
    file = busy_stage.locks / "one.json"
    file.write_text(json.dumps({**lock, "timestamp": "2026-01-01T00:00:00Z"}))

    assert locked(busy_stage, busy_stage.pic("up"))
    assert names(busy_stage) == ["one.json"]

    (empty := busy_stage.locks / "empty.json").touch()
    fresh = busy_stage.pic("up", "--steal-locks")
    assert (fresh.code, mentions(fresh.err, "empty.json")) == (4, True)
    os.utime(empty, (0, 0))

    assert busy_stage.pic("up", "--steal-locks").code == 0
    assert (names(busy_stage), busy_stage.run_records) == ([], ())


def test_a_live_lock_stays_after_a_step_of_the_clock(busy_stage: Stage) -> None:
    with stopped_run(busy_stage, pulumi(busy_stage)):
        [name] = names(busy_stage)
        file = busy_stage.locks / name
        lock = json.loads(file.read_text())
        file.write_text(json.dumps({**lock, "timestamp": "2020-01-01T00:00:00Z"}))

        assert locked(busy_stage, busy_stage.pic("up", "--steal-locks"))

        assert names(busy_stage) == [name]
