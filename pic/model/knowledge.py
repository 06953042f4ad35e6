"""Defines how pic knows a part of a live host: read, remembered or unknown. No I/O."""

from dataclasses import dataclass
from enum import StrEnum


class Basis(StrEnum):
    """Where a value comes from, the surest first. The values are public: JSON contains them.

    READ: The target has said it.
    REMEMBERED: pic has not asked. The value is the one in the register.
    UNKNOWN: pic has asked, and has got no response that it can use.
    """

    READ = "read"
    REMEMBERED = "remembered"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Knowledge:
    """How pic knows one part of a live host.

    Attributes:
        at: When the part was last read, in RFC 3339; empty if pic cannot say.
        why: Why it is unknown; empty otherwise.
    """

    basis: Basis = Basis.READ
    at: str = ""
    why: str = ""

    @property
    def is_read(self) -> bool:
        """Whether the target has said it."""
        return self.basis is Basis.READ
