"""The provider of public hosts on the real engine: no moment with a host open or lost."""

import os
import random
import re
import signal
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api import Fault
from dev.toolchain import Toolchain
from pic.targets.pangolin_api.client.model import Wanted
from tests.engine.public_hosts import Publisher, set_publisher
from tests.support.facts import mentions
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import OTHER, TARGET, wanted
from tests.support.pangolin_server import REAL
from tests.support.waiting import until, until_moment

# `make test-pangolin` runs the large version.
HOSTS = [f"app-{number}.example.com" for number in range(20 if REAL else 8)]


@pytest.fixture
def publisher(tools: Toolchain) -> Iterator[Publisher]:
    with set_publisher(tools) as publisher:
        yield publisher


def hosts(names: Sequence[str] = HOSTS, **fields: object) -> list[Wanted]:
    return [wanted(host, **fields) for host in names]


def deploy(publisher: Publisher, change: Sequence[Wanted], **ids: str) -> None:
    """Deploy hosts, and check that Pangolin has these and no others."""
    publisher.declare(change, ids)
    done = publisher.up()
    assert done.code == 0, done.printed
    expected = {want.host: "login" if want.sso else "open" for want in change}
    assert {host: publisher.server.reach(host) for host in publisher.ids()} == expected


@pytest.mark.weekly
def test_the_life_of_many_hosts_has_no_moment_that_is_open_or_lost(publisher: Publisher) -> None:
    server, kept, moved, opened = publisher.server, HOSTS[:2], HOSTS[2::2], HOSTS[3::2]
    imported = Caller(server).create("app-0")
    deploy(publisher, hosts(), **{HOSTS[0]: str(imported)})
    assert publisher.ids()[HOSTS[0]] == imported

    server.log.clear()
    paths = (TARGET, replace(OTHER, path="/api", match="prefix"))
    changed = hosts(moved, targets=(OTHER,)) + hosts(opened, sso=False, targets=paths)
    deploy(publisher, hosts(kept) + changed)
    asked = {int(it) for entry in server.log for it in re.findall(r"resource/(\d+)", str(entry))}
    assert asked == {publisher.ids()[host] for host in moved + opened}

    _what_the_dashboard_changed_or_deleted_comes_back(publisher)

    deploy(publisher, hosts(opened))
    assert server.most_at_once <= 4


def _what_the_dashboard_changed_or_deleted_comes_back(publisher: Publisher) -> None:
    server, ids, edit = publisher.server, publisher.ids(), Caller(publisher.server)
    declared = publisher.declared
    publisher.before, publisher.declared = {}, {}  # what the dashboard does is no violation
    edit("DELETE", f"/resource/{ids[HOSTS[0]]}")
    edit("POST", f"/resource/{ids[HOSTS[1]]}", {"sso": False, "stickySession": True})

    # This program has no plan, to which the refresh of a deployment would leave the edit.
    publisher.project.pulumi("refresh", "--yes", "--skip-preview")
    assert publisher.up().code == 0

    assert [server.reach(host) for host in HOSTS[:2]] == ["login"] * 2
    assert server.store.resources[ids[HOSTS[1]]]["stickySession"], "pic does not own this field"
    assert publisher.ids().keys() == ids.keys()
    publisher.declared = declared


def test_the_next_run_finishes_a_failed_create_and_takes_a_failed_update_back(
    publisher: Publisher,
) -> None:
    server, (old, new) = publisher.server, HOSTS[:2]
    deploy(publisher, hosts([old]))
    publisher.declare([wanted(old, sso=False), wanted(new)])
    # The login goes, but Pangolin says that it has not gone.
    path = f"resource/{publisher.ids()[old]}$"
    server.inject(Fault("answer", effect=True, method="POST", path=path, times=99, status=400))
    server.inject(Fault("answer", path="/target$", times=99, status=400, body={"message": "no"}))

    failed = publisher.up("--continue-on-error")

    assert failed.code != 0
    [refusal] = (it for it in failed.complaints if "/target" in it)
    assert mentions(refusal, 400, "[invalid]")
    assert (server.reach(old), server.reach(new)) == ("open", "nothing")
    ids = publisher.ids()
    server.heal()
    del publisher.declared[new]  # it was never served, so the next run cannot lose it
    deploy(publisher, hosts([old, new]))
    assert publisher.ids() == ids


def _plugins(publisher: Publisher) -> list[int]:
    return _running(publisher, "pic.pangolin_api.plugin")


def _engines(publisher: Publisher) -> list[int]:
    return _running(publisher, str(publisher.project.tools.pulumi))


def _running(publisher: Publisher, word: str) -> list[int]:
    def command(pid: int) -> str:
        try:
            return Path(f"/proc/{pid}/cmdline").read_bytes().decode().replace("\0", " ")
        except OSError:
            return ""

    return [pid for pid in publisher.project.processes() if word in command(pid)]


def _kill(pids: Sequence[int]) -> None:
    for pid in pids:
        os.kill(pid, signal.SIGKILL)


VICTIMS = [
    pytest.param((_engines, _plugins), id="engine, plugin"),
    pytest.param((_plugins, _engines), id="plugin, engine"),
]


@pytest.mark.skipif(not REAL, reason="test_killed_public.py covers the simulated Pangolin")
@pytest.mark.parametrize("victims", VICTIMS)
def test_a_run_that_is_killed_is_healed_by_the_next_one(
    publisher: Publisher, victims: Sequence[Callable[[Publisher], Sequence[int]]]
) -> None:
    server, dice = publisher.server, random.Random(15)  # noqa: S311 - no secret
    # First in the middle of creates, then in the middle of updates.
    for change, find in zip((hosts(), hosts(targets=(OTHER,))), victims, strict=True):
        publisher.declare(change)
        server.log.clear()
        moment = dice.randrange(len(HOSTS) // 4, len(HOSTS))
        with publisher.project.start(
            *publisher.project.pulumi_command("up", "--yes", "--skip-preview")
        ) as process:
            until_moment(lambda: len(server.writes) >= moment, "some requests are sent")  # noqa: B023
            _kill(find(publisher))
            process.communicate(timeout=60)
        until(lambda: not publisher.project.processes(), "an orphan ends")
        publisher.project.pulumi("cancel", "--yes", check=False)
        done = publisher.up()
        assert done.code == 0, done.printed
        assert publisher.ids().keys() == set(HOSTS)
        backends = {backend for route in server.routes for backend in route.backends}
        assert backends == {f"http://{it.ip}:{it.port}" for it in change[0].targets}
        assert {server.reach(host) for host in HOSTS} == {"login"}
