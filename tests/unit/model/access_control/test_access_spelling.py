"""Tests that a merge of two equal accesses keeps the spelling that the user gave."""

from pic.model.access_control.access import Access, AccessRule


def test_equal_rules_keep_their_own_spelling():
    own, other = (
        Access(rules=(AccessRule("deny", "country-is-not", "DE", spelling=(match, "DE")),))
        for match in ("country_is_not", "country-is-not")
    )

    assert own == other
    assert own.with_defaults(other).rules[0].spelling == ("country_is_not", "DE")
