"""Writes the pictures of docs/images: `make pictures`.

All but the diagram show what pic really prints for the files in dev/pictured. pic reads the cluster
from a snapshot file, so only a browser is needed.
"""

import contextlib
import json
import re
import shlex
import subprocess
import sys
import tempfile
import uuid
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import yaml
from markdown_it import MarkdownIt

from dev import browser, drawings
from dev.workspace import ROOT
from pic.forge import offer
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.pangolin import SCHEMA_TARGETS

IMAGES, FILES = ROOT / "docs" / "images", ROOT / "dev" / "pictured"
STACK, CLUSTER, COMMIT = "prod", "cluster-1", "4f2a9c1"
SETTINGS = {"tunnelNamespace": "pangolin"}
SOURCES = f"--stack {STACK} --snapshot prod.json --manifests deploy/"
_ENVIRONMENT = {"PYTHONPATH": str(ROOT), "PYTHONUTF8": "1"}
# GitHub and GitLab show such a quotation as a box with a title.
_ALERT = re.compile(r"<blockquote>\n<p>\[!(\w+)\]\n")
_COMMENT_STYLE = """
body { background: #fff; color: #1b1f24; font: 14px/1.5 system-ui, sans-serif; margin: 0; }
header { background: #eef1f5; color: #57606a; padding: 8px 20px; }
main { padding: 4px 20px 8px; }
h3, h4 { margin: 16px 0 8px; }
h4 { font-size: 15px; }
code { background: #eef1f5; border-radius: 4px; font: 12px ui-monospace, monospace; padding: 1px; }
pre { background: #eef1f5; padding: 8px; }
table { border-collapse: collapse; }
th, td { border: 1px solid #d5dae0; padding: 4px 10px; text-align: left; }
blockquote { border-left: 4px solid #b07800; margin: 12px 0; padding-left: 12px; }
details { margin: 6px 0; }
sub { color: #57606a; }
"""


@contextlib.contextmanager
def project() -> Iterator[Path]:
    """Yield a project folder with the stack, the snapshot of the cluster, and the branch."""
    with tempfile.TemporaryDirectory(prefix="pic-pictures-") as name:
        folder = Path(name)
        StackFile(folder, STACK).merge({"clusterId": CLUSTER, **SETTINGS})
        cluster = list(yaml.safe_load_all((FILES / "cluster.yaml").read_text(encoding="utf-8")))
        for number, body in enumerate(cluster):
            uid = str(uuid.UUID(int=number + 1))
            body["metadata"] |= {"uid": uid, "creationTimestamp": "2026-01-01T00:00:00Z"}
        _save(cluster, folder)
        plan = json.loads(
            printed(f"plan --stack {STACK} --snapshot prod.json --output json", folder)
        )
        _save([*cluster, *(_deployed(it, cluster) for it in plan["resources"])], folder)
        (folder / "deploy").mkdir()
        (folder / "deploy" / "apps.yaml").write_bytes((FILES / "branch.yaml").read_bytes())
        yield folder


def _save(cluster: list[dict[str, Any]], folder: Path) -> None:
    settings, _ = parse(SETTINGS, {})
    raw = replace(assemble.from_documents(cluster, SCHEMA_TARGETS), cluster_id=CLUSTER)
    (folder / "prod.json").write_text(snapshot_file.render(raw, settings), encoding="utf-8")


def _deployed(planned: dict[str, Any], cluster: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the object that a deployment makes of a planned resource, once it is ready."""
    owners = [
        {key: body[key] for key in ("apiVersion", "kind")}
        | {key: body["metadata"][key] for key in ("name", "uid")}
        | {"controller": True, "blockOwnerDeletion": True}
        for body in cluster
        if body["kind"] == "Ingress" and body["metadata"]["name"] == planned["owners"][0]["name"]
    ]
    metadata = {key: planned[key] for key in ("name", "namespace", "labels")}
    return {
        "apiVersion": "tunnel.pangolin.io/v1alpha1",
        "kind": "PangolinResource",
        "metadata": metadata | {"ownerReferences": owners},
        "spec": planned["spec"],
        "status": {"status": "Ready"},
    }


def printed(words: str, folder: Path) -> str:
    """Return what pic prints into a pipe."""
    command = [sys.executable, "-m", "pic", *shlex.split(words)]
    return subprocess.check_output(command, cwd=folder, env=_ENVIRONMENT, encoding="utf-8")


def comment(folder: Path) -> str:
    """Return the comment that a pipeline posts for the branch, as a plain page."""
    text = offer.comment(STACK, COMMIT, printed(f"diff {SOURCES} --output markdown", folder))
    body = MarkdownIt("commonmark").enable("table").render(text)
    body = _ALERT.sub(lambda it: f"<blockquote><p><b>{it[1].capitalize()}</b><br>", body)
    return (
        f'<!doctype html><meta charset="utf-8"><style>{_COMMENT_STYLE}</style>'
        f"<header><b>pic</b> commented on this pull request</header><main>{body}</main>"
    )


def _photograph(window: browser.Browser, page: str, width: int, folder: Path, name: str) -> None:
    file = folder / "page.html"
    file.write_text(page, encoding="utf-8")
    window.size(width, 100)
    window.open(file)
    window.size(width, int(str(window.run("return document.documentElement.scrollHeight"))))
    window.screenshot(IMAGES / name)


def main() -> None:
    """Write all pictures."""
    IMAGES.mkdir(exist_ok=True)
    (IMAGES / "request-path.svg").write_text(drawings.request_path(), encoding="utf-8")
    with project() as folder, browser.browser() as window:
        window.colours("light")
        _photograph(window, comment(folder), 900, folder, "pull-request-comment.png")
        _photograph(window, printed(f"page {SOURCES}", folder), 1280, folder, "exposure-page.png")


if __name__ == "__main__":
    main()
