"""Tests the comparison of specs."""

from itertools import product

from pic.model.backends import Backend
from pic.model.spec import HttpConfig, Spec
from pic.planning import spec_comparison

ROOT = Backend("web", 80, "http")
WITH_DEFAULT = Backend("web", 80, "http", priority=100)
TARGETS = (ROOT, WITH_DEFAULT, Backend("web", 81), Backend("web", 80, "http", "/a", "exact", 107))
SPECS = [
    Spec(http=HttpConfig(sso=sso), targets=targets)
    for sso in (None, True, False)
    for count in range(3)
    for targets in product(TARGETS, repeat=count)
]


def test_specs_that_agree_differ_in_no_field() -> None:
    agreeing = [
        (new, old) for new, old in product(SPECS, SPECS) if spec_comparison.specs_agree(new, old)
    ]

    assert (Spec(targets=(ROOT,)), Spec(targets=(WITH_DEFAULT,))) in agreeing
    assert not any(
        any(
            spec_comparison.find_unequal_fields(
                spec_comparison.serialise_for_comparison(new),
                spec_comparison.serialise_for_comparison(old),
                "",
            )
        )
        for new, old in agreeing
    )
