"""Types the README, the tutorial and the guides into one shell, in the practice environment.

PIC_TUTORIAL_SOURCE is `checkout`, the default; `wheel`: what `make wheel` builds; or `git`: the
last commit of this checkout, by its URL.
"""

import os
import re
import shlex
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from dev.controlplane import ControlPlane
from dev.demos import practice
from dev.harness.environment import read_installer_variables
from dev.harness.workspace import ROOT, workspace
from dev.setup.programs import helm
from dev.toolchain import Toolchain
from dev.toolchain.context import Context
from pic.core.origin import DISTRIBUTION
from tests.support.practice_steps import (
    BEFORE_IMPORT,
    BEFORE_PULUMI_UP,
    BEFORE_REVIEW,
    INTO_README_REPOSITORY,
    INTO_REPOSITORY,
    WITH_OPERATOR,
    ask_pangolin,
)
from tests.support.typed_pages import GUIDES, Command, File, read_readme_blocks, steps

CHECKOUT = Command(f"cd {shlex.quote(str(ROOT))}")
# These replace an answer to Pulumi or to pic, or spare a preview.
UNATTENDED = {
    "pulumi up": "pulumi up --yes --skip-preview",
    "pulumi destroy": "pulumi destroy --yes --skip-preview",
    "--job-kubeconfig": "--yes --job-kubeconfig",
    "~/": "$TMPDIR/",
    "PANGOLIN_URL=https://pangolin.example.com": "PANGOLIN_URL=$PANGOLIN_URL",
    "read -rs PANGOLIN_API_KEY": 'read -rs PANGOLIN_API_KEY <<< "$PANGOLIN_API_KEY"',
}
# `pic init` asks only at a terminal, where a reader presses Enter at each question.
AT_TERMINAL = r"""at_terminal() {
  printf '\n%.0s' {1..20} |
    python3 -c 'import pty, sys; sys.exit(bool(pty.spawn(sys.argv[1:])))' "$@"
}"""
SETUP_FILE = 'import sys, yaml; print(next(yaml.safe_load_all(sys.stdin))["data"]["setup.json"])'


def _add_answers(step: File | Command) -> File | Command:
    """Return a step with the answers that its page tells the reader to give."""
    if isinstance(step, File):
        return step
    text = step.text
    for old, new in UNATTENDED.items():
        text = text.replace(old, new)
    return replace(step, text=re.sub(r"(^|&& )(pic init)", r"\1at_terminal \2", text))


def _as_reader(page: str) -> Iterator[File | Command]:
    return map(_add_answers, steps(page))


def _remove_leftovers() -> Iterator[Command]:
    """Yield what gives the next reader a cluster and a shell without traces of a project."""
    # A job's account would draw the register of the operator's example to the tutorial's.
    kinds = "sa,secret,role,rolebinding,clusterrole,clusterrolebinding"
    yield Command(f"kubectl delete {kinds} -A -l pic.ingress.k8s.io/job")
    yield Command("kubectl delete ingress --all --all-namespaces")
    yield Command('rm "$TMPDIR/pic.kubeconfig"')
    yield Command("unset PULUMI_CONFIG_PASSPHRASE PULUMI_RUN_PROGRAM")


def _follow_readme() -> Iterator[File | Command]:
    """Yield the README's three uses in their order, and then let its job deploy a new login."""
    *_, job = _as_reader("run-on-a-schedule")
    yield from BEFORE_PULUMI_UP
    yield from BY_HAND
    yield from INTO_README_REPOSITORY
    yield from SCHEDULE
    yield Command("project=$PWD")
    yield from REVIEW
    yield Command("ls .github/workflows", ("pic-review-prod.yml", "pic-schedule-prod.yml"))
    yield ask_pangolin("shop.example.com public")
    yield Command("kubectl -n apps annotate ingress shop pangolin.ingress.k8s.io/sso-roles=Member")
    yield Command(f'cd "$project" && {job.text}')
    yield ask_pangolin("shop.example.com login")
    yield Command("pulumi destroy --yes --skip-preview --stack prod")
    yield Command("kubectl delete namespace apps pic")
    yield from _remove_leftovers()


def _as_watcher() -> Iterator[Command]:
    """Yield what the chart's pod does first, with the values of the page on the state."""
    program = helm.find(Context())
    if program is None:
        return
    render = shlex.join([str(program), "template", "pic", str(ROOT / "deploy" / "chart")])
    yield Command(r"""id=$(sed -n 's/.*pic:stackId: \W*\(\w*\).*/\1/p' stacks/Pulumi.prod.yaml)""")
    yield Command('pod=$(mktemp -d) && cp -R Pulumi.yaml __main__.py plugins .venv "$pod"')
    yield Command(
        f'sed "s/1a2b3c4d5e6f7a8b/$id/" values.yaml | {render} --namespace pic --values -'
        " --set pangolin.url=https://pangolin.example.com"
        ' --set "pangolin.apiUrl=$PANGOLIN_URL/api/v1/integration"'
        ' --set "pangolin.org=$PANGOLIN_ORG" --show-only templates/setup.yaml'
        f' | .venv/bin/python -c {shlex.quote(SETUP_FILE)} > "$pod/setup.json"'
    )
    yield Command(
        '(cd "$pod" && mkdir state && pic init --from-chart setup.json && pic up --yes)',
        shown=("Done: 2 adopted.",),
    )


def _ways_to_run() -> Iterator[File | Command]:
    """Yield the guides to deploy by hand and to review, and hand the stack to a job and a pod."""
    *deploy, destroy = _as_reader("pulumi-up")
    yield from BEFORE_PULUMI_UP
    yield from deploy
    yield INTO_REPOSITORY
    yield Command("by_hand=$PWD")
    yield from _as_reader("run-on-a-schedule")
    yield from BEFORE_REVIEW
    yield from steps("review-a-pull-request")
    yield Command('cd "$by_hand"')
    yield from _as_reader("state")
    yield from _as_watcher()
    yield destroy
    yield from _remove_leftovers()


def _read_guide(page: str) -> Iterator[File | Command]:
    if page == "migrating":
        yield BEFORE_IMPORT
    yield from steps(page)


SET_UP, BY_HAND, SCHEDULE, REVIEW = (
    list(map(_add_answers, block)) for block in read_readme_blocks()
)
TUTORIAL = list(_as_reader("tutorial"))
# The guides send their readers to the tutorial to install pic, but not for its project.
PROJECT = TUTORIAL.index(Command("mkdir $TMPDIR/hosts && cd $TMPDIR/hosts"))
WITH_PROJECT = [*TUTORIAL[PROJECT:], *(step for page in GUIDES for step in _read_guide(page))]
STEPS = [
    CHECKOUT,
    *SET_UP,
    # The tutorial installs pic with the README's commands, and once is enough.
    *(step for step in TUTORIAL[:PROJECT] if step not in SET_UP),
    *_follow_readme(),
    *_ways_to_run(),
    # The simulated Pangolin serves no visitors, so the pages tell its users to skip curl.
    *(step for step in WITH_PROJECT if not step.text.startswith("curl ")),
    # The operator's example starts in a fresh cluster, and in the checkout.
    Command("kubectl -n demo delete ingress --all"),
    Command("kubectl delete namespace pic"),
    CHECKOUT,
    *WITH_OPERATOR,
    # A colleague who has only the Pulumi CLI can clone a project of `pic init`, and deploy it.
    Command('git init --quiet && git add . && git commit --quiet --message "Expose hello"'),
    Command('clone=$(mktemp -d) && git clone --quiet . "$clone"'),
    Command(
        '(PATH=${PATH#*:} && cd "$clone" &&'
        " PULUMI_CONFIG_PASSPHRASE= pulumi up --stack prod --yes --expect-no-changes)"
    ),
]
COMMANDS = [step for step in STEPS if isinstance(step, Command)]
NEXT = "the next command"
INSTALL = "uv tool install --force --python 3.15"
SOURCES = {
    "checkout": f"{INSTALL} .",
    "wheel": f"make wheel && {INSTALL} dist/*.whl",
    "git": f"{INSTALL} {shlex.quote(f'git+{ROOT.as_uri()}')}",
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
        SOURCES["checkout"]: SOURCES[os.environ.get("PIC_TUTORIAL_SOURCE") or "checkout"],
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


def _confine_uv(folder):
    """Return the variables that keep uv away from the user's own installation of pic."""
    return {
        "UV_TOOL_DIR": str(folder / "tools"),
        "UV_TOOL_BIN_DIR": str(folder / ".local" / "bin"),
        "UV_PYTHON_DOWNLOADS": "never",
        "UV_SYSTEM_CERTS": "true",
    }


def type_commands(plane: ControlPlane, tools: Toolchain, folder: Path) -> Typed:
    kubectl = shlex.join([*tools.controlplane.kubectl, f"--cache-dir={folder}"])
    script = [f'kubectl() {{ command {kubectl} "$@"; }}', AT_TERMINAL]
    script += [f'uv() {{ {shlex.quote(sys.executable)} -m uv "$@"; }}']
    script += ["unset PULUMI_BACKEND_URL PULUMI_CONFIG_PASSPHRASE"]
    # uv needs the user's home for its settings, but no login to Pulumi may count.
    variables = read_installer_variables() | tools.environment()
    variables["PULUMI_CREDENTIALS_PATH"] = str(folder)
    variables |= {"TMPDIR": str(folder), **COMMITTER, **_confine_uv(folder)}
    with practice.create_pangolin() as pangolin:
        script += [practice.functions(pangolin), *_lines()]
        variables |= practice.variables(pangolin)
        with (
            workspace(tools, plane.kubeconfig, **variables) as shell,
            shell.start("bash", "-c", "\n".join(script)) as process,
        ):
            printed, _ = process.communicate(timeout=900)
    return Typed(process.returncode, printed, folder / "tools" / DISTRIBUTION)
