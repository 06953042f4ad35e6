"""Tests that no path that an expression matches lies outside of its bounds."""

from itertools import product

import pytest
import re2

from pic.model.expressions import LAST_BYTE, compute_bounds

PATHS = ["/" + "".join(it) for size in range(5) for it in product("abB/|", repeat=size)]


@pytest.mark.parametrize(
    "expression",
    [
        *("^/a", "^/a$", "^/(a|b)/", "^/(?i)b", "^/a*b", "^/[|]a", r"^/\|a", "^/?/a"),
        *("^/a|b", "^/(a)|(b)", r"^/a\\|b", "^/[(]|b[)]?", r"^/a\Q(\E|b\Q)\E?", "/b", "(^/a)?"),
    ],
)
def test_each_matching_path_is_within_the_bounds(expression):
    first, last = compute_bounds(expression)

    matching = [it.encode() for it in PATHS if re2.search(expression, it)]

    assert matching
    assert [it for it in matching if not first <= it <= last] == []


def test_an_anchored_expression_leaves_other_paths_out():
    first, last = compute_bounds("^/(login|logout)")

    assert b"/api" < first <= last < b"/media"


def test_an_invalid_expression_may_match_anything():
    assert compute_bounds("^/a{2,1}") == (b"", LAST_BYTE)
