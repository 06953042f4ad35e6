"""The watcher with a Pi-hole: it reads Pi-hole itself, and runs only if something differs."""

import re
from urllib.request import urlopen

from dev.pihole import PiHole
from tests.engine.records import Registry
from tests.engine.stage import SECONDS
from tests.engine.watcher import Watcher, watching
from tests.support.waiting import until

PORT = re.compile(r"/metrics on port ([0-9]+)")
RESIDENT = re.compile(r"^process_resident_memory_bytes ([0-9.e+]+)$", re.MULTILINE)
MAX_BYTES = 64 * 1024 * 1024


def sessions(pihole: PiHole) -> int:
    """Return the number of logins so far."""
    return sum((entry.method, entry.path) == ("POST", "/api/auth") for entry in pihole.log)


def until_read(pihole: PiHole, times: int) -> None:
    expected = sessions(pihole) + times
    until(lambda: sessions(pihole) >= expected, f"Pi-hole is read {times} times", SECONDS)


def until_ended(watcher: Watcher, runs: int) -> None:
    """Wait for the end of a number of runs."""
    ends = ("Done:", "Nothing to do")
    until(
        lambda: sum(line.startswith(ends) for line in messages(watcher)) == runs,
        f"{runs} runs have ended: {watcher.lines}",
        SECONDS,
    )


def messages(watcher: Watcher) -> list[str]:
    return [line.removeprefix("pic: ") for line in watcher.lines]


def fetch(watcher: Watcher, path: str) -> str:
    """Return a page of the watcher; a status that is no success raises."""
    [port] = PORT.findall("\n".join(watcher.lines))
    with urlopen(f"http://127.0.0.1:{port}{path}", timeout=SECONDS) as answer:
        return str(answer.read().decode())


def test_the_watcher_stays_small_and_runs_only_if_a_record_or_an_annotation_differs(
    registry: Registry,
) -> None:
    stage, pihole = registry.stage, registry.pihole
    registry.targets("pihole")
    registry.register("web", "www", "shop")
    flags = ("--config", "resyncPeriod=1", "--leader-elect", "--lease-namespace", stage.name)

    with watching(stage, *flags, listen="127.0.0.1:0") as watcher:
        until_ended(watcher, 1)
        assert registry.ours == registry.lines("shop", "www")
        until_read(pihole, 3)
        assert watcher.runs == 1

        pihole.lines = [line for line in pihole.lines if stage.host("www") not in line]
        until(lambda: registry.ours == registry.lines("shop", "www"), "the record is back", SECONDS)
        until_ended(watcher, 2)
        until_read(pihole, 3)
        assert watcher.runs == 2

        bare = {"metadata": {"annotations": {"pihole.io/managed-hosts": None}}}
        stage.cluster.patch("Ingress", stage.name, "web", bare)
        hosts = f"{stage.host('shop')},{stage.host('www')}"
        until(lambda: registry.managed() == {"web": hosts}, "the annotation is back", SECONDS)
        until_ended(watcher, 3)
        until_read(pihole, 3)

        fetch(watcher, "/readyz")
        fetch(watcher, "/healthz")
        [resident] = RESIDENT.findall(fetch(watcher, "/metrics"))
        assert float(resident) < MAX_BYTES
        assert watcher.terminate() == 0

    assert watcher.runs == 3
