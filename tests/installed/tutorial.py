"""Types the commands of tutorials and guides into one shell, in the practice environment.

PIC_TUTORIAL_PYTHON names the Python to install into (default: `python3` on PATH).
PIC_TUTORIAL_SOURCE is `wheel`, the default, or `git`: the last commit of this checkout, by its URL.
"""

import os
import shlex
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from dev import practice
from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.toolchain import Toolchain
from dev.workspace import ROOT, workspace
from tests.support.typed_pages import GUIDES, Command, File, steps

CHECKOUT = Command(f"cd {shlex.quote(str(ROOT))}")
PAGES = ("tutorial", *GUIDES)
# A copy of these stands for the clone, which would lack edits that are not committed.
PROJECT = "Pulumi.yaml __main__.py pic plugins stacks/Pulumi.example.yaml"
# What the page on `pulumi up` tells a script to add, and shortcuts for its slow steps.
IN_CLONE = {
    "git clone https://HOST/OWNER/pic": (
        f"mkdir pic && tar -cC {shlex.quote(str(ROOT))} {PROJECT} | tar -xC pic"
    ),
    "pulumi install": f"ln -s {shlex.quote(sys.prefix)} .venv",
    "pulumi up": "pulumi stack init prod && pulumi up --yes --skip-preview",
    "pulumi destroy": "pulumi destroy --yes --skip-preview",
}


def _in_clone() -> Iterator[Command]:
    """Yield the commands of the page on `pulumi up`, in a cluster with the Ingresses it shows."""
    yield Command('cd "$(mktemp -d)" && export PULUMI_CONFIG_PASSPHRASE=')
    yield Command("kubectl create namespace apps")
    for name, flags in (("shop", ""), ("wiki", "--annotation pangolin.ingress.k8s.io/sso=true")):
        rule = f"--class pangolin --rule '{name}.example.com/*={name}:80'"
        yield Command(f"kubectl -n apps create service clusterip {name} --tcp=80")
        yield Command(f"kubectl -n apps create ingress {name} {rule} {flags}")
    for step in steps("pulumi-up"):
        assert isinstance(step, Command)
        text = step.text
        for old, new in IN_CLONE.items():
            text = text.replace(old, new)
        yield Command(text, step.shown)
    yield Command("kubectl -n apps delete ingress --all && unset PULUMI_CONFIG_PASSPHRASE")


STEPS = [
    *_in_clone(),
    CHECKOUT,
    # The simulated Pangolin serves no visitors, so the pages tell its users to skip curl.
    *(step for page in PAGES for step in steps(page) if not step.text.startswith("curl ")),
    # The operator's example starts in a cluster without Ingresses, and in the checkout.
    Command("kubectl -n demo delete ingress --all"),
    CHECKOUT,
    *steps("operator"),
    # A colleague who has only the Pulumi CLI can clone a project of `pic init`, and deploy it.
    Command('git init --quiet && git add . && git commit --quiet --message "Expose hello"'),
    Command('clone=$(mktemp -d) && git clone --quiet . "$clone"'),
    Command(
        '(deactivate && cd "$clone" &&'
        " PULUMI_CONFIG_PASSPHRASE= pulumi up --stack prod --yes --expect-no-changes)"
    ),
]
COMMANDS = [step for step in STEPS if isinstance(step, Command)]
NEXT = "the next command"
SOURCES = {
    "wheel": {},
    "git": {"make wheel": "true", "dist/*.whl": shlex.quote(f"git+{ROOT.as_uri()}")},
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
        "DIGEST": "$(pic diff | sed -n 's/.*--acknowledge //p')",
    }
    for old, new in replacements.items():
        command = command.replace(old, new)
    return command


def _lines() -> Iterator[str]:
    for step in STEPS:
        if isinstance(step, File):
            yield f"printf %s {shlex.quote(step.text)} > {step.name} || exit"
        else:
            yield f"echo {NEXT}; {as_chosen(step.text)} || exit"


def type_commands(plane: ControlPlane, tools: Toolchain, folder: Path) -> Typed:
    kubectl = shlex.join([*tools.controlplane.kubectl, f"--cache-dir={folder}"])
    script = [f'kubectl() {{ command {kubectl} "$@"; }}']
    script += ["unset PULUMI_BACKEND_URL PULUMI_CONFIG_PASSPHRASE"]
    # No login and no git settings of the user count.
    variables = {"PULUMI_CREDENTIALS_PATH": str(folder), "GIT_CONFIG_GLOBAL": os.devnull}
    variables |= {"TMPDIR": str(folder), "PYTHONPATH": "", **COMMITTER}
    with Pangolin() as pangolin:
        script += [practice.functions(pangolin), *_lines(), 'ln -s "$VIRTUAL_ENV" "$TMPDIR/venv"']
        variables |= practice.variables(pangolin)
        with (
            workspace(tools, plane.kubeconfig, **variables) as shell,
            shell.start("bash", "-c", "\n".join(script)) as process,
        ):
            printed, _ = process.communicate(timeout=900)
    return Typed(process.returncode, printed, folder / "venv")
