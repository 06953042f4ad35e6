"""Runs pic with the real engine while every Python process looks like one on another system."""

import os
import signal
from collections.abc import Iterator
from dataclasses import replace

import pytest

from dev.pihole import PiHole
from tests.engine import processes
from tests.engine.doctor import not_passed, run_doctor
from tests.engine.records import IP
from tests.engine.stage import SECONDS, Stage
from tests.engine.watcher import watching
from tests.support.facts import mentions
from tests.support.systems import System
from tests.support.waiting import until


def on(system: System, stage: Stage) -> Stage:
    extra = {**stage.workspace.extra, **system.variables}
    return replace(stage, workspace=replace(stage.workspace, extra=extra))


@pytest.fixture
def mac(stage: Stage, macos: System) -> Stage:
    return on(macos, stage)


@pytest.fixture
def pihole() -> Iterator[PiHole]:
    with PiHole() as server:
        yield server


@pytest.mark.weekly
def test_on_macos_a_stack_is_deployed_read_and_destroyed(mac: Stage, pihole: PiHole) -> None:
    mac.settings(piholeUrl=pihole.url, piholeTargetIp=IP, targets=["pangolin", "pihole"])
    mac.ingress("web", "www", annotations={"pihole.io/register": "true"})
    password, hosts = {"PIHOLE_PASSWORD": pihole.password}, [mac.host("www")]

    first = mac.pic("up", **password)
    assert (first.code, list(mac.identities()), len(pihole.lines)) == (0, hosts, 1), first.err

    assert not_passed(run_doctor(mac, **password)[1]) == []
    verbs = ("init", "diff", "preview", "drift", "history", "page")
    assert {it: mac.pic(it, **password).code for it in verbs} == dict.fromkeys(verbs, 0)
    assert mac.pic("status", **password).code == 6, "no operator makes the object ready"

    digest = mac.pic("destroy", **password).err.partition("--acknowledge ")[2].split()[0]
    last = mac.pic("destroy", "--acknowledge", digest, **password)
    assert (last.code, mac.identities(), list(pihole.lines)) == (0, {}, []), last.err


@pytest.mark.weekly
def test_on_macos_a_watcher_takes_over_from_a_plain_pulumi_up_and_stops(mac: Stage) -> None:
    mac.ingress("web", "www")
    assert (mac.up().code, list(mac.identities())) == (0, [mac.host("www")])
    lease = f"/apis/coordination.k8s.io/v1/namespaces/{mac.name}/leases/pic-{mac.name}"

    updates = mac.updates
    with watching(mac, "--leader-elect", "--lease-namespace", mac.name) as watcher:
        until(lambda: watcher.outcomes, "the watcher has checked the stack", SECONDS)
        assert mac.updates == updates
        assert watcher.outcomes.keys() == {"unchanged"}
        assert watcher.terminate() == 0

    assert mac.cluster.api.has(lease)


@pytest.mark.weekly
def test_on_macos_no_process_outlives_a_killed_watcher(mac: Stage, macos: System) -> None:
    mac.ingress("web", *(f"h{number}" for number in range(100)))
    # The supervisor of the tests is that of Linux. Its shell stays, so that it ends nothing.
    watch = f"{macos.python} -m pic watch --stack {mac.name} --listen ''"

    with mac.workspace.start(
        "sh", "-c", f"{watch} > watch.log 2>&1 & echo $$ $!; exec sleep 600"
    ) as shell:
        assert shell.stdout
        idle, watcher = map(int, shell.stdout.readline().split())
        until(mac.objects, "the engine is at work", SECONDS)
        # An engine that stands still ends neither itself nor its plugins.
        os.kill(processes.only(mac, processes.is_engine), signal.SIGSTOP)
        os.kill(watcher, signal.SIGKILL)

        until(lambda: {*mac.workspace.processes()} == {shell.pid, idle}, "the run has ended")


def test_on_windows_pulumi_says_that_the_program_needs_wsl(stage: Stage, windows: System) -> None:
    # The language host is a Python program too, and stays one of Linux.
    python = stage.workspace.path / "windows" / "bin" / "python"
    python.parent.mkdir(parents=True)
    python.symlink_to(windows.python)
    (venv := stage.workspace.path / ".venv").unlink()
    venv.symlink_to(python.parents[1])
    # The language host runs pip, which needs these folders on Windows.
    folders = dict.fromkeys(("LOCALAPPDATA", "APPDATA", "ALLUSERSPROFILE"), str(python.parents[1]))

    printed = stage.workspace.pulumi("preview", check=False, **folders)

    assert mentions(printed, "error:", "WSL", "Windows")
    assert "Traceback" not in printed
