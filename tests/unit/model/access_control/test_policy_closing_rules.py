"""Tests rules that end by denying the addresses of both IP versions."""

import pytest

from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.widening import find_widenings
from tests.support.policies import rules

OFFICE, PATHS = "allow cidr 203.0.113.0/24", "deny path /*"
IPV4, IPV6 = "deny cidr 0.0.0.0/0", "deny cidr ::/0"


@pytest.mark.parametrize(
    ("lines", "level"),
    [
        ((OFFICE, IPV4, IPV6), "rules-only"),
        ((IPV6, OFFICE, IPV4), "rules-only"),
        ((OFFICE, PATHS, IPV4, IPV6), "rules-only"),
        ((IPV4, IPV6, "allow path /*"), "rules-only"),
        ((OFFICE, IPV4), "public"),
        ((OFFICE, IPV6), "public"),
        ((IPV4, "allow path /*", IPV6), "public"),
        (("pass cidr ::/0", IPV4, IPV6), "public"),
        (("allow path /status", IPV4, IPV6), "public"),
    ],
)
def test_only_both_versions_together_close_a_list(lines, level):
    assert AccessPolicy(rules=rules(*lines)).level == level


@pytest.mark.parametrize("end", [(PATHS, IPV4, IPV6), (IPV4, IPV6, PATHS)])
def test_adding_them_opens_nothing_but_removing_them_does(end):
    without, closed = (AccessPolicy(rules=rules(OFFICE, *it)) for it in ((PATHS,), end))

    assert find_widenings(without, closed) == []
    assert [it.token for it in find_widenings(closed, without)] == [
        f"{IPV4} removed",
        f"{IPV6} removed",
    ]
