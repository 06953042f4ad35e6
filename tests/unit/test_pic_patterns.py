"""Tests that pic's regular expressions mean the same on each Python that pic supports."""

import re

import pytest

from dev.harness.workspace import ROOT

# Python 3.11.2, as in Debian 12, lets such a repeat keep the characters of its failed last round.
# The atomic group `(?>(?:…)*)` means the same, and works. Classes of characters have `()*+`.
POSSESSIVE_GROUP = re.compile(r"(?<![(\\])\)(?:[*+?]|\{+[\d,]+\}+)\+")


@pytest.mark.parametrize("pattern", ["(?:a|bc)*+", "(ab)++", "(?:ab){0,320}+"])
def test_a_possessive_repeat_of_a_group_is_recognised(pattern):
    assert POSSESSIVE_GROUP.search(pattern)


def test_no_pattern_repeats_a_group_possessively():
    sources = {path: path.read_text(encoding="utf-8") for path in (ROOT / "pic").rglob("*.py")}

    assert [path for path, text in sources.items() if POSSESSIVE_GROUP.search(text)] == []
