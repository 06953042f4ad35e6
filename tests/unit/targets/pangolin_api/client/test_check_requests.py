"""Tests by which names a health check calls its backend, and whether it follows redirects."""

from dataclasses import replace

import pytest

from pic.model.backends import CHECK_OFF, Backend, HealthCheck
from pic.model.pass_through import HOST_HEADER, TLS_SERVER_NAME, OptionValues
from tests.support.pangolin_client import pangolin, wanted
from tests.support.pangolin_server import on_each_profile

WEB = Backend("web.red.svc.cluster.local", 80, "https", site=1, health=HealthCheck(status=302))
PROBE = {"name": "X-Probe", "value": "1"}
FIELDS = ("hcHeaders", "hcTlsServerName", "hcFollowRedirects")
PLAIN = (None, None, None)


def named(name, *headers, follows=False):
    return [*headers, {"name": "Host", "value": name}], name, follows


def build_host(name, **changes):
    names = OptionValues({HOST_HEADER: name, TLS_SERVER_NAME: name})
    return wanted(targets=(replace(WEB, **changes),), pass_through=names)


class CheckedHost:
    """A deployed host whose names are one.lan, and whose check expects a redirect."""

    def __init__(self, server, client):
        self.client = client
        client.sleep = lambda _: server.report_health("healthy")
        self.number = client.create_resource(build_host("one.lan"))

    def fetch_backend(self):
        [backend] = self.client.reader.fetch_live(self.number).targets
        return backend

    def fetch_request(self):
        return tuple(map(self.fetch_backend().fields.get, FIELDS))

    def edit_by_hand(self, *request):
        reader, backend = self.client.reader, self.fetch_backend()
        body = {key: backend.fields[key] for key in reader.dialect.backend & backend.fields.keys()}
        body.update(zip(FIELDS, request, strict=True))
        reader.send_request("POST", f"/target/{backend.id}", "updateTarget", body)

    def deploy(self, name="one.lan", **changes):
        host = build_host(name, **changes)
        self.client.update_resource(self.client.reader.fetch_live(self.number, host), host)
        return self.fetch_request()


@pytest.fixture
def host():
    with pangolin() as (server, client):
        yield CheckedHost(server, client)


@on_each_profile
def test_a_check_follows_the_names_and_the_status_of_its_host(version):
    with pangolin(version) as (server, client):
        host = CheckedHost(server, client)

        assert host.fetch_request() == named("one.lan")
        assert host.deploy("two.lan") == named("two.lan")
        assert host.deploy("") == (None, None, False)
        assert host.deploy("", health=HealthCheck(status=0)) == PLAIN


@pytest.mark.parametrize("port", [80, 81])
def test_a_check_that_expects_another_status_follows_redirects_again(host, port):
    assert host.deploy(port=port, health=HealthCheck(status=401)) == named("one.lan", follows=None)


def test_a_tcp_check_has_no_names(host):
    assert host.deploy(health=HealthCheck(mode="tcp", status=0)) == PLAIN


def test_names_that_end_with_their_check_are_taken_away(host):
    assert host.deploy("", health=CHECK_OFF)[:2] == (None, None)


def test_a_check_that_pic_does_not_manage_gets_no_names(host):
    host.edit_by_hand(*PLAIN)

    assert host.deploy("two.lan", health=None) == PLAIN


BACKEND_CHANGES = [
    {},
    {"priority": 7},
    {"port": 81},
    {"path": "/docs", "match": "prefix"},
    {"ip": "new.red.svc.cluster.local"},
]


@pytest.mark.parametrize("change", BACKEND_CHANGES, ids=str)
def test_the_check_of_an_earlier_release_gains_nothing_from_other_changes(host, change):
    host.edit_by_hand(*PLAIN)

    assert host.deploy(**change) == PLAIN


@pytest.mark.parametrize(("name", "path"), [("two.lan", "/"), ("one.lan", "/up")])
def test_the_check_of_an_earlier_release_gains_all_with_its_own_change(host, name, path):
    host.edit_by_hand(*PLAIN)

    assert host.deploy(name, health=HealthCheck(path, status=302)) == named(name)


@pytest.mark.parametrize("change", BACKEND_CHANGES, ids=str)
def test_a_header_from_the_dashboard_stays(host, change):
    host.edit_by_hand(*named("one.lan", PROBE))

    assert host.deploy("two.lan", **change) == named("two.lan", PROBE)
    assert host.deploy("") == ([PROBE], None, False)


@pytest.mark.parametrize("name", ["two.lan", ""])
def test_other_names_from_the_dashboard_stay(host, name):
    own = [{"name": "host", "value": "status.lan"}], "status.lan", False
    host.edit_by_hand(*own)

    assert host.deploy(name, port=81) == own


@pytest.mark.parametrize("address", ["web.blue.svc.cluster.local", "nas.lan"])
def test_a_header_from_the_dashboard_does_not_reach_a_stranger(host, address):
    host.edit_by_hand(*named("one.lan", PROBE))

    assert host.deploy(ip=address) == named("one.lan")
