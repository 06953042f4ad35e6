"""Makes the requirements.txt of a project, from which Pulumi builds `.venv` in a clone.

It names pic itself, by its commit or as a wheel in the project, because no index has pic. An
installer does not read pic's lock, so the other packages get the versions that it has chosen.
"""

import contextlib
import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path

from pic.backend.installation import PLUGIN_SDK
from pic.cli import shipped
from pic.cli.project_files import wheel
from pic.core import wording
from pic.core.origin import DISTRIBUTION, Origin
from pic.core.version import installed_version

FILE = "requirements.txt"
_PIN = re.compile(r"^([A-Za-z0-9][A-Za-z0-9._-]*)==([^\s;]+)\s*\\?$", re.MULTILINE)
NAMES_PIC = re.compile(
    rf"^[^#\n]*{DISTRIBUTION.replace('-', '[-_.]')}", re.MULTILINE | re.IGNORECASE
)


@dataclass(frozen=True)
class PackageSource:
    """Where a clone gets the running pic."""

    line: str  # of requirements.txt; empty if pip cannot install this pic
    caveat: str = ""
    is_wheel: bool = False  # then the line is a path in the project


def choose_source(origin: Origin) -> PackageSource:
    """Choose the commit where it is known, and else a wheel of the installed files."""
    if origin.requirement and not origin.url.startswith("file:"):
        pushed = "only what is committed and pushed in your checkout of pic"
        return PackageSource(
            origin.requirement, f"A clone gets {pushed}" if origin.kind == "checkout" else ""
        )
    if origin.requirement:
        return _make_local_source(origin.requirement, origin.url)
    if origin.kind == "checkout" and origin.path:
        url = origin.path.as_uri()
        line = Origin("git", url, origin.commit).requirement or f"{DISTRIBUTION} @ {url}"
        return _make_local_source(line, url)
    if name := wheel.find_file_name():
        # Wheels of one release have one name, so the folder tells them apart.
        folder = installed_version().replace("+", "-")
        return PackageSource(f"./vendor/pic-{folder}/{name}", is_wheel=True)
    return PackageSource("", f"This pic is not installed as a package. Add its git URL to {FILE}")


def choose_job_source(origin: Origin) -> PackageSource:
    """Prefer a wheel to a folder of this machine or to ssh, since a runner can use neither."""
    is_reachable = origin.requirement and origin.url.startswith(("https://", "http://"))
    if not is_reachable and wheel.find_file_name():
        return choose_source(Origin("wheel"))
    return choose_source(origin)


def parse_pins(written: str) -> dict[str, str]:
    """Return the version of each package that the text of a requirements file pins."""
    return dict(_PIN.findall(written))


def read_installed_versions() -> dict[str, str]:
    """Return the versions in which the running pic has the packages of its lock."""
    versions = {}
    for package in parse_pins(_read_lock_file()):
        # A newer version of a dependency may no longer need this package.
        with contextlib.suppress(metadata.PackageNotFoundError):
            versions[package] = metadata.version(package)
    return versions


def render_file(root: Path, source: PackageSource, versions: Mapping[str, str]) -> str:
    """Return the file for a project that already has the wheel, if the source is one."""
    lock = _read_lock_file()
    head = (
        "# To upgrade: install the new pic, delete this file and .venv, and run pic init again.\n"
    )
    # Only the lock has hashes. They are worth keeping as long as both choose the same plugin.
    if source.is_wheel and versions.get(PLUGIN_SDK) == parse_pins(lock)[PLUGIN_SDK]:
        digest = hashlib.sha256((root / source.line).read_bytes()).hexdigest()
        return f"{head}{source.line} --hash=sha256:{digest}\n{lock}"
    # One hash makes pip demand a hash of everything, and a repository has none.
    pinned = "".join(f"{package}=={version}\n" for package, version in versions.items())
    return f"{head}{source.line}\n{pinned}"


def find_problem(written: str, source: PackageSource, commit: str) -> str:
    """Say why an existing file does not give a clone the running pic; empty if it does."""
    remedy = (
        f"To use this pic, delete {FILE} and .venv, and run"
        f" {wording.format_stack_command('init')} again"
    )
    if not NAMES_PIC.search(written):
        return f"{FILE} does not list pic, so a plain pulumi up fails in a clone. {remedy}"
    # By the commit alone, because one colleague uses ssh and another https.
    if (commit or source.line) not in written:
        return f"{FILE} names another installation of pic than this one. {remedy}"
    if difference := find_plugin_mismatch(written):
        return f"{difference}. {remedy}"
    return ""


def find_plugin_mismatch(written: str) -> str:
    """Say that a file chooses another Kubernetes plugin than the running pic; empty if not."""
    pinned = parse_pins(written).get(PLUGIN_SDK)
    installed = metadata.version(PLUGIN_SDK)
    if pinned in (None, installed):
        return ""
    return (
        f"{FILE} pins {PLUGIN_SDK} {pinned}, but this pic has {installed}, so they deploy with"
        " different versions of Pulumi's Kubernetes plugin"
    )


def _read_lock_file() -> str:
    return (shipped.ROOT / FILE).read_text(encoding="utf-8")


def _make_local_source(line: str, url: str) -> PackageSource:
    return PackageSource(
        line, f"Only this machine has {url}. Put a URL that others can reach into {FILE}"
    )
