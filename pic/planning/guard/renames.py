"""Lets a renamed host inherit the register's entry of its old name.

Pangolin gets a new resource for a new name, without the protection of the old one. With the old
entry as its history, the new name is judged like a host that returns, in this run and in later
ones. The new name may come many runs after the old one has left.

A new public host that is no rename may still be a second name of another host (`second_names`). It
inherits only a login, and only as long as it would be public.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from pic.model import reach, servers
from pic.model.access_control.access import Access
from pic.model.access_control.policy import LOGINS, OPEN
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource
from pic.model.register import Barrier, GoneBy, HostEntry, hash_source, parse_time
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired
from pic.planning.guard import removals, server_names
from pic.planning.guard.openness import Openness, measure_openness
from pic.planning.guard.second_names import Bypass, SecondNames
from pic.planning.hosts import effective_access, reached
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.next_register import with_protection_by_others
from pic.planning.ownership.plan_request import PlanRequest


def with_inherited_entries(
    request: PlanRequest, removed: Sequence[str], desired: Desired, inventory: Inventory
) -> PlanRequest:
    """Return a request whose memory has a gone entry for each renamed host with a protection.

    `removed` has the hosts of the register that no source gets, whether they are live, closed or
    gone. A new host is the rename of one that had the same source and, if it is known, backend.
    """
    memory = request.memory
    hosts = dict(request.memory.register.hosts)
    added = [
        resource
        for resource in desired.resources
        if not resource.adopts and _is_new(resource, request)
    ]
    if not added:
        return request
    old_hosts = list(_find_protected_entries(removed, memory, inventory))
    for new in added:
        routes = desired.behind_proxy.get(new.host, ())
        old_names = [
            entry
            for entry in old_hosts
            if _has_source(new, routes, entry)
            and _has_backend(new, inventory.get_own_objects(entry.host), request.snapshot)
        ]
        if old_names and not _have_successors(old_names, request, desired, inventory):
            # Protection from the dashboard comes first, since no annotation brings it along.
            old = max(
                old_names,
                key=lambda entry: (entry.unmanaged != OPEN, _estimate_removal_time(entry, memory)),
            )
            hosts[new.host] = _make_inherited_entry(old, new, memory)
    return _with_entries(request, hosts)


def with_bypassed_logins(
    request: PlanRequest, desired: Desired
) -> tuple[PlanRequest, frozenset[str]]:
    """Return a request in whose memory each new public host has the login that it would bypass.

    The hold stores that entry, so the new host still waits after the other host is removed. The
    second result has the hosts whose rules the first depends on.
    """
    memory = request.memory
    hosts = dict(memory.register.hosts)
    second_names = SecondNames(request, desired)
    for new in desired.resources:
        if new.adopts or new.port:
            continue
        last = memory.find_last_entry(new.host)
        is_public = measure_openness(new.spec.policy) is not Openness.NONE
        # A failed read is no lasting reason to wait.
        was_unread = last is not None and last.bypassed is Barrier.UNREAD_RULES
        if last and last.second_name_of and (was_unread or not is_public):
            without_login = last.unmanaged.with_parts_from(OPEN, LOGINS)
            hosts[new.host] = replace(
                last, unmanaged=without_login, second_name_of="", bypassed=Barrier.LOGIN
            )
        waits_already = last is not None and last.unmanaged.has_login
        is_undecided = was_unread or (not waits_already and _is_new(new, request))
        if is_public and is_undecided and (bypass := second_names.find_bypass(new)):
            hosts[new.host] = _make_second_name_entry(bypass, new, memory)
    return _with_entries(request, hosts), frozenset(second_names.first_names)


def _with_entries(request: PlanRequest, hosts: Mapping[str, HostEntry]) -> PlanRequest:
    memory = request.memory
    return replace(request, memory=replace(memory, register=replace(memory.register, hosts=hosts)))


def _make_second_name_entry(bypass: Bypass, new: Resource, memory: Memory) -> HostEntry:
    """Return a gone entry for a second name, with the login of the other host."""
    # The host's own rules need no second approval, unless they defeat a login of its own.
    rules = None if new.spec.policy.has_login else new.spec.access.rules
    without_login = HostEntry(
        new.host,
        *new.key,
        source=new.owners[0].entry,
        access=Access(rules=rules),
        tenants=new.tenants,
    )
    entry = _make_inherited_entry(without_login, new, memory)
    with_login = entry.unmanaged.with_parts_from(bypass.login, LOGINS)
    return replace(entry, unmanaged=with_login, second_name_of=bypass.host, bypassed=bypass.barrier)


def _find_protected_entries(
    removed: Sequence[str], memory: Memory, inventory: Inventory
) -> Iterator[HostEntry]:
    """Yield the entry of each removed host that was protected, as far as pic remembers.

    If pic has read the host from Pangolin (`is_observed`), the entry also gets the protection that
    others have set in the dashboard.
    """
    for host in removed:
        entry = memory.register.hosts[host]
        if entry.gone_by is GoneBy.RENAMED and not inventory.get_own_objects(host):
            continue  # Its resource has taken the protection along to its new name.
        live_objects = inventory.get_own_objects(host)
        if live_objects and live_objects[0].is_observed:
            entry = with_protection_by_others(
                entry, effective_access.compute_approved_policy(entry, live_objects)
            )
        elif live_objects and not (entry.proxy and entry.proxy.logins):
            continue  # pic sees no dashboard behind an operator's object.
        # A hold makes a login from the dashboard pic's own, so every protection counts.
        if memory.remembers_protection(entry):
            yield entry


def _estimate_removal_time(entry: HostEntry, memory: Memory) -> datetime:
    """Return when the sources of a removed host gave it up, as far as pic knows."""
    return parse_time(removals.get_removal_time(entry) or memory.now)


def _have_successors(
    old_names: Sequence[HostEntry], request: PlanRequest, desired: Desired, inventory: Inventory
) -> bool:
    """Say whether the source of some removed hosts has since published as many new hosts.

    Their renames are then complete. If old.example.com has become wiki.example.com, a later
    docs.example.com of the same Ingress is only a second name, and no rename.
    """
    memory = request.memory
    old = old_names[0]
    first_removal = min(_estimate_removal_time(entry, memory) for entry in old_names)
    successors = 0
    for resource in desired.resources:
        if not _has_source(resource, desired.behind_proxy.get(resource.host, ()), old):
            continue
        entry = memory.register.hosts.get(resource.host)
        is_published_since = (
            entry
            and parse_time(entry.since) >= first_removal
            and inventory.get_own_objects(entry.host)
        )
        if not is_published_since:
            continue
        if _has_backend(resource, inventory.get_own_objects(old.host), request.snapshot):
            successors += 1
    return successors >= len(old_names)


def _is_new(resource: Resource, request: PlanRequest) -> bool:
    """Say whether no stack has a planned host now, so that it may be a renamed one."""
    if own := request.memory.find_last_entry(resource.host):
        return bool(own.gone)
    # A host that takes the name of a server, such as Pangolin, is held only while it has no entry.
    # So it must not inherit one. That hold shows the host's access anyway.
    return servers.make_key(resource.host) not in server_names.index_servers_by_name(request)


def _has_source(new: Resource, routes: Sequence[Ref], old: HostEntry) -> bool:
    """Say whether a source of the removed host `old` asks for the host `new`, with the same owners.

    `routes` are the sources of `new` if it is behind a proxy. The register knows those of `old`
    only by short hashes, which `hash_source` makes.
    """
    if moves.is_move(old, new):
        return False
    if old.proxy and any(hash_source(route) in old.proxy.sources for route in routes):
        return True
    # Behind a Gateway, `source` is the Gateway, which all of its hosts share.
    return not old.tenants and any(owner.entry == old.source for owner in new.owners)


def _has_backend(new: Resource, live_objects: Sequence[LiveResource], snapshot: Snapshot) -> bool:
    """Say whether a new host may reach a backend of a removed host, which has `live_objects`."""
    if not live_objects:
        return True  # The old name is gone or was held itself, so its backends are unknown.
    old_routes = reached.build_pathless_routes(live_objects[0].spec.targets, snapshot)
    new_routes = reached.build_pathless_routes(new.spec.targets, snapshot)
    to_other_backends = reach.find_gained_routes(old_routes, new_routes)
    return len(to_other_backends) < len(set(new_routes))


def _make_inherited_entry(old: HostEntry, new: Resource, memory: Memory) -> HostEntry:
    """Return a gone entry for a new host, with the owners and the protection of the old one.

    The new name may have an entry of its own that the guard needs, because the name was protected
    or had other owners. That entry stays, and gets at most the protection from the dashboard.
    """
    last = memory.find_last_entry(new.host)
    if last and (memory.remembers_protection(last) or moves.is_move(last, new)):
        if last.unmanaged == OPEN:
            return replace(last, unmanaged=old.unmanaged)
        return last
    # `since` and `serial` stay those of the new name. The digests that approve its held changes
    # cover both, and `since` decides a conflict between stacks.
    own = memory.register.hosts.get(new.host) or HostEntry(new.host, *new.key)
    return HostEntry(
        new.host,
        *new.key,
        source=old.source,
        sso=old.sso,
        block_access=old.block_access,
        since=own.since,
        serial=own.serial,
        gone=memory.now,
        gone_by=GoneBy.OWNER,
        access=old.access,
        tenants=old.tenants,
        unmanaged=old.unmanaged,
        proxy=old.proxy,
        requires_login=old.requires_login,
        second_name_of=old.second_name_of,
        bypassed=old.bypassed,
    )
