"""Reads who gets in, also by what pic has not set."""

from dataclasses import replace

import pytest

from dev.pangolin_api import V1_22, Pangolin
from pic.model.access import AccessRule
from pic.model.policy import NOT_READ, OPEN, AccessPolicy, Part
from pic.model.published import Members
from pic.targets.pangolin_api.client import policies
from pic.targets.pangolin_api.client.model import Rule
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import client_of, pangolin, wanted
from tests.support.pangolin_server import on_each_profile, serve


def read(client, parts=policies.EVERYTHING):
    reader = client.reader
    (row,) = reader.resources()
    return policies.read(reader, row, Members(reader.roles(), reader.users()), parts)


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
    lists = {"roles": ("Devs",), "users": ("ann@example.com",), "emails": ("*@example.org",)}
    return AccessPolicy(blocked=True, sso=True, rules=rules, pincode="", links=1, **lists)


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

        found = [
            policies.read(client.reader, it, None, [Part.LINKS]) for it in client.reader.resources()
        ]

        assert [it.links for it in found] == [others, 2]


def test_lists_that_are_switched_off_are_not_asked_for():
    with pangolin() as (server, client):
        client.create(wanted(sso=False))
        server.forbid("listResourceRoles", "listResourceRules", "getResourceWhitelist")

        assert read(client) == AccessPolicy(unknown=dict.fromkeys(("roles", "users"), NOT_READ))


@pytest.mark.parametrize(
    ("action", "part"),
    [
        ("listResourceRoles", "roles"),
        ("listResourceUsers", "users"),
        ("getResourcePolicy", "users"),
        ("getResourceWhitelist", "emails"),
        ("listResourceRules", "rules"),
    ],
)
def test_a_list_that_the_key_may_not_read_is_unread(action, part):
    with pangolin() as (server, client):
        whole = everything(server, client)
        server.forbid(action)

        found = read(client)

        assert found.taking(whole, [Part(part)]) == whole
        assert action in found.unread(part)


def test_a_key_that_only_lists_knows_login_and_locks():
    with pangolin() as (server, client):
        everything(server, client)
        server.forbid("getResource", "listAccessTokens")

        found = read(client)

        assert (found.sso, found.locks, found.label) == (True, {"pincode": ""}, "unknown")
        assert {*filter(found.unread, Part)} == {
            "blocked",
            "roles",
            "users",
            "emails",
            "rules",
            "links",
        }


def test_a_port_costs_no_request():
    with pangolin() as (server, client):
        client.create(replace(wanted(sso=False), host="tcp:15432"))
        (row,) = client.reader.resources()
        server.log.clear()

        assert (policies.read(client.reader, row, None, policies.EVERYTHING), server.log) == (
            OPEN,
            [],
        )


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
        lists = {"roles": ("Ops",), "users": ("bob@example.com",), "emails": ("eve@example.org",)}
        assert read(client) == AccessPolicy(sso=True, rules=rules, shared=policy.number, **lists)

        server.forbid("getResourcePolicy")
        found = read(client)
        assert (found.shared, found.rules, found.label) == (policy.number, (), "unknown")
        assert {*filter(found.unread, Part)} == {"roles", "users", "emails", "rules"}


def test_block_and_rules_take_two_requests():
    with pangolin() as (server, client):
        whole = everything(server, client)
        (row,) = client.reader.resources()
        server.log.clear()

        found = policies.read(client.reader, row, None, [Part.RULES])

        assert (found.blocked, found.rules, len(server.log)) == (True, whole.rules, 2)
