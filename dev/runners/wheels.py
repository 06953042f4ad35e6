"""Keeps the wheels that a job installs in a folder, which takes the place of the package index."""

import hashlib
import re
import subprocess
import sys
import sysconfig
from importlib import metadata
from pathlib import Path

from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.lock import one_at_a_time

# With it, pip builds a pic that comes from git.
_BACKEND = "hatchling"
_COMPLETE = ".complete"


def find(context: Context) -> Path | None:
    """Return the folder, if it is complete."""
    folder = _folder(context)
    return folder if (folder / _COMPLETE).exists() else None


def fetch(context: Context) -> None:
    """Download the wheels, unless the cache has them.

    Raises:
        ToolchainError: pip fails.
    """
    folder = _folder(context)
    with one_at_a_time(folder, "the wheels of a job", context.echo):
        if find(context):
            return
        context.echo("test-runners: downloading the wheels of a job")
        (lock := folder / "requirements.txt").write_text(_lock(context))
        pip = [context.python, "-m", "pip", "download", "--quiet", "--disable-pip-version-check"]
        flags = ["--no-deps", "--only-binary=:all:", "--require-hashes", f"--dest={folder}"]
        if subprocess.call([*pip, *flags, f"--requirement={lock}"], env=context.environ):
            raise ToolchainError("pip could not download the wheels of a job")
        (folder / _COMPLETE).touch()


def _lock(context: Context) -> str:
    """Return pic's lock, and the entries of the development lock that building pic adds."""
    own = (context.checkout / "requirements.txt").read_text()
    development = (context.checkout / "requirements-dev.txt").read_text()
    needed = {re.split(r"[^\w-]", it)[0] for it in (_BACKEND, *(metadata.requires(_BACKEND) or ()))}
    entries = re.split(r"(?m)^(?=\w)", development)
    return own + "".join(it for it in entries if it.partition("==")[0] in needed and it not in own)


def _folder(context: Context) -> Path:
    key = f"{sys.implementation.cache_tag} {sysconfig.get_platform()} {_lock(context)}"
    return context.cache / f"wheels-{hashlib.sha256(key.encode()).hexdigest()[:16]}"
