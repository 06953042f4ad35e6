"""A route's redirect closes its path only if it may hide something."""

import pytest

from tests.histories import objects
from tests.support.visits import FAILED, HOST, OK, rule, visited_host

HSTS = {
    "type": "ResponseHeaderModifier",
    "responseHeaderModifier": {"set": [{"name": "Strict-Transport-Security", "value": "1"}]},
}
LOGIN = {"type": "ExternalAuth", "externalAuth": {"protocol": "HTTP"}}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def redirect(path, to="", kind="PathPrefix", *others, **target):
    if to:
        target["path"] = {"type": "ReplaceFullPath", "replaceFullPath": to}
    filters = [{"type": "RequestRedirect", "requestRedirect": target}, *others]
    return {"matches": [{"path": {"type": kind, "value": path}}], "filters": filters}


def path_of(written):
    return written["matches"][0]["path"]["value"]


HARMLESS = [
    redirect("/", "/ui/", "Exact"),
    redirect("/app", "/app/", "Exact"),
    redirect("/app", "/app/start", "Exact", HSTS, hostname=HOST),
    redirect("/.well-known/caldav", "/dav", "Exact"),
    redirect("/.well-known/caldav", hostname="b.example.com"),
]
HIDING = [
    redirect("/admin", "/"),
    redirect("/admin", "/", "Exact"),
    redirect("/admin", "/admin/login"),
    redirect("/admin", "/administration", "Exact"),
    redirect("/admin", "/admin/../", "Exact"),
    redirect("/admin", "/admin/x", "Exact", hostname="b.example.com"),
    redirect("/admin", "/admin/x", "Exact", LOGIN),
    redirect("/admin", "/", scheme="https"),
    redirect("/.well-known-not", "/"),
]


@pytest.mark.parametrize("harmless", HARMLESS, ids=path_of)
@pytest.mark.parametrize("is_live", [False, True])
def test_the_backend_answers_in_place_of_a_redirect_that_hides_nothing(app, harmless, is_live):
    if is_live:
        app.route(rule("/"))
    app.deploy()

    app.route(harmless, rule("/", "other"))

    assert (app.job().code, app.answer(path_of(harmless))) == (OK, "other.red")


@pytest.mark.parametrize("hiding", HIDING, ids=path_of)
@pytest.mark.parametrize("is_live", [False, True])
def test_any_other_redirect_closes_only_its_path(app, hiding, is_live):
    if is_live:
        app.route(rule("/"))
    app.deploy()

    app.route(hiding, rule("/", "other"))

    assert (app.job().code, app.answer(path_of(hiding)), app.answer()) == (OK, "", "other.red")


@pytest.mark.parametrize("mistake", [{}, {"backend_scheme": "htps"}], ids=["alone", "and a slip"])
def test_a_live_path_that_turns_into_a_redirect_fails_once(app, mistake):
    app.route(rule("/"), rule("/admin", "admin"))
    app.deploy()

    app.route(rule("/"), redirect("/admin", "/"), **mistake)

    assert (app.job().code, app.answer("/admin")) == (FAILED, "")
    assert app.is_settled()


def test_a_route_with_only_a_harmless_redirect_joins_an_ingress_with_its_login(app):
    app.write()
    app.route(HARMLESS[0], sso="true")

    assert (app.job().code, app.id is None, app.admits()) == (OK, False, False)


def attach(app, listener, *rules):
    body = objects.route("a", {}, 80)
    parent = {"name": "direct", "namespace": "edge", "sectionName": listener}
    body["spec"] |= {"parentRefs": [parent], "rules": list(rules)}
    app.site.put("HTTPRoute", "red", listener, body)
    app.site.pause(seconds=10)


def add_secure_listener(app):
    gateway = objects.gateway({}, admits=True)
    (plain,) = listeners = gateway["spec"]["listeners"]
    listeners.append(plain | {"name": "https", "port": 443, "protocol": "HTTPS"})
    app.site.put("Gateway", "edge", "direct", gateway)


@pytest.mark.parametrize(
    "upgrade",
    [
        redirect("/", "", "PathPrefix", HSTS, scheme="https"),
        redirect("/", scheme="https", port=8443),
        redirect("/", "/start", scheme="https"),
        redirect("/app", "/start", scheme="https"),
    ],
    ids=["a header", "a port", "a path", "a folder"],
)
def test_an_older_route_for_http_may_redirect_to_https_in_any_way(app, upgrade):
    add_secure_listener(app)
    attach(app, "http", upgrade)
    attach(app, "https", rule("/"))

    assert (app.job().code, app.answer("/app")) == (OK, "web.red")


def test_a_redirect_from_http_to_another_host_exposes_nothing(app):
    add_secure_listener(app)
    attach(app, "http", redirect("/", scheme="https", hostname="b.example.com"))
    attach(app, "https", rule("/"))

    app.job()

    assert app.id is None


def test_a_redirect_to_https_hides_a_path_that_no_route_serves_there(app):
    add_secure_listener(app)
    attach(app, "http", rule("/"), redirect("/admin", "/", scheme="https"))

    assert (app.job().code, app.answer("/admin"), app.answer()) == (OK, "", "web.red")
