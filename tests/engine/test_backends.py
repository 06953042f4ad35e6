"""Tests the state backends: a folder, a bucket and a database."""

import json
import os
import signal
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from pic.backend import checkpoint, obstacles, stores
from pic.backend.history import prune
from pic.backend.location import find_backend_url
from pic.planning.explain.past import HostHistory
from pic.report.explain.history import describe_horizon
from pic.settings.stack_file import PROJECT
from tests.engine import servers
from tests.engine.answers import succeeded
from tests.engine.processes import is_engine, is_pic, only
from tests.engine.servers import Backend
from tests.engine.stage import SECONDS, Stage
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

UP = ("up", "--yes", "--skip-preview")


@pytest.fixture
def s3() -> Iterator[Backend]:
    with servers.bucket() as backend:
        yield backend


@pytest.fixture
def postgres() -> Iterator[Backend]:
    with servers.database() as backend:
        yield backend


@pytest.fixture
def file(tmp_path: Path) -> Backend:
    return Backend(f"file://{tmp_path}", {})


@pytest.fixture
def backend(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Backend:
    backend: Backend = request.getfixturevalue(request.param)
    for name, value in backend.credentials.items():
        monkeypatch.setenv(name, value)  # this process reads the bucket or the table
    return backend


@pytest.fixture
def backend_stage(stage: Stage, backend: Backend) -> Stage:
    """Provide the stage with its stack in the backend, and an Ingress with two hosts."""
    extra = {**stage.workspace.extra, **backend.credentials, "PULUMI_BACKEND_URL": backend.url}
    moved = replace(stage, workspace=replace(stage.workspace, extra=extra))
    moved.workspace.pulumi("stack", "init", moved.name, "--no-select")
    moved.ingress("web", "www", "shop")
    return moved


def names(stage: Stage, folder: str) -> list[str]:
    with stores.open_store(stage.workspace.extra["PULUMI_BACKEND_URL"]) as store:
        all_names = store.list_files(f"{folder}/{PROJECT}/{stage.name}")
    return sorted(name for name in all_names if not name.endswith(".attrs"))


def lock_files(stage: Stage) -> list[str]:
    return names(stage, "locks/organization")


def history(stage: Stage) -> list[tuple[str, str]]:
    """Return what `pulumi stack history` lists, newest first: kind and result."""
    updates = json.loads(stage.workspace.pulumi("stack", "history", "--json"))
    return [(update["kind"], update["result"]) for update in updates]


def told(stage: Stage) -> list[tuple[str, str]]:
    """Return the hosts that `pic history` lists, as words, and what it says of them."""
    answer = stage.pic("history", "--output", "json")
    assert (answer.code, answer.err) == (0, "")
    entries = json.loads(answer.out)["history"]
    return sorted((entry["host"].partition(".")[0], entry["what"]) for entry in entries)


def pulumi(stage: Stage) -> Sequence[str]:
    return stage.workspace.pulumi_command(*UP)


def pic(stage: Stage) -> Sequence[str]:
    return (str(stage.workspace.python), "-m", "pic", "up", "--stack", stage.name)


# For each command that holds the lock: who else tries, its exit code, and whose pid it names.
LOSERS = {pic: [(pic, 4, is_pic), (pulumi, 1, is_engine)], pulumi: [(pic, 4, is_engine)]}


@pytest.mark.parametrize(
    ("backend", "holder"),
    [("file", pic), ("s3", pulumi), ("postgres", pulumi)],
    indirect=["backend"],
)
def test_a_backend_keeps_the_state_the_lock_and_the_history(backend_stage, backend, holder):
    the_state_is_read_as_the_engine_exports_it(backend_stage, backend)
    backend_stage.ingress("new", "new")
    a_lock_holds_until_its_run_is_killed(backend_stage, holder)
    the_history_is_pruned(backend_stage, backend)


def the_state_is_read_as_the_engine_exports_it(stage, backend):
    created = ("cluster", stage.host("shop"), stage.host("www"))
    assert stage.up() == succeeded(*(("create", name) for name in created))

    content = checkpoint.read(backend.url, stage.name, backend.credentials) or b""
    exported = json.loads(stage.workspace.pulumi("stack", "export"))
    outputs = json.loads(stage.workspace.pulumi("stack", "output", "--json"))
    assert checkpoint.parse_export(content) == {"deployment": exported["deployment"]}
    assert checkpoint.parse_outputs(content) == obstacles.flatten_outputs({"outputs": outputs})


def a_lock_holds_until_its_run_is_killed(stage, holder):
    # A plain `pulumi up` leaves its record even if it succeeds.
    earlier = set(stage.run_records)
    with stage.workspace.start(*holder(stage)) as killed:
        until(lambda: lock_files(stage), "the lock exists")
        until(lambda: set(stage.run_records) - earlier, "the run is recorded")
        os.kill(pid := only(stage, is_engine), signal.SIGSTOP)
        try:
            for command, code, owner in LOSERS[holder]:
                loser = stage.workspace.run(*command(stage), check=False)
                assert loser.returncode == code, loser.stdout
                assert mentions(loser.stdout, stage.name, only(stage, owner))
                assert "--steal-locks" not in loser.stdout, "pic sees that the run lives"
        finally:
            os.kill(pid, signal.SIGKILL)
        killed.communicate(timeout=SECONDS)
    assert len(lock_files(stage)) == 1

    next_run = stage.pic("up")

    assert (next_run.code, next_run.err, len(stage.objects())) == (0, "", 3)
    assert (lock_files(stage), stage.run_records) == ([], ())


def the_history_is_pruned(stage, backend):
    entries, backups = names(stage, "history"), names(stage, "backups")
    assert len(entries) == 2 * len(backups) >= 4
    assert prune(backend.url, PROJECT, stage.name, len(backups)) == 0

    messages: list[str] = []
    url = find_backend_url(stage.workspace.path, stage.workspace.environment())
    removed = prune(url, PROJECT, stage.name, 1, messages.append)

    assert (removed, messages) == (3 * (len(backups) - 1), [])
    assert (names(stage, "history"), names(stage, "backups")) == (entries[-2:], backups[-1:])
    assert history(stage) == [("update", "succeeded")]
    # Nothing is left of how the first two became what they are, but they are still known.
    assert told(stage) == [(word, "exposed") for word in ("new", "shop", "www")]


def test_a_legacy_backend_is_pruned_and_its_compressed_history_is_named(stage, tmp_path):
    extra = {
        **stage.workspace.extra,
        "PULUMI_BACKEND_URL": f"file://{tmp_path}",
        "PULUMI_DIY_BACKEND_LEGACY_LAYOUT": "1",
        "PULUMI_DIY_BACKEND_IGNORE_DEPRECATION_ERROR": "1",
    }
    zstd = {**extra, "PULUMI_DIY_BACKEND_ZSTD": "1"}
    plain, packed = (
        replace(stage, workspace=replace(stage.workspace, extra=it)) for it in (extra, zstd)
    )
    plain.workspace.pulumi("stack", "init", stage.name, "--no-select")

    for host, run in (("a", packed), ("b", packed), ("c", plain)):
        stage.ingress(host, host)
        answer = run.pic("up", "--config", "keepHistory=2")
        assert (answer.code, answer.err) == (0, "")

    assert len(history(plain)) == 2
    said = plain.pic("history").out
    past = HostHistory(deployments=1, since=plain.query("history")["since"], older=1)
    assert describe_horizon(past) in " ".join(said.split())
