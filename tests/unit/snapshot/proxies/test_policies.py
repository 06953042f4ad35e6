"""Tests what policies put in front of routes and Gateways, and where they apply."""

import pytest

from dev.gateway_api.objects import gateway, listener, named, route
from tests.support.proxy_objects import LAN, PRIVATE, by_kind, custom, parsed, projections
from tests.support.routes import World, with_metadata

GATEWAY, ROUTE = {"kind": "Gateway", "name": "public"}, {"kind": "HTTPRoute", "name": "web"}
HTTPS = listener("https", port=443, protocol="HTTPS")
LOGIN, UNKNOWN, LIST = ("login", ()), ("unknown", ()), ("address list", (LAN,))
EXTERNAL = ("external check", ())
BASIC = {"basicAuth": {"users": {"name": PRIVATE}}}
LUA = {"lua": [{"inline": PRIVATE}]}


def allow(action="Allow", **principal):
    return {"action": action, "principal": principal}


def rules(*listed, **others):
    return {"authorization": {"rules": list(listed), **others}}


def origin(**source):
    return {"from": [{"source": source}]}


def at_gateway(kind, spec):
    policy = custom(kind, "edge/guard", targetRefs=[GATEWAY], **spec)
    return parsed(gateway(listener(), HTTPS), policy).gateways[0].source.filters


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"cors": {"allowOrigins": ["*"]}, "csrf": {"a": 1}}, []),
        (BASIC, [LOGIN]),
        ({"jwt": {"providers": [PRIVATE]}}, [LOGIN]),
        ({"oidc": {"clientID": PRIVATE}}, [LOGIN]),
        ({"extAuth": {"http": {"path": PRIVATE}}}, [EXTERNAL]),
        ({"jwt": {"optional": True}}, [UNKNOWN]),
        ({"invented": {"key": PRIVATE}}, [UNKNOWN]),
        (rules(allow(clientCIDRs=[LAN])), [LIST]),
        ({**BASIC, **rules(allow(clientCIDRs=[LAN]))}, [LIST, LOGIN]),
        (rules(allow(clientCIDRs=[LAN]), defaultAction="Allow"), []),
        (rules(allow(clientCIDRs=[LAN]), allow(jwt={"provider": "a"})), [("address list", ())]),
        (
            rules(allow("Deny", clientCIDRs=["10.1.0.0/16"]), allow(clientCIDRs=[LAN])),
            [LIST, UNKNOWN],
        ),
        (rules(allow("Deny", clientCIDRs=[LAN]), defaultAction="Allow"), [UNKNOWN]),
        (rules(allow(clientIPGeoLocations=[{"country": "DE"}])), [UNKNOWN]),
        (rules(allow(headers=[{"name": "X-Key", "values": [PRIVATE]}])), [LOGIN]),
        (rules(allow(headers=[{"name": "X-Real-IP", "values": ["10.0.0.1"]}])), [UNKNOWN]),
        (rules({**allow(jwt={"provider": "a"}), "cel": PRIVATE}), [UNKNOWN]),
        (rules({"action": "Allow"}), [UNKNOWN]),
        ({"authorization": {}}, [UNKNOWN]),
        ({"authorization": "all"}, [UNKNOWN]),
    ],
)
def test_a_security_policy(spec, expected):
    assert [(it.kind, it.ranges) for it in at_gateway("SecurityPolicy", spec)] == expected


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"action": "AUDIT", "rules": [origin(ipBlocks=[LAN])]}, []),
        ({"rules": [{}]}, []),
        ({}, [UNKNOWN]),
        ({"rules": [origin(remoteIpBlocks=[LAN])]}, [LIST]),
        ({"rules": [{"when": [{"key": "remote.ip", "values": [LAN]}]}]}, [LIST]),
        ({"action": "DENY", "rules": [origin(notIpBlocks=[LAN])]}, [LIST]),
        ({"action": "DENY", "rules": [origin(ipBlocks=[LAN])]}, [UNKNOWN]),
        (
            {"rules": [{**origin(ipBlocks=[LAN]), "to": [{"operation": {"hosts": ["a"]}}]}]},
            [UNKNOWN],
        ),
        ({"rules": [{"when": [{"key": "request.headers[key]", "values": [PRIVATE]}]}]}, [UNKNOWN]),
        ({"rules": [origin(requestPrincipals=["*"])]}, [LOGIN]),
        ({"action": "CUSTOM", "rules": [{}]}, [EXTERNAL]),
    ],
)
def test_a_policy_of_istio(spec, expected):
    assert [(it.kind, it.ranges) for it in at_gateway("AuthorizationPolicy", spec)] == expected


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"http3": {}, "timeout": {"http": {}}, "tls": {"minVersion": "1.2"}}, []),
        (
            {"tls": {"clientValidation": {"caCertificateRefs": [PRIVATE]}}},
            [("address list", "https")],
        ),
        ({"tls": {"clientValidation": {"optional": True}}}, []),
        ({"tls": {"clientValidation": {"mode": "Request"}}}, []),
        ({"invented": 1}, [("unknown", "")]),
    ],
)
def test_a_client_traffic_policy(spec, expected):
    assert [(it.kind, it.section) for it in at_gateway("ClientTrafficPolicy", spec)] == expected


def test_a_snapshot_file_has_no_address_of_a_list():
    own = ["203.0.113.7/32"]
    rule = {**origin(ipBlocks=own), "when": [{"key": "source.ip", "notValues": own}]}
    bodies = [
        custom("SecurityPolicy", **rules(allow(clientCIDRs=own))),
        custom("AuthorizationPolicy", rules=[rule]),
        custom("Middleware", ipAllowList={"sourceRange": own}),
    ]

    assert "203.0" not in str(projections(by_kind(bodies)))


def test_the_content_changes_with_a_script_but_not_with_defaults():
    scripts = {"inline": "a"}, {"inline": "a", "type": "Inline"}, {"inline": "b"}

    written, stored, changed = (at_gateway("EnvoyExtensionPolicy", {"lua": [it]}) for it in scripts)

    assert written == stored != changed


def test_a_patch_of_any_depth_applies_to_the_gateways_of_its_class():
    value: object = PRIVATE
    for _ in range(2_000):
        value = [value]
    target = {"kind": "GatewayClass", "name": "any"}
    patch = custom("EnvoyPatchPolicy", targetRef=target, jsonPatches=value)

    snapshot = parsed(gateway(), gateway(key="edge/b", gatewayClassName="other"), patch)

    assert [len(it.source.filters) for it in snapshot.gateways] == [1, 0]


@pytest.mark.parametrize(
    ("namespace", "labels", "controller", "count"),
    [
        ("edge", {}, "istio.io/gateway-controller", 1),
        ("edge", {}, "traefik.io/gateway-controller", 0),
        ("apps", {}, "istio.io/gateway-controller", 0),
        ("istio-system", {"istio": "ingressgateway"}, "istio.io/gateway-controller", 1),
        ("edge", {"istio.io/gateway-name": "public"}, "istio.io/gateway-controller", 1),
        ("edge", {"app": "shop"}, "istio.io/gateway-controller", 0),
    ],
)
def test_istio_selects_the_pods_of_its_gateways(namespace, labels, controller, count):
    policy = custom("AuthorizationPolicy", f"{namespace}/a", selector={"matchLabels": labels})

    snapshot = parsed(gateway(), custom("GatewayClass", "/any", controllerName=controller), policy)

    assert snapshot.gateway_classes == {"any": controller}
    assert len(snapshot.gateways[0].source.filters) == count


@pytest.mark.parametrize(("granted", "count"), [("edge", 1), ("other", 0)])
def test_a_selector_reaches_another_namespace_only_with_a_grant(granted, count):
    terms = {"kind": "HTTPRoute", "namespaces": {"from": "All"}, "matchLabels": {"tier": "a"}}
    policy = custom("EnvoyExtensionPolicy", "edge/a", targetSelectors=[terms], **LUA)
    origins = [{"kind": "EnvoyExtensionPolicy", "namespace": granted}]
    grant = named("ReferenceGrant", "apps/a", {"from": origins})

    snapshot = parsed(with_metadata(route(), labels={"tier": "a"}), policy, grant)

    assert len(snapshot.ingresses[0].filters) == count


@pytest.mark.parametrize(
    ("spec", "counts"),
    [
        ({"targetRefs": [ROUTE], "authorization": 3}, [1, 0, 0]),
        ({"targetRefs": "web"}, [1, 1, 0]),
        ({"targetRefs": [{"name": "web"}]}, [1, 1, 0]),
    ],
)
def test_a_broken_policy_is_unknown_wherever_it_may_apply(spec, counts):
    routes = route(), route(key="apps/b"), route(key="other/web")

    snapshot = parsed(*routes, custom("SecurityPolicy", **spec))

    assert [len(it.filters) for it in snapshot.ingresses] == counts
    assert snapshot.ingresses[0].filters[0].kind == "unknown"
    assert [it.name for it in snapshot.unreadable] == ["guard"]


@pytest.mark.parametrize(("spec", "kinds"), [({}, ["harmless"]), ({"mergeType": "JSONMerge"}, [])])
def test_a_harmless_policy_counts_only_if_it_replaces_that_of_the_gateway(spec, kinds):
    world = World()

    world.see(gateway(), route(), custom("SecurityPolicy", targetRef=ROUTE, cors={"a": 1}, **spec))

    assert [it.kind for it in world.snapshot.ingresses[0].filters] == kinds
    assert "ForeignProtection" not in [it.reason for it in world.plan.notices]


def test_only_the_spec_hash_of_an_external_check_follows_its_service():
    one, other = (
        at_gateway("SecurityPolicy", {"extAuth": {"http": {"path": it}}})[0] for it in "ab"
    )

    # Stored approvals hash `content`, so it keeps this value.
    assert one.content == other.content == "sha256:2b382fcde758dd4f"
    assert one.spec_hash != other.spec_hash
