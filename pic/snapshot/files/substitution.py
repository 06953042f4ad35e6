"""Fills in `${NAME}` in objects, as Flux does after it has built a kustomization. No I/O.

Flux makes an empty text of a variable without a value. pic leaves it as it is, and reports it: the
value may be in a Secret that pic was not given.
"""

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from functools import lru_cache
from typing import Any

from pic.core.errors import ManifestError
from pic.core.json_values import Raw
from pic.model.names import LONGEST_NAME
from pic.snapshot.files.bounded_reading import MIB
from pic.snapshot.files.yaml_reader import parse_scalar
from pic.snapshot.loose import get_map, get_str

NAME = re.compile(r"[A-Za-z_]\w*", re.ASCII)
MOST_FILLED = 32 * MIB  # characters
_NUMBERS = ("number", "port", "targetPort", "weight")
_SWITCH = "kustomize.toolkit.fluxcd.io/substitute"
_ARGUMENTS = r"(?:[^${}]|\$(?!\{)|\$\{[^${}]*\})*+"
_VARIABLE = re.compile(rf"\$\$|\$\{{(#?)((?>{NAME.pattern}))({_ARGUMENTS})\}}", re.ASCII)
_NESTED = re.compile(rf"\$\{{(#?)((?>{NAME.pattern}))([^${{}}]*)\}}", re.ASCII)
_QUOTED = re.compile(r"""(?:"([^"\\]*)"|'([^']*)')""")
# Unlike a shell, Flux takes `:?` and `:+` for defaults too.
_DEFAULT = re.compile(r"(?::[-=?+]|=)(.*)", re.DOTALL)
_SLICE = re.compile(r":(\d{1,9})(?::(\d{1,9}))?", re.ASCII)
_REPLACE = re.compile(r"/([/#%]?+)((?:\\[/\\]|[^/]){1,253}+)/++(.{0,253})")
_ESCAPE = re.compile(r"\\([/\\])|\$(\$)")
_TRIM = re.compile(r"(##?+|%%?+)([^\[\\]{1,253})")


class Substitution:
    """Fills in the objects of one flag, within one limit for all of them."""

    def __init__(self, values: Mapping[str, str]) -> None:
        self._given = self._values = values
        self._filled = 0
        self._where = ""

    def set_inline_variables(self, inline: Mapping[str, str], where: str) -> None:
        """Use the variables of a Flux Kustomization for the next objects. The given ones win."""
        self._values = self._given
        self._where = where
        own = {name: _VARIABLE.sub(self._replace_variable, value) for name, value in inline.items()}
        self._values = {**own, **self._given}

    def fill_object(self, body: Raw, where: str) -> list[str]:
        """Fill in the texts of an object, in place; return the annotations that lose their quotes.

        Raises:
            ManifestError: The values make the objects too large.
        """
        if any(
            get_str(body, "metadata", field, _SWITCH) == "disabled"
            for field in ("labels", "annotations")
        ):
            return []
        self._where = where
        unquoted: list[str] = []
        annotations = get_map(body, "metadata").get("annotations")
        for holder, key, text, section in list(find_variable_texts(body)):
            filled = _VARIABLE.sub(self._replace_variable, text)
            if filled == text:
                continue
            # Flux fills in YAML that has lost its quotes. So `${PORT}` becomes a number, and people
            # write `${quote}${SSO}${quote}` to get a text.
            value = parse_scalar(filled)
            is_annotation = holder is annotations
            if text.startswith("${") and (quoted := _QUOTED.fullmatch(filled)):
                holder[key] = quoted[1] or quoted[2] or ""
            elif is_annotation and isinstance(value, int | float):
                holder[key] = filled
                unquoted.append(str(key))
            else:
                is_number = section == "spec" and key in _NUMBERS and isinstance(value, int)
                holder[key] = value if is_number else filled
        if isinstance(annotations, dict):
            for key in [key for key in annotations if "$" in key]:
                annotations[_VARIABLE.sub(self._replace_variable, key)] = annotations.pop(key)
        return sorted(unquoted)

    def _replace_variable(self, match: re.Match[str]) -> str:
        if not match[2]:
            return "$"
        value = self._values.get(match[2])
        operation = _NESTED.sub(self._replace_variable, match[3])
        if match[1]:
            value = None if value is None or operation else str(len(value.encode()))
        else:
            value = _expand_variable(value, operation)
        self._filled += len(value or "")
        if self._filled > MOST_FILLED:
            raise ManifestError(
                self._where, f"the substituted variables exceed {MOST_FILLED // MIB} MiB"
            )
        return match[0] if value is None else value


def find_variable_texts(body: Raw) -> Iterator[tuple[Any, object, str, object]]:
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


def _expand_variable(value: str | None, operation: str) -> str | None:
    """Return a variable's expanded value; None without a value, and for an unknown operation."""
    if default := _DEFAULT.fullmatch(operation):
        return value or default[1]
    # An argument with a variable that has no value is not known either.
    if value is None or "${" in operation:
        return None
    if span := _SLICE.fullmatch(operation):
        return value[int(span[1]) :][: int(span[2]) if span[2] else None]
    if change := _REPLACE.fullmatch(operation):
        old, new = (_ESCAPE.sub(r"\1\2", text) for text in (change[2], change[3]))
        return _replace_substring(value, change[1], old, new)
    if (trim := _TRIM.fullmatch(operation)) and len(value) <= LONGEST_NAME:
        return _trim_pattern(value, trim[1], trim[2])
    first = value[:1]
    rest = value[1:]
    cased = {"^^": value.upper(), ",,": value.lower(), "^": first.upper() + rest}
    return {"": value, ",": first.lower() + rest, **cased}.get(operation)


def _replace_substring(value: str, mode: str, old: str, new: str) -> str:
    if mode == "#":
        return new + value.removeprefix(old) if new and value.startswith(old) else value
    if mode == "%":
        return value.removesuffix(old) + new if new and value.endswith(old) else value
    return value.replace(old, new, -1 if mode else 1)


@lru_cache
def _trim_pattern(value: str, mode: str, pattern: str) -> str:
    sizes = range(1, len(value) + 1)
    for size in sizes if mode in ("#", "%") else reversed(sizes):
        if mode[0] == "#" and fnmatchcase(value[:size], pattern):
            return value[size:]
        if mode[0] == "%" and fnmatchcase(value[-size:], pattern):
            return value[:-size]
    return value
