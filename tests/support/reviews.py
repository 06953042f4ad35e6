"""Writes two branches and a snapshot into the current folder, and runs pic on them."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest

from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.snapshot import snapshot_file
from pic.snapshot.assemble import RawSnapshot
from tests.support.fakes import run_pic

Capture = pytest.CaptureFixture[str]
Object = dict[str, Any]
Files = Mapping[str, Sequence[object] | str]
SSO = "pangolin.ingress.k8s.io/sso"
DIFF = ("diff", "--snapshot", "prod.json", "--base", "base", "--manifests", "branch")


def thing(version: str, kind: str, name: str, spec: object = None, **metadata: object) -> Object:
    """Return an object; its name may have a namespace before a slash."""
    namespace, _, name = name.rpartition("/")
    place = {"namespace": namespace} if namespace else {}
    head = {"apiVersion": version, "kind": kind, "metadata": {"name": name, **place, **metadata}}
    return head if spec is None else {**head, "spec": spec}


def ingress(name: str, class_name: str = "pangolin", **metadata: object) -> Object:
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    paths = {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}
    rule = {"host": f"{name.rpartition('/')[2]}.example.com", "http": paths}
    spec = {"ingressClassName": class_name, "rules": [rule]}
    return thing("networking.k8s.io/v1", "Ingress", name, spec, **metadata)


def checkout(**live: list[Object]) -> None:
    """Write a stack, and the snapshot of a cluster with some objects by kind."""
    StackFile(Path.cwd(), "prod").write_settings(
        {"clusterId": "cluster-1", "tunnelNamespace": "shop"}
    )
    raw = RawSnapshot({"Ingress": [], "Service": [], "PangolinResource": [], **live}, "cluster-1")
    Path("prod.json").write_text(snapshot_file.render(raw, Settings(tunnel_namespace="shop")))


def write(folder: str, files: Files) -> None:
    anchor = [thing("v1", "ServiceAccount", "apps/anchor")]
    for name, content in {"anchor.yaml": anchor, **files}.items():
        file = Path(folder, name)
        file.parent.mkdir(parents=True, exist_ok=True)
        is_text = isinstance(content, str)
        file.write_text(str(content) if is_text else "\n---\n".join(map(json.dumps, content)))


def review(capsys: Capture, base: Files, branch: Files, *words: str) -> tuple[int, Object]:
    """Return the exit code with --expect-no-changes, and the review as JSON."""
    write("base", base)
    write("branch", branch)
    code, out, err = run_pic(capsys, *DIFF, "--expect-no-changes", "--output", "json", *words)
    assert out, err
    return code, json.loads(out)


def plan(capsys: Capture, objects: Sequence[object], *words: str) -> Object:
    """Return the offline plan of some objects as JSON, with the row of each."""
    write("branch", {"all.yaml": objects})
    flags = ("--offline", "--manifests", "branch", "--all", "--output", "json")
    code, out, err = run_pic(capsys, "plan", *flags, "--config", "targets=pangolin-api", *words)
    assert code == 0, err
    return dict(json.loads(out))


def told(report: Object, reason: str) -> list[tuple[str, str, str]]:
    """Return level, kind with name, and message of each notice with a reason."""
    notices = (it for it in report["notices"] if it["reason"] == reason)
    return [
        (it["level"], f"{it['object']['kind']} {it['object']['name']}", it["message"])
        for it in notices
    ]
