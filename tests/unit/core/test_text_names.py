"""Tests how a message lists many names."""

import pytest

from pic.core.text import format_first_names


@pytest.mark.parametrize(
    ("count", "text"), [(0, ""), (2, "0, 1"), (3, "0, 1 and 1 more"), (1500, "0, 1 and 1,498 more")]
)
def test_the_first_names_are_listed_and_the_others_counted(count, text):
    assert format_first_names([str(number) for number in range(count)], 2) == text
