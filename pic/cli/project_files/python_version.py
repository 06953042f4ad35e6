"""Keeps the Python of a project and of its jobs new enough for the running pic.

GitHub's workflows, uv and pyenv read it from the file `.python-version` of the project.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from pic.cli.project_files import requirements
from pic.cli.project_files.job_problem import JobProblem
from pic.cli.project_files.pipeline_files import create_file
from pic.core import text_files
from pic.core.version import PYTHON

FILE = ".python-version"
_IN_FILE = re.compile(r"^[^#\n]*?\b(3\.\d+)", re.MULTILINE)
# An input of the action setup-python, or the name of an image.
_IN_WORKFLOW = re.compile(
    r"""^[^#\n]*(?:python-version: *["']?|\bpython[:-])(3\.\d+)""", re.MULTILINE
)
_HOSTED_RUNNER = re.compile(r"^ *runs-on: *ubuntu-24\.04\b", re.MULTILINE)
_OF_HOSTED_RUNNER = "3.12"


def write(root: Path) -> Iterator[str]:
    """Write the file if a project lacks it, and yield a line for the user."""
    # Beside the requirements of another program, the file would choose that program's Python.
    if not os.path.lexists(root / FILE) and requirements.provides_pic(root):
        yield create_file(root, FILE, f"{PYTHON}\n")


def find_file_problem(root: Path) -> JobProblem | None:
    """Say why the file of a project would give a job no Python for this pic."""
    if not os.path.lexists(root / FILE):
        return None
    named = _IN_FILE.search(text_files.read_for_search(root / FILE))
    if named and not _is_too_old(named[1]):
        return None
    what = f"Python {named[1]}" if named else "no version of Python"
    return JobProblem(
        f"{FILE} names {what}, but this pic needs {PYTHON}",
        f"Write {PYTHON} into that file. If another program needs it as it is,"
        f" {requirements.propose_subfolder(root)}",
    )


def find_outdated_python(workflow: str) -> str:
    """Return the Python that the text of a workflow uses, if it is too old; else an empty text."""
    named = _IN_WORKFLOW.findall(workflow)
    if not named and "python-version" not in workflow and _HOSTED_RUNNER.search(workflow):
        named = [_OF_HOSTED_RUNNER]
    return next(filter(_is_too_old, named), "")


def _is_too_old(version: str) -> bool:
    return list(map(int, version.split("."))) < list(map(int, PYTHON.split(".")))
