"""Tests how messages show the values of settings."""

import pytest

from pic.settings import readers


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (True, "true"),
        (None, "null"),
        (1.5, "1.5"),
        ("it's", '"it\'s"'),
        ([1, False, None], "[1, false, null]"),
        ({"a": [True]}, "{'a': [true]}"),
    ],
)
def test_a_message_shows_a_value_as_yaml_writes_it(value: object, text: str) -> None:
    assert readers.describe_value(value) == text
