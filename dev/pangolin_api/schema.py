"""Describes a field of a body, and checks a body strictly."""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from dev.pangolin_api.messages import Refusal, Row

_KINDS: Mapping[type, str] = {str: "string", int: "number", bool: "boolean", list: "array"}


@dataclass(frozen=True)
class Field:
    """One field of a body.

    Attributes:
        kind: The JSON type: "string", "number", "boolean" or "array".
        required: Whether it must be sent.
        nullable: Whether it may be null.
        least: The smallest number, or the least length of a text; None if there is no limit.
        most: The largest number, or the greatest length.
        choices: The only values; empty allows any.
        accepts: A further check.
    """

    kind: str
    required: bool = False
    nullable: bool = False
    least: int | None = None
    most: int | None = None
    choices: tuple[str, ...] = ()
    accepts: Callable[[Any], object] = lambda _: True

    def takes(self, value: Any) -> bool:
        """Say whether a value is valid."""
        if _KINDS.get(type(value)) != self.kind:
            return value is None and self.nullable
        size = len(value) if isinstance(value, str | list) else value
        too_small = self.least is not None and size < self.least
        too_big = self.most is not None and size > self.most
        is_choice = not self.choices or value in self.choices
        return not too_small and not too_big and is_choice and bool(self.accepts(value))


type Fields = Mapping[str, Field]


def invalid(what: str = "Invalid input", at: str = "") -> Refusal:
    """Return the refusal of a body or a query. The real one words the fault in more ways."""
    return Refusal(400, f"Validation error: {what}" + (f' at "{at}"' if at else ""))


def check(body: object, fields: Fields) -> Row:
    """Return a body if it is valid.

    Raises:
        Refusal: A key is unknown, or a value is not valid.
    """
    if not isinstance(body, dict):
        raise invalid()
    for name, field in fields.items():
        if not (field.takes(body[name]) if name in body else not field.required):
            raise invalid(at=name)
    check_keys(body, fields)
    return body


def check_keys(keys: Iterable[str], known: Collection[str]) -> None:
    """Refuse the keys of a body or a query that a route does not know.

    Raises:
        Refusal: There is one.
    """
    unknown = [f'"{name}"' for name in keys if name not in known]
    if unknown:
        raise invalid(
            f"Unrecognized {'key' if len(unknown) == 1 else 'keys'}: {', '.join(unknown)}"
        )
