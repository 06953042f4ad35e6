"""An acceptance covers only the paths, Services and rules that pic has shown."""

import pytest

from tests.histories import filters, objects
from tests.support.signs import MIDDLEWARES, put_middleware, with_filters
from tests.support.visits import FAILED, HOST, OK, rule, visited_host

pytestmark = pytest.mark.slow

REFERENCE = "password-secret-ref"
API, DENIAL = "allow path /api/*", "deny path /api/admin/*"


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def accept(app):
    (finding,) = app.job().report["findings"]
    assert app.up("--acknowledge", finding["digest"]).code == OK


def accept_rules(app, *rules):
    app.write(sso_roles="Ops")
    app.deploy()
    app.edit("rules", rules)
    accept(app)


def test_an_accepted_filter_fails_again_on_a_further_rule_but_not_on_fewer(app):
    put_middleware(app, {"plugin": {"guard": {}}})
    plain = [rule(path) for path in ("/blog", "/docs", "/admin")]
    guarded = [with_filters(written, filters.name_middleware("door")) for written in plain]
    app.route(*plain)
    app.deploy()
    app.route(*guarded[:2], plain[2])
    accept(app)

    app.route(guarded[0], *plain[1:])
    assert app.job().code == OK
    app.route(guarded[0], plain[1], guarded[2])
    assert app.job().code == FAILED


@pytest.mark.parametrize(
    ("rules", "code"), [((API,), FAILED), ((DENIAL, API, "deny country AQ"), OK)]
)
def test_an_accepted_allow_depends_on_the_rules_above_it(app, rules, code):
    accept_rules(app, DENIAL, API)

    app.edit("rules", rules)

    assert app.job().code == code


@pytest.mark.parametrize(("path", "code"), [("/api/admin", FAILED), ("/admin", OK)])
def test_an_accepted_allow_fails_again_if_strangers_reach_a_further_service(app, path, code):
    accept_rules(app, API)

    app.write({path: "admin"}, "admin", sso_roles="Ops")

    assert (app.job().code, bool(app.answer(path))) == (code, code == FAILED)


def test_a_finding_shows_the_rules_and_the_services_that_its_digest_accepts(app):
    app.write({"/": "web", "/api/v2": "other", "/admin": "admin"}, sso_roles="Ops")
    app.deploy()

    app.edit("rules", (DENIAL, API))

    extent = f"{API} below {DENIAL}; strangers get to /api/v2 → other, / → web"
    assert extent in app.job().err


def test_a_middleware_that_pic_may_not_list_cannot_be_accepted(app):
    app.write()
    app.deploy()
    app.site.cluster.unlisted.add("Middleware")

    app.write(bare={MIDDLEWARES: put_middleware(app, {"compress": {}})})

    run = app.job()
    assert (run.code, "--acknowledge" in run.err) == (FAILED, False)


def test_a_secret_that_pic_may_not_use_cannot_be_accepted_while_its_password_works(app):
    app.write(**{REFERENCE: "door"})
    app.deploy()

    app.site.put("Secret", "red", "door", objects.secret("red", "first") | {"metadata": {}})

    run = app.job()
    assert (run.code, "--acknowledge" in run.err) == (FAILED, False)


def test_the_block_for_a_missing_secret_can_be_accepted(app):
    app.write()
    app.deploy()
    app.write(**{REFERENCE: "late"})

    accept(app)

    assert (app.job().code, app.is_blocked) == (OK, True)


def test_each_run_says_whom_an_accepted_finding_lets_in(app):
    accept_rules(app, "allow path /*")
    app.site.pause(days=400)

    run = app.job()

    (line,) = (line for line in (run.out + run.err).splitlines() if line.startswith("Accepted"))
    assert (run.code, HOST in line, "PUBLIC" in line) == (OK, True, True)
