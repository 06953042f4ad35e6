"""Finds what Flux has yet to make of files: HelmReleases, and variables without a value. No I/O."""

import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core.json_values import text
from pic.core.text import variable_in
from pic.model.files import Release
from pic.snapshot.files.substitution import texts

_Raw = Mapping[str, object]
# Annotations of others may hold the variables of a proxy.
_OUR_KEYS = ("pangolin", "pihole")


def releases(bodies: Sequence[_Raw]) -> Iterator[Release]:
    """Yield the HelmReleases of which the files have no output of Helm."""
    labels = (_part(body, "metadata", "labels") for body in bodies if not _is_release(body))
    rendered = {
        text(it.get("app.kubernetes.io/instance"))
        for it in labels
        if it.get("app.kubernetes.io/managed-by") == "Helm"
    }
    for body in filter(_is_release, bodies):
        metadata = _part(body, "metadata")
        name = text(metadata.get("name"))
        if not name or (text(_part(body, "spec").get("releaseName")) or name) not in rendered:
            digest = hashlib.sha256(json.dumps(body, sort_keys=True).encode()).hexdigest()
            yield Release(text(metadata.get("namespace")), name, digest)


def compared(new: Sequence[Release], old: Sequence[Release]) -> tuple[Release, ...]:
    """Return the releases of a branch and those that it removes, and mark the unchanged ones."""
    before, names = set(old), {(it.namespace, it.name) for it in new}
    removed = [it for it in old if (it.namespace, it.name) not in names]
    return (*(replace(it, unchanged=it in before) for it in new), *removed)


def variable_of(body: _Raw, live: _Raw) -> str:
    """Return a variable in what pic reads of an object, unless the live one has the same text."""
    literal = {value for _, _, value, _ in texts(live)}
    metadata = _part(body, "metadata")
    annotations = _part(metadata, "annotations")
    read = {
        "identity": [metadata.get("name"), metadata.get("namespace")],
        "spec": {key: value for key, value in _part(body, "spec").items() if key != "tls"},
        "annotations": [
            value for key, value in annotations.items() if any(word in key for word in _OUR_KEYS)
        ],
    }
    found = (value for _, _, value, _ in texts(read) if "${" in value and value not in literal)
    return next((variable_in(value[value.index("${") :]) for value in found), "")


def is_nameless(body: _Raw) -> bool:
    """Say whether the name or the namespace of an object has a variable."""
    return any("${" in text(_part(body, "metadata").get(key)) for key in ("name", "namespace"))


def _is_release(body: _Raw) -> bool:
    return body["kind"] == "HelmRelease" and "fluxcd.io/" in str(body["apiVersion"])


def _part(value: object, *path: str) -> _Raw:
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value if isinstance(value, Mapping) else {}
