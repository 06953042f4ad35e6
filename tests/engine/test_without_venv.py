"""Tests that the verbs need no Python environment in the project."""

import json

import pytest


@pytest.mark.weekly
def test_no_pass_builds_a_venv(stage):
    # The stage runs pic from its .venv, so the project names another one, which is not there.
    project, venv = stage.workspace.path / "Pulumi.yaml", stage.workspace.path / "absent"
    text = project.read_text().replace("virtualenv: .venv", f"virtualenv: {venv.name}")
    project.unlink()
    project.write_text(text)

    def run(*words):
        ran = stage.pic(*words, PIP_NO_INDEX="1")
        assert not venv.exists(), ran
        return ran

    stage.ingress("web", "www")
    assert run("up").code == 0
    stage.cluster.delete("PangolinResource", stage.name, stage.object("www")["metadata"]["name"])
    assert [it["kind"] for it in json.loads(run("drift", "--output", "json").out)["drift"]] == [
        "missing"
    ]
    assert run("preview").code == 0

    repaired = run("up")

    assert (repaired.code, repaired.changed) == (0, {"create": 1}), repaired
    assert list(stage.identities()) == [stage.host("www")]
    digest = run("destroy").err.rpartition("--acknowledge ")[2].split()[0]
    assert run("destroy", "--acknowledge", digest).code == 0
