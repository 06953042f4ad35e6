"""Checks the README: without its annotation, its Ingress gets the review that it shows."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

from dev.harness.workspace import ROOT
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REGISTER_NAMESPACE, STACK_ID
from tests.support.published_manifests import apply
from tests.support.publishing import SITE, publishing
from tests.support.typed_pages import comparable

README = (ROOT / "README.md").read_text(encoding="utf-8")
SERVICE = """
apiVersion: v1
kind: Service
metadata: {name: web, namespace: apps}
spec: {ports: [{port: 80}]}
"""
SETTINGS = {
    "clusterId": CLUSTER,
    "stackId": STACK_ID,
    "registerNamespace": REGISTER_NAMESPACE,
    "targets": "pangolin-api",
    "pangolinOrg": "home",
    "defaultTunnel": SITE,
}


def block(kind: str) -> str:
    (text,) = re.findall(f"```{kind}\n(.*?)```", README, re.DOTALL)
    return text


def test_the_review_is_what_pic_prints_for_the_ingress_without_its_login(tmp_path: Path) -> None:
    command, *shown = block("console").splitlines()
    with publishing(tmp_path) as publisher:
        StackFile(tmp_path, "prod").write_settings(
            {**SETTINGS, "pangolinUrl": publisher.server.url}
        )
        apply(publisher, SERVICE, block("yaml"))
        assert list(publisher.deploy().plan.notices) == []
        assert publisher.server.reach("admin.example.com") == "login"
        apply(publisher, SERVICE, re.sub(r"  annotations:\n.*\n", "", block("yaml")))

        result = subprocess.run(
            [sys.executable, "-m", *shlex.split(command.removeprefix("$ "))],
            cwd=tmp_path,
            env={"PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT), **publisher.environment},
            capture_output=True,
            check=False,
            encoding="utf-8",
        )

    assert result.returncode == 0, result.stderr
    assert comparable("\n".join(shown)) in comparable(result.stdout), result.stdout
