"""Tests what the parsers of the Gateway API refuse."""

import pytest

from dev.gateway_api.objects import (
    WEB,
    Object,
    filtered,
    gateway,
    listener,
    named,
    parent,
    route,
    rule,
)
from pic.snapshot import snapshot_file
from pic.snapshot.gateways import http_route
from tests.support.planted import TOKEN
from tests.support.routes import (
    World,
)
from tests.support.wording import says

HEADERS, MODIFIER = "RequestHeaderModifier", "filters[0].requestHeaderModifier"
PREFIX = {"type": "ReplacePrefixMatch", "replacePrefixMatch": "/x"}


def setting(*pairs: tuple[str, str]) -> Object:
    return filtered(HEADERS, set=[{"name": name, "value": value} for name, value in pairs])


@pytest.mark.parametrize(
    ("body", "field", "detail"),
    [
        (rule(authorization={"a": 1}), "authorization", ""),
        (rule(matches=[{"cookies": [1]}]), "matches[0].cookies", ""),
        (rule(kind="Glob"), "matches[0].path.type", ""),
        (rule(backendRefs=[{**WEB, "weight": "1"}]), "backendRefs[0].weight", ""),
        (rule(backendRefs=[WEB, WEB, {**WEB, "port": 81}]), "backendRefs", ""),
        (rule(backendRefs=[{**WEB, "group": "x"}]), "backendRefs[0].kind", "Service.x"),
        (
            {**filtered("URLRewrite", path=PREFIX), **rule("/a", "Exact")},
            *("matches[0].path.type", ""),
        ),
        (
            filtered("URLRewrite", path={**PREFIX, "replacePrefixMatch": "/$1"}),
            *("filters[0].urlRewrite.path", ""),
        ),
        (filtered("URLRewrite", hostname="a b"), "filters[0].urlRewrite.hostname", ""),
        (filtered("RequestRedirect", scheme="https", port=8443), "filters[0]", "RequestRedirect"),
        (
            filtered("RequestRedirect", scheme="https", hostname="a.org"),
            *("filters[0]", "RequestRedirect"),
        ),
        (setting(("Host", "a")), MODIFIER, "Host"),
        (setting(("A", "{{x}}")), MODIFIER, "A"),
        (setting(("A", "a\nb")), MODIFIER, "A"),
        (filtered(HEADERS, remove=["host"]), MODIFIER, "host"),
        (filtered(HEADERS, remove=["A: b"]), MODIFIER, "A: b"),
        (filtered(HEADERS, set=[{"name": "A", "value": "b"}], remove=["a"]), MODIFIER, "A"),
        (
            rule(filters=[*setting(("A", "b"))["filters"], *setting(("B", "c"))["filters"]]),
            *("filters[1]", HEADERS),
        ),
        # As snapshot files of earlier releases have them.
        (filtered(HEADERS, remove=True), f"{MODIFIER}.remove", ""),
        (
            rule(filters=[{"type": "ResponseHeaderModifier"}]),
            *("filters[0]", "ResponseHeaderModifier"),
        ),
    ],
)
def test_a_field_that_does_not_fit_is_named(body: Object, field: str, detail: str) -> None:
    parsed = http_route.parse_route(route(body)).route

    assert parsed
    [unsupported] = parsed.rules[0].unsupported
    assert unsupported.split()[0] == f"spec.rules[0].{field}"
    assert says(unsupported, detail)


@pytest.mark.parametrize(
    ("body", "facts"),
    [
        (route(parentRefs=[parent(port="80")]), ["port", 80, "parentRef"]),
        (route(rule(matches=[1])), ["spec.rules[0].matches[0]"]),
        (
            gateway(listener(allowedRoutes={"namespaces": {"from": "all"}})),
            ["namespaces.from", "'all'", "All", "Same", "Selector", "None"],
        ),
        (
            gateway(
                allowedListeners={
                    "namespaces": {"from": "Selector", "selector": {"matchExpressions": [{}]}}
                }
            ),
            ["operator", "In", "NotIn", "Exists", "DoesNotExist"],
        ),
    ],
)
def test_what_the_api_server_would_refuse_is_unreadable(body: Object, facts: list[object]) -> None:
    world = World()

    assert (world.see(body), [reason for _, reason in world.reasons]) == ({}, ["InvalidObject"])
    assert says(world.notices, *facts)


def test_a_snapshot_file_has_no_value_that_planning_does_not_need() -> None:
    matching = rule(matches=[{"headers": [{"name": "X", "value": TOKEN}]}])
    namespace = {"kind": "Namespace", "metadata": {"name": "apps", "labels": {"a": TOKEN}}}
    status = {"loadBalancer": {"ingress": [{"hostname": TOKEN}]}}
    service = {**named("Service", "apps/web", {"clusterIP": TOKEN}), "status": status}
    world = World()
    raw = world.raw(gateway(), route(matching, setting(("X-Api-Key", TOKEN))), namespace, service)

    assert TOKEN not in snapshot_file.render(raw, world.config.settings)
