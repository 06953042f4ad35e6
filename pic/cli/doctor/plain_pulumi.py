"""Checks that a plain `pulumi up` finds pic: here, and in a clone of the project.

The verbs of pic run the program in their own process, so they work either way.
"""

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

from pic.cli.requirements import NAMES_PIC
from pic.core.json_values import Raw
from pic.report.findings import USAGE, Finding, failed, passed
from pic.targets.base.doctor_context import DoctorContext

NAME, REQUIREMENTS = "plain pulumi", "requirements.txt"

_MISSING = """import importlib.util, sys
print(*(name for name in sys.argv[1:] if not importlib.util.find_spec(name)))"""


def examine(context: DoctorContext, project: Raw) -> Iterator[Finding]:
    """Yield a finding for each thing that stops the CLI from running the project's program."""
    runtime = project.get("runtime")
    options = runtime.get("options") if isinstance(runtime, dict) else None
    if not isinstance(options, dict) or options.get("toolchain", "pip") != "pip":
        return
    if not (name := options.get("virtualenv")):
        return
    folder, brings_pic = context.root / str(name), _brings_pic(context.root)
    anew = f"delete {REQUIREMENTS}, and run pic init, which writes it with pic"
    if not os.path.lexists(folder):
        # The CLI makes a missing environment from the requirements.
        if not brings_pic:
            message = f"it cannot run: there is no {name}, and {REQUIREMENTS} lacks pic"
            yield failed(NAME, message, anew, USAGE)
        return
    if problem := _problem(folder / "bin" / "python", context):
        remedy = f"remove {name}, and run pulumi install"
        remedy = remedy if brings_pic else f"{anew}; then {remedy}"
        yield failed(NAME, f"it cannot run: {name} {problem}", remedy, USAGE)
    elif not brings_pic:
        yield passed(NAME, f"it runs here, but in no clone: {REQUIREMENTS} lacks pic", anew)


def _brings_pic(root: Path) -> bool:
    file = root / REQUIREMENTS
    lines = file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
    return (root / "pic" / "__init__.py").is_file() or bool(NAMES_PIC.search(lines))


def _problem(python: Path, context: DoctorContext) -> str:
    try:
        # Pulumi lists the packages with pip.
        answer = subprocess.run(  # noqa: S603 - the Python of the project, without a shell
            [python, "-c", _MISSING, "pic", "pulumi", "pulumi_kubernetes", "pip"],
            cwd=context.root,
            env=context.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=context.seconds,
            check=True,
        )
    except (OSError, subprocess.SubprocessError):
        return "has no Python that starts"
    return f"lacks {', '.join(answer.stdout.split())}" if answer.stdout.strip() else ""
