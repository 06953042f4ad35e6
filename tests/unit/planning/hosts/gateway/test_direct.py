"""Tests what becomes of the rules of a route that leads straight to its Services."""

import pytest

from dev.gateway_api import reference
from dev.gateway_api.conformance import answering, seen_path
from dev.gateway_api.objects import (
    WEB,
    Object,
    filtered,
    gateway,
    named,
    route,
    rule,
)
from pic.model.host_kinds import SCHEMA_API
from pic.model.published import Published
from pic.model.snapshot import Snapshot
from pic.model.spec import TunnelRef
from pic.planning.hosts.gateway import direct
from pic.snapshot.gateways import http_route
from tests.support.routes import (
    EXPOSED,
    World,
    of_year,
)
from tests.support.wording import says

FOREIGN = route(rule(backendRefs=[{**WEB, "namespace": "data"}]))
FROM_APPS = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "namespace": "apps"}
SERVICES = {"group": "", "kind": "Service"}


def to(name: str, path: str = "/", kind: str = "PathPrefix") -> Object:
    return rule(path, kind, backendRefs=[{**WEB, "name": name}])


def test_what_becomes_of_each_field_of_a_rule() -> None:
    heads = ("a rule with", *reference.TARGETS, "target: gateway")

    assert says(" | ".join(row) for row in (heads, *reference.rows()))


def test_only_these_fields_are_exposed_by_pangolin_itself() -> None:
    exposed = [
        (name, operator == "yes") for name, operator, own, _ in reference.rows() if own == "yes"
    ]

    assert exposed == [
        ("`PathPrefix`", True),
        ("`Exact`", True),
        ("`RegularExpression`", True),
        ("equal weights", True),
        ("weight 0", True),
        ("`URLRewrite` of the prefix", False),
        ("`URLRewrite` of the full path", False),
        ("`URLRewrite` of the hostname, in all rules", False),
        ("`RequestHeaderModifier`: `set` or `add`, in all rules", False),
        ("`RequestHeaderModifier`: `remove`, in all rules", False),
        ("`ResponseHeaderModifier`, in all rules, from Pangolin 1.24", False),
    ]


def test_headers_are_set_and_removed_in_both_directions() -> None:
    asked = filtered("RequestHeaderModifier", remove=["Range", "Cookie", "Range"])
    answered = filtered("ResponseHeaderModifier", add=[{"name": "A", "value": "b"}], remove=["Via"])
    world = World(targets="pangolin-api")

    world.see(gateway(), route(rule(filters=[*asked["filters"], *answered["filters"]])))

    access = world.plan.resources[0].spec.access
    assert (access.headers, access.response_headers) == (("Cookie: ", "Range: "), ("A: b", "Via: "))


@pytest.mark.parametrize("can", [True, None, False])
def test_response_headers_are_left_out_for_a_server_that_lacks_them(*, can: bool | None) -> None:
    parsed = http_route.parse_route(route(filtered("ResponseHeaderModifier", remove=["Via"])))
    snapshot = Snapshot(schema=SCHEMA_API, published=Published(response_headers=can))

    (only_rule,) = direct.drop_unsettable_headers(parsed.route, snapshot).rules

    expected = (None, 1) if can is False else (("Via: ",), 0)
    assert (only_rule.response_headers, len(only_rule.ignored)) == expected


def test_exact_wins_then_the_longest_prefix_then_the_oldest_route() -> None:
    old = route(
        to("root"), to("old", "/a"), to("regex", "/a/.*|/z", "RegularExpression"), key="apps/z"
    )
    new = route(to("new", "/a/"), to("long", "/a/b"), to("exact", "/a/b", "Exact"))
    world = World().deploy(gateway(), of_year(old, 2020), of_year(new, 2021))
    expected = {"/a/b": "exact", "/a/b/c": "long", "/a/bc": "old", "/z": "regex", "/zz": "root"}

    pools = {path: answering(world.plan.resources[0].spec.targets, path) for path in expected}

    assert {path: it.ip.split(".")[0] for path, (it,) in pools.items()} == expected
    assert world.reasons == [("HTTPRoute apps/web", "DuplicatePath")]


def test_backends_of_equal_weight_share_a_path() -> None:
    backends = [WEB, {**WEB, "port": 79}, {**WEB, "port": 81, "weight": 0}]
    world = World(gateways=[{"gateway": "*/*", "scheme": "https", "tunnel": "edge"}])

    spec = world.deploy(gateway(), route(rule(backendRefs=backends))).plan.resources[0].spec

    assert [(it.method, it.port) for it in spec.targets] == [("https", 79), ("https", 80)]
    assert spec.tunnel == TunnelRef("edge")


@pytest.mark.parametrize(
    ("kind", "new", "path", "seen"),
    [
        ("PrefixMatch", "/x", "/a/b", "/x/b"),
        ("PrefixMatch", "/x/", "/a", "/x"),
        ("PrefixMatch", "", "/a/b", "/b"),
        ("PrefixMatch", "/", "/a", "/"),
        ("FullPath", "/x", "/a/b", "/x"),
    ],
)
def test_pangolin_itself_rewrites_a_path(kind: str, new: str, path: str, seen: str) -> None:
    rewriting = filtered("URLRewrite", "/a", path={"type": f"Replace{kind}", f"replace{kind}": new})
    world = World(targets="pangolin-api").deploy(gateway(), route(rewriting))

    assert [seen_path(it, path) for it in world.plan.resources[0].spec.targets] == [seen]


@pytest.mark.parametrize(
    ("namespace", "origin", "target", "expected"),
    [
        ("data", {}, {}, EXPOSED),
        ("data", {}, {"name": "web"}, EXPOSED),
        ("apps", {}, {}, {}),
        ("data", {}, {"name": "other"}, {}),
        ("data", {}, {"kind": "Secret"}, {}),
        ("data", {}, {"group": "other"}, {}),
        ("data", {"kind": "GRPCRoute"}, {}, {}),
        ("data", {"group": ""}, {}, {}),
        ("data", {"namespace": "other"}, {}, {}),
    ],
)
def test_a_service_of_another_namespace_needs_a_grant(
    namespace: str, origin: Object, target: Object, expected: Object
) -> None:
    spec = {"from": [{**FROM_APPS, **origin}], "to": [{**SERVICES, **target}]}
    world = World()

    assert (
        world.see(gateway(), FOREIGN, named("ReferenceGrant", f"{namespace}/g", spec)) == expected
    )
    assert world.reasons == ([] if expected else [("HTTPRoute apps/web", "RefNotPermitted")])
    assert world.backends == ["/ → http://web.data.svc.cluster.local:80"] * len(expected)


def test_a_crd_with_one_target_takes_only_a_route_of_the_whole_host() -> None:
    world = World(resourceSchema="target")

    assert (world.see(gateway(), route()), world.see(gateway(), route(rule("/a")))) == (EXPOSED, {})


@pytest.mark.slow
def test_the_largest_route_loses_no_match() -> None:
    rules = [
        rule(matches=[{"path": {"value": f"/{at}/{it}"}} for it in range(64)]) for at in range(16)
    ]
    largest = route(*rules, hostnames=[f"h{at}.example.com" for at in range(16)])

    plan = reference.plan([gateway(), largest], "pangolin", "*/*")

    assert [len(it.spec.targets) for it in plan.resources] == [16 * 64] * 16


def test_a_rule_without_a_backend_is_refused_and_names_no_service() -> None:
    empty = route(rule(backendRefs=[]))
    world = World()

    assert world.see(gateway(), empty) == {}
    assert [
        list(direct.list_service_backends(it.route)) for it in world.snapshot.ingresses if it.route
    ] == [[]]
