"""Runs what `pic init --only review` writes, from the first comment to a failed install."""

from contextlib import nullcontext

import pytest

from pic.forge import offer
from tests.runners.act import Act
from tests.runners.gitlab_ci_local import GitLabCiLocal
from tests.runners.project import OTHER_FILES, SUBFOLDER, Project
from tests.support import forge as forges
from tests.support import gitea
from tests.support.api import ingress
from tests.support.facts import mentions
from tests.support.waiting import until
from tests.support.weekly import weekly

HOST, FILE = "wiki.example.com", "deploy/wiki.json"
PROTECTED, PUBLIC = {FILE: ingress("wiki", HOST, sso="true")}, {FILE: ingress("wiki", HOST)}
BROKEN = {FILE: '{"kind": "Ingress", "apiVersion": ['}
# With the default settings, the review would show this host too.
OTHER_TEAM = {"deploy/other.json": ingress("other", "other.example.com", namespace="other")}
STACK = {
    "config": {
        "pic:targets": "pangolin-api",
        "pic:namespaces": PUBLIC[FILE]["metadata"]["namespace"],
    }
}


def pull_request(machine, pic, forge, subfolder=""):
    project = Project(machine)
    project.commit(PROTECTED)
    if subfolder:
        project.commit({"requirements.txt": OTHER_FILES["requirements.txt"]})
        project.commit({f"{subfolder}/stacks/Pulumi.prod.yaml": STACK})
    project.init(pic, f"--ci={forge}", "--only=review", subfolder=subfolder)
    project.open_pull_request()
    for module in ("venv", "pip", "json"):
        (project.folder / f"{module}.py").write_text("raise SystemExit('code of the branch ran')")
    return project


@pytest.mark.parametrize("installs", ["pic", weekly("all packages")])
def test_on_github_one_comment_follows_the_branch_even_without_pic(
    installs, machine, source, tmp_path
):
    project = pull_request(machine, source.from_git, "github", SUBFOLDER)
    with forges.serving("github", tmp_path) as forge:
        runner = Act(project, source, forge)

        first = project.commit({FILE: ingress("wiki", HOST, "new.example.com", sso="true")})
        with nullcontext() if installs == "pic" else machine.without_packages():
            assert runner.pull_request().code == 0
        (comment,) = forge.comments
        assert offer.is_about_commit(comment["body"], "prod", first)
        assert mentions(comment["body"], "new.example.com")

        second = project.commit(PUBLIC | OTHER_TEAM)
        assert runner.pull_request().code == 0
        (comment,) = forge.comments
        assert offer.is_about_commit(comment["body"], "prod", second)
        assert mentions(comment["body"], HOST, "becomes public")
        assert "other.example.com" not in comment["body"]

        # The job no longer reaches pic's repository.
        machine.variables["GIT_CONFIG_COUNT"] = "0"
        third = project.commit(PROTECTED)
        assert runner.pull_request().code == 1
        (comment,) = forge.comments
        assert offer.is_about_commit(comment["body"], "prod", third)
        assert mentions(comment["body"], "outdated")
        assert HOST not in comment["body"]


def test_on_gitlab_a_schedule_posts_the_report_and_edits_it(machine, source, tmp_path):
    project = pull_request(machine, source.from_wheel, "gitlab", SUBFOLDER)
    with forges.serving("gitlab", tmp_path) as forge:
        runner = GitLabCiLocal(project, source, forge)
        for manifests, code, fact in ((PUBLIC, 0, "becomes public"), (BROKEN, 2, "failed")):
            commit, forge.failed = project.commit(manifests | OTHER_TEAM), bool(code)
            forge.files.clear()

            assert (runner.pull_request().code, runner.comment().code) == (code, 0)

            (comment,) = forge.comments
            assert offer.is_about_commit(comment["body"], "prod", commit)
            assert mentions(comment["body"], fact)
            assert "other.example.com" not in comment["body"]


def push(project, server, branch):
    command = ["git", "push", "--quiet", f"{server.url}/acme/apps", branch]
    variables = {**server.git_environment(), "GIT_ALLOW_PROTOCOL": "http"}
    assert project.machine.run(command, project.folder, variables).code == 0


@pytest.fixture
def server():
    with gitea.serving() as server:
        yield server


def test_on_a_real_gitea_a_failure_and_a_failed_install_replace_the_comment(
    machine, source, server
):
    project = pull_request(machine, source.from_wheel, "github")
    push(project, server, "main")
    until(lambda: not server.api("GET", gitea.REPOSITORY)["empty"], "Gitea sees the first push")
    comments = []

    def review(manifests):
        """Give act the event and the token of Gitea's job, and return the exit code."""
        commit = project.commit(manifests)
        push(project, server, "change")
        if not comments:
            pull = {"base": "main", "head": "change", "title": "Open the wiki"}
            server.api("POST", f"{gitea.REPOSITORY}/pulls", pull)
        job = server.take("review", commit)
        (workflow,) = project.clone("change").glob(".github/workflows/*")
        variables = {"GITHUB_API_URL": job.context["api_url"], "GITEA_ACTIONS": "true"}
        event, token = job.context["event"], job.context["token"]
        result = Act(project, source).run("pull_request", event, workflow, token, variables)
        server.finish(job)
        (comment,) = server.api("GET", f"{gitea.REPOSITORY}/issues/1/comments")
        assert offer.is_about_commit(comment["body"], "prod", commit)
        comments.append(comment["body"])
        return result.code

    codes = [review(PUBLIC), review(BROKEN)]
    (wheel,) = project.folder.glob("vendor/*/*.whl")
    wheel.write_bytes(wheel.read_bytes() + b"another wheel than the workflow names")
    codes.append(review(PUBLIC))

    assert codes == [0, 2, 1]
    reviewed, failed, outdated = comments
    assert mentions(reviewed, HOST, "becomes public")
    assert mentions(failed, "failed", f"{server.url}/acme/apps/actions")
    assert mentions(outdated, "outdated")
