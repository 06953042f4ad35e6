"""Defines a sign: a protection that was written for a proxy which requests do not pass. No I/O.

An annotation, a Middleware, a filter of a route and a policy each become a `Filter`, and
`classify_filter` alone says how much that counts.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import IntEnum

from pic.model.access_control import stranger_paths
from pic.model.access_control.policy import AccessPolicy
from pic.model.backends import Backend
from pic.model.notices import Misplaced, Ref
from pic.model.proxies import Filter, FilterKind
from pic.model.troubles import Cause

_CHECKS = (FilterKind.LOGIN, FilterKind.EXTERNAL_CHECK, FilterKind.ADDRESS_LIST)


class Strength(IntEnum):
    """What pic knows of a filter that requests bypass.

    HARMLESS: Without it, strangers reach nothing more.
    UNCLEAR: It may keep strangers from some requests.
    SURE: It keeps strangers out.
    """

    HARMLESS = 0
    UNCLEAR = 1
    SURE = 2


def classify_filter(bypassed: Filter) -> Strength:
    """Return the class of a filter by its value, whatever carries it."""
    if bypassed.kind is FilterKind.HARMLESS:
        return Strength.HARMLESS
    is_sure = bypassed.kind in _CHECKS and not bypassed.is_partial
    return Strength.SURE if is_sure and "0.0.0.0/0" not in bypassed.ranges else Strength.UNCLEAR


@dataclass(frozen=True, slots=True)
class Sign(Misplaced):
    """One annotation, Middleware, filter or policy of a source.

    Attributes:
        filters: What it does. A Middleware has none until it is looked up.
        middleware: The full name of the Middleware that `key` names; else empty.
        places: The `where` of each path that it concerns; None for all paths of its source.
        host: The host of the source's rule that it concerns; empty for all.
        is_of_rule: Whether it is a filter of a route's rule or backend.
        facts: What a person accepts with an annotation. Any other sign has those of its filters.
    """

    filters: tuple[Filter, ...] = ()
    middleware: str = ""
    places: frozenset[str] | None = None
    host: str = ""
    is_of_rule: bool = False
    facts: tuple[str, ...] = field(default=(), compare=False)

    @property
    def name(self) -> str:
        """Its name in messages and in the register."""
        place = str(Misplaced(self.key, self.on, self.within))
        return f"{place} ({self.middleware})" if self.middleware else place

    def __str__(self) -> str:
        return self.name

    @property
    def strength(self) -> Strength:
        """The class of its strongest filter."""
        return max(map(classify_filter, self.filters), default=Strength.HARMLESS)

    @property
    def is_unread(self) -> bool:
        """Whether it names an object that a later run may be able to read."""
        return any(found.is_unread for found in self.filters)

    @property
    def concerns_host(self) -> bool:
        """Whether its controller applies it to the paths of other sources too."""
        return any(found.whole_host for found in self.filters)


@dataclass(frozen=True, slots=True)
class SignedPath:
    """A live path that a sign concerns, and at which the annotations let strangers in.

    Attributes:
        pattern: A path of a rule that fits all its requests.
        elsewhere: Such patterns for the requests that longer paths get.
        key: The key of its backends; empty if pic cannot tell which backend answers.
        shown: The path for a message.
        closing: The backends that close it; None if it has to stay.
    """

    source: Ref
    cause: Cause
    pattern: str = "/*"
    elsewhere: tuple[str, ...] = ()
    key: str = ""
    shown: str = "/"
    closing: tuple[Backend, ...] | None = None

    def is_open(self, policy: AccessPolicy, serving: Mapping[str, object] | None) -> bool:
        """Say whether strangers reach it. `serving` has the host's backends by key, if known."""
        is_served = not self.key or serving is None or self.key in serving
        return is_served and stranger_paths.can_reach(policy, self.pattern, self.elsewhere)
