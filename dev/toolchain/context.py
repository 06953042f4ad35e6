"""Holds what the resolver knows about the machine, as one value that a test can build."""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from dev.harness.environment import read_installer_variables
from dev.toolchain import versions
from dev.toolchain.model import Echo

CHECKOUT = Path(__file__).parents[2]


def free_bytes(directory: Path) -> int:
    """Return the free bytes on the disk of a directory, which need not exist yet.

    Raises:
        OSError: The file system does not answer.
    """
    existing = next(parent for parent in (directory, *directory.parents) if parent.exists())
    return shutil.disk_usage(existing).free


@dataclass(frozen=True)
class Context:
    """Holds the environment, the checkout, the free disk space and where messages go."""

    echo: Echo = print
    environ: Mapping[str, str] = field(
        default_factory=lambda: os.environ | read_installer_variables()
    )
    checkout: Path = CHECKOUT
    modules: Path = Path(__file__).parent
    python: str = sys.executable
    free: Callable[[Path], int] = free_bytes
    line_every: float = 30.0  # seconds between progress lines without a terminal
    optimised: bool = False  # benchmarks need programs that are compiled as released ones are

    @property
    def silent(self) -> Context:
        """The same context without messages."""
        return replace(self, echo=lambda _: None)

    @property
    def cache(self) -> Path:
        """The cache directory that all checkouts of this user share."""
        if cache := self.environ.get("PIC_CACHE"):
            return Path(cache).absolute()
        base = self.environ.get("XDG_CACHE_HOME") or self._home / ".cache"
        return Path(base) / "pic"

    @property
    def pulumi_home(self) -> Path:
        """The PULUMI_HOME of the user's own CLI."""
        return Path(self.environ.get("PULUMI_HOME") or self._home / ".pulumi").absolute()

    def which(self, program: str) -> Path | None:
        """Find a program on PATH."""
        path = shutil.which(program, path=self.environ.get("PATH", os.defpath))
        return Path(path).absolute() if path else None

    def read_version(self, program: Path, argument: str = "--version") -> tuple[int, ...]:
        """Return the major and minor version that a program prints; empty if it prints none."""
        try:
            printed = subprocess.check_output(
                [program, argument],
                env=self.environ,
                stdin=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                text=True,
                timeout=60,
            )
        except OSError, subprocess.SubprocessError:
            return ()
        return versions.parse_version(printed)

    @property
    def _home(self) -> Path:
        return Path(self.environ.get("HOME") or Path.home())
