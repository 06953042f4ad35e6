"""Installs packages of conda-forge into the shared cache, with micromamba, mamba or conda."""

import hashlib
import shutil
from collections.abc import Sequence
from pathlib import Path

from dev.toolchain import commands
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.lock import one_at_a_time
from dev.toolchain.progress import Progress

_INSTALLERS = ("micromamba", "mamba", "conda")
_CHANNEL = ("--override-channels", "--channel", "conda-forge")
_LIMIT = 600.0  # seconds
_COMPLETE = ".complete"


def installed(context: Context, packages: Sequence[str]) -> Path | None:
    """Return the folder with the programs of an earlier installation, if it was completed."""
    root = _root(context, packages)
    return root / "env" / "bin" if (root / _COMPLETE).exists() else None


def install(context: Context, packages: Sequence[str]) -> Path:
    """Return the folder with the programs of some packages; install them if they are missing.

    Raises:
        ToolchainError: No installer is on PATH, or it fails.
    """
    if folder := installed(context, packages):
        return folder
    installer = find_installer(context)
    root, what = _root(context, packages), " ".join(packages)
    with one_at_a_time(root, what, context.echo):
        if not (root / _COMPLETE).exists():
            context.echo(f"{installer.name}: installing {what} from conda-forge")
            _create(context, installer, root, packages)
            (root / _COMPLETE).touch()
    return root / "env" / "bin"


def find_installer(context: Context) -> Path:
    """Return the first installer on PATH.

    Raises:
        ToolchainError: There is none.
    """
    installer = next(filter(None, map(context.which, _INSTALLERS)), None)
    if installer is None:
        raise ToolchainError(
            "no micromamba, mamba or conda on PATH: to install one is the quickest way"
        )
    return installer


def _create(context: Context, installer: Path, root: Path, packages: Sequence[str]) -> None:
    # An environment cannot be moved into place: its files contain its path.
    shutil.rmtree(root / "env", ignore_errors=True)
    result = commands.run(
        [installer, "create", "--prefix", root / "env", "--yes", "--quiet", *_CHANNEL, *packages],
        env=context.environ,
        cwd=root,
        progress=Progress(f"{installer.name}: installing", context.echo, context.line_every),
        limit=_LIMIT,
    )
    if result.code:
        reason = result.tail.rpartition("\n")[2] or f"exit code {result.code}"
        raise ToolchainError(f"{installer.name} failed: {reason}")


def _root(context: Context, packages: Sequence[str]) -> Path:
    return context.cache / f"conda-{hashlib.sha256(' '.join(packages).encode()).hexdigest()[:16]}"
