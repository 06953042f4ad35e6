"""Connects the guest to this process, in a network namespace that has nothing else."""

import socket

from dev.controlplane import ControlPlaneError
from dev.image.store import execute

# dev/node/guest has the same addresses.
HOST, GUEST, PODS = "192.0.2.1", "192.0.2.2", "10.244.0.0/24"
TAP = "guest"


def connect() -> None:
    """Make the guest's interface, which ends with the namespace.

    Raises:
        ControlPlaneError: This process has a network already.
    """
    if execute(["ip", "route", "show", "table", "all"]):
        names = ", ".join(name for _, name in socket.if_nameindex())
        raise ControlPlaneError(
            f"a node runs only in a new network namespace, but this one has routes ({names}):"
            " run make test-node"
        )
    execute(["ip", "link", "set", "lo", "up"])
    execute(["ip", "tuntap", "add", TAP, "mode", "tap"])
    execute(["ip", "address", "add", f"{HOST}/24", "dev", TAP])
    execute(["ip", "link", "set", TAP, "up"])
    execute(["ip", "route", "add", PODS, "via", GUEST])
