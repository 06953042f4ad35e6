"""Tests which listeners ask for client certificates, or have filters."""

import pytest

from dev.gateway_api.objects import gateway, listener, named, parent
from tests.support.proxy_objects import PRIVATE, custom, parsed

LIST = "address list"
REQUIRED = {"validation": {"caCertificateRefs": [{"name": PRIVATE}]}}
OPTIONAL = {"validation": {"mode": "AllowInsecureFallback"}}


def https(port=443, **fields):
    return listener(f"p{port}", port=port, protocol="HTTPS", **fields)


def filters(*objects):
    return [(it.kind, it.section) for it in parsed(*objects).gateways[-1].source.filters]


@pytest.mark.parametrize(
    ("frontend", "sections"),
    [
        ({"default": REQUIRED}, ["p443", "p8443"]),
        ({"default": OPTIONAL}, []),
        ({"default": REQUIRED, "perPort": [{"port": 443, "tls": {}}]}, ["p8443"]),
        ({"default": {}, "perPort": [{"port": 443, "tls": REQUIRED}]}, ["p443"]),
    ],
)
def test_a_gateway_asks_for_certificates_by_port(frontend, sections):
    body = gateway(listener(), https(), https(8443), tls={"frontend": frontend})

    assert filters(body) == [(LIST, it) for it in sections]


@pytest.mark.parametrize(
    ("fields", "kinds"),
    [
        ({"tls": {"certificateRefs": [{"name": PRIVATE}]}}, []),
        ({"tls": {"frontendValidation": REQUIRED["validation"]}}, [LIST]),
        ({"tls": {"options": {"gateway.istio.io/tls-terminate-mode": "MUTUAL"}}}, [LIST]),
        ({"filters": [{"type": PRIVATE}]}, ["unknown"]),
    ],
)
def test_the_fields_of_a_listener(fields, kinds):
    assert filters(gateway(https(**fields))) == [(it, "p443") for it in kinds]


def test_a_listener_set_asks_for_the_certificates_of_its_gateway():
    more = named("ListenerSet", "apps/more", {"parentRef": parent(), "listeners": [https()]})
    target = {"kind": "Gateway", "name": "public"}
    policy = custom("ClientTrafficPolicy", "edge/a", targetRef=target, tls={"clientValidation": {}})

    assert filters(gateway(tls={"frontend": {"default": REQUIRED}}), more) == [(LIST, "p443")]
    assert filters(gateway(), policy, more) == [(LIST, "p443")]
