"""Applies what follows the name in `${NAME…}`, as the envsubst of Flux does. No I/O."""

import re
from fnmatch import fnmatchcase
from functools import lru_cache

from pic.model.names import LONGEST_NAME

# Unlike a shell, Flux takes `:?` and `:+` for defaults too.
_DEFAULT = re.compile(r"(?::[-=?+]|=)(.*)", re.DOTALL)
_SLICE = re.compile(r":(\d{1,9})(?::(\d{1,9}))?", re.ASCII)
_REPLACE = re.compile(r"/([/#%]?+)((?:\\[/\\]|[^/]){1,253}+)/++(.{0,253})")
_ESCAPE = re.compile(r"\\([/\\])|\$(\$)")
_TRIM = re.compile(r"(##?+|%%?+)([^\[\\]{1,253})")


def expanded(value: str | None, operation: str) -> str | None:
    """Return what a variable stands for; None without a value, and for an unknown operation."""
    if default := _DEFAULT.fullmatch(operation):
        return value or default[1]
    # An argument with a variable that has no value is not known either.
    if value is None or "${" in operation:
        return None
    if part := _SLICE.fullmatch(operation):
        return value[int(part[1]) :][: int(part[2]) if part[2] else None]
    if change := _REPLACE.fullmatch(operation):
        old, new = (_ESCAPE.sub(r"\1\2", text) for text in (change[2], change[3]))
        return _replaced(value, change[1], old, new)
    if (trim := _TRIM.fullmatch(operation)) and len(value) <= LONGEST_NAME:
        return _trimmed(value, trim[1], trim[2])
    first, rest = value[:1], value[1:]
    cased = {"^^": value.upper(), ",,": value.lower(), "^": first.upper() + rest}
    return {"": value, ",": first.lower() + rest, **cased}.get(operation)


def _replaced(value: str, mode: str, old: str, new: str) -> str:
    if mode == "#":
        return new + value.removeprefix(old) if new and value.startswith(old) else value
    if mode == "%":
        return value.removesuffix(old) + new if new and value.endswith(old) else value
    return value.replace(old, new, -1 if mode else 1)


@lru_cache
def _trimmed(value: str, mode: str, pattern: str) -> str:
    sizes = range(1, len(value) + 1)
    for size in sizes if mode in ("#", "%") else reversed(sizes):
        if mode[0] == "#" and fnmatchcase(value[:size], pattern):
            return value[size:]
        if mode[0] == "%" and fnmatchcase(value[-size:], pattern):
            return value[:-size]
    return value
