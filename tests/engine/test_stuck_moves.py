"""Moves a host whose old object cannot go. The engine hangs if it has put that delete first."""

import json
import subprocess
from contextlib import ExitStack, contextmanager

import pytest

from pic.model.operators import FINALIZER
from tests.engine.component_project import open_project
from tests.engine.policies import undeletable
from tests.engine.stage import SECONDS, open_stage
from tests.engine.watcher import WELL, watching

pytestmark = pytest.mark.weekly

UP = "up", "--yes", "--skip-preview", "--continue-on-error"


def pulumi_up(stage, *flags):
    command = stage.workspace.pulumi_command(*UP, *flags)
    with stage.workspace.start(*command, stderr=subprocess.STDOUT) as process:
        printed, _ = process.communicate(timeout=SECONDS)
    return process.returncode, printed


def pic_up(stage):
    run = stage.pic("up")
    return run.code, run.out + run.err


def one_watched_run(stage):
    with watching(stage, "--no-leader-elect") as watcher:
        watcher.wait_for_runs(1)
        failures = watcher.outcomes.keys() - WELL
        watcher.terminate()
    return len(failures), "\n".join(watcher.lines)


@contextmanager
def way(name, plane, tools):
    """Yield a stage with a second namespace, and a function that deploys it."""
    with ExitStack() as stack:
        if name == "component":
            project = stack.enter_context(open_project(plane, tools))
            stage = project.stage
            stage.cluster.apply("Namespace", "", other := f"{stage.name}-1")
            stage.cluster.apply("Service", other, "app", spec={"ports": [{"port": 80}]})
            project.write(f"expose(namespaces={[stage.name, other]}, max_moves=1)")
        else:
            stage = stack.enter_context(open_stage(plane, tools))
            other = stage.add_namespace()
            stage.settings(maxMoves=1)
        run = {"pic up": pic_up, "watcher": one_watched_run}.get(name, pulumi_up)
        yield stage, other, lambda: run(stage)


def move(stage, other):
    stage.ingress("web", "www", namespace=other)
    stage.ingress("web", "www", class_name="nginx")
    stage.ingress("new", "new", namespace=other)


def hosts(stage, namespace=""):
    return {host.partition(".")[0] for host in stage.identities(namespace)}


@pytest.mark.parametrize("name", ["pic up", "component"])
def test_a_denied_delete_fails_the_move_alone_and_the_next_run_finishes_it(name, plane, tools):
    with way(name, plane, tools) as (stage, other, deploy):
        stage.ingress("web", "www")
        assert deploy()[0] == 0
        move(stage, other)

        with undeletable(stage, stage.name):
            code, printed = deploy()

        assert code != 0
        assert stage.host("www") in printed
        assert "keep it" in printed
        assert (hosts(stage), hosts(stage, other)) == ({"www"}, {"new"})
        if name == "pic up":
            review = json.loads(stage.pic("diff", "--output", "json").out)
            assert [it["host"] for it in review["moved"]] == [stage.host("www")], review
            assert "HostConflict" not in json.dumps(review)
        code, printed = deploy()
        assert code == 0, printed
        assert "HostConflict" not in printed
        assert (hosts(stage), hosts(stage, other)) == (set(), {"www", "new"})


@pytest.mark.parametrize("name", ["pulumi up", "watcher"])
def test_a_finalizer_is_named_and_the_move_ends_without_a_second_object(name, plane, tools):
    with way(name, plane, tools) as (stage, other, deploy):
        stage.ingress("web", "www")
        assert deploy()[0] == 0
        old = "PangolinResource", stage.name, stage.object("www")["metadata"]["name"]
        stage.cluster.patch(*old, {"metadata": {"finalizers": [FINALIZER]}})
        move(stage, other)

        code, printed = deploy()

        waits = [
            line for line in printed.splitlines() if "waiting for " in line and FINALIZER in line
        ]
        assert code != 0
        assert waits, printed
        assert stage.host("www") in waits[0]
        assert "HeldByFinalizer" in printed
        assert (hosts(stage), hosts(stage, other)) == ({"www"}, {"new"})
        stage.cluster.patch(*old, {"metadata": {"finalizers": None}})
        code, printed = deploy()
        assert code == 0, printed
        assert (hosts(stage), hosts(stage, other)) == (set(), {"www", "new"})
