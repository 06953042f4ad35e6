"""A login or a block that pic imposes ends with its cause, and no other one does."""

import pytest

from tests.histories import filters, objects
from tests.histories.luck import Luck
from tests.histories.pangolin import ADMIN, OPS
from tests.histories.steps import Kill
from tests.support.controllers import MIDDLEWARES, TRAEFIK
from tests.support.rebuilding import TRUSTED
from tests.support.visits import FAILED, HELD, HOST, OK, visited_host

ADMINISTRATOR, OPERATOR = {"user": "admin", "roles": (ADMIN,)}, {"user": "ops", "roles": (OPS,)}
LISTED = {MIDDLEWARES: "red-list@kubernetescrd"}
DENIAL = {"rules": "deny path /admin/*"}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


@pytest.mark.parametrize("value", ["flase", "ture", ""])
@pytest.mark.parametrize("correction", [{}, {"sso": "false"}], ids=["deleted", "false"])
@pytest.mark.parametrize("others", [{}, DENIAL, {"backend_scheme": "htps"}], ids=str)
def test_an_invalid_sso_fails_each_run_and_ends_with_its_correction(app, value, correction, others):
    app.write(**DENIAL if others == DENIAL else {})
    app.deploy()

    app.write(sso=value, **others)

    assert [app.job().code, app.job().code, app.say("status")[0]] == [FAILED] * 3
    assert (app.admits(), app.admits(**ADMINISTRATOR)) == (False, True)
    app.write(**correction, **others)
    assert (app.job().code, app.admits()) == (OK, True)


@pytest.mark.parametrize(
    "versions",
    [
        [{"sso": "true"}, {"sso": ""}],
        [{"sso": "required"}],
        [{}, {"sso": "ture"}, {"sso": "true"}],
        [{}, {"sso": "ture", "sso_roles": "Ops"}],
        [{}, {"sso": "ture"}, {"sso": "true"}, {"sso": "ture"}],
    ],
    ids=["had a login", "was born with it", "was corrected to true", "has roles", "slips again"],
)
def test_the_login_stays_if_the_host_was_not_public_before_the_value(app, versions):
    for annotations in versions:
        app.write(**annotations)
        app.job()

    app.write()

    assert (app.job().code, app.admits()) == (HELD, False)


def test_the_login_stays_after_a_wider_access_was_approved_behind_it(app):
    app.write(**DENIAL)
    app.deploy()
    app.write(sso="ture")
    app.approve(app.job())

    app.write()

    assert (app.job().code, app.admits("/admin/x")) == (HELD, False)


def test_a_password_from_the_dashboard_outlasts_the_imposed_login(app):
    app.write()
    app.deploy()
    app.write(sso="ture")
    app.job()
    app.edit("password", value=True)

    app.write()
    app.job()

    assert not app.admits()


@pytest.mark.parametrize(("old", "is_public"), [({}, True), ({"sso": "false"}, False)])
def test_the_default_login_comes_only_if_the_deleted_key_was_an_opt_out(app, old, is_public):
    app.write(**old)
    app.deploy()
    app.settings["defaultLogin"] = True
    app.deploy()
    app.write(sso="flase")
    app.job()
    app.job()

    app.write()

    assert (app.job().code, app.admits()) == (OK, is_public)


@pytest.fixture
def proxied(app):
    """The host leads to Traefik, and both namespaces have Middlewares."""
    app.settings |= {"controllers": [TRAEFIK], "tenants": "one"}
    controller = {"spec": {"controller": "traefik.io/ingress-controller"}}
    app.site.put("IngressClass", "", "traefik", controller)
    for namespace in ("red", "blue"):
        for name, spec in filters.MIDDLEWARES.items():
            app.site.put("Middleware", namespace, name, {"spec": spec})
    return app


def expose(app, bare=(), **annotations):
    app.lab.expose("a", "controller", bare=bare, **annotations)
    return app.job()


@pytest.mark.parametrize("bare", [{}, LISTED], ids=["without the list", "with it"])
def test_a_login_ends_the_block_for_a_list(proxied, bare):
    expose(proxied)
    assert (expose(proxied, LISTED).code, proxied.is_blocked) == (FAILED, True)

    run = expose(proxied, bare, sso_roles="Ops")

    assert (run.code, proxied.admits(**OPERATOR), proxied.admits()) == (OK, True, False)


def test_the_block_ends_with_the_list_if_the_host_was_public(proxied):
    expose(proxied)
    expose(proxied, LISTED)
    proxied.job()

    run = expose(proxied)

    assert (run.code, proxied.admits(), "block-access" in run.out) == (OK, True, False)


def test_a_login_that_an_allow_skips_ends_no_block(proxied):
    expose(proxied)
    expose(proxied, LISTED)

    expose(proxied, LISTED, sso="true", rules="allow path /api/*")

    assert proxied.is_blocked


@pytest.mark.parametrize("was_listed", [False, True])
def test_the_block_outlasts_the_list_if_the_host_had_a_login(proxied, was_listed):
    proxied.settings["autoApprove"] = "explicit"
    expose(proxied, LISTED if was_listed else {}, sso="true")
    run = expose(proxied, LISTED, sso="false")
    if run.code == HELD:
        proxied.approve(run)
    assert proxied.is_blocked

    run = expose(proxied, sso="false")

    assert (run.code, proxied.admits()) == (HELD, False)
    assert (proxied.approve(run).code, proxied.admits()) == (OK, True)


def test_the_block_stays_while_pic_cannot_see_the_list(proxied):
    expose(proxied)
    expose(proxied, LISTED)

    proxied.site.cluster.unlisted = {*proxied.site.cluster.unlisted, "Middleware"}
    proxied.job()

    assert proxied.is_blocked


def test_the_block_stays_if_an_unknown_filter_replaces_the_list(proxied):
    expose(proxied)
    expose(proxied, LISTED)

    run = expose(proxied, {MIDDLEWARES: "red-plugin@kubernetescrd"})

    assert (run.code, proxied.is_blocked) == (HELD, True)


def test_a_block_of_the_owner_outlasts_that_for_a_list(proxied):
    expose(proxied)
    expose(proxied, LISTED)
    expose(proxied, LISTED, block_access="true")

    assert (expose(proxied).code, proxied.is_blocked) == (HELD, True)


@pytest.mark.parametrize(("name", "is_blocked"), [("a", False), ("a2", True)], ids=["/", "/admin"])
def test_the_list_of_a_foreign_ingress_without_a_host_ends_with_it(proxied, name, is_blocked):
    expose(proxied)
    body = objects.ingress(name, {MIDDLEWARES: "blue-list@kubernetescrd"}, 80, "traefik")
    del body["spec"]["rules"][0]["host"]

    proxied.site.put("Ingress", "blue", "z", body)
    proxied.job()

    assert proxied.is_blocked == is_blocked
    proxied.delete("Ingress", "z", "blue")
    assert (proxied.job().code, proxied.admits()) == (OK, True)


@pytest.fixture
def shared(app):
    """The host leads to a Gateway."""
    entry = {"gateway": "edge/public", "target": "gateway", "service": "proxy:80"}
    app.settings["gateways"] = [entry | TRUSTED | {"status": "ignore"}]
    return app


def add_foreign_route(app, name, hostnames=(), **annotations):
    """Apply a route of blue, at /admin if its name ends in 2."""
    body = objects.route(name, {key.replace("_", "-"): it for key, it in annotations.items()}, 80)
    body["spec"] |= {"parentRefs": [{"name": "public", "namespace": "edge"}]}
    body["spec"]["hostnames"] = list(hostnames)
    app.site.put("HTTPRoute", "blue", "z", body)


PROTECTIONS = [{"sso": "true"}, {"sso_roles": "Ops"}, {"block_access": "true"}]
NAMELESS = [(), ("*.example.com",)]


@pytest.mark.parametrize("protection", PROTECTIONS, ids=str)
@pytest.mark.parametrize("hostnames", NAMELESS, ids=str)
@pytest.mark.parametrize(("name", "is_public"), [("a", True), ("a2", False)], ids=["/", "/admin"])
def test_a_foreign_route_imposes_only_at_further_paths_and_only_while_it_exists(
    shared, protection, hostnames, name, is_public
):
    shared.lab.expose("a", "gateway")
    shared.deploy()

    add_foreign_route(shared, name, hostnames, **protection)
    shared.job()

    assert shared.admits() == is_public
    shared.delete("HTTPRoute", "z", "blue")
    assert (shared.job().code, shared.admits()) == (OK, True)


@pytest.mark.parametrize("writes", range(2))
@pytest.mark.parametrize("protection", PROTECTIONS, ids=str)
def test_what_it_has_imposed_also_ends_after_a_killed_run(shared, protection, writes):
    shared.lab.expose("a", "gateway")
    shared.deploy()
    add_foreign_route(shared, "a2", **protection)
    shared.job()
    shared.delete("HTTPRoute", "z", "blue")
    shared.server.luck = Luck(Kill(writes))
    shared.lab.pic("up", "--yes")
    shared.server.luck = Luck()

    assert (shared.job().code, shared.admits()) == (OK, True)


@pytest.mark.parametrize("name", ["a", "a2"], ids=["/", "/admin"])
def test_the_login_of_a_route_that_was_there_first_stays(shared, name):
    add_foreign_route(shared, name, sso="true")
    shared.lab.expose("a", "gateway")
    shared.deploy()
    assert not shared.admits()

    shared.delete("HTTPRoute", "z", "blue")

    assert (shared.job().code, shared.admits()) == (HELD, False)


def test_the_login_of_a_foreign_route_that_names_the_host_stays(shared):
    shared.lab.expose("a", "gateway")
    shared.deploy()
    add_foreign_route(shared, "a", [HOST], sso="true")
    shared.job()

    shared.delete("HTTPRoute", "z", "blue")

    assert (shared.job().code, shared.admits()) == (HELD, False)


def switch_hosts(app, namespace, words, port):
    for word in words:
        body = objects.ingress("a", {}, port)
        body["spec"]["rules"][0]["host"] = f"{word}.example.com"
        app.site.put("Ingress", namespace, word, body)


@pytest.mark.parametrize(("namespace", "is_held"), [("red", False), ("blue", True)])
def test_held_retargets_count_only_against_their_own_namespace(app, namespace, is_held):
    app.settings["maxRetargeted"] = 2
    switch_hosts(app, namespace, ["x"], 80)
    for port in (80, 81):
        switch_hosts(app, "blue", ["b1", "b2", "b3"], port)
        app.job()

    switch_hosts(app, namespace, ["x"], 81)
    held = app.job().held

    assert ("x.example.com" in held, "b1.example.com" in held) == (is_held, True)


def test_held_removals_count_against_no_later_one_in_another_namespace(app):
    app.settings |= {"maxRemovals": 2, "maxRemovalRatio": 0}
    app.site.put("Namespace", "", "green", objects.namespace())
    app.add_services("web", namespace="green")
    hosts = {"red": ["r1", "r2"], "blue": ["b1"], "green": ["g1"]}
    for namespace, words in hosts.items():
        switch_hosts(app, namespace, words, 80)
    app.deploy()
    for namespace, word in (("red", "r1"), ("red", "r2"), ("blue", "b1")):
        app.delete("Ingress", word, namespace)
    before = app.job().held

    app.delete("Ingress", "g1", "green")

    assert (app.job().held, len(before), "g1.example.com" in app.lab.ids) == (before, 3, False)
