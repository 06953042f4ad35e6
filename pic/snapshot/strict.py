"""Reads the maps and lists in objects whose schema pic knows. Compare `pic.snapshot.loose`.

Each function takes a map, and the path by which an error names one of its fields, such as
`spec.rules`. The last part of the path is the key. An absent field is empty, and one of another
type raises a `MalformedError`.
"""

from collections.abc import Sequence

from pic.core.json_values import Raw, as_list, as_map, as_maps


def parse_map(holder: Raw, path: str) -> Raw:
    """Return a field that is a map."""
    return as_map(holder.get(path.rpartition(".")[2]), path)


def parse_list(holder: Raw, path: str) -> Sequence[object]:
    """Return a field that is a list."""
    return as_list(holder.get(path.rpartition(".")[2]), path)


def parse_maps(holder: Raw, path: str) -> list[Raw]:
    """Return a field that is a list of maps."""
    return as_maps(holder.get(path.rpartition(".")[2]), path)
