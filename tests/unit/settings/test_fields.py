"""Tests the declarations of the settings. docs/settings.md shows all of them."""

from collections.abc import Mapping
from dataclasses import dataclass

import pytest

from pic.core import wording
from pic.settings import readers
from pic.settings.field import Field, Values, list_fields, setting
from pic.settings.fields import FIELDS
from pic.settings.parse import Settings, build_settings_table, parse

NUMBER = Values(readers.parse_whole_number, "a number")
MAP = Values(readers.make_map_reader(readers.parse_text, readers.parse_text), "a map")


@dataclass(frozen=True, slots=True)
class Declared:
    max_quiet_ms: int = setting(7, NUMBER, "Waits.", environment=("QUIET",), not_in_component="no")
    names: Mapping[str, str] = setting({}, MAP, "Names.")


def test_one_declaration_gives_the_attribute_the_default_and_the_row() -> None:
    assert Declared() == Declared(max_quiet_ms=7, names={})
    assert Declared().names is not Declared().names
    assert list_fields(Declared) == (
        Field("max_quiet_ms", "maxQuietMs", NUMBER.reader, "a number", "Waits.", ("QUIET",), "no"),
        Field("names", "names", MAP.reader, "a map", "Names.", (), ""),
    )


@pytest.mark.parametrize(
    ("key", "default"), [(it[0], it[2]) for it in build_settings_table() if it[2]]
)
def test_a_stack_file_may_repeat_the_default_that_the_table_shows(key: str, default: str) -> None:
    assert parse({key: default}, {}) == (Settings(), ())


def test_the_table_shows_defaults_in_the_notation_of_a_stack_file() -> None:
    shown = {row[0]: row[2] for row in build_settings_table()}
    expected = {
        "ingressClasses": "pangolin, pangolin-*",
        "hostPolicy": "",
        "adopt": "false",
        "maxRemovals": "5",
        "maxRemovalRatio": "0.2",
        "removalWindow": "24h",
        "piholeTakeOver": "none",
        "foreignProtection": "hold",
        "tenants": "many",
    }

    assert {key: shown[key] for key in expected} == expected


def test_a_row_of_the_table_describes_one_setting() -> None:
    field = next(field for field in FIELDS if field.key == "namespaces")
    variables = "PIC_WATCH_NAMESPACES, WATCH_NAMESPACE"

    assert (
        field.key,
        field.allowed,
        "",
        variables,
        wording.render(field.description),
    ) in build_settings_table()
