"""Restores dataclasses from the JSON that `dataclasses.asdict` leads to."""

from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass
from functools import cache
from typing import Any, TypeAliasType, cast, get_args, get_origin, get_type_hints

from pic.core.json_values import MalformedError, as_list, as_map


def restore[T](kind: type[T], value: object) -> T:
    """Return a value as its type. Unknown keys are left out, since a later release may add some.

    A field whose metadata sets `restored` to False keeps its default.

    Raises:
        MalformedError: The value has another form.
    """
    try:
        return cast("T", _restore_value(kind, value))
    except (TypeError, ValueError) as error:
        raise MalformedError(str(error)) from error


def _restore_value(kind: Any, value: object) -> object:
    if isinstance(kind, TypeAliasType):
        return _restore_value(kind.__value__, value)
    origin = get_origin(kind)
    arguments = get_args(kind)
    if origin in (dict, Mapping):
        return {
            key: _restore_value(arguments[1], member)
            for key, member in as_map(value, "a map").items()
        }
    if origin in (tuple, Sequence):
        return tuple(_restore_value(arguments[0], member) for member in as_list(value, "a list"))
    if is_dataclass(kind) and isinstance(kind, type):
        given = as_map(value, kind.__name__)
        hints = _resolve_type_hints(kind)
        restored = (field.name for field in fields(kind) if field.metadata.get("restored", True))
        known = (name for name in restored if name in given)
        return kind(**{name: _restore_value(hints[name], given[name]) for name in known})
    return value if kind in (object, Any) else kind(value)


@cache
def _resolve_type_hints(kind: type) -> Mapping[str, Any]:
    return get_type_hints(kind)
