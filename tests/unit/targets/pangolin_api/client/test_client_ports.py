"""Publishes TCP and UDP ports, which have no login, no block and no rules."""

import json
from dataclasses import replace

import pytest

from dev.pangolin_api import Fault
from pic.core.errors import FailureClass
from pic.model.backends import HealthCheck
from pic.model.ports import Port
from pic.targets.pangolin_api.client import naming, parse
from pic.targets.pangolin_api.client.lag import ROUTES
from pic.targets.pangolin_api.client.model import PangolinRule, Wanted
from pic.targets.pangolin_api.client.targets import NOWHERE
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import OTHER, STACK, STACK_ID, TARGET, fails, pangolin
from tests.support.pangolin_server import on_each_profile
from tests.support.pass_through import passing

PORT, UDP = "tcp:15432", "udp:15353"


def port(host=PORT, **fields):
    nice = naming.format_nice_id(STACK, STACK_ID, host)
    return replace(
        Wanted(host, nice, domain_id="", subdomain=None, targets=(TARGET,), sso=False), **fields
    )


def by_hand(server, name="theirs", protocol="tcp"):
    body = {"name": name, "http": False, "protocol": protocol, "proxyPort": 15432}
    return Caller(server)("PUT", "/org/home/resource", body)[1]["resourceId"]


def bring(client, resource, want):
    client.update_resource(client.reader.fetch_live(resource, want), want)


def listed(client):
    return [
        (it.host, it.enabled, [t.ip for t in it.targets]) for it in client.reader.fetch_resources()
    ]


@on_each_profile
@pytest.mark.parametrize("host", [PORT, UDP])
def test_a_port_is_published_changed_and_then_left_alone(version, host):
    with pangolin(version) as (server, client):
        resource = client.create_resource(port(host))
        bring(client, resource, port(host, targets=(OTHER,)))
        server.log.clear()
        bring(client, resource, port(host, targets=(OTHER,)))

        assert (listed(client), server.writes) == ([(host, True, [OTHER.ip])], [])
        assert not client.reader.fetch_host_resources(host)[0].sso


@pytest.mark.parametrize("is_enabled", [True, False])
def test_a_udp_port_leads_nowhere_until_the_proxy_knows_it_and_is_deleted_then(is_enabled):
    with pangolin() as (_, client):
        resource, seen = client.create_resource(port(UDP, enabled=is_enabled)), []
        client.sleep = lambda seconds: seen.append((seconds, listed(client)))

        client.delete_resource(resource, Port.parse(UDP))

        assert (seen, listed(client)) == ([(ROUTES, [(UDP, True, [NOWHERE])])], [])


def test_a_udp_port_leads_nowhere_before_it_is_disabled():
    with pangolin() as (_, client):
        resource, seen = client.create_resource(port(UDP)), []
        client.sleep = lambda seconds: seen.append((seconds, listed(client)))

        bring(client, resource, port(UDP, enabled=False))

        assert seen[0] == (ROUTES, [(UDP, True, [NOWHERE])])
        assert listed(client) == [(UDP, False, [TARGET.ip])]


def test_nothing_of_http_is_sent_and_a_block_disables():
    target = replace(TARGET, health=HealthCheck(), path="/a", match="prefix")
    sticky = passing(sticky_session=True)
    want = port(pass_through=sticky, ssl=True, block=True, headers=("A: b",), targets=(target,))
    with pangolin() as (server, client):
        client.create_resource(want)

        bodies = [json.loads(it.body) for it in server.log if it.method != "GET"]
        assert {name for body in bodies for name, value in body.items() if value} <= {
            *("name", "mode", "proxyPort", "niceId", "siteId", "ip", "port", "enabled", "priority")
        }
        assert listed(client) == [(PORT, False, [TARGET.ip])]


@pytest.mark.parametrize(
    "fields",
    [
        {"sso": True},
        {"credentials": {"password": "a/b"}},
        {"rules": (PangolinRule(1, "DROP", "PATH", "/*"),)},
    ],
)
def test_a_port_that_should_be_protected_is_not_published(fields):
    with pangolin() as (server, client):
        with fails(FailureClass.INVALID):
            client.create_resource(port(**fields))

        assert server.writes == []


def test_what_a_killed_create_has_left_is_finished():
    with pangolin() as (server, client):
        left = by_hand(server, PORT)

        assert (client.create_resource(port()), listed(client)) == (
            left,
            [(PORT, True, [TARGET.ip])],
        )


@pytest.mark.parametrize("is_late", [False, True], ids=["listed", "after the list"])
def test_a_port_of_others_stays_theirs(is_late):
    with pangolin() as (server, client):
        if is_late:
            client.catalogue.may_have(PORT)
        by_hand(server)
        with fails(FailureClass.INVALID, "theirs"):
            client.create_resource(port())

        assert listed(client) == [(PORT, True, [])]


def test_the_same_number_of_the_other_protocol_is_another_port():
    with pangolin() as (server, client):
        other = by_hand(server, protocol="udp")

        assert client.create_resource(port()) != other


def test_a_port_that_was_moved_by_hand_comes_back():
    with pangolin() as (server, client):
        resource = client.create_resource(port())
        Caller(server)("POST", f"/resource/{resource}", {"proxyPort": 22})
        bring(client, resource, port())

        assert listed(client) == [(PORT, True, [TARGET.ip])]


def test_a_pangolin_without_ports_is_told_its_flag():
    with pangolin() as (server, client):
        refusal = {"message": "Validation error: Raw resources are not allowed"}
        server.inject(Fault("answer", method="PUT", status=400, body=refusal))
        with fails(FailureClass.INVALID, "flags.allow_raw_resources"):
            client.create_resource(port())


@pytest.mark.parametrize(
    ("row", "host"),
    [
        ({"mode": "udp", "proxyPort": 53}, "udp:53"),
        ({"http": False, "protocol": "tcp", "proxyPort": 22}, "tcp:22"),
        ({"http": True, "protocol": "tcp", "fullDomain": "a.example.com"}, "a.example.com"),
        ({"mode": "ssh", "proxyPort": 22, "fullDomain": "a.example.com"}, "a.example.com"),
    ],
)
def test_a_row_has_its_port_as_its_host(row, host):
    row = {"resourceId": 1, **row}

    assert (parse.parse_listed_resource(row).host, parse.parse_live_resource(row).host) == (
        host,
        host,
    )
