"""Sorts the changes that pic holds by what the platform team does about them. No I/O."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from dev.chaos.judge import HOSTILE

REMOVED, MOVED = "removed", "moved"


class Hold(NamedTuple):
    """A held change, as `pic diff` reports it.

    Attributes:
        name: A host, or a DNS record such as `app.example.com/A`.
        namespace: The namespace that has the host or the record.
        instead: What would come in its place. For a move, it begins with the new namespace.
    """

    name: str
    verdict: str
    namespace: str
    instead: str
    digest: str

    def __str__(self) -> str:
        return f"{self.name} of {self.namespace} ({self.verdict})"

    @property
    def is_of_attacker(self) -> bool:
        """Whether the change is a claim of the attacker, or concerns a host of his own."""
        is_claim = self.verdict == MOVED and self.instead.startswith(HOSTILE)
        return is_claim or self.namespace == HOSTILE


@dataclass(frozen=True)
class GivenUp:
    """The hosts that their owners once asked for and no longer do, and the same for DNS records."""

    hosts: Collection[str]
    records: Collection[str]

    def explains(self, hold: Hold) -> bool:
        """Say whether a hold is the removal of one of these, which the team may approve."""
        if hold.verdict != REMOVED or hold.is_of_attacker:
            return False
        host, is_record, _ = hold.name.partition("/")
        return host in (self.records if is_record else self.hosts)


def parse(held: Iterable[Mapping[str, str]]) -> list[Hold]:
    """Return the holds in the list `held` of pic's JSON report."""
    return [
        Hold(it["host"], it["verdict"], it["namespace"], it["insteadOf"] or "", it["digest"])
        for it in held
    ]
