"""Defines the result of merging the claims on one host."""

from collections.abc import Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model.notices import Problem
from pic.model.plan import Resource
from pic.planning.desired import RequestedAccess
from pic.planning.hosts.claims import ClaimedHost


@frozen
class MergedHost:
    """What the claims on one host amount to.

    Attributes:
        resource: None if the host should not exist.
        obstacles: Why the host is held or has no resource. The first one is the decisive one.
        requested: The protection that the claims ask for; None if the host is not live.
        is_behind_proxy: Whether the host leads to an ingress controller or a Gateway.
    """

    claimed: ClaimedHost
    resource: Resource | None = None
    obstacles: Sequence[Problem] = ()
    requested: RequestedAccess | None = None
    is_behind_proxy: bool = False

    def stopped_by(self, problem: Problem, resource: Resource | None) -> "MergedHost":
        """Return the host with one more obstacle, and with the resource that it gets instead."""
        return replace(self, resource=resource, obstacles=(*self.obstacles, problem))
