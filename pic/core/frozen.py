"""Makes dataclasses whose values never change, and that are quick to define and to create.

`dataclass(frozen=True)` compiles six methods for each class at each start, and sets each field
through a function call. Here only `__init__` is compiled, and mypy rejects assignments.
"""

from collections.abc import Callable
from dataclasses import dataclass, field, fields
from operator import attrgetter
from typing import Any, TypeVar, dataclass_transform

T = TypeVar("T")


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen(cls: type[T]) -> type[T]:
    """Return a class as a dataclass with slots, which compares, hashes and prints by its fields.

    `field(compare=False)`, `field(repr=False)` and methods of the class itself work as usual.
    """
    made: Any = dataclass(slots=True, eq=False, repr=False)(cls)
    compared = [it.name for it in fields(made) if it.compare]
    for name, method in _methods(attrgetter(*compared or ["__class__"])).items():
        if vars(made).get(name) is None:
            setattr(made, name, method)
    result: type[T] = made
    return result


def _methods(key: Callable[[object], object]) -> dict[str, Callable[..., object]]:
    def equals(one: object, other: object) -> object:
        return key(one) == key(other) if type(one) is type(other) else NotImplemented

    return {"__eq__": equals, "__hash__": lambda one: hash(key(one)), "__repr__": _shown}


def _shown(value: Any) -> str:
    parts = (f"{it.name}={getattr(value, it.name)!r}" for it in fields(value) if it.repr)
    return f"{type(value).__qualname__}({', '.join(parts)})"
