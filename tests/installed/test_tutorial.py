"""Types the commands of the tutorial into one shell.

PIC_TUTORIAL_PYTHON names the Python to install into (default: `python3` on PATH).
PIC_TUTORIAL_SOURCE is `wheel`, the default, or `git`: the last commit of this checkout, by its URL.
"""

import os
import re
import shlex
import subprocess
from pathlib import Path

from dev import toolchain
from dev.controlplane import ControlPlane
from dev.docs_site import TESTED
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


def as_chosen(command: str) -> str:
    replacements = {
        **SOURCES[os.environ.get("PIC_TUTORIAL_SOURCE") or "wheel"],
        "python3": shlex.quote(os.environ.get("PIC_TUTORIAL_PYTHON") or "python3"),
        "pip install": "pip install --no-compile",
    }
    for old, new in replacements.items():
        command = command.replace(old, new)
    return command


def test_each_command_succeeds_and_prints_what_the_page_shows(tmp_path: Path) -> None:
    tools = toolchain.resolve(echo=lambda _: None)
    kubectl = shlex.join([*tools.controlplane.kubectl, f"--cache-dir={tmp_path}"])
    script = [f'kubectl() {{ command {kubectl} "$@"; }}', f"cd {shlex.quote(str(ROOT))}"]
    script += ["unset PULUMI_BACKEND_URL PULUMI_CONFIG_PASSPHRASE"]
    # No login and no git settings of the user count.
    variables = {"PULUMI_CREDENTIALS_PATH": str(tmp_path), "GIT_CONFIG_GLOBAL": os.devnull}
    variables |= {"TMPDIR": str(tmp_path), "PYTHONPATH": "", **COMMITTER}
    script += (f"echo {NEXT}; {as_chosen(command)} || exit" for command, *_ in STEPS)
    with (
        ControlPlane(crds="targets", binaries=tools.controlplane) as plane,
        workspace(tools, plane.kubeconfig, **variables) as shell,
        shell.start("bash", "-c", "\n".join(script)) as process,
    ):
        printed, _ = process.communicate(timeout=900)

    assert process.returncode == 0, printed
    outputs = (text.splitlines() for text in printed.split(NEXT)[1:])
    seen = [
        [command, *(line for line in lines if line in shown)]
        for (command, *shown), lines in zip(STEPS, outputs, strict=True)
    ]
    assert seen == STEPS != [], printed


def test_the_first_command_of_the_readme_prints_what_it_shows() -> None:
    block = (ROOT / "README.md").read_text(encoding="utf-8").split("```console\n$ ")[1]
    command, _, shown = block.partition("```")[0].partition("\n")

    assert shown in subprocess.check_output(command.split(), cwd=ROOT, encoding="utf-8")
