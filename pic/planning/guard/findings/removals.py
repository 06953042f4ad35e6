"""Limits how many hosts or DNS records pic removes without an approval in a window of time.

Each namespace has a limit, and so has the whole stack. A removal over a limit is *held*: it waits
for a user's approval. Removals that come one by one within `pic:removalWindow` count like removals
that come at once. A namespace counts towards the stack's total only up to its own limit, so that it
cannot use up the allowance of the others.

The earlier removals come from the register, pic's ConfigMaps. The entry of a host or record stays
there for a while after its removal, and says when and why it was removed.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from pic.model.register import AnyEntry, GoneBy, HostEntry, has_expired
from pic.planning.ownership.memory import Memory


@dataclass(frozen=True, slots=True)
class Removal:
    """A host or a record that pic would remove now, and whether an earlier run has held that."""

    name: str
    namespace: str
    was_held: bool = False


@dataclass(frozen=True, slots=True)
class Excess:
    """A limit that removals exceed.

    Attributes:
        count: The planned and the recent removals that count towards the limit.
        namespace: Whose limit it is; empty for that of the whole stack.
    """

    count: int
    limit: int
    namespace: str = ""


def find_excess_removals(
    removals: Sequence[Removal],
    entries: Collection[AnyEntry],
    memory: Memory,
    live: Mapping[str, int],
    returning: Collection[str] = (),
) -> dict[Removal, Excess]:
    """Return the removals that must be held, each with the limit that it exceeds.

    A namespace over its own limit has all its removals held. If the other removals and the recent
    ones together exceed the limit for the whole stack, every removal is held. A removal that an
    earlier run has held counts against no new one in another namespace.

    Args:
        removals: The removals that pic would make now: either of hosts or of DNS records.
        entries: The register's entries of the same kind.
        memory: Has the limits and the time.
        live: How many of that kind each namespace has deployed. A limit can be a share of all hosts
            or records, and uses this number if the register has fewer.
        returning: The names that their owners ask for again. Their earlier removals no longer
            count.
    """
    # A name that is removed again counts only once.
    ignored_names = {*returning, *(removal.name for removal in removals)}
    removed_earlier = Counter(
        _choose_limit_namespace(entry)
        for entry in select_counted_removals(entries, memory)
        if _get_subject_id(entry) not in ignored_names
    )
    removed_now = Counter(removal.namespace for removal in removals)
    registered_counts = Counter(
        _choose_limit_namespace(entry) for entry in entries if not get_removal_time(entry)
    )
    limits = {
        namespace: memory.limits.compute_max_removals(
            max(registered_counts[namespace], live.get(namespace, 0))
        )
        for namespace in {*removed_now, *removed_earlier}
    }
    # The namespaces that are over their own limit.
    over_limit = {}
    for namespace in removed_now:
        count = removed_now[namespace] + removed_earlier[namespace]
        if count > limits[namespace]:
            over_limit[namespace] = Excess(count, limits[namespace], namespace)
    # Held removals do not count towards the total, and no namespace adds more than its own limit.
    held_earlier = Counter(removal.namespace for removal in removals if removal.was_held)
    shares, new_shares = Counter[str](), Counter[str]()
    for namespace, limit in limits.items():
        passing = 0 if namespace in over_limit else removed_now[namespace]
        shares[namespace] = min(removed_earlier[namespace] + passing, limit)
        passing = max(passing - held_earlier[namespace], 0)
        new_shares[namespace] = min(removed_earlier[namespace] + passing, limit)
    whole_total, new_total = shares.total(), new_shares.total()
    stack_limit = memory.limits.compute_max_removals(
        max(registered_counts.total(), sum(live.values()))
    )
    held = {}
    for removal in removals:
        total = new_total - new_shares[removal.namespace] + shares[removal.namespace]
        if removal.was_held:
            total = whole_total
        if removal.namespace in over_limit:
            held[removal] = over_limit[removal.namespace]
        elif total > stack_limit:
            held[removal] = Excess(total, stack_limit)
    return held


def select_counted_removals(entries: Iterable[AnyEntry], memory: Memory) -> list[AnyEntry]:
    """Return the entries that pic has removed within `pic:removalWindow` and that limits count.

    A removal does not count if Kubernetes has made it, if a user has approved it, or if the owner
    has asked for it, for example by disabling the Ingress. Neither does a removal in a preview
    environment, which is a namespace of `pic:ephemeral`.
    """
    window = memory.limits.settings.removal_window
    return [
        entry
        for entry in entries
        if entry.gone_by is GoneBy.PIC
        and not has_expired(get_removal_time(entry), memory.now, window)
        and not memory.limits.is_of_preview(entry)
    ]


def get_removal_time(entry: AnyEntry) -> str:
    """Return when a host or record was removed; empty if it is exposed.

    pic blocks a host in place of deleting it if it has settings from Pangolin's dashboard. Such a
    `closed` host counts as removed from the time of the block, and not again when it is deleted.
    """
    if isinstance(entry, HostEntry) and entry.closed:
        return entry.closed
    return entry.gone


def _choose_limit_namespace(entry: AnyEntry) -> str:
    """Return the namespace whose limit an entry counts towards: of several owners, the first."""
    return entry.tenants[0] if isinstance(entry, HostEntry) and entry.tenants else entry.namespace


def _get_subject_id(entry: AnyEntry) -> str:
    """Return the host or the record id of an entry."""
    return entry.host if isinstance(entry, HostEntry) else entry.record
