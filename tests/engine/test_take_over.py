"""Takes over a resource that was made by hand, on the real engine."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Fault, Pangolin
from dev.toolchain import Toolchain
from pic.planning.sources.annotations import PREFIX
from tests.engine.destroying import destroy
from tests.engine.killing import kill_run
from tests.engine.stage import Stage, open_stage
from tests.support.hand_made import HOST, HandMade
from tests.support.pangolin_server import serve


@dataclass
class Scene:
    stage: Stage
    pangolin: Pangolin
    made: HandMade

    def ingress(self, **annotations: str) -> None:
        backend = {"service": {"name": "app", "port": {"number": 80}}}
        paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
        spec: dict[str, Any] = {
            "ingressClassName": "pangolin",
            "rules": [{"host": HOST, "http": {"paths": paths}}],
        }
        written = {PREFIX + name: value for name, value in annotations.items()}
        self.stage.cluster.apply("Ingress", self.stage.name, "web", spec, written)


@pytest.fixture
def scene(plane: ControlPlane, tools: Toolchain) -> Iterator[Scene]:
    with serve() as pangolin, open_stage(plane, tools, PANGOLIN_API_KEY=pangolin.key) as stage:
        place = {"pangolinUrl": pangolin.url, "pangolinOrg": "home", "defaultTunnel": "home"}
        stage.settings(targets=["pangolin-api"], **place)
        yield Scene(stage, pangolin, HandMade.protected(pangolin))


def test_it_keeps_its_id_and_every_protection(scene: Scene) -> None:
    stage, made = scene.stage, scene.made
    before = made.entrance()
    scene.ingress(sso="true")

    diff = stage.query("diff", "--config", f"takeOver={HOST}")
    assert [(it["host"], "takenOver" in it) for it in diff["updated"]] == [(HOST, True)]
    assert made.row().nice_id == made.nice_id

    stage.settings(takeOver=[HOST])
    scene.pangolin.log.clear()
    run = stage.pic("up")
    assert (run.code, made.entrance()) == (0, before), run
    assert made.row().nice_id.startswith("pic-")
    assert [it.ip for it in made.row().targets] == [f"app.{stage.name}.svc.cluster.local"]

    stage.settings(takeOver=[])
    assert stage.pic("up").code == 0
    scene.pangolin.log.clear()
    assert stage.pic("up").code == 0
    # The three lists, and the policy of the host.
    assert (len(scene.pangolin.log), made.entrance()) == (4, before)


def interrupt(scene: Scene, how: str) -> None:
    """End a take-over after its import, and before the resource has the marker."""
    stage, pangolin = scene.stage, scene.pangolin
    scene.ingress(sso="true")
    stage.settings(takeOver=[HOST])
    if how == "refused":
        pangolin.inject(Fault("answer", method="POST", status=403))
        assert stage.pic("up").code == 6
    else:
        pangolin.inject(Fault("hang", method="POST"))
        kill_run(stage, lambda: not pangolin.faults_left, "engine")


@pytest.mark.weekly
def test_the_next_run_finishes_it(scene: Scene) -> None:
    before = scene.made.entrance()
    interrupt(scene, "killed")

    run = scene.stage.pic("up")

    assert (run.code, scene.made.entrance()) == (0, before), run
    assert scene.made.row().name == "Wiki", "it keeps the name from the dashboard"


@pytest.mark.weekly
def test_without_the_setting_it_is_not_finished(scene: Scene) -> None:
    before = scene.made.row(), scene.made.entrance()
    interrupt(scene, "refused")
    scene.stage.settings(takeOver=[])

    run = scene.stage.pic("up")

    assert (run.code, scene.made.row(), scene.made.entrance()) == (0, *before), run
    assert "NoLongerOurs" not in run.err


@pytest.mark.weekly
def test_a_destroy_leaves_what_has_no_marker_yet(scene: Scene) -> None:
    before = scene.made.row(), scene.made.entrance()
    interrupt(scene, "refused")

    run = destroy(scene.stage)

    assert (run.code, scene.made.row(), scene.made.entrance()) == (0, *before), run
