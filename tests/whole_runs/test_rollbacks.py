"""Under `explicit`, a rollback brings back the access that a slip has taken away."""

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.support.narrowing import (
    HOST,
    NO_REMOVALS,
    NOBODY_ELSE,
    OFFICE,
    PASSWORD,
    TEAM,
    UNRELATED_MISTAKE,
    VPN,
    new_host,
)
from tests.support.rebuilding import WAYS

SSO, NO_SSO, ROLE = {"sso": "true"}, {"sso": "false"}, {"sso_roles": "Ops"}
HOOK, NO_ADMIN = {"rules": "allow path /hook/*"}, {"rules": "deny path /admin/*"}
BOB, EVE = {"sso_users": "bob@example.com"}, {"whitelist_emails": "eve@example.org"}
PRIVATE, ONLY_OFFICE = {"visibility": "private"}, {"rules": f"{OFFICE}, {NOBODY_ELSE}"}
ADVICE = 'rules: "[]"'


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def assert_restores(host, annotations, *slips):
    host.deploy(**annotations)
    door = host.door
    for slip in slips:
        host.deploy(**slip)
    assert host.door != door

    assert (host.deploy(**annotations).code, host.door) == (0, door)


def test_a_rollback_restores_a_webhook(host):
    assert_restores(host, ROLE | HOOK, {}, {})


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS[1:])
def test_a_rollback_works_for_each_kind_of_source(host, way):
    host.way = way
    assert_restores(host, ROLE | HOOK, {})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("annotations", "slips"),
    [
        (TEAM, [SSO]),
        (TEAM | NO_ADMIN, [SSO]),
        (TEAM | NO_ADMIN, [BOB, {}]),
        (TEAM | EVE | PASSWORD | NO_ADMIN, [PASSWORD]),
        (TEAM | EVE | PASSWORD | HOOK, [{}, ROLE | UNRELATED_MISTAKE, {}]),
        (SSO | PASSWORD | NO_ADMIN, [PASSWORD]),
        (PASSWORD | HOOK, [{}]),
        (EVE | HOOK, [{}]),
        (NO_SSO | PASSWORD | HOOK, [NO_SSO]),
        (TEAM | PRIVATE, [ROLE]),
        (TEAM | HOOK, [ROLE | UNRELATED_MISTAKE]),
        (TEAM | HOOK, [ROLE | {"sso_users": ""}]),
        (TEAM | HOOK, [{}, TEAM | HOOK | {"enabled": "ture"}]),
        (ROLE | HOOK, [{}, HOOK]),
        (ROLE | HOOK | {"require_login": "true"}, [{}]),
        (EVE | NO_ADMIN, [{"whitelist_emails": "joe@example.org"}]),
    ],
    ids=str,
)
def test_a_rollback_restores_whatever_was_lost(host, annotations, slips):
    assert_restores(host, annotations, *slips)


@pytest.mark.slow
@pytest.mark.parametrize("is_refused", [True, False])
def test_a_rollback_works_after_the_class_was_lost_too(host, is_refused):
    host.lab.settings |= NO_REMOVALS
    if is_refused:
        host.lab.delete("c", "blue")
    host.deploy(**TEAM, **HOOK)
    door = host.door
    host.spec = {"ingressClassName": "other"}
    assert {host.deploy(**ROLE).code, host.lab.up().code} == {3 if is_refused else 8}
    assert host.admitted == {"ops"}
    host.spec = {}

    assert (host.deploy(**TEAM, **HOOK).code, host.door) == (0, door)


@pytest.mark.slow
def test_only_a_rollback_counts_after_a_held_removal(host):
    host.lab.settings |= NO_REMOVALS
    host.deploy(**TEAM)
    host.spec = {"ingressClassName": "other"}
    host.deploy(**ROLE)
    host.spec = {}

    assert (host.deploy(**NO_SSO).code, host.lab.up().code, host.admitted) == (8, 8, {"ops"})


@pytest.mark.slow
@pytest.mark.parametrize("trouble", [Kill(after=0, of="write"), Fail(0, of="write", status=403)])
@pytest.mark.parametrize("slip", [{}, {"rules": VPN}], ids=str)
@pytest.mark.parametrize("failing", ["slip", "rollback"])
def test_a_rollback_works_after_a_failed_write(host, trouble, slip, failing):
    annotations = ROLE | {"rules": f"{OFFICE}, {VPN}"}
    host.deploy(**annotations)
    host.apply(**slip)
    if failing == "rollback":
        host.lab.up()
        host.apply(**annotations)
    host.server.luck = Luck(trouble)
    host.site.up("prod", host.lab.settings, full=False)
    assert host.server.luck.struck
    host.server.luck = Luck()

    assert (host.deploy(**annotations).code, host.admitted) == (0, {"ops", "office", "vpn"})


@pytest.mark.slow
def test_many_hosts_are_restored_at_once(host):
    codes = []
    for annotations in (ROLE | HOOK, {}, ROLE | HOOK):
        for word in "aklmnop":
            host.lab.expose(word, **annotations)
        codes.append(host.lab.up().code)

    assert (codes, host.admits("stranger/hook/x")) == ([0, 8, 0], True)


@pytest.mark.slow
def test_a_deletion_on_another_ingress_stays_an_accident_until_it_is_undone(host):
    host.apply_sibling(**ROLE, **HOOK)
    host.deploy(**ROLE, **HOOK)
    host.apply_sibling()
    host.deploy()
    assert (host.deploy(**ROLE, **HOOK).code, host.admits("stranger/hook/x")) == (8, False)

    host.apply_sibling(**ROLE, **HOOK)

    assert (host.lab.up().code, host.admits("stranger/hook/x")) == (0, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("annotations", "slip", "last"),
    [
        (ROLE | {"rules": "allow country NL"}, {}, ROLE | {"rules": "allow country NL"}),
        (ROLE | HOOK, {}, ROLE | {"rules": "allow country NL"}),
        (NO_SSO | ROLE | HOOK, {}, NO_SSO),
        (NO_SSO | NO_ADMIN, ROLE, NO_SSO | NO_ADMIN),
        (TEAM | NO_ADMIN, ROLE, TEAM),
    ],
    ids=str,
)
def test_the_limits_of_the_setting_apply_to_a_rollback(host, annotations, slip, last):
    host.deploy(**annotations)
    host.deploy(**slip)

    assert (host.deploy(**last).code, host.lab.up().code, host.admitted) == (8, 8, {"ops"})


@pytest.mark.slow
def test_a_rollback_needs_an_approval_without_the_setting(host):
    host.lab.settings |= {"autoApprove": "none"}
    host.deploy(**ROLE, **HOOK)
    host.deploy()

    assert (host.deploy(**ROLE, **HOOK).code, host.admits("stranger/hook/x")) == (8, False)


@pytest.mark.slow
def test_an_edit_still_counts_after_it_has_waited_for_a_broken_ingress(host):
    host.deploy(**BOB)
    host.deploy(**TEAM, **UNRELATED_MISTAKE)
    host.lab.up()

    assert (host.deploy(**TEAM).code, host.admits("ann")) == (0, True)


@pytest.mark.parametrize(
    ("old", "by_hand", "new", "visitor"),
    [
        (SSO, ("users", ("ann@example.com",)), BOB, "bob"),
        pytest.param(SSO, ("roles", ("Devs",)), ROLE, "ops", marks=pytest.mark.slow),
        pytest.param({}, ("whitelist", ("joe@example.org",)), EVE, "eve", marks=pytest.mark.slow),
    ],
    ids=["users", "roles", "whitelist"],
)
def test_new_members_replace_those_of_the_dashboard(host, old, by_hand, new, visitor):
    host.deploy(**old)
    host.edit_in_dashboard(*by_hand)

    assert (host.deploy(**new).code, host.admitted) == (0, {visitor})


def is_advised(run):
    reasons = [held["reason"] for held in run.report["held"] if held["host"] == HOST]
    assert reasons
    return any(ADVICE in reason for reason in reasons)


def test_a_hold_for_deleted_rules_names_the_empty_list(host):
    host.deploy(**ONLY_OFFICE)
    assert is_advised(host.deploy(**ROLE))

    assert (host.deploy(**ROLE, rules="[]").code, host.admitted) == (0, {"ops"})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "context", "works"),
    [
        (NO_ADMIN, {}, "", True),
        (ROLE | NO_ADMIN, TEAM, "", True),
        (SSO | NO_ADMIN, NO_SSO, "", True),
        (ONLY_OFFICE, ROLE, "route", True),
        (ONLY_OFFICE, {}, "", False),
        (ROLE | NO_ADMIN, {}, "", False),
        (ROLE | NO_ADMIN, ROLE | PRIVATE, "", False),
        (ROLE | NO_ADMIN | {"block_access": "true"}, ROLE, "", False),
        (ONLY_OFFICE, ROLE, "no setting", False),
        (ROLE | NO_ADMIN, ROLE, "dashboard", False),
    ],
    ids=str,
)
def test_the_empty_list_is_named_only_where_it_works(host, old, new, context, works):
    host.way = "backends" if context == "route" else "own"
    host.deploy(**old)
    if context == "no setting":
        host.lab.settings |= {"autoApprove": "none"}
    elif context == "dashboard":
        host.edit_in_dashboard("rule", "deny country AQ")

    assert [is_advised(host.deploy(**new)), is_advised(host.lab.up())] == [works, works]
    host.deploy(**new, rules="[]")
    assert (not host.door.rules) == works
