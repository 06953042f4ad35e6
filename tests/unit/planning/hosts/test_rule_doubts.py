"""Tests the advice on rules that let in more visitors than they seem to."""

import pytest

from pic.planning.hosts.rule_doubts import describe_doubts
from pic.planning.sources.access_values import parse_rules
from tests.support.wording import says

OTHERS_DENIED = "deny cidr 0.0.0.0/0, deny cidr ::/0"


def list_doubts(rules, *, has_login=True):
    return list(describe_doubts(parse_rules(rules), has_login=has_login))


@pytest.mark.parametrize(
    ("rules", "meant"),
    [
        ("allow country NL", "pass country NL"),
        (
            f"allow region 150, allow asn 64500, {OTHERS_DENIED}",
            "pass region 150, pass asn AS64500",
        ),
        ("allow path /hook, allow country NL", "allow path /hook, pass country NL"),
    ],
)
def test_an_origin_that_skips_a_login_gets_the_list_that_was_meant(rules, meant):
    [doubt] = list_doubts(rules)

    assert says(doubt, f"{meant}, {OTHERS_DENIED}")
    assert list_doubts(f"{meant}, {OTHERS_DENIED}") == list_doubts(rules, has_login=False) == []


@pytest.mark.parametrize(
    ("path", "meant"),
    [
        ("/admin*", "/admin/*"),
        ("/admin/.*", "/admin/*"),
        ("/admin.*", "/admin/*"),
        ("/admin/**", "/admin/*"),
        ("/api/v1(/.+)", "/api/v1/*"),
        ("/wp-*", "/wp-*/*"),
    ],
)
def test_a_denial_that_looks_like_a_prefix_gets_the_rule_to_add(path, meant):
    [doubt] = list_doubts(f"deny path {path}", has_login=False)

    assert says(doubt, f"add deny path {meant}")
    assert list_doubts(f"deny path {path}, deny path {meant}") == []


@pytest.mark.parametrize(
    "rules",
    [
        "deny path /admin",
        "deny path /.*",
        "deny path /*.php",
        "deny path /admin*, deny path /admin*/*",
        "allow path /public*, allow cidr 10.0.0.0/8",
        f"{OTHERS_DENIED}, allow country NL",
    ],
)
def test_a_rule_that_does_what_it_says_is_not_doubted(rules):
    assert list_doubts(rules) == []
