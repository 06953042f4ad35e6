"""One failed request or one incomplete list lets nobody in, keeps nobody out, and loses nothing."""

from copy import deepcopy
from unittest.mock import patch

import pytest

from tests.histories import dashboard
from tests.histories.pangolin import ANN, BOB, DEVS, OPS
from tests.support.visits import FAILED, HELD, HOST, OK, visited_host

BOTH = {"sso_roles": "Devs, Ops"}
STICKY = {"sticky_session": "true"}
ERROR = 500, {}, {"data": None, "success": False, "error": True, "message": "An error occurred"}
# So many failed tries make one failed request.
TRIES = 4


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def start(app, **annotations):
    app.write(**annotations)
    app.deploy()


def run_with(app, answer):
    """Deploy once. `answer` gets the method and the URL, and may replace Pangolin's answer."""
    send = app.site.send
    with patch.object(
        app.site, "send", lambda method, url, *rest: answer(method, url) or send(method, url, *rest)
    ):
        return app.up("--full")


def fail_one_read(app):
    errors, path = iter([ERROR] * TRIES), f"resource/{app.id}"
    return run_with(app, lambda _, url: url.endswith(path) and next(errors, None))


def fail_writes(app):
    return run_with(app, lambda method, url: method != "GET" and "-resource" in url and ERROR)


def empty_list(app, name, route, unless="never"):
    page = {name: [], "pagination": {"total": 0, "page": 1, "pageSize": 1000}}
    answer = 200, {}, {"data": page, "success": True, "error": False}
    return run_with(
        app, lambda _, url: f"/org/home/{route}?" in url and unless not in url and answer
    )


@pytest.mark.parametrize("edit", [{}, STICKY], ids=["idle", "beside an edit"])
def test_a_failed_read_lets_nobody_in_again(app, edit):
    start(app, **BOTH)
    app.edit("roles", ("Ops",))
    app.write(**BOTH, **edit)

    assert fail_one_read(app).code not in (OK, HELD)

    assert (app.up().code, app.admits(roles=(DEVS,)), app.admits(roles=(OPS,))) == (
        HELD,
        False,
        True,
    )


def test_a_failed_read_deletes_no_denial_from_the_dashboard(app):
    start(app, rules="deny path /x/*")
    app.edit("rule", "deny path /admin/*")

    fail_one_read(app)

    assert (app.up().code, app.admits("/admin/x"), app.admits()) == (HELD, False, True)


@pytest.mark.parametrize("edit", [{"block_access": "true"}, BOTH], ids=["block", "first login"])
def test_a_protection_goes_through_a_failed_read(app, edit):
    start(app, rules="deny path /x/*")
    app.write(rules="deny path /x/*", **edit)

    fail_one_read(app)

    assert not app.admits()


@pytest.mark.parametrize("fail", [fail_one_read, fail_writes])
def test_a_failed_write_excuses_no_list_that_it_has_spared(app, fail):
    start(app, **BOTH)
    app.write(**BOTH, **STICKY)
    fail(app)

    app.edit("roles", ("Ops",))

    assert (app.up().code, app.admits(roles=(DEVS,))) == (HELD, False)


@pytest.mark.parametrize("fail", [fail_one_read, fail_writes])
def test_a_role_that_a_failed_write_was_to_add_was_not_taken_off(app, fail):
    app.settings["autoApprove"] = "explicit"
    start(app, sso_roles="Ops")
    app.write(**BOTH)

    fail(app)

    assert (app.up().code, app.admits(roles=(DEVS,))) == (OK, True)


@pytest.mark.parametrize(
    ("name", "annotations", "visitor"),
    [
        ("roles", BOTH, {"roles": (OPS,)}),
        ("users", {"sso_users": "ann@example.com"}, {"user": ANN}),
    ],
)
def test_one_empty_list_of_members_locks_nobody_out(app, name, annotations, visitor):
    start(app, **annotations)

    assert empty_list(app, name, name).code != OK

    assert (app.admits(**visitor), app.up().code, app.admits(**visitor)) == (True, OK, True)


def test_a_search_confirms_the_list_of_users_for_a_key_without_the_optional_permission(app):
    start(app, sso_users="ann@example.com")
    app.server.forbid("getOrgUser")

    assert empty_list(app, "users", "users", unless="query=").code != OK

    assert (app.admits(user=ANN), app.up().code, app.admits(user=ANN)) == (True, OK, True)


@pytest.mark.parametrize("forbidden", [(), ("getOrgUser",)])
def test_a_user_who_has_really_left_fails_no_later_run(app, forbidden):
    start(app, sso_users="ann@example.com, bob@example.com")
    app.server.forbid(*forbidden)
    dashboard.remove_user(app.server.store, BOB)

    app.up()

    assert (app.up().code, app.admits(user=ANN)) == (OK, True)


def test_one_empty_list_of_resources_deletes_nothing(app):
    start(app)
    app.edit("password", value=True)
    app.up("--full")
    number = app.id

    run = empty_list(app, "resources", "public-resources")

    assert (run.code, app.id, app.up().code, app.admits()) == (5, number, OK, False)


@pytest.mark.parametrize("forbidden", [(), ("getSiteResource",)])
def test_one_empty_list_of_private_resources_changes_nothing(app, forbidden):
    start(app, sso_roles="Ops", visibility="private")
    app.server.forbid(*forbidden)
    writes = len(app.server.writes)

    run = empty_list(app, "siteResources", "site-resources")

    assert (run.code, app.up().code, len(app.server.writes)) == (5, OK, writes)


@pytest.mark.parametrize("forbidden", [(), ("getSiteResource",)])
def test_a_private_resource_that_is_really_gone_returns(app, forbidden):
    start(app, sso_roles="Ops", visibility="private")
    app.server.forbid(*forbidden)
    dashboard.remove(app.server, HOST)

    assert (app.up().code, len(dashboard.lives(app.server.store, HOST))) == (OK, 1)


@pytest.mark.slow
def test_a_user_who_leaves_between_two_pages_locks_nobody_else_out(app):
    store = app.server.store
    for number in range(1100):
        store.user("home", f"u{number:04}@example.com")
    first, second = (
        app.server.ask("GET", f"/org/home/users?page={page}&pageSize=1000").body["data"]["users"]
        for page in (1, 2)
    )
    start(app, sso_users=second[0]["email"])
    app.server.forbid("getOrgUser")

    def leave(_method, url):
        if "/users?page=2" in url and first[500]["id"] in store.users:
            dashboard.remove_user(store, first[500]["id"])

    assert (run_with(app, leave).code, app.admits(user=second[0]["id"])) == (OK, True)


def test_an_id_that_a_restore_has_given_to_another_resource_fails_nothing(app):
    app.deploy()
    backup = deepcopy(vars(app.server.store))
    start(app, sso_roles="Ops")
    number = app.id
    vars(app.server.store).update(backup)
    dashboard.create(app.server, "h", {}, private=False)
    other = deepcopy(app.server.store.resources[number])
    app.write(sso_roles="Lost")

    run = app.up()

    assert (run.code, "resource failed" in run.err) == (FAILED, False)
    assert app.server.store.resources[number] == other
