"""Tests what the values of access as code may be, and what is said about the others."""

from collections.abc import Callable
from functools import partial

import pytest

from pic.model.access_control.access import parse_rule
from pic.model.pass_through import HOST_NAME
from pic.planning.sources import access_values as values
from pic.planning.sources.access_values import UnusableError
from tests.support.wording import says

host_name = partial(values.parse_typed_value, value_type=HOST_NAME)


def lines(text: str) -> list[str]:
    return [str(rule) for rule in values.parse_rules(text)]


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


@pytest.mark.parametrize("action", ["allow", "deny", "pass"])
@pytest.mark.parametrize(
    "text",
    [
        "- {0} path /admin/*,\n- {0} path /metrics,",
        "- {0} path '/admin/*'\n- {0} path 'metrics'",
        "- {0} path '/admin/*',\n- {0} path '/metrics,'\n- {0} path /metrics",
        "{0} path '/admin/*', {0} path '/metrics',",
        "{0} path /admin/*,\n{0} path /metrics,",
        "[{0} path '/admin/*', [{0}, PATH, '/metrics,']]",
    ],
)
def test_a_final_comma_and_quotes_are_no_part_of_a_path(action: str, text: str) -> None:
    assert lines(text.format(action)) == [f"{action} path /admin/*", f"{action} path /metrics"]


@pytest.mark.parametrize("path", ["/tiles/1,2/*", "/a,/b", "/a;", "/*;/*", "/'a'", "/users'"])
def test_other_punctuation_stays_in_a_path(path: str) -> None:
    assert lines(f"- allow path {path}") == [f"allow path {path}"]


@pytest.mark.parametrize("path", ["/admin/*,", "/'/admin/*'", "/'/admin/*',", "'a'", "/,"])
def test_a_stored_rule_keeps_its_punctuation_and_has_an_annotation(path: str) -> None:
    stored = parse_rule(f"deny path {path}")

    assert stored.value.endswith(path)
    assert values.parse_rules(f"- {stored.for_annotation}") == (stored,)


EXAMPLE = "- allow cidr 10.0.0.0/8"
UNUSABLE_RULES = {
    "empty": ("", [EXAMPLE]),
    "map": ("allow: ip 10.0.0.1", [EXAMPLE]),
    "unclosed": ("- [", [EXAMPLE]),
    "deep flow": ("[" * 5000, [EXAMPLE]),
    "one too many": ("- x\n" * 101, [100, 101]),
    "far too many": ("- a\n" * 5000, [100]),
    "deep block": ("- " * 5000, [EXAMPLE]),
    "rule as a map": ("- {a: b}", [1, EXAMPLE]),
    "nested rule": ("- [[a], b, c]", [1]),
    "two words": ("- deny ip 10.0.0.1\n- deny ip", [2, "deny ip"]),
    "action": ("- alow ip 10.0.0.1", [1, "alow", "allow", "deny", "pass"]),
    "match": ("- deny city Rome", [1, "city", "cidr", "path", "country-is-not", "region", "asn"]),
    "region": ("- deny region EU", [1, "EU", "M49", 150]),
    "no length": ("- deny cidr 10.0.0.1", [1, "10.0.0.1", "/32"]),
    "host bits": ("- deny cidr 10.0.0.1/8", [1, "10.0.0.1/8", "10.0.0.0/8"]),
    "range": ("- deny cidr 10/x", [1, "10/x"]),
    "address": ("- deny ip 10.0.0", [1, "10.0.0"]),
    "two paths": ("deny path /admin/*,/metrics", [2, "/metrics", "a rule of its own"]),
    "backtick": ("- deny path /a`b", [1, "/a`b"]),
    "country": ("- deny country Germany", [1, "Germany", "ISO 3166", "ALL"]),
    "asn": ("- deny asn 0", [1, 0, "ALL"]),
}


@pytest.mark.parametrize(("text", "facts"), UNUSABLE_RULES.values(), ids=UNUSABLE_RULES)
def test_an_unusable_rule_is_named_with_its_place(text: str, facts: list[object]) -> None:
    with pytest.raises(UnusableError) as raised:
        values.parse_rules(text)

    assert says(raised.value, *facts)


@pytest.mark.parametrize(
    "value", ["192.168.1.0/0", "192.168.1.0/0.0.0.0", "2001:db8::/0"], ids=["IPv4", "mask", "IPv6"]
)
def test_no_range_is_proposed_for_an_address_with_the_prefix_length_zero(value: str) -> None:
    with pytest.raises(UnusableError) as raised:
        values.parse_rules(f"allow cidr {value}")

    assert says(raised.value, value, "everyone")
    assert "/0" not in str(raised.value).rpartition("Write")[2]


def test_names_are_separated_by_commas_or_lines_and_sorted() -> None:
    assert values.parse_names("Ops,Dev Team\nOps") == ("Dev Team", "Ops")


def test_emails_are_in_small_letters_and_at_most_fifty() -> None:
    assert values.parse_emails("B@example.com,*@Example.org") == ("*@example.org", "b@example.com")
    many = ",".join(f"u{number}@example.com" for number in range(51))
    with pytest.raises(UnusableError) as raised:
        values.parse_emails(many)

    assert says(raised.value, 50, 51)


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        (values.parse_emails, "a b@example.com"),
        (host_name, "a..b"),
        (host_name, "a" * 254),
        (values.parse_path, "/a b"),
        (values.parse_replacement, ""),
        (values.parse_interval, "1m"),
        (values.parse_port, "\uff11"),
    ],
)
def test_what_pangolin_would_misread_is_unusable(parse: Callable[[str], object], text: str) -> None:
    with pytest.raises(UnusableError):
        parse(text)


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        (values.parse_rules, "- deny country XX"),
        (values.parse_rules, "- deny country UK"),
        (values.parse_rules, "- deny path /a//b"),
        (values.parse_rules, "- deny path /a?b"),
        (values.parse_rules, "- deny path /100%"),
        (values.parse_rules, "- deny ip fe80::1%eth0"),
        (values.parse_emails, "a..b@example.com"),
        (values.parse_emails, "a=b@example.com"),
        (values.parse_emails, "ann@under_score.example.com"),
        (host_name, "under_score.example.com"),
        (host_name, "-a.example.com"),
    ],
)
def test_what_pangolin_would_refuse_is_refused_while_planning(
    parse: Callable[[str], object], text: str
) -> None:
    with pytest.raises(UnusableError):
        parse(text)
