"""Reads who gets in, also by what pic has not set."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from dev.pangolin_api import V1_22, Pangolin
from pic.model.access_control.access import Access, AccessRule
from pic.model.access_control.policy import OPEN, AccessPolicy, Part
from pic.model.published import Members
from pic.targets.pangolin_api.client import policies, private, private_writing
from pic.targets.pangolin_api.client.errors import GoneError
from pic.targets.pangolin_api.client.model import PangolinRule
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import client_of, pangolin, wanted
from tests.support.pangolin_server import on_each_profile, serve

ALL_LISTS = Access(roles=(), users=(), emails=(), rules=())
LIST_ACTIONS = (
    "listResourceRules",
    "listResourceRoles",
    "listResourceUsers",
    "getResourceWhitelist",
)


def read(client, parts=policies.EVERYTHING):
    reader = client.reader
    (row,) = reader.fetch_resources()
    return policies.fetch_policy(
        reader, row, Members(reader.fetch_roles(), reader.fetch_users()), parts
    )


def everything(server, client):
    role, user = server.store.role("home", "Devs"), server.store.user("home", "ann@example.com")
    want = wanted(
        roles=frozenset([role]),
        users=frozenset([user]),
        emails=frozenset(["*@example.org"]),
        rules=(PangolinRule(1, "DROP", "PATH", "/admin/*"),),
        block=True,
    )
    resource = client.create_resource(want)
    Caller(server)("POST", f"/resource/{resource}/pincode", {"pincode": "123456"})
    Caller(server)("POST", f"/resource/{resource}/access-token", {})
    rules = (AccessRule("deny", "path", "/admin/*"),)
    lists = {"roles": ("Devs",), "users": ("ann@example.com",), "emails": ("*@example.org",)}
    return AccessPolicy(blocked=True, sso=True, rules=rules, pincode="", links=1, **lists)


def comparable(live):
    return replace(live, unread=str(live.unread), hides_users=str(live.hides_users))


def audited(server, client, asked=ALL_LISTS):
    """Check `fetch_resource_and_policy` against the single reads, and return its requests."""
    plain, reader = client.reader, client_of(server).reader
    rows = (*reader.fetch_resources(), *private.fetch_resources(reader))
    server.log.clear()
    before = reader.connection.sent
    with ThreadPoolExecutor(4) as pool:
        found = list(
            pool.map(lambda row: policies.fetch_resource_and_policy(reader, row, None, asked), rows)
        )
    sent = [it.path for it in server.log]

    assert len(sent) == len(set(sent)) == reader.connection.sent - before
    for row, (live, policy) in zip(rows, found, strict=True):
        single = (
            private.fetch_live(plain, row.id, asked)
            if row.private
            else plain.fetch_live(row.id, asked)
        )
        if row.private:  # only a write needs these
            del single.fields["niceId"], single.fields["subdomain"]
        assert comparable(live) == comparable(single)
        assert policy == policies.fetch_policy(plain, row, None, policies.EVERYTHING)
    return sent


@on_each_profile
def test_each_way_in_is_read(version):
    with pangolin(version) as (server, client):
        expected = everything(server, client)

        assert read(client) == expected


@pytest.mark.parametrize("others", [1, 1000])
def test_the_links_of_other_hosts_do_not_count(others):
    with serve() if others == 1 else Pangolin() as server:
        client = client_of(server)
        ids = [client.create_resource(wanted(f"{word}.example.com")) for word in "ab"]
        for resource in [ids[0]] * others + [ids[1]] * 2:
            server.ask("POST", f"/resource/{resource}/access-token", {})

        found = [
            policies.fetch_policy(client.reader, it, None, [Part.LINKS])
            for it in client.reader.fetch_resources()
        ]

        assert [it.links for it in found] == [others, 2]


def test_lists_that_are_switched_off_are_not_asked_for():
    with pangolin() as (server, client):
        client.create_resource(wanted(sso=False))
        server.forbid("listResourceRoles", "listResourceRules", "getResourceWhitelist")

        assert read(client) == AccessPolicy(remembered=frozenset(("roles", "users")))


@pytest.mark.parametrize(
    ("action", "part"),
    [
        ("listResourceUsers", "users"),
        ("getResourcePolicy", "users"),
    ],
)
def test_a_list_that_the_key_may_not_read_is_unread(action, part):
    with pangolin(version=V1_22) as (server, client):
        whole = everything(server, client)
        server.forbid(action)

        found = read(client)

        assert found.with_parts_from(whole, [Part(part)]) == whole
        assert action in found.get_unread_reason(part)


@pytest.mark.parametrize(
    ("action", "part"),
    [
        ("listResourceRoles", "roles"),
        ("getResourceWhitelist", "emails"),
        ("listResourceRules", "rules"),
    ],
)
def test_the_policy_stands_in_for_a_list_that_the_key_may_not_read(action, part):
    with pangolin() as (server, client):
        whole = everything(server, client)
        server.forbid(action)
        assert read(client) == whole

        server.forbid(action, "getResourcePolicy")
        assert action in read(client).get_unread_reason(part)


def test_a_key_that_only_lists_knows_login_and_credentials():
    with pangolin() as (server, client):
        everything(server, client)
        server.forbid("getResource", "listAccessTokens")

        found = read(client)

        assert (found.sso, found.credentials, found.label) == (True, {"pincode": ""}, "unknown")
        assert {*filter(found.get_unread_reason, Part)} == {
            "blocked",
            "roles",
            "users",
            "emails",
            "rules",
            "links",
        }


def test_a_port_costs_no_request():
    with pangolin() as (server, client):
        client.create_resource(replace(wanted(sso=False), host="tcp:15432"))
        (row,) = client.reader.fetch_resources()
        server.log.clear()

        assert (
            policies.fetch_policy(client.reader, row, None, policies.EVERYTHING),
            server.log,
        ) == (
            OPEN,
            [],
        )


def test_under_a_shared_policy_its_lists_count_and_the_own_rules_come_first():
    with Pangolin(version=V1_22) as server:
        client, store = client_of(server), server.store
        resource = client.create_resource(wanted(sso=False))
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
        assert len(audited(server, client)) == policies.MOST_REQUESTS + 1

        server.forbid("getResourcePolicy")
        found = read(client)
        assert (found.shared, found.rules, found.label) == (policy.number, (), "unknown")
        assert {*filter(found.get_unread_reason, Part)} == {"roles", "users", "emails", "rules"}


def test_block_and_rules_take_two_requests():
    with pangolin() as (server, client):
        whole = everything(server, client)
        (row,) = client.reader.fetch_resources()
        server.log.clear()

        found = policies.fetch_policy(client.reader, row, None, [Part.RULES])

        assert (found.blocked, found.rules, len(server.log)) == (True, whole.rules, 2)


@pytest.mark.slow
@on_each_profile
@pytest.mark.parametrize(
    "forbidden", [(), ("getResourcePolicy",), LIST_ACTIONS, ("getResourcePolicy", *LIST_ACTIONS)]
)
def test_a_whole_host_has_the_values_of_the_single_reads(version, forbidden):
    with pangolin(version) as (server, client):
        everything(server, client)
        client.create_resource(wanted("open.example.com", sso=False))
        server.forbid(*forbidden)

        for asked in (Access(), ALL_LISTS):
            assert len(audited(server, client, asked)) <= 2 * policies.MOST_REQUESTS


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fields", "forbidden", "each", "once"),
    [
        ({"sso": False}, (), 2, 1),
        ({"sso": False, "rules": (PangolinRule(1, "DROP", "PATH", "/a"),)}, (), 3, 1),
        ({"rules": (PangolinRule(1, "DROP", "PATH", "/a"),)}, (), 3, 1),
        ({}, ("getResourcePolicy",), 4, 2),
        ({}, ("getResourcePolicy", "listAccessTokens", *LIST_ACTIONS), 2, 4),
    ],
)
def test_hosts_share_the_lists_of_the_organisation_and_refusals(fields, forbidden, each, once):
    with pangolin() as (server, client):
        for word in "abcde":
            client.create_resource(wanted(f"{word}.example.com", **fields))
        server.forbid(*forbidden)

        assert len(audited(server, client, Access())) == 5 * each + once


def test_who_gets_in_is_read_although_the_targets_are_refused():
    with pangolin() as (server, client):
        expected, reader = everything(server, client), client.reader
        members = Members(reader.fetch_roles(), reader.fetch_users())
        server.forbid("listTargets")

        why, policy = policies.fetch_resource_and_policy(
            reader, reader.fetch_resources()[0], members, Access()
        )

        assert "listTargets" in str(why)
        assert policy == expected


def test_private_hosts_are_read_without_their_list():
    with pangolin() as (server, client):
        for word in "ab":
            private_writing.create_resource(
                client.reader, wanted(f"{word}.example.com", private=True)
            )

        assert len(audited(server, client)) == 2 * 3


def test_a_deleted_host_says_nothing_about_the_next():
    with pangolin() as (server, client):
        for word in "ab":
            client.create_resource(wanted(f"{word}.example.com"))
        gone, kept = client.reader.fetch_resources()
        Caller(server)("DELETE", f"/resource/{gone.id}")

        with pytest.raises(GoneError):
            policies.fetch_resource_and_policy(client.reader, gone, None, Access())
        assert (
            policies.fetch_resource_and_policy(client.reader, kept, None, Access())[0].host
            == kept.host
        )
