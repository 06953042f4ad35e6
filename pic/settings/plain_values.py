"""Turns the text of a list or a map, as a flag has it, into a plain value for YAML. No I/O."""

from collections.abc import Mapping

from pic.settings.fields import FIELDS
from pic.settings.proxy_entries import ControllerEntry, GatewayEntry
from pic.settings.readers import InvalidValueError

_READERS = {field.key: field.reader for field in FIELDS}


def expand_text(key: str, value: object) -> object:
    """Return the list, map or boolean that the text of a setting means; else the value itself."""
    if not isinstance(value, str) or key not in _READERS:
        return value
    try:
        parsed = _READERS[key](value)
    except InvalidValueError:
        return value
    if isinstance(parsed, tuple | Mapping):
        return _make_plain(parsed)
    return parsed if isinstance(parsed, bool) else value


def expand_json(key: str, value: object) -> object:
    """Return the list or map that a setting has as JSON in a text, as releases have written it."""
    if isinstance(value, str) and value.startswith(("[", "{")):
        return expand_text(key, value)
    return value


def _make_plain(parsed: object) -> object:
    """Return a parsed value as lists, maps and texts."""
    match parsed:
        case ControllerEntry() | GatewayEntry():
            return {
                name.removesuffix("_name"): _make_plain(value)
                for name, value in parsed._asdict().items()
                if value != parsed._field_defaults.get(name)
            }
        case tuple():
            return [_make_plain(item) for item in parsed]
        case {"secure": str(site), **others} if not others:
            # With a text in place of the list, Pulumi would take this map for an encrypted value.
            return {"secure": [site]}
        case Mapping():
            return {name: _make_plain(value) for name, value in parsed.items()}
        case _:
            return str(parsed)
