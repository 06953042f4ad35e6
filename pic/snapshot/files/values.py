"""Names the keys in which two forms of a release or a values file differ. No I/O."""

import re
from collections.abc import Sequence

from pic.model.names import DNS_PREFIX
from pic.planning.sources.keys import PREFIX
from pic.snapshot.files import irrelevant, yaml_reader

# Argo CD and k3s have the values as a text in these fields.
_INLINE = ("values", "valuesContent")
# Charts repeat the version of their image in these labels of a pod.
_VERSION_LABELS = (
    "metadata.labels.app.kubernetes.io/version",
    "metadata.labels.helm.sh/chart",
)
# The path that leads to the values in the object of a release.
_HOLDER = re.compile(r"spec\.(sources?(\.\d+)?\.helm\.)?(values|valuesObject|valuesContent)\.")
_VERSION = re.compile(
    r"spec\.(chart\.spec\.version|version|ref\.(tag|digest|semver)"
    r"|sources?(\.\d+)?\.targetRevision)"
)
_ROUTING = re.compile(
    rf"(?i){re.escape(PREFIX)}|{re.escape(DNS_PREFIX)}|(^|\.)host(name)?s?(\.|$)|parentRefs"
    r"|class(Name)?$|(ingress|route)s?(\.[^.]+)?\.enabled$"
)


def find_changed_keys(
    old: object, new: object, *, passes_harmless: bool, all_values: bool = False
) -> list[str]:
    """Return the keys that differ, such as `spec.values.route.hostnames.0`.

    Args:
        old: An object, or the content of a file.
        new: The same on the branch.
        passes_harmless: Whether to leave out the values that are requests or limits, and the
            image fields that both sides have.
        all_values: Whether all keys are values. In a release, only those of a few fields are.
    """
    before, after = _collect_leaves(old), _collect_leaves(new)
    keys = []
    for path in sorted(before.keys() | after.keys()):
        if before.get(path) == after.get(path):
            continue
        key = ".".join(path)
        leaves = [side[path] for side in (before, after) if path in side]
        is_value = all_values or _HOLDER.match(key)
        if not (passes_harmless and is_value and _is_harmless(key, leaves)):
            keys.append(key)
    return keys


def _is_harmless(key: str, leaves: Sequence[str]) -> bool:
    """Say whether a key cannot affect a host. `leaves` has its value on each side that has it."""
    if is_routing(key):
        return False
    if irrelevant.is_image(key) or key.endswith(_VERSION_LABELS):
        return len(leaves) == 2
    return irrelevant.is_amount(key, is_empty=set(leaves) <= {repr({}), repr(None)})


def describe_keys(keys: Sequence[str]) -> tuple[str, ...]:
    """Return keys as the chart calls them, with the keys about hosts first."""
    names = (key[found.end() :] if (found := _HOLDER.match(key)) else key for key in keys)
    return tuple(sorted(names, key=lambda name: not is_routing(name)))


def is_routing(key: str) -> bool:
    """Say whether a key is about pic's annotations, hosts, classes or Gateways."""
    return bool(_ROUTING.search(key))


def is_version(key: str) -> bool:
    """Say whether a key of a release, or of its source, has the version of a chart."""
    return bool(_VERSION.fullmatch(key))


def _collect_leaves(value: object) -> dict[tuple[str, ...], str]:
    """Return each scalar and each empty collection by its path, in a form that keeps its type."""
    found = {}
    # A stack instead of recursion: the depth comes from the file.
    waiting: list[tuple[tuple[str, ...], object]] = [((), value)]
    while waiting:
        path, item = waiting.pop()
        if isinstance(item, str) and path and path[-1] in _INLINE and path.count(path[-1]) == 1:
            item = _parse_inline_map(item)
        if isinstance(item, dict) and item:
            waiting.extend(((*path, str(key)), child) for key, child in item.items())
        elif isinstance(item, list) and item:
            waiting.extend(((*path, str(number)), child) for number, child in enumerate(item))
        else:
            found[path] = repr(item)
    return found


def _parse_inline_map(text: str) -> object:
    """Return the map in a text, or else the text."""
    try:
        documents = list(yaml_reader.parse_documents(text))
    except yaml_reader.TextError:
        return text
    is_map = len(documents) == 1 and isinstance(documents[0].value, dict)
    return documents[0].value if is_map and not documents[0].problem else text
