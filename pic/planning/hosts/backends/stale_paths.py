"""Finds the live paths that name a missing Service, while the old one still answers. No I/O.

Such an edit may be a typo, so the path keeps its backend. But it may also be meant to hide the
path, so no run is green meanwhile.
"""

from collections.abc import Iterator, Sequence

from pic.model.backends import Backend
from pic.model.ingress import ServiceBackend
from pic.model.notices import Reason
from pic.model.signs import SignedPath
from pic.model.snapshot import Snapshot
from pic.model.troubles import Cause
from pic.planning.hosts.backends.cluster_addresses import parse_service_address
from pic.planning.hosts.backends.routes import Routes
from pic.planning.sources import paths
lazy from pic.planning.sources import path_patterns


def find_stale_paths(
    routing: Routes, live: Sequence[Backend], snapshot: Snapshot
) -> Iterator[SignedPath]:
    """Yield each such path of a host. A Service that is merely deleted answers nothing."""
    missing = [path for path, _ in routing.closed if not path.named]
    if not missing:
        return
    serving, services = paths.index_serving_backends(live), snapshot.index_services()
    for written in missing:
        named, shown = written.path.backend, written.path.path or "/"
        old = (parse_service_address(backend.ip) for backend in serving.get(written.key, ()))
        answering = [service[1] for service in old if service in services]
        if not (answering and isinstance(named, ServiceBackend)):
            continue
        if (named.namespace or written.claim.ingress.namespace, named.service) not in services:
            cause = Cause(
                Reason.BACKEND_NOT_FOUND,
                f"{shown} names the missing Service {named.service}, so {answering[0]} still"
                " answers there",
                "Correct the name or create the Service. To hide the path, add a deny rule",
                facts=(f"{written.key} {answering[0]}",),
            )
            source = written.claim.ingress.about
            yield SignedPath(
                source,
                cause.with_source(source.title),
                path_patterns.outline_requests(written.closed),
                key=written.key,
                concerns_everyone=True,
            )
