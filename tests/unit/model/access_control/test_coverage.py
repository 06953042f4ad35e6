"""Tests for which rules it matters to strangers whether a host has its login."""

import pytest

from pic.model.access_control.access import parse_rule
from pic.model.access_control.coverage import Coverage, measure_coverage, misses_login
from pic.model.access_control.policy import AccessPolicy

OTHERS_DENIED = "deny cidr 0.0.0.0/0, deny cidr ::/0"


def make_policy(rules, *, sso):
    return AccessPolicy(rules=tuple(map(parse_rule, rules.split(", "))), sso=sso)


@pytest.mark.parametrize(
    ("rules", "with_login"),
    [
        ("allow path /webhook/*", Coverage.WHOLE),
        (f"pass country NL, {OTHERS_DENIED}", Coverage.WHOLE),
        ("pass path /admin/*, allow path /*", Coverage.PARTIAL),
        ("pass country CN, allow country ALL", Coverage.PARTIAL),
        ("pass cidr 0.0.0.0/1, allow path /*", Coverage.PARTIAL),
        ("allow method GET", Coverage.PARTIAL),
        ("allow country-is-not DE", Coverage.PARTIAL),
        ("allow cidr 0.0.0.0/0", Coverage.PARTIAL),
        ("allow cidr 0.0.0.0/0, allow cidr ::/0", Coverage.NONE),
        ("allow asn ALL", Coverage.NONE),
        ("allow path /*, pass path /admin/*", Coverage.NONE),
        ("deny path /admin/*, pass path /admin/users, allow path /*", Coverage.NONE),
        ("pass cidr 10.0.0.0/8, allow path /*", Coverage.NONE),
        (f"allow country NL, {OTHERS_DENIED}", Coverage.NONE),
    ],
)
def test_a_login_is_missed_if_a_stranger_would_meet_it(rules, with_login):
    assert measure_coverage(make_policy(rules, sso=True)) is with_login
    assert misses_login(make_policy(rules, sso=False)) == (with_login is not Coverage.NONE)
    assert not misses_login(make_policy(rules, sso=True))


@pytest.mark.parametrize("action", ["allow", "pass"])
def test_an_address_list_needs_no_login(action):
    assert not misses_login(make_policy(f"{action} cidr 10.0.0.0/8, {OTHERS_DENIED}", sso=False))
