"""Tracks the move of a resource in Pangolin to another namespace, until it is finished.

Say that wiki.example.com moves from the namespace `blog` to `shop`. pic first names `shop` as the
owner in the host's entry in the register, its record of who owns which host. Then it changes the
live resource, the one that Pangolin has, which takes several requests. If one fails, the host may
still lead to the backend of `blog`, or accept the password of `blog`. Pangolin knows no namespaces,
so nothing there shows that these are leftovers. The entry therefore notes the move in `last_move`.

If pic deploys through an operator, no such note is needed: a move replaces the whole
PangolinResource.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.model import formats
from pic.model.register import HostEntry, LastMove
from pic.model.resources import LiveResource, Resource
from pic.model.spec import Spec
from pic.planning.ownership.memory import Memory


def changes_owners(entry: HostEntry, resource: Resource) -> bool:
    """Say whether a planned resource would take a host away from all its present owners.

    A host behind a Gateway is owned by the namespaces in `tenants`, while its object is in the
    Gateway's namespace. Any other host is owned by the namespace of its object. If the entry names
    no owners, the result is whether the object's namespace changes.

    A `kept` resource only declares the host as it exists, because its Ingress is broken or its
    change waits for an approval. It changes no owner as long as it stays in the entry's namespace.
    """
    if resource.kept and resource.namespace == entry.namespace:
        return False
    if not entry.owners:
        return resource.namespace != entry.namespace
    return entry.is_owned_outside(resource.tenants or (resource.namespace,))


def is_move(entry: HostEntry, resource: Resource) -> bool:
    """Say whether a planned resource gives a host other owners, or its object another namespace."""
    if resource.namespace != entry.namespace:
        return True
    # Behind a Gateway, the owners can change while the object stays in the Gateway's namespace.
    return bool(entry.tenants or resource.tenants) and changes_owners(entry, resource)


def find_move_to_record(
    resource: Resource, lives: Sequence[LiveResource], memory: Memory
) -> LastMove | None:
    """Return the move to note in a host's entry: one that this run begins, or an unfinished one.

    Args:
        resource: The planned host.
        lives: This stack's live resources for the host.
        memory: Has the register, and knows whether the last write to Pangolin is complete.

    Returns:
        None if the host does not move, or is an object of an operator.
    """
    if not lives or not lives[0].kind.moves_in_place:
        return None
    live = lives[0]
    entry = memory.register.hosts.get(resource.host)
    # After the loss of the register and of Pulumi's state, pic knows a host only by its identifier
    # in Pangolin. The owner in the entry is then a guess, and another owner proves no move.
    if memory.is_inferred(resource.host):
        entry = None
    old_backends = tuple(
        sorted(_collect_backend_addresses(live.spec) - _collect_backend_addresses(resource.spec))
    )
    if live.namespace != resource.namespace or (entry and changes_owners(entry, resource)):
        return LastMove(live.namespace, old_backends)
    if entry is None or entry.last_move is None:
        return None
    if not is_unfinished(entry, live, is_confirmed=memory.is_confirmed(entry.host)):
        return None
    if resource.kept:
        return entry.last_move
    # The new namespace may have asked for one of the old backends since the move began. That
    # backend is no leftover, and must not make the move look unfinished for ever.
    remaining = set(entry.last_move.backends) - _collect_backend_addresses(resource.spec)
    return replace(entry.last_move, backends=tuple(sorted(remaining)))


def is_unfinished(entry: HostEntry, live: LiveResource | None, *, is_confirmed: bool) -> bool:
    """Say whether a host may still have a backend or a password of its former namespace.

    That is so if its entry notes a move, and either the last write to Pangolin is not known to be
    complete (`is_confirmed`), or the resource still has an old backend.
    """
    if entry.last_move is None or live is None:
        return False
    return not is_confirmed or has_former_backend(entry, live)


def has_former_backend(entry: HostEntry, live: LiveResource | None) -> bool:
    """Say whether a moved host still leads to a backend of its former namespace."""
    if entry.last_move is None or live is None:
        return False
    return not _collect_backend_addresses(live.spec).isdisjoint(entry.last_move.backends)


def describe_backends(spec: Spec) -> str:
    """Return the backends of a resource as sorted text, such as `10.0.0.1:80, 10.0.0.2:80`."""
    return formats.format_backend_addresses(_collect_backend_addresses(spec))


def _collect_backend_addresses(spec: Spec) -> set[str]:
    """Return the backends of a resource, each as `address:port`."""
    return {formats.format_backend_address(backend.ip, backend.port) for backend in spec.serving}
