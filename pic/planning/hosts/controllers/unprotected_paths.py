"""Finds the proxy whose protection a host would lose with its planned backends."""

from pic.model.register import ProxyEntry
from pic.model.resources import Resource
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import Inventory


def find_left_proxy(planned: Resource, inventory: Inventory) -> ProxyEntry | None:
    """Return the register's entry for the proxy that a host would bypass; else None.

    A host bypasses its proxy if its owners stay, and it is planned with none of its live backends.
    """
    addresses = {backend.ip for backend in planned.spec.targets}
    # Behind a Gateway, the live object is in another namespace than the planned one.
    for live in inventory.get_own_objects(planned.host):
        entry = inventory.find_registered_entry(planned.host, live.namespace)
        if entry is None or entry.proxy is None or moves.changes_owners(entry, planned):
            continue
        if addresses.isdisjoint(backend.ip for backend in live.spec.targets):
            return entry.proxy
    return None
