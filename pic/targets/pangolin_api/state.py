"""Reads from the engine's state what a deployment declared in Pangolin itself. No I/O."""

from pic.backend.state import StateResource
from pic.model import serialise
from pic.model.access import Health
from pic.model.plan import HttpConfig, Resource, Spec, Target, TunnelRef
from pic.model.published import Published
from pic.targets.pangolin_api import access
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.client import model
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider import inputs


def decode(host: str, entry: StateResource, published: Published | None) -> Resource:
    """Return the resource that a deployment declared.

    Without the organisation, as for the history, it has only who passes and where requests go.
    """
    wanted = inputs.decode(entry.inputs)
    spec = _outline(wanted) if published is None else _spec(wanted, published)
    return Resource(host, *entry.key, (), {}, spec, held=True)


def _outline(wanted: Wanted) -> Spec:
    targets = (Target(it.ip, it.port, it.method, it.path, it.match) for it in wanted.targets)
    http = HttpConfig(sso=wanted.sso, block_access=wanted.block)
    parts = access.of_wanted(wanted, None)
    return Spec(enabled=wanted.enabled, http=http, targets=tuple(targets), access=parts)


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
