"""Finds protecting annotations of ours on objects where pic does not read them. No I/O.

Whoever writes one there means the hosts that the object serves, so their sources get to know it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core.ingress import Ingress, ServiceBackend
from pic.core.json_values import Raw, text
from pic.planning import annotations
from pic.planning.selection import class_of
from pic.settings.kinds import BY_NAME, INGRESS_CLASS, LISTENER_SET, NAMESPACE, SERVICE

_Key = tuple[str, str, str]


def keys(body: object) -> list[str]:
    """Return the annotations and labels of an object that ask pic for protection."""
    metadata = _part(body, "metadata")
    values = {**_part(metadata, "labels"), **_part(metadata, "annotations")}
    return sorted(key for key, it in values.items() if annotations.is_guard(str(key), text(it)))


def marked(sources: Sequence[Ingress], objects: Mapping[str, Sequence[Raw]]) -> Sequence[Ingress]:
    """Return the sources, each with what is misplaced on the objects that it uses."""
    found = {
        _key(kind, body): guards[0][: annotations.MOST_SHOWN]
        for kind in (SERVICE, INGRESS_CLASS, NAMESPACE, LISTENER_SET)
        for body in objects.get(kind, ())
        if (guards := keys(body))
    }
    if not found:
        return sources
    return [replace(it, misplaced=tuple(_said(it, found))) for it in sources]


def _said(source: Ingress, found: Mapping[_Key, str]) -> Iterator[str]:
    for key in sorted(it for it in set(_used(source)) if it in found):
        kind, namespace, name = key
        yield f"{found[key]} on {kind} {namespace}{namespace and '/'}{name}"


def _used(source: Ingress) -> Iterator[_Key]:
    yield NAMESPACE, "", source.namespace
    yield INGRESS_CLASS, "", class_of(source)
    paths = [path for rule in source.rules for path in rule.paths]
    if source.route:
        yield from (parent.key for parent in source.route.parents)
        paths += [path for rule in source.route.rules for path in rule.paths]
    backends = (it for path in paths for it in (path.backend, *path.others))
    for backend in (source.default_backend, *backends):
        if isinstance(backend, ServiceBackend):
            yield SERVICE, backend.namespace or source.namespace, backend.service


def _key(kind: str, body: Raw) -> _Key:
    metadata = _part(body, "metadata")
    namespace = text(metadata.get("namespace")) or "default"
    return kind, namespace if BY_NAME[kind].namespaced else "", text(metadata.get("name"))


def _part(body: object, name: str) -> Raw:
    part = body.get(name) if isinstance(body, dict) else None
    return part if isinstance(part, dict) else {}
