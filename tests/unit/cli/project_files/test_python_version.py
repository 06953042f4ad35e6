"""Tests the Python of a project and of its jobs, for new workflows and for those of 0.11.0."""

import json
from contextlib import chdir

import pytest
import yaml

from dev.harness.workspace import ROOT
from pic.cli.main import main
from pic.cli.project_files import (
    job_checks,
    pipeline_files,
    python_version,
    requirements,
    scaffold,
    single_workflows,
    wheel,
)
from pic.core import origin
from pic.core.origin import DISTRIBUTION, Origin
from pic.core.version import PYTHON
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support.forge import commit
from tests.support.wording import says

STACK = "full-pangolin-api"
RECORDED = json.loads((ROOT / f"tests/releases/025221f2/{STACK}/workflows.json").read_text())
SCHEDULES = {
    "github": f".github/workflows/pic-schedule-{STACK}.yml",
    "gitlab": f"pic-schedule-{STACK}.gitlab-ci.yml",
}
SETTINGS = Settings(register_namespace="pic")


@pytest.fixture(autouse=True)
def top(tmp_path, monkeypatch):
    for module in (origin, requirements, scaffold):
        monkeypatch.setattr(module, "find_origin", lambda: Origin("wheel"))
    monkeypatch.setattr(wheel, "find_file_name", lambda: "pangolin_ingress_controller.whl")
    monkeypatch.setattr(wheel, "pack", lambda: b"wheel")
    monkeypatch.setattr(scaffold.environment_folder, "create", lambda _: ())
    monkeypatch.chdir(tmp_path)
    commit(tmp_path)
    return tmp_path


def write_file(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def list_problems(root):
    return list(map(str, job_checks.list_python_problems(StackFile(root, STACK))))


def test_a_new_project_and_an_earlier_one_get_the_file(top):
    assert "wrote .python-version" in list(scaffold.write(top))
    (top / ".python-version").unlink()

    assert "wrote .python-version" in list(scaffold.write(top))
    assert (top / ".python-version").read_text() == f"{PYTHON}\n"


def test_the_python_of_another_program_is_left_to_it(top):
    (top / "requirements.txt").write_text("flask\n")

    list(scaffold.write(top))

    assert not (top / ".python-version").exists()


@pytest.mark.parametrize(
    "content",
    [b"3.15", b"3.15.1\r\n", b"# for pic\n3.16\n", b"cpython-3.15\n", "3.15\r\n".encode("utf-16")],
)
def test_a_file_with_a_new_enough_python_is_kept_without_a_word(top, content):
    (top / ".python-version").write_bytes(content)

    list(scaffold.write(top))

    assert ((top / ".python-version").read_bytes(), list_problems(top)) == (content, [])


@pytest.mark.parametrize(("content", "fact"), [("3.9.18\n", "3.9"), ("system\n", "no version")])
def test_a_file_with_another_python_stays_and_is_named(top, content, fact):
    (top / ".python-version").write_text(content)

    list(scaffold.write(top))

    assert says(list_problems(top), fact, PYTHON)
    assert (top / ".python-version").read_text() == content


@pytest.mark.parametrize("only", [["--only=schedule"], []], ids=["schedule", "full"])
@pytest.mark.parametrize(
    ("name", "text"), [(".python-version", "3.12\n"), (".gitignore", ".python-version\n")]
)
def test_only_a_job_that_would_read_an_unusable_file_is_refused(top, capsys, only, name, text):
    (top / name).write_text(text)

    # There is no kubeconfig, so a run that goes on to the cluster exits with code 5.
    assert main(["init", "--ci=github", *only], {"HOME": str(top)}) == 2
    assert says(capsys.readouterr().err, ".python-version", "wrote nothing")
    assert main(["init", "--ci=gitlab", *only], {"HOME": str(top)}) == 5


@pytest.mark.parametrize("forge", SCHEDULES)
def test_a_schedule_of_the_last_release_is_named_once_the_project_has_this_pic(top, forge):
    write_file(top / SCHEDULES[forge], RECORDED["files"][SCHEDULES[forge]])
    (top / "requirements.txt").write_text(f"{DISTRIBUTION} @ git+https://git.example/pic@0a\n")
    assert list_problems(top) == []

    (top / "requirements.txt").unlink()
    list(scaffold.write(top, for_job=True))

    assert says(list_problems(top), SCHEDULES[forge], "3.12", f"--ci {forge} --only schedule")


@pytest.mark.parametrize(
    ("path", "line"),
    [
        (".github/actions/pic/action.yml", '  python-version: "3.12"'),
        (".gitlab/pic/templates/pic.yml", "  name: pulumi/pulumi-python-3.12:3.274.1"),
    ],
)
def test_the_copy_of_an_earlier_full_pipeline_is_named(top, path, line):
    write_file(top / path, line)

    list(scaffold.write(top, for_job=True))

    assert says(list_problems(top), path, "3.12", "upgrading#pipelines")


@pytest.mark.parametrize(
    "text",
    [
        "    runs-on: [self-hosted]",
        '    runs-on: ubuntu-24.04\n        with: {python-version: "3.15"}',
        "  image: images.example/tools:3.2 # once python:3.12",
    ],
)
def test_a_workflow_that_its_user_has_given_another_python_is_not_named(text):
    assert python_version.find_outdated_python(text) == ""


@pytest.mark.parametrize("forge", ["github", "gitlab", "gitea"])
def test_new_workflows_are_not_named(top, forge):
    list(scaffold.write(top, for_job=True))
    list(single_workflows.write_schedule(top, STACK, forge, SETTINGS, {}))
    list(pipeline_files.write(top, "other", forge))

    assert list_problems(top) == []


@pytest.mark.parametrize("folder", ["", "infra/my pic"])
def test_a_schedule_reads_the_file_of_its_own_project(top, folder):
    root = top / folder
    root.mkdir(parents=True, exist_ok=True)
    with chdir(root):
        list(scaffold.write(root, for_job=True))
        list(single_workflows.write_schedule(root, STACK, "github", SETTINGS, {}))

    steps = yaml.safe_load((top / SCHEDULES["github"]).read_text())["jobs"]["up"]["steps"]

    (named,) = (step["with"] for step in steps if "setup-python" in step.get("uses", ""))
    assert top / named["python-version-file"] == root / ".python-version"
