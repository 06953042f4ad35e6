"""Says how QEMU runs the guest."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from dev.node.network import TAP

PROGRAM = "qemu-system-x86_64"
KVM = ("-accel", "kvm", "-cpu", "host", "-smp", "2")
# The vector instructions of later processors are slow to emulate, and so are the locks of two.
EMULATION = ("-accel", "tcg,tb-size=1024", "-cpu", "Nehalem", "-smp", "1")
_PROBE_SECONDS = 10
_MACHINE = ("-nodefaults", "-display", "none", "-serial", "stdio", "-no-reboot")
_KERNEL = (
    "console=ttyS0 panic=-1 quiet mitigations=off nokaslr norandmaps tsc=reliable no_timer_check"
    " nowatchdog init_on_alloc=0 apparmor=0 net.ifnames=0"
)
# Without the last command, a kernel panic would bury the message of a step that has failed.
_START = (
    "export PATH=/usr/sbin:/usr/bin; mount -t proc proc /proc; mount -t sysfs sysfs /sys;"
    " mount -t devtmpfs devtmpfs /dev; modprobe -a virtio_pci virtio_blk;"
    " mount -t ext4 -r /dev/vda /mnt; sh /mnt/init.sh; busybox poweroff -f"
)


def processor(guest: Path) -> Sequence[str]:
    """Return KVM if the guest's kernel boots with it, and else the emulation.

    Some virtual machines have a /dev/kvm on which an ordinary kernel hangs.
    """
    if not os.access("/dev/kvm", os.R_OK | os.W_OK):
        return EMULATION
    probe = [PROGRAM, *KVM, *_MACHINE, "-kernel", str(guest / "vmlinuz"), "-append", _KERNEL]
    try:
        done = subprocess.run(
            probe,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
            timeout=_PROBE_SECONDS,
        )
    except subprocess.TimeoutExpired:
        return EMULATION
    # The probe has no disk, so this is the end of a boot that works.
    if b"Unable to mount root fs" in done.stdout:
        return KVM
    return EMULATION


def command(guest: Path, cpu: Sequence[str], disks: Sequence[Path]) -> list[str]:
    """Return the command. The disks become vda, vdb and so on, and the first has init.sh."""
    boot = f'{_KERNEL} root=/dev/nvme0n1 rootwait rw init=/bin/sh -- -c "{_START}"'
    words = [PROGRAM, *cpu, *_MACHINE, "-m", "4096"]
    words += ["-kernel", str(guest / "vmlinuz"), "-append", boot]
    words += ["-netdev", f"tap,id=net,ifname={TAP},script=no,downscript=no"]
    words += ["-device", "virtio-net-pci,netdev=net,romfile="]
    # The guest's writes go to a temporary file, so each boot begins with the same disk.
    words += ["-drive", f"file={guest / 'root.img'},format=raw,if=none,id=root,snapshot=on"]
    words += ["-device", "nvme,drive=root,serial=root"]
    for disk in disks:
        words += ["-drive", f"file={disk},format=raw,if=virtio,readonly=on"]
    return words
