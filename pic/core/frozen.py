"""Makes frozen dataclasses that are quick to define.

`dataclass(frozen=True)` compiles six methods for each class whenever pic starts, which makes a run
with nothing to do about a third slower. `frozen` compiles only `__init__`, when the first value of
a class is made. All classes share the code of the other methods. bench/README.md has the
figures, and says why no library serves.
"""

from collections.abc import Callable
from dataclasses import MISSING, Field, FrozenInstanceError, dataclass, field, fields
from operator import attrgetter
from typing import Any, NoReturn, TypeVar, dataclass_transform

T = TypeVar("T")


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen(cls: type[T]) -> type[T]:
    """Return a class that behaves like a `dataclass(frozen=True, slots=True)`.

    An assignment to a value raises `FrozenInstanceError`. So `__post_init__` has to use
    `object.__setattr__`. `field(compare=False)`, `field(repr=False)` and methods of the class
    itself work as usual.
    """
    made: Any = dataclass(slots=True, init=False, eq=False, repr=False)(cls)
    compared = [it.name for it in fields(made) if it.compare]
    # `attrgetter` needs a name. All values of a class without compared fields are equal.
    key = attrgetter(*(compared or ["__class__"]))
    methods = {
        **_comparing_by(key),
        "__repr__": _repr,
        "__setattr__": _refuse_change,
        "__delattr__": _refuse_change,
        "__setstate__": _restore,
        "__init__": _LateInit(made),
    }
    for name, method in methods.items():
        if vars(made).get(name) is None:
            setattr(made, name, method)
    result: type[T] = made
    return result


def _comparing_by(key: Callable[[object], object]) -> dict[str, Callable[..., object]]:
    """Return `__eq__` and `__hash__` for values that are equal if their class and key are."""

    def equals(one: object, other: object) -> object:
        if type(one) is not type(other):
            return NotImplemented
        return key(one) == key(other)

    return {"__eq__": equals, "__hash__": lambda one: hash(key(one))}


def _repr(value: Any) -> str:
    parts = (f"{it.name}={getattr(value, it.name)!r}" for it in fields(value) if it.repr)
    return f"{type(value).__qualname__}({', '.join(parts)})"


def _refuse_change(value: object, name: str, *_: object) -> NoReturn:
    raise FrozenInstanceError(f"cannot change {name}, because {type(value).__qualname__} is frozen")


def _restore(value: object, state: tuple[None, dict[str, object]]) -> None:
    """Fill the slots of a value for `pickle` and `copy`, which would otherwise assign them."""
    _, slots = state
    for name, content in slots.items():
        object.__setattr__(value, name, content)


class _LateInit:
    """Stands for `__init__` until its first use: a run makes values of few of the classes."""

    def __init__(self, cls: type) -> None:
        self._cls: Any = cls

    def __get__(self, value: object, owner: type) -> object:
        self._cls.__init__ = _compiled_init(self._cls)
        return self._cls.__init__.__get__(value, owner)


def _compiled_init(cls: Any) -> Any:
    """Return the `__init__` of a class, compiled from text as `dataclass` does it.

    For the fields `host: str` and `port: int = 80`, that text is:

        def __init__(_self, host, port=_default_port):
            _set_host(_self, host)
            _set_port(_self, port)

    Each `_set_…` writes straight to the field's slot, which `__setattr__` would refuse.
    """
    scope: dict[str, Any] = {"_MISSING": MISSING}
    body = []
    for it in fields(cls):
        scope[f"_set_{it.name}"] = getattr(cls, it.name).__set__
        scope[f"_default_{it.name}"] = it.default
        scope[f"_factory_{it.name}"] = it.default_factory
        if value := _initial_value(it):
            body.append(f"_set_{it.name}(_self, {value})")
    if hasattr(cls, "__post_init__"):
        body.append("_self.__post_init__()")

    arguments = [it for it in fields(cls) if it.init]
    parameters = ["_self", *(_parameter(it) for it in arguments if not it.kw_only)]
    if keywords := [_parameter(it) for it in arguments if it.kw_only]:
        parameters += ["*", *keywords]
    text = f"def __init__({', '.join(parameters)}): {'; '.join(body) or 'pass'}"
    exec(text, scope)  # noqa: S102 - the text has nothing but the names of fields
    scope["__init__"].__qualname__ = f"{cls.__qualname__}.__init__"
    return scope["__init__"]


def _parameter(spec: Field[object]) -> str:
    """Return the text of the parameter for a field."""
    if spec.default_factory is not MISSING:
        return f"{spec.name}=_MISSING"
    if spec.default is not MISSING:
        return f"{spec.name}=_default_{spec.name}"
    return spec.name


def _initial_value(spec: Field[object]) -> str:
    """Return the text of the expression that a field is set to; empty if `__init__` sets none."""
    name = spec.name
    has_factory = spec.default_factory is not MISSING
    if spec.init and has_factory:
        return f"_factory_{name}() if {name} is _MISSING else {name}"
    if spec.init:
        return name
    if has_factory:
        return f"_factory_{name}()"
    if spec.default is not MISSING:
        return f"_default_{name}"
    return ""
