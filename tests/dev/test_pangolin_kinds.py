"""Visitors of the simulated Pangolin meet its locks, links, ports and private resources."""

# ruff: noqa: S106 - these passwords guard nothing

import pytest

from dev.pangolin_api import V1_19, V1_22, Pangolin, Visitor
from tests.support.pangolin_api import HOST, Caller, Witness
from tests.support.pangolin_server import serve

BASIC = {"user": "anna", "password": "first", "extendedCompatibility": True}
PRIVATE = {"name": "in", "mode": "http", "scheme": "http", "domainId": "domain1"}
PRIVATE |= {"subdomain": "app", "destination": "app.shop", "destinationPort": 80}
PRIVATE |= {"siteIds": [1], "roleIds": [2], "userIds": [], "clientIds": []}


def locked(call, kind="password", body=None):
    number = call.create()
    call.target(number)
    call("POST", f"/resource/{number}/{kind}", body or {"password": "first"})
    call("POST", f"/resource/{number}", {"sso": False})
    return f"/resource/{number}"


def port(call, mode, number):
    _, row = call("PUT", "/org/home/resource", {"name": "db", "mode": mode, "proxyPort": number})
    call.target(row["resourceId"], method=None)
    return f"/resource/{row['resourceId']}"


@pytest.mark.parametrize(
    ("kind", "body", "right", "wrong"),
    [
        ("password", {"password": "first"}, Visitor(password="first"), Visitor(pincode="first")),
        ("pincode", {"pincode": "123456"}, Visitor(pincode="123456"), Visitor(pincode="654321")),
        ("header-auth", BASIC, Visitor(basic="anna:first"), Visitor(basic="bert:first")),
    ],
)
def test_a_credential_lets_in_who_knows_its_secret_until_it_is_removed(kind, body, right, wrong):
    with serve() as server:
        one = locked(Caller(server), kind, body)
        got = [server.reach(HOST, "/", visitor) for visitor in (right, wrong, None)]
        Caller(server)("POST", f"{one}/{kind}", dict.fromkeys(body))

        assert (got, server.reach(HOST)) == (["open", "login", "login"], "open")


@pytest.mark.parametrize(
    ("postgres", "flags", "history"),
    [
        (False, {"sso": False}, ["login", "open", "login"]),
        (False, {"blockAccess": True}, ["blocked"]),
        (False, {"sso": True}, ["login"]),
        (True, {"sso": False}, ["login"]),
    ],
)
def test_the_only_credential_is_absent_while_sqlite_replaces_it(postgres, flags, history):
    with Pangolin(postgres=postgres) as server:
        call = Caller(server)
        one = locked(call)
        witness = server.watch = Witness(closed={HOST: "/"})
        call("POST", one, flags)
        call("POST", f"{one}/password", {"password": "second"})

        assert [reach for _, reach in witness.history] == history
        assert server.reach(HOST, "/", Visitor(password="first")) != "open"


def test_a_share_link_passes_the_login_until_it_expires():
    with Pangolin() as server:
        call = Caller(server)
        one = locked(call)
        guest = Visitor(link=call("POST", f"{one}/access-token", {})[1]["accessToken"])
        before = server.reach(HOST, "/", guest)
        server.store.links[1]["expiresAt"] = 1

        assert (before, server.reach(HOST, "/", guest)) == ("open", "login")
        assert call("GET", f"{one}/access-tokens")[1]["accessTokens"] == []


def test_a_port_is_open_to_all_while_it_is_enabled():
    with serve() as server:
        call = Caller(server)
        one = port(call, "tcp", 15432)
        call("POST", f"{one}/password", {"password": "idle"})
        got = [server.reach(name) for name in ("tcp:15432", "udp:15432", "tcp:15433")]
        call("POST", one, {"enabled": False})

        assert (got, server.reach("tcp:15432")) == (["open", "nothing", "nothing"], "nothing")


def test_ports_can_be_forbidden():
    with Pangolin(raw=False) as server:
        body = {"name": "db", "mode": "tcp", "proxyPort": 15432}

        assert Caller(server)("PUT", "/org/home/resource", body) == (
            400,
            "Raw resources are not allowed",
        )


def test_a_sticky_tcp_port_keeps_new_hosts_out_until_it_is_taken_back():
    with Pangolin() as server:
        call = Caller(server)
        one = port(call, "tcp", 15432)
        call("POST", one, {"stickySession": True})
        locked(call)
        got = [server.reach(name) for name in ("tcp:15432", HOST)]
        call("POST", one, {"stickySession": False})

        assert (got, server.reach(HOST)) == (["open", "nothing"], "login")


def test_only_a_client_of_a_member_finds_a_private_resource():
    with serve() as server:
        Caller(server)("PUT", "/org/home/site-resource", PRIVATE)
        visitors = (Visitor(client=1, roles=(2,)), Visitor(client=1), Visitor(roles=(2,)), None)

        assert [server.reach(HOST, "/", it) for it in visitors] == ["open", *["nothing"] * 3]


@pytest.mark.parametrize(
    ("version", "licensed", "status"),
    [(V1_19, False, 403), (V1_19, True, 201), (V1_22, False, 201)],
)
def test_an_older_pangolin_wants_a_licence_for_a_private_host(version, licensed, status):
    with Pangolin(version=version, licensed=licensed) as server:
        assert Caller(server)("PUT", "/org/home/site-resource", PRIVATE)[0] == status


def test_a_site_has_its_name_and_its_nice_id_also_behind_the_relay():
    with serve() as server:
        server.store.site("home", "Far Away")
        _, listed = Caller(server)("GET", "/org/home/sites")

        assert sorted((it["siteId"], it["name"], it["niceId"]) for it in listed["sites"]) == [
            (1, "Home", "home"),
            (2, "Far Away", "far-away"),
        ]
