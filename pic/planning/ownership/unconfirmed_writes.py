"""Finishes writes to Pangolin that a run may have left incomplete, and finds changed credentials.

pic first writes a host's entry in the register, its record of what it has deployed, and then the
host. Say that an Ingress drops its password, and the write to Pangolin fails. The live host, the
one in Pangolin, still has the password, but the entry does not. The next run would take the
password for someone else's, and leave it.

So a write counts as unconfirmed until a run has seen it complete. Until then, the record of writes
(`pic.model.writes`) names the access that the write was to remove.

A credential is a password, a PIN or basic authentication. In an `Access`, None leaves a part alone,
and an empty value removes it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.model.access_control.access import CREDENTIALS, NO_ACCESS, Access
from pic.model.access_control.policy import LISTS, Part
from pic.model.backends import CHECK_OFF
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory

BY_OTHERS = "set by others"
UNCONFIRMED = "unconfirmed"


def find_uncleared_access(resource: Resource, live: LiveResource, memory: Memory) -> Access:
    """Return the parts of a host's access that an unconfirmed write has yet to remove.

    Each such part has an empty value, and all others are None. A part is left out if the live host
    has lost it already, or the planned resource sets it again.
    """
    to_clear = memory.find_access_to_clear(resource.host)
    if to_clear is NO_ACCESS:
        return to_clear
    already_removed: dict[str, Any] = dict.fromkeys(CREDENTIALS.keys() - live.policy.credentials)
    # The part `private` is removed once the host is a public resource in Pangolin.
    if live.pangolin_id.public:
        already_removed["private"] = None
    return replace(to_clear, **already_removed).without_parts_of(resource.spec.access)


def find_spared_lists(
    planned: HostEntry | None, live: LiveResource, memory: Memory
) -> frozenset[str]:
    """Return the lists of a host to which a write adds nothing, so its failure takes nobody off."""
    old = memory.register.hosts.get(live.host)
    if not (planned and old and live.is_observed) or live.offered or live.is_bare:
        return frozenset()
    if old.key != planned.key or live.policy.private != bool(planned.access.private):
        return frozenset()

    def is_spared(part: Part) -> bool:
        wanted = getattr(planned.access, part) or ()
        if not live.get_knowledge(part).is_read or live.policy.shared:
            is_same = wanted == (getattr(old.access, part) or ())
            return is_same and part in memory.list_confirmed_lists(live.host)
        present = getattr(live.policy, part) or ()
        # pic writes rules one by one, so any change of them may stop half-way.
        return wanted == present if part is Part.RULES else set(wanted).issubset(present)

    return frozenset(part for part in LISTS if getattr(planned.access, part) and is_spared(part))


def with_access_cleared(
    resources: Sequence[Resource], snapshot: Snapshot, memory: Memory
) -> Iterator[Resource]:
    """Yield the planned resources, each with the removals that an unconfirmed write left open.

    An interrupted write may have been about to remove a password, for example. pic leaves alone
    what a resource does not mention, so the password has to be declared as empty.
    """
    # Only hosts that were read from Pangolin itself can have such writes.
    lives = {live.key: live for live in snapshot.live if live.is_observed}
    for resource in resources:
        live = lives.get(resource.key)
        to_clear = find_uncleared_access(resource, live, memory) if live else NO_ACCESS
        if to_clear is NO_ACCESS:
            yield resource
            continue
        backends = resource.spec.targets
        # `checked` is set if the write was to remove health checks. Switch them off on each backend
        # for which the plan has none.
        if to_clear.checked is not None:
            backends = tuple(
                backend if backend.health else replace(backend, health=CHECK_OFF)
                for backend in backends
            )
        access = resource.spec.access.with_defaults(to_clear)
        yield replace(resource, spec=replace(resource.spec, access=access, targets=backends))


def find_unverified_credentials(
    resource: Resource, live: LiveResource, memory: Memory
) -> Iterator[tuple[str, str]]:
    """Yield each credential of a host that may not have the value of its Secret, and the reason.

    Pangolin shows only the id of a credential, and each write changes that id. The reason is
    `BY_OTHERS` if the live id is not the one that pic wrote. It is `UNCONFIRMED` if pic has noted
    no id, and the host's last write may have failed.
    """
    written_ids = memory.writes.credential_ids.get(live.pangolin_id, {})
    for credential in resource.spec.access.credentials:
        if credential in written_ids:
            # A snapshot that was saved to a file has no live ids. A missing id counts as unchanged.
            if (
                live.credential_ids.get(credential, written_ids[credential])
                != written_ids[credential]
            ):
                yield credential, BY_OTHERS
        elif credential in live.policy.credentials and not memory.is_confirmed(resource.host):
            yield credential, UNCONFIRMED
