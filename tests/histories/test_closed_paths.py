"""A path that a source closes is closed, and nothing else goes down with it."""

import pytest

from tests.histories import objects
from tests.histories.pangolin import CLIENT, OPS
from tests.support.visits import FAILED, HELD, HOST, OK, rule, visited_host

BROKEN = {"backend_scheme": "htps"}
TWO_SITES = {"tunnel_name": "home,office"}
HIDDEN = {"/": "web", "/internal": "nowhere"}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


@pytest.mark.parametrize("is_live", [False, True])
@pytest.mark.parametrize("sites", [{}, TWO_SITES], ids=["one site", "two sites"])
def test_a_path_behind_a_missing_service_is_closed_until_the_service_comes(app, is_live, sites):
    app.settings |= {"maxRetargeted": 0, "maxRemovals": 0}
    if is_live:
        app.write(**sites)
    app.deploy()
    app.write(HIDDEN, **sites)

    assert (app.job().code, app.answer("/internal"), app.answer("/internals")) == (
        OK,
        "",
        "web.red",
    )
    assert not any(target["hcEnabled"] for target in app.targets if target["port"] == 1)
    assert app.is_settled()
    resource = app.id
    app.add_services("nowhere")
    assert (app.job().code, app.answer("/internal"), app.id) == (OK, "nowhere.red", resource)


def test_a_host_with_a_hidden_path_still_takes_edits(app):
    app.write(HIDDEN)
    app.deploy()

    app.write(HIDDEN | {"/admin": "admin"})

    assert (app.job().code, app.answer("/admin"), app.answer("/internal")) == (OK, "admin.red", "")


def test_the_status_fails_for_the_missing_service_and_advises_a_rule(app):
    app.write(HIDDEN)
    app.deploy()

    code, text = app.say("status")

    assert (code, "deny path /internal/*" in text) == (FAILED, True)


@pytest.mark.parametrize(
    "verb", [["diff"], ["plan"], ["explain", HOST], ["import"], ["status"], ["history", HOST]]
)
@pytest.mark.parametrize("is_deployed", [False, True])
def test_no_report_shows_the_address_of_a_closed_path(app, verb, is_deployed):
    app.write({"/": "web", "/docs": "docs"})
    app.deploy()
    app.write(HIDDEN)
    if is_deployed:
        assert "127.0.0.1:1" not in app.up().out

    _, text = app.say(*verb)

    assert "127.0.0.1:1" not in text
    if verb[0] in ("plan", "explain") or (verb == ["diff"] and not is_deployed):
        assert "/internal → closed" in text


@pytest.mark.parametrize("sites", [{}, TWO_SITES], ids=["one site", "two sites"])
def test_a_kept_host_drops_a_removed_path_and_closes_a_new_one(app, sites):
    app.write({"/app": "web", "/admin": "admin", "/docs": "docs"}, **sites)
    app.deploy()
    paths = {"/app": "web", "/app/new": "other", "/docs": "docs"}

    app.write(paths, **sites, **BROKEN)

    assert app.job().code == OK
    answers = list(map(app.answer, ("/app", "/admin", "/app/new", "/docs")))
    assert answers == ["web.red", "", "", "docs.red"]
    assert app.is_settled()
    app.write(paths, **sites)
    assert (app.job().code, app.answer("/app/new")) == (OK, "other.red")


def test_a_removed_path_does_not_wait_for_an_unhealthy_neighbour(app):
    app.write({"/admin": "admin", "/docs": "docs"}, health_check_path="/up")
    app.deploy()
    app.server.report_health = lambda _: None
    for target in app.server.store.targets_of(app.id):
        target["hcHealth"] = "unhealthy" if target["ip"].startswith("docs") else "healthy"
    app.delete("Service", "docs")

    app.write({"/docs": "docs"}, health_check_path="/up")

    assert (app.job().code, app.answer("/admin")) == (OK, "")


def test_a_new_path_of_a_kept_host_serves_if_its_requests_reach_that_service_already(app):
    app.write()
    app.deploy()

    app.write({"/hook": "web"}, **BROKEN)

    assert (app.job().code, app.answer("/hook"), app.answer("/settings")) == (OK, "web.red", "")
    assert app.is_settled()


@pytest.mark.parametrize(
    ("paths", "annotations"),
    [
        ({"/": "wbe", "/api": "web"}, {}),
        ({"/": "web", "/api": "wbe"}, {}),
        ({"/": "web", "/api": "web"}, {"tunnel_name": "hoem"}),
        ({"/": "web", "/api": "web"}, {"path_regex": "ture"}),
        ({"/": "web", "/api": "web"}, {"subdomain": "not a name"}),
        ({"/": "web", "/api(?!x)": "web"}, {"path_regex": "true"}),
    ],
)
def test_a_slip_changes_no_backend(app, paths, annotations):
    app.write({"/": "web", "/api": "web"})
    app.deploy()
    before = app.targets

    app.write(paths, **annotations)

    # A missing Service or an unreadable pattern may also be meant to hide a path.
    code = FAILED if "wbe" in paths.values() or "/api(?!x)" in paths else OK
    assert (app.job().code, app.targets, app.is_blocked) == (code, before, False)


@pytest.mark.parametrize("path", ["/", "/a", "/a%20b"])
@pytest.mark.parametrize(
    "rewrite", [{}, {"rewrite_path": "/x"}, {"rewrite_path": "/x", "rewrite_type": "exact"}]
)
def test_a_kept_host_recognises_each_spelling_of_its_paths(app, path, rewrite):
    app.write({path: "web"}, **rewrite)
    app.deploy()
    before = app.targets

    app.write({path: "web"}, **rewrite, **BROKEN)

    assert (app.job().code, app.targets, app.is_blocked) == (OK, before, False)


SECOND_MISTAKES = [
    {"backend_scheme": "htps"},
    {"subdomain": "not a name"},
    {"domain_name": "not a name"},
]


@pytest.mark.parametrize("mistake", SECOND_MISTAKES)
@pytest.mark.parametrize("was_live", [False, True])
def test_the_path_of_a_broken_second_ingress_never_falls_to_the_root(app, mistake, was_live):
    app.write()
    if was_live:
        app.write({"/admin": "admin"}, "second")
    app.deploy()

    app.write({"/admin": "admin"}, "second", **mistake)

    for _ in range(2):
        app.job()
        assert (app.answer("/admin"), app.answer()) == ("admin.red" if was_live else "", "web.red")
    app.write({"/admin": "admin"}, "second")
    assert (app.job().code, app.answer("/admin")) == (OK, "admin.red")


def test_an_expression_that_the_proxy_cannot_read_refuses_a_new_host(app):
    app.write()
    app.write({"/admin(?!/login)": "admin"}, "second", path_regex="true")

    app.up()

    assert app.id is None


@pytest.mark.parametrize("mistake", [*SECOND_MISTAKES, {}])
def test_a_broken_source_of_another_namespace_closes_nothing(app, mistake):
    app.write()
    app.deploy()

    app.write({"/shop": "nowhere"}, "rival", "blue", **mistake)
    app.route(rule("/cart", None), name="rival", namespace="blue")
    app.job()

    assert (app.answer("/shop"), app.answer("/cart")) == ("web.red", "web.red")


def test_a_held_retarget_closes_and_drops_paths_and_keeps_its_digest(app):
    app.settings["maxRetargeted"] = 0
    app.write({"/app": "web", "/docs": "docs"})
    app.deploy()
    app.write({"/app": "other", "/app/internal": "nowhere"})

    first, second = app.job(), app.job()

    assert (first.code, second.report["held"]) == (HELD, first.report["held"])
    assert list(map(app.answer, ("/app", "/app/internal", "/docs"))) == ["web.red", "", ""]
    assert (app.approve(first).code, app.answer("/app")) == (OK, "other.red")


def test_a_held_retarget_without_a_live_path_blocks_the_host_until_its_approval(app):
    app.settings["maxRetargeted"] = 0
    app.write({"/app": "web"})
    app.deploy()
    app.write({"/new": "other"})

    run = app.job()

    assert (run.code, app.is_blocked, app.say("status")[0]) == (HELD, True, FAILED)
    assert (app.approve(run).code, app.answer("/new")) == (OK, "other.red")


@pytest.mark.parametrize("is_live", [False, True])
@pytest.mark.parametrize("closing", [rule("/metrics", None), rule("/metrics", weight=0)])
def test_a_rule_without_backends_closes_its_path_and_is_no_mistake(app, is_live, closing):
    if is_live:
        app.route(rule("/"), rule("/metrics"))
    app.deploy()

    app.route(rule("/"), closing)

    assert (app.job().code, app.answer("/metrics"), app.answer()) == (OK, "", "web.red")
    assert app.say("status")[0] == OK


def test_a_missing_service_of_a_new_route_breaks_only_its_path(app):
    app.route(rule("/"), rule("/late", "late"))

    assert (app.job().code, app.answer("/late"), app.answer()) == (OK, "", "web.red")


def test_a_match_on_a_header_closes_nothing(app):
    app.route(rule("/"))
    app.deploy()
    canary = rule("/api", "other")
    canary["matches"][0]["headers"] = [{"name": "x-canary", "value": "1"}]

    app.route(rule("/"), canary)
    app.job()

    assert app.answer("/api") == "web.red"


def test_a_deleted_grant_closes_only_its_path(app):
    app.grant()
    app.route(rule("/"), rule("/shared", namespace="blue"))
    app.deploy()

    app.delete("ReferenceGrant", "red", "blue")

    assert (app.job().code, app.answer("/shared"), app.answer()) == (OK, "", "web.red")
    app.grant()
    assert (app.job().code, app.answer("/shared")) == (OK, "web.blue")


def delete_grant(app):
    app.delete("ReferenceGrant", "red", "blue")


def refuse_namespace(app):
    app.site.put("Gateway", "edge", "direct", objects.gateway({}, admits=False))


def drop_backends(app):
    app.route(rule("/", None))


@pytest.mark.parametrize("close", [delete_grant, refuse_namespace, drop_backends])
def test_a_host_without_a_serving_path_is_blocked_and_fails_until_the_correction(app, close):
    app.grant()
    app.route(rule("/", namespace="blue"))
    app.deploy()
    app.edit("password", value=True)
    resource, backends = app.id, app.targets

    close(app)

    for _ in range(2):
        run = app.job()
        assert (run.code, app.is_blocked, app.targets) == (FAILED, True, backends)
        assert "closed or dropped each path" in " ".join(run.err.split())
        app.site.pause(days=40)
    code, text = app.say("status")
    assert (code, "closed or dropped each path" in text, "hold" in text) == (FAILED, True, False)
    app.grant()
    app.site.put("Gateway", "edge", "direct", objects.gateway({}, admits=True))
    app.route(rule("/", namespace="blue"))
    assert (app.job().code, app.is_blocked, app.id) == (OK, False, resource)
    assert not app.admits()


def test_a_private_host_loses_its_grant_too(app):
    member = {"client": CLIENT, "roles": (OPS,)}
    app.grant()
    app.route(rule("/", namespace="blue"), visibility="private", sso_roles="Ops")
    app.deploy()
    assert app.admits(**member)

    delete_grant(app)
    app.job()

    assert not app.admits(**member)
    app.grant()
    assert (app.job().code, app.admits(**member)) == (OK, True)


def hide_grants(app):
    app.site.cluster.unlisted = {*app.site.cluster.unlisted, "ReferenceGrant"}


def delete_gateway(app):
    app.delete("Gateway", "direct", "edge")


@pytest.mark.parametrize("disturb", [hide_grants, delete_gateway])
def test_what_an_upgrade_can_cause_closes_nothing(app, disturb):
    app.grant()
    app.route(rule("/", namespace="blue"))
    app.deploy()

    disturb(app)
    app.job()

    assert app.answer() == "web.blue"


def test_a_closed_path_makes_no_host_a_second_name_of_another(app):
    app.write(HIDDEN)
    app.deploy()
    app.edit("password", value=True)
    app.up("--full")
    body = objects.ingress("b", {}, 80)
    paths = body["spec"]["rules"][0]["http"]["paths"]
    paths[0]["backend"]["service"]["name"] = "other"
    hidden = {"service": {"name": "nowhere", "port": {"number": 80}}}
    paths.append({"path": "/internal", "pathType": "Prefix", "backend": hidden})
    app.site.put("Ingress", "red", "b", body)

    assert (app.job().code, "b.example.com" in app.lab.ids) == (OK, True)


def test_the_only_live_path_does_not_close_in_a_green_run_beside_a_new_one(app):
    app.route(rule("/admin", "admin"))
    app.deploy()
    conditional = rule("/admin", "admin")
    conditional["matches"][0]["method"] = "GET"

    app.route(rule("/"), conditional)

    assert (app.up().code, app.answer("/admin"), app.answer()) == (FAILED, "", "web.red")
