"""One case of each way in which a protection could get lost between annotations and dashboard."""

import pytest

from tests.support.narrowing import HOST, new_host
from tests.support.rebuilding import digest


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def test_the_default_login_returns_after_the_opt_out_and_a_dashboard_password(host):
    host.lab.settings |= {"defaultLogin": True}
    host.deploy(sso="false")
    host.edit_in_dashboard("password", value=True)
    host.deploy()
    assert host.admitted == {"dashboard-password"}

    host.edit_in_dashboard("password", value=False)

    assert (host.lab.up().code, host.door.sso) == (0, True)


def test_a_kept_host_that_still_opts_out_gets_no_default_login(host):
    host.lab.settings |= {"defaultLogin": True}
    host.deploy(sso="false")

    host.deploy(sso="false", tunnel_name="")

    assert host.admits("stranger")


def test_a_second_name_goes_online_with_a_login_and_cannot_shed_it(host):
    host.deploy()
    host.edit_in_dashboard("password", value=True)
    host.lab.expose("b", sso="true")
    assert host.lab.up().code == 0

    host.lab.expose("b", sso="false")
    host.lab.expose("d", sso="true", rules="allow path /share/../*")
    host.lab.up()

    assert [host.server.reach(f"{name}.example.com") for name in "bd"] == ["login", "nothing"]


def test_a_block_under_a_wrong_key_fails_the_schedule(host):
    host.apply(sso_roles="Ops")
    assert host.lab.up("--check-protection").code == 0

    host.apply(sso_roles="Ops", blocked="true")

    assert host.lab.up("--check-protection").code == 6


@pytest.mark.parametrize(("namespace", "fails"), [("red", True), ("blue", False)])
def test_a_login_on_a_further_route_fails_the_schedule_only_for_the_owner(host, namespace, fails):
    host.way = "controller"
    host.deploy()

    host.apply_sibling(namespace, "traefik", sso="true")

    assert (host.lab.up("--check-protection").code == 6) == fails


def test_the_approved_end_of_a_dashboard_login_is_deployed(host):
    host.deploy()
    host.edit_in_dashboard("sso", value=True)

    host.lab.up("--full", "--acknowledge", digest(host.lab.up(), HOST))

    assert host.admits("stranger")
