"""Tests on a real API server that pic changes its own address of an Ingress, and no other."""

from dataclasses import dataclass, replace
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.controlplane.api import Api
from pic.cluster import write_backs
from pic.cluster.listing import NETWORKING, Transport, connect
from pic.cluster.write_backs import WriteBack
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec
from pic.settings.kinds import INGRESS
from pic.settings.parse import Settings
from pic.snapshot import parse, projection
from tests.support.admin_api import api_of
from tests.support.api import ingress

HOST, PANGOLIN, MOVED, THEIRS = "web.example.com", "192.0.2.1", "192.0.2.2", "198.51.100.7"
SETTINGS = Settings(ingress_classes=("pangolin", "traefik", ""))
MERGE, APPLY = "application/merge-patch+json", "application/apply-patch+yaml"


@dataclass
class Web:
    """An Ingress in the cluster."""

    api: Api
    transport: Transport
    path: str

    @property
    def addresses(self) -> tuple[str, ...]:
        return parse.parse_ingress(self.api.request("GET", self.path)).addresses

    def stale(self, address: str = PANGOLIN, *, is_exposed: bool = True) -> tuple[WriteBack, ...]:
        body = self.api.request("GET", self.path)
        live = parse.parse_ingress(body)
        stored: Any = projection.PROJECTIONS[INGRESS](body)
        assert parse.parse_ingress(stored) == live, "the watcher decides as a run does"
        resource = Resource(
            HOST, live.namespace, "web", owners=(live.owner,), labels={}, spec=Spec()
        )
        plan, settings = (
            Plan(resources=(resource,) * is_exposed),
            replace(SETTINGS, ingress_status=address),
        )
        return write_backs.find_stale_fields(Snapshot(ingresses=(live,)), plan, settings)

    def write(self, stale: tuple[WriteBack, ...]) -> None:
        assert stale
        write_backs.write(self.transport, stale, pytest.fail)

    def set_as_traefik(self, address: str, content: str) -> None:
        body = {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "status": {"loadBalancer": {"ingress": [{"ip": address}]}},
        }
        force = "&force=true" if content == APPLY else ""
        self.api.request("PATCH", f"{self.path}/status?fieldManager=traefik{force}", body, content)


@pytest.fixture(params=["traefik", None])
def web(request: pytest.FixtureRequest, control_plane: ControlPlane, namespace: str) -> Web:
    api, path = api_of(control_plane), f"{NETWORKING}/namespaces/{namespace}/ingresses"
    spec = {**ingress("web", HOST)["spec"], "ingressClassName": request.param}
    api.request("POST", path, {"metadata": {"name": "web"}, "spec": spec})
    transport = connect(SETTINGS, {"KUBECONFIG": str(control_plane.kubeconfig)})
    return Web(api, transport, f"{path}/web")


def test_pic_writes_changes_and_removes_its_own_address(web: Web) -> None:
    for address in (PANGOLIN, "pangolin.example.com", MOVED):
        web.write(web.stale(address))
        assert (web.addresses, web.stale(address)) == ((address,), ())

    web.write(web.stale(is_exposed=False))

    assert (web.addresses, web.stale(is_exposed=False)) == ((), ())


@pytest.mark.parametrize("content", [MERGE, APPLY])
def test_an_address_that_another_controller_puts_over_that_of_pic_stays(
    web: Web, content: str
) -> None:
    web.write(web.stale())
    # pic has decided on these before the controller writes.
    change, removal = web.stale(MOVED), web.stale(is_exposed=False)
    web.set_as_traefik(THEIRS, content)

    for late in (change, removal):
        web.write(late)
        assert web.addresses == (THEIRS,)
    assert (web.stale(), web.stale(is_exposed=False)) == ((), ())


def test_a_controller_that_is_quicker_than_pic_keeps_its_address(web: Web) -> None:
    first = web.stale()
    web.set_as_traefik(THEIRS, MERGE)

    web.write(first)

    assert (web.addresses, web.stale()) == ((THEIRS,), ())

    # The manual gives this patch for an address that nobody looks after.
    cleared = {"status": {"loadBalancer": {"ingress": None}}}
    web.api.request("PATCH", f"{web.path}/status", cleared, MERGE)
    web.write(web.stale())
    assert web.addresses == (PANGOLIN,)


def test_an_address_that_another_controller_has_applied_too_leaves_nothing_to_do(web: Web) -> None:
    web.write(web.stale())
    web.set_as_traefik(PANGOLIN, APPLY)

    assert (web.stale(MOVED), web.stale(is_exposed=False)) == ((), ())
