"""Goes from an empty folder to a host in Pangolin, with no backend and no passphrase."""

import subprocess
import sys
from pathlib import Path

import pytest

from dev import toolchain
from dev.controlplane import ControlPlane
from dev.harness.workspace import ROOT, workspace
from dev.pangolin_api import Pangolin
from dev.pangolin_api.server import ORG
from pic.backend import passphrase
from pic.engine.outcome.events import describe_counts

EXAMPLE = ROOT / "dev" / "examples" / "01-one-host"


@pytest.mark.weekly
def test_init_diff_and_up_reach_a_host_and_a_passphrase_stays(tmp_path: Path) -> None:
    tools, root = toolchain.resolve(echo=lambda _: None), tmp_path / "my project"
    root.mkdir()
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        Pangolin() as pangolin,
        workspace(tools, plane.kubeconfig, PULUMI_CREDENTIALS_PATH=str(tmp_path)) as machine,
    ):
        environment = {
            **machine.environment(),
            "PYTHONPATH": str(ROOT),
            "PANGOLIN_API_KEY": pangolin.key,
        }
        del environment["PULUMI_BACKEND_URL"], environment[passphrase.VARIABLE]

        def run(*command: str, code: int = 0, **variables: str) -> str:
            given = {**environment, **variables}
            done = subprocess.run(
                command, cwd=root, env=given, capture_output=True, text=True, check=False
            )
            assert done.returncode == code, done.stdout + done.stderr
            return done.stdout + done.stderr

        pic = (sys.executable, "-m", "pic")
        plane.kubectl("apply", f"--filename={EXAMPLE}")
        run(*pic, "init", "--pangolin-url", pangolin.url, "--pangolin-org", ORG)
        assert "hello.example.com" in run(*pic, "diff")
        assert describe_counts({"create": 1}) in run(*pic, "up")
        run(*pic, "doctor")
        # The program and the plugin start in the .venv that pic init has made.
        assert "unchanged" in run(
            "pulumi", "preview", "--stack", "prod", **{passphrase.VARIABLE: ""}
        )

        # It is meant to be committed.
        state = (root / "state/.pulumi/stacks/pic/prod.json").read_text()
        secrets = (pangolin.key, "ciphertext", "client-key", "token", "apiVersion: v1")
        assert [it for it in secrets if it in state] == []

        file = root / "stacks" / "Pulumi.prod.yaml"
        change = "echo mine | pulumi stack change-secrets-provider passphrase --stack prod"
        run("sh", "-c", change, **{passphrase.VARIABLE: ""})
        locked = file.read_text()
        assert passphrase.MISSING in run(*pic, "up", "--full", code=5)
        assert file.read_text() == locked
        run(*pic, "up", "--full", **{passphrase.VARIABLE: "mine"})

        # Also where only the state has the salt.
        (salt,) = (it for it in locked.splitlines() if it.startswith("encryptionsalt"))
        file.write_text(locked.replace(salt, ""))
        run(*pic, "up", "--full")
        assert salt.split()[1] in (root / "state/.pulumi/stacks/pic/prod.json").read_text()
