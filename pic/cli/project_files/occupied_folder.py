"""Refuses a folder in which pic's files would get mixed up with those of another program."""

import re
from pathlib import Path

from pic.cli.project_files import pipeline_files, requirements
from pic.core import text_files
from pic.core.errors import SettingsError
from pic.settings import project_file

_IMPORTS_PIC = re.compile(r"\b(?:from|import) pic\b")


def check_new_project(root: Path, source: requirements.PackageSource) -> None:
    """Refuse a folder that has no project yet, and cannot take one.

    Raises:
        SettingsError: It cannot.
    """
    if (root / project_file.NAME).exists():
        return
    program = root / "__main__.py"
    with pipeline_files.explain_file_errors():
        # That program declares no host, so Pulumi would plan to delete them all.
        if program.is_file() and not _IMPORTS_PIC.search(text_files.read_for_search(program)):
            raise _make_error(root, f"pulumi up would run your {program.name} in place of pic")
    if source.is_wheel:
        check_wheel_folder(root)


def check_wheel_folder(root: Path) -> None:
    """Refuse to create `vendor` where Go would look there for all of its dependencies.

    Raises:
        SettingsError: The folder is a Go module that has no `vendor`.
    """
    if (root / "go.mod").exists() and not (root / "vendor").exists():
        raise _make_error(root, "pic's folder vendor would break the Go module of your go.mod")


def _make_error(root: Path, problem: str) -> SettingsError:
    cure = f"Keep that file, and {requirements.propose_subfolder(root)}"
    return SettingsError([f"{problem}. {cure}. pic wrote nothing"])
