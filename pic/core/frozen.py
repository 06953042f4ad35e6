"""Makes dataclasses whose values never change, and that are quick to define and to create.

`dataclass(frozen=True)` compiles six methods for each class at each start, and sets each field
through a function call. Here only `__init__` is compiled, at its first use, and mypy rejects
assignments.
"""

from collections.abc import Callable
from dataclasses import MISSING, dataclass, field, fields
from operator import attrgetter
from typing import Any, TypeVar, dataclass_transform

T = TypeVar("T")


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen(cls: type[T]) -> type[T]:
    """Return a class as a dataclass with slots, which compares, hashes and prints by its fields.

    `field(compare=False)`, `field(repr=False)` and methods of the class itself work as usual.
    """
    made: Any = dataclass(slots=True, init=False, eq=False, repr=False)(cls)
    compared = [it.name for it in fields(made) if it.compare]
    for name, method in _methods(attrgetter(*compared or ["__class__"])).items():
        if vars(made).get(name) is None:
            setattr(made, name, method)
    if "__init__" not in vars(made):
        made.__init__ = _LateInit(made)
    result: type[T] = made
    return result


class _LateInit:
    """Stands for `__init__` until its first use: a run makes values of few of the classes."""

    def __init__(self, cls: type) -> None:
        self._cls: Any = cls

    def __get__(self, value: object, owner: type) -> object:
        init = self._cls.__init__ = _init(self._cls)
        return init.__get__(value, owner)


def _init(cls: Any) -> Any:
    """Compile the `__init__` that `dataclass` would, without its slow annotations."""
    scope: dict[str, Any] = {"_MISSING": MISSING}
    positional = list[str]()
    named = list[str]()
    lines = list[str]()
    for it in fields(cls):
        name = parameter = value = it.name
        if it.default_factory is not MISSING:
            scope[f"_of_{name}"] = it.default_factory
            parameter = f"{name}=_MISSING"
            value = f"_of_{name}()" + (f" if {name} is _MISSING else {name}" if it.init else "")
        elif it.default is not MISSING:
            scope[f"_of_{name}"] = it.default
            parameter = f"{name}=_of_{name}"
            value = name if it.init else f"_of_{name}"
        elif not it.init:
            continue
        if it.init:
            (named if it.kw_only else positional).append(parameter)
        lines.append(f"_self.{name} = {value}")
    lines.append("_self.__post_init__()" if hasattr(cls, "__post_init__") else "pass")
    parameters = ", ".join(["_self", *positional, *(["*", *named] if named else [])])
    exec(f"def __init__({parameters}): {'; '.join(lines)}", scope)  # noqa: S102 - names of fields
    scope["__init__"].__qualname__ = f"{cls.__qualname__}.__init__"
    return scope["__init__"]


def _methods(key: Callable[[object], object]) -> dict[str, Callable[..., object]]:
    def equals(one: object, other: object) -> object:
        return key(one) == key(other) if type(one) is type(other) else NotImplemented

    return {"__eq__": equals, "__hash__": lambda one: hash(key(one)), "__repr__": _shown}


def _shown(value: Any) -> str:
    parts = (f"{it.name}={getattr(value, it.name)!r}" for it in fields(value) if it.repr)
    return f"{type(value).__qualname__}({', '.join(parts)})"
