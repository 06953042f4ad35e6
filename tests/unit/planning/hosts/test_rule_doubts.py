"""Tests the advice on rules that do something else than they seem to."""

from unittest.mock import patch

import pytest

from pic.model.access_control import rule_proof
from pic.planning.hosts.rule_doubts import find_doubts
from pic.planning.sources.access_values import parse_rules
from tests.support.wording import says

OTHERS_DENIED = "deny cidr 0.0.0.0/0, deny cidr ::/0"


def describe_doubts(rules, *, has_login):
    return [doubt.message for doubt in find_doubts(rules, has_login=has_login)]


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
        ("/admin*", "/admin/* and deny path /admin*/*"),
        ("/admin/.*", "/admin/*"),
        ("/admin.*", "/admin/*"),
        ("/admin/(.*)", "/admin/*"),
        ("/admin/**", "/admin/*"),
        ("/api/v1(/.+)", "/api/v1/*"),
        ("/wp-*", "/wp-*/*"),
    ],
)
def test_a_denial_that_looks_like_a_prefix_gets_the_rule_to_add(path, meant):
    [doubt] = list_doubts(f"deny path {path}", has_login=False)

    assert says(doubt, f"adds deny path {meant}")
    assert list_doubts(f"deny path {path}, deny path {meant.replace(' and', ',')}") == []


@pytest.mark.parametrize("path", ["/admin*", "/admin/**", "/admin/.*"])
def test_a_pass_that_looks_like_a_folder_gets_the_rule_to_add(path):
    [doubt] = list_doubts(f"pass path {path}, allow path /*")

    assert says(doubt, "require the login", "adds pass path /admin/*")
    assert list_doubts("pass path /admin/*, allow path /*") == []


@pytest.mark.parametrize("exception", ["allow cidr 10.0.0.0/8", "pass cidr 10.0.0.0/8"])
@pytest.mark.parametrize(
    "ending", ["path /", "path /**", "path /.*", "ip 0.0.0.0", "cidr ::/128", "cidr 0.0.0.0/32"]
)
def test_a_denial_that_looks_like_everyone_else_gets_the_right_ending(exception, ending):
    [doubt] = list_doubts(f"{exception}, deny {ending}", has_login=False)

    assert says(doubt, f"deny {ending}", "deny cidr 0.0.0.0/0 and deny cidr ::/0")
    assert list_doubts(f"{exception}, deny {ending}, {OTHERS_DENIED}") == []


@pytest.mark.parametrize("exception", ["allow ip 198.51.100.4", "pass cidr 10.0.0.0/8"])
def test_an_ending_for_ipv4_alone_is_doubted(exception):
    [doubt] = list_doubts(f"{exception}, deny cidr 0.0.0.0/0")

    assert says(doubt, "only visitors with IPv4", "deny cidr ::/0")


@pytest.mark.parametrize("rule", ["deny path /#/admin", "allow path /app#hook"])
def test_a_path_with_a_fragment_is_doubted(rule):
    [doubt] = list_doubts(rule)

    assert says(doubt, rule, "matches no fragment", "%23")


@pytest.mark.parametrize(
    "rules",
    [
        "deny cidr 0.0.0.0/0",
        "allow cidr ::/0, deny cidr 0.0.0.0/0",
        "allow cidr 10.0.0.0/8, deny cidr ::/0, deny cidr 0.0.0.0/0",
        "allow cidr 10.0.0.0/8, deny cidr 0.0.0.0/0, deny country ALL",
        "allow cidr 10.0.0.0/8, deny country ALL, deny cidr 0.0.0.0/0",
        "deny path /",
        "allow cidr 10.0.0.0/8, deny path /admin/*",
        "allow path /.well-known/*, deny path /.*",
        "deny path /admin",
        "deny path /.*",
        "deny path /*.php",
        "deny path /admin*, deny path /admin*/*",
        "allow path /public*, allow cidr 10.0.0.0/8",
        "deny path /tax*returns/*, allow path /.well-known/*, deny path /a..b/...",
        "allow path /admin/health, deny path /admin/*",
        "allow path /api, deny path /api/admin/*",
        "allow path /api*, deny path /api/admin/*",
        "deny path /api/admin/*, allow path /api/*, deny path /api/admin/users",
        f"allow cidr 10.0.0.0/8, {OTHERS_DENIED}",
        "allow cidr 0.0.0.0/0, deny cidr ::/0",
        "- deny path /tiles/1,2/*\n- deny path /cart;v=1\n- deny method POST,PUT",
        "deny path /admin/*, allow path /*",
        "deny cidr 0.0.0.0/0, allow path /hook, allow ip 2001:db8::1",
        "deny cidr 10.1.0.0/16, allow cidr 10.0.0.0/8",
        "deny ip 2001:db8::, allow cidr 2001:db8::/32",
        "deny country ALL, allow cidr 10.0.0.0/8",
        "deny country-is-not NL, pass country NL",
        "- deny method POST\n- allow method POST,PUT",
        "allow path /api/*, allow path /api/v1, pass path /a/*, pass path /a/b",
        f"deny path /*, {OTHERS_DENIED}, deny country AQ",
        "allow path /hook/*, deny path /*, allow path /hook/github",
        "deny cidr 0.0.0.0/0, allow cidr ::/0, allow path /hook",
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
        ("allow path /*/public/*", "deny path /a/b/public/*/keys"),
        ("allow path /*", "deny cidr 10.0.0.0/8, deny cidr ::/0"),
        ("allow cidr 10.0.0.0/8", "deny ip 10.1.2.3"),
        ("allow cidr 0.0.0.0/0, allow cidr ::/0", "deny path /admin/*"),
        ("allow country ALL", "deny country AQ"),
    ],
)
def test_a_rule_that_an_earlier_allow_covers_is_doubted(allow, shadowed):
    [doubt] = list_doubts(f"{allow}, {shadowed}", has_login=False)

    assert says(doubt, f"no request gets to {shadowed}")
    assert list_doubts(f"{shadowed}, {allow}", has_login=False) == []


@pytest.mark.parametrize("has_login", [True, False])
@pytest.mark.parametrize(
    ("earlier", "shadowed"),
    [
        (OTHERS_DENIED, "allow cidr 192.0.2.0/24"),
        (OTHERS_DENIED, "allow ip 2001:db8::1"),
        (OTHERS_DENIED, "allow path /hook"),
        (OTHERS_DENIED, "pass country NL"),
        ("deny path /*", "allow ip 192.0.2.7"),
        ("deny path /admin/*", "pass path /admin/health"),
        ("deny country-is-not NL", "pass country DE"),
        ("deny country ALL", "pass region 150"),
        ("deny method POST,PUT", "allow method PUT"),
        ("pass path /api/*", "deny path /api/admin/*"),
        ("pass cidr 0.0.0.0/0, pass cidr ::/0", "deny path /admin/*"),
    ],
)
def test_a_rule_below_its_opposite_is_doubted(earlier, shadowed, has_login):
    above = parse_rules("\n".join(f"- {rule}" for rule in earlier.split(", ")))
    below = parse_rules(shadowed)

    [doubt] = describe_doubts((*above, *below), has_login=has_login)

    assert f"Move {shadowed} above" in doubt
    assert any(f"{rule} stands above" in doubt for rule in above)
    assert not list(describe_doubts((*below, *above), has_login=has_login))


@pytest.mark.parametrize(
    "rules",
    [
        "allow method PUT, deny method PUT",
        "deny ip 192.0.2.7, allow cidr 192.0.2.7/32",
        f"allow path /*, {OTHERS_DENIED}",
    ],
)
def test_of_opposite_rules_for_the_same_requests_one_has_to_go(rules):
    [doubt] = list_doubts(rules, has_login=False)

    assert says(doubt, "Remove")


@pytest.mark.parametrize(("first", "second"), [("allow", "pass"), ("pass", "allow")])
def test_pass_differs_from_allow_only_with_a_login(first, second):
    rules = f"{first} path /api/*, {second} path /api/hook"

    [doubt] = list_doubts(rules)

    assert says(doubt, f"Move {second} path /api/hook", f"{first} path /api/*")
    assert list_doubts(rules, has_login=False) == []


@pytest.mark.parametrize(
    ("rule", "meant"),
    [
        ("deny path /admin/*,/metrics", "deny path /admin/*, deny path /metrics"),
        ("allow path /a;/b,/c;", "allow path /a, allow path /b, allow path /c"),
        ("pass path /admin/*;", "pass path /admin/*"),
        ("deny path /*;,", "deny path /*"),
        ("deny path /admin*;", "deny path /admin*"),
        ("deny path '/admin/*';", "deny path /admin/*"),
        ("deny path '/a','/b'", "deny path /a, deny path /b"),
        ("deny path /a,/", "deny path /a"),
        ("deny path /tiles/1,2;/b", '["deny path /tiles/1,2", "deny path /b"]'),
    ],
)
def test_a_path_with_a_separator_gets_the_likely_rules(rule, meant):
    [doubt] = list_doubts(f"- {rule}")

    assert says(doubt, f"write {meant} instead")


@pytest.mark.parametrize("path", ["/*;/*", "/..;/*", "/..;/admin"])
def test_a_rule_against_path_parameters_is_not_split_into_one_for_every_path(path):
    [doubt] = list_doubts(f"- deny path {path}")

    assert says(doubt, path)
    assert doubt.count("deny path") == 1


def test_an_ambiguous_path_shadows_no_rule():
    [doubt] = list_doubts("allow path /share/../*, deny path /admin/*")

    assert "/admin" not in doubt


def count_comparisons(count):
    rules = ", ".join([*(f"pass path /p{number}x*" for number in range(count)), "allow path /*"])
    with patch.object(rule_proof, "includes", wraps=rule_proof.includes) as includes:
        assert len(list_doubts(rules)) == count
    return includes.call_count


def test_the_doubts_about_starred_rules_cost_no_more_than_the_square_of_their_number():
    assert count_comparisons(40) <= 2**2 * count_comparisons(20)
