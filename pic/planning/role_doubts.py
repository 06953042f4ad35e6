"""Remarks on a new role that looks like a typo of one that the same edit removes. No I/O.

A review from files cannot ask Pangolin which roles exist, so the other hosts are its only evidence.
"""

from collections.abc import Iterator
from itertools import product

from pic.model.notices import Notice, Reason
from pic.planning.desired import Desired
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.look_alikes import is_two_edits


def list_doubts(request: PlanRequest, desired: Desired) -> Iterator[Notice]:
    """Yield a remark for each such role that no other host has."""
    published = request.snapshot.published
    if published and published.members and "roles" not in published.members.unread:
        return  # An unknown role has a warning then.
    entries = request.memory.register.hosts
    deployed = {role for entry in entries.values() for role in entry.access.roles or ()}
    for resource in desired.resources if deployed else ():
        entry, roles = entries.get(resource.host), set(resource.spec.access.roles or ())
        removed = set(entry.access.roles or ()) - roles if entry else set()
        for new, old in product(sorted(roles - deployed), sorted(removed)):
            if resource.owners and is_two_edits(new, old):
                message = f"no other host has the role {new}, which replaces {old}. Is it a typo?"
                yield Notice(Reason.ROLE_DOUBTFUL, resource.owners[0].about, message, resource.host)
