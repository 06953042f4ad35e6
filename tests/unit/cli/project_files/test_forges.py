"""Tests the files of `pic init --ci gitea` and `--ci forgejo`, and the folders that hide others."""

import re
from argparse import Namespace
from pathlib import Path

import pytest
import yaml

from pic.cli import renderers
from pic.cli.main import main
from pic.cli.project_files import forges, pipeline_files, single_workflows
from pic.core import origin, wording
from pic.core.origin import Origin
from pic.settings.parse import parse
from tests.support.wording import says

FORGEJO, GITEA, GITHUB = ".forgejo/workflows", ".gitea/workflows", ".github/workflows"


@pytest.fixture(autouse=True)
def installed(tmp_path, monkeypatch):
    found = Origin("git", "https://github.com/acme/pic", "c" * 40)
    monkeypatch.setattr(origin, "find_origin", lambda: found)
    monkeypatch.chdir(tmp_path)


def write(forge, only, stack="prod"):
    if only == "review":
        return list(single_workflows.write_review(Path.cwd(), stack, forge))
    if only == "schedule":
        settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic"}, {})
        home = {"HOME": str(Path.cwd())}
        given = Path.cwd(), stack, forge, settings, home
        return [
            *single_workflows.write_schedule(*given),
            *single_workflows.describe_needed_secrets(*given),
        ]
    return list(pipeline_files.write(Path.cwd(), stack, forge))


def add_workflows(*folders):
    for folder in folders:
        Path(folder).mkdir(parents=True)
        Path(folder, "test.yml").touch()


def workflows():
    return sorted(Path().glob(".*/workflows/pic-*"))


@pytest.mark.parametrize("only", ["review", "schedule", None])
@pytest.mark.parametrize(
    ("forge", "present", "read"),
    [
        ("gitea", [], GITEA),
        ("gitea", [GITHUB], GITHUB),
        ("gitea", [FORGEJO, GITEA, GITHUB], GITEA),
        ("forgejo", [], FORGEJO),
        ("forgejo", [GITHUB], GITHUB),
        ("forgejo", [GITEA, GITHUB], GITEA),
        ("forgejo", [FORGEJO, GITEA], FORGEJO),
    ],
)
def test_the_workflows_go_where_the_forge_reads_and_hide_no_other(forge, present, read, only):
    add_workflows(*present)

    write(forge, only)
    first = workflows()
    write(forge, only)

    assert ({str(it.parent) for it in first}, workflows()) == ({read}, first)


def test_an_empty_folder_does_not_count_because_git_does_not_keep_it():
    Path(GITEA).mkdir(parents=True)
    add_workflows(GITHUB)

    assert forges.find_workflow_folder(Path(), "gitea") == GITHUB
    assert list(forges.describe_workflow_obstacles(Path(), "github")) == []


@pytest.mark.parametrize("forge", forges.LIKE_GITEA)
@pytest.mark.parametrize("only", ["review", "schedule", None])
def test_each_action_has_its_whole_url_or_is_in_the_repository(forge, only):
    write(forge, only)

    files = [*workflows(), *Path().rglob("action.yml")]
    used = re.findall("'uses': '(.*?)'", str([yaml.safe_load(it.read_text()) for it in files]))
    assert {it for it in used if not it.startswith("https://github.com/")} == {
        f"./{it.parent}" for it in files if it.name == "action.yml"
    }
    assert [it for it in used if "acme/pic" in it] == []
    assert used


@pytest.mark.parametrize(
    ("forge", "jobs"),
    [("gitea", ["comment", "drift", "preview", "up"]), ("forgejo", ["drift", "preview", "up"])],
)
def test_the_full_pipeline_has_only_what_can_run_and_reviews_its_own_files(forge, jobs):
    write(forge, None)

    assert [it.stem.removeprefix("pic-") for it in workflows()] == jobs
    preview = yaml.safe_load(Path(f".{forge}/workflows/pic-preview.yml").read_text())
    assert f".{forge}/workflows/pic-*" in preview[True]["pull_request"]["paths"]


def written_jobs():
    """Yield each job's triggers, its permissions, and the verbs of pic that it runs."""
    for path in workflows():
        workflow = yaml.safe_load(path.read_text())
        for job in workflow["jobs"].values():
            verbs = set(re.findall(r"""(?:'verb': '|/pic" )(\w+)""", str(job["steps"])))
            yield workflow[True], job.get("permissions", workflow["permissions"]), verbs


@pytest.mark.parametrize("forge", ["github", *forges.LIKE_GITEA])
@pytest.mark.parametrize("only", ["review", "schedule", None])
def test_exactly_the_jobs_that_post_may_write_to_pull_requests(forge, only):
    write(forge, only)
    write(forge, only, "lab")
    posting_verbs = {"comment", "diff"} if forge in forges.LIKE_GITEA else {"comment"}

    jobs = list(written_jobs())

    assert jobs
    for _, permissions, verbs in jobs:
        assert (permissions.get("pull-requests") == "write") == bool(verbs & posting_verbs)


@pytest.mark.parametrize("forge", ["github", *forges.LIKE_GITEA])
@pytest.mark.parametrize("only", ["review", None])
def test_the_jobs_of_a_pull_request_have_only_the_permissions_that_they_use(forge, only):
    write(forge, only)
    needed = [{"contents": "read", "pull-requests": "write"}]
    if not only:
        if forge == "github":
            needed = [{"contents": "read", "actions": "read"}]
        needed.append({"contents": "read", "id-token": "write"})

    assert [given for events, given, _ in written_jobs() if "pull_request" in events] == needed


@pytest.mark.parametrize("only", ["schedule", None])
def test_a_second_stack_has_its_own_secrets(only):
    write("forgejo", only)

    assert "_LAB" in "".join(write("forgejo", only, "lab"))


def test_the_schedule_names_the_runner_and_the_place_of_the_secrets():
    assert says(write("gitea", "schedule"), "ubuntu-24.04", "in the repository")


def test_no_job_is_added_beside_the_full_pipeline(capsys):
    write("forgejo", None)

    assert main(["init", "--ci=forgejo", "--only=review"], {}) == 2
    assert f"{FORGEJO}/pic-preview.yml" in capsys.readouterr().err


@pytest.mark.parametrize("only", ["review", "schedule", None])
@pytest.mark.parametrize("forge", forges.LIKE_GITEA)
def test_github_warns_of_a_folder_that_hides_its_files(forge, only):
    add_workflows(f".{forge}/workflows")

    warnings = [it for it in write("github", only) if it.startswith("Warning")]

    assert says(warnings, f".{forge}/workflows", f"--ci {forge}")
    assert {str(it.parent) for it in workflows()} == {GITHUB}


@pytest.mark.parametrize("forge", forges.LIKE_GITEA)
def test_a_held_change_is_approved_through_the_schedule(forge):
    write(forge, "schedule")

    renderers.choose(Namespace(verb="diff", stack="prod"), {})

    assert "input acknowledge" in wording.advise_approval("12")
