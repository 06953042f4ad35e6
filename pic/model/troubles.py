"""Defines the record of a trouble: a host, what its visitors meet, and why. No I/O.

The guard's decisions and the check of protections make these records, and `pic.report.troubles`
words them for every report.
"""

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass, field, replace
from enum import StrEnum


@dataclass(frozen=True, slots=True)
class Cause:
    """One thing that is wrong. It names no host and forecasts nothing, so equal causes group.

    Attributes:
        reason: The documented reason, such as `UnknownAnnotation`; empty if there is none.
        text: A clause that says what is wrong.
        fix: What to do, as sentences without the last full stop; empty if `text` says it.
        facts: What a person accepts with it. The register stores their hashes, so they have no
            prose. A cause without facts cannot be accepted.
        extent: Clauses with those of its facts that `text` leaves out, since they differ by host.
        source: The title of the object that has the mistake; empty if there is none.
        is_unread: Whether it is a failed request, which may hide other causes.
    """

    reason: str
    text: str
    fix: str = field(default="", compare=False)
    _: KW_ONLY
    facts: tuple[str, ...] = field(default=(), compare=False)
    extent: tuple[str, ...] = field(default=(), compare=False)
    source: str = field(default="", compare=False)
    is_unread: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        return ". ".join(filter(None, (self.text, self.fix)))

    def with_source(self, title: str) -> Cause:
        """Return the cause as one of a source, unless it has one. Its facts then name it too."""
        if self.source:
            return self
        return replace(self, source=title, facts=tuple(f"{title} {fact}" for fact in self.facts))


def merge_causes(causes: Iterable[Cause]) -> tuple[Cause, ...]:
    """Return each cause once, with the facts of all its occurrences."""
    merged: dict[Cause, Cause] = {}
    for cause in causes:
        first = merged.get(cause, cause)
        merged[cause] = replace(first, facts=tuple(dict.fromkeys((*first.facts, *cause.facts))))
    return tuple(merged.values())


class Effect(StrEnum):
    """What a trouble does, in the order of a report: who gets in, and then who stays out.

    The values reach the register with the accepted facts, so they never change.

    OPEN: The host admits visitors who should stay out.
    UNAPPLIED: A source asks for a protection that pic does not apply.
    UNVERIFIED: pic cannot tell whether a protection is in force.
    STALE: Some requests reach a backend that their source does not name for them.
    BLOCKED: The host is blocked, although no annotation asks for that.
    HELD_DOWN: The host is down only because a change of it waits.
    LOST: The host has lost its resource, and cannot return.
    LOSS: This run takes something away without its replacement.
    LOCKED_OUT: A list of roles lacks a role, because its name is mistyped.
    IMPOSED: The host requires a login, because its `sso` is invalid.
    """

    OPEN = "open"
    UNAPPLIED = "unapplied"
    UNVERIFIED = "unverified"
    STALE = "stale"
    BLOCKED = "blocked"
    HELD_DOWN = "held-down"
    LOST = "lost"
    LOSS = "loss"
    LOCKED_OUT = "locked-out"
    IMPOSED = "imposed"

    @property
    def rank(self) -> int:
        """Its place in a report."""
        return list(Effect).index(self)


@dataclass(frozen=True, slots=True)
class Trouble:
    """What is wrong with one host.

    Attributes:
        source: The title of its first source. A cause may name another one.
        owners: The namespaces that own the host.
        visitors: What visitors meet, in a few words; empty until the check has added it.
        is_finding: Whether it fails a run. Any other trouble fails only `pic status`.
        is_accepted: Whether a person has accepted it, so that it fails nothing.
        further_effects: The lesser effects of its causes.
        digest: Accepts it; empty if nothing does.
        joint_digest: Accepts it for all hosts with the same causes; empty if there is only one.
    """

    host: str
    effect: Effect
    causes: tuple[Cause, ...]
    _: KW_ONLY
    source: str = ""
    owners: tuple[str, ...] = ()
    visitors: str = ""
    is_finding: bool = True
    is_accepted: bool = False
    further_effects: tuple[Effect, ...] = ()
    digest: str = field(default="", compare=False)
    joint_digest: str = field(default="", compare=False)

    @property
    def fails_run(self) -> bool:
        """Whether a run ends with code 6 for it."""
        return self.is_finding and not self.is_accepted

    @property
    def facts(self) -> set[str]:
        """The facts of all its causes."""
        return {fact for cause in self.causes for fact in cause.facts}


def group_troubles(troubles: Iterable[Trouble]) -> list[list[Trouble]]:
    """Return the troubles that share an entry of a report, the worst first."""
    groups: dict[object, list[Trouble]] = {}
    for trouble in sorted(troubles, key=lambda trouble: (trouble.effect.rank, trouble.host)):
        causes = tuple((cause, cause.fix) for cause in trouble.causes)
        key = trouble.effect, causes, trouble.is_accepted, bool(trouble.digest)
        groups.setdefault(key, []).append(trouble)
    return list(groups.values())
