"""Types the commands of the tutorial into one shell.

PIC_TUTORIAL_PYTHON names the Python to install into (default: `python3` on PATH).
PIC_TUTORIAL_SOURCE is `wheel`, the default, or `git`: the last commit of this checkout, by its URL.
"""

import os
import re
import shlex
from dataclasses import dataclass
from pathlib import Path

from dev.controlplane import ControlPlane
from dev.docs_site import TESTED
from dev.toolchain import Toolchain
from dev.workspace import ROOT, workspace

PAGE = (ROOT / "docs" / "tutorial.md").read_text(encoding="utf-8")
BLOCKS = "".join(re.findall(f"{TESTED}```console\n(.*?)```", PAGE, re.DOTALL))
# Each is a command, and then lines of its output.
STEPS = [step.splitlines() for step in f"\n{BLOCKS}".split("\n$ ")[1:]]
NEXT = "the next command"
SOURCES = {
    "wheel": {},
    "git": {"make wheel": "true", '$(echo "$PWD"/dist/*.whl)': shlex.quote(f"git+{ROOT.as_uri()}")},
}
COMMITTER = {
    f"GIT_{role}_{key}": value
    for role in ("AUTHOR", "COMMITTER")
    for key, value in (("NAME", "test"), ("EMAIL", "test@example.com"))
}


@dataclass(frozen=True)
class Typed:
    """What the commands printed, the exit code of the shell, and the environment with pic."""

    code: int
    printed: str
    venv: Path


def as_chosen(command: str) -> str:
    replacements = {
        **SOURCES[os.environ.get("PIC_TUTORIAL_SOURCE") or "wheel"],
        "python3": shlex.quote(os.environ.get("PIC_TUTORIAL_PYTHON") or "python3"),
        "pip install": "pip install --no-compile",
    }
    for old, new in replacements.items():
        command = command.replace(old, new)
    return command


def type_commands(plane: ControlPlane, tools: Toolchain, folder: Path) -> Typed:
    kubectl = shlex.join([*tools.controlplane.kubectl, f"--cache-dir={folder}"])
    script = [f'kubectl() {{ command {kubectl} "$@"; }}', f"cd {shlex.quote(str(ROOT))}"]
    script += ["unset PULUMI_BACKEND_URL PULUMI_CONFIG_PASSPHRASE"]
    # No login and no git settings of the user count.
    variables = {"PULUMI_CREDENTIALS_PATH": str(folder), "GIT_CONFIG_GLOBAL": os.devnull}
    variables |= {"TMPDIR": str(folder), "PYTHONPATH": "", **COMMITTER}
    script += (f"echo {NEXT}; {as_chosen(command)} || exit" for command, *_ in STEPS)
    script += ['ln -s "$VIRTUAL_ENV" "$TMPDIR/venv"']
    with (
        workspace(tools, plane.kubeconfig, **variables) as shell,
        shell.start("bash", "-c", "\n".join(script)) as process,
    ):
        printed, _ = process.communicate(timeout=900)
    return Typed(process.returncode, printed, folder / "venv")
