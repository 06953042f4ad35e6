"""A run is green only if each live path leads where its source says."""

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.signs import MIDDLEWARES
from tests.support.visits import FAILED, HELD, HOST, OK, rule, visited_host

pytestmark = pytest.mark.slow

UNCLEAR = {MIDDLEWARES: "guard@file"}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def list_reasons(run):
    return [(finding["host"], finding["finding"]) for finding in run.report.get("findings", ())]


def when_posted(written):
    written["matches"][0]["method"] = "POST"
    return written


SWITCHES = {
    "a missing Service": lambda app: app.route(rule("/", "wbe")),
    "a missing port": lambda app: app.route(rule("/", "other", port=8080)),
    "a missing port of the same Service": lambda app: app.route(rule("/", "web", port=8080)),
    "an invalid setting": lambda app: app.route(rule("/", "other"), backend_scheme="htps"),
}


@pytest.mark.parametrize("switch", SWITCHES)
def test_a_switch_that_a_mistake_stops_fails_each_run_until_it_is_corrected(app, switch):
    app.route(rule("/"))
    app.deploy()

    SWITCHES[switch](app)

    for run in (app.job(), app.job()):
        assert (run.code, list_reasons(run)) == (FAILED, [(HOST, "not routed as asked")])
        assert "asks for a protection" not in run.err
    assert (app.answer(), app.say("status")[0]) == ("web.red", FAILED)
    app.route(rule("/", "other"))
    assert (app.job().code, app.answer()) == (OK, "other.red")


def test_a_stopped_switch_still_fails_once_the_old_service_is_gone(app):
    app.route(rule("/"))
    app.deploy()

    app.route(rule("/", "other", port=8080))
    app.delete("Service", "web")

    assert [app.job().code, app.job().code] == [FAILED, FAILED]


def test_a_stopped_switch_fails_after_a_killed_run(app):
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.write({"/": "wbe", "/docs": "other"})
    app.server.luck = Luck(Kill(0))
    app.say("up", "--yes")
    app.server.luck = Luck()

    assert (app.job().code, app.answer("/docs")) == (FAILED, "other.red")


@pytest.mark.parametrize("paths", [{"/": "other"}, {"/": "web", "/api": "web"}])
def test_an_accepted_sign_covers_no_edit_that_it_stops(app, paths):
    app.write()
    app.deploy()
    app.write(bare=UNCLEAR)
    (finding,) = app.job().report["findings"]
    assert app.up("--acknowledge", finding["digest"]).code == OK
    app.write(bare=UNCLEAR, sticky_session="true")
    assert app.job().code == OK

    app.write(paths, bare=UNCLEAR)

    assert [app.job().code, app.job().code] == [FAILED, FAILED]


def test_a_rule_that_should_hide_a_method_fails_until_a_deny_hides_the_path(app):
    app.route(rule("/"))
    app.deploy()
    hiding = when_posted(rule("/admin", None))

    app.route(rule("/"), hiding)
    assert (list_reasons(app.job()), app.answer("/admin")) == (
        [(HOST, "not routed as asked")],
        "web.red",
    )

    app.route(rule("/"), hiding, rules="deny path /admin/*")
    assert (app.job().code, app.answer("/admin"), app.answer()) == (OK, "", "web.red")


QUIET = {
    "a deleted Service": lambda app: app.delete("Service", "web"),
    "an invalid setting": lambda app: app.route(rule("/"), backend_scheme="htps"),
    "a canary": lambda app: app.route(rule("/"), when_posted(rule("/", "other"))),
    "a new path that is closed": lambda app: app.route(rule("/"), rule("/admin", "nothing")),
}


@pytest.mark.parametrize("edit", QUIET)
def test_a_mistake_that_stops_no_switch_fails_no_run(app, edit):
    app.route(rule("/"))
    app.deploy()

    QUIET[edit](app)

    assert (app.job().code, app.answer()) == (OK, "web.red")


def test_a_switch_that_only_waits_for_an_approval_is_a_hold(app):
    app.settings["maxRetargeted"] = 0
    app.write()
    app.deploy()

    app.write({"/": "other"})

    assert (app.job().code, app.answer()) == (HELD, "web.red")


def test_the_removal_of_a_host_fails_once_if_its_heir_cannot_expose_it(app):
    app.write()
    app.deploy()
    app.write({"/": "shop"}, namespace="blue")
    assert "--acknowledge" not in app.say("diff")[1]
    app.job()

    app.delete("Ingress", "a")

    assert (app.job().code, app.answer(), app.job().code) == (FAILED, "", OK)


def test_the_removal_of_a_host_fails_once_if_its_parent_has_lost_the_namespace(app):
    app.route(rule("/"))
    app.deploy()
    spec = {"parentRefs": [{"name": "direct"}], "hostnames": [HOST], "rules": [rule("/")]}

    app.site.put(
        "HTTPRoute", "red", "a", {"apiVersion": "gateway.networking.k8s.io/v1", "spec": spec}
    )

    assert (app.job().code, app.id, app.job().code) == (FAILED, None, OK)
