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
        "deny path /tax*returns/*, allow path /.well-known/*, deny path /a..b/...",
        "allow path /admin/health, deny path /admin/*",
        "allow path /api, deny path /api/admin/*",
        "allow path /api*, deny path /api/admin/*",
        "deny path /api/admin/*, allow path /api/*, deny path /api/admin/users",
        f"allow cidr 10.0.0.0/8, {OTHERS_DENIED}",
        "allow cidr 0.0.0.0/0, deny cidr ::/0",
    ],
)
def test_a_rule_that_does_what_it_says_is_not_doubted(rules):
    assert list_doubts(rules) == []


@pytest.mark.parametrize(
    ("path", "meant"),
    [
        ("/tax%20returns/*", "/tax*returns/*"),
        ("/b%C3%BCro%20*", "/b*ro*"),
        ("/share/../admin/*", "/admin/*"),
        ("/group%2Fproject/%61dmin", "/group/project/admin"),
        ("/100%25/*", "/100*/*"),
    ],
)
def test_a_denial_that_depends_on_the_version_gets_a_plain_path(path, meant):
    [doubt] = list_doubts(f"deny path {path}")

    assert says(doubt, "stop nobody", f"deny path {meant} instead")


@pytest.mark.parametrize(
    "rule",
    ["deny path /%C3%BC/*", "deny path /a/../*", "pass path /b%C3%BCro/*", "allow path /%2A"],
)
def test_no_wildcard_is_proposed_that_would_open_a_host_or_lock_everyone_out(rule):
    [doubt] = list_doubts(rule)

    assert says(doubt, rule, "without escapes")


@pytest.mark.parametrize(
    ("allow", "shadowed"),
    [
        ("allow path /api/*", "deny path /api/admin/*"),
        ("allow path /api/*", "pass path /api"),
        ("allow path /*/public/*", "deny path /a/b/public/*/keys"),
        ("allow path /*", OTHERS_DENIED),
        ("allow cidr 10.0.0.0/8", "deny ip 10.1.2.3"),
        ("allow cidr 0.0.0.0/0, allow cidr ::/0", "deny path /admin/*"),
        ("allow country ALL", "deny country AQ"),
        ("allow method PUT", "deny method PUT"),
    ],
)
def test_a_rule_that_an_earlier_allow_covers_is_doubted(allow, shadowed):
    [doubt] = list_doubts(f"{allow}, {shadowed}", has_login=False)

    assert says(doubt, f"no request gets to {shadowed}")
    assert list_doubts(f"{shadowed}, {allow}", has_login=False) == []


def test_an_ambiguous_path_shadows_no_rule():
    [doubt] = list_doubts("allow path /share/../*, deny path /admin/*")

    assert "/admin" not in doubt
