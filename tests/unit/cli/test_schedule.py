"""Tests what the job of a schedule does before and after `pic up`."""

import json
import random
import re
from pathlib import Path

import pytest

from pic.cli import schedule
from pic.cli.deploy import job_summary
from pic.cluster.stored_state import LARGEST
from pic.core import private_folder
from pic.engine.drive import private_kubeconfig
from tests.support.api import Answer, fill_cluster, ingress, kubeconfig, live_object
from tests.support.fakes import ENVIRONMENT, FakeEngine
from tests.support.wording import says

CHECKPOINT = ".pulumi/stacks/pic/prod.json"


class Job:
    """Runs the job with a stand-in for `pic up`, which notes the state that it finds."""

    def __init__(self, api):
        self.api, self.found, self.leaves, self.code = api, [], b"state", 0

    def up(self, _words, environment):
        self.kubeconfig = Path(environment["KUBECONFIG"])
        assert self.kubeconfig.stat().st_mode & 0o077 == 0
        assert "KUBECONFIG_WRITE" not in environment
        with private_kubeconfig.write_temporary_file("") as self.copy:
            self.records = private_folder.locate_parent(environment)
        file = Path(environment["PULUMI_BACKEND_URL"].removeprefix("file://"), CHECKPOINT)
        self.found.append(file.read_bytes() if file.exists() else None)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(self.leaves)
        self.path = self.api.requests[-1].path
        self.api.answers.setdefault(self.path, [Answer({})])
        return self.code

    def run(self, namespace="pic", **variables):
        environment = {
            "KUBECONFIG_WRITE": json.dumps(kubeconfig(self.api.server)),
            "PULUMI_BACKEND_URL": "file://state",
        }
        words = ["--stack=prod", f"--state-namespace={namespace}"]
        code = schedule.run(words, environment | variables)
        for request in self.writes():
            self.api.set_answers(self.path, Answer(request.body))
        return code

    def writes(self):
        return [it for it in self.api.requests if it.method == "PATCH"]


@pytest.fixture
def job(api, root, monkeypatch):
    job = Job(api)
    monkeypatch.chdir(root)
    monkeypatch.setattr(schedule.main, "main", job.up)
    return job


@pytest.mark.parametrize("code", [0, 6, 8])
def test_the_next_run_gets_the_state_however_this_one_ends(job, code):
    job.code = code

    assert [job.run(), job.run()] == [code, code]
    assert (job.found, len(job.writes())) == ([None, b"state"], 1)
    assert not job.kubeconfig.exists()


def test_each_kubeconfig_is_where_the_runner_removes_it_but_the_records_are_not(job, tmp_path):
    (temp := tmp_path / "runner").mkdir()
    system = private_folder.locate_parent({})

    assert job.run(RUNNER_TEMP=str(temp)) == 0

    assert [it.is_relative_to(temp) for it in (job.kubeconfig, job.copy)] == [True, True]
    assert (job.records, private_folder.locate_parent({}), list(temp.iterdir())) == (
        system,
        system,
        [],
    )


def test_a_missing_folder_of_the_runner_is_named(job, capsys):
    assert (job.run(RUNNER_TEMP="/no/such/folder"), job.found) == (2, [])
    assert says(capsys.readouterr().err, "RUNNER_TEMP", "/no/such/folder")


def test_only_the_first_run_starts_from_the_committed_state(job):
    file = Path("state", CHECKPOINT)
    file.parent.mkdir(parents=True)
    file.write_bytes(b"committed")

    assert [job.run(), job.run()] == [0, 0]
    assert job.found == [b"committed", b"state"]


@pytest.mark.parametrize(
    "answer",
    [Answer({"message": "forbidden"}, 403), Answer({}), Answer({"binaryData": []})],
    ids=["forbidden", "empty", "malformed"],
)
def test_an_unread_state_is_not_an_empty_one(job, api, answer, capsys):
    job.run()
    api.set_answers(job.path, answer)

    assert (job.run(), len(job.found)) == (5, 1)
    assert says(capsys.readouterr().err, "pic/pic-state-")


@pytest.mark.parametrize("size", [10, LARGEST])
def test_a_state_that_is_not_saved_fails_the_job(job, api, size, capsys):
    job.run()
    api.answers[job.path].append(Answer({"message": "forbidden"}, 403))
    job.leaves = random.Random(0).randbytes(size)  # noqa: S311 - data that does not compress

    assert job.run() == 5
    assert says(capsys.readouterr().err, "pic/pic-state-", varying={r"[\d,]+ bytes": "<size>"})


@pytest.mark.parametrize(
    "given",
    [{"KUBECONFIG_WRITE": ""}, {"PULUMI_BACKEND_URL": "s3://states"}, {"namespace": ""}],
    ids=["no kubeconfig", "two states", "no state"],
)
def test_a_job_that_is_set_up_wrongly_deploys_nothing(job, given, capsys):
    assert (job.run(**given), job.found) == (2, [])
    assert says(capsys.readouterr().err)


@pytest.mark.parametrize("forge", ["GITHUB_ACTIONS", "GITLAB_CI"])
def test_a_held_change_is_approved_only_by_a_manual_start(api, root, engines, forge, capsys):
    live = live_object("app.example.com")
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [ingress("web", "app.example.com")], live)
    engines(FakeEngine(root, None))
    summary = root / job_summary.GITLAB_SUMMARY
    environment = {**ENVIRONMENT, "HOME": str(root), forge: "true"}
    environment["GITHUB_STEP_SUMMARY"] = str(summary)

    assert schedule.run(["--stack=prod"], environment) == 8

    said = "".join(capsys.readouterr())
    (digest,) = re.findall(r"\b[0-9a-f]{16}\b", said)
    assert "--acknowledge" not in said
    assert digest in summary.read_text()
    assert ("::warning::app.example.com is held" in said) == (forge == "GITHUB_ACTIONS")
    assert says(said, "by hand", varying={digest: "<digest>"})
    assert schedule.run(["--stack=prod"], {**environment, "PIC_ACKNOWLEDGE": digest}) == 0


def broken(name, host):
    body = ingress(name, host)
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = "missing"
    return body


def test_github_gets_a_warning_for_each_refused_host_and_a_summary(api, root, engines, capsys):
    hosts = [broken("a", "a.example.com"), broken("b", "b.example.com")]
    fill_cluster(api, [*hosts, ingress("web", "app.example.com")])
    engines(FakeEngine(root, None))
    job = {"GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": str(root / "summary.md")}

    assert schedule.run(["--stack=prod"], {**ENVIRONMENT, "HOME": str(root), **job}) == 0

    warnings = [it for it in capsys.readouterr().out.splitlines() if it.startswith("::warning::")]
    assert [it.split()[0] for it in warnings] == [f"::warning::{it}.example.com" for it in "ab"]
    assert says(warnings, "missing")
    assert says((root / "summary.md").read_text(), "a.example.com", "b.example.com")


def test_gitlab_gets_a_failed_test_for_each_refused_host(api, root, engines, capsys):
    fill_cluster(api, [broken("a", "a.example.com"), ingress("web", "app.example.com")])
    engines(FakeEngine(root, None))

    assert schedule.run(["--stack=prod"], {**ENVIRONMENT, "HOME": str(root), "GITLAB_CI": "1"}) == 0

    report = (root / job_summary.GITLAB_TESTS).read_text()
    assert re.findall(r' name="([^"]+)"><failure>', report) == ["a.example.com"]
    assert "a.example.com" in (root / job_summary.GITLAB_SUMMARY).read_text()
    assert "::warning" not in capsys.readouterr().out


def test_the_summary_has_the_cause_of_a_failure(api, root, engines):
    api.refuse("/apis/networking.k8s.io/v1/ingresses", 403, "forbidden")
    engines(FakeEngine(root, None))
    job = {"HOME": str(root), "GITHUB_STEP_SUMMARY": str(root / "summary.md")}

    assert schedule.run(["--stack=prod"], {**ENVIRONMENT, **job}) == 5
    assert "Failed: " in (root / "summary.md").read_text()


def test_a_summary_that_cannot_be_written_leaves_the_exit_code(api, root, engines, capsys):
    fill_cluster(api, [ingress("web", "app.example.com")])
    engines(FakeEngine(root, None))
    job = {"HOME": str(root), "GITHUB_STEP_SUMMARY": str(root)}

    assert schedule.run(["--stack=prod"], {**ENVIRONMENT, **job}) == 0
    assert "cannot write the summary" in capsys.readouterr().err
