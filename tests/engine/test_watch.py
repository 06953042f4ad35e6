"""Tests the resident watcher, with the real engine and a real API server."""

import json
import sys

import pytest

from dev.controlplane.faults import Reset, forward
from dev.controlplane.proxy import proxied
from pic.engine.drive.automation import PARALLEL
from tests.engine.stage import SECONDS, Stage
from tests.engine.watcher import Watcher, watching
from tests.support.facts import mention_each
from tests.support.waiting import until

READY = """\
[+]leader
[+]api
[+]cache Ingress
[+]cache PangolinOrganization
[+]cache PangolinResource
[+]cache PangolinTunnel
[+]cache Service
[+]run
[+]target pangolin
"""
SUCCESS = "pic_last_success_timestamp_seconds"
HEALTHY = {
    'pic_hosts{state="declared",target="pangolin"}': 1.0,
    'pic_hosts{state="held",target="pangolin"}': 0.0,
    'pic_hosts{state="refused",target="pangolin"}': 0.0,
    'pic_runs_total{outcome="changed"}': 1.0,
    "pic_leader": 1.0,
    "pic_removals_refused": 0.0,
}


def until_live(stage: Stage, *words: str) -> None:
    hosts = sorted(map(stage.host, words))
    until(
        lambda: sorted(it["spec"]["name"] for it in stage.objects()) == hosts,
        f"objects for {hosts}",
        SECONDS,
    )


def until_idle(stage: Stage, watcher: Watcher) -> None:
    """Wait for the end of the run that has brought the state up to date."""
    until(lambda: stage.remembered == sorted(stage.identities()), "the state is written", SECONDS)
    written = stage.state_file.stat().st_mtime
    until(lambda: watcher.samples.get(SUCCESS, 0) >= written, "the run has ended", SECONDS)


def test_an_elected_watcher_follows_each_change(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.locks.mkdir(parents=True, exist_ok=True)
    lock = {"pid": 1, "username": "me", "hostname": "lost", "timestamp": "2000-01-01T00:00:00Z"}
    (stage.locks / "one.json").write_text(json.dumps(lock))
    election = ("--leader-elect", "--lease-namespace", stage.name)

    with proxied(stage.plane) as proxy:
        env = {"KUBECONFIG": str(proxy.kubeconfig)}
        with watching(stage, *election, env=env) as watcher:
            the_lock_of_a_lost_pod_is_removed(stage, watcher)
            health_and_metrics_are_served(watcher)
            no_change_is_missed_while_the_watches_are_cut(stage, watcher, proxy)
            an_object_is_repaired_and_later_deleted(stage)
            until_idle(stage, watcher)

            assert watcher.terminate() == 0


def the_lock_of_a_lost_pod_is_removed(stage, watcher):
    until_live(stage, "www")
    until_idle(stage, watcher)

    assert mention_each([it for it in watcher.lines if "me@lost" in it], ["2000-01-01"])
    assert list(stage.locks.iterdir()) == []


def health_and_metrics_are_served(watcher):
    until(lambda: watcher.samples["pic_queue_age_seconds"] == 0.0, "no change waits")

    assert watcher.get("/healthz") == (200, "[+]loop\n")
    assert watcher.get("/readyz") == (200, READY)
    values = watcher.samples
    assert {name: values[name] for name in HEALTHY} == HEALTHY


def no_change_is_missed_while_the_watches_are_cut(stage, watcher, proxy):
    proxy.rule = lambda request: Reset() if request.is_watch else None
    assert proxy.cut_watches() > 0
    stage.ingress("api", "api")
    proxy.rule = forward

    until_live(stage, "www", "api")
    until_idle(stage, watcher)


def an_object_is_repaired_and_later_deleted(stage):
    live = stage.object("api")
    wrong = {"spec": {"enabled": False}}
    stage.cluster.patch("PangolinResource", stage.name, live["metadata"]["name"], wrong)
    until(lambda: stage.object("api")["spec"] == live["spec"], "the object is repaired", SECONDS)

    stage.delete_ingress("api")
    until(lambda: stage.remembered == [stage.host("www")], "the engine has forgotten it", SECONDS)
    until_live(stage, "www")


def test_a_run_that_is_stopped_with_the_watcher_leaves_no_lock(stage: Stage) -> None:
    words = [f"h{at}" for at in range(40)]
    stage.ingress("web", *words)
    locks = stage.workspace.state / ".pulumi" / "locks"

    with watching(stage, "--log-format", "text") as watcher:
        # An engine takes its lock before it handles signals, so the lock is no sign for this.
        until(stage.objects, "the engine is at work", SECONDS)
        assert watcher.terminate() == 0

    assert any(" WARN " in line for line in watcher.lines), "it says that it stops a run"
    assert [*locks.rglob("*.json")] == []
    # The engine forgets objects whose creation was under way when it gave up waiting.
    forgotten = set(stage.identities()) - set(stage.remembered)
    assert set(stage.remembered) <= set(stage.identities())
    assert len(forgotten) <= PARALLEL
    repair = stage.pic("up")
    assert (repair.code, sorted(stage.identities())) == (0, sorted(map(stage.host, words)))


@pytest.mark.weekly
def test_a_running_watcher_imports_nothing_from_its_installation(stage: Stage) -> None:
    prefix = "pangolin.ingress.k8s.io"
    stage.ingress("web", "www", annotations={f"{prefix}/sso": "true"})

    with watching(stage, "--publish", python_flags=("-X", "importtime")) as watcher:
        watcher.wait_for_runs(1)
        pattern = {"path": "/v[0-9]+", "pathType": "ImplementationSpecific"}
        spec = stage.ingress("api", "api", "xn--bcher-kva")["spec"]
        spec["rules"][0]["http"]["paths"][0] |= pattern
        stage.cluster.apply("Ingress", stage.name, "api", spec, {f"{prefix}/path-regex": "true"})
        stage.ingress("web", "www", annotations={"nginx.ingress.kubernetes.io/auth-url": "x"})
        watcher.wait_for("1 change held")
        assert watcher.get("/metrics")[0] == 200
        assert watcher.terminate() == 0

    start = next(index for index, line in enumerate(watcher.lines) if "watching for" in line)
    imports = [line for line in watcher.lines if line.startswith("import time:")]
    later = {
        line.split()[-1].partition(".")[0] for line in imports if line in watcher.lines[start:]
    }
    assert imports
    assert later - sys.stdlib_module_names == set()
