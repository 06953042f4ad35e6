"""Types the recipe of docs/run-as-a-team.md, with the state in PostgreSQL."""

import json
import re
import shlex
import sys
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api.server import ORG
from tests.engine import servers
from tests.support.pangolin_server import serve
from tests.support.typed_pages import comparable, steps

pytestmark = pytest.mark.weekly

RECIPE = steps("run-as-a-team")
JOB = "pic.cli.schedule"
EXAMPLE = ROOT / "dev" / "examples" / "01-one-host"
BEFORE = r"""set -e
unset PULUMI_BACKEND_URL PULUMI_CONFIG_PASSPHRASE PULUMI_RUN_PROGRAM
git init --quiet ~/repository && cd ~/repository
git config user.name test && git config user.email test@example.com
at_terminal() {
  printf '\n%.0s' {1..20} |
    python -c 'import pty, sys; sys.exit(bool(pty.spawn(sys.argv[1:])))' "$@"
}"""


def list_lines(backend_url, edit):
    """Yield the page's commands with the reader's answers, and an edit for the job to deploy."""
    for step in RECIPE:
        if JOB in step.text:
            yield edit
        if "--job-kubeconfig" in step.text:
            yield f"at_terminal {step.text} --yes"
        elif step.text == "pulumi up":
            yield "pulumi up --yes"
        else:
            yield re.sub("postgres://[^']+", backend_url, step.text)


def test_a_user_and_the_job_deploy_in_turn_with_one_state(tools, tmp_path):
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        serve() as pangolin,
        servers.database() as backend,
        workspace(tools, plane.kubeconfig, **backend.credentials) as shell,
    ):
        plane.kubectl("apply", f"--filename={EXAMPLE}")
        kubectl = shlex.join(tools.controlplane.kubectl)
        edit = f"{kubectl} -n one-host annotate ingress hello pangolin.ingress.k8s.io/sso=true"
        script = [
            f"PATH={shlex.quote(str(Path(sys.executable).parent))}:$PATH",
            BEFORE,
            *list_lines(backend.url, edit),
            "pulumi stack history --json > ~/history.json",
        ]
        variables = {
            "HOME": str(tmp_path),
            "PULUMI_CREDENTIALS_PATH": str(tmp_path),
            "PYTHONPATH": str(ROOT),
            "PANGOLIN_URL": pangolin.url,
            "PANGOLIN_ORG": ORG,
            "PANGOLIN_API_KEY": pangolin.key,
        }

        printed = shell.run("bash", "-c", "\n".join(script), env=variables).stdout

        assert pangolin.reach("hello.example.com") == "login"
        assert "pic-state-" not in plane.kubectl("get", "configmaps", "--all-namespaces")

    shown = [line for step in RECIPE for line in step.shown]
    assert [line for line in shown if line not in comparable(printed)] == []
    assert "shares neither" not in printed
    history = json.loads((tmp_path / "history.json").read_text())
    updates = [run["resourceChanges"] for run in reversed(history) if run["kind"] == "update"]
    assert [set(counts) - {"same"} for counts in updates] == [{"create"}, {"update"}, set()]

    workflows = tmp_path / "repository/.github/workflows"
    schedule = (workflows / "pic-schedule-prod.yml").read_text()
    (job,) = (step.text.partition(" ")[2] for step in RECIPE if JOB in step.text)
    assert f"{job}\n" in schedule
    assert "secrets.PGPASSWORD" in schedule
    assert "infra/pic/stacks/Pulumi.prod.yaml" in (workflows / "pic-review-prod.yml").read_text()
