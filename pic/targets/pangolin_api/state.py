"""Decodes from the engine's state the resources that a deployment declared in Pangolin. No I/O."""

from dataclasses import replace

from pic.backend.state import StateResource
from pic.model.backends import Backend
from pic.model.published import Published
from pic.model.resources import Resource
from pic.model.spec import HttpConfig, Spec
from pic.targets.pangolin_api import access, members, sites
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider import inputs


def decode_resource(host: str, entry: StateResource, published: Published | None) -> Resource:
    """Return the resource that a deployment declared.

    Without the organisation, as for the history, it has only its access and its backends.
    """
    spec = _build_spec(inputs.decode(entry.inputs), published)
    namespace, name = entry.key
    return Resource(
        host=host, namespace=namespace, name=name, owners=(), labels={}, spec=spec, kept=True
    )


def _build_spec(wanted: Wanted, published: Published | None) -> Spec:
    """Return the provider's inputs `wanted` as the spec of a plan.

    `published` supplies the names of sites, roles and users. Without it, the spec has no tunnel.
    """
    http = HttpConfig(sso=wanted.sso, block_access=wanted.block)
    placed = [(backend.site, _convert_to_planned(wanted, backend)) for backend in wanted.targets]
    if published is None:
        # A backend on several sites is one.
        once = dict.fromkeys(
            Backend(
                ip=backend.ip,
                port=backend.port,
                method=backend.method,
                path=backend.path,
                match=backend.match,
            )
            for _, backend in placed
        )
        parts = access.convert_wanted_access(wanted, None)
        return Spec(enabled=wanted.enabled, http=http, targets=tuple(once), access=parts)
    tunnel, backends = sites.merge_across_sites(published, placed)
    parts = members.with_provider_name(
        access.convert_wanted_access(wanted, published.members), published
    )
    return Spec(
        enabled=wanted.enabled,
        name=wanted.host,
        tunnel=tunnel,
        http=http,
        targets=backends,
        # An empty part told that deployment to remove a value. pic no longer manages that part.
        access=parts.in_force,
    )


def _convert_to_planned(wanted: Wanted, backend: Backend) -> Backend:
    """Return a backend as a plan has it: without its site, and for a port without a method."""
    return replace(backend, site=0, enabled=True, method=None if wanted.port else backend.method)
