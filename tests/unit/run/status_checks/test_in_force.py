"""A list of members that pic may not read is unverified, and never counts as empty."""

import pytest

from dev.pangolin_api.store import ACTIONS
from tests.support.narrowing import new_host
from tests.unit.run.status_checks.test_uncontrolled import refuse_take_over
from tests.unit.run.status_checks.test_written import delete_the_ingress, keep_for_a_mistake

# The annotation, the list in Pangolin, and the visitor whom only that list admits.
LISTS = {
    "roles": ({"sso_roles": "Ops"}, ("Devs", "Ops"), "dev"),
    "users": ({"sso_users": "bob@example.com"}, ("ann@example.com", "bob@example.com"), "ann"),
    "whitelist": ({"whitelist_emails": "joe@example.org"}, ("eve@example.org",), "eve"),
}
UNREADABLE = [
    ("roles", {"listResourceRoles", "getResourcePolicy"}),
    ("roles", {"listRoles"}),
    ("users", {"listUsers"}),
    ("whitelist", {"getResourceWhitelist", "getResourcePolicy"}),
]


@pytest.fixture
def host():
    with new_host() as edited:
        edited.lab.up()
        yield edited


def check_status_without(host, actions):
    host.server.allow(host.server.key, "home", set(ACTIONS) - actions)
    return host.check_status()


@pytest.mark.parametrize(("part", "actions"), UNREADABLE)
@pytest.mark.parametrize("enter_state", [refuse_take_over, keep_for_a_mistake, delete_the_ingress])
@pytest.mark.slow
def test_an_unread_list_fails_the_status(host, enter_state, part, actions):
    annotations, members, intruder = LISTS[part]
    if enter_state is refuse_take_over:
        refuse_take_over(host, {"sso": part != "whitelist"})
    host.deploy(**annotations)
    if enter_state is keep_for_a_mistake:
        keep_for_a_mistake(host)
        host.apply(**annotations)
    if enter_state is delete_the_ingress:
        delete_the_ingress(host)
    host.lab.up()
    host.edit_in_dashboard(part, members)

    code, risks = check_status_without(host, actions)

    assert host.admits(intruder)
    assert code in (5, 6)
    assert "unverified" in risks


def test_an_unread_list_without_an_annotation_fails_nothing(host):
    host.deploy(sso="true")
    host.edit_in_dashboard("roles", ("Devs",))

    assert check_status_without(host, {"listResourceRoles", "getResourcePolicy"}) == (0, set())
