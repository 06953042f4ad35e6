"""Tests at which listeners a route counts, and what keeps it out."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from dev.gateway_api.objects import (
    HOST,
    Object,
    gateway,
    listener,
    named,
    parent,
    route,
)
from tests.support.routes import (
    EXPOSED,
    HELD,
    THROUGH,
    World,
    conditions,
    judged,
    with_metadata,
)
from tests.support.strategies import MANY
from tests.support.wording import says

HEALTHY = {**gateway(), "status": conditions()}
ACCEPTED = conditions(observedGeneration=2)
APPS = {"kind": "Namespace", "metadata": {"name": "apps", "labels": {"team": "blue"}}}
SET = named("ListenerSet", "apps/own", {"parentRef": parent(), "listeners": [listener()]})
AT_SET = route(parentRefs=[{"kind": "ListenerSet", "name": "own"}])
WITH_SETS = gateway(allowedListeners={"namespaces": {"from": "All"}})


def selecting(selector: Object | None) -> Object:
    return gateway(
        listener(allowedRoutes={"namespaces": {"from": "Selector", "selector": selector}})
    )


# Each case has its objects, and the facts that its notice names beside the Gateway.
REFUSED_BY_SPEC = (
    *("protocol", "same namespace", "other kind", "no selector", "other label", "listener set"),
)
KEPT_OUT = {
    "no gateway": ([route()], []),
    "no section": ([gateway(), route(parentRefs=[parent(sectionName="web")])], ["web"]),
    "no port": ([gateway(), route(parentRefs=[parent(port=81)])], [81]),
    "protocol": ([gateway(listener(protocol="TCP")), route()], ["http", "TCP"]),
    "same namespace": ([gateway(listener(allowedRoutes=None)), route()], ["http"]),
    "other kind": (
        [gateway(listener(allowedRoutes={"kinds": [{"kind": "GRPCRoute"}]})), route()],
        ["http", "HTTPRoute"],
    ),
    "no selector": ([selecting(None), route()], ["http"]),
    "hostname": ([gateway(listener(hostname="*.example.org")), route()], ["http", "*.example.org"]),
    "other label": (
        [selecting({"matchLabels": {"team": "red"}}), APPS, route()],
        ["http", "apps", "team"],
    ),
    "unread labels": (
        [selecting({"matchExpressions": [{"key": "team", "operator": "DoesNotExist"}]}), route()],
        ["http", "apps"],
    ),
    "no status": (
        [HEALTHY, judged(route(), {**ACCEPTED, "parentRef": parent(sectionName="a")})],
        ["status: ignore", "pic:gateways"],
    ),
    "old status": ([HEALTHY, judged(route(), conditions(observedGeneration=1))], []),
    "pending": (
        [HEALTHY, judged(route(), ACCEPTED, conditions(status="False", reason="Pending"))],
        ["Accepted", "Pending"],
    ),
    "not programmed": (
        [{**gateway(), "status": conditions("Programmed", "False")}, judged(route(), ACCEPTED)],
        ["Programmed"],
    ),
    "conflicted": (
        [
            {
                **gateway(),
                "status": {**ACCEPTED, "listeners": [{"name": "http", **conditions("Conflicted")}]},
            },
            judged(route(), ACCEPTED),
        ],
        ["http", "Conflicted"],
    ),
    "deleted": ([with_metadata(gateway(), deletionTimestamp="2026-01-01T00:00:00Z"), route()], []),
    "listener set": ([gateway(), SET, AT_SET], ["apps/own", "allowedListeners"]),
}


@pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])
@pytest.mark.parametrize("why", KEPT_OUT)
def test_what_keeps_a_route_out_is_named_and_removes_nothing(why: str, entry: object) -> None:
    objects, facts = KEPT_OUT[why]
    new, live = World(gateways=[entry]), World(gateways=[entry]).deploy(gateway(), route())

    # The spec of a Gateway takes a route's paths away. A missing Gateway may be a slip.
    is_refused = entry != THROUGH and why in REFUSED_BY_SPEC
    assert new.see(*objects) == {}
    assert live.see(*objects) == ({HOST: "blocked (kept)"} if is_refused else HELD)
    assert (new.reasons, new.notices) == (
        [("HTTPRoute apps/web", "RouteNotAttached")],
        live.notices[:1],
    )
    assert any("NoPathServes" in notice for notice in live.notices) == is_refused
    assert says(new.notices, "edge/public", *facts)
    assert [it.plan.sources[0].ending for it in (new, live)] == ["refused", "held"]
    assert live.changes.needs_run == is_refused


@pytest.mark.parametrize(
    "objects",
    [
        [HEALTHY, judged(route(), ACCEPTED)],
        [HEALTHY, judged(route(), conditions())],
        [HEALTHY, judged(route(), ACCEPTED, conditions(status="False", observedGeneration=1))],
        [selecting({}), route()],
        [selecting({"matchLabels": {"team": "blue"}}), APPS, route()],
        [selecting({"matchLabels": {"kubernetes.io/metadata.name": "apps"}}), route()],
        [WITH_SETS, SET, AT_SET],
        [gateway(listener(hostname=HOST)), route(hostnames=[])],
        [gateway(listener(hostname=HOST)), route(hostnames=["*.com"])],
        [gateway(listener(), listener("tcp", protocol="TCP")), route()],
    ],
)
def test_a_route_that_is_attached_gets_its_host_in_silence(objects: list[Object]) -> None:
    world = World()

    assert (world.see(*objects), world.notices) == (EXPOSED, [])


def test_an_entry_decides_whether_the_status_counts() -> None:
    ignoring, requiring = (
        World(gateways=[{"gateway": "*/*", "status": it}]) for it in ("ignore", "require")
    )

    assert (ignoring.see(HEALTHY, route()), requiring.see(gateway(), route())) == (EXPOSED, {})


@pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])
def test_a_listener_set_that_is_gone_matters_only_to_live_hosts(entry: object) -> None:
    new, live = World(gateways=[entry]), World(gateways=[entry]).deploy(WITH_SETS, SET, AT_SET)

    assert (new.see(WITH_SETS, AT_SET), new.notices) == ({}, [])
    assert live.see(WITH_SETS, AT_SET) == HELD


NAMES = ("a.example.com", "b.example.com", "a.b.example.com")
PATTERNS = {"": NAMES, "*.example.com": NAMES, "*.b.example.com": NAMES[2:]}
# Each with the namespaces that it admits.
POLICIES = [
    ({"from": "All"}, "apps edge"),
    ({}, "edge"),
    *(
        (
            {"from": "Selector", "selector": {"matchExpressions": [{"key": "team", **term}]}},
            admitted,
        )
        for term, admitted in (
            ({"operator": "In", "values": ["red", "blue"]}, "apps"),
            ({"operator": "NotIn", "values": ["blue"]}, "edge"),
            ({"operator": "Exists"}, "apps"),
            ({"operator": "DoesNotExist"}, "edge"),
        )
    ),
]
HOSTNAMES = st.sampled_from([*NAMES, *PATTERNS])
SECTIONS, PORTS = st.sampled_from("xy"), st.sampled_from([80, 81])
LISTENERS = st.tuples(
    PORTS, st.sampled_from(["HTTP", "HTTPS", "TLS"]), HOSTNAMES, st.sampled_from(POLICIES)
)


@pytest.mark.slow
@MANY
@given(
    st.dictionaries(SECTIONS, LISTENERS, min_size=1),
    st.lists(st.tuples(st.none() | SECTIONS, st.none() | PORTS), min_size=1, max_size=2),
    st.lists(HOSTNAMES.filter(bool), max_size=2),
    st.sampled_from(["apps", "edge"]),
)
def test_attachment_agrees_with_a_plain_search(
    listeners: dict[str, Any], parents: list[Any], hostnames: list[str], namespace: str
) -> None:
    expected = {
        host
        for host in NAMES
        for name, (port, protocol, taken, (_, admitted)) in listeners.items()
        for section, number in parents
        for asked in hostnames or [""]
        if (section or name, number or port) == (name, port)
        if protocol != "TLS" and namespace in admitted and host in (taken, asked)
        if host in PATTERNS.get(taken, [taken]) and host in PATTERNS.get(asked, [asked])
    }
    bodies = [
        listener(
            name, port=port, protocol=protocol, hostname=taken, allowedRoutes={"namespaces": policy}
        )
        for name, (port, protocol, taken, (policy, _)) in listeners.items()
    ]
    references = [parent(sectionName=section, port=number) for section, number in parents]
    asking = route(key=f"{namespace}/web", parentRefs=references, hostnames=hostnames)
    edge = {"kind": "Namespace", "metadata": {"name": "edge"}}

    assert World().see(gateway(*bodies), asking, APPS, edge).keys() == expected
