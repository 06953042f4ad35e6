"""A protection that pic does not apply never leaves a host public in silence."""

import pytest

from tests.histories import doors
from tests.histories.objects import PREFIX
from tests.histories.pangolin import OPS
from tests.support.visits import AUTH_URL, FAILED, OK, visited_host

MIDDLEWARE = {"traefik.ingress.kubernetes.io/router.middlewares": "red-authelia@kubernetescrd"}
PUBLIC = {f"{PREFIX}sso": "false"}
SURE = [
    {"SSO": "true"},
    {"sso_roles": "Ops"},
    {"example.com/passwordSecretRef": "door"},
    {"example.com/block-access": "true"},
    {"example.com/visibility": "private"},
    {"rules": "deny path /admin/*"},
    {f"{PREFIX}allowed-ips": "10.0.0.0/8", **PUBLIC},
    {f"{PREFIX}rules": "allow cidr 10.0.0.0/8"},
    {f"{PREFIX}rules": "allow cidr 10.0.0.0/8", **PUBLIC},
    {"nginx.ingress.kubernetes.io/whitelist-source-range": "10.0.0.0/8"},
    AUTH_URL,
]
UNSURE = [
    MIDDLEWARE,
    {f"{PREFIX}internal": "true"},
    {f"{PREFIX}internal": "true", **PUBLIC},
    {"example.com/auth-url": "https://id.example.org"},
    {"allowed-ips": "10.0.0.0/8"},
    {f"{PREFIX}rules": "allow cidr 10.0.0.0/8, allow path /health"},
]
HARMLESS = {
    "gethomepage.dev/widget.password": "x",
    "link.argocd.argoproj.io/login": "https://id.example.org",
    "cert-manager.io/cluster-issuer": "le",
    "example.com/slo": "99.9",
    "example.com/users": "40",
    "example.com/rules": "team-a",
    "networking.knative.dev/visibility": "cluster-local",
    "author": "x",
    "SSO": "false",
    "login": "false",
}


@pytest.fixture(params=["", "hold"], ids=["defaults", "hold"])
def app(request):
    with visited_host() as visited:
        visited.settings["foreignProtection"] = request.param or None
        yield visited


@pytest.mark.parametrize("sign", [*SURE, *UNSURE], ids=str)
def test_any_sign_refuses_a_new_public_host(app, sign):
    app.write(bare=sign)

    app.up()

    assert app.id is None


@pytest.mark.parametrize("sign", [*SURE, *UNSURE], ids=str)
def test_only_a_sure_sign_blocks_a_live_host_and_each_fails_until_it_is_undone(app, sign):
    run = app.change({}, {"bare": sign})

    assert (run.code, app.admits()) == (FAILED, sign in UNSURE)
    key = next(iter(sign)).removeprefix(PREFIX)
    code, text = app.say("status")
    assert (code, key in text, key in run.err) == (FAILED, True, True)
    app.write()
    assert (app.job().code, app.admits(), app.say("status")[0]) == (OK, True, OK)


def test_a_corrected_key_needs_no_approval(app):
    app.change({}, {"bare": {"sso_roles": "Ops"}})

    app.write(sso_roles="Ops")

    assert (app.job().code, app.admits(roles=(OPS,)), app.admits()) == (OK, True, False)


def test_the_keys_of_ordinary_tools_stay_harmless(app):
    app.write(bare=HARMLESS)

    assert (app.job().code, app.admits(), app.say("status")[0]) == (OK, True, OK)


def test_a_near_miss_of_a_harmless_annotation_only_warns_on_a_live_host(app):
    run = app.change({}, {"helth_check_path": "/up"})

    assert (run.code, app.admits(), "helth-check-path" in app.say("diff")[1]) == (OK, True, True)


@pytest.mark.parametrize("sign", [AUTH_URL, MIDDLEWARE])
def test_another_controller_is_excused_by_a_login_by_sso_false_and_by_the_setting(app, sign):
    assert app.change({}, {"bare": sign | PUBLIC}).code == OK
    assert app.admits()
    app.settings["foreignProtection"] = "warn"
    assert (app.change({}, {"bare": sign}).code, app.admits()) == (OK, True)
    app.settings["foreignProtection"] = None
    app.write(bare=sign, sso_roles="Ops")
    assert (app.job().code, app.admits(roles=(OPS,))) == (OK, True)


@pytest.mark.parametrize("sign", [AUTH_URL, {f"{PREFIX}rules": "allow cidr 10.0.0.0/8"}])
def test_a_password_from_the_dashboard_spares_the_block(app, sign):
    app.write()
    app.deploy()
    app.edit("password", value=True)

    app.write(bare=sign)
    app.deploy()

    assert app.admits(password=doors.secret("password", doors.HAND))


@pytest.mark.parametrize("sign", [AUTH_URL, MIDDLEWARE])
@pytest.mark.parametrize("service", ["web", "admin"])
def test_only_the_paths_of_a_source_without_a_live_path_wait_closed(app, sign, service):
    app.write()
    app.deploy()

    app.write({"/admin": service}, "second", bare=sign)
    app.write({"/": "web", "/docs": "docs"})

    for _ in range(3):
        assert app.job().code == OK
        assert list(map(app.answer, ("/", "/docs", "/admin"))) == ["web.red", "docs.red", ""]
    app.write({"/admin": service}, "second")
    assert (app.job().code, app.answer("/admin")) == (OK, f"{service}.red")


def test_a_closed_path_is_not_live(app):
    app.write()
    app.write({"/admin": "late"}, "second")
    app.deploy()
    app.add_services("late")

    app.write({"/admin": "late"}, "second", bare=AUTH_URL)

    assert (app.job().code, app.answer("/admin"), app.answer()) == (OK, "", "web.red")


def test_a_sign_of_pics_own_blocks_the_whole_host(app):
    app.write()
    app.deploy()

    app.write({"/admin": "admin"}, "second", bare={"SSO": "true"})

    assert (app.job().code, app.is_blocked) == (FAILED, True)


def test_a_login_on_the_second_source_closes_a_path_that_the_run_has_not_read(app):
    app.write()
    app.write({"/admin": "admin"}, "a2")
    app.deploy()
    app.write({"/admin": "admin"}, "a2", bare=AUTH_URL)

    runs = [(app.up().code, app.answer("/admin"), app.answer()) for _ in range(3)]

    assert runs == [(code, "", "web.red") for code in (FAILED, OK, OK)]
    app.write({"/admin": "admin"}, "a2")
    assert (app.up().code, app.answer("/admin")) == (OK, "admin.red")
