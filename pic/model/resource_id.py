"""Defines the id of a resource in Pangolin. No I/O."""

from typing import Self


class ResourceId(int):
    """The id of a public or a private resource, made of its stored form.

    Pangolin counts the two kinds apart, so the stored form of a private one is its negated number.
    Only this class knows that. It is an `int` so that it sorts, hashes and is written as that form.
    """

    __slots__ = ()

    @classmethod
    def of_private(cls, number: int) -> Self:
        """Return the id of the private resource that Pangolin knows by a number."""
        return cls(-number)

    @property
    def number(self) -> int:
        """What Pangolin knows it by, among the resources of its kind."""
        return abs(self)

    @property
    def private(self) -> bool:
        """Whether only Pangolin's clients reach the resource."""
        return self < 0

    @property
    def public(self) -> bool:
        """Whether the resource is on the internet. `NO_ID` is neither public nor private."""
        return self > 0


# Of what is not in Pangolin itself. It is the only id that counts as false.
NO_ID = ResourceId(0)
