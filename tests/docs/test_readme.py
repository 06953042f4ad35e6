"""Checks that the example of the README gets the plan, the hold and the limit that it names."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

from dev.harness.workspace import ROOT
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REGISTER_NAMESPACE, STACK_ID
from tests.support.published_manifests import apply
from tests.support.publishing import SITE, publishing

README = (ROOT / "README.md").read_text(encoding="utf-8")
SHOP = ROOT / "dev" / "demos" / "shop"
SERVICES = [
    f"""
apiVersion: v1
kind: Service
metadata: {{name: {name}, namespace: apps}}
spec: {{ports: [{{port: 80}}]}}
"""
    for name in ("web", "shop", "api")
]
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


def test_the_plan_is_what_pic_prints_for_the_three_edits(tmp_path: Path) -> None:
    command, *shown = block("console").splitlines()
    with publishing(tmp_path) as publisher:
        StackFile(tmp_path, "prod").write_settings(
            {**SETTINGS, "pangolinUrl": publisher.server.url}
        )
        apply(publisher, *SERVICES, (SHOP / "1-two-hosts.yaml").read_text())
        publisher.deploy()
        apply(publisher, *SERVICES, (SHOP / "3-one-host.yaml").read_text(), block("yaml"))

        result = subprocess.run(
            [sys.executable, "-m", *shlex.split(command.removeprefix("$ "))],
            cwd=tmp_path,
            env={"PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT), **publisher.environment},
            capture_output=True,
            check=False,
            encoding="utf-8",
        )

    assert result.returncode == 0, result.stderr
    assert shown == result.stdout.splitlines(), result.stdout


def test_the_login_stays_when_its_annotation_is_deleted(tmp_path: Path) -> None:
    with publishing(tmp_path) as publisher:
        apply(publisher, *SERVICES, block("yaml"))
        assert list(publisher.deploy().plan.notices) == []
        apply(publisher, *SERVICES, re.sub(r"  annotations:\n.*\n", "", block("yaml")))

        assert [change.host for change in publisher.deploy().plan.held] == ["admin.example.com"]
        assert publisher.server.reach("admin.example.com") == "login"


def test_the_limit_on_removals_is_the_default() -> None:
    defaults, _ = parse({}, {})
    ((hosts, hours, percent),) = re.findall(r"(\d+) hosts\D+(\d+) hours\D+(\d+) %", README)
    named = {
        "removalWindow": f"{hours}h",
        "maxRemovals": hosts,
        "maxRemovalRatio": str(int(percent) / 100),
    }

    assert parse(named, {})[0] == defaults


def test_the_example_and_the_first_commands_are_within_sixty_lines():
    beginning = "\n".join(README.splitlines()[:60])

    assert re.search(r"(?s)kind: Ingress.*\$ pic diff.*make demo.*make test.*make try", beginning)
