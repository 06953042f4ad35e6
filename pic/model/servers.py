"""Names the servers that pic itself talks to. No I/O.

Whoever gets a public host or a DNS record of such a name gets pic's requests, and the credentials
in them (docs/shared-clusters.md#names-that-pic-depends-on).
"""

import hashlib
from enum import StrEnum
from functools import lru_cache
from typing import assert_never
from urllib.parse import unquote, urlsplit

from pic.model import names


class Server(StrEnum):
    """A server that pic depends on. Snapshot files contain the values."""

    PANGOLIN = "pangolin"
    PIHOLE = "pihole"
    KUBERNETES = "kubernetes"
    BACKEND = "backend"

    @property
    def label(self) -> str:
        """The name of the server in a message."""
        match self:
            case Server.PANGOLIN:
                return "Pangolin's API"
            case Server.PIHOLE:
                return "the Pi-hole"
            case Server.KUBERNETES:
                return "the Kubernetes API server"
            case Server.BACKEND:
                return "the state backend"
            case _:
                assert_never(self)


@lru_cache(maxsize=64)  # planning asks for each host
def parse_host(address: str) -> str:
    """Return the normal form of the host in a URL or in `host:port`; empty if it has no name."""
    try:
        host = urlsplit(address if "://" in address else f"//{address}").hostname
        return names.normalise_host(unquote(host or ""))
    except ValueError:
        return ""


def make_key(name: str) -> str:
    """Return the hash by which a snapshot names a server's host.

    Everyone who sees the review of a pull request may read the snapshot file, so the file does not
    spell out the name.
    """
    return hashlib.sha256(name.encode()).hexdigest()[:32]
