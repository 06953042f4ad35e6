"""Tests the review and the schedule of a project in a subfolder of its repository."""

import shlex
import subprocess
from pathlib import Path

import pytest
import yaml

from pic.cli.main import main
from pic.cli.project_files import forges, single_workflows
from pic.core import origin
from pic.core.origin import Origin
from pic.settings import project_file
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from tests.support.forge import commit
from tests.support.wording import says

SETTINGS = {"targets": "pangolin-api", "registerNamespace": "pic"}
WORKFLOWS = Path(".github/workflows")


@pytest.fixture(autouse=True)
def top(tmp_path, monkeypatch):
    found = Origin("git", "https://git.example/pic", "c" * 40)
    monkeypatch.setattr(origin, "find_origin", lambda: found)
    monkeypatch.chdir(tmp_path)
    commit(tmp_path)
    return tmp_path


def make_project(folder, stack="prod"):
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "Pulumi.yaml").write_text("name: pic\n")
    StackFile(folder, stack).write_settings(SETTINGS)
    return folder


def write_schedule(project, forge="github"):
    given = project, "prod", forge, parse(SETTINGS, {})[0], {"HOME": str(project)}
    return [
        *single_workflows.write_schedule(*given),
        *single_workflows.describe_needed_secrets(*given),
    ]


def read_workflows():
    return {str(file): file.read_text() for file in Path().rglob("pic-*.yml")}


@pytest.mark.parametrize("forge", forges.ALL)
@pytest.mark.parametrize("folder", ["pic", "-a/my pic/@größe+1.0/__FILES__"])
def test_the_schedule_is_at_the_root_and_runs_in_the_project(top, forge, folder):
    project = make_project(top / folder)

    lines = write_schedule(project, forge)

    ((path, text),) = read_workflows().items()
    if forge == "gitlab":
        job = yaml.safe_load(text)["pic-up-prod"]
        assert yaml.safe_load(Path(".gitlab-ci.yml").read_text()) == {"include": [{"local": path}]}
        assert shlex.split(job["script"][0]) == ["cd", f"./{folder}"]
        assert job["artifacts"]["paths"] == [f"{folder}/pic-summary.md"]
        assert job["artifacts"]["reports"] == {"junit": f"{folder}/pic-refused.xml"}
    else:
        assert path == f".{forge}/workflows/pic-schedule-prod.yml"
        job = yaml.safe_load(text)["jobs"]["up"]
        assert job["defaults"] == {"run": {"working-directory": f"./{folder}"}}
    assert project_file.find_schedule(project, "prod")
    (add,) = (line for line in lines if line.startswith("  git add"))
    subprocess.run(shlex.split(add), cwd=project, check=True)
    assert subprocess.check_output(["git", "ls-files", "--others"]) == b""


def test_a_worktree_is_a_root_of_its_own(top):
    subprocess.run(["git", "worktree", "add", "--quiet", "tree"], check=True)

    write_schedule(make_project(top / "tree/pic"))

    assert list(read_workflows()) == [f"tree/{WORKFLOWS}/pic-schedule-prod.yml"]


def test_the_stages_of_the_root_count_and_its_file_is_kept(top):
    Path(".gitlab-ci.yml").write_text("stages: [build, ship]\n")

    lines = write_schedule(make_project(top / "infra/pic"), "gitlab")

    (text,) = read_workflows().values()
    assert yaml.safe_load(text)["pic-up-prod"]["stage"] == "ship"
    assert Path(".gitlab-ci.yml").read_text() == "stages: [build, ship]\n"
    assert says(lines, "../../.gitlab-ci.yml", "local: pic-schedule-prod.gitlab-ci.yml")


@pytest.mark.parametrize("forge", ["github", "gitlab"])
def test_projects_with_the_same_stack_share_no_file_secret_lock_or_comment(top, forge):
    names = {"home": "prod", "eu/lab": "prod-eu-lab", "eu-lab": "prod-eu-lab-2", "": "prod-root"}
    for folder in (*names, *names):
        project = make_project(top / folder)
        write_schedule(project, forge)
        list(single_workflows.write_review(project, "prod", forge))

    texts = {Path(path).name.partition(".")[0]: text for path, text in read_workflows().items()}
    assert len(texts) == 8
    for folder, name in names.items():
        schedule, review = texts[f"pic-schedule-{name}"], texts[f"pic-review-{name}"]
        assert f"group: pic-up-{name}" in schedule
        assert "schedule --stack=prod " in schedule
        assert f"comment --stack={name}" in review
        assert f'--settings "./{Path(folder, "stacks/Pulumi.prod.yaml")}"' in review
    secret = "KUBECONFIG_WRITE_PROD_EU_LAB " if forge == "github" else "pic-prod-eu-lab-write"
    assert [name for name, text in texts.items() if secret in text] == ["pic-schedule-prod-eu-lab"]
    assert project_file.find_schedule(make_project(top / "by-hand"), "prod") is None


@pytest.mark.parametrize("start", ["", "docs", "infra/pic"])
def test_a_review_finds_the_only_project_from_any_folder(top, start, monkeypatch):
    make_project(top / "infra/pic", "live")
    (top / "docs").mkdir()
    monkeypatch.chdir(top / start)

    assert main(["init", "--ci=github", "--only=review"], {}) == 0

    text = (top / WORKFLOWS / "pic-review-live.yml").read_text()
    assert '--settings "./infra/pic/stacks/Pulumi.live.yaml"' in text


def test_a_review_from_before_the_project_is_kept_with_a_warning(top):
    list(single_workflows.write_review(top, "prod", "github"))
    before = read_workflows()

    lines = list(single_workflows.write_review(make_project(top / "pic"), "prod", "github"))

    assert read_workflows() == before
    assert says(lines, "does not read", f"../{WORKFLOWS}/pic-review-prod.yml")
