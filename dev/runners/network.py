"""Runs a program in a new network namespace, which has only loopback.

Every start of act looks up the machine's outbound address, and a workflow names real services.
As a script, this module is the first program in the namespace, and becomes its arguments.
"""

import fcntl
import os
import platform
import socket
import struct
import subprocess
import sys
from collections.abc import Sequence

_LOOPBACK = "lo"
# From netdevice(7). With these, no program such as ip is needed.
_GET_FLAGS, _SET_FLAGS, _UP = 0x8913, 0x8914, 1
_REQUEST = struct.Struct("16sH22x")


def isolated(command: Sequence[str]) -> list[str]:
    """Return the command that runs another one in a new namespace."""
    unshare = ["unshare", "--net"]
    if os.geteuid() != 0:
        unshare += ["--map-current-user", "--keep-caps"]
    return [*unshare, sys.executable, "-I", __file__, *command]


def obstacle() -> str:
    """Say why this user cannot make a namespace; empty if nothing stands in the way."""
    if platform.system() != "Linux":
        return "only Linux has them"
    try:
        tried = subprocess.run(isolated(["true"]), capture_output=True, text=True, check=False)
    except OSError as error:
        return f"unshare: {error.strerror}"
    if tried.returncode:
        return tried.stderr.strip().rpartition("\n")[2] or f"exit code {tried.returncode}"
    return ""


def is_isolated() -> bool:
    """Say whether only loopback is up. Some kernels give each namespace tunnels that are down."""
    if platform.system() != "Linux":
        return False
    return [name for _, name in socket.if_nameindex() if _ask(_GET_FLAGS, name) & _UP] == [
        _LOOPBACK
    ]


def _ask(request: int, interface: str, flags: int = 0) -> int:
    with socket.socket() as handle:
        answer = fcntl.ioctl(handle, request, _REQUEST.pack(interface.encode(), flags))
    return int(_REQUEST.unpack(answer)[1])


if __name__ == "__main__":
    _ask(_SET_FLAGS, _LOOPBACK, _ask(_GET_FLAGS, _LOOPBACK) | _UP)
    os.execvp(sys.argv[1], sys.argv[1:])  # noqa: S606 - a shell is not needed
