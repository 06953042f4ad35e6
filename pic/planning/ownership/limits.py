"""Derives from the settings how many risky changes a run may make without an approval.

The guard (`pic.planning.guard`) applies these limits, so that a mistake such as a wrong ingress
class cannot remove all hosts at once. The defaults are laxer if `pic:tenants` says that one team
owns all namespaces.
"""

import math
from dataclasses import dataclass
from datetime import timedelta
from fnmatch import fnmatchcase

from pic.model.register import (
    AnyEntry,
    HostEntry,
)
from pic.settings.parse import Settings, Tenants

_RETARGETED_RATIO = 0.3
_RESERVED = timedelta(hours=24)


@dataclass(frozen=True, slots=True)
class Limits:
    """How much a run may change without an approval."""

    settings: Settings

    @property
    def move_after(self) -> timedelta:
        """How long the name of a removed host stays reserved for the namespace that had it."""
        if self.settings.move_after is not None:
            return self.settings.move_after
        return timedelta() if self._has_one_tenant else _RESERVED

    @property
    def max_moves(self) -> float:
        """How many hosts may move to another namespace in one run without an approval.

        By default, that is any number if one team owns all namespaces, and otherwise none.
        """
        if self.settings.max_moves is not None:
            return self.settings.max_moves
        return math.inf if self._has_one_tenant else 0

    def compute_max_removals(self, count: int) -> int:
        """Return how many of `count` hosts pic may remove within `pic:removalWindow`.

        That is the share `pic:maxRemovalRatio`, but at least `pic:maxRemovals`. With few hosts, the
        share alone would round down to no removal at all.
        """
        return max(
            self.settings.max_removals, _compute_share(self.settings.max_removal_ratio, count)
        )

    def compute_max_retargeted(self, count: int) -> int:
        """Return how many of `count` hosts may get other backends in one run."""
        return max(self.settings.max_retargeted, _compute_share(_RETARGETED_RATIO, count))

    def is_ephemeral(self, namespace: str) -> bool:
        """Say whether a namespace is a preview environment, whose removals no limit counts."""
        return any(fnmatchcase(namespace, pattern) for pattern in self.settings.ephemeral)

    def is_of_preview(self, entry: AnyEntry) -> bool:
        """Say whether only preview environments own a host or a record.

        Those are the namespaces that match `pic:ephemeral`. `entry` is what pic's register
        remembers of the host or DNS record. A host behind a Gateway is owned by the namespaces in
        `entry.tenants`, and anything else by `entry.namespace`.
        """
        tenants = entry.tenants if isinstance(entry, HostEntry) else ()
        return all(map(self.is_ephemeral, tenants or (entry.namespace,)))

    @property
    def _has_one_tenant(self) -> bool:
        """Whether `pic:tenants` says that one team owns all namespaces."""
        return self.settings.tenants is Tenants.ONE


def _compute_share(ratio: float, count: int) -> int:
    """Return a ratio of a count, rounded down."""
    # In binary 0.29 x 100 is slightly less than 29. It must count as 29.
    return math.floor(ratio * count + 1e-9)
