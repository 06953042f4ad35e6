"""Gives an Ingress of a file the class that it would have in the cluster. No I/O.

The API server writes the default class into an Ingress without one, but only when it creates it.
See https://kubernetes.io/docs/concepts/services-networking/ingress/#default-ingress-class.
"""

from collections.abc import Iterable

from pic.core.json_values import Raw
from pic.planning.sources.annotations import LEGACY_CLASS
from pic.snapshot import parse
from pic.snapshot.loose import get_map, get_maps, get_name, get_str

_FIELD = "ingressClassName"
# A field that these managers have written survives an apply of a file that lacks it.
_BY_HAND = ("kubectl-edit", "kubectl-patch")


def choose_default(classes: Iterable[Raw]) -> str:
    """Return the default class, or an empty name. The newest wins, and then the first by name."""
    defaults = [
        ingress_class
        for ingress_class in classes
        if get_str(ingress_class, "metadata", "annotations", parse.DEFAULT_CLASS) == "true"
    ]
    defaults.sort(key=get_name)
    return get_name(max(defaults, key=_rank_by_creation, default=None))


def _rank_by_creation(body: Raw) -> tuple[bool, str]:
    # A class that only a file has is yet to be created.
    created = parse.parse_timestamp(get_map(body, "metadata").get("creationTimestamp"))
    return not created, created


def without_pic_annotations(ingress_class: Raw) -> Raw:
    """Return a class without pic's annotations, for a stack whose deployments read no classes.

    Otherwise a review would show a protection that the deployment does not apply.
    """
    mark = {
        parse.DEFAULT_CLASS: get_str(ingress_class, "metadata", "annotations", parse.DEFAULT_CLASS)
    }
    metadata = {**get_map(ingress_class, "metadata"), "annotations": mark, "labels": {}}
    return {**ingress_class, "metadata": metadata}


def simulate_create(ingress: Raw, default: str) -> Raw:
    """Return a new Ingress as the API server would store it."""
    # Even an empty annotation keeps the default away.
    is_annotated = LEGACY_CLASS in get_map(ingress, "metadata", "annotations")
    if is_annotated or get_map(ingress, "spec").get(_FIELD) is not None:
        return ingress
    return _with_class(ingress, default)


def simulate_update(ingress: Raw, live: Raw, base: Raw | None, default: str) -> Raw:
    """Return an Ingress as an apply would leave it, which removes only fields applied before.

    Args:
        ingress: As the file has it.
        live: As the cluster has it.
        base: As the target branch has it; None if that is unknown.
        default: The default class of the cluster.
    """
    # Whether a null removes the class depends on the tool. A review must not hide a public host.
    if get_map(ingress, "spec").get(_FIELD) is not None or _was_applied(live, base, default):
        return ingress
    return _with_class(ingress, get_str(live, "spec", _FIELD))


def _was_applied(live: Raw, base: Raw | None, default: str) -> bool:
    """Say whether the class of a live Ingress comes from an earlier version of its file."""
    if base is not None:
        return bool(get_str(base, "spec", _FIELD))
    entries = get_maps(live, "metadata", "managedFields")
    writers = [entry for entry in entries if "f:spec" in get_map(entry, "fieldsV1")]
    if not writers:
        # A snapshot file has no field managers.
        return get_str(live, "spec", _FIELD) != default
    # A field that the API server has filled in belongs to no field manager.
    owners = (
        writer for writer in writers if f"f:{_FIELD}" in get_map(writer, "fieldsV1", "f:spec")
    )
    return any(get_str(owner, "manager") not in _BY_HAND for owner in owners)


def _with_class(ingress: Raw, name: str) -> Raw:
    spec = get_map(ingress, "spec")
    # A malformed spec must stay as it is, so that the parser reports it.
    if not name or not spec:
        return ingress
    return {**ingress, "spec": {**spec, _FIELD: name}}
