"""Looks into objects whose schema pic does not know. A value of another type counts as absent."""

from collections.abc import Iterator

from pic.core.json_values import Raw, as_str
from pic.model.names import GATEWAY_API
from pic.model.notices import Ref
lazy from pic.settings import kinds


def get_map(value: object, *path: str) -> Raw:
    """Return the map at a path of keys; an empty one if there is none."""
    for key in path:
        value = value.get(key) if isinstance(value, dict) else None
    return value if isinstance(value, dict) else {}


def get_str(value: object, *path: str) -> str:
    """Return the text at a path of keys; an empty one if there is none."""
    found = get_map(value, *path[:-1]).get(path[-1])
    return found if isinstance(found, str) else ""


def get_bool(holder: Raw, key: str) -> bool | None:
    """Return the boolean at a key; None if there is none."""
    found = holder.get(key)
    return found if isinstance(found, bool) else None


def get_maps(value: object, *path: str) -> Iterator[Raw]:
    """Yield the map at a path of keys, or the maps in the list there."""
    found = get_map(value, *path[:-1]).get(path[-1])
    return (
        node for node in (found if isinstance(found, list) else [found]) if isinstance(node, dict)
    )


def walk_maps(value: object) -> Iterator[Raw]:
    """Yield each map in a value, at any depth, and once however many aliases name it."""
    return (node for node in _walk_nodes(value) if isinstance(node, dict))


def walk_strings(value: object) -> Iterator[str]:
    """Yield each key and each text in a value, at any depth, and once for all its aliases."""
    return (node for node in _walk_nodes(value) if isinstance(node, str))


def _walk_nodes(value: object) -> Iterator[object]:
    # A stack instead of recursion: the depth comes from the file.
    waiting = [value]
    seen = set[int]()
    while waiting:
        item = waiting.pop()
        if id(item) in seen:
            continue
        seen.add(id(item))
        if isinstance(item, dict):
            waiting += (*item, *item.values())
        elif isinstance(item, list):
            waiting += item
        yield item


def make_ref(body: Raw) -> Ref:
    """Return the kind, the namespace and the name of an object."""
    return Ref(as_str(body.get("kind")), get_str(body, "metadata", "namespace"), get_name(body))


def get_name(body: object) -> str:
    """Return the name of an object; an empty one if it has none."""
    return get_str(body, "metadata", "name")


def get_api_group(body: Raw) -> str:
    """Return the API group of an object; that of the core group is empty."""
    return as_str(body.get("apiVersion")).rpartition("/")[0]


def find_listed_kind(body: Raw) -> kinds.Kind | None:
    """Return the row of `KINDS` for an object, whatever its version; None for another kind."""
    kind = kinds.BY_NAME.get(as_str(body.get("kind")))
    # A file of a namespace does not say whether the cluster is deleting it.
    return (
        kind
        if kind and kind is not kinds.NAMESPACE_KIND and kind.is_in_group(get_api_group(body))
        else None
    )


def get_referent_kind(reference: Raw, default: str = "", group: str = GATEWAY_API) -> str:
    """Return the kind that a reference names, with its API group if that is not the usual one."""
    kind = as_str(reference.get("kind")) or default
    named = reference.get("group")
    return kind if named in (None, group) else f"{kind}.{as_str(named) or 'core'}"
