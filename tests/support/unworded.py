"""Separates the facts of notices and held changes from their wording, which `says` checks."""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.notices import Held, Notice, Problem, Stop

Worded = Held | Notice | Problem | Stop


def unworded(values: Iterable[Worded]) -> tuple[Worded, ...]:
    """Return the values, each with an empty text in place of its sentence."""
    return tuple(
        replace(value, reason="") if isinstance(value, Held) else replace(value, message="")
        for value in values
    )


def sentences(values: Iterable[Worded]) -> list[str]:
    """Return the sentence of each value."""
    return [value.reason if isinstance(value, Held) else value.message for value in values]
