"""Finds the words that start pic in the user's shell, with which each printed command begins.

`pic` is also a program of groff, and the requirements of a clone install no command at all.
"""

import os
import shlex
import shutil
import sys
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from pic.core.wording import PROGRAM_VARIABLE, SCHEDULE_VARIABLE

FIRST = "pic"
SECOND = "picctl"
_JOB_VARIABLES = ("GITHUB_ACTIONS", "GITLAB_CI", SCHEDULE_VARIABLE)


def find_command(
    environment: Mapping[str, str], typed: str = FIRST, python: str = sys.executable
) -> str:
    """Return a name of pic that is on PATH, or else a command with a path.

    Args:
        environment: Has the user's PATH, or the choice of the pic that has started this process.
        typed: The name to prefer.
        python: The interpreter that runs pic.
    """
    if inherited := environment.get(PROGRAM_VARIABLE):
        return inherited
    # The reader of a job's output types on another machine, whose PATH is unknown.
    if "PATH" not in environment or any(map(environment.get, _JOB_VARIABLES)):
        return typed
    for name in (typed, SECOND):
        if _find_own_script(name, environment["PATH"]):
            return name
    if script := _find_own_script(typed, str(Path(python).parent)):
        # A project's .venv has only a link, and some advice is to remove that folder first.
        return _format_path(script.resolve())
    return f"{_format_path(Path(python))} -m pic"


def find_command_under_pulumi(environment: Mapping[str, str], python: str = sys.executable) -> str:
    """Return the command for a Pulumi program, whose PATH begins with the project's environment."""
    first, _, users_path = environment.get("PATH", "").partition(os.pathsep)
    if first and Path(first).resolve() == Path(python).parent.resolve():
        environment = {**environment, "PATH": users_path}
    return find_command(environment, python=python)


def _find_own_script(name: str, search_path: str) -> Path | None:
    """Return the program that a name starts, if it is pic. Only pic has a picctl beside it."""
    found = shutil.which(name, path=search_path)
    if not found:
        return None
    script = Path(found)
    for folder in (script.parent, script.resolve().parent):
        if shutil.which(SECOND, path=folder):
            return script
    return None


def _format_path(program: Path) -> str:
    """Return a path for a shell, relative if it is in a subfolder of the current one."""
    program = Path(os.path.normpath(program))
    # The current folder may have been deleted.
    with suppress(OSError):
        if Path.cwd() in program.parent.parents:
            program = program.relative_to(Path.cwd())
    return shlex.quote(program.as_posix())
