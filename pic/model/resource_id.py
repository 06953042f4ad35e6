"""Defines the id of a resource in Pangolin. No I/O."""

from typing import Self


class ResourceId(int):
    """The id of a public or a private resource in Pangolin, as one integer.

    Pangolin numbers the two kinds separately, so pic stores the id of a private resource negated.
    Only this class knows that. It is an `int`, so it sorts, hashes and is written as that integer.
    """

    __slots__ = ()

    @classmethod
    def of_private(cls, number: int) -> Self:
        """Return the id of the private resource that Pangolin knows by a number."""
        return cls(-number)

    @property
    def number(self) -> int:
        """The id that Pangolin uses, which is unique only among resources of the same kind."""
        return abs(self)

    @property
    def private(self) -> bool:
        """Whether only users of Pangolin's VPN client reach the resource."""
        return self < 0

    @property
    def public(self) -> bool:
        """Whether the resource is on the internet. `NO_ID` is neither public nor private."""
        return self > 0


# The id of a host that pic has not read from Pangolin itself. It is the only id that is false.
NO_ID = ResourceId(0)
