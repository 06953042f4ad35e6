"""Reads the log of a real watcher, from a new host to an alarm."""

import json

import pytest

from dev.pangolin_api import Pangolin
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS
from tests.engine.watcher import watching
from tests.support.waiting import until

SSO = {"pangolin.ingress.k8s.io/sso": "true"}


def about(watcher, host):
    return [it for it in map(json.loads, watcher.lines) if host in str(it)]


@pytest.mark.weekly
def test_the_log_has_one_record_for_each_event(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        www = stage.host("www")
        stage.settings(maxWeakened=0)
        stage.ingress("web", "www", annotations=SSO)
        stage.ingress("lost", "lost", annotations={"pangolin.ingress.k8s.io/tunnel-name": "none"})

        with watching(stage, "--publish", "--log-format", "json") as watcher:
            watcher.wait_for_runs(1)
            stage.ingress("web", "www")
            watcher.wait_for('"digest"')
            approval = ("acknowledge", about(watcher, www)[-1]["digest"], "--watcher", stage.name)
            until(lambda: stage.pic(*approval).code == 0, "the status offers the digest", SECONDS)
            watcher.wait_for("resource updated")

            pangolin.forbid("updateResource")
            stage.ingress("web", "www", annotations=SSO)
            until(lambda: "ProtectionNotInForce" in str(stage.events()), "an Event", SECONDS)

            assert watcher.samples['pic_protection_alarms{risk="not-in-force"}'] == 1
            assert watcher.terminate() == 0

    assert [it.get("reason", it["msg"]) for it in about(watcher, www)] == [
        *("resource created", "Held", "resource updated"),
        *("resource failed", "reconcile failed", "protection not in force"),
    ]
    assert [it["reason"] for it in about(watcher, "/lost")] == ["TunnelNotFound"]
    for record in map(json.loads, watcher.lines):
        assert [record["msg"]] == record["msg"].strip().splitlines()
