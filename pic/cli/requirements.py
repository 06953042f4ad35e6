"""Makes the requirements.txt of a project, from which Pulumi builds `.venv` in a clone.

It is pic's lock and pic itself, by its commit or as a wheel in the project. No index has pic.
"""

import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

from pic.cli import shipped, wheel
from pic.core import wording
from pic.core.origin import DISTRIBUTION, Origin
from pic.core.version import installed_version

FILE = "requirements.txt"
_HASH = re.compile(r" \\\n\s+--hash=\S+")
NAMES_PIC = re.compile(
    rf"^[^#\n]*{DISTRIBUTION.replace('-', '[-_.]')}", re.MULTILINE | re.IGNORECASE
)


@dataclass(frozen=True)
class Source:
    """Where a clone gets the running pic."""

    line: str  # of requirements.txt; empty if pip cannot install this pic
    caveat: str = ""
    is_wheel: bool = False  # then the line is a path in the project


def source_of(origin: Origin) -> Source:
    """Choose the commit where it is known, and else a wheel of the installed files."""
    if origin.requirement and not origin.url.startswith("file:"):
        pushed = "only what is committed and pushed in your checkout of pic"
        return Source(
            origin.requirement, f"A clone gets {pushed}" if origin.kind == "checkout" else ""
        )
    if origin.requirement:
        return _local(origin.requirement, origin.url)
    if origin.kind == "checkout" and origin.path:
        url = origin.path.as_uri()
        line = Origin("git", url, origin.commit).requirement or f"{DISTRIBUTION} @ {url}"
        return _local(line, url)
    if name := wheel.name():
        # Wheels of one release have one name, so the folder tells them apart.
        folder = installed_version().replace("+", "-")
        return Source(f"./vendor/pic-{folder}/{name}", is_wheel=True)
    return Source("", f"This pic is not installed as a package. Add its git URL to {FILE}")


def text(root: Path, source: Source) -> str:
    """Return the file for a project that already has the wheel, if the source is one."""
    lock = (shipped.ROOT / FILE).read_text(encoding="utf-8")
    head = (
        "# To upgrade: install the new pic, delete this file and .venv, and run pic init again.\n"
    )
    if source.is_wheel:
        digest = hashlib.sha256((root / source.line).read_bytes()).hexdigest()
        return f"{head}{source.line} --hash=sha256:{digest}\n{lock}"
    # One hash makes pip demand a hash of everything, and a repository has none.
    return f"{head}{source.line}\n{_HASH.sub('', lock)}"


def problem(written: str, source: Source, commit: str) -> str:
    """Say why an existing file does not give a clone the running pic; empty if it does."""
    remedy = f"To use this pic, delete {FILE} and .venv, and run {wording.for_stack('init')} again"
    if not NAMES_PIC.search(written):
        return f"{FILE} does not list pic, so a plain pulumi up fails in a clone. {remedy}"
    # By the commit alone, because one colleague uses ssh and another https.
    if (commit or source.line) not in written:
        return f"{FILE} names another installation of pic than this one. {remedy}"
    return ""


def _local(line: str, url: str) -> Source:
    return Source(line, f"Only this machine has {url}. Put a URL that others can reach into {FILE}")
