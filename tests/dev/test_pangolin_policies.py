"""Shared policies and old grants in the simulated Pangolin: what the API says, and who passes."""

from collections.abc import Iterator

import pytest

from dev.pangolin_api import NEWEST, V1_18, V1_19, V1_22, V1_24, V1_27, Pangolin, Version, Visitor
from tests.support.pangolin_api import HOST, Caller

ONE = "/resource/1"
DROP = {"action": "DROP", "match": "PATH", "value": "/*", "priority": 1}
MEMBER = Visitor(user="someone", roles=(2,))


@pytest.fixture
def version() -> Version:
    return NEWEST


@pytest.fixture
def call(version: Version) -> Iterator[Caller]:
    """A Pangolin whose only host has a login."""
    with Pangolin(version=version) as server:
        call = Caller(server)
        call.target(call.create())
        yield call


def test_a_login_lets_in_the_roles_users_and_emails_of_the_methods_that_are_on(
    call: Caller,
) -> None:
    user = call.server.store.user("home", "ann@example.com")
    call("POST", ONE, {"emailWhitelistEnabled": True})
    call("POST", f"{ONE}/roles", {"roleIds": [2]})
    call("POST", f"{ONE}/users", {"userIds": [user]})
    call("POST", f"{ONE}/whitelist", {"emails": ["*@example.org"]})
    visitors = (MEMBER, Visitor(user=user), Visitor(email="b@example.org"), Visitor(user="other"))

    with_both = [call.server.reach(HOST, "/", it) for it in visitors]
    call("POST", ONE, {"sso": False})

    assert with_both == ["open", "open", "open", "login"]
    assert [call.server.reach(HOST, "/", it) for it in visitors] == [
        "login",
        "login",
        "open",
        "login",
    ]


@pytest.mark.parametrize("version", [V1_22])
def test_a_user_who_has_left_the_organisation_stays_in_the_policy_and_is_out(call: Caller) -> None:
    user = call.server.store.user("home", "ann@example.com")
    call("POST", f"{ONE}/users", {"userIds": [user]})

    call.server.remove_user(user)

    policy = call("GET", f"{ONE}/policies")[1]["defaultPolicy"]
    assert [row["userId"] for row in policy["users"]] == [user]
    assert call("GET", "/org/home/users")[1]["users"] == []
    assert call("POST", f"{ONE}/users", {"userIds": [user]})[0] == 403
    assert call.server.reach(HOST, "/", Visitor(user=user)) == "login"


@pytest.mark.parametrize("version", [V1_18, V1_22])
def test_a_user_who_has_left_the_organisation_is_gone_from_own_rows(call: Caller) -> None:
    user = call.server.store.user("home", "ann@example.com")
    call("POST", f"{ONE}/users", {"userIds": [user]})
    call.server.store.migrate(1)
    assert len(call("GET", f"{ONE}/users")[1]["users"]) == 1

    call.server.remove_user(user)

    assert call("GET", f"{ONE}/users")[1]["users"] == []


def test_under_a_shared_policy_a_login_reads_back_as_set_and_has_no_effect(call: Caller) -> None:
    store = call.server.store
    store.attach(1, store.policy())

    call("POST", ONE, {"sso": True})

    [listed] = call("GET", "/org/home/resources")[1]["resources"]
    policies = call("GET", f"{ONE}/policies")[1]
    assert (call("GET", ONE)[1]["sso"], listed["sso"]) == (True, 0)
    assert (policies["defaultPolicy"]["sso"], policies["sharedPolicy"]["sso"]) == (True, False)
    assert call.server.reach(HOST) == "open"


def test_own_rules_come_first_but_only_if_the_shared_policy_has_rules_on(call: Caller) -> None:
    store = call.server.store
    store.attach(1, policy := store.policy())
    store.rule(policy, "ACCEPT", "PATH", "/*")
    call("PUT", f"{ONE}/rule", {**DROP, "priority": 9})
    call("POST", ONE, {"applyRules": True})

    while_off = call.server.reach(HOST)
    policy.flags["applyRules"] = True

    assert (while_off, call.server.reach(HOST)) == ("open", "denied")


@pytest.mark.parametrize(("version", "left"), [(V1_22, 0), (V1_24, 0), (V1_27, 1)])
def test_before_1_27_an_update_without_the_policy_erases_the_own_rows(
    call: Caller, left: int
) -> None:
    store = call.server.store
    store.attach(1, store.policy(applyRules=True))
    call("PUT", f"{ONE}/rule", DROP)

    call("POST", ONE, {"name": "other"})

    assert len(call("GET", f"{ONE}/rules")[1]["rules"]) == left


@pytest.mark.parametrize(("version", "emails"), [(V1_19, []), (V1_22, ["b@example.org"])])
def test_from_1_22_the_whitelist_of_a_host_rewrites_its_shared_policy(
    call: Caller, emails: list[str]
) -> None:
    store = call.server.store
    store.attach(1, policy := store.policy(emailWhitelistEnabled=True))
    call("POST", ONE, {"emailWhitelistEnabled": True})

    assert call("POST", f"{ONE}/whitelist", {"emails": ["b@example.org"]})[0] == 201
    assert policy.emails == emails


def test_a_host_is_taken_back_without_a_licence_but_flags_beside_that_are_lost(
    call: Caller,
) -> None:
    store = call.server.store
    call("POST", ONE, {"sso": False})
    store.attach(1, store.policy(sso=True))

    assert call("POST", ONE, {"resourcePolicyId": None, "sso": True})[0] == 200
    assert (call("GET", ONE)[1]["sso"], call.server.reach(HOST)) == (False, "open")


def test_with_a_licence_the_api_attaches_a_policy() -> None:
    with Pangolin(licensed=True) as server:
        call, policy = Caller(server), server.store.policy()
        call.target(call.create())

        statuses = [call("POST", ONE, {"resourcePolicyId": it})[0] for it in (99, policy.number)]

        assert (statuses, server.reach(HOST)) == ([404, 200], "open")


def test_a_grant_from_before_1_19_is_neither_seen_nor_revoked(call: Caller) -> None:
    call("POST", f"{ONE}/roles", {"roleIds": [2]})
    call.server.store.migrate(1)

    call("POST", f"{ONE}/roles", {"roleIds": []})

    assert [role["name"] for role in call("GET", f"{ONE}/roles")[1]["roles"]] == ["Admin"]
    assert call.server.reach(HOST, "/", MEMBER) == "open"


@pytest.mark.parametrize(("version", "listed"), [(V1_22, 0), (V1_24, 1)])
def test_from_1_24_users_read_back_again(call: Caller, listed: int) -> None:
    user = call.server.store.user("home", "ann@example.com")

    call("POST", f"{ONE}/users", {"userIds": [user]})

    assert len(call("GET", f"{ONE}/users")[1]["users"]) == listed
