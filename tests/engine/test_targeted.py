"""Tests targeted passes of the real engine, and what goes wrong in them."""

import json
import re

import pytest

from dev.controlplane.faults import PLUGIN, Answer, Request, forward, status
from pic.cluster.events import EVENTS_A_RUN
from pic.engine.outcome.events import describe_counts
from tests.engine.recorder import record
from tests.engine.stage import Stage

pytestmark = pytest.mark.weekly

NEW = "^/new(/|$)"
REFUSAL = Answer(422, status(422, "Invalid", "it is invalid"))


def path_of(stage: Stage, word: str) -> str:
    return str(stage.object(word)["spec"]["targets"][0].get("path", "/"))


def test_a_large_stack_from_its_targeted_passes_to_its_destroy(strict_stage, proxy, tmp_path):
    large = strict_stage
    # Without c, that is one more than a destroy leaves to the engine.
    large.ingress("standing", *(f"standing-{number}" for number in range(EVENTS_A_RUN - 1)))
    for word in "abc":
        large.ingress(word, word)
    assert large.pic("up").code == 0

    the_next_pass_finishes_one_that_failed_half_way(large, proxy, tmp_path)
    a_pass_without_targets_keeps_every_host(large, tmp_path)
    a_destroy_leaves_to_the_engine_what_it_cannot_delete(large, proxy)


def the_next_pass_finishes_one_that_failed_half_way(large, proxy, tmp_path):
    recorder, path = record(tmp_path, large.workspace.tools)
    refused = tuple(large.object(word)["metadata"]["name"] for word in "bc")
    bystander = large.object("standing-0")["metadata"]["name"]

    def rule(request: Request) -> Answer | None:
        if request.agent != PLUGIN or request.method == "GET" or not request.path.endswith(refused):
            return None
        large.cluster.patch("PangolinResource", large.name, bystander, {"spec": {"enabled": False}})
        return REFUSAL

    large.ingress("a", "a", paths=["/new"])
    large.ingress("b", "b", paths=["/new"])
    large.ingress("c", "c", class_name="nginx")
    proxy.rule = rule

    # The variable changes what the CLI displays, and must not change the report.
    run = large.pic("up", PATH=path, PULUMI_OPTION_DIFF="true")
    assert run.code == 6

    assert recorder.targets == list(map(large.host, "abc"))
    assert run.changed == {"update": 1}
    assert sorted((it["host"], it["class"]) for it in run.report["failures"]) == [
        (large.host(word), "invalid") for word in "bc"
    ]
    assert (path_of(large, "a"), path_of(large, "b")) == (NEW, "/")

    stored = json.loads(large.state_file.read_text())["checkpoint"]["latest"]["resources"][0]
    assert stored["outputs"]["hosts"].keys() == large.identities().keys() - {large.host("c")}
    assert "initErrors" in large.state_file.read_text()
    # The outputs have the digest of the whole plan by now, as if the pass had succeeded.
    what_keeps_failing_costs_only_itself(large, proxy, recorder, path)


def what_keeps_failing_costs_only_itself(large, proxy, recorder, path):
    recorder.steps()
    large.ingress("a", "a", paths=["/newer"])
    assert large.pic("up", PATH=path).code == 6

    assert recorder.targets == list(map(large.host, ("a", "b", "c", "standing-0")))
    assert path_of(large, "a") == "^/newer(/|$)"

    proxy.rule = forward
    recorder.steps()
    assert large.pic("up", PATH=path).code == 0

    assert recorder.targets == list(map(large.host, ("b", "c", "standing-0")))
    assert (path_of(large, "b"), large.object("standing-0")["spec"]["enabled"]) == (NEW, True)
    assert large.remembered == sorted(large.identities())
    assert large.host("c") not in large.remembered
    assert large.pic("up").is_idle


def a_pass_without_targets_keeps_every_host(large, tmp_path):
    _, path = record(tmp_path, large.workspace.tools)
    before = large.identities()
    # A new warning changes the outputs of the stack, and no resource.
    large.ingress("wild", "*")

    assert large.pic("up", PATH=path).code == 0

    assert "pic:index:Nothing" in (tmp_path / "calls").read_text()
    assert (large.identities(), large.remembered) == (before, sorted(before))


def a_destroy_leaves_to_the_engine_what_it_cannot_delete(stage, proxy):
    stubborn = stage.object("standing-1")["metadata"]["name"]
    [digest] = re.findall(r"--acknowledge (\w+)", stage.pic("destroy").err)

    def rule(request: Request) -> Answer | None:
        is_ours = request.agent != PLUGIN and request.method == "DELETE"
        return REFUSAL if is_ours and request.path.endswith(stubborn) else None

    proxy.rule = rule
    answer = stage.pic("destroy", "--acknowledge", digest)

    assert answer.code == 0, answer
    assert describe_counts({"delete": 101}) in answer.out
    assert (stage.objects(), stage.remembered) == ([], [])
