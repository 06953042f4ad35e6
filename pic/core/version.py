"""Names the pic that runs: its release, and a digest of its source."""

import hashlib
import os
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

# The image and the pipelines run pic without installing it, so no metadata can say this.
RELEASE = "0.13.0"
# The oldest Python that runs pic, and the one that a new project gets.
PYTHON = "3.15"
_PACKAGE = Path(__file__).parents[1]
_STAGES = {"a": "alpha", "b": "beta", "rc": "rc"}


@cache
def installed_version(package: Path = _PACKAGE) -> str:
    """Return a version such as `0.13.0+1f3a9c2e`, which is the same wherever one commit runs."""
    digest = hashlib.sha256()
    for name in sorted(_list_sources(package)):
        with open(f"{package}/{name}", "rb", buffering=0) as file:  # noqa: PTH123 - it is faster
            digest.update(b"\0".join((name.encode(), file.read(), b"")))
    release = RELEASE if package == _PACKAGE else _read_release(package)
    return f"{release}+{digest.hexdigest()[:8]}"


def is_replaced() -> bool:
    """Say whether pic's files have changed or gone since this process first asked its version."""
    try:
        return installed_version() != installed_version.__wrapped__()
    except OSError:
        return True


def spell_for_pulumi(package_version: str) -> str:
    """Return the version of a Python package as Pulumi demands it: `1.2.3rc1` is `1.2.3-rc.1`."""
    prerelease = re.fullmatch(r"([\d.]+)(a|b|rc)(\d+)", package_version)
    if not prerelease:
        return package_version
    release, stage, number = prerelease.groups()
    return f"{release}-{_STAGES[stage]}.{number}"


def _read_release(package: Path) -> str:
    """Return the release of another copy of pic, without running its code."""
    try:
        source = (package / "core/version.py").read_text(encoding="utf-8", errors="replace")
    except OSError:
        source = ""
    match = re.search(r'^RELEASE = "([\w.-]+)"', source, re.MULTILINE)
    return match[1] if match else "unknown"


def _list_sources(package: Path, folder: str = "") -> Iterator[str]:
    """Yield the relative paths of the source files. With pathlib, each run would be slower."""
    with os.scandir(f"{package}/{folder}") as entries:
        for entry in entries:
            if entry.is_dir(follow_symlinks=False) and entry.name != "__pycache__":
                yield from _list_sources(package, f"{folder}{entry.name}/")
            elif entry.name.endswith(".py"):
                yield folder + entry.name
