"""Tests over many runs that a name which Pangolin has lost affects only its own list."""

import json

import pytest

from tests.histories import dashboard, objects
from tests.histories.pangolin import ANN, BOB, DEVS, OPS
from tests.support.rebuilding import digest, host, new_lab

pytestmark = pytest.mark.slow

TEAM = {"sso-roles": "Devs, Ops", "sso-users": "ann@example.com, bob@example.com"}


@pytest.fixture
def lab():
    with new_lab() as lab:
        assert deploy(lab, TEAM).code == 0
        yield lab


def deploy(lab, annotations, port=80):
    lab.site.put("Ingress", "red", "a", objects.ingress("a", annotations, port, "pangolin"))
    return lab.up()


def read_live(lab):
    [live] = dashboard.lives(lab.server.store, "a")
    return live


def list_members(lab):
    door = read_live(lab).door
    return door.roles | door.users


def rename_role(lab):
    dashboard.rename_role(lab.server)


def change_address(lab):
    lab.server.store.users[ANN].update(email="anne@example.com", username="anne@example.com")


def remove_user(lab):
    lab.server.remove_user(ANN)


@pytest.mark.parametrize(
    ("lose_name", "gone"), [(rename_role, set()), (change_address, set()), (remove_user, {ANN})]
)
def test_the_rest_is_deployed_and_later_runs_change_nothing(lab, lose_name, gone):
    lose_name(lab)

    assert deploy(lab, TEAM | {"rules": "deny path /admin/*"}, port=81).code == 0

    live, entries = read_live(lab), lab.register
    assert ([port for *_, port in live.targets], len(live.door.rules)) == ([81], 1)
    assert list_members(lab) == {DEVS, OPS, ANN, BOB} - gone
    assert {user for user, _ in lab.server.store.user_resources} == {ANN, BOB} - gone
    assert json.loads(lab.pic("diff", "--output", "json").out)["updated"] == []
    for flags in ((), ("--full",)):
        assert (lab.up(*flags).code, read_live(lab), lab.register) == (0, live, entries)
    lab.site.lose_state("prod")
    assert (lab.up().code, read_live(lab), lab.pic("status").code) == (0, live, 0)


def test_a_deleted_line_still_empties_its_list(lab):
    rename_role(lab)
    lab.up()

    run = deploy(lab, {"sso-users": TEAM["sso-users"]})

    assert (run.code, list_members(lab)) == (0, {ANN, BOB})


def test_corrected_names_need_no_approval_and_may_vanish_again(lab):
    rename_role(lab)
    change_address(lab)
    lab.up()
    corrected = {"sso-roles": "Devs, Operations", "sso-users": "anne@example.com, bob@example.com"}

    assert deploy(lab, corrected).code == 0
    rename_role(lab)

    assert (lab.up().code, list_members(lab)) == (0, {DEVS, OPS, ANN, BOB})


@pytest.mark.parametrize("held", [TEAM | {"rules": "allow path /api/*"}, {}], ids=["rule", "login"])
def test_a_hold_keeps_the_list_and_its_digest(lab, held):
    rename_role(lab)

    assert digest(deploy(lab, held), host("a")) == digest(lab.up(), host("a"))

    assert (deploy(lab, TEAM).code, list_members(lab)) == (0, {DEVS, OPS, ANN, BOB})


@pytest.mark.parametrize(
    ("runs_between", "roles"), [(1, {DEVS, OPS}), (0, {DEVS})], ids=["learnt", "unproven"]
)
def test_a_resource_that_was_deleted_in_the_dashboard_comes_back(lab, runs_between, roles):
    rename_role(lab)
    for _ in range(runs_between):
        lab.up()
    remove_user(lab)
    dashboard.remove(lab.server, "a")

    for _ in range(2):
        assert (lab.up().code, list_members(lab)) == (0 if runs_between else 6, {*roles, BOB})


def test_a_role_from_the_dashboard_does_not_become_part_of_the_list(lab):
    deploy(lab, {"sso-roles": "Ops"})
    dashboard.edit(lab.server, "a", "roles", ("Devs", "Ops"))
    rename_role(lab)

    assert (lab.up().code, list_members(lab)) == (0, {OPS})


def test_a_renamed_role_is_no_edit_of_a_kept_hosts_backends(lab):
    rename_role(lab)

    deploy(lab, TEAM | {"tunnel-name": ""})

    assert (lab.pic("status").code, list_members(lab)) == (0, {DEVS, OPS, ANN, BOB})


def test_a_new_host_does_not_get_the_role_that_had_that_name(lab):
    rename_role(lab)
    lab.expose("b", sso_roles="Devs, Ops")

    lab.up()

    [live] = dashboard.lives(lab.server.store, "b")
    assert (live.door.sso, live.door.roles) == (True, {DEVS})
