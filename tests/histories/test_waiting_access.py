"""A waiting host admits only those whom both its old access and its annotations admit."""

import pytest

from tests.histories.doors import secret
from tests.histories.pangolin import ADMIN, ANN, BOB, OPS
from tests.support.visits import FAILED, HELD, OK, SHUT, visited_host

ROLE = {"sso_roles": "Ops"}
PASSWORD = {"password_secret_ref": "door"}
TEAM = {"sso_users": "ann@example.com, bob@example.com"}
GUESTS = {"whitelist_emails": "eve@example.org, joe@example.org"}
OFFICES = {"rules": f"allow ip 192.0.2.1, allow ip 192.0.2.2, {SHUT}"}
API = ROLE | {"rules": "allow path /api/*"}
ann, bob, ops, administrator = {"user": ANN}, {"user": BOB}, {"roles": (OPS,)}, {"roles": (ADMIN,)}
eve, joe = {"email": "eve@example.org"}, {"email": "joe@example.org"}
one, two, three = ({"ip": f"192.0.2.{number}"} for number in (1, 2, 3))
word = {"password": secret("password", "red-first")}
api, api_admin = {"path": "/api/x"}, {"path": "/api/admin/x"}


@pytest.fixture(params=["", "explicit"], ids=["defaults", "explicit"])
def app(request):
    with visited_host() as visited:
        visited.settings["autoApprove"] = request.param or None
        yield visited


@pytest.mark.parametrize(
    ("old", "new", "stays", "leaves"),
    [
        (TEAM | ROLE, {"sso_users": ""} | ROLE, ops, bob),
        (TEAM | ROLE, TEAM | {"sso_roles": "[]"}, bob, ops),
        (TEAM, {"sso_users": ""}, administrator, bob),
        (TEAM, {"sso_user": "ann@example.com"}, ann, bob),
        (GUESTS | PASSWORD, {"whitelist_emails": ""} | PASSWORD, word, eve),
        (GUESTS, {"whitelist_emails": "eve@example.org, zoe"}, eve, joe),
        (GUESTS, {"whitelist_emails": "eve@example.orgzoe@example.org"}, eve, joe),
        (OFFICES, {"rules": f"allow ip 192.0.2.1, allow cidr 192.0.2.3, {SHUT}"}, one, two),
        (OFFICES, {"rules": f"allow ip 192.0.2.1 allow ip 192.0.2.3, {SHUT}"}, one, two),
        (OFFICES, {"rules": f"allow ip 192.0.2.1 allow ip 192.0.2.3, {SHUT}"}, one, three),
        (OFFICES, {"rules": f"[allow ip 192.0.2.1, {SHUT}"}, one, two),
        (OFFICES, {"rules": f"allow ip 192.0.2.1, deny method PUT, {SHUT}"}, one, two),
        (OFFICES, {"rules": "allow ip 192.0.2.1, deny cidr 0.0.0.0/O"}, one, three),
        (
            API,
            ROLE | {"rules": "deny path /api/admin/*, allow path /api/*, deny country UK"},
            api,
            api_admin,
        ),
        (
            API,
            ROLE | {"rules": "deny path /api/admin/*, allow path /api/*, allow country DE"},
            api,
            api_admin,
        ),
        (ROLE, ROLE | {"rules": "deny path /api/admin/*, allow country DE"}, ops, ops | api_admin),
        (API, ROLE | {"rules": ""}, ops, api),
    ],
)
def test_what_an_invalid_or_held_edit_takes_away_is_gone(app, old, new, stays, leaves):
    app.change(old, new)

    assert (app.admits(**stays), app.admits(**leaves), app.is_blocked) == (True, False, False)


def test_a_member_whom_a_slip_has_taken_off_returns_as_any_added_one(app):
    app.change(TEAM, {"sso_users": ""})

    app.write(**TEAM)
    run = app.job()

    is_explicit = bool(app.settings["autoApprove"])
    assert (run.code, app.admits(**bob)) == (OK if is_explicit else HELD, is_explicit)


@pytest.mark.parametrize(
    ("old", "slip", "visitor"),
    [
        (GUESTS, {"whitelist_emails": ""}, eve),
        (OFFICES, {"rules": f"alow cidr 192.0.2.0/24, {SHUT}"}, one),
        (ROLE, ROLE | {"visibility": "private", "paths": {"/": "web", "/docs": "docs"}}, ops),
        (ROLE, ROLE | {"visibility": "private", "backend_scheme": "htps"}, ops),
    ],
)
def test_a_host_that_pic_cannot_narrow_is_blocked_until_the_correction(app, old, slip, visitor):
    run = app.change(old, slip)
    resource = app.id

    assert (run.code, app.is_blocked, app.say("status")[0]) == (FAILED, True, FAILED)
    app.write(**old)
    assert (app.job().code, app.admits(**visitor), app.id) == (OK, True, resource)


def test_the_first_digest_approves_a_replaced_office(app):
    app.settings["autoApprove"] = None
    app.write(**OFFICES)
    app.deploy()
    app.write(rules=f"allow ip 192.0.2.1, allow ip 192.0.2.3, {SHUT}")

    first = app.job()

    assert (first.code, app.job().code) == (HELD, HELD)
    assert [app.admits(**office) for office in (one, two, three)] == [True, False, False]
    assert (app.approve(first).code, app.admits(**three)) == (OK, True)


def test_a_wider_range_locks_no_office_out_while_it_waits(app):
    app.change(OFFICES, {"rules": f"allow cidr 192.0.2.0/24, {SHUT}"})

    assert (app.admits(**one), app.admits(**two)) == (True, True)


@pytest.mark.parametrize("slip", ["deny path /admin, deny path /x", "deny path /admin#x"])
def test_deploying_the_new_denials_does_not_end_the_hold(app, slip):
    app.change({"rules": "deny path /admin/*"}, {"rules": slip})

    assert (app.up().code, app.admits("/admin/x"), app.admits()) == (HELD, False, True)


@pytest.mark.parametrize(
    ("old", "new", "visitor"),
    [(ROLE, ROLE | {"rules": "deny country UK"}, ops), (PASSWORD, ROLE, word)],
    ids=["unreadable deny", "held swap"],
)
def test_an_edit_of_unknown_meaning_blocks_no_host_with_a_login_and_fails(app, old, new, visitor):
    app.settings["autoApprove"] = None

    run = app.change(old, new)

    assert (run.code, app.say("status")[0], app.admits(**visitor)) == (FAILED, FAILED, True)


@pytest.mark.parametrize(("kind", "name"), [("Secret", "door"), ("Service", "web")])
def test_a_deleted_service_or_secret_takes_nobody_off(app, kind, name):
    app.write(**PASSWORD, **API)
    app.deploy()

    app.delete(kind, name)
    app.job()

    assert [app.admits(**visitor) for visitor in (word, ops, api, {})] == [True, True, True, False]


@pytest.mark.parametrize("old", [None, {}, {"whitelist_emails": "eve@example.org"}], ids=str)
def test_two_whitelists_without_a_common_address_admit_nobody(app, old):
    if old is not None:
        app.write(**old)
    app.deploy()
    app.write(whitelist_emails="eve@example.org")
    app.write({"/docs": "docs"}, "second", whitelist_emails="joe@example.org")

    run = app.job()

    assert not any(app.admits(**visitor) for visitor in (administrator, eve, joe, {}))
    assert old is None or run.code == FAILED
    app.write({"/docs": "docs"}, "second", whitelist_emails="*@example.org")
    assert (app.job().code, app.admits(**eve), app.admits(**joe)) == (OK, True, False)
