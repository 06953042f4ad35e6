"""Tests the parsers of Middlewares, IngressRoutes and TraefikServices."""

import pytest

from pic.model.proxies import Reference
from tests.support.proxy_objects import LAN, PRIVATE, custom, ingress_route, parsed
from tests.support.routes import annotated

WEB = {"name": "web", "middlewares": [{"name": "lan"}]}
MATCH = {"match": "Host(`a`)"}


@pytest.mark.parametrize(
    ("spec", "field", "expected"),
    [
        ({"ipAllowList": {"sourceRange": [LAN]}}, "ranges", (LAN,)),
        ({"ipWhiteList": {"sourceRange": [LAN]}}, "ranges", (LAN,)),
        ({"ipAllowList": True}, "types", ("ipAllowList",)),
        ({"plugin": {"bouncer": {"key": PRIVATE}}}, "plugins", ("bouncer",)),
        (
            {"chain": {"middlewares": [{"name": "a"}, {"name": "b@file"}]}},
            "chain",
            ("apps-a@kubernetescrd", "b@file"),
        ),
    ],
)
def test_a_middleware(spec, field, expected):
    assert getattr(parsed(custom("Middleware", **spec)).middlewares[0], field) == expected


@pytest.mark.parametrize(
    ("kind", "is_hashed"),
    [("plugin", True), ("forwardAuth", True), ("invented", True), ("headers", False)],
)
def test_the_hash_of_a_middleware_covers_each_value_unless_it_is_harmless(kind, is_hashed):
    specs = ({kind: {"part": {"key": value}}} for value in (PRIVATE, "other"))

    one, other = (parsed(custom("Middleware", **it)).middlewares[0] for it in specs)

    assert (one.spec_hash != other.spec_hash) is is_hashed


def test_a_broken_chain_does_not_pass_for_an_empty_one():
    snapshot = parsed(custom("Middleware", chain={"middlewares": ["lan"]}))

    assert (snapshot.middlewares, len(snapshot.unreadable)) == ((), 1)


def test_an_ingress_route():
    body = ingress_route(
        match=f"Host(`a`) && Header(`Key`, `{PRIVATE}`)",
        priority=7,
        middlewares=[{"name": "gzip", "namespace": "edge"}],
        services=[WEB, {"name": "pool", "kind": "TraefikService"}],
    )
    body["spec"] |= {"tls": {}, "entryPoints": ["websecure"], "parentRefs": [{"name": "root"}]}

    (route,) = parsed(annotated(body, enabled="true")).ingress_routes

    (rule,) = route.rules
    assert (route.has_tls, route.entry_points) == (True, ("websecure",))
    assert route.parents == (Reference("traefik.io", "IngressRoute", "apps", "root"),)
    assert route.annotations == (("pangolin.ingress.k8s.io/enabled", "true"),)
    assert rule.priority == 7
    assert "`a`" in rule.expression
    assert [(it.namespace, it.name) for it in rule.extensions] == [
        ("edge", "gzip"),
        ("apps", "lan"),
    ]
    assert [it.kind for it in rule.backends] == ["Service", "TraefikService"]


@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"routes": [MATCH, {**MATCH, "middlewares": [{}]}]}, [(True, 0), (True, 1)]),
        ({"routes": [{"services": [WEB]}]}, [(False, 1)]),
        ({"routes": [MATCH], "entryPoints": "web"}, [(True, 1)]),
        ({"routes": 3}, [(False, 1)]),
    ],
)
def test_a_broken_rule_is_unknown_and_keeps_its_match(spec, expected):
    (route,) = parsed(custom("IngressRoute", **spec)).ingress_routes

    assert [(bool(it.expression), len(it.filters)) for it in route.rules] == expected


@pytest.mark.parametrize(
    "spec",
    [
        {"weighted": {"services": [WEB]}},
        {"mirroring": {**WEB, "mirrors": [{"name": "copy"}]}},
        {"failover": {"service": {"name": "web"}, "fallback": WEB}},
    ],
)
def test_a_traefik_service_counts_with_its_twin_of_the_older_group(spec):
    twin = custom("TraefikService", group="traefik.containo.us", invented={"key": PRIVATE})

    rule = parsed(custom("TraefikService", **spec), twin).traefik_services["apps", "guard"]

    assert {it.name for it in (*rule.backends, *rule.extensions)} == {"web", "lan"}
    assert [it.kind for it in rule.filters] == ["unknown"]
