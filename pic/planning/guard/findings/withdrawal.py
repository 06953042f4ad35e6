"""Says whether a single Ingress or route has withdrawn everything that a run would remove.

pic refuses a run that would remove all hosts or all DNS records, because a wrong setting or a wrong
cluster produces just such a plan. But a stack with a single Ingress must be able to delete that
Ingress. This module tells the two cases apart. pic must know the one source, the Ingress or
HTTPRoute that asked for the hosts, and must have read that it is deleted or no longer asks for
them.

pic knows the sources from owner references and from the register, the ConfigMaps in which it keeps
an entry for each host and record between runs.
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from pic.core import lists
from pic.model import names
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref
from pic.model.register import AnyEntry, hash_source
from pic.model.resources import LiveRecord, LiveResource, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.dns.requests import HOSTS, REGISTER
from pic.planning.guard.subject_indexes import has_listed, is_outside_namespaces
from pic.planning.ownership.memory import Memory
from pic.planning.sources import annotations
from pic.planning.sources.annotations import Switch


class _Source(NamedTuple):
    """A source as the register identifies it.

    The hash stands in for the name, since the register has no names for the routes behind a
    Gateway.
    """

    kind: str
    namespace: str
    source_hash: str


_UNKNOWN = _Source("", "", "")


def is_withdrawn_by_one_source(
    removed: Collection[LiveResource | LiveRecord],
    snapshot: Snapshot,
    memory: Memory,
    ignored: Collection[Key],
) -> bool:
    """Say whether hosts and records all come from one source that no longer wants any of them.

    `ignored` has the sources that get no host at all, for example because of their class.
    """
    sources = {source for live in removed for source in _find_sources(live, memory)}
    if len(sources) != 1:
        return False
    [source] = sources
    if not _is_read(source, snapshot, memory):
        return False
    for present in (*snapshot.ingresses, *snapshot.unchosen):
        if _make_source(present.about) == source and not present.going:
            return not any(_may_want(present, live, ignored) for live in removed)
    return True


def _find_sources(live: LiveResource | LiveRecord, memory: Memory) -> set[_Source]:
    """Return the sources of a host or record, with `_UNKNOWN` for any that pic cannot name.

    Only the register that is stored in this cluster and the owner references count. Pulumi's state
    also names the source, but would do so in a wrong cluster too, where the absence of the source
    proves nothing. The source is also unknown if it may still arrive, as in a rebuilt cluster
    (`is_awaited`).
    """
    name = make_record_id(live) if isinstance(live, LiveRecord) else live.host
    if memory.is_awaited(name):
        return {_UNKNOWN}
    if isinstance(live, LiveResource):
        return set(_find_host_sources(live, memory)) or {_UNKNOWN}
    entry = memory.stored.records.get(name)
    return {_parse_source(entry) if entry else _UNKNOWN}


def _find_host_sources(live: LiveResource, memory: Memory) -> Iterator[_Source]:
    """Yield the sources of a host. A Gateway is no source, so its routes take its place."""
    yield from (_make_source(owner.about) for owner in live.owners if owner.kind != names.GATEWAY)
    entry = memory.stored.hosts.get(live.host)
    if entry is None:
        return
    first = _parse_source(entry)
    hashes = set(entry.proxy.sources if entry.proxy else ())
    if first.kind == names.GATEWAY:
        for namespace in entry.tenants:
            yield from (_Source(names.HTTP_ROUTE, namespace, source_hash) for source_hash in hashes)
        return
    yield first
    # An entry names only one source. But it stores the access annotations of all sources and of
    # their Gateways, each under the object's hash (`recorded_sources`). A hash that belongs neither
    # to the named source nor to a Gateway shows that there is another source.
    gateways = (gateway.partition("/") for gateway in entry.gateways)
    hashes.update(entry.recorded_sources)
    hashes -= {hash_source(Ref(names.GATEWAY, place, name)) for place, _, name in gateways}
    if hashes - {first.source_hash}:
        yield _UNKNOWN


def _parse_source(entry: AnyEntry) -> _Source:
    kind, _, name = entry.source.partition("/")
    return _make_source(Ref(kind, entry.namespace, name)) if name else _UNKNOWN


def _make_source(about: Ref) -> _Source:
    return _Source(about.kind, about.namespace, hash_source(about))


def _is_read(source: _Source, snapshot: Snapshot, memory: Memory) -> bool:
    """Say whether the run would have read a source if it existed, so that absence means deletion.

    The source must be an Ingress or route whose kind and namespace the run has listed, and must not
    be among the objects that pic has failed to parse.
    """
    settings = memory.limits.settings
    if source.kind not in names.SOURCE_KINDS or not has_listed(source.kind, snapshot, settings):
        return False
    if is_outside_namespaces(source.namespace, settings):
        return False
    unreadable = (Ref(each.kind, each.namespace, each.name) for each in snapshot.all_unreadable)
    return source not in map(_make_source, unreadable)


def _may_want(source: Ingress, live: LiveResource | LiveRecord, ignored: Collection[Key]) -> bool:
    """Say whether a source might still get a host or record with another class or setting."""
    if isinstance(live, LiveResource):
        is_renamed = annotations.read(source.annotations).renames_hosts and bool(source.rules)
        return source.key in ignored or is_renamed or _may_name(source, live.host)
    if annotations.parse_switch(source.annotations, REGISTER) not in (Switch.ON, Switch.UNREADABLE):
        return False
    listed = source.annotations.get(HOSTS)
    if listed is None:
        return _may_name(source, live.host)
    return live.host in map(names.normalise_or_keep, lists.split_items(listed))


def _may_name(source: Ingress, host: str) -> bool:
    """Say whether the rules of a source have a host, or leave its name to a Gateway's listener."""
    if source.route and (not source.hosts or any("*" in name for name in source.hosts)):
        return True
    return host in map(names.normalise_or_keep, source.hosts)
