"""Builds the stages of deploy/Containerfile, and runs the result."""

import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from dev.image.store import ISOLATION, Store, named
from dev.toolchain.errors import ToolchainError
from pic.core.version import PYTHON

LOCKS = ("requirements.txt", "deploy/backends.txt", "deploy/installers.txt")


def build(store: Store, checkout: Path, image: str, python: str, pulumi: str) -> None:
    """Build the image on two bases. Its stage `runtime` is kept, so a rebuild is quick."""
    file = checkout / "deploy" / "Containerfile"
    options = (
        f"--ignorefile={file}.dockerignore",
        f"--build-arg=PYTHON_IMAGE={python}",
        f"--build-arg=PULUMI_IMAGE={pulumi}",
    )
    earlier = file.read_text().rpartition("\nFROM ")[0]
    locks = [checkout / name for name in LOCKS]
    runtime = named("pic-runtime", [earlier, python, pulumi, *(it.read_bytes() for it in locks)])
    if not store.has(runtime):
        store.echo("image: installing the packages of pic")
        with _wheels(store, locks) as volumes:
            store.build(runtime, file, checkout, *options, *volumes, "--target=runtime")
    store.echo(f"image: building {image}")
    kept = f"--build-context=runtime=container-image://{runtime}"
    store.build(image, file, checkout, *options, kept)
    # This removes the image that had the name before, unless a container still uses it.
    with suppress(ToolchainError):
        store.buildah("rmi", "--prune")


@contextmanager
def _wheels(store: Store, locks: list[Path]) -> Iterator[list[str]]:
    """Download the packages, and yield the options that make pip in a build install from them.

    The pip of this machine knows its index, proxy and authorities, and the build learns none.
    """
    with tempfile.TemporaryDirectory() as folder:
        download = ("download", "--quiet", "--disable-pip-version-check", f"--dest={folder}")
        choice = ("--no-deps", "--only-binary=:all:", f"--python-version={PYTHON}")
        files = (f"--requirement={lock}" for lock in locks)
        store.run([sys.executable, "-m", "pip", *download, *choice, *files])
        Path(folder, "pip.conf").write_text("[global]\nno-index = true\nfind-links = /mnt\n")
        yield [f"--volume={folder}:/mnt:ro", f"--volume={folder}/pip.conf:/etc/pip.conf:ro"]


def check(store: Store, checkout: Path, image: str) -> str:
    """Run check.sh in a container of the image, as its user, and return what that prints."""
    container = store.buildah("from", "--pull=never", image)
    try:
        volume = f"--volume={checkout / 'dev'}:/mnt:ro"
        return store.buildah("run", ISOLATION, volume, container, "sh", "/mnt/image/check.sh")
    finally:
        store.buildah("rm", container)
