"""Tests the table of pass-through options, and the types of their values."""

from dataclasses import fields

import pytest

from pic.model.access_control import access
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.pass_through import HOST_NAME, OPTIONS, ValueType
from pic.planning.sources import keys
from pic.targets.pangolin_api.client import model
from pic.targets.pangolin_api.provider import access_inputs, inputs
from tests.support.pangolin_client import wanted
from tests.support.pass_through import passing

NUMBER = ValueType(int, "a number", "7", "[0-9]{1,9}")


def test_no_option_has_the_name_of_anything_else() -> None:
    protecting = {model.SSO, model.WHITELIST, model.RULED, model.BLOCK, model.ENABLED, model.POLICY}
    properties = [*protecting.union(inputs.encode(wanted())), *access_inputs.NAMES]
    stored = [*access.NAMES.values(), *(option.key for option in OPTIONS)]

    for names in (keys.NAMES, properties, stored):
        assert len(set(names)) == len(names)


def test_each_other_field_of_an_access_has_a_key_in_json() -> None:
    assert {it.name for it in fields(Access)} - access.NAMES.keys() == {"pass_through"}


@pytest.mark.parametrize(
    ("value_type", "annotation", "value"),
    [
        (HOST_NAME, "Inner.Example.com", "inner.example.com"),
        (HOST_NAME, "a" * 253, "a" * 253),
        (HOST_NAME, "a" * 254, None),
        (HOST_NAME, "", None),
        (NUMBER, "12", 12),
        (NUMBER, "1.5", None),
        (ValueType(str, "a path", "/a", "/.*"), "/Home", "/Home"),
    ],
    ids=["lower", "longest", "too-long", "empty", "number", "fraction", "case-kept"],
)
def test_an_annotation_is_parsed_by_its_type(
    value_type: ValueType, annotation: str, value: object
) -> None:
    assert value_type.parse(annotation) == value


def test_a_number_survives_the_floats_of_the_engine_and_is_unset_by_null() -> None:
    assert [repr(NUMBER.from_json(it)) for it in (7.0, None)] == ["7", "0"]
    assert [NUMBER.to_pangolin(it) for it in (7, 0)] == [7, None]


def test_each_option_is_a_part_of_its_own() -> None:
    before = Access(pass_through=passing(host_header="old", sticky_session=True))
    now = Access(pass_through=passing(host_header="new"))

    ended = now.with_cleared_parts(before)

    assert ended.pass_through == passing(host_header="new", sticky_session=False)
    assert ended.in_force == now
    assert now.with_defaults(before).pass_through == passing(host_header="new", sticky_session=True)
    assert before.without_parts_of(now).pass_through == passing(sticky_session=True)
    assert now.without_parts_of(before) == NO_ACCESS


def test_the_stored_keys_keep_their_names_and_their_order() -> None:
    options = passing(sticky_session=True, tls_server_name="b", host_header="a")
    value = Access(rules=(), pass_through=options, checked=True)

    stored = access.as_json(value)

    assert list(stored) == ["rules", "hostHeader", "tlsServerName", "stickySession", "healthChecks"]
    assert access.from_json(stored) == value
    assert "host-header" in repr(value)
