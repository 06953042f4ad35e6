"""A member who leaves a resource from before Pangolin 1.19 is out, or each run says so."""

import re
from unittest.mock import patch

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN, BOB, DEVS, OPS
from tests.histories.steps import Kill
from tests.support.visits import FAILED, HOST, OK, visited_host

pytestmark = pytest.mark.slow

ROLE, ROLES = {"sso_roles": "Ops"}, {"sso_roles": "Devs, Ops"}
USER, USERS = {"sso_users": "ann@example.com"}, {"sso_users": "ann@example.com, bob@example.com"}
VERSIONS = [(1, 19), (1, 22), (1, 24), (1, 27)]
DEVS_MAY_GET_IN = "role Devs may still get in"


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def start(app, annotations, version=(1, 24), *, is_old=True):
    """Deploy on 1.18 and upgrade Pangolin, or deploy on the later version itself."""
    app.server.version = (1, 18) if is_old else version
    app.write(**annotations)
    app.deploy()
    app.server.version = version
    if is_old:
        app.server.store.migrate(app.id)


def change(app, annotations):
    app.write(**annotations)
    return app.up()


def says(run, text):
    return text in " ".join((run.out + run.err).split())


@pytest.mark.parametrize("version", VERSIONS)
def test_a_role_that_leaves_fails_each_run_until_the_resource_is_created_anew(app, version):
    start(app, ROLES, version)
    number = app.id

    runs = [change(app, ROLE), app.up(), app.up("--full")]

    assert [(run.code, says(run, DEVS_MAY_GET_IN)) for run in runs] == [(FAILED, True)] * 3
    assert (app.say("status")[0], app.id, app.admits(roles=(OPS,))) == (FAILED, number, True)
    dashboard.remove(app.server, HOST)
    assert (app.up().code, app.up().code) == (OK, OK)
    assert (app.admits(roles=(DEVS,)), app.admits(roles=(OPS,))) == (False, True)


def test_a_review_predicts_the_finding(app):
    start(app, ROLES)
    app.write(**ROLE)

    assert DEVS_MAY_GET_IN in app.say("diff")[1]


@pytest.mark.parametrize("version", VERSIONS)
def test_a_user_who_leaves_is_out_or_fails_each_run(app, version):
    start(app, USERS, version)

    change(app, USER)

    assert app.up().code != OK


def test_the_finding_names_what_a_new_resource_loses(app):
    start(app, ROLES)
    app.edit("link", value=True)

    change(app, ROLE)

    assert re.search(r"That loses [^.]*share link", " ".join(app.up().err.split()))


def test_an_acceptance_covers_only_those_who_have_left(app):
    start(app, ROLES | USERS)
    run = change(app, ROLE | USERS)
    digests = ",".join(re.findall(r"--acknowledge (\w+)", run.err))

    assert (app.up("--acknowledge", digests).code, app.up().code) == (OK, OK)
    run = change(app, ROLE | USER)
    assert (run.code, says(run, "user bob@example.com")) == (FAILED, True)


def test_the_finding_ends_when_the_member_is_named_again(app):
    app.settings["autoApprove"] = "explicit"
    start(app, ROLES)

    assert [change(app, it).code for it in (ROLE, ROLES, ROLES)] == [FAILED, OK, OK]


def test_the_finding_ends_when_the_user_leaves_the_organisation(app):
    start(app, USERS)
    change(app, USER)

    dashboard.remove_user(app.server.store, BOB)

    assert (app.up().code, app.admits(user=BOB), app.admits(user=ANN)) == (OK, False, True)


def test_the_finding_outlasts_the_annotation(app):
    start(app, ROLES)
    change(app, ROLE)

    change(app, {"sso": "true"})

    assert says(app.up(), "role Devs")


@pytest.mark.parametrize(
    ("part", "both", "one", "kept"),
    [("roles", ROLES, ROLE, ("Ops",)), ("users", USERS, USER, ("ann@example.com",))],
)
def test_a_member_whom_the_dashboard_took_off_first_counts_too(app, part, both, one, kept):
    start(app, both)
    app.edit(part, kept)
    app.up()

    assert change(app, one).code == FAILED


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize(("both", "one"), [(ROLES, ROLE), (USERS, USER)])
def test_a_member_who_joined_after_the_upgrade_leaves_quietly(app, version, both, one):
    app.settings["autoApprove"] = "explicit"
    start(app, one, version)

    assert [change(app, it).code for it in (one, both, one, one)] == [OK] * 4
    assert (app.admits(roles=(DEVS,)), app.admits(user=BOB)) == (False, False)


@pytest.mark.parametrize("version", [(1, 18), *VERSIONS])
def test_a_member_leaves_a_resource_without_old_rows_quietly(app, version):
    start(app, ROLES | USERS, version, is_old=False)

    assert [change(app, ROLE | USER).code, app.up().code] == [OK, OK]
    assert (app.admits(roles=(DEVS,)), app.admits(user=BOB)) == (False, False)


@pytest.mark.parametrize(
    ("first", "codes"),
    [(ROLE, [FAILED, FAILED]), (ROLES, [OK, FAILED]), ({"sso": "true"}, [OK, FAILED])],
)
def test_a_resource_that_pic_has_taken_over_may_be_that_old(app, first, codes):
    dashboard.create(app.server, "a", {}, private=False)
    app.edit("sso", value=True)
    app.edit("roles", ("Devs", "Ops"))
    app.settings |= {"takeOver": [HOST], "autoApprove": "explicit"}

    taken = app.approve(change(app, first))

    assert [taken.code, change(app, ROLE).code] == codes


@pytest.mark.parametrize("kill", [Kill(0), Kill(1), Kill(1, "register")])
def test_a_kill_loses_no_leaver(app, kill):
    start(app, ROLES)
    app.server.luck = Luck(kill)
    change(app, ROLE)
    app.server.luck = Luck()

    assert [says(app.up(), DEVS_MAY_GET_IN) for _ in range(2)] == [True, True]


@pytest.mark.parametrize(("is_old", "code"), [(True, FAILED), (False, OK)])
def test_a_failed_request_decides_nothing_about_the_age(app, is_old, code):
    start(app, ROLES, is_old=is_old)
    send = app.site.send
    error = 500, {}, {"data": None, "success": False, "error": True, "message": "Error"}

    def fail_policies(method, url, *rest):
        return error if url.endswith("/policies") else send(method, url, *rest)

    with patch.object(app.site, "send", fail_policies):
        assert change(app, ROLE).code != OK

    assert app.up().code == code


def test_a_key_that_cannot_see_the_age_fails_for_a_role_that_an_annotation_drops(app):
    start(app, ROLES)
    app.server.forbid("getResourcePolicy")

    assert says(change(app, ROLE), DEVS_MAY_GET_IN)


@pytest.mark.parametrize("lost", ["state", "register"])
def test_the_finding_outlasts_the_loss_of_the_state_or_the_register(app, lost):
    start(app, ROLES)
    change(app, ROLE)

    if lost == "state":
        app.site.lose_state("prod")
    else:
        app.site.lose_register("prod", app.settings["registerNamespace"])

    assert [says(app.up("--full"), DEVS_MAY_GET_IN) for _ in range(2)] == [True, True]
