"""pic itself lets nobody in again whom an administrator has taken off a host."""

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN, BOB, DEVS, OPS
from tests.support.visits import HELD, HOST, OK, SHUT, visited_host

ENDING = tuple(SHUT.split(", "))
TEAMS = {"sso_roles": "Devs, Ops"}
TEAM = {"sso_users": "ann@example.com, bob@example.com"}
GUESTS = {"whitelist_emails": "eve@example.org, joe@example.org"}
OFFICES = {"rules": f"allow ip 192.0.2.1, allow ip 192.0.2.2, {SHUT}"}
ops, devs = {"roles": (OPS,)}, {"roles": (DEVS,)}
# The annotations, the part with its whole and its cut list, who stays, and who is taken off.
CUTS = {
    "role": (TEAMS, "roles", ("Devs", "Ops"), ("Ops",), ops, devs),
    "user": (
        TEAM,
        "users",
        ("ann@example.com", "bob@example.com"),
        ("ann@example.com",),
        {"user": ANN},
        {"user": BOB},
    ),
    "address": (
        GUESTS,
        "whitelist",
        ("eve@example.org", "joe@example.org"),
        ("eve@example.org",),
        {"email": "eve@example.org"},
        {"email": "joe@example.org"},
    ),
    "allow": (
        OFFICES,
        "rules",
        ("allow ip 192.0.2.1", "allow ip 192.0.2.2", *ENDING),
        ("allow ip 192.0.2.1", *ENDING),
        {"ip": "192.0.2.1"},
        {"ip": "192.0.2.2"},
    ),
    "range": (
        {"rules": f"allow cidr 10.0.0.0/8, {SHUT}"},
        "rules",
        ("allow cidr 10.0.0.0/8", *ENDING),
        ("allow cidr 10.1.0.0/16", *ENDING),
        {"ip": "10.1.1.1"},
        {"ip": "10.2.2.2"},
    ),
}
each_cut = pytest.mark.parametrize("kind", CUTS)


@pytest.fixture(params=[{}, {"autoApprove": "explicit"}, {"tenants": "one"}], ids=str)
def app(request):
    with visited_host() as visited:
        visited.settings |= request.param
        yield visited


def cut(app, kind):
    """Deploy a list, shorten it in the dashboard, and return the next run that reads it."""
    annotations, part, _, shorter, *_ = CUTS[kind]
    app.write(**annotations)
    app.deploy()
    app.edit(part, shorter)
    return app.job()


def list_admitted(app, kind):
    return [app.admits(**visitor) for visitor in CUTS[kind][-2:]]


@each_cut
def test_the_return_is_held_until_the_first_digest_approves_it(app, kind):
    first = cut(app, kind)

    assert (first.code, app.job().code, app.up().code) == (HELD, HELD, HELD)
    assert "taken that off in the dashboard" in " ".join((first.out + first.err).split())
    assert list_admitted(app, kind) == [True, False]
    assert (app.approve(first).code, app.job().code) == (OK, OK)
    assert list_admitted(app, kind) == [True, True]


@each_cut
def test_the_hold_ends_once_the_dashboard_has_the_list_again(app, kind):
    cut(app, kind)

    app.edit(CUTS[kind][1], CUTS[kind][2])

    assert (app.job().code, list_admitted(app, kind)) == (OK, [True, True])


@each_cut
def test_the_hold_ends_once_the_annotation_follows(app, kind):
    cut(app, kind)
    [name] = CUTS[kind][0]

    app.write(**{name: ", ".join(CUTS[kind][3])})

    assert (app.job().code, list_admitted(app, kind)) == (OK, [True, False])


def test_another_edit_of_the_list_brings_nobody_back(app):
    cut(app, "allow")

    app.write(rules=f"allow ip 192.0.2.1, allow ip 192.0.2.2, allow ip 192.0.2.3, {SHUT}")

    assert (app.job().code, list_admitted(app, "allow")) == (HELD, [True, False])


def test_a_cut_outlasts_a_mistake_of_the_ingress(app):
    app.write(**TEAMS)
    app.deploy()
    app.write(**TEAMS, backend_scheme="htps")
    app.edit("roles", ("Ops",))
    app.job()

    app.write(**TEAMS)

    assert (app.job().code, list_admitted(app, "role")) == (HELD, [True, False])


def test_a_whitelist_that_the_dashboard_has_emptied_stays_empty(app):
    app.write(**GUESTS)
    app.deploy()
    app.server.store.deciding(app.id).emails = []

    runs = [app.job(), app.job()]

    assert [run.code for run in runs] == [HELD, HELD]
    assert [*list_admitted(app, "address"), app.admits()] == [False] * 3
    assert (app.approve(runs[0]).code, list_admitted(app, "address")) == (OK, [True, True])


@pytest.mark.parametrize(("part", "value"), [("roles", ("Devs", "Ops")), ("sso", False)])
def test_any_other_edit_is_repaired(app, part, value):
    app.write(sso_roles="Ops")
    app.deploy()

    app.edit(part, value)

    assert app.job().code == OK
    assert [app.admits(**visitor) for visitor in (ops, devs, {})] == [True, False, False]


def test_a_deleted_resource_returns_with_its_roles(app):
    app.write(**TEAMS)
    app.deploy()

    dashboard.remove(app.server, HOST)

    assert (app.job().code, list_admitted(app, "role")) == (OK, [True, True])


def test_a_write_that_did_not_arrive_is_no_edit_in_the_dashboard(app):
    app.settings["autoApprove"] = "explicit"
    app.write(sso_roles="Ops")
    app.deploy()
    app.write(**TEAMS)
    [key] = app.server.store.keys.values()
    allowed = set(key.actions)
    key.actions = {action for action in allowed if not action.lower().startswith("setresource")}
    assert (app.up().code != OK, app.admits(**devs)) == (True, False)
    key.actions, app.server.luck = allowed, Luck()

    assert (app.job().code, list_admitted(app, "role")) == (OK, [True, True])


@pytest.mark.parametrize("has_stranger", [False, True])
def test_another_account_with_a_listed_address_needs_an_approval(app, has_stranger):
    app.settings |= {"maxWeakened": 0}
    app.write(sso_users="bob@example.com")
    app.deploy()
    dashboard.remove_user(app.server.store, BOB)
    successor = {"id": "user-9", "email": "bob@example.com", "username": "bob@example.com"}
    app.server.store.users["user-9"] = app.server.store.users[ANN] | successor
    if has_stranger:
        app.edit("users", ("ann@example.com",))

    first = app.job()

    assert (first.code, app.job().code, app.admits(user="user-9")) == (HELD, HELD, False)
    assert (app.approve(first).code, app.admits(user="user-9")) == (OK, True)


@pytest.mark.parametrize(("annotations", "code"), [({}, HELD), (TEAMS, OK)])
def test_the_protection_of_a_removed_host_is_remembered_for_good(app, annotations, code):
    app.settings |= {"maxWeakened": 0}
    app.write(**TEAMS)
    app.deploy()
    app.delete("Ingress", "a")
    app.deploy()
    app.site.pause(days=400)
    app.up("--full")

    app.write(**annotations)

    assert (app.up().code, app.admits(), app.admits(**ops)) == (code, False, True)
