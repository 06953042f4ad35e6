"""The watcher with a Pi-hole: it reads Pi-hole itself, and runs only if something differs."""

from dataclasses import replace

import pytest

from dev.pihole import QUICK, PiHole
from tests.engine.records import Registry, set_registry
from tests.engine.stage import SECONDS
from tests.engine.watcher import watching
from tests.support.waiting import until

MAX_BYTES = 64 * 1024 * 1024


def sessions(pihole: PiHole) -> int:
    """Return the number of logins so far."""
    return sum((entry.method, entry.path) == ("POST", "/api/auth") for entry in pihole.log)


def until_read(pihole: PiHole, times: int) -> None:
    expected = sessions(pihole) + times
    until(lambda: sessions(pihole) >= expected, f"Pi-hole is read {times} times", SECONDS)


@pytest.mark.weekly
def test_the_watcher_stays_small_and_runs_only_if_a_record_or_an_annotation_differs(
    registry: Registry,
) -> None:
    stage, pihole = registry.stage, registry.pihole
    registry.targets("pihole")
    registry.register("web", "www", "shop")
    flags = ("--config", "resyncPeriod=1", "--leader-elect", "--lease-namespace", stage.name)

    with watching(stage, *flags) as watcher:
        watcher.wait_for_runs(1)
        assert registry.ours == registry.lines("shop", "www")
        until_read(pihole, 3)
        assert watcher.runs == 1

        pihole.lines = [line for line in pihole.lines if stage.host("www") not in line]
        until(lambda: registry.ours == registry.lines("shop", "www"), "the record is back", SECONDS)
        watcher.wait_for_runs(2)
        until_read(pihole, 3)
        assert watcher.runs == 2

        bare = {"metadata": {"annotations": {"pihole.io/managed-hosts": None}}}
        stage.cluster.patch("Ingress", stage.name, "web", bare)
        hosts = f"{stage.host('shop')},{stage.host('www')}"
        until(lambda: registry.managed() == {"web": hosts}, "the annotation is back", SECONDS)
        watcher.wait_for_runs(3)
        until_read(pihole, 3)

        assert [watcher.get(path)[0] for path in ("/readyz", "/healthz")] == [200, 200]
        assert watcher.samples["process_resident_memory_bytes"] < MAX_BYTES
        assert watcher.runs == 3
        assert watcher.terminate() == 0


@pytest.mark.weekly
def test_a_slow_login_causes_no_error_and_leaves_no_session(plane, tools):
    def is_published(word):
        status = stage.pic("status", "--watcher", stage.name)
        return status.code == 0 and stage.host(word) in status.out

    with (
        PiHole(pace=replace(QUICK, password=2.0)) as pihole,
        set_registry(plane, tools, pihole, ["pihole"]) as registry,
    ):
        stage = registry.stage
        registry.register("web", "www")
        with watching(stage, "--publish") as watcher:
            watcher.wait_for_runs(1)
            # The run for this edit ends the process that publishes the status of the first.
            registry.register("web", "www", "shop")
            watcher.wait_for_runs(2)
            until(lambda: is_published("shop"), "the status has the record", SECONDS)
            assert watcher.terminate() == 0

        assert [line for line in watcher.lines if "ERROR" in line] == []
        assert (registry.ours, pihole.sessions) == (registry.lines("shop", "www"), 0)
