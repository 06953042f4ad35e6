"""Fills in `${NAME}` in objects, as Flux does after it has built a kustomization. No I/O.

Flux makes an empty text of a variable without a value. pic leaves it as it is, and reports it: the
value may be in a Secret that pic was not given.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from pic.core.errors import ManifestError
from pic.snapshot.bounded_reading import MIB
from pic.snapshot.yaml_scalars import parse_scalar

NAME = re.compile(r"[A-Za-z_]\w*", re.ASCII)
MOST_FILLED = 32 * MIB  # characters
_SWITCH = "kustomize.toolkit.fluxcd.io/substitute"
_VARIABLE = re.compile(rf"\$\$|\$\{{({NAME.pattern})((?:[^${{}}]|\$\{{\w+\}})*)\}}", re.ASCII)
_DEFAULT = re.compile(r"(?::=|:-|=)(.*)", re.DOTALL)
_SLICE = re.compile(r":(\d{1,9})(?::(\d{1,9}))?", re.ASCII)
_REPLACE = re.compile(r"(//?)([^/#%*?][^/*?]*)/([^/]{0,253})")


class Substitution:
    """Fills in the objects of one flag, within one limit for all of them."""

    def __init__(self, values: Mapping[str, str]) -> None:
        self._values = values
        self._filled = 0
        self._where = ""

    def fill(self, body: Mapping[str, object], where: str) -> None:
        """Fill in the texts of an object, in place.

        Raises:
            ManifestError: The values make the objects too large.
        """
        if _is_disabled(body):
            return
        self._where = where
        for holder, key, text, section in list(texts(body)):
            filled = _VARIABLE.sub(self._replace, text)
            if filled != text:
                # Flux fills in YAML, so `${PORT}` becomes a number.
                value = parse_scalar(filled) if section == "spec" else filled
                is_port = key in ("number", "port", "targetPort") and isinstance(value, int)
                holder[key] = value if is_port or key == "weight" else filled

    def _replace(self, match: re.Match[str]) -> str:
        if not match[1]:
            return "$"
        value = _expanded(self._values.get(match[1]), _VARIABLE.sub(self._replace, match[2]))
        self._filled += len(value or "")
        if self._filled > MOST_FILLED:
            raise ManifestError(self._where, f"the variables fill in over {MOST_FILLED // MIB} MiB")
        return match[0] if value is None else value


def _expanded(value: str | None, operation: str) -> str | None:
    """Return what a variable stands for; None without a value, and for an unknown operation."""
    if default := _DEFAULT.fullmatch(operation):
        return value or default[1]
    if value is None:
        return None
    if part := _SLICE.fullmatch(operation):
        return value[int(part[1]) :][: int(part[2]) if part[2] else None]
    if change := _REPLACE.fullmatch(operation):
        return value.replace(change[2], change[3], 1 if change[1] == "/" else -1)
    return {"": value, "^^": value.upper(), ",,": value.lower()}.get(operation)


def _is_disabled(body: Mapping[str, object]) -> bool:
    metadata = body.get("metadata")
    maps = map(metadata.get, ("labels", "annotations")) if isinstance(metadata, dict) else ()
    return any(isinstance(it, dict) and it.get(_SWITCH) == "disabled" for it in maps)


def texts(body: Mapping[str, object]) -> Iterator[tuple[Any, object, str, object]]:
    """Yield each text with a `$`: its map or list, its key there, itself, and its top-level key."""
    # A stack instead of recursion: the depth comes from the file.
    waiting: list[tuple[Any, object]] = [(body, None)]
    seen: set[int] = set()
    while waiting:
        holder, section = waiting.pop()
        for key, value in enumerate(holder) if isinstance(holder, list) else holder.items():
            if isinstance(value, str) and "$" in value:
                yield holder, key, value, section or key
            elif isinstance(value, dict | list) and id(value) not in seen:
                seen.add(id(value))
                waiting.append((value, section or key))
