"""Tests which roles and users an Ingress can name."""

import pytest

from pic.model.access_control.access import Access
from pic.model.published import Members, Published, Role, User
from pic.model.snapshot import Snapshot
from pic.targets.pangolin_api import members
from pic.targets.pangolin_api.rules import ApiRules
from tests.support.wording import says

KNOWN = Members(
    (Role(1, "Owners", admin=True), Role(2, "Devs"), Role(3, "Twice"), Role(4, "Twice")),
    (User("u1", "Ann@Example.com", "ann"), User("u2", "", "bob"), User("u3", "", "bob")),
)
ORG = Published(org="home", members=KNOWN)


@pytest.mark.parametrize(
    ("access", "facts"),
    [
        (Access(roles=("Devs",), users=("ann@example.com",)), []),
        (Access(roles=("Owners",)), ["sso-roles", "Owners", "Admin"]),
        (Access(roles=("Ops",)), ["sso-roles", "Ops", "home", "Admin", "Devs", "Twice"]),
        (Access(users=("carl",)), ["sso-users", "carl", "home"]),
        (Access(users=("bob",)), ["sso-users", "bob", "home"]),
    ],
    ids=["known", "administrators", "no-role", "no-user", "two-users"],
)
def test_who_does_not_exist_is_named(access: Access, facts: list[str]) -> None:
    found = members.find_access_problem(access, ORG, "a.example.com")

    assert bool(found) == bool(facts)
    assert found is None or says(found.message, *facts)
    rules = ApiRules(Snapshot(published=ORG), {})
    assert rules.without_unknown_parts(access) == (Access() if facts else access)


def test_nothing_is_wrong_where_the_members_were_not_read() -> None:
    access = Access(roles=("Ops",), users=("ann",))

    for published in (None, Published()):
        assert members.find_access_problem(access, published, "a.example.com") is None
        assert members.normalise_user_names(access, published) == access


def test_a_user_has_the_name_that_pangolin_shows() -> None:
    access = Access(users=("ANN@example.com", "ann", "carl"))

    assert members.normalise_user_names(access, ORG).users == ("ann@example.com", "carl")


def test_what_nobody_knows_is_shown_by_its_id() -> None:
    shown = members.find_role_name(None, 9), members.find_user_name(KNOWN, "u9")

    assert shown == ("#9", "#u9")
    assert (members.find_role_id(KNOWN, "#9"), members.find_user_id(KNOWN, "#u9")) == (9, "u9")
