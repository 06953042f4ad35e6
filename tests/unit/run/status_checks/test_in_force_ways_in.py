"""Tests that a host with its login in place still has a gap if it has a further way in."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access, parse_rule
from pic.model.access_control.policy import make_declared_policy
from pic.model.problems import HostProblem, Risk
from pic.run.status_checks.in_force import ExpectedAccess, find_gaps
from tests.support.tenants import live

ANN, EVE = "ann@example.com", "eve@example.org"
DENIAL, EXCEPTION = parse_rule("deny path /admin/*"), parse_rule("allow path /hook")
ASKED = Access(roles=("Devs",), users=(ANN,), emails=(ANN,), rules=(DENIAL,))


def list_gaps(actual: Access, *, is_deployed: bool = False) -> list[HostProblem]:
    host = live("a.example.com", sso=True)
    host = replace(host, spec=replace(host.spec, access=actual))
    policy = make_declared_policy(ASKED, sso=True, blocked=False)
    return list(find_gaps(ExpectedAccess(policy, is_deployed=is_deployed), host))


@pytest.mark.parametrize("is_deployed", [False, True], ids=["annotated", "deployed"])
@pytest.mark.parametrize(
    "actual",
    [
        replace(ASKED, roles=("Devs", "Ops")),
        replace(ASKED, users=(ANN, EVE)),
        replace(ASKED, emails=(ANN, EVE)),
        replace(ASKED, rules=(DENIAL, EXCEPTION)),
        replace(ASKED, rules=()),
    ],
    ids=["role", "user", "email", "extra-allow", "missing-deny"],
)
def test_one_extra_way_in_is_a_gap(actual: Access, *, is_deployed: bool) -> None:
    gaps = list_gaps(actual, is_deployed=is_deployed)

    assert [gap.risk for gap in gaps] == [Risk.NOT_IN_FORCE]


@pytest.mark.parametrize("actual", [ASKED, replace(ASKED, roles=())], ids=["same", "fewer"])
def test_the_expected_visitors_are_no_gap(actual: Access) -> None:
    assert list_gaps(actual) == []
