"""Tests what needs an approval after Pangolin has refused a write."""

import json

import pytest

from tests.histories import dashboard, objects
from tests.support.rebuilding import new_lab

pytestmark = pytest.mark.slow

FAILED, HELD = 6, 8
PASSWORD = {"password_secret_ref": "door"}
OFFICE = {"rules": "allow cidr 10.0.0.0/8, deny cidr 0.0.0.0/0, deny cidr ::/0"}
COUNTRY = {"rules": "deny country AQ"}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings["readSecrets"] = True
        lab.site.put("Secret", "red", "door", objects.secret("red", "first"))
        yield lab


def deploy(lab, **annotations):
    lab.expose("a", **annotations)
    return lab.up()


def fail_to_deploy(lab, *flags, **annotations):
    lab.server.forbid("setResourcePassword", "createResourceRule")
    lab.expose("a", **annotations)
    assert lab.up(*flags).code == FAILED
    lab.server.allow(lab.server.key, "home")


def read_door(lab):
    [live] = dashboard.lives(lab.server.store, "a")
    return live.door


def list_rule_values(lab):
    return {value for *_, value in read_door(lab).rules}


@pytest.mark.parametrize(("added", "code"), [(set(), 0), ({"/admin/*"}, HELD)])
def test_only_a_denial_that_was_added_after_the_failure_is_held(lab, added, code):
    deploy(lab, **COUNTRY)
    lab.expose("a", rules="deny country BV")
    approval = json.loads(lab.pic("diff", "--output", "json").out)["held"][0]["digest"]
    fail_to_deploy(lab, "--acknowledge", approval, rules="deny country BV")
    fail_to_deploy(lab, rules="deny country BV")
    for path in added:
        dashboard.edit(lab.server, "a", "rule", f"deny path {path}")

    for _ in range(2):
        assert (lab.up().code, list_rule_values(lab)) == (code, {"BV", *added})


@pytest.mark.parametrize(
    ("before", "refused"),
    [({}, PASSWORD), ({}, OFFICE), (COUNTRY, {"rules": f"deny country AQ, {OFFICE['rules']}"})],
)
def test_the_block_ends_when_a_refused_protection_is_withdrawn(lab, before, refused):
    deploy(lab, **before)
    public = read_door(lab)
    for _ in range(2):
        fail_to_deploy(lab, **refused)
        assert read_door(lab).blocked

    assert (deploy(lab, **before).code, read_door(lab)) == (0, public)


def test_so_it_does_if_the_secret_was_late(lab):
    deploy(lab)
    public = read_door(lab)
    deploy(lab, password_secret_ref="late")  # noqa: S106 - the name of a Secret
    fail_to_deploy(lab, **PASSWORD)

    assert (deploy(lab).code, read_door(lab)) == (0, public)


def test_a_password_that_has_arrived_ends_the_block_and_is_a_login(lab):
    deploy(lab)
    fail_to_deploy(lab, **PASSWORD)

    assert (lab.up().code, read_door(lab).blocked) == (0, False)
    entries = lab.register
    assert (lab.up().code, lab.register) == (0, entries)
    assert (deploy(lab).code, bool(read_door(lab).password)) == (HELD, True)


def test_a_host_that_had_a_password_stays_shut_if_its_repair_is_refused(lab):
    deploy(lab)
    deploy(lab, **PASSWORD)
    dashboard.edit(lab.server, "a", "password", value=False)
    for _ in range(2):
        fail_to_deploy(lab, **PASSWORD)

    assert (deploy(lab).code, read_door(lab).blocked) == (HELD, True)


def test_a_password_that_may_be_the_refused_one_stays(lab):
    deploy(lab)
    fail_to_deploy(lab, **PASSWORD)
    dashboard.edit(lab.server, "a", "password", value=True)

    assert (deploy(lab).code, bool(read_door(lab).password)) == (HELD, True)


def test_the_block_of_an_administrator_stays(lab):
    deploy(lab)
    dashboard.edit(lab.server, "a", "blocked", value=True)
    fail_to_deploy(lab, **PASSWORD)

    assert (deploy(lab).code, read_door(lab).blocked) == (HELD, True)


def test_an_older_denial_is_not_withdrawn_with_the_allow_list(lab):
    deploy(lab, **COUNTRY)
    fail_to_deploy(lab, rules=f"deny country AQ, {OFFICE['rules']}")

    assert (deploy(lab).code, list_rule_values(lab)) == (HELD, {"AQ"})
