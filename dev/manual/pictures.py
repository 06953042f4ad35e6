"""Writes the pictures of docs/images: `make pictures`.

All but the diagram show what pic really prints for the files in dev/pictured. Only deployed hosts
show who gets in, so the exposure page needs the toolchain, beside git and a browser.
"""

import contextlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from markdown_it import MarkdownIt

from dev import toolchain
from dev.controlplane import ControlPlane
from dev.demos import practice
from dev.harness import browser
from dev.harness.workspace import ROOT
from dev.manual import drawings
from pic.forge import offer
from pic.settings.stack_file import StackFile

IMAGES, FILES = ROOT / "docs" / "images", ROOT / "dev" / "pictured"
STACK, COMMIT = "prod", "4f2a9c1"
SETTINGS = {"targets": ["pangolin-api"], "defaultTunnel": "home", "registerNamespace": "pic"}
SOURCES = f"--stack {STACK} --offline --manifests deploy/"
_ENVIRONMENT = {
    "PATH": os.environ["PATH"],
    "PYTHONPATH": str(ROOT),
    "PYTHONUTF8": "1",
    "PIC_PROGRAM": "pic",
}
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
    """Yield a repository whose branch main has the stack and the deployed manifests."""
    with tempfile.TemporaryDirectory(prefix="pic-pictures-") as name:
        folder = Path(name)
        StackFile(folder, STACK).write_settings(SETTINGS)
        (folder / "deploy").mkdir()
        shutil.copy(FILES / "main.yaml", folder / "deploy" / "apps.yaml")
        git = ["git", "-c", "user.name=pic", "-c", "user.email=pic@example.com"]
        for words in ("init --quiet --initial-branch main", "add .", "commit --quiet -m Apps"):
            subprocess.run([*git, *words.split()], cwd=folder, env=_ENVIRONMENT, check=True)
        yield folder


def printed(words: str, folder: Path) -> str:
    """Return what pic prints into a pipe."""
    command = [sys.executable, "-m", "pic", *shlex.split(words)]
    return subprocess.check_output(command, cwd=folder, env=_ENVIRONMENT, encoding="utf-8")


def render_deployed_page() -> str:
    """Deploy the branch main to a simulated Pangolin, and return its exposure page."""
    tools = toolchain.resolve()
    with (
        ControlPlane(binaries=tools.controlplane) as plane,
        practice.create_pangolin() as pangolin,
        tempfile.TemporaryDirectory(prefix="pic-pictures-") as folder,
    ):
        plane.kubectl("apply", "-f", str(FILES / "backends.yaml"), "-f", str(FILES / "main.yaml"))
        environment = {**_ENVIRONMENT, **tools.environment(), **practice.variables(pangolin)}
        environment["KUBECONFIG"] = str(plane.kubeconfig)

        def run_pic(*words: str) -> str:
            command = [sys.executable, "-m", "pic", *words]
            return subprocess.check_output(
                command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, encoding="utf-8"
            )

        run_pic("init", "--config", "targets=pangolin-api", "--config", "defaultTunnel=home")
        run_pic("up", "--yes")
        return run_pic("page")


def comment(folder: Path) -> str:
    """Return the comment that a pipeline posts for the branch, as a plain page."""
    shutil.copy(FILES / "branch.yaml", folder / "deploy" / "apps.yaml")
    report = printed(f"diff {SOURCES} --base main --output markdown", folder)
    text = offer.format_comment(STACK, COMMIT, report)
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
        _photograph(window, render_deployed_page(), 1280, folder, "exposure-page.png")
        _photograph(window, comment(folder), 900, folder, "pull-request-comment.png")


if __name__ == "__main__":
    main()
