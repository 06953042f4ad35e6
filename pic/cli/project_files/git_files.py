"""Asks git which projects a repository has, and which files a commit would leave out."""

import subprocess
from collections.abc import Sequence
from pathlib import Path

from pic.core.repository import Location
from pic.settings import project_file
from pic.settings.stack_file import list_stacks

_SECONDS = 30


def list_projects(top: Path) -> list[Path]:
    """Return the subfolders that have a project of pic with a stack."""
    pattern = f":(glob)*/**/{project_file.NAME}"
    paths = _run_git(top, ["ls-files", "-z", "--cached", "--others", "--exclude-standard", pattern])
    folders = sorted({(top / path).parent for path in paths})
    return [folder for folder in folders if project_file.is_own(folder) and list_stacks(folder)]


def describe_ignored_file(location: Location, paths: Sequence[str]) -> str:
    """Name the first of a project's paths that git ignores; empty if it ignores none.

    The files need not exist. A file that is committed already does not count.
    """
    given = "".join(f"./{path}\0" for path in paths)
    fields = _run_git(location.project, ["check-ignore", "-z", "--verbose", "--stdin"], given)
    for start in range(0, len(fields), 4):
        source, line, rule, path = fields[start : start + 4]
        if not rule.startswith("!"):
            return (
                f"git ignores {path.removeprefix('./')}, so the job would lack it. Narrow the rule"
                f" {rule} in line {line} of {location.format_path(source)}"
            )
    return ""


def _run_git(folder: Path, arguments: Sequence[str], given: str = "") -> list[str]:
    """Return the fields that git prints; none without git or without a repository."""
    try:
        result = subprocess.run(  # noqa: S603 - no shell
            ["git", "-C", str(folder), *arguments],  # noqa: S607 - the user's git
            input=given,
            capture_output=True,
            encoding="utf-8",
            errors="surrogateescape",
            timeout=_SECONDS,
            check=True,
        )
    except (OSError, subprocess.SubprocessError):
        return []
    return result.stdout.split("\0")[:-1]
