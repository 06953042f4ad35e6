"""Merges objects from manifest files with live objects, and removes objects."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw, as_map
from pic.settings.kinds import BY_NAME, HTTP_ROUTE, INGRESS, INGRESS_CLASS, RESOURCE
from pic.snapshot import parse
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import default_class
from pic.snapshot.loose import get_api_group, get_str, make_ref

# The API server sets these fields of the metadata, so a file cannot change them. Otherwise a branch
# could give its Ingress any age, and the oldest Ingress wins a contested host.
_SERVER_FIELDS = frozenset({"uid", "creationTimestamp", "deletionTimestamp", "finalizers"})


def lay_over(live: RawSnapshot, files: RawSnapshot, base: RawSnapshot | None = None) -> RawSnapshot:
    """Replace live objects by the objects of files that have the same kind, namespace and name.

    An object of a file takes over the status and the identity of the live one, such as its uid and
    age. An object that is not live is added. It has no age, so it sorts after all live ones.
    `base` has the same files on the target branch.
    """
    files = _with_applied_classes(files, live, base or RawSnapshot())
    merged = dict(live.objects)
    origins = dict(live.origins)
    # PangolinResources are what pic writes. A file does not change what is live.
    for kind in live.objects.keys() & files.objects.keys() - {RESOURCE}:
        bodies = index_by_key(live, kind)
        for body in files.objects[kind]:
            key = compute_key(kind, body)
            bodies[key] = _merge_with_live(body, bodies.get(key))
            if kind == HTTP_ROUTE:
                # A review has to show what the route exposes once it is accepted.
                bodies[key] = {**bodies[key], "status": {parse.PROPOSED: True}}
            if origin := files.origins.get(id(body)):
                origins[id(bodies[key])] = origin
        merged[kind] = list(bodies.values())
    return replace(live, objects=merged, origins=origins)


def _with_applied_classes(files: RawSnapshot, live: RawSnapshot, base: RawSnapshot) -> RawSnapshot:
    """Give each Ingress of files the class that it would have in the cluster."""
    classes = index_by_key(live, INGRESS_CLASS)
    default_before = default_class.choose_default(classes.values())
    for key, body in index_by_key(files, INGRESS_CLASS).items():
        classes[key] = _merge_with_live(body, classes.get(key))
    default = default_class.choose_default(classes.values())
    lives = index_by_key(live, INGRESS)
    bases = index_by_key(base, INGRESS)

    def simulate_apply(body: Raw) -> Raw:
        key = compute_key(INGRESS, body)
        if key in lives:
            return default_class.simulate_update(body, lives[key], bases.get(key), default_before)
        return default_class.simulate_create(body, default)

    return _map_ingresses(files, simulate_apply)


def with_default_class(files: RawSnapshot) -> RawSnapshot:
    """Give the default class of files to their Ingresses, as an empty cluster would."""
    default = default_class.choose_default(files.objects.get(INGRESS_CLASS, ()))

    def simulate_create(body: Raw) -> Raw:
        is_saved_from_cluster = bool(get_str(body, "metadata", "uid"))
        return body if is_saved_from_cluster else default_class.simulate_create(body, default)

    return _map_ingresses(files, simulate_create)


def index_by_key(raw: RawSnapshot, kind: str) -> dict[tuple[str, str], Raw]:
    """Return the objects of a kind by namespace and name."""
    return {compute_key(kind, body): body for body in raw.objects.get(kind, ())}


def _map_ingresses(files: RawSnapshot, change: Callable[[Raw], Raw]) -> RawSnapshot:
    """Return the files with each Ingress changed, and still with its file and line."""
    if INGRESS not in files.objects:
        return files
    ingresses = list[Raw]()
    origins = dict(files.origins)
    for body in files.objects[INGRESS]:
        changed = change(body)
        ingresses.append(changed)
        if origin := origins.pop(id(body), ""):
            origins[id(changed)] = origin
    return replace(files, objects={**files.objects, INGRESS: ingresses}, origins=origins)


def subtract_objects(raw: RawSnapshot, removed: RawSnapshot, unless: RawSnapshot) -> RawSnapshot:
    """Remove objects, as if a user had deleted them, unless they are also in `unless`.

    The PangolinResource of a removed Ingress stays. Kubernetes would delete it too, and the plan
    has to show that.
    """
    remaining = dict(raw.objects)
    for kind in raw.objects.keys() & removed.objects.keys() - {RESOURCE}:
        keys = index_by_key(removed, kind).keys() - index_by_key(unless, kind)
        remaining[kind] = [
            body for body in raw.objects[kind] if compute_key(kind, body) not in keys
        ]
    return replace(raw, objects=remaining)


def restrict_to_namespaces(
    files: RawSnapshot, namespaces: Mapping[str, Sequence[str]]
) -> RawSnapshot:
    """Drop the objects of files that a live run would not read, because of their namespace.

    Args:
        files: The objects of files.
        namespaces: The namespaces that a live run reads, by kind. It reads a kind that is not a key
            in all namespaces.
    """
    objects = {
        kind: [
            body
            for body in bodies
            if kind not in namespaces or compute_key(kind, body)[0] in ("", *namespaces[kind])
        ]
        for kind, bodies in files.objects.items()
    }
    return replace(files, objects=objects)


def _merge_with_live(new: Raw, live: Raw | None) -> Raw:
    try:
        metadata = as_map(new.get("metadata"), "metadata")
    except MalformedError:
        return new
    declared = {key: value for key, value in metadata.items() if key not in _SERVER_FIELDS}
    if live is None:
        return {**new, "metadata": declared}
    # The live object was found by its name, so its metadata is a map.
    live_metadata = as_map(live.get("metadata"), "metadata")
    server = {key: value for key, value in live_metadata.items() if key in _SERVER_FIELDS}
    return {**new, "metadata": {**declared, **server}, "status": live.get("status")}


def compute_key(kind: str, body: Raw) -> tuple[str, str]:
    """Return namespace and name of an object, as they are written if they are not legal."""
    try:
        namespace, name = parse.parse_identity(body, namespaced=BY_NAME[kind].namespaced)
    except MalformedError:
        written = make_ref(body)
        # An object without a name equals no other object.
        return "", str(written) if written.name else str(id(body))
    if get_api_group(body) in BY_NAME[kind].groups[1:]:
        return namespace, f"{name} in {get_api_group(body)}"
    return namespace, name
