"""Writes request headers as lines, `Name: value`, and keeps credentials out of them. No I/O.

Plans, reviews, the register and the state all show these lines.
"""

import re
from collections.abc import Iterable

from pic.core.json_values import mapping, text

_SECRET = re.compile(
    r"auth|cookie|token|secret|key|pass|credential|session|jwt|signature", re.IGNORECASE
)


def is_secret(name: str) -> bool:
    """Say whether the name of a header suggests that its value is a credential."""
    return bool(_SECRET.search(name))


def lines(rows: object) -> tuple[str, ...]:
    """Return maps with name and value as sorted lines.

    Raises:
        MalformedError: An item is no map.
    """
    headers = (mapping(row, "a header") for row in (rows if isinstance(rows, list) else ()))
    pairs = ((text(it.get("name")), text(it.get("value"))) for it in headers)
    return tuple(sorted(f"{name}: {'(hidden)' if is_secret(name) else it}" for name, it in pairs))


def rows(headers: Iterable[str]) -> list[dict[str, str]]:
    """Return lines as maps with name and value."""
    parts = (line.partition(": ") for line in headers)
    return [{"name": name, "value": value} for name, _, value in parts]
