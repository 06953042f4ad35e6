"""A destroy that cannot read a target or cannot delete, on each target, and a damaged state."""

import json
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.pihole import Fault
from dev.toolchain import Toolchain
from pic.core.names import STACK_LABEL
from tests.engine.destroying import destroy, in_state, register
from tests.engine.doctor import not_passed, run_doctor
from tests.engine.published import PublicStage, public_stage
from tests.engine.records import Registry
from tests.engine.stage import Stage

NOTHING = "Nothing to do: everything is as it was deployed.\n"
WRONG = {"PIHOLE_PASSWORD": "wrong", "PANGOLIN_API_KEY": "wrong.key"}


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        yield public


def check_wrong_key_then_up_then_right_key(stage: Stage, target: str) -> None:
    assert stage.pic("up").code == 0
    before = register(stage), stage.state_file.read_text()

    refused = stage.pic("destroy", **WRONG)

    assert (refused.code, refused.err.split()[-2:]) == (5, ["--give-up", target])
    assert (register(stage), stage.state_file.read_text()) == before
    assert stage.pic("up").out == NOTHING
    assert (destroy(stage).code, register(stage), in_state(stage)) == (0, {}, [])


def test_a_wrong_password_of_pihole_deletes_nothing(registry: Registry) -> None:
    registry.register("web", "www")

    check_wrong_key_then_up_then_right_key(registry.stage, "pihole")

    assert (registry.ours, registry.stage.objects()) == ([], [])


def test_a_wrong_key_of_pangolin_deletes_nothing(public: PublicStage) -> None:
    public.stage.ingress("web", "www")

    check_wrong_key_then_up_then_right_key(public.stage, "pangolin-api")

    assert public.resources == {}


def check_failing_destroy(stage: Stage) -> None:
    before = register(stage)

    failed = destroy(stage)

    assert (failed.code, register(stage)) == (6, before), failed
    assert failed.err.endswith("Correct that, and run pic destroy again.\n")
    assert in_state(stage)[0] == "pulumi:pulumi:Stack"


def test_a_record_that_is_not_deleted_keeps_the_register(registry: Registry) -> None:
    stage = registry.stage
    registry.register("web", "www")
    stage.pic("up")
    for method in ("PATCH", "DELETE"):
        registry.pihole.inject(Fault("answer", method=method, path="config", times=1000))

    check_failing_destroy(stage)

    assert (registry.ours, stage.objects()) == (registry.lines("www"), [])
    registry.pihole.heal()
    assert stage.pic("up").out.splitlines()[-1] == "Done: 1 created."
    assert (destroy(stage).code, register(stage), in_state(stage), registry.ours) == (0, {}, [], [])


def test_a_resource_that_is_not_deleted_keeps_the_register(public: PublicStage) -> None:
    stage, pangolin = public.stage, public.pangolin
    stage.ingress("web", "www")
    stage.pic("up")
    pangolin.forbid("deleteResource")

    check_failing_destroy(stage)

    pangolin.allow(pangolin.key, "home")
    assert (destroy(stage).code, register(stage), in_state(stage)) == (0, {}, [])
    assert public.resources == {}


def test_an_object_that_is_not_deleted_stops_no_other_and_keeps_the_register(stage: Stage) -> None:
    stage.ingress("web", "www", "shop")
    stage.pic("up")
    www = ("PangolinResource", stage.name, stage.object("www")["metadata"]["name"])
    stage.cluster.patch(*www, {"metadata": {"labels": {STACK_LABEL: "pic.other"}}})

    check_failing_destroy(stage)

    assert stage.remembered == [*stage.identities()] == [stage.host("www")]
    stage.cluster.patch(*www, {"metadata": {"labels": {STACK_LABEL: stage.label}}})
    assert (destroy(stage).code, register(stage), in_state(stage)) == (0, {}, [])
    assert stage.objects() == []


def test_a_plain_destroy_that_fails_can_be_finished(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.pic("up")
    www = ("PangolinResource", stage.name, stage.object("www")["metadata"]["name"])
    command = ("destroy", "--yes", "--skip-preview", "--run-program", "--refresh=false")
    codes = []

    for label in ("pic.other", stage.label):
        stage.cluster.patch(*www, {"metadata": {"labels": {STACK_LABEL: label}}})
        codes.append(stage.pulumi(*command, PIC_RELEASE="1").code)

    assert (codes, in_state(stage), stage.objects(), register(stage)) == ([1, 0], [], [], {})


def test_a_pihole_that_is_gone_is_given_up(registry: Registry) -> None:
    stage = registry.stage
    registry.register("web", "www")
    stage.pic("up")

    run = destroy(stage, "--give-up", "pihole", **WRONG)

    assert (run.code, register(stage), in_state(stage), stage.objects()) == (0, {}, [], [])
    assert registry.ours == registry.lines("www")


def test_a_pangolin_that_is_gone_is_given_up(plane: ControlPlane, tools: Toolchain) -> None:
    with ExitStack() as later:
        with Pangolin() as pangolin:
            stage = later.enter_context(public_stage(plane, tools, pangolin)).stage
            stage.ingress("web", "www")
            stage.pic("up")

        run = destroy(stage, "--give-up", "pangolin-api")

        assert (run.code, register(stage), in_state(stage)) == (0, {}, [])


def test_a_destroy_without_a_state_deletes_the_register_too(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.pic("up")
    stage.lose_state()

    assert (destroy(stage).code, register(stage), stage.objects()) == (0, {}, [])


def test_a_state_without_its_stack_gets_a_remedy_that_works(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.pic("up")
    stored = json.loads(stage.state_file.read_text())
    del stored["checkpoint"]["latest"]["resources"][0]
    stage.state_file.write_text(json.dumps(stored))
    remedy = f"pulumi state repair --stack {stage.name} --yes"

    runs = [stage.pic(verb) for verb in ("up", "preview", "destroy")]
    [(name, verdict, _)] = not_passed(run_doctor(stage)[1])

    assert {(it.code, remedy in it.err, it.err.count("\n")) for it in runs} == {(5, True, 1)}
    assert (name, verdict) == ("state", "fail")
    stage.workspace.pulumi(*remedy.split()[1:])
    assert stage.pic("up").code == 0
    assert (destroy(stage).code, register(stage), stage.objects()) == (0, {}, [])


def test_a_state_that_is_cut_off_gets_a_remedy_that_works(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.pic("up")
    before = stage.identities()
    stage.state_file.write_text(stage.state_file.read_text()[:2000])
    remedy = f"move .pulumi/stacks/pic/{stage.name}.json out of the backend"

    run, doctor = stage.pic("up"), stage.pic("doctor")

    assert (run.code, remedy in run.err, remedy in doctor.out) == (5, True, True)
    stage.state_file.unlink()
    assert (stage.pic("up").code, stage.identities()) == (0, before)
