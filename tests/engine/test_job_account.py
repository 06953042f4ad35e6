"""Goes from an empty folder to a deployment by the command of a schedule, as its own account."""

import re
import subprocess
import sys

import pytest

from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api.server import ORG
from pic.backend import passphrase
from pic.engine.outcome.events import describe_counts
from tests.support.dashboard_rules import allow_path
from tests.support.pangolin_server import serve

EXAMPLE = ROOT / "dev" / "examples" / "01-one-host"
HOST = "hello.example.com"


class Job:
    """A project with the schedule that `pic init` has written, and the job's two secrets."""

    def __init__(self, folder, plane, pangolin, environment):
        self.plane, self.pangolin, self.environment = plane, pangolin, environment
        self.root, self.file = folder / "project", folder / "job.kubeconfig"
        self.root.mkdir()
        self.init(f"--pangolin-url={pangolin.url}", f"--pangolin-org={ORG}")
        workflow = (self.root / ".forgejo/workflows/pic-schedule-prod.yml").read_text()
        (self.command,) = re.findall(r"-m (pic\.cli\.schedule --stack.*)", workflow)
        self.secret = self.file.read_text()

    def init(self, *flags):
        words = ["--ci=forgejo", "--only=schedule", f"--job-kubeconfig={self.file}", "--yes"]
        self._run_module(["pic", "init", *words, *flags], 0, KUBECONFIG=str(self.plane.kubeconfig))

    def run(self, expected_code=0):
        return self._run_module(self.command.split(), expected_code, KUBECONFIG_WRITE=self.secret)

    def check_drift(self, expected_code=0):
        words = ["pic", "drift", "--expect-no-changes"]
        return self._run_module(words, expected_code, KUBECONFIG=str(self.plane.kubeconfig))

    def _run_module(self, words, expected_code, **variables):
        command = [sys.executable, "-m", *words]
        given = {**self.environment, "PANGOLIN_API_KEY": self.pangolin.key, **variables}
        done = subprocess.run(
            command, cwd=self.root, env=given, capture_output=True, text=True, check=False
        )
        assert done.returncode == expected_code, done.stdout + done.stderr
        return done.stdout + done.stderr


@pytest.fixture
def job(tools, tmp_path):
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        serve() as pangolin,
        workspace(tools, plane.kubeconfig, PULUMI_CREDENTIALS_PATH=str(tmp_path)) as machine,
    ):
        shared = {**machine.environment(), "PYTHONPATH": str(ROOT)}
        del shared["PULUMI_BACKEND_URL"], shared[passphrase.VARIABLE], shared["KUBECONFIG"]
        plane.kubectl("apply", f"--filename={EXAMPLE}")
        yield Job(tmp_path, plane, pangolin, shared)


@pytest.mark.weekly
def test_the_job_deploys_with_two_secrets_also_after_its_register_has_moved(job):
    assert describe_counts({"create": 1}) in job.run()
    assert "pic-state-" in job.plane.kubectl("get", "configmaps", "--namespace=pic")

    job.init("--register-namespace=platform")
    job.run()
    register = ("get", "configmaps", "-A", "--selector=pic.ingress.k8s.io/bucket")
    places = job.plane.kubectl(*register, "--output=jsonpath={.items[*].metadata.namespace}")
    assert set(places.split()) == {"platform"}


@pytest.mark.weekly
def test_the_job_fails_while_a_rule_from_the_dashboard_skips_a_login(job):
    login = "pangolin.ingress.k8s.io/sso=true"
    job.plane.kubectl("annotate", "ingress", "hello", "--namespace=one-host", login)
    job.run()
    assert "pic-state-" in job.check_drift()

    with allow_path(job.pangolin, HOST):
        assert "allow path /*" in job.check_drift(expected_code=7)
        log = job.run(expected_code=6)
        assert (job.pangolin.reach(HOST), HOST in log, "allow path /*" in log) == (
            "open",
            True,
            True,
        )

    job.run()
    assert job.pangolin.reach(HOST) == "login"
