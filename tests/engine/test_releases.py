"""A project and a stack of each release work unedited with today's package, on the real engine."""

import io
import re
import subprocess
import tarfile
from pathlib import Path

import pytest
import yaml

from dev.workspace import ROOT
from tests.engine.stage import Stage

PROJECT = ("Pulumi.yaml", "__main__.py", "plugins")
# The settings of a stage that each release does not know.
RELEASES = {"4dd666e": ("stackId", "registerNamespace", "operatorLimit"), "3025fc0": ()}


def unpack(commit: str, project: Path) -> None:
    """Replace the files of a project by those of a release."""
    command = ["git", "archive", commit, "pic", *PROJECT]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if result.returncode:
        pytest.skip(f"the history of this checkout does not have {commit}")
    for name in ("pic", *PROJECT):
        (project / name).unlink()
    with tarfile.open(fileobj=io.BytesIO(result.stdout)) as archive:
        archive.extractall(project, filter="data")


@pytest.mark.parametrize("commit", RELEASES)
def test_no_object_is_replaced_and_all_can_be_destroyed(stage: Stage, commit: str) -> None:
    project = stage.workspace.path
    unpack(commit, project)
    path = project / "stacks" / f"Pulumi.{stage.name}.yaml"
    content = yaml.safe_load(path.read_text())
    for name in RELEASES[commit]:
        del content["config"][f"pic:{name}"]
    path.write_text(yaml.safe_dump(content))
    stage.ingress("web", "www", annotations={"pangolin.ingress.k8s.io/sso": "true"})
    assert stage.pic("up").code == 0
    uid = stage.object("www")["metadata"]["uid"]
    (project / "pic").rename(project / "released")
    (project / "pic").symlink_to(ROOT / "pic")

    stage.ingress("shop", "shop")
    assert stage.up().code == 0
    stage.ingress("wiki", "wiki")
    assert stage.pic("up").code == 0

    assert (stage.object("www")["metadata"]["uid"], len(stage.objects())) == (uid, 3)
    digest = re.findall(r"--acknowledge ([0-9a-f]+)", stage.pic("destroy").err)[-1]
    assert (stage.pic("destroy", "--acknowledge", digest).code, stage.objects()) == (0, [])
