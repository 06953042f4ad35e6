"""Makes or completes the register entry of a host from what is live, where no plan says it."""

from dataclasses import replace

from pic.model.access_control import unmanaged
from pic.model.access_control.policy import OPEN, AccessPolicy
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource


def make_entry_from_live(live: LiveResource) -> HostEntry:
    """Return an entry for a live object that no register has."""
    http = live.spec.http
    return HostEntry(
        host=live.host,
        namespace=live.namespace,
        name=live.name,
        source=format_first_source(live),
        tunnel=format_tunnel(live),
        sso=bool(http.sso),
        block_access=bool(http.block_access),
        access=live.spec.access.in_force,
    )


def with_protection_by_others(entry: HostEntry, policy: AccessPolicy) -> HostEntry:
    """Return the entry of a removed host, completed by the protection that others had set.

    `policy` is the whole protection that the host had. The parts that pic has not set go into
    `unmanaged`, so that the guard can hold the host if it comes back without them.
    """
    set_by_others = compute_protection_by_others(policy, own=entry.declared)
    access = entry.access
    # A hold may have copied a login or rules of others into the entry. They remain theirs.
    copied = entry.unmanaged
    if policy.sso and copied.sso:
        set_by_others = replace(set_by_others, sso=True)
    # If pic has set rules, store the live ones, since someone may have added a `deny`.
    if access.rules:
        added = (rule for rule in policy.rules if rule not in access.rules or rule in copied.rules)
        set_by_others = replace(set_by_others, rules=tuple(added)[: unmanaged.MOST])
        access = replace(access, rules=policy.rules)
    return replace(entry, access=access, unmanaged=OPEN if set_by_others == OPEN else set_by_others)


def compute_protection_by_others(policy: AccessPolicy, own: AccessPolicy) -> AccessPolicy:
    """Return the protection in `policy` that pic has not set, including a login and a block.

    `policy` is the whole protection of a host, and `own` is the part that pic has set.
    """
    return replace(
        unmanaged.select_protection(policy, own),
        enabled=policy.enabled,
        sso=policy.sso and not own.sso,
        blocked=policy.blocked and not own.blocked,
    )


def format_tunnel(resource: Resource | LiveResource) -> str:
    """Return the tunnel of a resource as `namespace/name`; empty if it has none."""
    tunnel = resource.spec.tunnel
    return f"{tunnel.namespace or resource.namespace}/{tunnel.name}" if tunnel else ""


def format_first_source(resource: Resource | LiveResource) -> str:
    """Return the first source of a resource, such as `Ingress/web`; empty if it has none."""
    return resource.owners[0].entry if resource.owners else ""
