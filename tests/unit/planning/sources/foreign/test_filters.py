"""Tests what annotations put in front of a route, as written and as a snapshot keeps them."""

import random

import pytest

from pic.model.proxies import FilterKind
from pic.planning.sources.foreign import filters, foreign_annotations, peers
from pic.planning.sources.foreign.values import hash_value

N = "nginx.ingress.kubernetes.io/"
T = "traefik.ingress.kubernetes.io/"
SHARED = "ingress.kubernetes.io/"
LIST, LOGIN = FilterKind.ADDRESS_LIST, FilterKind.LOGIN
UNKNOWN, UNLISTED = FilterKind.UNKNOWN, FilterKind.UNLISTED
EXTERNAL = FilterKind.EXTERNAL_CHECK
PROXIES = [it for it in foreign_annotations.CONTROLLERS if it not in peers.PEERS]
LAN = "10.0.0.0/8"


def named(names):
    return [it for it in foreign_annotations.CONTROLLERS if it.name in names.split()]


def kept(annotations):
    pairs = (
        (key, foreign_annotations.make_stored_value(key, value))
        for key, value in annotations.items()
    )
    return {key: value for key, value in pairs if value is not None}


CASES = [
    ("nginx", {f"{N}proxy-body-size": "1g", "cert-manager.io/issuer": "a"}, []),
    ("nginx", {f"{N}whitelist-source-range": f"{LAN},::/0"}, [LIST]),
    ("nginx", {f"{N}whitelist-source-range": f"{LAN}, 0.0.0.0/0"}, []),
    ("nginx", {f"{N}denylist-source-range": LAN}, []),
    ("nginx", {f"{N}auth-url": "https://a", f"{N}auth-snippet": "proxy_method GET;"}, [EXTERNAL]),
    ("nginx", {f"{N}auth-snippet": "if ($remote_addr = 10.0.0.1) { return 200; }"}, [LIST]),
    ("nginx", {f"{N}auth-url": "a", f"{N}allowlist-source-range": LAN}, [LIST, EXTERNAL]),
    (
        "nginx",
        {f"{N}auth-url": "a", f"{N}allowlist-source-range": LAN, f"{N}satisfy": "any"},
        [LIST, UNKNOWN],
    ),
    (
        "nginx",
        {f"{N}auth-url": "a", f"{N}allowlist-source-range": "0.0.0.0/0", f"{N}satisfy": "any"},
        [UNKNOWN],
    ),
    ("nginx", {f"{N}auth-url": "a", f"{N}satisfy": "any"}, [EXTERNAL, UNKNOWN]),
    ("nginx", {f"{N}auth-url": "a", f"{N}satisfy": "all"}, [EXTERNAL]),
    ("nginx", {f"{N}auth-type": "ldap", f"{N}auth-secret": "users"}, [UNKNOWN]),
    ("nginx", {f"{N}server-snippet": "ssl_verify_client on;"}, [LIST]),
    ("nginx", {f"{N}auth-url": "a", f"{N}ssl-passthrough": "true"}, []),
    ("nginx", {f"{N}auth-type": "basic", f"{N}auth-secret": "users"}, [LOGIN]),
    ("nginx", {f"{N}auth-secret": "users"}, []),
    ("nginx", {f"{N}auth-tls-secret": "a/ca"}, [LIST]),
    ("nginx", {f"{N}auth-tls-secret": "a/ca", f"{N}auth-tls-verify-client": "optional"}, []),
    ("nginx", {f"{N}auth-tls-verify-client": "on"}, []),
    ("nginx", {f"{N}server-snippet": "location /data { deny all; }"}, []),
    ("nginx", {f"{N}configuration-snippet": "include lan.conf;"}, [UNKNOWN]),
    ("nginx", {f"{N}enable-modsecurity": "true"}, []),
    ("nginx", {f"{N}modsecurity-snippet": "Include /rules.conf"}, [UNKNOWN]),
    ("nginx", {f"{N}modsecurity-snippet": 'SecRule REMOTE_ADDR "!@ipMatch ::1" deny'}, [LIST]),
    ("nginx", {f"{N}new": "False", f"{N}new-auth": "x"}, [UNLISTED, UNLISTED]),
    ("nginx", {f"{N}new-allowlist": "x", f"{N}a": LAN, f"{N}b": "a\nb"}, [UNKNOWN] * 3),
    ("nginx", {f"{SHARED}auth-url": "a", f"{SHARED}whitelist-source-range": LAN}, [LIST]),
    ("traefik", {f"{N}auth-url": "a", f"{N}whitelist-source-range": LAN}, []),
    ("traefik", {f"{T}auth-url": "a", f"{T}whitelist-source-range": LAN}, []),
    ("traefik", {f"{T}router.middlewares": "a", f"{T}service.middlewares": "b"}, []),
    ("traefik", {f"{T}router.Middlewares": "a@file", f"{T}router.entryPoints": "web"}, [UNKNOWN]),
    ("traefik", {f"{T}router.tls.options": "a@file"}, [UNKNOWN]),
    ("haproxy", {"haproxy.org/cr-backend": "a/b", "haproxy.org/client-ca": "a/b"}, [UNKNOWN]),
    ("haproxy", {"haproxy.org/auth-type": "basic-auth"}, [LOGIN]),
    ("haproxy", {"haproxy.org/route-acl": f"src {LAN}", f"{SHARED}allow-list": LAN}, [LIST, LIST]),
    ("haproxy-ingress", {f"{SHARED}auth-secret": "users"}, [LOGIN]),
    ("haproxy-ingress", {f"{SHARED}allowlist-source-range": "0.0.0.0/0,!192.0.2.1"}, [LIST]),
    ("haproxy-ingress", {f"{SHARED}denylist-source-range": f"0.0.0.0/0,!{LAN}"}, [LIST]),
    ("haproxy-ingress", {f"{SHARED}denylist-source-range": LAN}, []),
    ("haproxy-ingress", {f"{SHARED}config-backend": "timeout server 1h"}, []),
    ("kong", {"konghq.com/plugins": "off", "plugins.konghq.com": "a"}, [UNKNOWN, UNKNOWN]),
    ("f5-nginx", {"nginx.org/policies": "a"}, [UNKNOWN]),
    ("skipper", {"zalando.org/skipper-predicate": f'ClientIP("{LAN}")'}, [LIST]),
    ("skipper", {"zalando.org/skipper-predicate": 'Cookie("a", "b")'}, [UNKNOWN]),
]


@pytest.mark.parametrize(("proxy", "annotations", "kinds"), CASES)
def test_the_filters_that_a_proxy_makes_of_annotations(proxy, annotations, kinds):
    found = filters.build_filters(annotations, named(proxy))

    assert [it.kind for it in found] == kinds
    assert filters.build_filters(kept(annotations), named(proxy)) == found
    for it in found:
        assert it.content == hash_value(f" {annotations[it.name]}\n")
        assert it.content != hash_value("another value")


@pytest.mark.parametrize(
    ("value", "ranges"),
    [
        ("10.1.2.3/8, ::1", (LAN, "::1/128")),
        (f"{LAN},patterns/office", ()),
        ("fd00::1%a", ("fc00::/7",)),
    ],
)
def test_a_list_has_ranges_if_all_its_entries_are_addresses(value, ranges):
    (found,) = filters.build_filters(kept({"haproxy.org/allow-list": value}), PROXIES)

    assert (found.kind, found.ranges) == (LIST, ranges)


@pytest.mark.parametrize(
    ("annotations", "whole_host"),
    [
        ({f"{N}server-snippet": "include a;"}, True),
        ({f"{N}configuration-snippet": "include a;"}, False),
        ({f"{N}configuration-snippet": "} location /other { gzip on;"}, True),
        ({"nginx.org/policies": "a", foreign_annotations.MERGEABLE: "master"}, True),
    ],
)
def test_some_filters_apply_to_the_whole_host(annotations, whole_host):
    assert [it.whole_host for it in filters.build_filters(kept(annotations), PROXIES)] == [
        whole_host
    ]


@pytest.mark.parametrize(
    ("proxy", "key", "applied"),
    [
        ("nginx", f"{N}auth-url", True),
        ("traefik", f"{N}auth-url", False),
        ("traefik nginx", f"{N}auth-url", True),
        ("traefik", f"{T}auth-url", False),
        ("traefik", f"{T}service.middlewares", True),
        ("traefik", "traefik.io/router.middlewares", False),
        ("nginx", f"{N}denylist-source-range", False),
        ("nginx", f"{N}auth-urll", False),
        ("nginx", f"{N}new", True),
        ("nginx", f"{SHARED}auth-url", False),
        ("haproxy", f"{SHARED}auth-url", False),
        ("haproxy-ingress", f"{SHARED}auth-url", True),
        ("newt-sidecar", "newt-sidecar/auth-sso", False),
        ("nginx", "example.com/auth-url", False),
    ],
)
def test_which_proxy_applies_a_key(proxy, key, applied):
    assert filters.is_applied(key, named(proxy)) is applied


@pytest.mark.parametrize(
    ("proxy", "key", "value", "hosts"),
    [
        ("kong", "konghq.com/host-aliases", "A.test:443, *.b.test", ("*.b.test", "a.test")),
        ("kong", "konghq.com/host-aliases", "shop.*", ("",)),
        ("kong", "konghq.com/host-aliases", "true", ("",)),
        ("traefik", "konghq.com/host-aliases", "a.test", ()),
        ("haproxy-ingress", f"{SHARED}server-alias-regex", "a.test", ("",)),
        ("nginx", f"{N}server-alias", "a.test", ()),
        ("traefik nginx", f"{N}server-alias", "a.test", ("a.test",)),
    ],
)
def test_the_hosts_that_an_ingress_joins(proxy, key, value, hosts):
    assert filters.list_aliases(kept({key: value}), named(proxy)) == hosts


@pytest.mark.parametrize(
    ("proxy", "key", "value", "expected"),
    [
        ("nginx", f"{N}use-regex", "true", True),
        ("nginx", f"{N}use-regex", "false", False),
        ("nginx", f"{N}rewrite-target", "/", True),
        ("haproxy-ingress", f"{SHARED}rewrite-target", "/", False),
        ("haproxy-ingress", f"{SHARED}path-type", "begin", True),
        ("traefik", f"{N}use-regex", "true", False),
        ("traefik", f"{T}router.pathMatcher", "PathRegexp", True),
        ("traefik", f"{T}router.pathmatcher", "PathPrefix", False),
        ("traefik", f"{T}router.rulesyntax", "v2", True),
    ],
)
def test_whether_paths_are_expressions(proxy, key, value, expected):
    assert filters.has_expressions(kept({key: value}), named(proxy)) is expected


def answers(annotations, proxies):
    return (
        filters.build_filters(annotations, proxies),
        filters.list_aliases(annotations, proxies),
        filters.has_expressions(annotations, proxies),
        [
            (it.key, it.effect)
            for it in foreign_annotations.read(annotations)
            if it.effect != "none"
        ],
    )


@pytest.mark.random
@pytest.mark.slow
def test_what_a_snapshot_keeps_gives_the_same_answers():
    chance = random.Random(1)  # noqa: S311 - test data
    values = [it for _, case, _ in CASES for it in (*case.values(), *kept(case).values())]
    values += [None, "", " ", ",", "false", " true ", "TRUE", "off", "Path", "v2", "\ud800", "[]"]
    for _ in range(1000):
        controller = chance.choice(foreign_annotations.CONTROLLERS)
        keys = [it.key.replace("*", "x") for it in controller.rows]
        keys += [f"{it}new" for it in controller.prefixes]
        written = {key: chance.choice(values) for key in chance.sample(keys, len(keys) // 2)}
        proxies = chance.choice([[controller], PROXIES])

        stays = kept(written)

        assert answers(stays, proxies) == answers(written, proxies)
        assert kept(stays) == stays


@pytest.mark.parametrize("name", ["server-snippet", "auth-url", "whitelist-source-range", "new"])
@pytest.mark.parametrize("value", ["add_header A hunter2;", "allow hunter2; deny all;"])
def test_a_snapshot_keeps_no_text_that_may_be_secret(name, value):
    assert "hunter2" not in foreign_annotations.make_stored_value(f"{N}{name}", value)


@pytest.mark.parametrize(
    ("key", "rest", "kind"),
    [
        (f"{N}server-snippet", f"\nallow {LAN}; deny all;", LIST),
        (f"{N}whitelist-source-range", "", LIST),
        ("konghq.com/plugins", "", UNKNOWN),
        ("konghq.com/plugins", ",office-only", UNKNOWN),
    ],
)
def test_a_value_that_imitates_a_harmless_summary_hides_nothing(key, rest, kind):
    forged = foreign_annotations.make_stored_value(f"{N}server-snippet", "gzip on;") + rest

    assert [it.kind for it in filters.build_filters(kept({key: forged}), PROXIES)] == [kind]


@pytest.mark.parametrize("value", ["true", "deny all"])
@pytest.mark.parametrize(
    "key", [f"{N}server-snippet", "haproxy.org/backend-config-snippet", "haproxy.org/allow-list"]
)
def test_the_values_of_an_older_snapshot_are_not_harmless(key, value):
    assert filters.build_filters({key: value}, PROXIES)[0].kind in (UNKNOWN, LIST)


@pytest.mark.parametrize(
    ("key", "stays"),
    [
        (f"{T}service.middlewares", True),
        (f"{T}router.middlewares", False),
        (f"{SHARED}whitelist-source-range", True),
        (f"{N}whitelist-source-range", False),
    ],
)
def test_a_service_keeps_what_a_proxy_reads_there(key, stays):
    assert bool(foreign_annotations.make_stored_backend_value(key, "a")) is stays
