"""Compares plans with the answers of a real Traefik. `make test-traefik` tries more set-ups."""

from dataclasses import replace

import pytest

from dev.setup import programs
from tests.support.installed import required
from tests.traefik import failures, setups
from tests.traefik.checks import Check, Result, judge
from tests.traefik.setups import HOSTS, HTTP_ROUTE, INGRESS, INGRESS_ROUTE, Route, Setup
from tests.traefik.stage import new_stage

pytestmark = pytest.mark.xdist_group("traefik")

SEED, SETUPS = 1, 26
SITE = Route(0, INGRESS, "red", HOSTS[0], "traefik", enabled="true")
ADMIN = Route(1, INGRESS, "red", HOSTS[0], "traefik", path="/admin", middleware="lan")
LISTS = {
    "second class": (SITE, replace(ADMIN, parent="internal")),
    "class of nginx": (SITE, replace(ADMIN, parent="nginx", middleware="", nginx="whitelist")),
    "Service": (SITE, replace(ADMIN, place="service")),
    "IngressRoute": (
        SITE,
        replace(ADMIN, kind=INGRESS_ROUTE, match="Host(`{host}`) && PathPrefix(`{path}`)"),
    ),
    "second Gateway": (
        replace(SITE, kind=HTTP_ROUTE, parent="public"),
        replace(ADMIN, kind=HTTP_ROUTE, parent="internal"),
    ),
    "rules that miss /admin.php": (replace(SITE, protection="deny-folder"), ADMIN),
}


@pytest.fixture(scope="module")
def stage():
    with new_stage(required(programs.traefik)) as stage:
        yield stage


@pytest.mark.weekly
def test_random_setups_break_no_check(stage):
    total = Result()
    for number in range(SETUPS):
        setup = setups.draw(SEED, number)
        if number >= 16:
            # Any other route at a host gives a warning, and one check needs hosts without any.
            setup = replace(setup, routes=setup.routes[: len(HOSTS)])
        result, _ = judge(stage, setup)
        assert not result.violations, failures.as_yaml(stage, setup)
        total.add(result)

    # A pic that refused every host would break no check either.
    assert total.hosts["exposed"] >= total.hosts.total() / 5, total.hosts
    assert all(total.applied[check] >= 4 for check in Check), total.applied


@pytest.mark.weekly
@pytest.mark.parametrize("case", LISTS)
def test_a_list_that_traefik_applies_refuses_the_host(stage, case):
    setup = Setup(LISTS[case], ways=("controllers", "gateways"), serves_nginx=True)

    result, plan = judge(stage, setup)

    assert result.applied[Check.CLOSED] == 1
    assert not plan.resources
    assert "AllowListBypassed" in {notice.reason for notice in plan.notices}
