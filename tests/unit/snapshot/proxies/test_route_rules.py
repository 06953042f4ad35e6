"""Tests the rules of an HTTPRoute as its Gateway serves them."""

import pytest

from dev.gateway_api.objects import HOST, WEB, filtered, named, route, rule
from pic.model.proxies import MatchKind, PathMatch, Reference
from tests.support.proxy_objects import PRIVATE, parsed

LAN = {
    "type": "ExtensionRef",
    "extensionRef": {"group": "traefik.io", "kind": "Middleware", "name": "lan"},
}


def served(*rules):
    return parsed(route(*rules)).ingresses[0].route.proxy_rules


def test_every_rule_counts_with_the_defaults_of_the_crd():
    guarded = {"name": "a", "matches": [{"headers": [{"name": "key", "value": PRIVATE}]}]}

    found = served(
        {}, guarded, rule("/a.*", "RegularExpression"), filtered("RequestRedirect", scheme="https")
    )

    assert [(it.name, *it.paths, it.redirects) for it in found] == [
        ("", PathMatch(MatchKind.ELEMENTS, "/"), False),
        ("a", PathMatch(MatchKind.ELEMENTS, "/", conditional=True), False),
        ("", PathMatch(MatchKind.EXPRESSION, "/a.*"), False),
        ("", PathMatch(MatchKind.ELEMENTS, "/"), True),
    ]


@pytest.mark.parametrize(
    "body", [rule(filters=[LAN]), rule(backendRefs=[{**WEB, "filters": [LAN]}])]
)
def test_an_extension_counts_on_a_rule_and_on_a_backend(body):
    (found,) = served(body)

    assert found.extensions == (Reference("traefik.io", "Middleware", "apps", "lan"),)
    assert found.backends == (Reference("", "Service", "apps", "web"),)


@pytest.mark.parametrize(
    ("body", "kinds"),
    [
        (filtered("CORS"), []),
        (filtered("ExternalAuth", externalAuth={"http": {"path": PRIVATE}}), ["external check"]),
        (filtered("Invented", key=PRIVATE), ["unknown"]),
        (rule(invented=PRIVATE), ["unknown"]),
        (rule(matches=[{"headers": [{"name": "x-forwarded-for"}]}]), ["address list"]),
        (rule(matches=[{}, {"headers": [{"name": "True-Client-IP"}]}]), ["address list"]),
        (rule(matches=[{"headers": [{"name": "X-Forwarded-Proto", "value": PRIVATE}]}]), []),
        # Snapshot files of earlier releases have these three.
        (rule(matches=[{"headers": True}]), []),
        (rule(filters=[{"type": "ExtensionRef"}]), ["unknown"]),
        (rule(backendRefs=[{**WEB, "filters": True}]), ["unknown"]),
    ],
)
def test_other_filters(body, kinds):
    assert [it.kind for it in served(body)[0].filters] == kinds


@pytest.mark.parametrize(
    ("body", "hosts"),
    [
        (route(rules=3), (HOST,)),
        (route(rules=3, hostnames=[]), ("",)),
        (route(hostnames=3), ("",)),
        (named("Ingress", "apps/a", {"rules": [{"host": HOST, "http": 3}]}), (HOST,)),
        (named("Ingress", "apps/a", {"rules": [{"host": HOST}, 3]}), ("",)),
        (named("Ingress", "apps/a", {"rules": [{"host": HOST}], "defaultBackend": 3}), ("",)),
    ],
)
def test_a_broken_route_has_the_hosts_that_it_can_match(body, hosts):
    assert [it.hosts for it in parsed(body).unreadable] == [hosts]
