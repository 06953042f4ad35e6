"""Asks git a question that may stay unanswered, because pic also works without git."""

import subprocess
from collections.abc import Sequence
from pathlib import Path

_SECONDS = 30


def read_git_fields(folder: Path, arguments: Sequence[str], given: str = "") -> list[str]:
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
