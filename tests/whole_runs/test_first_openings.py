"""What was never public opens only with an approval."""

import json

import pytest

from pic.model.bucket_data import HEAD
from tests.histories import objects
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.signs import BASIC, MIDDLEWARES, put_middleware
from tests.support.visits import AUTH_URL, FAILED, HELD, OK, rule, visited_host

pytestmark = pytest.mark.slow

ADMIN = {"/admin": "admin"}
NEWT = "pangolin.public-resources.web."


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


@pytest.fixture
def guarded(app):
    """A public host whose `/admin` has always been closed for a sign."""
    app.write()
    app.write(ADMIN, "admin", bare=AUTH_URL)
    app.deploy()
    return app


def put_gateway(app, enabled=None):
    annotations = {"enabled": enabled} if enabled else {}
    app.site.put("Gateway", "edge", "direct", objects.gateway(annotations, admits=True))


@pytest.fixture
def lan(app):
    """A route that its Gateway keeps off the internet."""
    put_gateway(app, "false")
    app.route(rule("/"))
    app.deploy()
    return app


@pytest.mark.parametrize("auto_approve", ["none", "explicit"])
def test_the_loss_of_a_sign_is_held_while_the_other_paths_follow_their_edits(guarded, auto_approve):
    guarded.settings["autoApprove"] = auto_approve

    guarded.write(ADMIN, "admin")
    guarded.write({"/": "web", "/docs": "docs"})

    assert [guarded.job().code, (run := guarded.job()).code] == [HELD, HELD]
    assert (guarded.answer("/admin"), guarded.answer("/docs")) == ("", "docs.red")
    assert (guarded.approve(run).code, guarded.answer("/admin")) == (OK, "admin.red")
    assert guarded.is_settled()


def test_the_digest_of_a_lost_sign_opens_only_the_service_that_was_shown(guarded):
    guarded.write(ADMIN, "admin")
    shown = guarded.job()
    assert "would reach admin there" in " ".join(shown.out.split())

    guarded.write({"/admin": "other"}, "admin")

    assert (guarded.approve(shown).code, guarded.answer("/admin")) == (HELD, "")


def test_a_closed_root_stays_closed_without_its_sign(app):
    app.write(bare=AUTH_URL)
    app.write({"/api": "other"}, "api")
    app.deploy()

    app.write()

    assert (app.job().code, app.answer(), app.answer("/api")) == (HELD, "", "other.red")


@pytest.mark.parametrize(("service", "answer"), [("other", "other.red"), ("web", "")])
def test_requests_that_reach_the_service_of_a_held_path_still_do(app, service, answer):
    app.write(bare=AUTH_URL)
    app.write({"/api": "other"}, "api")
    app.deploy()

    app.delete("Ingress", "api")
    app.write({"/": service})

    for _ in range(2):
        assert ((run := app.job()).code, app.answer(), app.answer("/api")) == (HELD, "", answer)
    assert (app.approve(run).code, app.answer(), len(app.targets)) == (OK, f"{service}.red", 1)


def test_the_root_does_not_answer_for_a_guarded_path_whose_source_is_deleted(guarded):
    guarded.delete("Ingress", "admin")

    assert (guarded.job().code, guarded.answer("/admin")) == (HELD, "")


@pytest.mark.parametrize(
    ("auto_approve", "code", "answer"), [("explicit", OK, "admin.red"), ("none", HELD, "")]
)
def test_sso_false_approves_only_under_explicit(guarded, auto_approve, code, answer):
    guarded.settings["autoApprove"] = auto_approve

    guarded.write(ADMIN, "admin", sso="false")

    assert (guarded.job().code, guarded.answer("/admin")) == (code, answer)


@pytest.mark.parametrize("keeper", [{"sso": "true"}, {"rules": "deny path /admin/*"}])
def test_a_sign_may_go_if_strangers_stay_out(guarded, keeper):
    guarded.write(ADMIN, "admin", **keeper)

    assert (guarded.job().code, guarded.answer("/admin")) == (OK, "")


@pytest.mark.parametrize(("service", "answer"), [("admin", "admin.red"), ("other", "")])
def test_only_the_service_that_was_public_at_a_path_returns_by_itself(app, service, answer):
    app.write({"/": "other"})
    app.write(ADMIN, "admin")
    app.deploy()
    app.write(ADMIN, "admin", bare=AUTH_URL)
    assert (app.job().code, app.answer("/admin")) == (FAILED, "")

    app.write({"/admin": service}, "admin")

    assert (app.job().code, app.answer("/admin")) == (OK if answer else HELD, answer)


@pytest.mark.parametrize("writes", range(3))
def test_a_killed_run_forgets_no_guarded_path(app, writes):
    app.write()
    app.deploy()
    app.write(ADMIN, "admin", bare=AUTH_URL)
    app.server.luck = Luck(Kill(writes))
    app.say("up", "--yes")
    app.server.luck = Luck()

    app.write(ADMIN, "admin")
    app.job()

    assert app.answer("/admin") != "admin.red"


def test_a_sign_closes_all_that_its_controller_guards(app):
    app.write()
    app.write(ADMIN, "admin", bare={MIDDLEWARES: put_middleware(app, BASIC)})

    app.deploy()

    assert [app.answer(path) for path in ("/admin.php", "/admin/x", "/adm")] == ["", "", "web.red"]


def test_a_prefix_of_ingress_nginx_guards_only_whole_elements(guarded):
    assert guarded.answer("/administrator") == "web.red"


@pytest.mark.parametrize(
    ("annotations", "answer"),
    [
        ({f"{NEWT}auth.sso-enabled": "true"}, ""),
        (
            {"pangolin.net/blueprint": "public-resources:\n  web:\n    auth: {sso-enabled: true}"},
            "",
        ),
        ({f"{NEWT}auth.sso-enabled": "false"}, "web.red"),
        ({f"{NEWT}full-domain": "a.example.com"}, "web.red"),
        ({"pangolin.net/blueprint": "public-resources:\n  web: {name: Web}"}, "web.red"),
    ],
)
def test_a_login_in_the_annotations_of_newt_is_a_sign(app, annotations, answer):
    service = objects.backend() | {"metadata": {"annotations": annotations}}
    app.site.put("Service", "red", "web", service)
    app.write()

    app.job()

    assert app.answer() == answer


@pytest.mark.parametrize("is_recreated", [False, True])
def test_the_hosts_of_a_gateway_that_loses_its_opt_out_are_held(lan, is_recreated):
    lan.settings["autoApprove"] = "explicit"
    if is_recreated:
        lan.delete("Gateway", "direct", "edge")
        lan.job()

    put_gateway(lan)

    assert [lan.job().code, (run := lan.job()).code, lan.id] == [HELD, HELD, None]
    assert (lan.approve(run).code, lan.answer()) == (OK, "web.red")
    lan.lab.expose("b", "backends")
    assert lan.job().code == OK


def test_a_live_host_gains_no_route_from_the_loss_of_the_opt_out(lan):
    lan.route(rule("/"), enabled="true")
    lan.route(rule("/admin", "admin"), name="admin")
    lan.deploy()

    put_gateway(lan)

    assert (lan.job().code, lan.answer(), lan.answer("/admin")) == (HELD, "web.red", "")


@pytest.mark.parametrize(("auto_approve", "code"), [("explicit", OK), ("none", HELD)])
def test_enabled_true_on_the_gateway_approves_only_under_explicit(lan, auto_approve, code):
    lan.settings["autoApprove"] = auto_approve

    put_gateway(lan, "true")

    assert (lan.job().code, lan.id is None) == (code, code == HELD)


def test_a_route_that_opts_in_waits_for_nothing(lan):
    put_gateway(lan)
    lan.route(rule("/"), enabled="true")

    assert (lan.job().code, lan.answer()) == (OK, "web.red")


def test_the_restored_opt_out_ends_the_hold(lan):
    put_gateway(lan)
    lan.job()

    put_gateway(lan, "false")

    assert (lan.job().code, lan.id) == (OK, None)


def test_a_register_of_format_13_learns_its_closed_paths_in_the_first_run(guarded):
    for (kind, _, _), body in guarded.site.cluster.objects.items():
        stored = body.get("data", {}) if kind == "ConfigMap" else {}
        for key in stored if HEAD in stored else ():
            value = json.loads(stored[key])
            value.pop("guarded", None)
            stored[key] = json.dumps(value | {"format": 13} if key == HEAD else value)
    assert guarded.is_settled()

    guarded.write(ADMIN, "admin")

    assert (guarded.job().code, guarded.answer("/admin")) == (HELD, "")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({"whitelist_emails": "eve@example.org"}, {"sso": "true"}),
        ({"rules": "deny path /admin/*"}, {"sso_roles": "Ops", "visibility": "private"}),
    ],
    ids=["SSO replaces a whitelist", "a private host loses a deny"],
)
def test_no_kind_of_wider_access_is_exempt_from_an_approval(app, old, new):
    app.write(**old)
    app.deploy()

    app.write(**new)

    assert [held["verdict"] for held in app.job().report["held"]] == ["weakened"]
    assert not app.admits("/admin/x", roles=(1,), client=9)
