"""A stack that has resources of its user too, and a variable that was left in the environment."""

from pathlib import Path

import pytest

from pic.engine.program import ONLY_DESTROY
from tests.engine.stage import Stage
from tests.engine.watcher import watching

NAMESPACE = """
import pulumi
import pulumi_kubernetes as k8s

k8s.core.v1.Namespace("database", metadata={"name": f"{pulumi.get_stack()}-database"})
"""
OUTPUT = 'pulumi.export("url", "https://db.example")\n'
NAMED = "has what pic does not declare:\n  kubernetes:core/v1:Namespace database\n"


def rewrite(path: Path, text: str) -> None:
    """Replace a link to the checkout with a file."""
    path.unlink()
    path.write_text(text)


def has_namespace(stage: Stage) -> bool:
    live = stage.cluster.all("Namespace", "")
    wanted = (it for it in live if it["metadata"]["name"] == f"{stage.name}-database")
    return any("deletionTimestamp" not in it["metadata"] for it in wanted)


# pic reads a compressed state as it reads that of a service: through the CLI.
@pytest.mark.parametrize("backend", [{}, {"PULUMI_DIY_BACKEND_GZIP": "true"}])
def test_no_verb_deletes_a_namespace_of_the_user(stage: Stage, backend: dict[str, str]) -> None:
    program = stage.workspace.path / "__main__.py"
    rewrite(program, program.read_text() + NAMESPACE + OUTPUT)
    stage.ingress("web", "www")
    assert stage.up(**backend).code == 0
    exported = stage.workspace.pulumi("stack", "export", check=True, **backend)

    runs = [stage.pic("up", **backend)]
    stage.ingress("web", "www", "shop")
    runs += [stage.pic(verb, **backend) for verb in ("init", "preview", "up", "destroy")]
    with watching(stage, env=backend) as watcher:
        watcher.wait_for("kubernetes:core/v1:Namespace database")

    assert {(run.code, run.out, f"{NAMED}  output url\n" in run.err) for run in runs} == {
        (3, "", True)
    }
    assert stage.workspace.pulumi("stack", "export", check=True, **backend) == exported
    assert stage.up(**backend).hosts("create") == {stage.host("shop")}
    assert has_namespace(stage)


def test_the_verbs_work_again_once_the_namespace_has_left_the_state(stage: Stage) -> None:
    program = stage.workspace.path / "__main__.py"
    rewrite(program, program.read_text() + NAMESPACE)
    stage.ingress("web", "www")
    stage.up()
    urn = f"urn:pulumi:{stage.name}::pic::kubernetes:core/v1:Namespace::database"
    stage.workspace.pulumi("state", "delete", "--yes", urn)
    stage.ingress("web", "www", "shop")

    run = stage.pic("up")

    assert (run.code, run.out.splitlines()[-1]) == (0, "Done: 1 created.")
    assert has_namespace(stage)


def test_a_release_that_was_left_in_the_environment_removes_nothing(stage: Stage) -> None:
    stage.ingress("web", "www")
    stage.pic("up")
    before = stage.objects(), stage.cluster.all("ConfigMap", stage.name), stage.remembered
    plain = ("up", "--yes", "--skip-preview")
    commands = [plain, (*plain, "--continue-on-error"), (*plain, "--target", "**Resource**")]

    answers = [stage.pulumi(*it, PIC_RELEASE="1") for it in (*commands, plain[:2], ("preview",))]

    assert {(it.code, ONLY_DESTROY in it.printed) for it in answers} == {(1, True)}
    assert (stage.objects(), stage.cluster.all("ConfigMap", stage.name), stage.remembered) == before
    stage.ingress("web", "www", "shop")
    assert stage.pic("up", PIC_RELEASE="1").out.splitlines()[-1] == "Done: 1 created."
