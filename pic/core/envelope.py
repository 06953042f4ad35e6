"""Carries fields through Pulumi's engine, which passes on nothing but a text.

The fields follow the message in brackets. Plain `pulumi up` shows the whole text, and scripts match
the class at its end, so that form is public: `busy [rateLimited, retry after 5 s]`. Other fields
come before the class, as a query string: `[pic waitsFor=a.example.com]`.
"""

import re
from collections.abc import Mapping
from urllib.parse import parse_qsl, urlencode

from pic.core.errors import FailureClass, PicError, TargetError

CLASS = "class"
RETRY_AFTER = "retryAfter"
WAITS_FOR = "waitsFor"
# The engine puts a prefix of its own before a text, so the fields come last.
_FIELDS = re.compile(r" \[pic (\w+=[^\s\]]*)\]\s*\Z")
_CLASSES = "|".join(kind.value for kind in FailureClass)
_CLASS = re.compile(rf" \[({_CLASSES})(?:, retry after (\d+) s)?\]\s*\Z")


def pack(message: str, fields: Mapping[str, object]) -> str:
    """Return a message and its fields as one text."""
    if others := {
        name: value for name, value in fields.items() if name not in (CLASS, RETRY_AFTER)
    }:
        message += f" [pic {urlencode(others)}]"
    if CLASS in fields:
        after = f", retry after {fields[RETRY_AFTER]} s" if RETRY_AFTER in fields else ""
        message += f" [{fields[CLASS]}{after}]"
    return message


def unpack(packed: str) -> tuple[str, Mapping[str, str]]:
    """Return the message and the fields of a text. A text of another program has no fields."""
    fields = {}
    if match := _CLASS.search(packed):
        packed = packed[: match.start()]
        fields[CLASS] = match[1]
        if match[2]:
            fields[RETRY_AFTER] = match[2]
    if match := _FIELDS.search(packed):
        packed = packed[: match.start()]
        fields.update(parse_qsl(match[1]))
    return packed, fields


def pack_error(error: PicError) -> str:
    """Return the message of an error with the fields that say whether to retry, and when."""
    fields: dict[str, object] = {CLASS: FailureClass.INVALID.value}
    if isinstance(error, TargetError):
        fields[CLASS] = error.kind.value
        if error.retry_after:
            fields[RETRY_AFTER] = error.retry_after
    return pack(str(error), fields)
