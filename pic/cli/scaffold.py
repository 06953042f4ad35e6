"""Writes the files of a new project for `pic init`. It never overwrites one."""

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from pic.cli import shipped
from pic.core.errors import SettingsError

PROJECT_FILE = "Pulumi.yaml"
# The files of each forge, and where they go.
PIPELINES = {
    "github": ("github/*.yml", ".github/workflows/"),
    "gitlab": ("gitlab/pic.gitlab-ci.yml", ""),
}
_COPIED = (
    *("__main__.py", "requirements.txt", "stacks/Pulumi.example.yaml", "plugins/start.sh"),
    *(f"plugins/{name}/pulumi-resource-{name}" for name in ("pangolin", "pihole")),
    # Last, so that a second `pic init` completes a project that the first could not.
    PROJECT_FILE,
)


def write(root: Path, stack: str, forge: str | None) -> Iterator[str]:
    """Write a project unless the folder has one, and its pipelines; yield a line for each file.

    Raises:
        SettingsError: A file cannot be written.
    """
    try:
        if not (root / PROJECT_FILE).exists():
            yield from _project(root)
        if forge:
            yield from _pipelines(root, stack, forge)
    except OSError as error:
        problem = f"{error.filename}: {error.strerror}. Correct that, and run pic init again"
        raise SettingsError([problem]) from error


def _project(root: Path) -> Iterator[str]:
    yield _create(root, ".gitignore", ".venv\n.pulumi/\n__pycache__/\n")
    for name in _COPIED:
        yield _create(root, name, (shipped.ROOT / name).read_text(encoding="utf-8"))
    if sys.prefix != sys.base_prefix and not os.path.lexists(root / ".venv"):
        (root / ".venv").symlink_to(sys.prefix)
        yield "linked .venv to the environment of pic, for a plain pulumi up"


def _pipelines(root: Path, stack: str, forge: str) -> Iterator[str]:
    pattern, folder = PIPELINES[forge]
    for source in sorted((shipped.ROOT / "deploy" / "ci").glob(pattern)):
        text = re.sub(r"\bprod\b", stack, source.read_text(encoding="utf-8"))
        yield _create(root, f"{folder}{source.name}", text)
    yield "The pipelines need secrets and a version of pic: see pic help pipelines"


def _create(root: Path, name: str, text: str) -> str:
    path = root / name
    if os.path.lexists(path):
        return f"kept {name}, which exists already"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch(0o777 if text.startswith("#!") else 0o666, exist_ok=False)
    path.write_text(text, encoding="utf-8")
    return f"wrote {name}"
