"""Checks that docs/operator.md shows the whole PangolinResource that pic declares."""

import hashlib
import re
from pathlib import Path
from typing import Any

import yaml

from dev.harness.workspace import ROOT
from pic.planning.ownership.owner_kinds import Ownership
from pic.run.stack_config import format_stack_label
from pic.settings.parse import parse
from pic.snapshot.files.branch import read_offline_snapshot
from pic.targets.operator.declaration import build_declaration
from pic.targets.registry import build_plan

SETTINGS = {"tunnelNamespace": "pangolin", "defaultTunnel": "home", "stackId": "1a2b3c4d5e6f7a8b"}
CLUSTER = """
apiVersion: v1
kind: Service
metadata: {name: wiki, namespace: apps}
spec:
  ports: [{port: 80}]
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata: {name: home, namespace: pangolin}
spec: {organizationId: home}
status:
  domains: [{baseDomain: example.com, domainId: d1, type: wildcard, verified: true}]
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: home, namespace: pangolin}
spec:
  organizationRef: {name: home}
status: {status: Ready}
"""


def read_section() -> str:
    page = (ROOT / "docs" / "operator.md").read_text(encoding="utf-8")
    return page.partition("\n## What pic declares\n")[2].partition("\n## ")[0]


def read_manifests() -> list[dict[str, Any]]:
    blocks = re.findall(r"```yaml\n(.*?)```", read_section(), re.DOTALL)
    return [yaml.safe_load(block) for block in blocks]


def test_the_ingress_of_the_page_becomes_the_object_of_the_page(tmp_path: Path) -> None:
    ingress, shown = read_manifests()
    (tmp_path / "cluster.yaml").write_text(f"{yaml.safe_dump(ingress)}---{CLUSTER}")
    settings, _ = parse(SETTINGS, {})
    snapshot = read_offline_snapshot([str(tmp_path)], settings, complete=True)
    label = format_stack_label("prod")

    plan = build_plan(snapshot, settings, label, Ownership(label, stack_id=settings.stack_id))

    assert list(plan.notices) == []
    assert [build_declaration(resource, settings).inputs for resource in plan.resources] == [shown]


def test_the_name_has_the_format_that_the_page_gives() -> None:
    _, shown = read_manifests()
    hashed = "apps/wiki/wiki.example.com"
    digest = hashlib.sha256(hashed.encode()).hexdigest()

    assert f"`{hashed}`" in read_section()
    assert shown["metadata"]["name"] == f"pic-apps-wiki-{digest[:8]}"
