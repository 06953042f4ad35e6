"""A mistake stops only its own path or setting, on a live host and on a new one."""

import pytest

from tests.histories import dashboard
from tests.support.visits import AUTH_URL, FAILED, HELD, HOST, OK, rule, visited_host

STOPPING = [
    {"backend_scheme": "htps"},
    {"rewrite_type": "exact"},
    {"host_header": "not a name"},
    {"tls_server_name": "not a name"},
    {"path_regex": "ture"},
    {"tunnel_name": ""},
    {"subdomain": "not a name"},
    {"domain_name": "not a name"},
]
BAD_SCHEME = STOPPING[0]
MIRROR = {"type": "RequestMirror", "requestMirror": {"backendRef": {"name": "web", "port": 80}}}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def answers(app, *paths):
    return [app.answer(path).removesuffix(".red") for path in paths]


def split(path, *services, **first):
    """Return a rule with several backends."""
    backends = [{"name": name, "port": 80} for name in services]
    backends[0] |= first
    return rule(path) | {"backendRefs": backends}


def matching(path, service="other", **condition):
    written = rule(path, service)
    written["matches"][0] |= condition or {"headers": [{"name": "x-canary", "value": "1"}]}
    return written


def with_header(path, service, value):
    modifier = {"set": [{"name": "X-Stage", "value": value}]}
    filters = [{"type": "RequestHeaderModifier", "requestHeaderModifier": modifier}]
    return rule(path, service) | {"filters": filters}


def test_the_other_paths_follow_their_edits_beside_a_stale_path(app):
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.delete("Service", "docs")

    app.write({"/": "other", "/docs": "docs", "/admin": "admin"})

    assert app.job().code == OK
    assert answers(app, "/", "/docs", "/admin") == ["other", "docs", "admin"]
    assert app.is_settled()
    assert app.say("status")[0] == FAILED


def test_a_mistyped_path_keeps_its_backend_beside_an_edit(app):
    app.write({"/": "web", "/admin": "admin"})
    app.deploy()

    app.write({"/": "wbe", "/admin": "other"})

    assert (app.job().code, answers(app, "/", "/admin")) == (FAILED, ["web", "other"])
    assert "web" in app.say("explain", HOST)[1]
    assert "/ → closed" not in app.say("explain", HOST)[1]


def test_a_switch_beside_a_stale_path_is_held_by_the_limit(app):
    app.settings["maxRetargeted"] = 0
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.delete("Service", "docs")
    app.write({"/": "other", "/docs": "docs"})

    run = app.job()

    assert (run.code, answers(app, "/")) == (HELD, ["web"])
    assert (app.approve(run).code, answers(app, "/", "/docs")) == (OK, ["other", "docs"])


def test_a_stale_path_opens_no_path_behind_another_controllers_login(app):
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.delete("Service", "docs")

    app.write({"/admin": "admin"}, "second", bare=AUTH_URL)

    for _ in range(2):
        app.job()
        assert answers(app, "/", "/admin") == ["web", ""]


@pytest.mark.parametrize("mistake", STOPPING, ids=lambda mistake: next(iter(mistake)))
@pytest.mark.parametrize("order", [1, -1], ids=["younger", "older"])
def test_an_invalid_setting_stops_the_paths_of_its_source_alone(app, mistake, order):
    for name, paths in [("a", {"/": "web"}), ("second", {"/admin": "admin"})][::order]:
        app.write(paths, name)
        app.site.pause(seconds=10)
    app.deploy()

    app.write({"/": "other"})
    app.write({"/admin": "docs", "/docs": "docs"}, "second", **mistake)

    assert app.job().code == FAILED
    assert answers(app, "/", "/admin", "/docs") == ["other", "admin", ""]
    app.write({"/admin": "admin", "/docs": "docs"}, "second", **mistake)
    assert app.is_settled()


@pytest.mark.parametrize("mistake", STOPPING, ids=lambda mistake: next(iter(mistake)))
def test_a_new_host_is_exposed_without_the_paths_of_such_a_source(app, mistake):
    app.write()
    app.write({"/admin": "admin"}, "second", **mistake)

    assert (app.job().code, answers(app, "/", "/admin")) == (OK, ["web", ""])
    assert app.is_settled()


def test_the_host_keeps_its_site_while_the_oldest_source_names_a_missing_one(app):
    app.write(tunnel_name="office")
    app.site.pause(seconds=10)
    app.write({"/admin": "admin"}, "second")
    app.deploy()
    sites = {target["siteId"] for target in app.targets}

    app.write({"/": "docs"}, tunnel_name="ofice")
    app.write({"/admin": "other"}, "second")

    assert (app.job().code, answers(app, "/", "/admin")) == (FAILED, ["web", "other"])
    assert {target["siteId"] for target in app.targets} == sites


def test_the_protection_of_a_waiting_source_covers_the_new_host(app):
    app.write()
    app.write({"/admin": "admin"}, "second", sso="true", **BAD_SCHEME)

    assert (app.job().code, app.id is None, app.admits()) == (OK, False, False)


@pytest.mark.parametrize(
    "mistake",
    [{"sso_users": ""}, {"enabled": "flase"}, {"internal": "true"}, {"rewite_path": "/x"}],
    ids=lambda mistake: next(iter(mistake)),
)
def test_a_doubt_about_a_protection_still_refuses_the_whole_new_host(app, mistake):
    app.write()
    app.write({"/admin": "admin"}, "second", **mistake, **BAD_SCHEME)

    app.job()

    assert app.id is None


def test_a_mistake_in_a_protection_still_stops_all_paths(app):
    app.write(sso="true")
    app.deploy()
    before = app.targets

    app.write({"/": "other"}, sso="true")
    app.write({"/": "other"}, "second", sso_users="")
    app.job()

    assert app.targets == before


@pytest.mark.parametrize(
    ("service", "mistake"),
    [("nowhere", {}), ("admin", BAD_SCHEME), ("admin", {"path_regex": "ture"})],
)
def test_a_new_host_is_refused_if_a_waiting_path_means_more_than_pic_can_close(
    app, service, mistake
):
    app.write()
    app.write({"/(.*)": service}, "second", **mistake)

    app.job()

    assert app.id is None


@pytest.mark.parametrize("mistake", [BAD_SCHEME, {"rewrite_type": "exact"}])
def test_a_waiting_source_keeps_the_requests_that_both_versions_send_to_one_service(app, mistake):
    app.write({"/app": "web", "/docs": "docs"})
    app.deploy()

    app.write({"/": "web", "/app/admin": "nowhere"}, **mistake)

    assert app.job().code == OK
    assert answers(app, "/app/x", "/app/admin", "/docs", "/") == ["web", "", "", ""]
    assert app.is_settled()


@pytest.mark.parametrize(
    ("service", "bare"), [("other", {}), ("web", AUTH_URL)], ids=["another Service", "a login"]
)
def test_it_keeps_none_that_the_new_version_sends_elsewhere(app, service, bare):
    app.write({"/app": "web"})
    app.deploy()

    app.write({"/": service}, bare=bare, **BAD_SCHEME)

    assert (app.job().code, answers(app, "/app")) == (FAILED, [""])


def test_a_deleted_path_does_not_stay_in_front_of_a_closed_expression(app):
    app.route(rule("/app"))
    app.deploy()
    hiding = rule("/app/admin.*", None)
    hiding["matches"][0]["path"]["type"] = "RegularExpression"

    app.route(rule("/") | {"filters": [MIRROR]}, hiding)
    app.job()

    assert answers(app, "/app/admin") == [""]


def test_a_waiting_path_keeps_no_backend_of_another_namespace(app):
    app.settings["tenants"] = "one"
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.delete("Ingress", "a")

    app.write({"/": "web", "/docs": "docs"}, namespace="blue")
    app.job()

    assert answers(app, "/", "/docs") == ["web.blue", ""]


def read_checks(app):
    return {target["hcPath"] for target in app.targets if target["hcEnabled"]}


@pytest.mark.parametrize("slip", [{"health_check_interval": "often"}, {"health_check_mode": "tcp"}])
@pytest.mark.parametrize("old", [{}, {"health_check_path": "/up"}], ids=["none", "a check"])
def test_an_invalid_health_check_keeps_the_old_one_and_stops_nothing(app, slip, old):
    app.write(**old)
    app.deploy()

    app.write({"/": "other"}, health_check_path="/new", **slip)

    assert (app.job().code, answers(app, "/"), read_checks(app)) == (OK, ["other"], {*old.values()})
    assert app.is_settled()
    app.write({"/": "other"})
    assert (app.job().code, read_checks(app)) == (OK, set())


@pytest.mark.parametrize("was_sticky", [False, True])
def test_an_invalid_sticky_session_keeps_its_value_and_stops_nothing(app, was_sticky):
    app.write(sticky_session=str(was_sticky))
    app.deploy()

    app.write({"/": "other"}, sticky_session="maybe")

    assert (app.job().code, answers(app, "/")) == (OK, ["other"])
    assert app.server.store.resources[app.id]["stickySession"] == was_sticky
    assert app.is_settled()


@pytest.mark.parametrize(
    "slip",
    [
        {"health_check_path": "up"},
        {"sticky_session": "maybe"},
        {"helth_check_path": "/up"},
        {"sticky_sessions": "true"},
    ],
    ids=lambda slip: next(iter(slip)),
)
def test_such_a_slip_gives_a_new_host_the_default(app, slip):
    app.write(**slip)

    assert (app.job().code, answers(app, "/"), read_checks(app)) == (OK, ["web"], set())
    assert not app.server.store.resources[app.id]["stickySession"]


def test_a_waiting_path_keeps_the_host_header(app):
    app.write()
    app.write({"/admin": "admin"}, "second", host_header="inner.example.com")
    app.deploy()

    app.write({"/admin": "admin"}, "second", host_header="not a name")
    app.job()

    assert app.server.store.resources[app.id]["setHostHeader"] == "inner.example.com"


@pytest.mark.parametrize(
    "waiting",
    [split("/admin", "other", "docs", weight=9), rule("/admin", "other") | {"filters": [MIRROR]}],
    ids=["weights", "a filter"],
)
@pytest.mark.parametrize("is_live", [False, True])
def test_a_rule_that_pangolin_cannot_express_waits_alone(app, waiting, is_live):
    if is_live:
        app.route(rule("/"), rule("/admin", "admin"))
    app.deploy()

    app.route(rule("/", "other"), waiting)

    expected = (FAILED, ["other", "admin"]) if is_live else (OK, ["other", ""])
    for _ in range(2):
        assert (app.job().code, answers(app, "/", "/admin")) == expected


@pytest.mark.parametrize(
    ("kind", "answer"), [("ExternalAuth", ""), ("ExtensionRef", ""), ("RequestMirror", "web")]
)
def test_a_new_path_behind_a_filter_that_may_be_a_login_is_closed(app, kind, answer):
    app.route(rule("/"))
    app.deploy()

    app.route(rule("/"), rule("/admin") | {"filters": [{"type": kind}]})

    assert (app.job().code, answers(app, "/", "/admin")) == (OK, ["web", answer])


def test_the_backends_that_exist_serve_beside_a_missing_one(app):
    app.route(split("/", "web", "later"), split("/api", "later", "never"))

    assert (app.job().code, answers(app, "/", "/api")) == (OK, ["web", ""])
    assert app.say("status")[0] == FAILED


@pytest.mark.parametrize("condition", [{}, {"method": "POST"}], ids=["header", "method"])
def test_a_live_path_whose_only_rule_gains_a_match_is_closed_and_fails_once(app, condition):
    app.route(rule("/"), rule("/admin", "admin"))
    app.deploy()
    app.route(rule("/"), matching("/admin", "admin", **condition))

    assert app.say("diff")[1].count("goes offline") >= 1
    run = app.job()

    assert (run.code, answers(app, "/", "/admin")) == (FAILED, ["web", ""])
    assert "/admin" in run.err
    assert app.is_settled()


@pytest.mark.parametrize("order", [1, -1], ids=["last", "first"])
@pytest.mark.parametrize("is_live", [False, True])
def test_a_canary_closes_nothing(app, order, is_live):
    if is_live:
        app.route(rule("/"))
    app.deploy()

    app.route(*[rule("/", "docs"), matching("/")][::order])

    assert (app.job().code, answers(app, "/")) == (OK, ["docs"])


def test_a_new_host_closes_a_path_that_has_only_a_rule_with_a_match(app):
    app.route(rule("/"), matching("/admin", "admin"))

    assert (app.job().code, answers(app, "/", "/admin")) == (OK, ["web", ""])
    assert app.is_settled()


def test_a_new_host_is_refused_if_a_match_hides_some_requests_of_a_path(app):
    app.route(rule("/"), matching("/", None, method="POST"))

    app.job()

    assert app.id is None


def test_a_rule_with_other_headers_than_the_host_waits_alone(app):
    app.route(with_header("/", "web", "old"), with_header("/admin", "admin", "old"))
    app.deploy()

    app.route(with_header("/", "other", "old"), with_header("/admin", "docs", "new"))

    assert (app.job().code, answers(app, "/", "/admin")) == (FAILED, ["other", "admin"])
    assert "new" not in str(app.server.store.resources[app.id]["headers"])
    assert "old" in str(app.server.store.resources[app.id]["headers"])
    app.route(with_header("/", "other", "old"), with_header("/admin", "admin", "new"))
    assert app.is_settled()


def test_a_waiting_rule_changes_no_header(app):
    app.route(with_header("/", "web", "old"))
    app.deploy()

    app.route(
        with_header("/", "web", "new")
        | {"backendRefs": split("/", "web", "docs", weight=9)["backendRefs"]}
    )
    app.job()

    assert "old" in str(app.server.store.resources[app.id]["headers"])


@pytest.mark.parametrize("mistake", [{"internal": "true"}, BAD_SCHEME, {"sso_users": ""}])
def test_each_run_fails_while_a_lost_host_cannot_return(app, mistake):
    app.write(sso="true")
    app.deploy()
    app.write(sso="true", **mistake)
    app.job()

    dashboard.remove(app.server, HOST)

    for _ in range(3):
        run = app.job()
        assert (run.code, app.id, "1 host is down" in run.err) == (FAILED, None, True)
        app.site.pause(days=40)
    assert app.say("status")[0] == FAILED
    app.write(sso="true")
    assert (app.job().code, app.id is None) == (OK, False)


def test_a_host_that_someone_has_taken_back_is_not_lost(app):
    app.write()
    app.deploy()
    app.write(**BAD_SCHEME)

    dashboard.edit_identifier(app.server, HOST)

    assert (app.job().code, answers(app, "/")) == (OK, ["web"])


def test_the_runs_pass_again_once_its_source_is_deleted(app):
    app.write()
    app.deploy()
    dashboard.remove(app.server, HOST)
    app.write(**BAD_SCHEME)
    assert app.job().code == FAILED

    app.delete("Ingress", "a")
    assert app.job().code == OK

    app.write(**BAD_SCHEME)
    assert app.job().code == OK


@pytest.mark.parametrize(("service", "code"), [("admin", FAILED), ("nowhere", OK)])
def test_a_host_that_returns_without_the_backend_of_a_waiting_path_fails_once(app, service, code):
    app.write({"/": "web", "/admin": service})
    app.deploy()
    app.write({"/": "web", "/admin": "nowhere"})
    app.job()

    dashboard.remove(app.server, HOST)

    assert (app.job().code, answers(app, "/", "/admin")) == (code, ["web", ""])
    assert app.is_settled()
