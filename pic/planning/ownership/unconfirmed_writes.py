"""Finishes what an unconfirmed write was to end, and finds locks that are not as pic wrote them."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.model.access import LOCKS, NO_ACCESS, Access
from pic.model.backends import CHECK_OFF
from pic.model.plan import LiveResource, Resource, Snapshot
from pic.planning.ownership.memory import Memory

BY_OTHERS, UNCONFIRMED = "set by others", "unconfirmed"


def uncleared_access(resource: Resource, live: LiveResource, memory: Memory) -> Access:
    """Return what an unconfirmed write was to end, unless it is gone or the resource names it."""
    ended = memory.access_to_clear(resource.host)
    if ended is NO_ACCESS:
        return ended
    locks = live.policy.locks
    is_gone = {"private": live.published.public, **{it: it not in locks for it in LOCKS}}
    gone: dict[str, Any] = {name: None for name in is_gone if is_gone[name]}
    return replace(ended, **gone).without_parts_of(resource.spec.access)


def with_access_cleared(
    resources: Sequence[Resource], snapshot: Snapshot, memory: Memory
) -> Iterator[Resource]:
    """Yield the resources, each with an empty value for its `uncleared_access`."""
    lives = {it.key: it for it in snapshot.live if it.published}
    for resource in resources:
        live = lives.get(resource.key)
        ended = uncleared_access(resource, live, memory) if live else NO_ACCESS
        if ended is NO_ACCESS:
            yield resource
            continue
        targets = resource.spec.targets
        if ended.checked is not None:
            targets = tuple(it if it.health else replace(it, health=CHECK_OFF) for it in targets)
        access = resource.spec.access.over(ended)
        yield replace(resource, spec=replace(resource.spec, access=access, targets=targets))


def unverified_locks(
    resource: Resource, live: LiveResource, memory: Memory
) -> Iterator[tuple[str, str]]:
    """Yield each lock of which nothing proves that it has the value of its Secret, and why.

    Pangolin shows of a lock only its id, which each write changes.
    """
    written = memory.writes.lock_ids.get(live.published, {})
    for lock in resource.spec.access.locks:
        if lock in written:
            # A snapshot file has no ids.
            if live.lock_ids.get(lock, written[lock]) != written[lock]:
                yield lock, BY_OTHERS
        elif lock in live.policy.locks and not memory.is_confirmed(resource.host):
            yield lock, UNCONFIRMED
