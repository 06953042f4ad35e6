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
        """What stands for its host, such as `tcp:5432`."""
        return f"{self.protocol}:{self.number}"

    @classmethod
    def named(cls, name: str) -> "Port | None":
        """Return the port with a name; None for a host."""
        protocol, _, number = name.partition(":")
        is_port = protocol in (TCP, UDP) and number.isascii() and number.isdecimal()
        return cls(protocol, int(number)) if is_port else None


class HostOrPort:
    """Gives a frozen value the port that its field `host` names, once, when it is made.

    Attributes:
        port: None for a host. It is no field, so it cannot contradict `host`, and comparisons,
            `replace` and stored forms do not see it.
    """

    __slots__ = ("port",)
    port: Port | None

    if TYPE_CHECKING:

        @property
        def host(self) -> str:
            """A host, or the name of a port."""

    def __post_init__(self) -> None:
        # A plan makes many values for each host, so a name without a colon skips the call.
        port = Port.named(self.host) if ":" in self.host else None
        object.__setattr__(self, "port", port)
