"""Reserves ports of 127.0.0.1 so that no other program can take them."""

import socket
import sys


class ReservedPort:
    """Keeps a free port bound until it is released.

    To find a free port, close it and start a server on it would be a race. This socket stays bound
    with SO_REUSEADDR and SO_REUSEPORT, and never listens. A server that sets one of them can listen
    on the port, also after a restart: etcd sets the first, and the API server the second.

    That is how Linux shares a port. Elsewhere this socket could get the connections of the server,
    or leave them unanswered, so the port is only found and not kept.
    """

    def __init__(self) -> None:
        self._socket = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        for option in (socket.SO_REUSEADDR, socket.SO_REUSEPORT):
            self._socket.setsockopt(socket.SOL_SOCKET, option, 1)
        self._socket.bind(("127.0.0.1", 0))
        self.number: int = self._socket.getsockname()[1]
        if sys.platform != "linux":
            self.release()

    def release(self) -> None:
        """Close the socket, so that any program can take the port."""
        self._socket.close()
