"""Tests that a login which a rule lets visitors skip is not called a plain login."""

import pytest

from pic.model.access_control.access import Access, parse_rule
from pic.model.spec import HttpConfig, Spec


@pytest.mark.parametrize(
    ("lines", "word"),
    [
        (("allow country US", "deny country ALL"), "login-or-rule"),
        (("pass country US", "deny country ALL"), "login"),
        (("allow country US", "deny cidr 0.0.0.0/0", "deny cidr ::/0"), "public"),
        (("allow country US", "pass country DE", "deny path /*"), "login-or-rule"),
        (("allow ip 10.0.0.1", "deny path /*"), "login-or-rule"),
        (("allow cidr 0.0.0.0/0",), "public"),
    ],
)
def test_a_rule_that_allows_comes_before_the_login(lines, word):
    spec = Spec(http=HttpConfig(sso=True), access=Access(rules=tuple(map(parse_rule, lines))))

    assert spec.policy.level == word
