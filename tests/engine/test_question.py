"""Tests that `pic up` asks about the plan that it deploys, where only the state knows a host."""

import os
import pty
import subprocess

import pytest

from tests.engine.stage import SECONDS


def up_at_terminal(stage, typed):
    """Run `pic up` with these answers; return its exit code and what the terminal shows."""
    project, (ours, theirs) = stage.workspace, pty.openpty()
    with os.fdopen(ours, "r+b", 0) as terminal, os.fdopen(theirs, "r+b", 0) as device:
        terminal.write(typed.encode())
        result = subprocess.run(
            [project.python, "-m", "pic", "up", "--quiet"],
            cwd=project.path,
            env={**project.environment(), "CI": "", "NO_COLOR": "1"},
            stdin=device,
            stdout=subprocess.DEVNULL,
            stderr=device,
            timeout=SECONDS,
            check=False,
        )
        return result.returncode, terminal.read(2**16).decode()


@pytest.mark.weekly
def test_the_question_shows_a_removal_and_a_hold_that_follow_from_the_state(stage):
    stage.settings(ownerReferences=False)
    stage.ingress("web", "www")
    stage.ingress("old", "old")
    stage.ingress("admin", "admin", annotations={"pangolin.ingress.k8s.io/sso": "true"})
    assert stage.pic("up").code == 0
    old, admin = (stage.object(it)["metadata"]["name"] for it in ("old", "admin"))
    stage.cluster.patch("PangolinResource", stage.name, old, {"metadata": {"labels": None}})
    stage.delete_ingress("old", collected=False)
    stage.cluster.delete("PangolinResource", stage.name, admin)
    stage.ingress("admin", "admin")
    for it in stage.cluster.all("ConfigMap", stage.name):
        stage.cluster.delete("ConfigMap", stage.name, it["metadata"]["name"])
    before = stage.objects()

    code, shown = up_at_terminal(stage, "n\nn\n")

    assert (code, stage.objects()) == (1, before), shown
    assert f"- {stage.host('old')}" in shown
    assert f"! {stage.host('admin')}" in shown
    assert f"+ {stage.host('admin')} login" in " ".join(shown.split())

    assert up_at_terminal(stage, "n\ny\n")[0] == 8
    assert stage.host("old") not in stage.identities()
    assert stage.object("admin")["spec"]["httpConfig"]["sso"]
