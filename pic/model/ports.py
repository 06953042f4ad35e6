"""Defines a public TCP or UDP port. No I/O.

The register, the state and all reports know a port by a name in place of a host, such as
`tcp:5432`. Only this module knows how that name is made.
"""

from typing import TYPE_CHECKING, NamedTuple

TCP = "tcp"
UDP = "udp"


class Port(NamedTuple):
    """A public port.

    Attributes:
        protocol: `TCP` or `UDP`.
    """

    protocol: str
    number: int

    @property
    def name(self) -> str:
        """The name that stands in place of a host, such as `tcp:5432`."""
        return f"{self.protocol}:{self.number}"

    @classmethod
    def parse(cls, name: str) -> Port | None:
        """Return the port with a name; None for a host."""
        protocol, _, number = name.partition(":")
        is_port = protocol in (TCP, UDP) and number.isascii() and number.isdecimal()
        return cls(protocol, int(number)) if is_port else None


class HostOrPort:
    """A value whose field `host` is a host, or the name of a port."""

    __slots__ = ()

    if TYPE_CHECKING:

        @property
        def host(self) -> str:
            """A host, or the name of a port."""

    @property
    def port(self) -> Port | None:
        """The port that `host` names; None for a host."""
        return Port.parse(self.host) if ":" in self.host else None
