"""Finds the protection that other controllers read at the Services of an Ingress or a route."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from pic.model.ingress import Ingress, ServiceBackend
from pic.model.names import SERVICE
from pic.model.notices import Misplaced, Ref
from pic.model.snapshot import Snapshot
from pic.planning.sources.foreign import foreign_annotations

type _KeysByService = Mapping[tuple[str, str], Collection[str]]


def with_protections(snapshot: Snapshot) -> Snapshot:
    """Return a snapshot whose sources also list the protections on their backend Services.

    A protection is an annotation of another controller that restricts access. `service.foreign` has
    the annotations that other controllers read on that Service.
    """
    keys_by_service = {
        (service.namespace, service.name): keys
        for service in snapshot.services or ()
        if service.foreign
        and (keys := foreign_annotations.list_protecting_keys(dict(service.foreign)))
    }
    if not keys_by_service:
        return snapshot
    sources = (
        replace(
            source,
            foreign_protections=(
                *source.foreign_protections,
                *sorted(set(find_backend_protections(source, keys_by_service)), key=str),
            ),
        )
        for source in snapshot.ingresses
    )
    return replace(snapshot, ingresses=tuple(sources))


def find_backend_protections(
    source: Ingress, keys_by_service: _KeysByService
) -> Iterator[Misplaced]:
    """Yield each protecting annotation on a backend Service of a source, with that Service.

    `keys_by_service` has the keys of such annotations, by namespace and name of the Service.
    `path.others` are the further backends of a route's rule.
    """
    paths = [path for rule in (source.route or source).rules for path in rule.paths]
    backends = (backend for path in paths for backend in (path.backend, *path.others))
    for backend in (source.default_backend, *backends):
        if isinstance(backend, ServiceBackend):
            namespace = backend.namespace or source.namespace
            name = backend.service
            keys = keys_by_service.get((namespace, name), ())
            yield from (Misplaced(key, Ref(SERVICE, namespace, name)) for key in keys)
