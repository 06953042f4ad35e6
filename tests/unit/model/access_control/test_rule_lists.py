"""Each way in which one list of rules opens more than another, in the words of its digest."""

import pytest

from pic.model.access_control.policy import Part
from pic.model.access_control.rule_lists import find_openings
from pic.model.access_control.widening import Widening
from tests.support.policies import rules

A, B = "ip 10.0.0.1", "ip 10.0.0.2"
WIDE, NARROW = "cidr 10.0.0.0/8", "cidr 10.1.0.0/16"


def found(old, new, *, has_login=True):
    edits = find_openings(rules(*old), rules(*new), has_login=has_login)
    return [Widening(Part.RULES, edit).token for edit in edits]


@pytest.mark.parametrize(
    ("old", "new", "phrases"),
    [
        ([], [f"allow {A}"], [f"allow {A} added"]),
        ([], [f"deny {A}", f"pass {B}"], []),
        ([f"deny {A}"], [f"pass {B}", f"deny {A}"], [f"pass {B} added"]),
        ([f"deny {A}"], [f"deny {A}", f"pass {B}"], []),
        ([f"deny {A}"], [f"deny {B}", f"deny {A}"], []),
        ([f"allow {A}"], [f"pass {B}", f"allow {A}"], []),
        ([f"pass {A}"], [f"pass {B}", f"pass {A}"], []),
        ([], [f"pass {B}", f"deny {A}"], []),
        ([f"deny {A}", f"deny {B}"], [f"deny {A}", f"deny {B}", f"pass {WIDE}"], []),
        (
            [f"deny {B}", f"allow {A}", f"deny {WIDE}"],
            [f"deny {B}", f"pass {A}", f"deny {WIDE}"],
            [],
        ),
        ([f"allow {WIDE}"], [f"allow {NARROW}"], []),
        ([f"allow {NARROW}"], [f"allow {WIDE}"], [f"allow {WIDE} added"]),
        ([f"pass {WIDE}"], [f"allow {NARROW}", f"pass {WIDE}"], [f"allow {NARROW} added"]),
        (
            [f"deny {A}", f"allow {WIDE}"],
            [f"deny {A}", f"allow {NARROW}"],
            [f"allow {NARROW} added"],
        ),
        (
            [f"deny {A}", f"deny {B}", f"deny {WIDE}"],
            [f"deny {A}", f"deny {B}", f"pass {NARROW}", f"deny {WIDE}"],
            [f"pass {NARROW} added"],
        ),
        (
            [f"deny {A}", f"deny {WIDE}"],
            [f"deny {A}", f"pass {NARROW}", f"deny {WIDE}"],
            [f"pass {NARROW} added"],
        ),
    ],
)
def test_an_added_rule(old, new, phrases):
    assert found(old, new) == phrases


@pytest.mark.parametrize(
    ("old", "new", "phrases"),
    [
        ([f"deny {A}"], [], [f"deny {A} removed"]),
        ([f"allow {A}", f"pass {B}"], [], []),
        ([f"pass {A}", f"allow {B}"], [f"allow {B}"], [f"pass {A} removed"]),
        ([f"allow {B}", f"pass {A}"], [f"allow {B}"], []),
        ([f"pass {A}", f"allow {B}"], [], []),
        ([f"allow {A}", f"allow {B}", f"pass {WIDE}"], [f"allow {A}", f"allow {B}"], []),
        ([f"pass {A}", f"deny {B}"], [f"deny {B}"], []),
        ([f"allow {A}", f"allow {B}"], [f"allow {B}"], []),
        (
            [f"deny {WIDE}", f"pass {A}", f"allow {B}"],
            [f"deny {WIDE}", f"allow {B}"],
            [f"pass {A} removed"],
        ),
        (
            [f"deny {WIDE}", f"deny {NARROW}", f"pass {A}", f"allow {B}"],
            [f"deny {WIDE}", f"deny {NARROW}", f"allow {B}"],
            [f"pass {A} removed"],
        ),
    ],
)
def test_a_removed_rule(old, new, phrases):
    assert found(old, new) == phrases


@pytest.mark.parametrize(
    ("first", "second", "opens"),
    [("deny", "allow", True), ("deny", "pass", True), ("pass", "allow", True)]
    + [(it, other, False) for it, other in (("allow", "deny"), ("deny", "deny"), ("pass", "deny"))],
)
def test_two_rules_that_change_places(first, second, opens):
    old = [f"{first} {A}", f"{second} {B}"]

    assert found(old, old[::-1]) == [f"{old[1]} before {old[0]}"] * opens
    assert found(old, [*old, f"deny {WIDE}"]) == []


def test_a_pass_may_take_the_place_of_an_allow_unless_it_was_there_before():
    assert found([f"allow {A}", f"deny {WIDE}"], [f"pass {A}", f"deny {WIDE}"]) == []
    assert found([f"allow {A}", f"deny {WIDE}", f"pass {A}"], [f"pass {A}", f"deny {WIDE}"]) == [
        f"pass {A} before deny {WIDE}"
    ]


@pytest.mark.parametrize(
    ("old", "opens"),
    [([], False), ([f"allow {B}"], False), ([f"deny {B}"], True), ([f"pass {B}"], True)],
)
def test_an_allow_opens_nothing_where_nobody_was_kept_out(old, opens):
    assert found(old, [f"allow {A}", *old], has_login=False) == [f"allow {A} added"] * opens


def test_a_list_that_has_a_rule_twice_opens_nothing_by_staying():
    twice = [f"deny {A}", f"allow {B}", f"allow {WIDE}", f"deny {A}"]

    assert found(twice, twice) == []
