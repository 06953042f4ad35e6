"""Runs buildah on a store of images that belongs to this project."""

import hashlib
import subprocess
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

from dev.toolchain.errors import ToolchainError
from dev.toolchain.model import Echo

type Words = Iterable[str | Path]
# Neither this isolation nor the driver vfs needs a container runtime or a module of the kernel.
ISOLATION = "--isolation=chroot"


def execute(command: Words) -> str:
    """Return what a command prints; its messages go to the terminal.

    Raises:
        ToolchainError: The command fails.
    """
    words = [str(word) for word in command]
    result = subprocess.run(words, check=False, stdout=subprocess.PIPE, text=True)
    if result.returncode:
        failure = f"{Path(words[0]).name} exited with code {result.returncode}"
        raise ToolchainError(f"{failure}\n{result.stdout}".strip())
    return result.stdout.strip()


def named(repository: str, inputs: Iterable[str | bytes]) -> str:
    """Return the name of a cached image, whose tag changes with everything that it is made of."""
    digest = hashlib.sha256()
    for value in inputs:
        digest.update(hashlib.sha256(value.encode() if isinstance(value, str) else value).digest())
    return f"localhost/{repository}:{digest.hexdigest()[:16]}"


@dataclass(frozen=True)
class Store:
    """Holds the folder of the images. buildah's own folder may use another storage driver."""

    root: Path
    echo: Echo = print
    run: Callable[[Words], str] = execute

    @property
    def command(self) -> list[str]:
        """The start of each command of buildah for this store."""
        folders = [f"--root={self.root / 'storage'}", f"--runroot={self.root / 'run'}"]
        return ["buildah", *folders, "--storage-driver=vfs"]

    def buildah(self, *words: str | Path) -> str:
        """Run one command of buildah, and return what it prints."""
        return self.run([*self.command, *words])

    def has(self, image: str) -> bool:
        """Say whether an earlier run has left an image."""
        return image in self.buildah("images", "--format={{.Name}}:{{.Tag}}").split()

    def build(self, image: str, file: Path, context: Path, *options: str) -> None:
        """Build a Containerfile from the images of the store alone."""
        # vfs would copy the whole file system for each instruction that became a layer.
        fixed = (ISOLATION, "--quiet", "--pull=never", "--layers=false")
        self.buildah("build", *fixed, f"--tag={image}", f"--file={file}", *options, context)
