"""Tests which sites resolve the cluster's names, and which addresses mean a Service there."""

import pytest

from pic.model.backends import Backend
from pic.model.ingress import Service, ServicePort
from pic.model.ports import Port
from pic.model.published import PublicBackend, PublicResource, Published, Site
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.planning.hosts.backends.cluster_addresses import find_backend_service, find_resolving_sites

NODE = "192.168.1.5"
SERVICES = (
    Service("shop", "web", (ServicePort("", 80),), addresses=("10.96.0.7", NODE)),
    Service("edge", "traefik", (ServicePort("", 443),), addresses=(NODE,)),
    Service("dns", "tcp", (ServicePort("", 53),), addresses=(NODE,)),
    Service("dns", "udp", (ServicePort("", 53, protocol="UDP"),), addresses=(NODE,)),
    Service("shop", "pods", (ServicePort("", 80, 8080),), headless=True),
    Service("shop", "nas", (ServicePort("", 80),), external=True, external_name="nas.lan"),
)
SITES = (Site(1, "home", "Home"), Site(2, "office", "Twin"), Site(3, "attic", "Twin"))


def found(address, port, public_port=None):
    endpoint = find_backend_service(Backend(address, port), SERVICES, public_port)
    return endpoint and (endpoint.service.name, endpoint.port)


def sites(*targets, named=()):
    row = PublicResource(ResourceId(1), "a", "a", host="a.example.com", targets=targets)
    published = Published(sites=SITES, resources=(row,))
    return find_resolving_sites(Snapshot(services=SERVICES, published=published), named)


@pytest.mark.parametrize(
    "address", ["web.shop", "web.shop.svc", "Web.Shop.svc.cluster.local", "10.96.0.7", NODE]
)
def test_each_address_of_a_service_means_it_at_its_port_only(address):
    assert (found(address, 80), found(address, 30080)) == (("web", 80), None)


@pytest.mark.parametrize(
    "address", ["web", "octopi.shop", "web.shop.example.com", "10.96.0.8", "nas.shop.svc"]
)
def test_any_other_address_means_no_service(address):
    assert found(address, 80) is None


def test_the_protocol_tells_apart_the_services_of_one_load_balancer():
    assert found(NODE, 53, Port("udp", 5353)) == ("udp", 53)
    assert found(NODE, 53, Port("tcp", 5353)) == ("tcp", 53)


def test_a_headless_service_is_reached_at_the_port_of_its_pods():
    assert (found("pods.shop", 8080), found("pods.shop", 80)) == (("pods", 80), None)


def test_the_full_name_of_an_existing_service_shows_that_a_site_resolves_it():
    assert sites(PublicBackend("web.shop.svc", 80, 2)) == {2}


@pytest.mark.parametrize("address", ["web.shop", "web", "10.96.0.7", NODE, "gone.shop.svc"])
def test_no_other_target_is_evidence(address):
    assert sites(PublicBackend(address, 80, 1)) == set()


def test_a_disabled_target_is_no_evidence():
    assert sites(PublicBackend("web.shop.svc", 80, 1, enabled=False)) == set()


def test_the_user_names_a_site_by_its_id_or_by_a_name_that_only_it_has():
    assert sites(named=["Home", "attic", "Twin", "nowhere"]) == {1, 3}
