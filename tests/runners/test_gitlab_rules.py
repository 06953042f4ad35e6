"""Checks which jobs the rules of GitLab's pipelines choose."""

from pic.cli.project_files import pipeline_files, single_workflows
from pic.core import origin
from pic.settings.parse import parse
from tests.runners.gitlab_ci_local import MERGE_REQUEST, WEB, GitLabCiLocal, scheduled
from tests.runners.project import BRANCH, MAIN, Project
from tests.runners.source import URL
from tests.support.api import ingress

FORK = MERGE_REQUEST | {"CI_MERGE_REQUEST_SOURCE_PROJECT_ID": "2"}
APPROVAL = WEB | {"PIC_ACKNOWLEDGE": "0123456789abcdef"}
# The branch and the variables of a pipeline, and its verbs: with --only, and in the full pipeline.
STARTS = {
    "merge request": (BRANCH, MERGE_REQUEST, "diff", "diff"),
    "fork": (BRANCH, FORK, "", ""),
    "push to a branch": (BRANCH, {"CI_PIPELINE_SOURCE": "push"}, "", ""),
    "schedule": (MAIN, scheduled("pic up"), "up", "up"),
    "two jobs": (MAIN, scheduled("pic snapshot, comment"), "comment", "snapshot comment"),
    "older GitLab": (MAIN, scheduled("") | {"PIC_JOB": "drift"}, "", "drift"),
    "another schedule": (MAIN, scheduled("clean up"), "", ""),
    "schedule of a branch": (BRANCH, scheduled("pic up comment snapshot drift"), "", ""),
    "by hand": (MAIN, WEB, "up", ""),
    "approval": (MAIN, APPROVAL, "up", "up"),
    "approval on a branch": (BRANCH, APPROVAL, "", ""),
}


def test_each_start_gets_its_jobs_and_no_others(machine, source, monkeypatch):
    monkeypatch.setattr(origin, "find_origin", lambda: origin.Origin("git", URL, source.commit))
    project = Project(machine)
    settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic"}, {})
    list(pipeline_files.write(project.folder, "full", "gitlab"))
    list(single_workflows.write_review(project.folder, "single", "gitlab"))
    list(single_workflows.write_schedule(project.folder, "single", "gitlab", settings, {}))
    project.commit()
    project.open_pull_request()
    project.commit({"deploy/wiki.json": ingress("wiki", "wiki.example.com")})
    runner = GitLabCiLocal(project, source)

    chosen = {name: runner.jobs(*start[:2]) for name, start in STARTS.items()}

    assert chosen == {
        name: jobs("single", single) | jobs("full", full)
        for name, (_, _, single, full) in STARTS.items()
    }


def jobs(stack, verbs):
    return {f"pic-{verb}-{stack}" for verb in verbs.split()}
