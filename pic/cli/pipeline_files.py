"""Writes the pipelines of a stack for `pic init --ci`. It never overwrites a file."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from pic.cli import shipped
from pic.core.errors import SettingsError

# The files of each forge, and where they go.
_FILES = {
    "github": ("github/*.yml", ".github/workflows/"),
    "gitlab": ("gitlab/pic.gitlab-ci.yml", ""),
}
FORGES = tuple(_FILES)


def write(root: Path, stack: str, forge: str) -> Iterator[str]:
    """Write the pipelines of a stack; yield a line for each file, then what is left to do.

    Raises:
        SettingsError: A file cannot be written.
    """
    pattern, folder = _FILES[forge]
    try:
        for source in sorted((shipped.ROOT / "deploy" / "ci").glob(pattern)):
            text = re.sub(r"\bprod\b", stack, source.read_text(encoding="utf-8"))
            yield _create(root, f"{folder}{source.name}", text)
    except OSError as error:
        problem = f"{error.filename}: {error.strerror}. Correct that, and run pic init again"
        raise SettingsError([problem]) from error
    yield "The pipelines need secrets and a version of pic: see pic help pipelines"


def _create(root: Path, name: str, text: str) -> str:
    path = root / name
    if os.path.lexists(path):
        return f"kept {name}, which exists already"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return f"wrote {name}"
