"""An example of each thing that a policy says about itself."""

from dataclasses import FrozenInstanceError, replace

import pytest

from pic.model.access_control import policy
from pic.model.access_control.access import Access
from pic.model.access_control.policy import OPEN, AccessPolicy, Part, make_declared_policy
from tests.support.policies import rules

STAMP = "apps/door 1 1"
SSO = AccessPolicy(sso=True)
IPV4, IPV6, PATHS = "deny cidr 0.0.0.0/0", "deny cidr ::/0", "deny path /*"
ALMOST_AN_EIGHTH = [f"allow cidr {16 * it}.0.0.0/{it}" for it in (4, 5, 6, 7)]
OFFICE, UNREAD = "allow ip 10.0.0.1", {Part.RULES: "unread"}


@pytest.mark.parametrize(
    ("given", "level"),
    [
        (OPEN, "public"),
        (AccessPolicy(enabled=False, blocked=True), "off"),
        (AccessPolicy(blocked=True, private=True), "blocked"),
        (AccessPolicy(private=True, certificate=True), "private"),
        (AccessPolicy(certificate=True), "login"),
        (AccessPolicy(emails=()), "login"),
        (AccessPolicy(basic_auth=""), "login"),
        (replace(SSO, rules=rules("deny path /x", "pass path /*")), "login"),
        (replace(SSO, rules=rules(OFFICE)), "login-or-rule"),
        (replace(SSO, rules=rules(PATHS, "allow path /*")), "login"),
        (AccessPolicy(rules=rules(OFFICE, PATHS)), "rules-only"),
        (AccessPolicy(rules=rules(OFFICE, "pass ip 10.0.0.2", PATHS)), "rules-only"),
        (AccessPolicy(rules=rules("pass path /x", PATHS)), "public"),
        (AccessPolicy(rules=rules("deny path /x", OFFICE, PATHS)), "rules-only"),
        (AccessPolicy(rules=rules(IPV4, "pass path /*")), "public"),
        (AccessPolicy(rules=rules("allow cidr 16.0.0.0/4", PATHS)), "rules-only"),
        (AccessPolicy(rules=rules("allow cidr 32.0.0.0/3", PATHS)), "public"),
        (AccessPolicy(rules=rules("allow cidr 64.0.0.0/2", PATHS)), "public"),
        (
            AccessPolicy(rules=rules("allow cidr 16.0.0.0/4", "allow cidr 32.0.0.0/5", PATHS)),
            "rules-only",
        ),
        (
            AccessPolicy(rules=rules("allow cidr 16.0.0.0/4", "allow cidr 32.0.0.0/4", PATHS)),
            "public",
        ),
        (AccessPolicy(rules=rules(*ALMOST_AN_EIGHTH, PATHS)), "rules-only"),
        (AccessPolicy(rules=rules("allow cidr nonsense", PATHS)), "public"),
        (AccessPolicy(rules=rules("allow asn AS7", "allow country DE", PATHS)), "public"),
    ],
)
def test_the_level(given, level):
    assert (given.level, given.label) == (level, level)


@pytest.mark.parametrize(
    ("given", "label"),
    [
        (replace(SSO, unknown=UNREAD), "unknown"),
        (AccessPolicy(blocked=True, unknown=UNREAD), "blocked"),
        (AccessPolicy(enabled=False, unknown=UNREAD), "off"),
        (AccessPolicy(blocked=True, unknown=UNREAD | {Part.BLOCKED: "unread"}), "unknown"),
    ],
)
def test_unread_rules_hide_the_level_unless_the_host_is_known_to_be_closed(given, label):
    assert given.label == label


def test_the_open_policy_has_nothing():
    assert (OPEN.links, OPEN.clients, OPEN.shared, OPEN.credentials) == (0, 0, 0, {})
    assert replace(OPEN, unlistable=frozenset({Part.LINKS})) == OPEN
    assert AccessPolicy(password="", pincode=STAMP).credentials == {
        Part.PASSWORD: "",
        Part.PINCODE: STAMP,
    }


def test_a_part_is_read_unless_it_is_remembered_or_has_failed():
    remembering = AccessPolicy(remembered=frozenset({Part.RULES, Part.ROLES}))
    failed = remembering.with_unknown_parts(UNREAD)

    assert [failed.is_read(it) for it in (Part.RULES, Part.ROLES, Part.SSO)] == [False, False, True]
    assert (failed.remembered, failed.get_unread_reason(Part.RULES)) == ({Part.ROLES}, "unread")


def test_a_taken_part_comes_with_its_author_and_what_is_known_of_it():
    own_parts = frozenset({Part.ROLES, Part.USERS, Part.SSO})
    other_parts = frozenset({Part.RULES, Part.EMAILS, Part.SSO})
    own, other = (
        AccessPolicy(managed=it, remembered=it, unknown=dict.fromkeys(it, name), roles=(name,))
        for name, it in (("own", own_parts), ("other", other_parts))
    )

    taken = own.with_parts_from(other, [Part.ROLES, Part.RULES, Part.SSO, Part.LINKS])

    assert taken.roles == ("other",)
    assert taken.managed == taken.remembered == {Part.USERS, Part.RULES, Part.SSO}
    assert taken.unknown == {Part.USERS: "own", Part.RULES: "other", Part.SSO: "other"}


def test_a_declaration_manages_what_it_names_and_leaves_the_rest():
    access = Access(("Devs",), ("ann",), ("a@example.com",), rules(PATHS), private=True)
    access = replace(access, password=STAMP, pincode=STAMP, basic_auth=STAMP)
    whole = make_declared_policy(access, sso=True, blocked=False)
    bare = make_declared_policy(
        Access(emails=(), password=""), sso=False, blocked=True, enabled=False
    )

    assert (whole.level, whole.to_access(Access(private=True))) == ("private", access)
    assert bare == AccessPolicy(enabled=False, blocked=True, managed=bare.managed)
    assert bare.to_access(access) == Access(emails=(), password="", private=True)
    assert bare.with_unmanaged_from(OPEN) is bare
    assert replace(bare, links=1).with_unmanaged_from(AccessPolicy()) == bare
    assert bare.with_unmanaged_from(whole) == replace(
        bare, roles=("Devs",), users=("ann",), rules=rules(PATHS), pincode=STAMP, basic_auth=STAMP
    )


def test_a_protection_is_bypassed_only_if_the_host_is_public():
    blocked = AccessPolicy(blocked=True)
    office = AccessPolicy(rules=rules(OFFICE, PATHS))
    pairs = [(OPEN, SSO), (OPEN, office), (OPEN, OPEN), (SSO, blocked), (office, SSO)]

    assert [policy.is_bypassed(*it) for it in pairs] == [True, True, False, False, False]


@pytest.mark.parametrize(
    ("lines", "refuses"),
    [
        ((), False),
        ((IPV4,), False),
        ((IPV4, IPV6), True),
        ((PATHS, OFFICE), True),
        ((OFFICE, PATHS), False),
        (("pass ip 10.0.0.1", PATHS), False),
        (("deny cidr 10.0.0.0/8", OFFICE, PATHS), True),
        (("deny ip 10.0.0.2", OFFICE, PATHS), False),
        (("allow path /*",), False),
    ],
)
def test_which_rules_refuse_everyone(lines, refuses):
    assert policy.refuses_everyone(rules(*lines)) == refuses


@pytest.mark.parametrize(
    ("lines", "lets_in"),
    [
        ((OFFICE,), False),
        ((OFFICE, "allow path /*"), True),
        (("allow cidr 2000::/3",), True),
        (("pass path /*",), False),
        (("deny cidr 2000::/3",), False),
        ((PATHS, "allow path /*"), False),
    ],
)
def test_which_rules_let_everyone_skip_the_login(lines, lets_in):
    assert policy.lets_everyone_in(rules(*lines)) == lets_in


def test_which_lists_have_only_denials():
    lists = [(), (PATHS, IPV4), (PATHS, OFFICE), ("pass path /x",)]

    assert [policy.has_only_denials(rules(*it)) for it in lists] == [True, True, False, False]


@pytest.mark.parametrize(
    ("lines", "others", "is_evadable"),
    [
        ((PATHS,), {}, True),
        ((OFFICE, PATHS), {}, True),
        (("allow path /x", OFFICE, PATHS, IPV4), {}, True),
        ((OFFICE, PATHS, IPV4, IPV6), {}, False),
        ((OFFICE, PATHS), {"blocked": True}, False),
        (("allow country ALL", PATHS), {"sso": True}, False),
        ((OFFICE, IPV4), {}, False),
        (("allow path /*",), {}, False),
        (("pass path /*",), {}, False),
        ((), {}, False),
    ],
)
def test_only_a_denial_of_every_path_can_be_evaded(lines, others, is_evadable):
    assert policy.is_evadable(AccessPolicy(rules=rules(*lines), **others)) == is_evadable


def test_the_policy_that_all_public_hosts_share_cannot_be_changed():
    with pytest.raises(FrozenInstanceError):
        OPEN.sso = True
