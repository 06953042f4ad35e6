"""Writes the kubeconfig of one run of the engine where only this user can read it.

It has only the context that the guard has read, or a switch of contexts could make the engine
delete in another cluster.

The file ends with the run. A run that is killed leaves it behind, and the next run of this user
removes it: the folder of a living run is locked, and the kernel unlocks it when the run ends.
"""

import contextlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from pic.core import temporary
from pic.core.file_lock import try_lock

_PREFIX = "pic-kubeconfig"


def is_content(kubeconfig: str) -> bool:
    """Say whether the input of a provider is the file itself, and not its path."""
    return "\n" in kubeconfig or kubeconfig.lstrip().startswith("{")


@contextlib.contextmanager
def write_temporary_file(text: str, parent: Path | None = None) -> Iterator[Path]:
    """Write a kubeconfig for the time of a block.

    Args:
        text: The content of the file.
        parent: The folder for temporary files; None takes that of this machine.
    """
    folder, lock = _create_locked_folder(_choose_parent_folder(parent))
    try:
        path = folder / "config"
        with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            file.write(text)
        yield path
    finally:
        shutil.rmtree(folder, ignore_errors=True)
        os.close(lock)


def remove_abandoned(parent: Path | None = None) -> None:
    """Remove the folders that killed runs of this user have left."""
    for folder in _choose_parent_folder(parent).glob(f"{_format_folder_prefix()}*"):
        # A path that is no folder, belongs to others or has just gone stays as it is.
        with contextlib.suppress(OSError), _keep_folder_open(folder) as lock:
            if os.fstat(lock).st_uid == os.getuid() and try_lock(lock):
                shutil.rmtree(folder, ignore_errors=True)


def _create_locked_folder(parent: Path) -> tuple[Path, int]:
    while True:
        # `mkdtemp` gives the folder mode 0700.
        folder = Path(tempfile.mkdtemp(prefix=_format_folder_prefix(), dir=parent))
        # Another run may take the folder for an abandoned one before it is locked.
        with contextlib.suppress(FileNotFoundError):
            lock = _open_folder(folder)
            if try_lock(lock) and folder.exists():
                return folder, lock
            os.close(lock)


def _open_folder(folder: Path) -> int:
    return os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC)


@contextlib.contextmanager
def _keep_folder_open(folder: Path) -> Iterator[int]:
    number = _open_folder(folder)
    try:
        yield number
    finally:
        os.close(number)


def _choose_parent_folder(parent: Path | None) -> Path:
    return parent or temporary.choose_folder()


def _format_folder_prefix() -> str:
    return f"{_PREFIX}-{os.getuid()}-"
