"""Builds the images and the guest, and runs tests/node in a new network namespace.

Its arguments go to pytest.
"""

import os
import platform
import sys

from dev.image.__main__ import make as make_image
from dev.node import disks, images, qemu
from dev.setup import programs
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError

# The package of Debian for each program.
_PACKAGES = {
    qemu.PROGRAM: "qemu-system-x86",
    "buildah": "buildah",
    "git": "git",
    "ip": "iproute2",
    "mke2fs": "e2fsprogs",
    "mmdebstrap": "mmdebstrap",
    "openssl": "openssl",
    "unshare": "util-linux",
}


def prepare(context: Context) -> None:
    """Get everything that needs the network, which the tests will not have.

    Raises:
        ToolchainError: Something is missing, or a step fails.
    """
    if (platform.system(), platform.machine()) != ("Linux", "x86_64") or os.geteuid() != 0:
        raise ToolchainError("this needs Linux on x86-64, and root")
    if missing := [package for name, package in _PACKAGES.items() if not context.which(name)]:
        raise ToolchainError(
            f"programs are missing. On Debian: apt-get install {' '.join(missing)}"
        )
    disks.guest(context)
    for helm in (programs.helm, programs.helm3):
        helm.fetch(context)
        if not helm.find(context):
            raise ToolchainError(f"this needs {helm.name}")
    make_image(context, f"{images.REPOSITORY}:{images.CURRENT}", [])
    images.of_pic(context)


def main() -> None:
    """Prepare, and become pytest; an expected error prints one message and no traceback."""
    try:
        prepare(Context(echo=lambda line: print(line, flush=True)))
    except (ToolchainError, OSError) as error:
        sys.exit(f"test-node: {error}")
    except KeyboardInterrupt:
        sys.exit("test-node: interrupted; run it again to continue")
    pytest = [sys.executable, "-m", "pytest", "-v", "-n", "0", "--durations=0", "tests/node"]
    os.execvp("unshare", ["unshare", "--net", *pytest, *sys.argv[1:]])  # noqa: S606


if __name__ == "__main__":
    main()
