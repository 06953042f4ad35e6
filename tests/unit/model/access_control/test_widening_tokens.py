"""An example of each widening, of each one that needs no approval, and of what a hold keeps."""

from dataclasses import replace

import pytest

from pic.model.access_control.policy import OPEN, AccessPolicy, Part
from pic.model.access_control.widening import (
    WayInAdded,
    find_widenings,
    find_widenings_to_approve,
    restrict_policy,
)
from tests.support.policies import rules

STAMP = "apps/door 1 1"
SSO, LOCKED = AccessPolicy(sso=True), AccessPolicy(password=STAMP)
MAILED = AccessPolicy(emails=("a@example.com",))
PRIVATE = AccessPolicy(private=True, sso=True)
DENYING = AccessPolicy(rules=rules("deny path /admin/*"))
OFFICE = AccessPolicy(rules=rules("allow ip 10.0.0.1", "deny path /*"))


def tokens(found):
    return [it.token for it in found]


@pytest.mark.parametrize(
    ("before", "after", "token"),
    [
        (SSO, OPEN, "login"),
        (AccessPolicy(blocked=True), OPEN, "access block"),
        (PRIVATE, SSO, "no longer private"),
        (AccessPolicy(enabled=False), OPEN, "enabled again"),
        (AccessPolicy(certificate=True), OPEN, "client certificate no longer needed"),
        (AccessPolicy(shared=3), AccessPolicy(shared=4), "shared policy 3 detached"),
        (AccessPolicy(shared=4), AccessPolicy(shared=3), "shared policy 4 detached"),
        (SSO, replace(SSO, pincode=STAMP), "PIN added"),
        (LOCKED, replace(LOCKED, sso=True), "sso added"),
        (SSO, replace(SSO, roles=("Devs",)), "role Devs added"),
        (SSO, replace(SSO, users=("ann",)), "user ann added"),
        (LOCKED, replace(LOCKED, emails=("a@example.com",)), "email a@example.com added"),
        (MAILED, AccessPolicy(emails=("*@example.com",)), "email *@example.com added"),
        (SSO, replace(SSO, links=1), "share link added"),
        (PRIVATE, replace(PRIVATE, clients=1), "machine client added"),
        (DENYING, OPEN, "deny path /admin/* removed"),
    ],
)
def test_each_widening_has_its_token_and_its_reverse_has_none(before, after, token):
    assert tokens(find_widenings(before, after)) == [token]
    assert tokens(find_widenings_to_approve(before, after)) == [token]
    assert before.shared or find_widenings(after, before) == []
    # What is the same on both sides widens nothing, whatever else changes.
    for policy in (before, after):
        assert find_widenings(policy, replace(policy, managed=frozenset(Part))) == []


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (OPEN, AccessPolicy(sso=True, roles=("Devs",), password=STAMP)),
        (LOCKED, replace(LOCKED, roles=("Devs",))),
        (AccessPolicy(password=""), AccessPolicy(password="", blocked=True)),
        (AccessPolicy(shared=1000), AccessPolicy(shared=int("1000"), blocked=True)),
        (AccessPolicy(emails=("*@example.com",)), AccessPolicy(emails=("@example.com",))),
        (AccessPolicy(emails=("*@example.com",)), AccessPolicy(emails=("a@example.com",))),
    ],
)
def test_these_changes_let_nobody_else_in(before, after):
    assert find_widenings(before, after) == []


def test_only_an_address_falls_under_a_wildcard():
    before = replace(SSO, roles=("*s",))

    assert tokens(find_widenings(before, replace(SSO, roles=("Devs",)))) == ["role Devs added"]


def test_a_widening_shows_its_remark_and_names_its_way_in():
    before = replace(LOCKED, unknown={Part.USERS: "the key may not list users"})

    [added] = find_widenings(before, replace(before, sso=True))
    [plain] = find_widenings(SSO, replace(SSO, roles=("Devs",)))

    assert (str(added), added.edit) == ("sso added (the key may not list users)", WayInAdded())
    assert (str(plain), plain.edit) == ("role Devs added", WayInAdded("Devs"))


@pytest.mark.parametrize(
    ("before", "wanted", "held"),
    [
        (MAILED, SSO, ["sso added"]),
        (MAILED, replace(MAILED, sso=True), ["sso added"]),
        (MAILED, replace(SSO, unknown={Part.ROLES: "unread"}), ["sso added"]),
        (MAILED, replace(MAILED, sso=True, roles=("Devs",)), ["role Devs added"]),
        (MAILED, replace(MAILED, sso=True, users=("ann",)), ["user ann added"]),
        (MAILED, replace(PRIVATE, unknown={Part.ROLES: "unread"}), ["sso added"]),
        (LOCKED, SSO, ["sso added"]),
        (LOCKED, PRIVATE, ["sso added"]),
        (LOCKED, replace(SSO, roles=("Devs",)), ["sso added", "role Devs added"]),
        (LOCKED, replace(PRIVATE, roles=("Devs",)), ["role Devs added"]),
        (DENYING, PRIVATE, ["deny path /admin/* removed"]),
        (replace(DENYING, blocked=True), PRIVATE, ["access block", "deny path /admin/* removed"]),
        (replace(DENYING, enabled=False), PRIVATE, ["enabled again", "deny path /admin/* removed"]),
        (replace(DENYING, sso=True), PRIVATE, ["deny path /admin/* removed"]),
        (replace(DENYING, unknown={Part.RULES: "unread"}), PRIVATE, ["unread rules removed"]),
        (AccessPolicy(shared=3), PRIVATE, ["shared policy 3 detached"]),
        (
            replace(DENYING, certificate=True),
            replace(PRIVATE, certificate=True),
            ["deny path /admin/* removed"],
        ),
        (OFFICE, PRIVATE, ["deny path /* removed"]),
        (
            AccessPolicy(sso=True, rules=rules("deny ip 10.0.0.1", "allow path /*")),
            PRIVATE,
            ["deny ip 10.0.0.1 removed"],
        ),
    ],
)
def test_which_widenings_need_an_approval(before, wanted, held):
    assert tokens(find_widenings_to_approve(before, wanted)) == held


@pytest.mark.parametrize(
    ("before", "wanted", "kept"),
    [
        (OPEN, PRIVATE, PRIVATE),
        (SSO, OPEN, SSO),
        (LOCKED, SSO, LOCKED),
        (replace(SSO, password=STAMP), replace(SSO, pincode=STAMP), SSO),
        (LOCKED, replace(LOCKED, sso=True, roles=("Devs",)), LOCKED),
        (LOCKED, replace(LOCKED, emails=("a@example.com",)), LOCKED),
        (replace(SSO, blocked=True), replace(SSO, certificate=True), None),
        (replace(SSO, roles=("Devs",)), replace(SSO, roles=("Devs", "Ops")), "before"),
        # A host that has to keep more than its members cannot become private.
        (DENYING, PRIVATE, replace(DENYING, sso=True)),
        (replace(SSO, certificate=True), PRIVATE, "before"),
        (replace(SSO, shared=3), PRIVATE, "before"),
        (MAILED, PRIVATE, "before"),
        (LOCKED, PRIVATE, "before"),
        (replace(SSO, emails=()), replace(PRIVATE, emails=(), roles=("Devs",)), "before"),
        (replace(LOCKED, sso=True), replace(PRIVATE, password=STAMP, roles=("Devs",)), "before"),
        (SSO, replace(PRIVATE, roles=("Devs",)), PRIVATE),
        (replace(PRIVATE, rules=DENYING.rules), PRIVATE, "before"),
        (replace(DENYING, blocked=True), DENYING, "before"),
    ],
)
def test_what_a_hold_keeps(before, wanted, kept):
    expected = {None: replace(wanted, blocked=True), "before": before}

    assert restrict_policy(before, wanted) == (
        kept if isinstance(kept, AccessPolicy) else expected[kept]
    )


@pytest.mark.parametrize(
    ("part", "old", "new", "both"),
    [
        (Part.ROLES, ("Devs", "Ops"), ("Ops", "Sales"), ("Ops",)),
        (Part.ROLES, ("Devs", "Ops"), ("Devs", "Sales"), ("Devs",)),
        (Part.EMAILS, ("*@a.org", "b@b.org"), ("a@a.org", "*@b.org"), ("a@a.org", "b@b.org")),
    ],
)
def test_a_hold_keeps_the_members_that_pass_before_and_after(part, old, new, both):
    login = OPEN if part is Part.EMAILS else SSO
    before, wanted = (replace(login, **{part.value: it}) for it in (old, new))

    assert restrict_policy(before, wanted) == login.with_part(part, both)
