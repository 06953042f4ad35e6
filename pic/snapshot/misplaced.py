"""Finds protecting annotations of ours in places where pic does not read them. No I/O.

Whoever writes one there means the hosts that the object serves, so their sources get to know it.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core.json_values import Raw, as_str
from pic.model.ingress import Ingress, ServiceBackend
from pic.model.notices import Misplaced, Ref
from pic.planning.sources import annotations
from pic.planning.sources.selection import get_class_name
from pic.settings.kinds import BY_NAME, GATEWAY, INGRESS_CLASS, LISTENER_SET, NAMESPACE, SERVICE
from pic.snapshot.loose import get_map
from pic.snapshot.parse import lists_ports

type _Key = tuple[str, str, str]
_NESTED = (dict, list)
_ENABLED = f"{annotations.PREFIX}enabled"
# The maps and lists that a source or a Gateway rightly has, by the part that has them.
_PROPER = {
    "": {"metadata", "spec", "status"},
    "metadata": {"annotations", "labels", "managedFields", "ownerReferences"},
    "spec": {"rules", "tls", "parentRefs", "listeners"},
}
_SCALARS = frozenset(
    {"apiVersion", "kind", "name", "namespace", "uid", "creationTimestamp", "ingressClassName"}
)


def collect_protections(body: object) -> dict[str, str]:
    """Return the annotations and labels that ask pic for protection, with a value that does."""
    metadata = get_map(body, "metadata")
    values = {**get_map(metadata, "labels"), **get_map(metadata, "annotations")}
    if not values:
        return {}
    if _ENABLED in values and lists_ports(body):
        del values[_ENABLED]  # it is about the ports there
    return {
        key: "true" if annotations.asks_for_protection(key, "true") else "false"
        for key in sorted(_select_protecting_keys(values))
    }


def with_stray_keys(source: Ingress, body: Raw) -> Ingress:
    """Return a source with the protecting keys that its file has beside its annotations."""
    stray = tuple(_find_stray_keys(body))
    return (
        replace(source, mistakes=replace(source.mistakes, outside_annotations=stray))
        if stray
        else source
    )


def _find_stray_keys(body: Raw) -> Iterator[Misplaced]:
    """Yield the protecting keys below a misspelt `annotations`, or at a wrong indentation."""
    for name, proper in _PROPER.items():
        holder = get_map(body, name) if name else body
        if _has_only_usual_fields(holder, proper):
            continue
        for key in _select_protecting_keys(holder):
            yield Misplaced(key[: annotations.MOST_SHOWN], within=name or "the top level")
        for field, value in holder.items():
            if field not in proper and isinstance(value, _NESTED):
                place = f"{name}{name and '.'}{field}"[: annotations.MOST_SHOWN]
                for item in value if isinstance(value, list) else [value]:
                    for key in _select_protecting_keys(get_map(item)):
                        yield Misplaced(key[: annotations.MOST_SHOWN], within=place)


def _has_only_usual_fields(holder: Raw, proper: Collection[str]) -> bool:
    """Say quickly whether a part has only the fields of Kubernetes, as nearly all have."""
    for field, value in holder.items():
        if field not in proper and (field not in _SCALARS or isinstance(value, _NESTED)):
            return False
    return True


def _select_protecting_keys(values: Raw) -> Iterator[str]:
    # Each key of ours has a prefix, so the fields of Kubernetes need no closer look.
    for key in values:
        name = str(key)
        if ("." in name or "/" in name) and annotations.asks_for_protection(
            name, as_str(values[key])
        ):
            yield key


def with_misplaced_keys(
    sources: Sequence[Ingress], objects: Mapping[str, Sequence[Raw]]
) -> Sequence[Ingress]:
    """Return the sources, each with the misplaced keys on the objects that it uses."""
    found = {
        make_object_key(kind, body): Misplaced(next(iter(guards))[: annotations.MOST_SHOWN])
        for kind in (SERVICE, INGRESS_CLASS, NAMESPACE, LISTENER_SET)
        for body in objects.get(kind, ())
        if (guards := collect_protections(body))
    }
    for body in objects.get(GATEWAY, ()):
        if stray := next(_find_stray_keys(body), None):
            found[make_object_key(GATEWAY, body)] = stray
    if not found:
        return sources
    return [
        replace(source, misplaced=tuple(_select_misplaced_keys(source, found)))
        for source in sources
    ]


def _select_misplaced_keys(source: Ingress, found: Mapping[_Key, Misplaced]) -> Iterator[Misplaced]:
    for key in sorted(used for used in set(_list_used_objects(source)) if used in found):
        yield replace(found[key], on=Ref(*key))


def _list_used_objects(source: Ingress) -> Iterator[_Key]:
    yield NAMESPACE, "", source.namespace
    yield INGRESS_CLASS, "", get_class_name(source)
    paths = [path for rule in source.rules for path in rule.paths]
    if source.route:
        yield from (parent.key for parent in source.route.parents)
        paths += [path for rule in source.route.rules for path in rule.paths]
    backends = (backend for path in paths for backend in (path.backend, *path.others))
    for backend in (source.default_backend, *backends):
        if isinstance(backend, ServiceBackend):
            yield SERVICE, backend.namespace or source.namespace, backend.service


def make_object_key(kind: str, body: Raw) -> _Key:
    """Return kind, namespace and name of an object, whether they are legal or not."""
    metadata = get_map(body, "metadata")
    namespace = as_str(metadata.get("namespace")) or "default"
    return kind, namespace if BY_NAME[kind].namespaced else "", as_str(metadata.get("name"))
