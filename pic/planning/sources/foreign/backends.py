"""Finds the protection that other controllers read at the Services of an Ingress or a route."""

from dataclasses import replace

from pic.model.ingress import Ingress, Key, ServiceBackend
from pic.model.names import SERVICE
from pic.model.notices import Ref
from pic.model.snapshot import Snapshot
from pic.planning.sources.foreign.signs import list_annotation_signs


def with_protections(snapshot: Snapshot) -> Snapshot:
    """Return a snapshot whose sources also list the protections on their backend Services.

    A protection is an annotation of another controller that restricts access. `service.foreign` has
    the annotations that other controllers read on that Service.
    """
    signs_by_service = {
        (service.namespace, service.name): signs
        for service in snapshot.services or ()
        if service.foreign
        and (
            signs := list_annotation_signs(
                dict(service.foreign), Ref(SERVICE, service.namespace, service.name)
            )
        )
    }
    if not signs_by_service:
        return snapshot
    sources = (
        replace(
            source,
            foreign_protections=(
                *source.foreign_protections,
                *(
                    replace(sign, places=frozenset(places))
                    for service, places in sorted(index_backend_places(source).items())
                    for sign in signs_by_service.get(service, ())
                ),
            ),
        )
        for source in snapshot.ingresses
    )
    return replace(snapshot, ingresses=tuple(sources))


def index_backend_places(source: Ingress) -> dict[Key, set[str]]:
    """Return the `where` of a source's paths by their Service. A default backend has ""."""
    paths = (path for rule in (source.route or source).rules for path in rule.paths)
    named = [(path.where, backend) for path in paths for backend in (path.backend, *path.others)]
    places: dict[Key, set[str]] = {}
    for where, backend in (("", source.default_backend), *named):
        if isinstance(backend, ServiceBackend):
            service = backend.namespace or source.namespace, backend.service
            places.setdefault(service, set()).add(where)
    return places
