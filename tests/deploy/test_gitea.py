"""Runs the jobs of the written workflows with the events and tokens of a real Gitea."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.cli import pipeline
from pic.forge import offer
from pic.forge.gitea import NO_ACKNOWLEDGEMENT, NO_SNAPSHOT
from tests.support import gitea
from tests.support.api import ingress
from tests.support.forge import commit
from tests.support.gitea import REPOSITORY, Gitea, Job
from tests.support.waiting import until

pytestmark = pytest.mark.slow


def push(server: Gitea, branch: str) -> str:
    made = commit(Path.cwd(), ".")
    command = ["git", "push", "--quiet", f"{server.url}/acme/apps", f"HEAD:refs/heads/{branch}"]
    subprocess.run(command, env={**os.environ, **server.git_environment()}, check=True)
    return made


def expose(host: str) -> None:
    Path("deploy/web.json").write_text(json.dumps(ingress("web", host)))


def run(server: Gitea, job: Job, out: Path, **inputs: str) -> int:
    given = {"verb": job.context["job"], "stack": "prod", "base": "HEAD^1", "manifests": "deploy"}
    variables = {f"PIC_INPUT_{name.upper()}": it for name, it in (given | inputs).items()}
    environment = server.environment(job, out / "event.json")
    return pipeline.run({**environment, **variables, "PIC_INPUT_OUT": str(out)})


def review(server: Gitea, made: str, out: Path, *, by_artifact: bool) -> None:
    """Take the jobs of one push, of which the job preview fails."""
    jobs = {name: server.take(name, made) for name in ("diff", "preview")}
    assert run(server, jobs["diff"], out, comment="false" if by_artifact else "true") == 0
    if by_artifact:
        server.upload(jobs["diff"], "pic-diff-prod", out / "comment.md")
    (out / "comment.md").unlink()
    server.finish(jobs["diff"])
    server.finish(jobs["preview"], "FAILURE")
    last = server.take("comment", made)
    assert run(server, last, out) == 0
    server.finish(last)


def test_a_review_is_posted_and_then_edited(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for folder in ("deploy", "stacks", ".github/workflows"):
        (tmp_path / "apps" / folder).mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "apps")
    shutil.copy(ROOT / "Pulumi.yaml", ".")
    Path("stacks/Pulumi.prod.yaml").write_text("config: {pic:tunnelNamespace: prod}")
    for name in ("preview", "comment"):
        shutil.copy(ROOT / f"deploy/ci/github/pic-{name}.yml", ".github/workflows")

    with gitea.serving() as server:
        push(server, "main")
        until(lambda: not server.api("GET", REPOSITORY)["empty"], "Gitea sees the first push")
        commits, comments = [], []
        for host in ("first", "second", "third"):
            expose(f"{host}.example.com")
            commits.append(push(server, "change"))
            if host == "first":
                pull = {"base": "main", "head": "change", "title": "Expose a host"}
                server.api("POST", f"{REPOSITORY}/pulls", pull)
            review(server, commits[-1], tmp_path, by_artifact=host == "third")
            comments += server.api("GET", f"{REPOSITORY}/issues/1/comments")

    assert [it["id"] for it in comments] == [comments[0]["id"]] * 3
    for host, made, comment in zip(("first", "second", "third"), commits, comments, strict=True):
        assert f"`{host}.example.com`" in comment["body"]
        assert offer.is_about_commit(comment["body"], "prod", made)
        assert NO_SNAPSHOT in comment["body"]
    assert NO_ACKNOWLEDGEMENT in capsys.readouterr().out
