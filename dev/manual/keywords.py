"""Generates the keywords of `pic.Exposure` and their descriptions from the settings: `make docs`.

Editors and type checkers read a signature from the source, so it cannot be built at run time.
A test compares the source with what this module generates.
"""

import json
import subprocess
import sys
import textwrap
from collections.abc import Iterable, Mapping
from datetime import timedelta
from enum import StrEnum
from pathlib import Path
from types import NoneType, UnionType
from typing import get_args, get_origin, get_type_hints

from pic.component.arguments import describe_argument
from pic.core.component_wording import ComponentRenderer
from pic.settings.field import Field
from pic.settings.fields import FIELDS, Settings

EXPOSURE = Path(__file__).resolve().parents[2] / "pic" / "component" / "exposure.py"

_TYPES: Mapping[object, str] = {
    bool: "Input[bool]",
    int: "Input[int]",
    float: "Input[float]",
    str: "Input[str]",
    timedelta: "Input[str | float | timedelta]",
    tuple[str, ...]: "_Names",
    Mapping[str, str]: "Input[Mapping[str, Input[str]]]",
    Mapping[str, tuple[str, ...]]: "Input[Mapping[str, _Names]]",
}
# The readers of these settings accept other types than they return.
_OWN_TYPES = {
    "acknowledge": "Input[str] | _Names",
    "backend_scheme": 'Input[Literal["http", "https"]]',
    "controllers": "Input[Sequence[Input[Mapping[str, Input[str] | _Names]]]]",
    "default_tunnel": "Input[str] | _Names",
    "gateways": "Input[Sequence[Input[str | Mapping[str, Input[str] | _Names]]]]",
    "pangolin_ca": "Input[str | PathLike[str]]",
    "pihole_ca": "Input[str | PathLike[str]]",
    "pihole_take_over": 'Input[Literal["pic", "all", "none"] | bool]',
    "tunnel_class_mapping": "Input[Mapping[str, Input[str] | _Names]]",
}


def exposure() -> str:
    """Return the source of pic/component/exposure.py with a keyword for each setting."""
    hints = get_type_hints(Settings)
    keywords, descriptions = "", ""
    for field in FIELDS:
        if not field.not_in_component:
            name = field.attribute
            keywords += (
                f"        {name}: {_OWN_TYPES.get(name) or _type(hints[name])} | None = None,\n"
            )
            descriptions += _description(field)
    source = EXPOSURE.read_text(encoding="utf-8")
    source = _replace(source, "Do not edit them here.\n", "        opts: pulumi.", keywords)
    source = _replace(source, "classes in the cluster.\n", "            opts: ", descriptions)
    command = [sys.executable, "-m", "ruff", "format", "--stdin-filename", str(EXPOSURE)]
    return subprocess.check_output(command, input=source, encoding="utf-8")


def _type(hint: object) -> str:
    """Return the type of the keyword for the type of a setting."""
    parts = [part for part in get_args(hint) if part is not NoneType]
    if hint in _TYPES:
        return _TYPES[hint]
    if isinstance(hint, UnionType):
        return " | ".join(map(_type, parts))
    if isinstance(hint, type) and issubclass(hint, StrEnum):
        return _literal(hint)
    if get_origin(hint) is tuple:
        return f"Input[Sequence[{_type(parts[0])}]]"
    raise TypeError(f"add the type of a keyword for {hint} to _TYPES in dev/manual/keywords.py")


def _literal(words: Iterable[str]) -> str:
    return f"Input[Literal{json.dumps(list(words))}]"


def _description(field: Field) -> str:
    text = f"{field.attribute}: {describe_argument(field, ComponentRenderer())}"
    lines = textwrap.wrap(
        text, 100, initial_indent=" " * 12, subsequent_indent=" " * 16, break_on_hyphens=False
    )
    return "".join(f"{line}\n" for line in lines)


def _replace(source: str, after: str, before: str, text: str) -> str:
    start = source.index(after) + len(after)
    return source[:start] + text + source[source.index(before, start) :]
