"""Tests what an unknown role or user costs a live host."""

import pytest

from pic.model.notices import Reason, Verdict
from tests.histories import dashboard
from tests.support.api import CORE, ingress
from tests.support.controllers import stack_with_traefik
from tests.support.publishing import publishing
from tests.support.wording import says

HOST = "a.example.com"
ANN, BOB, CARL, DORA = (f"{name}@example.com" for name in ("ann", "bob", "carl", "dora"))


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        for user in (ANN, BOB, DORA):
            publisher.server.store.user("home", user)
        for role in ("Devs", "Ops"):
            publisher.server.store.role("home", role)
        yield publisher


def ask(publisher, *users, **annotations):
    if users:
        annotations["sso_users"] = ", ".join(users)
    publisher.ingresses(ingress("web", HOST, **annotations))


def deploy(publisher, *users, **annotations):
    ask(publisher, *users, **annotations)
    return publisher.deploy().plan


def admitted(publisher):
    """Return the names of the roles and users who get past the host's SSO."""
    store = publisher.server.store
    [live] = dashboard.lives(store, HOST)
    assert (live.door.sso or live.door.private, live.door.blocked) == (True, False)
    roles = {store.roles[role]["name"] for role in live.door.roles}
    return roles | {store.users[user]["email"] for user in live.door.users}


def rename(rows, field, old, new):
    [row] = [row for row in rows.values() if row[field] == old]
    row.update({key: new for key, value in row.items() if value == old})


@pytest.mark.parametrize("staying", [{BOB}, set()], ids=["one-left", "none-left"])
def test_a_removed_user_is_out_and_the_next_run_is_idle(publisher, staying):
    deploy(publisher, ANN, BOB)

    deploy(publisher, CARL, *staying)

    assert admitted(publisher) == staying
    later = publisher.read_context()
    assert (bool(later.changes), later.plan.held, admitted(publisher)) == (False, (), staying)
    assert Reason.INVALID_ANNOTATION in [notice.reason for notice in later.plan.notices]


def test_added_users_are_held_and_so_is_the_unknown_one_once_he_has_an_account(publisher):
    deploy(publisher, ANN, BOB)

    first, second = (deploy(publisher, BOB, CARL, DORA) for _ in range(2))

    [held] = first.held
    assert (held.verdict, second.held, admitted(publisher)) == (Verdict.WEAKENED, (held,), {BOB})
    [warning] = publisher.deploy(acknowledge=held.digest).plan.notices
    assert says(warning.message, "sso-users", CARL)
    publisher.server.store.user("home", CARL)
    [held] = publisher.deploy().plan.held
    assert admitted(publisher) == {BOB, DORA}
    publisher.deploy(acknowledge=held.digest)
    assert admitted(publisher) == {BOB, CARL, DORA}


@pytest.mark.parametrize("never_known", ["", ", Typo"])
def test_a_renamed_role_stays_while_its_list_names_it(publisher, never_known):
    deploy(publisher, ANN, BOB, sso_roles="Devs, Ops")
    roles = f"Devs, Ops{never_known}"
    deploy(publisher, ANN, BOB, sso_roles=roles)
    rename(publisher.server.store.roles, "name", "Ops", "Operations")

    for _ in range(3):
        deploy(publisher, BOB, CARL, sso_roles=roles)
        assert admitted(publisher) == {"Devs", "Operations", BOB}

    deploy(publisher, BOB, sso_roles="Ops")
    assert admitted(publisher) == {"Operations", BOB}
    deploy(publisher, BOB, sso_roles="Typo")
    assert admitted(publisher) == {BOB}


def test_a_user_with_a_new_address_stays_while_the_annotation_is_unchanged(publisher):
    deploy(publisher, "Ann@example.com", BOB)
    rename(publisher.server.store.users, "email", ANN, "anne@example.com")

    for _ in range(3):
        [warning] = publisher.deploy().plan.notices

    assert says(warning.message, "Ann@example.com", "anne@example.com")
    assert admitted(publisher) == {"anne@example.com", BOB}


def test_the_live_list_stays_until_pic_can_list_the_users(publisher):
    deploy(publisher, ANN, BOB)
    publisher.server.forbid("listUsers")

    deploy(publisher, BOB, CARL)

    assert admitted(publisher) == {ANN, BOB}


def test_the_next_run_finishes_a_run_that_wrote_only_the_register(publisher):
    deploy(publisher, ANN, BOB)
    ask(publisher, BOB, CARL)
    publisher.remember(publisher.read_context().plan.register)

    publisher.deploy(everything=True)

    assert admitted(publisher) == {BOB}


@pytest.mark.parametrize("flaw", [{}, {"health_check_port": "no number"}])
def test_a_kept_host_loses_the_removed_user_too(publisher, flaw):
    deploy(publisher, ANN, BOB)
    ask(publisher, BOB, CARL, DORA, **flaw)
    publisher.api.set_objects(f"{CORE}/services")

    [kept] = publisher.deploy().plan.resources

    assert (kept.kept, admitted(publisher)) == (True, {BOB})


@pytest.mark.parametrize(
    "other", [{"sso": "true"}, {"sso_users": f"{ANN}, {BOB}"}, {"sso_users": f"{BOB}, {CARL}"}]
)
def test_a_second_ingress_does_not_keep_the_removed_user(publisher, other):
    deploy(publisher, ANN, BOB)
    edited = ingress("web", HOST, sso_users=f"{BOB}, {CARL}")
    publisher.ingresses(ingress("admin", HOST, **other), edited)

    publisher.deploy()

    assert admitted(publisher) == {BOB}


@pytest.mark.slow
@pytest.mark.parametrize("visibility", ["public", "private"])
def test_the_status_names_the_user_who_is_left_out(visibility):
    with stack_with_traefik() as stack:
        # Ann loses access without her replacement, which fails that one run.
        for users, code in ((ANN, 0), (CARL, 6), (CARL, 0)):
            stack.ingress(
                "red/web",
                spec={"ingressClassName": "pangolin"},
                sso_users=users,
                visibility=visibility,
            )
            assert stack.up() == code

        status = stack.pic("status")

        assert (status.code, CARL in status.out, admitted(stack)) == (0, True, set())
        assert stack.diff()["updated"] == []
