"""Reads the kinds of proxies from a real API server, with the shipped roles and without them."""

import json
from pathlib import Path

import pytest

from dev.controlplane import ControlPlane
from dev.gateway_api.objects import gateway, route
from pic.cluster import listing
from pic.run import plan_steps, stack_config
from pic.settings.parse import parse
from pic.snapshot import assemble
from tests.support.facts import mentions
from tests.support.proxy_objects import CONTROLLERS, LAN, custom, ingress_route

DEPLOY = Path(__file__).parents[2] / "deploy"
CONFIG = stack_config.build("prod", parse({"controllers": CONTROLLERS}, {})[0])


@pytest.fixture
def plane():
    with ControlPlane(crds="targets") as plane:
        for name in ("pic", "apps", "edge"):
            plane.kubectl("create", "namespace", name)
        plane.kubectl("apply", "--kustomize", str(DEPLOY / "roles/preview"))
        yield plane


def read(plane):
    environment = {"KUBECONFIG": str(plane.kubeconfig_for("system:serviceaccount:pic:pic-preview"))}
    raw = listing.read_snapshot(listing.connect(CONFIG.settings, environment), CONFIG.settings)
    snapshot = plan_steps.with_ownership(CONFIG, assemble.build_snapshot(raw))
    notices = plan_steps.build_plan(CONFIG, snapshot).notices
    return snapshot, [it.message for it in notices if it.reason == "PoliciesUnread"]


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
