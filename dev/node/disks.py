"""Makes the guest's kernel and disks, and keeps them in the toolchain's cache."""

import hashlib
import shutil
import tempfile
from collections.abc import Sequence
from pathlib import Path

from dev.image.store import execute
from dev.toolchain import kubernetes
from dev.toolchain.context import Context
from dev.toolchain.lock import one_at_a_time

# The cloud kernel of Debian 12 boots from an NVMe disk without an initramfs.
_KERNEL = ("--variant=extract", "--include=linux-image-cloud-amd64", "bookworm")
_SYSTEM = (
    "--variant=essential",
    "--include=containerd,runc,containernetworking-plugins,iptables,nftables,conntrack",
    "--include=iproute2,kmod,mount,busybox-static",
    "trixie",
)
_NODE_PROGRAMS = ("kubelet", "kube-proxy")


def kubernetes_programs(context: Context) -> Path:
    """Return the folder of conda-forge's Kubernetes, which also has the programs of a node."""
    return Path(kubernetes.from_conda(context).apiserver[0]).parent


def guest(context: Context, mirrors: Sequence[str] = ()) -> Path:
    """Return a folder with `vmlinuz`, `root.img` and `busybox`; make it if the cache lacks it."""
    programs = kubernetes_programs(context)
    digest = hashlib.sha256(repr((_KERNEL, _SYSTEM, programs)).encode()).hexdigest()[:16]
    folder = context.cache / "node" / f"guest-{digest}"
    with one_at_a_time(folder, "node", context.echo):
        if not (folder / "root.img").exists():
            context.echo("node: installing Debian for the guest")
            with tempfile.TemporaryDirectory() as work:
                _install(Path(work), folder, programs, mirrors)
    return folder


def write(files: Path, disk: Path, size: str) -> None:
    """Write a disk with the files of a folder. It gets its name only when it is whole."""
    fresh = disk.with_suffix(".new")
    fresh.unlink(missing_ok=True)
    execute(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", files, fresh, size])
    fresh.rename(disk)


def _install(work: Path, folder: Path, programs: Path, mirrors: Sequence[str]) -> None:
    kernel, root = work / "kernel", work / "root"
    work.chmod(0o755)  # apt downloads as another user
    execute(["mmdebstrap", "--quiet", *_KERNEL, kernel, *mirrors])
    execute(["mmdebstrap", "--quiet", *_SYSTEM, root, *mirrors])
    (modules,) = (kernel / "lib/modules").iterdir()
    shutil.copytree(modules, root / "usr/lib/modules" / modules.name)
    execute(["chroot", root, "depmod", modules.name])
    for name in _NODE_PROGRAMS:
        shutil.copy(programs / name, root / "usr/bin")
    shutil.copy(kernel / f"boot/vmlinuz-{modules.name}", folder / "vmlinuz")
    shutil.copy(root / "usr/bin/busybox", folder)
    write(root, folder / "root.img", "8G")
