"""Looks up the addresses of names with the resolver of this machine, within a time limit."""

import socket
import threading
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

type Resolver = Callable[[Collection[str], float], Mapping[str, frozenset[str]]]
"""Takes names and seconds. A name that does not exist has no address; one unanswered is absent."""

# Not every system has the second one.
_NO_ADDRESS = (socket.EAI_NONAME, getattr(socket, "EAI_NODATA", socket.EAI_NONAME))


def resolve(
    names: Collection[str],
    seconds: float,
    lookup: Callable[..., Sequence[Any]] = socket.getaddrinfo,
) -> Mapping[str, frozenset[str]]:
    """Look up all names at the same time, and return the addresses that came in time."""
    addresses: dict[str, frozenset[str]] = {}

    def look_up_name(name: str) -> None:
        try:
            # With the last dot, the search domains of a pod or a LAN cannot answer for the name.
            found = lookup(f"{name}.", None, type=socket.SOCK_STREAM)
        except OSError as error:
            if error.errno in _NO_ADDRESS:
                addresses[name] = frozenset()
        else:
            addresses[name] = frozenset(address[0] for *_, address in found)

    # A lookup cannot be interrupted, and the process would wait for the threads of an executor.
    threads = [threading.Thread(target=look_up_name, args=(name,), daemon=True) for name in names]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return addresses.copy()
