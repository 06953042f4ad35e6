"""The status fails exactly if a visitor gets in whom the owner's annotations refuse."""

import pytest

from pic.run.status_checks.written import WrittenAccessReader
from tests.histories import dashboard
from tests.histories.pangolin import ANN
from tests.support.deployed import make_context, make_live, wanted
from tests.support.memories import entry
from tests.support.narrowing import HOST, NO_REMOVALS, PASSWORD, TEAM, UNRELATED_MISTAKE, new_host
from tests.support.rebuilding import digest

SSO = {"sso": "true"}
DENY = {"rules": "deny path /admin/*"}
FAILS = (6, {"not-in-force"})
PASSES = (0, set())


@pytest.fixture
def host():
    with new_host() as edited:
        yield edited


def keep_for_a_mistake(host):
    host.extra |= UNRELATED_MISTAKE


def hold_the_removal(host):
    host.lab.settings |= NO_REMOVALS
    host.spec["ingressClassName"] = "pangolim"


def refuse_the_run(host):
    host.lab.settings["ingressClasses"] = ["pangolim"]


def delete_the_ingress(host):
    host.lab.settings |= NO_REMOVALS
    host.site.delete("Ingress", "red", "a")


def delete_the_annotations(host):
    host.apply()


STATES = [keep_for_a_mistake, hold_the_removal, refuse_the_run]
WAITING_EDITS = {
    "another method": (PASSWORD, {"sso_roles": "Ops"}, "password"),
    "an unreadable deny": (TEAM, TEAM | {"rules": "deny pth /admin/*"}, "ann/admin/x"),
}


@pytest.mark.parametrize("enter_state", STATES)
@pytest.mark.parametrize("edit", WAITING_EDITS)
def test_an_edit_that_waits_is_not_in_force(host, enter_state, edit):
    before, after, visitor = WAITING_EDITS[edit]
    host.deploy(**before)
    enter_state(host)

    host.deploy(**after)

    assert host.admits(visitor)
    assert host.check_status() == FAILS


@pytest.mark.parametrize("enter_state", STATES)
def test_a_lone_deny_is_missing_until_it_is_deployed(host, enter_state):
    host.deploy()
    enter_state(host)

    host.apply(**DENY)
    assert host.check_status() == FAILS

    host.lab.up()
    assert not host.admits("stranger/admin/x")
    assert not host.check_status()[1]


DASHBOARD_EDITS = {
    "no sso": (SSO, "sso", False, "stranger"),
    "no password": (PASSWORD, "password", False, "stranger"),
    "sso beside a password": (PASSWORD, "sso", True, None),
    "an allow rule": (SSO, "rule", "allow path /api/*", "stranger/api/x"),
    "an allow rule among pic's": (SSO | DENY, "rule", "allow path /api/*", "stranger/api/x"),
    "no rules": (SSO | DENY, "applyRules", False, None),
    "a further role": ({"sso_roles": "Ops"}, "roles", ("Devs", "Ops"), "dev"),
}


@pytest.mark.slow
@pytest.mark.parametrize("enter_state", [delete_the_ingress, delete_the_annotations])
@pytest.mark.parametrize("edit", DASHBOARD_EDITS)
def test_the_deployed_access_counts_while_nothing_else_is_written(host, enter_state, edit):
    annotations, part, value, _ = DASHBOARD_EDITS[edit]
    host.deploy(**annotations)
    enter_state(host)
    host.lab.up()
    assert host.check_status() == PASSES

    host.edit_in_dashboard(part, value)

    assert host.check_status() == FAILS


@pytest.mark.slow
@pytest.mark.parametrize("enter_state", [delete_the_ingress, delete_the_annotations])
@pytest.mark.parametrize("edit", DASHBOARD_EDITS)
def test_an_edit_does_not_become_the_deployed_access_during_a_hold(host, enter_state, edit):
    annotations, part, value, visitor = DASHBOARD_EDITS[edit]
    host.deploy(**annotations)
    enter_state(host)
    host.lab.up()
    deployed = host.door
    host.edit_in_dashboard(part, value)

    host.lab.up()

    is_open = host.admits(visitor) if visitor else host.door != deployed and not host.door.blocked
    assert bool(host.check_status()[1]) == is_open


def test_a_role_from_the_dashboard_goes_while_the_loss_of_the_login_is_held(host):
    host.deploy(sso_roles="Ops")
    held = digest(host.deploy(), HOST)
    host.edit_in_dashboard("roles", ("Devs", "Ops"))

    assert digest(host.lab.up(), HOST) == held
    assert host.admitted == {"ops"}


@pytest.mark.slow
@pytest.mark.parametrize("login", [SSO, {"sso_roles": "Ops"}])
def test_the_access_of_a_deleted_gateway_counts_as_written(host, login):
    host.way = "gateway"
    host.annotate_gateways(**login, rules="allow path /api/*")
    host.deploy(**DENY)
    host.delete_gateways()
    host.lab.up()
    assert not host.check_status()[1]

    host.edit_in_dashboard("rule", "allow path /*")

    assert host.check_status() == FAILS


def test_the_default_login_counts_as_written(host):
    host.lab.settings["defaultLogin"] = True
    host.deploy()
    keep_for_a_mistake(host)
    host.deploy()
    assert host.check_status() == PASSES

    host.edit_in_dashboard("sso", value=False)

    assert host.check_status() == FAILS


def test_the_default_login_does_not_count_for_an_older_public_host(host):
    host.deploy()

    host.lab.settings["defaultLogin"] = True

    assert host.check_status() == PASSES


def remove_ann(host):
    host.server.remove_user(ANN)


def rename_role(host):
    dashboard.rename_role(host.server)


def add_share_link(host):
    host.edit_in_dashboard("link", value=True)


@pytest.mark.parametrize("enter_state", [None, keep_for_a_mistake, hold_the_removal])
@pytest.mark.parametrize("happen", [remove_ann, rename_role, add_share_link])
@pytest.mark.slow
def test_a_change_in_pangolin_that_defeats_no_annotation_is_no_error(host, enter_state, happen):
    host.deploy(**TEAM)
    if enter_state:
        enter_state(host)
        host.deploy(**TEAM)

    happen(host)
    assert host.read_status()[1]["state"] != "error"

    host.lab.up()
    assert host.read_status()[1]["state"] != "error"


def test_a_host_without_a_source_has_to_meet_only_its_deployed_access():
    live, remembered = make_live(wanted(HOST)), entry(HOST, sso=True)
    reader = WrittenAccessReader(make_context((live,), ()))

    [expected] = reader.list_expectations(live, remembered, None)

    assert (expected.is_deployed, expected.policy) == (True, remembered.declared)
