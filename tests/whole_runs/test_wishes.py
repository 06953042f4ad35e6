"""One case of each way in which a protection could get lost between annotations and dashboard."""

import pytest

from dev.pangolin_api import Pangolin
from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.provider.provider import PangolinProvider
from pic.targets.pangolin_api.provider.resource import ENDS_BARRIER
from tests.support.narrowing import HOST, new_host
from tests.support.pangolin_client import client_of, wanted
from tests.support.provider import talk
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

    host.deploy(sso="false", health_check_interval="1m")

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


def test_the_approved_end_of_a_dashboard_login_is_declared_as_seen(host):
    host.deploy()
    host.edit_in_dashboard("sso", value=True)

    host.lab.up("--full", "--acknowledge", digest(host.lab.up(), HOST))

    marked = [entry for entry in host.site.states["prod"] if entry["inputs"].get(ENDS_BARRIER)]
    assert [entry["inputs"]["host"] for entry in marked] == [HOST]
    assert host.admits("stranger")


def test_a_login_that_the_refresh_finds_goes_only_if_the_plan_has_seen_it():
    declared = inputs.encode(wanted(sso=False))

    async def refresh_and_compare(calls):
        await calls.configure({"url": server.url, "org": "home"})
        stored = (await calls.create(declared))["properties"]
        server.ask("POST", "/resource/1", {"sso": True})
        refreshed = (await calls.read("1", stored, declared))["properties"]
        unseen = await calls.diff("1", refreshed, declared)
        seen = await calls.diff("1", refreshed, {**declared, ENDS_BARRIER: True})
        return unseen["changes"], seen["changes"]

    with Pangolin() as server:
        provider = PangolinProvider(lambda _: client_of(server))
        urn = f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{declared['host']}"

        assert talk(provider, urn, refresh_and_compare) == ("DIFF_NONE", "DIFF_SOME")
