"""A destroy that cannot read a target or cannot delete, on each target, and a damaged state."""

import json
from contextlib import ExitStack

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.pihole import Fault
from dev.toolchain import Toolchain
from pic.model.names import STACK_LABEL
from tests.engine.answers import succeeded
from tests.engine.destroying import destroy, in_state, register
from tests.engine.published import public_stage
from tests.engine.records import Registry
from tests.engine.stage import Stage

WRONG = {"PIHOLE_PASSWORD": "wrong", "PANGOLIN_API_KEY": "wrong.key"}


def check_wrong_key(stage: Stage, target: str) -> None:
    before = register(stage), stage.state_file.read_text()

    refused = stage.pic("destroy", **WRONG)

    assert (refused.code, f"--give-up {target}" in refused.err) == (5, True), refused
    assert (register(stage), stage.state_file.read_text()) == before


def check_failing_destroy(stage: Stage) -> None:
    before = register(stage)

    failed = destroy(stage)

    assert (failed.code, before.items() <= register(stage).items()) == (6, True), failed
    assert "pic destroy" in failed.err
    assert in_state(stage)[0] == "pulumi:pulumi:Stack"


@pytest.mark.weekly
def test_a_pihole_that_refuses_keeps_the_register_until_it_is_given_up(registry: Registry) -> None:
    stage = registry.stage
    registry.register("web", "www")
    assert stage.pic("up").code == 0
    check_wrong_key(stage, "pihole")

    for method in ("PATCH", "DELETE"):
        registry.pihole.inject(Fault("answer", method=method, path="config", times=1000))
    check_failing_destroy(stage)
    assert (registry.ours, stage.objects()) == (registry.lines("www"), [])

    registry.pihole.heal()
    assert stage.pic("up").changed == {"create": 1}

    run = destroy(stage, "--give-up", "pihole", **WRONG)
    assert (run.code, register(stage), in_state(stage), stage.objects()) == (0, {}, [], [])
    assert registry.ours == registry.lines("www")


@pytest.mark.weekly
def test_a_pangolin_that_refuses_keeps_the_register_until_it_is_given_up(
    plane: ControlPlane, tools: Toolchain
) -> None:
    with ExitStack() as later:
        with Pangolin() as pangolin:
            stage = later.enter_context(public_stage(plane, tools, pangolin)).stage
            stage.ingress("web", "www")
            assert stage.pic("up").code == 0
            check_wrong_key(stage, "pangolin-api")

            pangolin.forbid("deleteResource")
            check_failing_destroy(stage)

        run = destroy(stage, "--give-up", "pangolin-api")

        assert (run.code, register(stage), in_state(stage)) == (0, {}, [])


def test_an_object_that_is_not_deleted_stops_no_other_and_a_plain_destroy_can_finish(
    stage: Stage,
) -> None:
    stage.ingress("web", "www", "shop")
    stage.pic("up")
    www = ("PangolinResource", stage.name, stage.object("www")["metadata"]["name"])
    plain = ("destroy", "--yes", "--skip-preview")

    without_program = stage.pulumi(*plain)
    assert "You must run with the `--run-program` flag" in without_program.printed
    assert (without_program.code, len(stage.objects())) == (1, 2)

    stage.cluster.patch(*www, {"metadata": {"labels": {STACK_LABEL: "pic.other"}}})
    check_failing_destroy(stage)
    assert stage.remembered == [*stage.identities()] == [stage.host("www")]
    assert stage.pulumi(*plain, "--run-program", "--refresh=false", PIC_RELEASE="1").code == 1

    stage.cluster.patch(*www, {"metadata": {"labels": {STACK_LABEL: stage.label}}})
    finished = stage.pulumi(*plain, "--run-program", PIC_RELEASE="1")
    assert finished == succeeded(("delete", "cluster"), ("delete", stage.host("www")))
    assert (in_state(stage), stage.objects(), register(stage)) == ([], [], {})
    assert [reason for _, reason, _ in stage.events()] == ["Created"] * 2 + ["Deleted"] * 2


@pytest.mark.weekly
def test_a_damaged_state_gets_a_remedy_that_works_and_a_destroy_needs_no_state(
    stage: Stage,
) -> None:
    stage.ingress("web", "www")
    stage.pic("up")

    stored = json.loads(stage.state_file.read_text())
    del stored["checkpoint"]["latest"]["resources"][0]
    stage.state_file.write_text(json.dumps(stored))
    remedy = f"pulumi state repair --stack {stage.name} --yes"
    runs = [stage.pic(verb) for verb in ("up", "preview", "destroy")]
    # The engine's own report on the damage has dozens of lines.
    assert {(it.code, remedy in it.err, it.err.count("\n") < 5) for it in runs} == {(5, True, True)}
    stage.workspace.pulumi(*remedy.split()[1:])
    assert stage.pic("up").code == 0

    stage.state_file.write_text(stage.state_file.read_text()[:2000])
    file = f".pulumi/stacks/pic/{stage.name}.json"
    run = stage.pic("up")
    assert (run.code, file in run.err) == (5, True)
    stage.state_file.unlink()

    assert (destroy(stage).code, register(stage), stage.objects()) == (0, {}, [])
    assert [reason for _, reason, _ in stage.events()] == ["Created", "Deleted"]
