"""Checks the arguments of `pic.Exposure`, and turns them into settings. No I/O."""

import difflib
import inspect
import os
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from datetime import timedelta
from enum import Enum
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from typing import get_type_hints

import pulumi

from pic.backend.components import SEPARATOR
from pic.component.wire import GroupMembers
from pic.core import component_wording, wording
from pic.core.errors import SettingsError
from pic.core.ip_addresses import format_ip
from pic.engine.declare import engine_log
from pic.settings.field import Field
from pic.settings.fields import FIELDS, Settings
from pic.settings.parse import find_value_problems

# The settings that are no arguments, each with its reason and what to do instead.
REFUSED = {row.attribute: row.not_in_component for row in FIELDS if row.not_in_component}
_KEYS = {row.attribute: row.key for row in FIELDS if row.attribute not in REFUSED}
_OPTIONS = ("provider", "providers", "parent", "dependsOn", "protect", "aliases")


def select_settings(given: Mapping[str, object]) -> dict[str, object]:
    """Return the arguments that are settings and not None, by the key of the setting."""
    return {key: given[name] for name, key in _KEYS.items() if given.get(name) is not None}


def check(
    name: object,
    values: Mapping[str, object],
    others: Mapping[str, object],
    ingresses: object = None,
) -> None:
    """Check the arguments that are known before an Output resolves.

    Args:
        name: The name of the component.
        values: The result of `select_settings`.
        others: The arguments that the signature does not have.
        ingresses: The argument of that name.

    Raises:
        pulumi.RunError: With every problem. Pulumi prints it without a traceback.
    """
    known = {key: _convert_to_plain(value) for key, value in values.items() if _is_known(value)}
    if "targets" in values and "targets" not in known:
        # The names of sites are allowed with this target alone, and it may yet come.
        known["targets"] = "pangolin-api"
    problems = [
        *_check_name(name),
        *_check_ingresses(ingresses),
        *map(_describe_unknown_argument, others),
        *find_value_problems(known),
    ]
    if problems:
        raise engine_log.make_error(
            "\n".join(f"pic.Exposure({name!r}): {problem}" for problem in problems)
        )


def build_raw_settings(values: Mapping[str, object]) -> dict[str, object]:
    """Return resolved values as unparsed settings, with the defaults of a component.

    Numbers come back as text: Pulumi would make a float of each, and not every reader takes one.

    Raises:
        SettingsError: With every problem.
    """
    given = {key: _convert_to_plain(value) for key, value in values.items() if value is not None}
    if problems := find_value_problems(given):
        raise SettingsError(problems)
    # The annotation would change a resource of the user's own program.
    given.setdefault("piholeAnnotate", False)
    if not any(str(given.get(key, "")).strip() for key in ("registerNamespace", "tunnelNamespace")):
        given["registerNamespace"] = "kube-system"
    return {key: _convert_numbers_to_text(value) for key, value in given.items()}


def describe_argument(field: Field, renderer: component_wording.ComponentRenderer) -> str:
    """Return the description of a setting as an argument, with the values that it allows."""
    with wording.use_renderer(renderer):
        text = wording.render(field.description)
    is_plain = get_type_hints(Settings)[field.attribute] in (bool, int, int | None)
    return text if is_plain else f"{text} Allowed: {field.allowed}."


def _check_name(name: object) -> Iterator[str]:
    if not isinstance(name, str) or not name.strip() or SEPARATOR in name or "::" in name:
        yield (
            f'the name must be a string that is not empty and contains neither "{SEPARATOR}" nor'
            ' "::"'
        )


def _check_ingresses(ingresses: object) -> Iterator[str]:
    if ingresses is None:
        return
    items = ingresses if isinstance(ingresses, list | tuple) else [ingresses]
    wrong = (source for source in items if not isinstance(source, pulumi.Resource | GroupMembers))
    if kinds := sorted({type(source).__name__ for source in wrong if not _is_pending(source)}):
        yield (
            f"ingresses takes a list of resources, not {' or '.join(kinds)}:"
            " pass the Ingresses and HTTPRoutes of your program,"
            f" or {component_wording.get_renderer().describe_chart_objects()} that has them"
        )


def _describe_unknown_argument(name: str) -> str:
    """Return why an argument is refused, and never its value: that may be a secret."""
    renderer = component_wording.get_renderer()
    simple = name.lower().replace("_", "")
    if reason := next((why for key, why in REFUSED.items() if key.replace("_", "") == simple), ""):
        if simple in component_wording.OF_PROVIDER:
            reason += f". Set it there, and {renderer.advise_option('providers', '[provider]')}"
        return f"{name} is not an argument, because {reason}"
    if simple.endswith(("key", "token", "password")):
        is_pihole = "pihole" in simple or simple == "password"
        variable = "PIHOLE_PASSWORD" if is_pihole else "PANGOLIN_API_KEY"
        return (
            f"{name} is not an argument, because it must stay out of the state. Set {variable} in"
            " the environment"
        )
    if option := next((candidate for candidate in _OPTIONS if candidate.lower() == simple), ""):
        return f"{name} is an option of Pulumi: {renderer.advise_option(option)}"
    names = {
        key.lower(): renderer.format_argument(key) for key in (*_KEYS.values(), "ingresses", "opts")
    }
    near = [] if name == "opts" else difflib.get_close_matches(simple, names, n=1)
    return f"unknown argument {name}" + (f"; did you mean {names[near[0]]}?" if near else "")


def _is_pending(value: object) -> bool:
    return isinstance(value, pulumi.Output) or inspect.isawaitable(value)


def _is_known(value: object) -> bool:
    if isinstance(value, Mapping):
        return all(map(_is_known, (*value, *value.values())))
    if isinstance(value, list | tuple | AbstractSet):
        return all(map(_is_known, value))
    return not _is_pending(value)


def _convert_to_plain(value: object) -> object:
    """Return a value as YAML would give it. A value without such a form is left for its reader."""
    if isinstance(value, Mapping):
        return {_convert_scalar(key): _convert_to_plain(item) for key, item in value.items()}
    if isinstance(value, AbstractSet):
        return sorted(map(_convert_to_plain, value), key=str)
    if isinstance(value, Sequence) and not isinstance(value, str | bytes):
        return [_convert_to_plain(item) for item in value]
    return _convert_scalar(value)


def _convert_scalar(value: object) -> object:
    match value:
        case Enum():
            return value.value
        case timedelta():
            return f"{_format_number(value.total_seconds())}s"
        case os.PathLike():
            return os.fspath(value)
        case IPv4Address() | IPv6Address() | IPv4Network() | IPv6Network():
            return format_ip(value)
        case float() if value.is_integer():
            return int(value)
        case _:
            return value


def _convert_numbers_to_text(value: object) -> object:
    if isinstance(value, dict):
        return {str(key): _convert_numbers_to_text(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_convert_numbers_to_text(item) for item in value]
    if isinstance(value, int | float) and not isinstance(value, bool):
        return _format_number(value)
    return value


def _format_number(number: float) -> str:
    return f"{number:.9f}".rstrip("0").rstrip(".")
