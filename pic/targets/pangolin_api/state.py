"""Reads from the engine's state what a deployment declared in Pangolin itself. No I/O."""

from pic.backend.state import StateResource
from pic.model import serialise
from pic.model.access import Health
from pic.model.plan import HttpConfig, Resource, Spec, Target, TunnelRef
from pic.model.published import Published
from pic.model.register import HostEntry
from pic.targets.pangolin_api import access
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.client import model
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider import inputs


def entry(host: str, resource: StateResource, published: Published) -> HostEntry:
    """Return what the state remembers of a host."""
    wanted = inputs.decode(resource.inputs)
    known = access.of_wanted(wanted, published.members).kept
    return HostEntry(host, *resource.key, sso=wanted.sso, block_access=wanted.block, access=known)


def declared(host: str, resource: StateResource, published: Published) -> Resource:
    """Return the resource that the last deployment declared."""
    wanted = inputs.decode(resource.inputs)
    return Resource(host, *resource.key, (), {}, _spec(wanted, published), held=True)


def _spec(wanted: Wanted, published: Published) -> Spec:
    sites = {target.site_id for target in wanted.targets}
    targets = map(_target, wanted.targets)
    return Spec(
        enabled=wanted.enabled,
        name=wanted.host,
        tunnel=TunnelRef(publishing.site_name(published, sites.pop())) if sites else None,
        http=HttpConfig(sso=wanted.sso, block_access=wanted.block),
        targets=tuple(sorted(targets, key=serialise.order)),
        # What that deployment ended is no longer pic's, and so is not read.
        access=access.of_wanted(wanted, published.members).kept,
    )


def _target(target: model.Target) -> Target:
    check = target.health
    return Target(
        target.ip,
        target.port,
        target.method,
        target.path,
        target.match,
        target.priority,
        target.rewrite,
        target.rewrite_type,
        Health(check.path, check.interval, check.port, check.enabled) if check else None,
    )
