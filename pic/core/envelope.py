"""Carries fields through Pulumi's engine, which passes on nothing but a text.

The fields follow the message as a query string: `no answer [pic class=temporary]`. They stay
readable, because plain `pulumi up` shows the whole text.
"""

import re
from collections.abc import Mapping
from urllib.parse import parse_qsl, urlencode

from pic.core.errors import FailureClass, PicError, TargetError

CLASS, RETRY_AFTER, WAITS_FOR = "class", "retryAfter", "waitsFor"
# The engine puts words of its own before a text, so the fields come last.
_FIELDS = re.compile(r" \[pic (\w+=[^\s\]]*)\]\s*\Z")


def pack(message: str, fields: Mapping[str, object]) -> str:
    """Return a message and its fields as one text."""
    return f"{message} [pic {urlencode(fields)}]"


def unpack(packed: str) -> tuple[str, Mapping[str, str]]:
    """Return the message and the fields of a text. That of another program has no fields."""
    if match := _FIELDS.search(packed):
        return packed[: match.start()], dict(parse_qsl(match[1]))
    return packed, {}


def of_error(error: PicError) -> str:
    """Return the message of an error with the fields that say whether to retry, and when."""
    fields: dict[str, object] = {CLASS: FailureClass.INVALID.value}
    if isinstance(error, TargetError):
        fields[CLASS] = error.kind.value
        if error.retry_after:
            fields[RETRY_AFTER] = error.retry_after
    return pack(str(error), fields)
