"""A harmless header or redirect stops nothing, whatever carries it, on a new host or a live one."""

import pytest

from tests.support.signs import MIDDLEWARES, NGINX, put_middleware, with_filters
from tests.support.visits import FAILED, OK, rule, visited_host

pytestmark = pytest.mark.slow


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def modify_request(**change):
    return {"type": "RequestHeaderModifier", "requestHeaderModifier": change}


def set_response(name, value):
    change = {"set": [{"name": name, "value": value}]}
    return {"type": "ResponseHeaderModifier", "responseHeaderModifier": change}


def write_middleware(app, headers):
    spec = {"headers": {"stsSeconds": 60, "customRequestHeaders": headers}}
    app.write({"/": "web", "/store": "web"}, bare={MIDDLEWARES: put_middleware(app, spec)})


def write_snippet(app, snippet):
    app.write({"/": "web", "/store": "web"}, bare={f"{NGINX}configuration-snippet": snippet})


def write_filter(app, added):
    app.delete("Ingress", "a")
    app.route(with_filters(rule("/store"), added), rule("/"))


NO_FRAMES, NO_SNIFF = set_response("X-Frame-Options", "DENY"), set_response("X-Sniff", "no")
HARMLESS = {
    "the scheme": (write_middleware, {"X-Forwarded-Proto": "https"}),
    "no ranges": (write_middleware, {"range": ""}),
    "a trailing slash": (write_snippet, 'if ($uri = "/store") { return 302 /store/; }'),
    "an exact location": (write_snippet, "location = /store { return 301 /store/ui; }"),
    "one rule without ranges": (write_filter, modify_request(remove=["Range"])),
    "one rule with a response header": (write_filter, NO_FRAMES),
}
UNCLEAR = {
    "another scheme": (write_middleware, {"X-Forwarded-Proto": "http"}),
    "a user": (write_middleware, {"X-Forwarded-Proto": "https", "Remote-User": ""}),
    "a redirect upwards": (write_snippet, 'if ($uri = "/store") { return 302 /; }'),
    "a redirect of many paths": (write_snippet, 'if ($uri ~ "^/store") { return 302 /store/x; }'),
    "a redirect to another host": (
        write_snippet,
        'if ($uri = "/store") { return 302 https://example.org/store/; }',
    ),
}


@pytest.mark.parametrize("is_live", [False, True])
@pytest.mark.parametrize("case", HARMLESS)
def test_what_is_harmless_stops_no_path_and_fails_no_run(app, case, is_live):
    if is_live:
        app.write()
        app.deploy()
    write, value = HARMLESS[case]

    write(app, value)

    assert (app.job().code, app.answer(), app.answer("/store/x")) == (OK, "web.red", "web.red")


@pytest.mark.parametrize("case", UNCLEAR)
def test_anything_else_refuses_a_new_host_and_fails_a_live_one(app, case):
    write, value = UNCLEAR[case]
    write(app, value)
    assert (app.job().code, app.id) == (OK, None)
    app.write()
    app.deploy()

    write(app, value)

    assert app.job().code == FAILED


def test_a_rule_that_names_a_user_still_waits(app):
    naming = modify_request(set=[{"name": "Remote-User", "value": "ann"}])
    app.route(with_filters(rule("/store"), naming, NO_FRAMES), rule("/"))

    app.job()

    assert (app.answer(), app.answer("/store/x")) == ("web.red", "")


def test_a_host_gains_the_headers_of_all_rules_and_keeps_those_of_any(app):
    def deploy(root, store):
        app.route(with_filters(rule("/"), *root), with_filters(rule("/store"), *store))
        run = app.job()
        headers = app.server.store.resources[app.id]["responseHeaders"] or ()
        return run.code, [header["name"] for header in headers], "differ in" in run.err

    assert deploy([NO_FRAMES], []) == (OK, [], True)
    assert deploy([NO_FRAMES], [NO_FRAMES]) == (OK, ["X-Frame-Options"], False)
    assert deploy([NO_FRAMES], [NO_SNIFF]) == (OK, ["X-Frame-Options"], True)
    assert deploy([], []) == (OK, [], False)
