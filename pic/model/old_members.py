"""Defines the members that a resource may have kept from before Pangolin 1.19. No I/O.

The upgrade to 1.19 copies the roles and users of each resource into a policy, and keeps the old
rows. The proxy honours both, but the API writes only the policy. It never lists the old roles, and
from 1.24 on it does not list the old users either.
"""

from dataclasses import dataclass
from typing import NamedTuple

from pic.model.access_control.policy import Part


class MemberId(NamedTuple):
    """A role or a user, by the id that Pangolin has for it."""

    part: Part
    id: str


class SeenMembers(NamedTuple):
    """The members of a resource that may be older than Pangolin 1.19, as a run has read them.

    Attributes:
        has_exact_users: Whether its users are those of the old rows, and not those of the policy.
    """

    members: frozenset[MemberId]
    has_exact_users: bool


@dataclass(frozen=True, slots=True)
class OldMembers:
    """The register's note on such a resource.

    Attributes:
        resource: Its id. A resource that is created anew has no old rows.
        members: Whom it had before pic first changed them. Later members can be revoked.
        leavers: Those of them whom pic has taken off since.
    """

    resource: int
    members: frozenset[MemberId]
    leavers: frozenset[MemberId] = frozenset()
