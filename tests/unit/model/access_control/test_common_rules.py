"""The list that a host has while its new list waits, as visitors meet it."""

import itertools
import random

import pytest

from dev.pangolin_api.visitors import Gate, Visitor
from pic.model.access_control import meant_rules
from pic.model.access_control.access import parse_rule
from pic.model.access_control.common_rules import intersect_rules

SHUT = "deny cidr 0.0.0.0/0, deny cidr ::/0"
ACTIONS = {"allow": "ACCEPT", "pass": "PASS", "deny": "DROP"}
MATCHES = (
    *("path /*", "path /api*", "path /api/*", "path /api/admin/*", "path /docs/*"),
    *("cidr 10.0.0.0/8", "cidr 10.1.0.0/16", "ip 192.0.2.1", "cidr 0.0.0.0/0", "cidr ::/0"),
    "country DE",
)
PATHS = ("/", "/apix", "/api/x", "/api/admin/x", "/docs/x")
VISITORS = [
    Visitor(ip=ip, country=country)
    for ip in ("10.1.1.1", "10.2.2.2", "192.0.2.1", "198.51.100.1", "2001:db8::1")
    for country in ("DE", "US")
]
REQUESTS = list(itertools.product(PATHS, VISITORS))


def parse(text):
    return tuple(map(parse_rule, filter(None, text.split(", "))))


def measure_reach(rules):
    """Return how far each request gets: 0 is refused, 1 meets the login, and 2 gets in."""
    gate = Gate("login", tuple((ACTIONS[it.action], it.match.upper(), it.value) for it in rules))
    return [
        ("denied", "login", "open").index(gate.reach(path, visitor)) for path, visitor in REQUESTS
    ]


def choose_rules(chance):
    actions = ("allow", "allow", "pass", "deny")
    lines = [
        f"{chance.choice(actions)} {chance.choice(MATCHES)}" for _ in range(chance.randrange(5))
    ]
    return tuple(dict.fromkeys(parse(", ".join([*lines, *[SHUT] * chance.randrange(2)]))))


@pytest.mark.parametrize(
    ("old", "new", "common"),
    [
        (
            "allow ip 192.0.2.1, allow ip 192.0.2.2",
            "allow ip 192.0.2.1, allow ip 192.0.2.3",
            "allow ip 192.0.2.1",
        ),
        (
            "allow cidr 10.0.0.0/8",
            "allow cidr 10.1.0.0/16, allow ip 192.0.2.3",
            "allow cidr 10.1.0.0/16",
        ),
        ("allow ip 10.1.1.1, allow ip 192.0.2.2", "allow cidr 10.0.0.0/8", "allow ip 10.1.1.1"),
        (
            "allow ip 192.0.2.1",
            "deny path /x, allow cidr 192.0.2.0/24",
            "deny path /x, allow ip 192.0.2.1",
        ),
        ("pass ip 192.0.2.1, pass ip 192.0.2.2", "allow ip 192.0.2.1", "pass ip 192.0.2.1"),
    ],
)
def test_an_allow_list_keeps_whom_both_lists_admit(old, new, common):
    result = intersect_rules(parse(f"{old}, {SHUT}"), parse(f"{new}, {SHUT}"), new_has_login=True)

    assert result == parse(f"{common}, {SHUT}")


def test_a_new_ending_keeps_its_exception():
    new = parse(f"allow path /hook, pass cidr 10.0.0.0/8, {SHUT}")

    result = intersect_rules((), new, new_has_login=True)

    assert result == parse(f"pass path /hook, pass cidr 10.0.0.0/8, {SHUT}")


def test_a_list_that_is_only_widened_stays_as_it_is():
    old = parse(f"allow ip 192.0.2.1, {SHUT}")

    assert intersect_rules(old, (), new_has_login=False) == old


@pytest.mark.random
def test_no_request_gets_further_than_with_either_list_and_a_second_run_changes_nothing():
    chance = random.Random(1)  # noqa: S311 - a seeded search
    for _ in range(400):
        old, new = choose_rules(chance), choose_rules(chance)

        common = intersect_rules(old, new, new_has_login=True)

        reaches = zip(*map(measure_reach, (common, old, new)), strict=True)
        assert all(reach <= min(limits) for reach, *limits in reaches), (old, new, common)
        assert intersect_rules(common, new, new_has_login=True) == common


@pytest.mark.random
def test_an_added_rule_admits_nobody_new_and_hides_no_exception():
    chance = random.Random(2)  # noqa: S311 - a seeded search
    starred = (parse_rule("deny path /api*"), parse_rule("pass path /api*"))
    added_count = 0
    for _ in range(400):
        written = tuple(dict.fromkeys((chance.choice(starred), *choose_rules(chance))))

        rules = meant_rules.with_meant_rules(written)

        added_count += len(rules) > len(written)
        before, after = measure_reach(written), measure_reach(rules)
        assert meant_rules.select_written_rules(rules) == written
        assert all(map(int.__le__, after, before, strict=True)), rules
        assert list_used_allows(written) == list_used_allows(rules), rules
    assert added_count > 100


def list_used_allows(rules):
    """Return each `allow` that decides some request."""
    return [
        rule
        for position, rule in enumerate(rules)
        if rule.action == "allow"
        and measure_reach((*rules[: position + 1], *parse(SHUT)))
        != measure_reach((*rules[:position], *parse(SHUT)))
    ]
