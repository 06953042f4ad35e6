"""Tests the report of `pic preview` for the pull request in tests/unit/data."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from dev.controlplane import ControlPlane
from dev.harness.pangolin import verified_domain
from dev.harness.workspace import Workspace, workspace
from dev.toolchain import Toolchain
from pic.settings.stack_file import StackFile
from tests.engine.stage import Cluster
from tests.support.admin_api import api_of

DATA = Path(__file__).parent.parent / "unit" / "data" / "pull-request"
BRANCH = ("--manifests", str(DATA / "branch"), "--base", str(DATA / "main"))
STACK = "prod"
# The fields that the CRDs require. The organization has the domain of the hosts, so pic splits them
# in the same way as with the public suffix list.
REQUIRED: dict[str, dict[str, Any]] = {
    "PangolinTunnel": {"organizationRef": {"name": "home"}},
    "PangolinOrganization": {
        "apiEndpoint": "https://api.pangolin.example",
        "apiKeyRef": {"name": "api", "key": "token"},
    },
}
DOMAIN = verified_domain("example.com")
STATUS = {
    "PangolinTunnel": {"status": "Ready"},
    "PangolinOrganization": {"status": "Ready", "domains": [DOMAIN]},
}


@dataclass(frozen=True)
class Project:
    """Holds the deployed stack of the pull request."""

    workspace: Workspace

    def report(self, verb: str, form: str, code: int = 0) -> str:
        """Return the report that a verb writes to a file; it must print nothing else."""
        command = (str(self.workspace.python), "-m", "pic", verb, "--stack", STACK, *BRANCH)
        out = self.workspace.path / f"{verb}.{form}"
        flags = ("--output", form, "--out", str(out), "--quiet")
        with self.workspace.start(*command, *flags, stderr=-1) as process:
            printed = process.communicate()
        assert (process.returncode, *printed) == (code, "", "")
        return out.read_text()


@pytest.fixture
def project(plane: ControlPlane, tools: Toolchain) -> Iterator[Project]:
    with workspace(tools, plane.kubeconfig, PULUMI_STACK=STACK) as project:
        cluster = Cluster(api_of(plane))
        for name in ("shop", "team", "pangolin"):
            cluster.apply("Namespace", "", name)
        for raw in live_objects():
            create(cluster, raw)
        settings = {"clusterId": cluster.id, "namespaces": ["shop", "team"], "stackId": "0" * 16}
        # All tests share a cluster, which has far more objects than an operator could find.
        settings |= {"tunnelNamespace": "pangolin", "operatorLimit": 0}
        StackFile(project.path, STACK).write_settings(settings)
        project.pic("up", "--stack", STACK)
        yield Project(project)


def live_objects() -> list[dict[str, Any]]:
    """Return the live objects before the branch, without those that pic creates."""
    documents = yaml.safe_load_all((DATA / "live.yaml").read_text())
    return [raw for raw in documents if raw["kind"] != "PangolinResource"]


def create(cluster: Cluster, raw: dict[str, Any]) -> None:
    metadata = raw["metadata"]
    key = (raw["kind"], metadata["namespace"], metadata["name"])
    spec = {**REQUIRED.get(raw["kind"], {}), **raw.get("spec", {})}
    cluster.apply(*key, spec, metadata.get("annotations"))
    if status := STATUS.get(raw["kind"]):
        cluster.patch(*key, {"status": status}, "/status")


def test_a_preview_writes_the_whole_report_of_a_pull_request(project: Project) -> None:
    assert project.report("preview", "html") == project.report("diff", "html")

    review = json.loads(project.report("preview", "json"))
    assert [(it["host"], it["verdict"]) for it in review["held"]] == [
        ("admin.example.com", "weakened"),
        ("blog.example.com", "moved"),
        ("intern.example.com", "weakened"),
    ]
    assert [it["host"] for it in review["public"]] == ["new.example.com"]
    counts = {"live": 5, "planned": 5, "created": 2, "updated": 1, "removed": 2, "outside": 1}
    counts |= {"weakened": 0, "moved": 0, "warnings": 2}
    assert {name: review["counts"][name] for name in counts} == counts
