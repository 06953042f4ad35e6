"""Tests that rules which stay keep their priority, and that their order is the wanted one."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.core.errors import FailureClass
from pic.targets.pangolin_api.client import rules
from pic.targets.pangolin_api.client.model import PangolinRule
from tests.support.pangolin_client import fails


def made(*pairs: tuple[int, str]) -> tuple[PangolinRule, ...]:
    return tuple(PangolinRule(priority, "DROP", "IP", f"10.0.0.{word}") for priority, word in pairs)


def live(*pairs: tuple[int, str]) -> list[tuple[int, PangolinRule]]:
    return list(enumerate(made(*pairs), 1))


def applied(
    known: list[tuple[int, PangolinRule]], wanted: tuple[PangolinRule, ...]
) -> list[PangolinRule]:
    """Return the rules that the server has after a change, in their order."""
    change = rules.RuleChange(known, wanted, rules.LoginPhases(True, True), is_ruled=True)  # noqa: FBT003
    new = [*(rule for part in change.closing for rule in part.new), *change.opening]
    gone = {*(number for part in change.closing for number in part.old), *change.last}
    return sorted([*(rule for number, rule in known if number not in gone), *new])


@pytest.mark.parametrize(
    ("before", "wanted", "priorities"),
    [
        ("", "abc", [100, 200, 300]),
        ("a100 b200", "ab", [100, 200]),
        ("a100 b200", "xab", [50, 100, 200]),
        ("a100 b200", "axyb", [100, 133, 166, 200]),
        ("a100 b200", "abx", [100, 200, 300]),
        ("a100 b200", "ba", [50, 100]),
        ("a1 b2", "axb", [102, 202, 302]),
        ("a5 b5", "ab", [5, 105]),
        ("a100", "", []),
    ],
)
def test_a_rule_that_stays_keeps_its_priority(
    before: str, wanted: str, priorities: list[int]
) -> None:
    known = live(*((int(word[1:]), word[0]) for word in before.split()))

    after = applied(known, made(*enumerate(wanted, 1)))

    assert [rule.priority for rule in after] == priorities
    assert "".join(rule.value[-1] for rule in after) == wanted


@given(
    st.lists(st.tuples(st.integers(1, 9), st.sampled_from("abcd")), unique_by=lambda it: it[1]),
    st.lists(st.sampled_from("abcdef"), unique=True),
)
def test_the_order_is_always_the_wanted_one(
    before: list[tuple[int, str]], wanted: list[str]
) -> None:
    after = applied(live(*before), made(*enumerate(wanted, 1)))

    assert [rule.value[-1] for rule in after] == wanted
    priorities = [rule.priority for rule in after]
    assert priorities == sorted(set(priorities))
    assert all(priority > 0 for priority in priorities)


def test_rules_that_an_older_pangolin_does_not_have_are_refused() -> None:
    asn = PangolinRule(1, "DROP", "ASN", "AS1")

    rules.require_supported_matches([asn], frozenset())
    with fails(FailureClass.INVALID, "asn"):
        rules.require_supported_matches([asn], frozenset({"IP"}))
