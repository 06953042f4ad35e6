"""Tests what the values of access as code may be, and what is said about the others."""

import re
from collections.abc import Callable

import pytest

from pic.planning.sources import access_values as values
from pic.planning.sources.access_values import UnusableError


def lines(text: str) -> list[str]:
    return [str(rule) for rule in values.rules(text)]


def test_rules_are_lines_or_lists_in_their_order_and_each_of_them_once() -> None:
    text = """
    - Allow CIDR 10.0.0.0/8
    - [deny, country, no]
    - pass path /health/*
    - deny asn 64500
    - allow ip 2001:DB8::1
    - deny asn AS64500
    - deny country all
    - deny asn all
    """

    assert lines(text) == [
        "allow cidr 10.0.0.0/8",
        "deny country NO",
        "pass path /health/*",
        "deny asn AS64500",
        "allow ip 2001:db8::1",
        "deny country ALL",
        "deny asn ALL",
    ]


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("", "a list in YAML, such as '- allow cidr 10.0.0.0/8'"),
        ("allow: ip 10.0.0.1", "a list in YAML, such as '- allow cidr 10.0.0.0/8'"),
        ("- [", "a list in YAML, such as '- allow cidr 10.0.0.0/8'"),
        ("[" * 5000, "a list in YAML, such as '- allow cidr 10.0.0.0/8'"),
        ("- x\n" * 101, "at most 100 rules, and not 101"),
        ("- a\n" * 5000, "at most 100 rules"),
        ("- " * 5000, "a list in YAML, such as '- allow cidr 10.0.0.0/8'"),
        (
            "- {a: b}",
            "a list of rules, but rule 1 is a map: write its action, match and value as three"
            " words, such as '- allow cidr 10.0.0.0/8'",
        ),
        ("- [[a], b, c]", "a list of rules, but rule 1 is no text"),
        (
            "- deny ip 10.0.0.1\n- deny ip",
            "a list of rules, but rule 2, 'deny ip', is not three words: an action, what it looks"
            " at, and a value",
        ),
        (
            "- alow ip 10.0.0.1",
            "a list of rules, but in rule 1, 'alow' is not allow, deny or pass",
        ),
        (
            "- deny region EU",
            "a list of rules, but in rule 1, 'region' is not cidr, ip, path, country or asn",
        ),
        (
            "- deny cidr 10.0.0.1",
            "a list of rules, but in rule 1, '10.0.0.1' is no range of addresses: use ip, or write"
            " its length, such as /32",
        ),
        (
            "- deny cidr 10.0.0.1/8",
            "a list of rules, but in rule 1, '10.0.0.1/8' is an address inside of a range: write"
            " 10.0.0.0/8",
        ),
        (
            "- deny cidr 10/x",
            "a list of rules, but in rule 1, '10/x' is no range of addresses",
        ),
        ("- deny ip 10.0.0", "a list of rules, but in rule 1, '10.0.0' is no IP address"),
        (
            "- deny path admin",
            "a list of rules, but in rule 1, 'admin' is no path: it begins with /, may have * as"
            " a wildcard, and has no ? and no //",
        ),
        (
            "- deny path /a`b",
            "a list of rules, but in rule 1, '/a`b' is no path: it begins with /, may have * as"
            " a wildcard, and has no ? and no //",
        ),
        (
            "- deny country Germany",
            "a list of rules, but in rule 1, 'Germany' is no country: write its code of ISO 3166,"
            " such as DE or GB, or ALL",
        ),
        (
            "- deny asn 0",
            "a list of rules, but in rule 1, '0' is no number of an autonomous system: write one"
            " such as AS64500, or ALL",
        ),
    ],
)
def test_an_unusable_rule_is_named_with_its_place(text: str, problem: str) -> None:
    with pytest.raises(UnusableError, match=f"^{re.escape(problem)}$"):
        values.rules(text)


def test_names_are_separated_by_commas_or_lines_and_sorted() -> None:
    assert values.names("Ops,Dev Team\nOps") == ("Dev Team", "Ops")


def test_emails_are_in_small_letters_and_at_most_fifty() -> None:
    assert values.emails("B@example.com,*@Example.org") == ("*@example.org", "b@example.com")
    many = ",".join(f"u{number}@example.com" for number in range(51))
    with pytest.raises(UnusableError, match="at most 50 email addresses, and not 51"):
        values.emails(many)


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        (values.emails, "a b@example.com"),
        (values.host_name, "a..b"),
        (values.host_name, "a" * 254),
        (values.path, "/a b"),
        (values.replacement, ""),
        (values.interval, "1m"),
        (values.port, "\uff11"),
    ],
)
def test_what_pangolin_would_misread_is_unusable(parse: Callable[[str], object], text: str) -> None:
    with pytest.raises(UnusableError):
        parse(text)


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        (values.rules, "- deny country XX"),
        (values.rules, "- deny country UK"),
        (values.rules, "- deny path /a//b"),
        (values.rules, "- deny path /a?b"),
        (values.rules, "- deny path /100%"),
        (values.rules, "- deny ip fe80::1%eth0"),
        (values.emails, "a..b@example.com"),
        (values.emails, "a=b@example.com"),
        (values.emails, "ann@under_score.example.com"),
        (values.host_name, "under_score.example.com"),
        (values.host_name, "-a.example.com"),
    ],
)
def test_what_pangolin_would_refuse_is_refused_while_planning(
    parse: Callable[[str], object], text: str
) -> None:
    with pytest.raises(UnusableError):
        parse(text)
