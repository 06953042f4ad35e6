"""Tests targeted passes of the real engine, and what goes wrong in them."""

import json
import re
from pathlib import Path

import pytest

from dev.controlplane.faults import PLUGIN, Answer, Request, forward, status
from dev.controlplane.proxy import Proxy
from pic.engine import scope
from tests.engine.recorder import record
from tests.engine.stage import Stage

NOTHING = "Nothing to do: everything is as it was deployed.\n"
NEW = "^/new(/|$)"
REFUSAL = Answer(422, status(422, "Invalid", "it is invalid"))


@pytest.fixture
def large(strict_stage: Stage) -> Stage:
    """Provide a deployed stack that is just large enough, with the hosts a, b and c on top."""
    stage = strict_stage
    stage.ingress("standing", *(f"standing-{number}" for number in range(scope.FEW)))
    for word in "abc":
        stage.ingress(word, word)
    assert stage.pic("up").code == 0
    return stage


def path_of(stage: Stage, word: str) -> str:
    return str(stage.object(word)["spec"]["targets"][0].get("path", "/"))


def test_the_next_pass_finishes_one_that_failed_half_way(
    large: Stage, proxy: Proxy, tmp_path: Path
) -> None:
    recorder, path = record(tmp_path, large.workspace.tools)
    refused = tuple(large.object(word)["metadata"]["name"] for word in "bc")
    bystander = large.object("standing-0")["metadata"]["name"]
    report = tmp_path / "report.json"

    def rule(request: Request) -> Answer | None:
        if request.agent != PLUGIN or request.method == "GET" or not request.path.endswith(refused):
            return None
        large.cluster.patch("PangolinResource", large.name, bystander, {"spec": {"enabled": False}})
        return REFUSAL

    large.ingress("a", "a", paths=["/new"])
    large.ingress("b", "b", paths=["/new"])
    large.ingress("c", "c", class_name="nginx")
    proxy.rule = rule

    assert large.pic("up", "--report", str(report), PATH=path).code == 6

    assert recorder.targets == list(map(large.host, "abc"))
    reported = json.loads(report.read_text())
    assert reported["changed"] == {"update": 1}
    assert sorted((it["host"], it["class"]) for it in reported["failures"]) == [
        (large.host(word), "invalid") for word in "bc"
    ]
    assert (path_of(large, "a"), path_of(large, "b")) == (NEW, "/")

    assert "initErrors" in large.state_file.read_text()
    # The outputs have the digest of the whole plan by now, as if the pass had succeeded.
    proxy.rule = forward
    recorder.steps()
    assert large.pic("up", PATH=path).code == 0

    assert recorder.targets == [], "an unfinished update takes a full pass"
    assert (path_of(large, "b"), large.object("standing-0")["spec"]["enabled"]) == (NEW, True)
    assert large.remembered == sorted(large.identities())
    assert large.host("c") not in large.remembered
    assert large.pic("up").out == NOTHING


def test_a_pass_without_targets_keeps_every_host_and_a_burst_gets_a_full_one(
    large: Stage, proxy: Proxy, tmp_path: Path
) -> None:
    recorder, path = record(tmp_path, large.workspace.tools)
    before = large.identities()
    # A new warning changes the outputs of the stack, and no resource.
    large.ingress("wild", "*")

    assert large.pic("up", PATH=path).code == 0

    assert "pic:index:Nothing" in (tmp_path / "calls").read_text()
    assert (large.identities(), large.remembered) == (before, sorted(before))

    burst = [f"burst-{number}" for number in range(scope.FEW + 1)]

    def rule(request: Request) -> None:
        if request.agent == PLUGIN and request.method == "PATCH":
            large.ingress("burst", *burst)

    large.ingress("a", "a", paths=["/new"])
    proxy.rule = rule
    assert large.pic("up").code == 0
    proxy.rule = forward
    recorder.steps()

    assert large.pic("up", PATH=path).code == 0

    assert (recorder.targets, large.remembered) == ([], sorted([*before, *map(large.host, burst)]))


def test_a_large_destroy_leaves_to_the_engine_what_it_cannot_delete(
    strict_stage: Stage, proxy: Proxy
) -> None:
    stage = strict_stage
    stage.ingress("many", *(f"host-{number}" for number in range(101)))
    assert stage.pic("up").code == 0
    stubborn = stage.object("host-0")["metadata"]["name"]
    [digest] = re.findall(r"--acknowledge (\w+)", stage.pic("destroy").err)

    def rule(request: Request) -> Answer | None:
        is_ours = request.agent != PLUGIN and request.method == "DELETE"
        return REFUSAL if is_ours and request.path.endswith(stubborn) else None

    proxy.rule = rule
    answer = stage.pic("destroy", "--acknowledge", digest)

    assert (answer.code, answer.out.splitlines()[-1]) == (
        0,
        "Done: 1 adopted, 101 deleted, 1 updated.",
    )
    assert (stage.objects(), stage.remembered) == ([], [])
