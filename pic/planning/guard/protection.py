"""Finds the hosts that would lose their login, their block or a part of their access as code.

Only hosts have these. While such a change is held, the host is declared with what it had.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model.access import LOCKS
from pic.model.ingress import Ingress
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.plan import KIND, LiveResource, Resource
from pic.model.register import HostEntry
from pic.planning.guard.subjects import Change, Host, Hosts, protection_of
from pic.planning.hosts import protections, weakening
from pic.planning.hosts.protections import BLOCK, LOGIN
from pic.planning.hosts.weakening import Posture
from pic.planning.ownership import departures
from pic.planning.ownership.inventory import Inventory, live_form
from pic.planning.ownership.memory import PlanRequest
from pic.planning.ownership.registering import entry_of_live
from pic.planning.sources.keys import SECRET_REFS
from pic.planning.trail import Key, NoticeLog

_PARTS = {
    "roles": "roles",
    "users": "users",
    "emails": "whitelist",
    "rules": "rules",
    **dict.fromkeys((*LOCKS, weakening.SSO), "login methods"),
    weakening.PRIVATE: "private visibility",
}
_ANNOTATIONS = {LOGIN: departures.SSO, BLOCK: departures.BLOCK}


def weakened(
    request: PlanRequest, inventory: Inventory, hosts: Hosts, moving: Collection[str]
) -> Iterator[Change]:
    """Yield each change that lets more visitors reach a host.

    Args:
        request: What the plan is made for.
        inventory: The live objects.
        hosts: The hosts of the plan.
        moving: The hosts whose move to another namespace needs an acknowledgement. It names
            login, block and visibility of both places, so it includes their loss, but not that of
            access.
    """
    ingresses = {ingress.key: ingress for ingress in request.snapshot.ingresses}
    for name, resource in hosts.planned.items():
        objects = [
            *inventory.ours_for(name),
            # A host that loses its object for a moment must not lose its login with it.
            *inventory.going_for(name),
            *inventory.taken_over(name, resource.key),
        ]
        host = hosts.known.get(name)
        if host is None and objects:
            host = Host(name, entry_of_live(objects[0]), None, resource)
        if host is None:
            continue
        may_loosen = host.entry.access.private or weakening.may_loosen(resource, objects)
        is_moving = name in moving
        loosened = [*_loosened(host, resource, objects, is_moving=is_moving)] if may_loosen else []
        # No acknowledgement decides about what the CRD cannot keep (`expressed`).
        is_judged = not is_moving and request.snapshot.schema.protection
        lost = _lost(host.entry, objects, resource)
        if lost and is_judged and not any(it.replaces for it in loosened):
            yield from _unprotected(host, resource, lost, ingresses)
        yield from loosened
        spec = resource.spec
        if host.entry.by_hand and not objects and not (spec.has_login or lost):
            reason = (
                "it had a password, a PIN or a basic login that was set in the dashboard and went"
                " with its resource, so pic does not publish it without one"
            )
            difference = ("login from the dashboard", protection_of(resource))
            yield Change(Verdict.WEAKENED, host, difference, reason, replaces=True)


def _unprotected(
    host: Host, resource: Resource, lost: str, ingresses: Mapping[Key, Ingress]
) -> Iterator[Change]:
    if lost:
        locks = [SECRET_REFS[it] for it in host.entry.access.locks if LOGIN in lost]
        names = [_ANNOTATIONS[it] for it in (LOGIN, BLOCK) if it in lost]
        names = [
            *locks,
            *(it for it in names if it != departures.SSO or host.entry.sso or not locks),
        ]
        why = departures.unasked(resource, ingresses, names).text
        reason = f"no Ingress asks for its {lost} any more{why and ': '}{why}"
        reason = departures.of_login(reason, host.entry, host.live) if LOGIN in lost else reason
        yield Change(Verdict.WEAKENED, host, (lost, protection_of(resource)), reason)


def _loosened(
    host: Host, resource: Resource, objects: Sequence[LiveResource], *, is_moving: bool
) -> Iterator[Change]:
    before = Posture.known(host.entry, host.live or next(iter(objects), None))
    if is_moving:
        before = replace(before, access=replace(before.access, private=None))
    found = {part: it for part, it in weakening.weakened(before, Posture.of(resource.spec)) if it}
    if not found:
        return
    stays = " and ".join(dict.fromkeys(_PARTS[part] for part in found))
    phrases = ", ".join(it for part in found.values() for it in part)
    replaces = not is_moving and bool(before.access.private) != bool(resource.spec.access.private)
    # The digest must name what comes instead, since that is not judged again.
    if weakening.PRIVATE in found:
        phrases = f"{phrases} (on the internet: {protection_of(resource)})"
    elif replaces:
        stays, phrases = "login on the internet", f"{phrases} ({protection_of(resource)})"
    reason = f"more visitors would pass: {phrases}"
    yield Change(Verdict.WEAKENED, host, (stays, phrases), reason, before=before, replaces=replaces)


def _unreplaced(resource: Resource, host: Host, inventory: Inventory) -> Resource | None:
    """Return a host with the visibility that it has; None if its resource is gone."""
    live = host.live or next(iter(inventory.taken_over(host.id, resource.key)), None)
    if live is None:
        return None
    kept = as_it_is(live, host.entry)
    # A live resource in Pangolin has no owners, and the register would forget its source.
    is_own = resource.namespace == kept.namespace
    return replace(kept, owners=resource.owners, labels=resource.labels) if is_own else kept


def unweakened(
    resource: Resource, change: Change, host: Host, inventory: Inventory
) -> Resource | None:
    """Return a host with the protection that a change would take from it; None for no host."""
    if change.replaces:
        return _unreplaced(resource, host, inventory)
    if change.before:
        return weakening.as_strict(resource, change.before)
    return _protected(resource, change.difference[0], host.entry)


def as_it_is(live: LiveResource, entry: HostEntry) -> Resource:
    """Return the live form of a host. Someone may have edited it, so what pic remembers counts."""
    resource = live_form(live)
    return _protected(resource, _lost(entry, (), resource), entry)


def _protected(resource: Resource, protection: str, entry: HostEntry) -> Resource:
    if LOGIN in protection:
        resource = weakening.with_login(resource, entry)
    if BLOCK in protection:
        http = replace(resource.spec.http, block_access=True)
        resource = replace(resource, spec=replace(resource.spec, http=http))
    return resource


def _lost(entry: HostEntry, objects: Sequence[LiveResource], resource: Resource) -> str:
    """Return what the host loses, as a report shows it; an empty text for nothing."""
    spec, login, block = resource.spec, entry.has_login, entry.block_access
    for live in objects:
        login, block = login or live.spec.has_login, block or bool(live.spec.http.block_access)
    lost = [LOGIN] if login and not spec.has_login else []
    return " and ".join([*lost, BLOCK] if block and not spec.http.block_access else lost)


def expressed(
    request: PlanRequest, resources: Mapping[str, Resource], notices: NoticeLog
) -> dict[str, Resource]:
    """Return the resources without the protection that the CRD lacks, and report each loss.

    pic cannot hold what the API server drops. The register remembers it, so it comes back with the
    CRD.
    """
    if request.snapshot.schema.protection:
        return dict(resources)
    for host, resource in resources.items():
        entry = request.memory.entry(host)
        if entry and entry.namespace == resource.namespace and (entry.sso or entry.block_access):
            lost = protections.protection(login=entry.sso, block=entry.block_access)
            message = (
                f"{host} has lost its {lost}, because the CRD has no sso and no blockAccess any"
                " more: restore the CRD and run pic up, or remove the host"
            )
            about = resource.owners[0].about if resource.owners else Ref(KIND, *resource.key)
            notices.put(Notice(Reason.PROTECTION_UNSUPPORTED, about, message, host))
    return {host: _without_fields(resource) for host, resource in resources.items()}


def _without_fields(resource: Resource) -> Resource:
    http = replace(resource.spec.http, sso=None, block_access=None)
    return replace(resource, spec=replace(resource.spec, http=http))
