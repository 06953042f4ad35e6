"""A stack that has resources of its user too, and a variable that was left in the environment."""

from pathlib import Path

import pytest

from pic.engine.program import ONLY_DESTROY
from tests.engine.stage import Stage
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

NAMESPACE = """
import pulumi
import pulumi_kubernetes as k8s

k8s.core.v1.Namespace("database", metadata={"name": f"{pulumi.get_stack()}-database"})
"""
OUTPUT = 'pulumi.export("url", "https://db.example")\n'
# pic reads a compressed state as it reads that of a service: through the CLI.
COMPRESSED = {"PULUMI_DIY_BACKEND_GZIP": "true"}
NAMED = "kubernetes:core/v1:Namespace database"


def rewrite(path: Path, text: str) -> None:
    """Replace a link to the checkout with a file."""
    path.unlink()
    path.write_text(text)


def has_namespace(stage: Stage) -> bool:
    live = stage.cluster.all("Namespace", "")
    wanted = (it for it in live if it["metadata"]["name"] == f"{stage.name}-database")
    return any("deletionTimestamp" not in it["metadata"] for it in wanted)


def test_no_verb_runs_until_a_namespace_of_the_user_has_left_the_state(stage: Stage) -> None:
    program = stage.workspace.path / "__main__.py"
    rewrite(program, program.read_text() + NAMESPACE + OUTPUT)
    stage.ingress("web", "www")
    assert stage.up().code == 0
    state = stage.state_file.read_bytes()

    runs = [stage.pic(verb) for verb in ("up", "destroy")]

    assert {(run.code, run.out) for run in runs} == {(3, "")}
    assert all(mentions(run.err, NAMED, "url", "pulumi up") for run in runs)
    assert stage.state_file.read_bytes() == state

    program.write_text(program.read_text().removesuffix(OUTPUT))
    stage.ingress("web", "www", "shop")
    assert stage.up(**COMPRESSED).hosts("create") == {stage.host("shop")}
    assert stage.state_file.with_suffix(".json.gz").exists()
    refused = stage.pic("up", **COMPRESSED)
    assert (refused.code, refused.out, NAMED in refused.err) == (3, "", True)

    urn = f"urn:pulumi:{stage.name}::pic::kubernetes:core/v1:Namespace::database"
    stage.workspace.pulumi("state", "delete", "--yes", urn, **COMPRESSED)
    stage.ingress("web", "www", "shop", "new")
    run = stage.pic("up", **COMPRESSED)

    assert (run.code, run.changed) == (0, {"create": 1})
    assert has_namespace(stage)


def test_a_release_that_was_left_in_the_environment_removes_nothing(stage: Stage) -> None:
    stage.ingress("web", "www")
    assert stage.pic("up", PIC_RELEASE="1").changed == {"create": 1}
    before = stage.objects(), stage.cluster.all("ConfigMap", stage.name), stage.remembered
    plain = ("up", "--yes", "--skip-preview")
    commands = [plain, (*plain, "--continue-on-error"), (*plain, "--target", "**Resource**")]

    answers = [stage.pulumi(*it, PIC_RELEASE="1") for it in (*commands, ("preview",))]

    assert {(it.code, ONLY_DESTROY in it.printed) for it in answers} == {(1, True)}
    assert (stage.objects(), stage.cluster.all("ConfigMap", stage.name), stage.remembered) == before
