"""Tests where the traffic of a backend goes, and which backends are refused."""

import pytest

from pic.model.backends import Backend
from pic.model.ingress import ResourceBackend, Service, ServiceBackend, ServicePort
from pic.model.notices import Problem, Reason
from pic.planning.hosts.backends.backend_resolver import BackendError, Resolver
from pic.settings.parse import Settings
from tests.support.wording import says

WEB = Service(
    "prod",
    "web",
    (
        ServicePort("http", 80, 8080),
        ServicePort("tls", 443, app_protocol="HTTPS"),
        ServicePort("grpc", 81, app_protocol="kubernetes.io/h2c"),
    ),
)
PODS = Service(
    "prod",
    "pods",
    (
        ServicePort("a", 80, 8080),
        ServicePort("b", 81),
        ServicePort("c", 82, 0),
        ServicePort("d", 83, "web"),
        ServicePort("e", 84, 70000),
    ),
    headless=True,
)
BARE = Service("prod", "bare")
FAR = Service(
    "prod",
    "far",
    (ServicePort("tls", 443, app_protocol="https"),),
    external=True,
    external_name="a.example.org",
)
SERVICES = {(service.namespace, service.name): service for service in (WEB, PODS, BARE, FAR)}
READ = Resolver(SERVICES, Settings())
UNREAD = Resolver(None, Settings(backend_scheme="https", cluster_domain="k8s.lan"))
ALLOWED = Resolver(SERVICES, Settings(allow_external_name=True))


@pytest.mark.parametrize(
    ("resolver", "service", "port", "scheme", "target"),
    [
        (READ, "web", 80, None, Backend("web.prod.svc.cluster.local", 80, "http")),
        (READ, "web", "http", "https", Backend("web.prod.svc.cluster.local", 80, "https")),
        (READ, "web", "tls", None, Backend("web.prod.svc.cluster.local", 443, "https")),
        (READ, "web", "grpc", "http", Backend("web.prod.svc.cluster.local", 81, "http")),
        (READ, "pods", "a", None, Backend("pods.prod.svc.cluster.local", 8080, "http")),
        (READ, "pods", "b", None, Backend("pods.prod.svc.cluster.local", 81, "http")),
        (READ, "pods", "c", None, Backend("pods.prod.svc.cluster.local", 82, "http")),
        (UNREAD, "any", 80, None, Backend("any.prod.svc.k8s.lan", 80, "https")),
        (ALLOWED, "far", 8080, None, Backend("a.example.org", 8080, "http")),
        (ALLOWED, "far", 443, None, Backend("a.example.org", 443, "https")),
        (ALLOWED, "far", "tls", "http", Backend("a.example.org", 443, "http")),
    ],
)
def test_a_backend_resolves_to_an_address_port_and_scheme(
    resolver: Resolver, service: str, port: int | str, scheme: str | None, target: Backend
) -> None:
    assert resolver.resolve(ServiceBackend(service, port), "prod", scheme)[:2] == (target, None)


@pytest.mark.parametrize(
    ("resolver", "service", "port", "reason", "facts"),
    [
        (READ, "web", "x", Reason.BACKEND_INVALID, ["web", "'x'", 80, 443, 81, "tls", "grpc"]),
        (READ, "bare", 80, Reason.BACKEND_INVALID, ["bare", 80]),
        (READ, "web", None, Reason.BACKEND_INVALID, ["web"]),
        (READ, "pods", "e", Reason.BACKEND_INVALID, ["pods", 70000, 65535]),
        (READ, "gone", 80, Reason.BACKEND_NOT_FOUND, ["gone", "prod"]),
        (READ, "", 80, Reason.BACKEND_INVALID, []),
        (READ, "${SVC}", 80, Reason.BACKEND_INVALID, ["${SVC}"]),
        (UNREAD, "web", "$(PORT)", Reason.BACKEND_INVALID, ["$(PORT)"]),
        (UNREAD, "web", None, Reason.BACKEND_INVALID, ["web"]),
        (ALLOWED, "far", "x", Reason.BACKEND_INVALID, ["far", "'x'", 443, "tls"]),
    ],
)
def test_an_unusable_backend_is_refused_with_a_reason(
    resolver: Resolver, service: str, port: int | str | None, reason: Reason, facts: list[object]
) -> None:
    with pytest.raises(BackendError) as caught:
        resolver.resolve(ServiceBackend(service, port), "prod", None)

    assert caught.value.problem == Problem(reason, str(caught.value))
    assert says(caught.value, *facts)


def test_a_backend_that_is_not_a_service_is_refused() -> None:
    with pytest.raises(BackendError) as caught:
        READ.resolve(ResourceBackend("Bucket/b"), "prod", None)

    assert says(caught.value, "Bucket/b")


def test_a_port_that_is_named_after_its_number_is_listed_once() -> None:
    service = Service("prod", "web", (ServicePort("80", 80),))
    resolver = Resolver({("prod", "web"): service}, Settings())

    with pytest.raises(BackendError, match=r": 80$"):
        resolver.resolve(ServiceBackend("web", 81), "prod", None)


def external(address, port, namespace="prod", **settings):
    """Resolve an ExternalName Service, in a stack that allows `prod` two addresses."""
    service = Service(namespace, "far", external=True, external_name=address)
    values = {"address_policy": {"prod": ("192.168.1.20:80", "nas.lan:5000")}, **settings}
    resolver = Resolver({(namespace, "far"): service}, Settings(**values))
    return resolver.resolve(ServiceBackend("far", port), namespace, None).backend


@pytest.mark.parametrize(("address", "port"), [("192.168.1.20", 80), ("NAS.lan.", 5000)])
def test_a_listed_address_is_passed_on(address, port):
    assert external(address, port) == Backend(address.lower().rstrip("."), port, "http")


@pytest.mark.parametrize(
    ("address", "port", "namespace"),
    [
        ("192.168.1.20", 22, "prod"),
        ("192.168.1.21", 80, "prod"),
        ("192.168.1.20", 80, "team"),
        ("nas.lan", 80, "prod"),
        ("nas.lan", 5000, "team"),
    ],
)
def test_another_address_port_or_namespace_is_refused(address, port, namespace):
    with pytest.raises(BackendError) as caught:
        external(address, port, namespace)

    assert caught.value.problem.reason is Reason.EXTERNAL_NAME_REFUSED
    assert says(caught.value, f"{address}:{port}", namespace, "pic:addressPolicy")


@pytest.mark.parametrize(
    ("policy", "reason"),
    [({}, Reason.BACKEND_INVALID), ({"team": ("nas.lan:80",)}, Reason.EXTERNAL_NAME_REFUSED)],
)
def test_allowing_every_name_allows_no_address(policy, reason):
    with pytest.raises(BackendError) as caught:
        external("192.168.1.20", 80, allow_external_name=True, address_policy=policy)

    assert caught.value.problem.reason is reason


def test_the_operator_refuses_h2c_from_the_annotation() -> None:
    with pytest.raises(BackendError) as raised:
        READ.resolve(ServiceBackend("web", 80), "prod", "h2c")

    assert raised.value.problem.reason is Reason.UNSUPPORTED_PROTOCOL
    assert says(raised.value, "backend-scheme", "pangolin-api")
