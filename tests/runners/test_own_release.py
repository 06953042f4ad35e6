"""Runs the job of pic's release workflow that builds the wheel and the chart."""

import os
import shutil

import yaml

from dev.harness.workspace import ROOT
from dev.setup import programs
from tests.runners.act import Act
from tests.runners.project import Project
from tests.support.installed import required

# With the files of the source archive, these are all that the job reads.
OTHER_FOLDERS = (".github", "deploy", "dev/releasing")
OTHER_FILES = ("LICENSE", "dev/__init__.py", "requirements-dev.txt")


def build_release(machine, source, tag):
    """Push a tag of this checkout, and return the files that the job has uploaded."""
    project = Project(machine)
    ignore = shutil.ignore_patterns(".git", "__pycache__")
    shutil.copytree(source.folder, project.folder, ignore=ignore, dirs_exist_ok=True)
    for name in OTHER_FOLDERS:
        shutil.copytree(ROOT / name, project.folder / name, ignore=ignore, dirs_exist_ok=True)
    for name in OTHER_FILES:
        shutil.copy(ROOT / name, project.folder / name)
    project.commit()
    machine.variables["PATH"] += f"{os.pathsep}{required(programs.helm).parent}"
    act = Act(project, source)
    act.job = "build"
    workflow = project.folder / ".github/workflows/release.yml"

    result = act.run("push", {"ref": f"refs/tags/{tag}"}, workflow, "made-up-token", {})

    assert result.code == 0
    return act.artifacts


def test_the_tag_of_a_candidate_builds_a_wheel_and_a_chart_that_name_it(machine, source):
    files = {path.name: path for path in build_release(machine, source, "v1.2.3-rc.1")}

    assert set(files) == {
        "pangolin_ingress_controller-1.2.3rc1-py3-none-any.whl",
        "pangolin_ingress_controller-1.2.3rc1.tar.gz",
        "pic-1.2.3-rc.1.tgz",
        "pic.cdx.json",
    }
    pic = source.install(files["pangolin_ingress_controller-1.2.3rc1-py3-none-any.whl"])
    assert machine.run([pic, "--version"], machine.folder).log.startswith("pic 1.2.3-rc.1+")
    project = Project(machine)
    project.init(pic, "--ci=github", "--only=review")
    (vendored,) = project.folder.glob("vendor/*/*.whl")
    assert source.install(vendored).exists()
    show = [required(programs.helm), "show", "values", files["pic-1.2.3-rc.1.tgz"]]
    values = yaml.safe_load(machine.run(show, machine.folder).log)
    assert values["image"]["repository"] == "ghcr.io/acme/apps"
