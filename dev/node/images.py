"""Brings images to the guest, which has no registry.

An emulated guest would take minutes to unpack an image of pic. So it imports only the image's
configuration, and mounts a disk with the image's files in the place of the unpacked layer.
"""

import hashlib
import io
import json
import shutil
import tarfile
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from dev.image import bases, stages
from dev.image.store import Store, execute
from dev.node import disks
from dev.toolchain.choice import resolve_engine
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.lock import one_at_a_time

REPOSITORY = "localhost/pic"
CURRENT = "checkout"  # the tag of the image with the files of this checkout
EARLIER = "e820930e"  # the commit of the release from which the tests upgrade, and its image's tag
PAUSE, NEWT = "localhost/pause", "localhost/newt"
STAND_IN = "stand-in"  # the tag of both

# The real newt needs a real Pangolin. This one claims a tunnel as soon as it has credentials.
_NEWT = b"""#!/bin/sh
test -n "$NEWT_ID" && test -n "$NEWT_SECRET" && touch "$HEALTH_FILE" || exit 1
trap exit TERM
sleep 86400 & wait
"""
_COMMANDS = ("sh", "cat", "date", "find", "rm", "sleep", "stat", "test", "touch")


@dataclass(frozen=True)
class Image:
    """An image of pic.

    Attributes:
        config: The part `config` of its configuration, with the user and the entry point.
        disk: A disk with its files.
    """

    name: str
    config: Mapping[str, object]
    disk: Path


def of_pic(context: Context) -> list[Image]:
    """Return the checkout's image, which must be in the store, and the earlier release's.

    Raises:
        ToolchainError: A step fails.
    """
    store = Store(context.cache / "image", context.echo)
    with one_at_a_time(store.root, "image", context.echo):
        if not store.has(f"{REPOSITORY}:{EARLIER}"):
            _build_earlier(context, store)
        return [_on_disk(store, tag, context.cache / "node") for tag in (CURRENT, EARLIER)]


def check_out_earlier(checkout: Path, folder: Path) -> None:
    """Write the files of the earlier release into a folder.

    Raises:
        ToolchainError: The checkout lacks that commit.
    """
    archive = folder / "release.tar"
    try:
        execute(["git", "-C", checkout, "archive", f"--output={archive}", EARLIER])
    except ToolchainError as error:
        problem = f"this needs the commit {EARLIER}. In a shallow clone: git fetch --unshallow"
        raise ToolchainError(problem) from error
    execute(["tar", "-xf", archive, "-C", folder])
    archive.unlink()


def copy_build_files(checkout: Path, folder: Path) -> None:
    """Give an earlier release the checkout's Containerfile, and what that file needs.

    Both images then share the stages that take long to build. The release keeps its own locks.
    """
    missing_locks = [name for name in stages.LOCKS if not (folder / name).exists()]
    for name in ("deploy/Containerfile", "deploy/Containerfile.dockerignore", *missing_locks):
        shutil.copy(checkout / name, folder / name)


def write_outline(image: Image, device: str, folder: Path) -> None:
    """Write an archive of the image whose only file names the guest's device with the real ones."""
    _write(folder / f"{device}.tar", image.name, image.config, _tar({".disk": device.encode()}))


def write_stand_ins(busybox: Path, folder: Path) -> None:
    """Write the archives of the image that holds a pod's namespaces, and of newt's stand-in."""
    files = {"bin/busybox": busybox.read_bytes(), "bin/newt": _NEWT}
    layer = _tar(files, {f"bin/{name}": "busybox" for name in _COMMANDS})
    pause = {"Entrypoint": ["/bin/sleep", "86400"], "User": "65535"}
    _write(folder / "pause.tar", f"{PAUSE}:{STAND_IN}", pause, layer)
    _write(folder / "newt.tar", f"{NEWT}:{STAND_IN}", {"Cmd": ["newt"]}, layer)


def _build_earlier(context: Context, store: Store) -> None:
    python = bases.python_base(store, [])
    files = bases.pulumi_files(resolve_engine(context), context.checkout)
    pulumi = bases.pulumi_base(store, python, files)
    with tempfile.TemporaryDirectory() as folder:
        check_out_earlier(context.checkout, Path(folder))
        copy_build_files(context.checkout, Path(folder))
        stages.build(store, Path(folder), f"{REPOSITORY}:{EARLIER}", python, pulumi)


def _on_disk(store: Store, tag: str, cache: Path) -> Image:
    name = f"{REPOSITORY}:{tag}"
    facts = json.loads(store.buildah("inspect", "--type=image", name))
    disk = cache / f"pic-{tag}-{facts['FromImageID'][:16]}.img"
    if not disk.exists():
        store.echo(f"node: writing {name} to a disk")
        cache.mkdir(exist_ok=True)
        for outdated in cache.glob(f"pic-{tag}-*"):
            outdated.unlink()
        container = store.buildah("from", "--pull=never", name)
        try:
            disks.write(Path(store.buildah("mount", container)), disk, "2G")
        finally:
            store.buildah("rm", container)
    return Image(name, facts["OCIv1"]["config"], disk)


def _write(path: Path, name: str, config: Mapping[str, object], layer: bytes) -> None:
    layers = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}
    image = {"architecture": "amd64", "os": "linux", "config": config, "rootfs": layers}
    manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
    files = {
        "manifest.json": json.dumps(manifest).encode(),
        "config.json": json.dumps(image).encode(),
        "layer.tar": layer,
    }
    path.write_bytes(_tar(files))


def _tar(files: Mapping[str, bytes], links: Mapping[str, str] | None = None) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o755
            archive.addfile(entry, io.BytesIO(content))
        for name, target in (links or {}).items():
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = tarfile.SYMTYPE, target
            archive.addfile(entry)
    return buffer.getvalue()
