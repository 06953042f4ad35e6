"""A Middleware on the real API server becomes a login and harmless again, and its paths follow."""

import json

import pytest

from dev.controlplane import ControlPlane
from dev.gateway_api import objects
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS
from tests.engine.watcher import watching
from tests.histories import filters
from tests.histories.pangolin import Server
from tests.support.signs import BASIC, MIDDLEWARES, with_filters
from tests.support.waiting import until

COMPRESS = {"compress": {}}
OPEN, CLOSED = ["open"] * 4, ["open", "nothing"] * 2


@pytest.fixture
def public(tools):
    # The CRDs would stay in the cluster that the other tests share.
    with ControlPlane(crds="targets", binaries=tools.controlplane) as plane, Server() as pangolin:
        plane.install_gateway_api()
        plane.install_proxy_kinds("traefik.io")
        with public_stage(plane, tools, pangolin) as public:
            yield public


def apply(stage, *bodies):
    listed = {"apiVersion": "v1", "kind": "List", "items": list(bodies)}
    stage.plane.kubectl("apply", "--filename=-", input=json.dumps(listed))


def set_middleware(stage, spec):
    body = objects.named("Middleware", f"{stage.name}/door", spec)
    apply(stage, body | {"apiVersion": "traefik.io/v1alpha1"})


def expose_behind_middleware(stage):
    """Give the Middleware to `/admin` of an Ingress's host, and of a route's."""
    name, backends = stage.name, [{"name": "app", "port": 80}]
    stage.ingress("wiki", "wiki")
    annotations = {MIDDLEWARES: f"{name}-door@kubernetescrd"}
    stage.ingress("admin", "wiki", paths=["/admin"], annotations=annotations)
    admin = objects.rule("/admin", backendRefs=backends)
    route = objects.route(
        objects.rule(backendRefs=backends),
        with_filters(admin, filters.name_middleware("door")),
        key=f"{name}/shop",
        hostnames=[stage.host("shop")],
        parentRefs=[{"name": "public"}],
    )
    apply(stage, objects.gateway(key=f"{name}/public"), route)
    gateways = [{"gateway": f"{name}/public", "status": "ignore"}]
    stage.settings(sources=["ingress", "httproute"], gateways=gateways, resyncPeriod="2s")


@pytest.mark.weekly
def test_a_path_closes_and_reopens_under_pic_up_and_under_the_watcher(public):
    def visit():
        return [public.reach(word, path) for word in ("wiki", "shop") for path in ("/", "/admin")]

    stage = public.stage
    expose_behind_middleware(stage)
    for spec, code, expected in ((COMPRESS, 0, OPEN), (BASIC, 6, CLOSED), (COMPRESS, 0, OPEN)):
        set_middleware(stage, spec)
        assert (stage.pic("up", "--yes").code, visit()) == (code, expected)

    with watching(stage):
        set_middleware(stage, BASIC)
        until(lambda: visit() == CLOSED, "the watcher closes the paths", SECONDS)
        set_middleware(stage, COMPRESS)
        until(lambda: visit() == OPEN, "the watcher opens the paths", SECONDS)
