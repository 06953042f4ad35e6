"""Goes from an empty folder to a deployment by the command of a schedule, as its own account."""

import re
import subprocess
import sys

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from dev.workspace import ROOT, workspace
from pic.backend import passphrase
from pic.engine.outcome.events import describe_counts

EXAMPLE = ROOT / "dev" / "examples" / "01-one-host"


@pytest.mark.weekly
def test_the_job_deploys_with_two_secrets_also_after_its_register_has_moved(tools, tmp_path):
    root, file = tmp_path / "project", tmp_path / "job.kubeconfig"
    root.mkdir()
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        Pangolin() as pangolin,
        workspace(tools, plane.kubeconfig, PULUMI_CREDENTIALS_PATH=str(tmp_path)) as machine,
    ):
        shared = {**machine.environment(), "PYTHONPATH": str(ROOT)}
        del shared["PULUMI_BACKEND_URL"], shared[passphrase.VARIABLE], shared["KUBECONFIG"]

        def run(*words, **variables):
            command = [sys.executable, "-m", *words]
            given = {**shared, "PANGOLIN_API_KEY": pangolin.key, **variables}
            done = subprocess.run(
                command, cwd=root, env=given, capture_output=True, text=True, check=False
            )
            assert done.returncode == 0, done.stdout + done.stderr
            return done.stdout + done.stderr

        def init(*flags):
            words = ["--ci=forgejo", "--only=schedule", f"--job-kubeconfig={file}", "--yes"]
            run("pic", "init", *words, *flags, KUBECONFIG=str(plane.kubeconfig))

        plane.kubectl("apply", f"--filename={EXAMPLE}")
        init(f"--pangolin-url={pangolin.url}", f"--pangolin-org={ORG}")
        workflow = (root / ".forgejo/workflows/pic-schedule-prod.yml").read_text()
        (command,) = re.findall(r"-m (pic\.cli\.schedule --stack.*)", workflow)
        secret = file.read_text()

        assert describe_counts({"create": 1}) in run(*command.split(), KUBECONFIG_WRITE=secret)
        assert "pic-state-" in plane.kubectl("get", "configmaps", "--namespace=pic")

        init("--register-namespace=platform")
        run(*command.split(), KUBECONFIG_WRITE=secret)
        register = ("get", "configmaps", "-A", "--selector=pic.ingress.k8s.io/bucket")
        places = plane.kubectl(*register, "--output=jsonpath={.items[*].metadata.namespace}")
        assert set(places.split()) == {"platform"}
