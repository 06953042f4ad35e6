"""Tests what `pic:foreignProtection` keeps out of new and of live hosts."""

import pytest

from dev.gateway_api.objects import HOST, gateway, named, route, rule
from pic.model.ingress import UNLISTED
from pic.settings.parse import ForeignProtection
from tests.support import api, publishing
from tests.support.controllers import ADDRESS, MIDDLEWARES, stack_with_traefik
from tests.support.installed_gateways import secure
from tests.support.routes import EXPOSED, HELD, THROUGH, World, annotated
from tests.support.wording import says

ADMIN = route(rule("/admin"), key="apps/admin")
TARGETS = [{"kind": "HTTPRoute", "name": "admin"}]
POLICY = named("SecurityPolicy", "apps/guard", {"targetRefs": TARGETS, "oidc": {"clientID": "a"}})
DENYING = {"defaultAction": "Allow", "rules": [{"action": "Deny"}]}
DENY_LIST = named("SecurityPolicy", "apps/guard", {"targetRefs": TARGETS, "authorization": DENYING})


@pytest.mark.parametrize("setting", ["", "hold"])
def test_a_protected_route_does_not_join_but_closings_arrive(setting):
    world = World(foreignProtection=setting).deploy(gateway(), route())
    before, others = world.backends, (gateway(), ADMIN, POLICY)

    assert world.deploy(route(), *others).see(route(), *others) == HELD
    assert world.backends == before
    assert says(world.notices, "SecurityPolicy apps/guard", "sso")
    assert world.see(annotated(route(), sso="true"), *others) == {HOST: "login"}
    assert world.see(annotated(route(), block_access="true"), *others) == {HOST: "blocked (kept)"}
    assert world.see(gateway(), route(), annotated(ADMIN, sso="false"), POLICY) == EXPOSED


@pytest.mark.parametrize("setting", ["", "hold"])
def test_a_served_route_stays_and_lets_others_change_but_does_not_grow(setting):
    world = World(foreignProtection="warn").deploy(gateway(), route(), ADMIN, DENY_LIST)
    world.values["foreignProtection"] = setting
    grown = route(rule("/admin"), rule("/more"), key="apps/admin")

    assert world.see(gateway(), route(rule("/new")), ADMIN, DENY_LIST) == EXPOSED
    assert world.see(gateway(), route(), grown, DENY_LIST) == HELD


def at(path, **annotations):
    body = api.ingress(path.strip("/") or "web", publishing.HOST)
    body["spec"]["rules"][0]["http"]["paths"][0]["path"] = path
    body["metadata"]["annotations"] = annotations
    return body


def test_an_ingress_does_not_join_a_host_in_pangolin_itself(tmp_path):
    admin = at("/admin", **{"nginx.ingress.kubernetes.io/auth-url": "https://sso.example.com"})
    hold = {"foreign_protection": ForeignProtection.HOLD}
    with publishing.publishing(tmp_path) as stack:

        def deployed(*ingresses, **settings):
            stack.ingresses(*ingresses)
            (resource,) = stack.deploy(**settings).plan.resources
            return sum(not target.is_closed for target in resource.spec.targets), resource.kept

        assert deployed(at("/"), **hold) == (1, False)
        assert [deployed(at("/"), admin, **hold) for _ in range(2)] == [(1, False)] * 2
        assert deployed(at("/"), admin, foreign_protection=ForeignProtection.WARN) == (2, False)
        assert deployed(at("/"), admin, **hold) == (1, False)
        assert {route.gate.access for route in stack.server.routes} == {"open"}
        assert deployed(at("/"), admin, at("/new"), **hold) == (2, False)


def test_leaving_a_proxy_can_be_approved():
    door = {MIDDLEWARES: "red-auth@kubernetescrd"}
    own = {"ingressClassName": "pangolin"}
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "hold"
        stack.middleware("auth", basicAuth={"secret": "users"})
        stack.exposed(theirs=door)
        stack.up()
        stack.ingress("red/web", theirs=door, spec=own)

        digest = stack.held()["weakened"]["digest"]
        assert (stack.up(), stack.up(), stack.route()) == (8, 8, ("open", ADDRESS))
        assert (stack.up(acknowledge=digest), stack.up()) == (6, 6)  # It still has the Middleware.
        assert stack.route() == ("blocked", "http://web.red.svc.cluster.local:80")


def test_a_host_stays_behind_its_gateway_when_the_target_changes():
    objects = gateway(gatewayClassName="envoy"), ADMIN, POLICY
    world = World(foreignProtection="hold", tenants="one", gateways=[THROUGH]).deploy(*objects)
    before = world.backends
    world.values["gateways"] = "edge/public"

    assert world.see(*objects) == {HOST: "public (held)"}
    assert ([it.verdict for it in world.plan.held], world.backends) == (["weakened"], before)


def test_client_certificates_are_not_dropped_silently():
    validation = {"caCertificateRefs": [{"group": "", "kind": "ConfigMap", "name": "ca"}]}
    mutual = gateway(secure(), tls={"frontend": {"default": {"validation": validation}}})
    world = World(foreignProtection="warn")

    assert world.see(mutual, route()) == EXPOSED
    assert says(world.notices, "ForeignProtection", "edge/public")
    assert World(foreignProtection="hold").see(mutual, route()) == {}
    assert World().see(mutual, route()) == {}


@pytest.mark.parametrize("kind", ["SecurityPolicy", "BackendTLSPolicy"])
def test_only_new_public_hosts_wait_for_unread_policies(kind):
    objects = gateway(), {"kind": kind, "metadata": {"name": UNLISTED}}
    world = World(foreignProtection="hold")

    assert world.see(*objects, route()) == {}
    assert says(world.notices, "ForeignProtection", "PoliciesUnread")
    assert world.see(*objects, annotated(route(), sso="true")) == {HOST: "login"}
    assert world.deploy(gateway(), route()).see(*objects, route()) == EXPOSED
