"""Tests that a new public host does not bypass another's protection from the dashboard."""

from datetime import timedelta

import pytest

from dev.pangolin_api import Fault
from pic.model.notices import Verdict
from pic.settings.parse import AutoApprove, Tenants
from tests.histories import dashboard, objects, replaying
from tests.histories.steps import Apply, Edit, Watch
from tests.support import controllers
from tests.support.api import CORE, ingress, service
from tests.support.facts import mentions
from tests.support.pangolin_server import on_each_profile
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

pytestmark = pytest.mark.slow

NEW = "new.example.com"
SHOP = service() | {"metadata": {"name": "shop", "namespace": "prod"}}
OFFICE = ("allow cidr 10.0.0.0/8", "deny cidr 0.0.0.0/0", "deny cidr ::/0")
WEB, ALIAS = ingress("web", HOST), ingress("alias", NEW)


@pytest.fixture
def version():
    return None


@pytest.fixture
def publisher(tmp_path, version):
    with publishing(tmp_path, version) as publisher:
        yield publisher


def deploy(publisher, *ingresses, **settings):
    """Deploy, and return the held changes by host."""
    publisher.ingresses(ingress("stays", "stays.example.com"), *ingresses)
    publisher.api.set_objects(f"{CORE}/services", service(), service("team"), SHOP)
    held = publisher.deploy(**settings).plan.held
    by_host = {change.host: change for change in held}
    assert len(by_host) == len(held)
    return by_host


def protect(publisher, part="password", *, value=True):
    deploy(publisher, WEB)
    dashboard.edit(publisher.server, HOST, part, value)


def is_published(server):
    return any(route.host == NEW for route in server.routes)


def to_shop(name, *, path="/"):
    body = ingress(name, NEW)
    [rule] = body["spec"]["rules"][0]["http"]["paths"]
    rule["backend"]["service"]["name"] = "shop"
    rule["path"] = path
    return body


def with_both_names():
    body = to_shop("web")
    body["spec"]["rules"] += WEB["spec"]["rules"]
    return body


@pytest.mark.parametrize(
    "ingresses",
    [
        pytest.param([WEB, ingress("alias", NEW, sso="false")], id="backend"),
        pytest.param([WEB, ALIAS, to_shop("shop", path="/shop")], id="one-of-two-backends"),
        pytest.param([WEB, ingress("alias", NEW, rules="allow path /api/*")], id="with-rules"),
        pytest.param([with_both_names()], id="ingress"),
        pytest.param([ALIAS], id="backend-of-closed-host"),
        pytest.param([to_shop("web")], id="ingress-of-closed-host"),
    ],
)
@pytest.mark.parametrize(("part", "value"), [("password", True), ("rules", OFFICE)])
def test_a_second_name_waits_for_one_approval(publisher, ingresses, part, value):
    protect(publisher, part, value=value)

    first, second = (deploy(publisher, *ingresses, tenants=Tenants.ONE)[NEW] for _ in range(2))

    assert (first, first.verdict, first.opens) == (second, Verdict.WEAKENED, True)
    assert not is_published(publisher.server)
    deploy(publisher, *ingresses, acknowledge=first.digest)
    assert (NEW in deploy(publisher, *ingresses), publisher.server.reach(NEW)) == (False, "open")


@on_each_profile
@pytest.mark.parametrize(
    ("part", "value"), [("password", True), ("sso", True), ("whitelist", ["ann@example.com"])]
)
def test_an_ordinary_run_sees_the_login(publisher, part, value):
    protect(publisher, part, value=value)

    assert NEW in deploy(publisher, WEB, ALIAS)
    assert not is_published(publisher.server)


@on_each_profile
@pytest.mark.parametrize("more", [0, 25], ids=["short", "too-long-for-the-register"])
def test_an_ordinary_run_reads_the_address_list(publisher, more):
    addresses = (f"allow ip 192.0.2.{number}" for number in range(more))
    protect(publisher, "rules", value=(*addresses, *OFFICE))

    first, second = (deploy(publisher, WEB, ALIAS)[NEW] for _ in range(2))

    assert (first, is_published(publisher.server)) == (second, False)
    assert mentions(first.reason, HOST, "list of addresses")


@pytest.mark.parametrize(
    "rules", [(), ("deny country AQ",), OFFICE[:1], ("pass country NL", *OFFICE)], ids=str
)
def test_a_list_that_has_come_to_admit_strangers_holds_nothing(publisher, rules):
    protect(publisher, "rules", value=OFFICE)
    deploy(publisher, WEB, ingress("probe", "probe.example.com"))
    dashboard.edit(publisher.server, HOST, "rules", rules)

    assert (deploy(publisher, WEB, ALIAS), is_published(publisher.server)) == ({}, True)


@pytest.mark.parametrize(("rules", "waits"), [(OFFICE, True), (("deny country AQ",), False)])
def test_a_second_name_waits_until_the_rules_can_be_read(publisher, rules, waits):
    protect(publisher, "rules", value=rules)
    publisher.server.inject(Fault("answer", path="/rules", status=400, times=100))

    assert mentions(deploy(publisher, WEB, ALIAS)[NEW].reason, HOST, "failed to read")
    assert not is_published(publisher.server)
    publisher.server.heal()
    for _ in range(2):
        held = deploy(publisher, WEB, ALIAS)
        assert (NEW in held, is_published(publisher.server)) == (waits, not waits)


def test_a_live_name_keeps_its_login_until_the_rules_can_be_read(publisher):
    deploy(publisher, WEB, ingress("alias", NEW, sso="true"))
    dashboard.edit(publisher.server, HOST, "rules", ("deny country AQ",))
    opened = WEB, ingress("alias", NEW, sso="false")
    publisher.server.inject(Fault("answer", path="/rules", status=400, times=100))

    held = deploy(publisher, *opened, auto_approve=AutoApprove.EXPLICIT)

    assert mentions(held[NEW].reason, "failed to read")
    publisher.server.heal()
    assert deploy(publisher, *opened, auto_approve=AutoApprove.EXPLICIT) == {}


@pytest.mark.parametrize("is_blocked_already", [True, False])
def test_a_second_name_does_not_bypass_the_block_for_a_lost_login(publisher, is_blocked_already):
    requiring = ingress("web", HOST, require_login="true")
    protect(publisher)
    deploy(publisher, requiring)
    dashboard.edit(publisher.server, HOST, "password", value=False)
    if is_blocked_already:
        deploy(publisher, requiring)

    first, second = (deploy(publisher, requiring, ALIAS)[NEW] for _ in range(2))

    assert (first, is_published(publisher.server)) == (second, False)
    deploy(publisher, requiring, ALIAS, acknowledge=first.digest)
    assert publisher.server.reach(NEW) == "open"


def test_the_login_of_a_shared_policy_counts(publisher):
    protect(publisher, "policy", value="login")
    deploy(publisher, WEB)

    assert NEW in deploy(publisher, WEB, ALIAS)


def test_a_preview_environment_without_reservations_is_no_exception(publisher):
    protect(publisher)

    assert NEW in deploy(publisher, WEB, ALIAS, ephemeral=("prod",), move_after=timedelta())


def test_the_name_still_waits_after_the_other_host_is_deleted(publisher):
    protect(publisher)
    held = deploy(publisher, WEB, ALIAS)[NEW]

    deploy(publisher, ALIAS, acknowledge=deploy(publisher, ALIAS)[HOST].digest)

    assert deploy(publisher, ALIAS) == {NEW: held}
    assert says(held.reason, HOST, "sso", "password-secret-ref")


def test_the_same_list_in_an_annotation_ends_the_wait(publisher):
    protect(publisher, "rules", value=OFFICE)
    deploy(publisher, WEB, ALIAS)

    held = deploy(publisher, WEB, ingress("alias", NEW, rules=", ".join(OFFICE)))

    assert (held, is_published(publisher.server)) == ({}, True)
    assert publisher.server.reach(NEW) != "open"


def test_a_login_of_its_own_ends_the_wait(publisher):
    protect(publisher)
    deploy(publisher, WEB, ALIAS)

    held = deploy(publisher, WEB, ingress("alias", NEW, sso="true"))

    assert (held, publisher.server.reach(NEW)) == ({}, "login")


@pytest.mark.parametrize(
    "new",
    [ingress("web", NEW, namespace="team"), to_shop("shop"), ingress("alias", NEW, sso="true")],
    ids=["namespace", "backend", "login"],
)
def test_a_host_that_bypasses_nothing_is_published(publisher, new):
    protect(publisher)

    assert (deploy(publisher, WEB, new), is_published(publisher.server)) == ({}, True)


@pytest.mark.parametrize(
    "login",
    [
        {"sso": "true"},
        {"whitelist_emails": "ann@example.com"},
        {"rules": ", ".join(OFFICE)},
        {"block_access": "true"},
    ],
)
def test_a_login_from_an_annotation_holds_no_second_name(publisher, login):
    deploy(publisher, ingress("web", HOST, **login))

    assert deploy(publisher, ingress("web", HOST, **login), ALIAS) == {}


def test_a_host_that_the_same_run_takes_over_counts(publisher):
    targets = ("/ web.prod.svc.cluster.local:80",)
    dashboard.create(publisher.server, "a", {"password": True}, private=False, targets=targets)
    imported = ingress("web", "a.example.com", sso="false")

    assert NEW in deploy(publisher, imported, ALIAS, take_over=("a.example.com",))


def test_the_watcher_sees_a_password_that_is_newer_than_its_last_reading():
    protected = Apply("red/a"), Watch(), Edit("a", "password", value=True)

    world = replaying.replay([*protected, Apply("red/b"), Watch(turn="none")])

    assert (world.server.reach("b.example.com"), world.violations) == ("nothing", [])


def expose(stack, way, key, host, backend):
    """Apply an Ingress of Traefik, or a route of a Gateway whose `target` is `way`."""
    namespace, name = key.split("/")
    stack.site.put("Service", namespace, backend, objects.backend())
    if way == "controller":
        target = {"service": {"name": backend, "port": {"number": 80}}}
        paths = [{"path": "/", "pathType": "Prefix", "backend": target}]
        stack.exposed(key, spec={"rules": [{"host": host, "http": {"paths": paths}}]})
        return
    spec = {
        "parentRefs": [{"name": "public", "namespace": "edge"}],
        "hostnames": [host],
        "rules": [{"backendRefs": [{"name": backend, "port": 80}]}],
    }
    stack.site.put("HTTPRoute", namespace, name, {"spec": spec})


def add_gateway(stack, target):
    controller = {"controllerName": "gateway.envoyproxy.io/gatewayclass-controller"}
    put = stack.site.put
    put("GatewayClass", "", "envoy", {"spec": controller})
    put("Gateway", "edge", "public", objects.gateway({}, admits=True, class_name="envoy"))
    put("Service", "edge", "proxy", objects.backend())
    entry = {"gateway": "edge/public", "target": target, "status": "ignore"}
    if target == "gateway":
        entry["service"] = "edge/proxy:80"
    stack.settings |= {"sources": ["ingress", "httproute"], "gateways": [entry]}


@pytest.mark.parametrize(
    ("way", "old_route"),
    [
        ("controller", "stays"),
        ("controller", "goes"),
        ("controller", "goes before pic has seen the login"),
        ("gateway", "stays"),
        ("gateway", "goes"),
        ("routes", "stays"),
    ],
)
@pytest.mark.parametrize(("part", "value"), [("password", True), ("rules", OFFICE)])
def test_namespace_and_backend_are_those_of_the_route(way, old_route, part, value):
    with controllers.stack_with_traefik() as stack:
        if way != "controller":
            add_gateway(stack, way)
        expose(stack, way, "blue/stays", "stays.example.com", "web")
        expose(stack, way, "red/web", controllers.HOST, "web")
        assert stack.up() == 0
        dashboard.edit(stack.server, controllers.HOST, part, value)
        if old_route == "goes":
            assert stack.site.up("prod", stack.settings, full=part == "rules").code == 0
        if old_route != "stays":
            stack.site.delete("Ingress" if way == "controller" else "HTTPRoute", "red", "web")

        expose(stack, way, "red/alias", NEW, "web")
        expose(stack, way, "red/shop", "shop.example.com", "shop")
        expose(stack, way, "blue/web", "blue.example.com", "web")

        assert stack.up() == 8
        published = [bool(stack.route(f"{name}.example.com")) for name in ("new", "shop", "blue")]
        assert published == [False, True, True]
        [digest] = [held["digest"] for held in stack.diff()["held"] if held["host"] == NEW]
        stack.up(acknowledge=digest)
        assert stack.route(NEW)[0] == "open"
        assert NEW not in [held["host"] for held in stack.diff()["held"]]


def test_the_route_of_a_neighbour_does_not_hide_the_backends_of_a_replaced_host():
    with controllers.stack_with_traefik() as stack:
        stack.exposed("blue/stays", "stays.example.com")
        expose(stack, "controller", "red/web", controllers.HOST, "web")
        assert stack.up() == 0
        stack.ingress("blue/admin2", controllers.HOST)
        dashboard.edit(stack.server, controllers.HOST, "password", value=True)

        stack.site.delete("Ingress", "red", "web")
        expose(stack, "controller", "red/alias", NEW, "web")

        assert (stack.up(), stack.route(NEW)) == (8, None)


@pytest.mark.parametrize("other_route", ["stays", "goes"])
def test_a_second_name_that_exposes_another_route_needs_one_approval(other_route):
    with controllers.stack_with_traefik() as stack:
        stack.exposed()
        assert stack.up() == 0
        dashboard.edit(stack.server, controllers.HOST, "password", value=True)
        stack.exposed("red/alias", NEW)
        stack.ingress("red/admin2", NEW)
        assert stack.up() == 8
        if other_route == "goes":
            stack.site.delete("Ingress", "red", "admin2")

        [held] = stack.diff()["held"]

        assert (controllers.HOST in held["reason"], stack.route(NEW)) == (True, None)
        assert [stack.up(acknowledge=held["digest"]), stack.up()] == [0, 0]
        assert stack.route(NEW)[0] == "open"
