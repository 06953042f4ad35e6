"""Reads who gets in, also by what pic has not set."""

from dataclasses import replace

import pytest

from dev.pangolin_api import V1_22, Pangolin
from pic.model.access import Access, AccessRule
from pic.model.published import Entrance, Members
from pic.targets.pangolin_api.client import entrance
from pic.targets.pangolin_api.client.model import Rule
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import client_of, pangolin, wanted
from tests.support.pangolin_server import on_each_profile, serve

OPEN = Access(emails=(), rules=())


def read(client):
    reader = client.reader
    (row,) = reader.resources()
    return entrance.read(reader, row, Members(reader.roles(), reader.users()))


def everything(server, client):
    role, user = server.store.role("home", "Devs"), server.store.user("home", "ann@example.com")
    want = wanted(
        roles=frozenset([role]),
        users=frozenset([user]),
        emails=frozenset(["*@example.org"]),
        rules=(Rule(1, "DROP", "PATH", "/admin/*"),),
        block=True,
    )
    resource = client.create(want)
    Caller(server)("POST", f"/resource/{resource}/pincode", {"pincode": "123456"})
    Caller(server)("POST", f"/resource/{resource}/access-token", {})
    rules = (AccessRule("deny", "path", "/admin/*"),)
    access = Access(("Devs",), ("ann@example.com",), ("*@example.org",), rules)
    return Entrance(block=True, sso=True, access=access, locks=frozenset(["pincode"]), links=1)


@on_each_profile
def test_each_way_in_is_read(version):
    with pangolin(version) as (server, client):
        expected = everything(server, client)

        assert read(client) == expected


@pytest.mark.parametrize("others", [1, 1000])
def test_the_links_of_other_hosts_do_not_count(others):
    with serve() if others == 1 else Pangolin() as server:
        client = client_of(server)
        ids = [client.create(wanted(f"{word}.example.com")) for word in "ab"]
        for resource in [ids[0]] * others + [ids[1]] * 2:
            server.ask("POST", f"/resource/{resource}/access-token", {})

        found = [entrance.read(client.reader, row, None) for row in client.reader.resources()]

        assert [it.links for it in found] == [others, 2]


def test_lists_that_are_switched_off_are_not_asked_for():
    with pangolin() as (server, client):
        client.create(wanted(sso=False))
        server.forbid("listResourceRoles", "listResourceRules", "getResourceWhitelist")

        assert read(client) == Entrance(access=OPEN)


@pytest.mark.parametrize(
    ("action", "word", "part"),
    [
        ("listResourceRoles", "roles", "roles"),
        ("listResourceUsers", "users", "users"),
        ("getResourcePolicy", "users", "users"),
        ("getResourceWhitelist", "whitelist", "emails"),
        ("listResourceRules", "rules", "rules"),
    ],
)
def test_a_list_that_the_key_may_not_read_is_unread(action, word, part):
    with pangolin() as (server, client):
        whole = everything(server, client)
        server.forbid(action)

        found = read(client)

        assert (found.access, [*found.unread]) == (replace(whole.access, **{part: None}), [word])
        assert action in found.unread[word]


def test_a_key_that_only_lists_knows_login_and_locks():
    with pangolin() as (server, client):
        everything(server, client)
        server.forbid("getResource", "listAccessTokens")

        found = read(client)

        assert (found.sso, found.locks, found.access) == (True, {"pincode"}, Access())
        assert {*found.unread} == {"block", "roles", "users", "whitelist", "rules", "share links"}


def test_a_port_costs_no_request():
    with pangolin() as (server, client):
        client.create(replace(wanted(sso=False), host="tcp:15432"))
        (row,) = client.reader.resources()
        server.log.clear()

        assert (entrance.read(client.reader, row, None), server.log) == (Entrance(), [])


def test_under_a_shared_policy_its_lists_count_and_the_own_rules_come_first():
    with Pangolin(version=V1_22) as server:
        client, store = client_of(server), server.store
        resource = client.create(wanted(sso=False))
        policy = store.policy(sso=True, applyRules=True, emailWhitelistEnabled=True)
        policy.roles.append(store.role("home", "Ops"))
        policy.users.append(store.user("home", "bob@example.com"))
        policy.emails.append("eve@example.org")
        store.rule(policy, "DROP", "PATH", "/*")
        store.attach(resource, policy)
        own = {"action": "ACCEPT", "match": "PATH", "value": "/up", "priority": 9}
        Caller(server)("PUT", f"/resource/{resource}/rule", own)

        rules = (AccessRule("allow", "path", "/up"), AccessRule("deny", "path", "/*"))
        access = Access(("Ops",), ("bob@example.com",), ("eve@example.org",), rules)
        assert read(client) == Entrance(sso=True, access=access, policy=policy.number)

        server.forbid("getResourcePolicy")
        found = read(client)
        assert (found.policy, found.access) == (policy.number, Access())
        assert {*found.unread} == {"roles", "users", "whitelist", "rules"}
