"""Reads the kinds of proxies from a real API server, with the shipped roles and without them."""

import json
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.gateway_api import objects
from dev.gateway_api.objects import gateway, route
from pic.cluster import listing
from pic.run import plan_steps, stack_config
from pic.settings.parse import parse
from pic.snapshot import assemble
from tests.support.facts import mentions
from tests.support.proxy_objects import CONTROLLERS, LAN, custom, ingress_route
from tests.support.routes import ingress, with_metadata
from tests.support.signs import MIDDLEWARES
from tests.support.waiting import until

DEPLOY = Path(__file__).parents[2] / "deploy"
CONFIG = stack_config.build("prod", parse({"controllers": CONTROLLERS}, {})[0])


@pytest.fixture
def plane():
    with ControlPlane(crds="targets") as plane:
        for name in ("pic", "apps", "edge"):
            plane.kubectl("create", "namespace", name)
        plane.kubectl("apply", "--kustomize", str(DEPLOY / "roles/preview"))
        yield plane


def read(plane, config=CONFIG):
    environment = {"KUBECONFIG": str(plane.kubeconfig_for("system:serviceaccount:pic:pic-preview"))}
    raw = listing.read_snapshot(listing.connect(config.settings, environment), config.settings)
    snapshot = plan_steps.with_ownership(config, assemble.build_snapshot(raw))
    notices = plan_steps.build_plan(config, snapshot).notices
    reasons = ("PoliciesUnread", "ForeignProtection")
    return snapshot, [it.message for it in notices if it.reason in reasons]


@pytest.mark.weekly
def test_only_a_kind_that_the_cluster_has_needs_its_permission(plane):
    assert read(plane)[1] == []

    plane.install_gateway_api()
    plane.install_proxy_kinds("traefik.io", "traefik.containo.us", "gateway.envoyproxy.io")
    (warning,) = read(plane)[1]
    assert mentions(warning, "ingressroutes.traefik.io", "httproutes.gateway.networking.k8s.io")
    assert "istio" not in warning

    plane.kubectl("apply", "--filename", str(DEPLOY / "components/traefik/role.yaml"))
    rules = [{"action": "Allow", "principal": {"clientCIDRs": [LAN]}}]
    target = {"kind": "HTTPRoute", "name": "web"}
    policy = custom("SecurityPolicy", targetRef=target, authorization={"rules": rules})
    items = [gateway(), route(), policy, ingress_route(), ingress_route("traefik.containo.us")]
    plane.kubectl(
        "create",
        "--filename=-",
        input=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}),
    )
    snapshot, warnings = read(plane)
    assert (warnings, snapshot.ingresses) == ([], ())
    assert [it.ranges for it in snapshot.unchosen[0].filters] == [(LAN,)]
    assert (len(snapshot.gateways), len(snapshot.ingress_routes)) == (1, 2)


@pytest.mark.weekly
def test_the_usual_role_shows_that_a_middleware_is_harmless_and_without_it_that_is_unclear(plane):
    config = stack_config.build("prod", parse({"tunnelNamespace": "apps"}, {})[0])
    plane.install_proxy_kinds("traefik.io")
    named = {MIDDLEWARES: "apps-zip@kubernetescrd"}
    middleware = objects.named("Middleware", "apps/zip", {"compress": {}})
    api = {"apiEndpoint": "https://api.pangolin.example", "apiKeyRef": {"name": "a", "key": "b"}}
    organisation = objects.named("PangolinOrganization", "apps/home", api)
    tunnel = objects.named("PangolinTunnel", "apps/default", {"organizationRef": {"name": "home"}})
    items = [
        middleware | {"apiVersion": "traefik.io/v1alpha1"},
        *(body | {"apiVersion": "tunnel.pangolin.io/v1alpha1"} for body in (organisation, tunnel)),
        objects.named("Service", "apps/web", {"ports": [{"port": 80}]}) | {"apiVersion": "v1"},
        with_metadata(ingress(), annotations=named),
    ]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    plane.kubectl("create", "--filename=-", input=listed)
    snapshot, warnings = read(plane, config)
    assert (len(plan_steps.build_plan(config, snapshot).resources), warnings) == (1, [])

    role = json.loads(plane.kubectl("get", "clusterrole", "pic-preview-apps", "--output=json"))
    role["rules"] = [rule for rule in role["rules"] if "middlewares" not in rule["resources"]]
    plane.kubectl("replace", "--filename=-", input=json.dumps(role))

    until(lambda: read(plane, config)[1], "the API server applies the role")
    (warning,) = read(plane, config)[1]
    assert mentions(warning, "apps-zip@kubernetescrd", "cannot read", "not exposed")
