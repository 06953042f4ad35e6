"""Gives a renamed host the history of its old name, so that the guard notices lost protection.

If an Ingress changes wiki.example.com to docs.example.com, Pangolin gets a new resource, without
the protection of the old one. The guard compares each host with its *entry* in the register, the
ConfigMaps in which pic remembers owners and access. A new name has no entry, so nothing would seem
lost.

This module therefore copies the old name's entry to the new name, as the entry of a removed
(`gone`) host. The guard then judges docs.example.com like a host that returns, in this run and in
later ones, and can *hold* it until a user approves. The new name may appear many runs after the old
one was removed. The copies go into `request.memory`, which is this run's view of the register.

A new public host that is no rename may still be a *second name*: it shares a source (an Ingress or
route) or a backend with a protected host, and so is a way around that protection (`second_names`).
A second name inherits only a login, and only as long as it would be public.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from pic.model import reach, servers
from pic.model.access_control.access import ALLOW, Access
from pic.model.access_control.policy import LOGINS, OPEN
from pic.model.notices import Ref
from pic.model.register import Barrier, GoneBy, HostEntry, hash_source, parse_time
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired
from pic.planning.guard.findings import removals, server_names
from pic.planning.guard.findings.openness import Openness, measure_openness
from pic.planning.guard.findings.second_names import Bypass, SecondNames
from pic.planning.hosts import effective_access, reached
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.live_entries import with_protection_by_others
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest


def with_inherited_entries(
    request: PlanRequest, removed: Sequence[str], desired: Desired, inventory: Inventory
) -> PlanRequest:
    """Return a request in which each new name of a protected host has the old name's entry.

    `removed` has the hosts of the register that no source gets any more, whether they are still
    online, blocked in place of being deleted, or deleted. A new host is the rename of such a host
    if both have the same source and, where the old backends are known, share a backend.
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
            # Of several old names, prefer one with protection from Pangolin's dashboard
            # (`unmanaged`), since no annotation carries that over to the new name. Then prefer the
            # one that was removed last.
            old = max(
                old_names,
                key=lambda entry: (entry.unmanaged != OPEN, _estimate_removal_time(entry, memory)),
            )
            hosts[new.host] = _make_inherited_entry(old, new, memory)
    return _with_entries(request, hosts)


def with_bypassed_logins(
    request: PlanRequest, desired: Desired
) -> tuple[PlanRequest, frozenset[str]]:
    """Return a request in which each new second name has an entry with the login it would bypass.

    The guard then sees a host that would lose a login, and holds it. The register stores that
    entry, so the new host still waits after the protected host is removed.

    The second result has the hosts that the new ones may be second names of. Their rules decide
    whether they are protected, so the run has to read those rules.
    """
    memory = request.memory
    hosts = dict(memory.register.hosts)
    second_names = SecondNames(request, desired)
    for new in desired.resources:
        if new.adopts or new.port:
            continue
        last = memory.find_last_entry(new.host)
        is_public = measure_openness(new.spec.policy) is not Openness.NONE
        # An earlier run may have held this host only because it failed to read the other host's
        # rules. That is no lasting reason, so the inherited login is dropped and the question is
        # decided again. The login is also dropped once the host would not be public.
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
    """Return an entry by which a second name looks like a removed host with the bypassed login."""
    # The entry gets the new host's own rules, so that they do not show as a further change to
    # approve. That is not so if the host has a login, since its rules then let visitors skip it.
    rules = None if new.spec.policy.has_login else new.spec.access.rules
    without_login = HostEntry(
        new.host,
        *new.key,
        source=new.owners[0].entry,
        access=Access(rules=rules),
        tenants=new.tenants,
    )
    entry = _make_inherited_entry(without_login, new, memory)
    if new.spec.policy.has_login and entry.access.rules:
        # A host that returns brings its old entry. Its `allow` rules were approved for that time.
        kept = tuple(rule for rule in entry.access.rules if rule.action != ALLOW)
        entry = replace(entry, access=replace(entry.access, rules=kept or None))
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
            # Someone has renamed the resource in Pangolin's dashboard, so it has kept its
            # protection under the new name.
            continue
        live_objects = inventory.get_own_objects(host)
        if live_objects and live_objects[0].is_observed:
            entry = with_protection_by_others(
                entry, effective_access.compute_approved_policy(entry, live_objects)
            )
        elif live_objects and not (entry.proxy and entry.proxy.logins):
            continue  # An operator hides the settings from Pangolin's dashboard.
        # During a hold, pic may record a login from the dashboard as if pic had set it. So every
        # protection in the entry counts, and not only that from the dashboard.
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
    docs.example.com of the same Ingress is no rename of old.example.com. It can only be a second
    name.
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
    """Say whether no stack exposes the host of `resource` yet, so that it may be a new name."""
    if own := request.memory.find_last_entry(resource.host):
        return bool(own.gone)
    # A new host that takes the name of a server, such as Pangolin itself, needs an approval. The
    # guard asks for that only while the host has no entry, so it must not inherit one. The message
    # of that hold shows the host's access anyway.
    return servers.make_key(resource.host) not in server_names.index_servers_by_name(request)


def _has_source(new: Resource, routes: Sequence[Ref], old: HostEntry) -> bool:
    """Say whether a source of the removed host `old` asks for the host `new`, with the same owners.

    `routes` are the sources of `new` if that host leads to an ingress controller or a Gateway (a
    `proxy`). The register knows the routes of such an old host only by short hashes, which
    `hash_source` makes.
    """
    if moves.is_move(old, new):
        return False
    if old.proxy and any(hash_source(route) in old.proxy.sources for route in routes):
        return True
    # Only a host behind a Gateway has `tenants`. Its `source` is the Gateway, which all hosts of
    # that Gateway share, so it is no sign of a rename.
    return not old.tenants and any(owner.entry == old.source for owner in new.owners)


def _has_backend(new: Resource, live_objects: Sequence[LiveResource], snapshot: Snapshot) -> bool:
    """Say whether a new host may reach a backend of a removed host, which has `live_objects`."""
    if not live_objects:
        return True  # The old host is deleted or was never published: its backends are unknown.
    old_routes = reached.build_pathless_routes(live_objects[0].spec.targets, snapshot)
    new_routes = reached.build_pathless_routes(new.spec.targets, snapshot)
    to_other_backends = reach.find_gained_routes(old_routes, new_routes)
    return len(to_other_backends) < len(set(new_routes))


def _make_inherited_entry(old: HostEntry, new: Resource, memory: Memory) -> HostEntry:
    """Return a `gone` entry for a new host, with the owners and the protection of the old one.

    The new name may have been in use before, and have an entry of its own. The guard needs that
    entry if the name was protected or had other owners. That entry then stays, and inherits only
    the old host's protection from the dashboard, if it has none itself.
    """
    last = memory.find_last_entry(new.host)
    if last and (memory.remembers_protection(last) or moves.is_move(last, new)):
        if last.unmanaged == OPEN:
            return replace(last, unmanaged=old.unmanaged)
        return last
    # `since` and `serial` stay those of the new name. Both go into the digests, the hashes with
    # which a user approves the host's held changes. `since` also decides which stack gets a host
    # that two stacks ask for.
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
