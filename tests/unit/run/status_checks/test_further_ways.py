"""A further way in that is missing raises no alarm, and hides none."""

import pytest

from tests.support.narrowing import PASSWORD, TEAM, new_host

ROLE = {"sso_roles": "Ops"}
LATE = {"password_secret_ref": "late"}
WHITELIST = {"whitelist_emails": "eve@example.org"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def list_alarms(host):
    return host.check_status()[1]


def test_a_late_password_is_a_missing_protection_only_in_place_of_sso(host):
    host.deploy(**ROLE)

    host.apply(**ROLE, **LATE)
    assert host.check_status() == (6, set())

    host.apply(**LATE)
    assert list_alarms(host) == {"not-in-force"}


@slow
@pytest.mark.parametrize("way", ["own", "gateway"])
@pytest.mark.parametrize(
    ("login", "further"),
    [
        (ROLE, {"basic_auth_secret_ref": "late"}),
        (ROLE, {"password_secret_ref": ""}),
        (ROLE, {"password_secretref": "door"}),
        (ROLE, {"sso_users": ""}),
        (ROLE, {"sso_user": "ann@example.com"}),
        (ROLE, {"whitelist_emails": "eve"}),
        (ROLE, {"rules": "allow /hook/*"}),
        (ROLE | {"visibility": "private"}, LATE),
        (PASSWORD, {"pincode_secret_ref": "late"}),
        (PASSWORD, {"sso_roles": ""}),
        (WHITELIST, LATE),
    ],
    ids=str,
)
def test_a_further_way_in_that_is_missing_passes_the_job(host, way, login, further):
    host.way = "own" if "visibility" in login else way
    host.deploy(**login)
    admitted = host.admitted
    host.apply(**login, **further)

    assert (host.lab.up("--check-protection").code, host.admitted) == (0, admitted)
    assert not list_alarms(host)


@slow
@pytest.mark.parametrize(
    ("old", "new"),
    [
        (TEAM, TEAM | {"sso_users": ""}),
        (TEAM, ROLE | LATE),
        (ROLE, {"sso_users": ""}),
        (ROLE, {"whitelist_emails": ""}),
        (ROLE | PASSWORD, ROLE | LATE),
        (ROLE | WHITELIST, ROLE | {"whitelist_emails": "eve"}),
        (PASSWORD, {"sso_roles": ""}),
        (ROLE, ROLE | LATE | {"rules": "deny /admin/*"}),
        (ROLE, ROLE | LATE | {"rules": "deny path /admin/*"}),
        (ROLE, ROLE | {"rules": "allow path /hook/* deny path /admin/*"}),
        (ROLE, ROLE | {"rules": "allow path /hook/*, dney path /admin/*"}),
        (ROLE, ROLE | LATE | {"blocked": "true"}),
        (ROLE, ROLE | LATE | {"visibility": "privat"}),
        (ROLE, ROLE | LATE | {"visibility": "private"}),
        ({}, ROLE | LATE),
    ],
    ids=str,
)
def test_a_visitor_who_may_be_unwanted_still_raises_an_alarm(host, old, new):
    host.deploy(**old)
    host.apply(**new)

    assert list_alarms(host)


@slow
@pytest.mark.parametrize("other", [LATE, {"password_secret_ref": ""}, {"sso_users": ""}], ids=str)
def test_the_login_of_one_ingress_does_not_stand_in_for_that_of_another(host, other):
    host.deploy(**ROLE)
    host.apply_sibling(**other)

    assert list_alarms(host)


@slow
@pytest.mark.parametrize("edit", [("password", True), ("rule", "allow path /*")])
def test_a_way_in_from_the_dashboard_is_not_taken_for_the_missing_one(host, edit):
    host.deploy(**ROLE)
    host.deploy(**ROLE, **LATE)
    host.edit_in_dashboard(*edit)

    assert list_alarms(host)


@pytest.mark.parametrize(
    ("login", "other"),
    [
        ({"sso": "true"}, {"sso_roles": ""}),
        pytest.param({"sso": "true"}, {"sso": "ture"}, marks=slow),
    ],
    ids=str,
)
def test_the_rule_of_one_ingress_must_not_skip_the_unclear_login_of_another(host, login, other):
    exception = {"rules": "allow path /admin/*"}
    host.deploy(**login, **exception)

    host.apply_sibling(**other)
    assert list_alarms(host) == {"not-in-force"}

    host.apply_sibling(**other, **exception)
    assert not list_alarms(host)
