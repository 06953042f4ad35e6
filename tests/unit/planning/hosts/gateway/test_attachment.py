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

GATEWAY = "Gateway edge/public"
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


KEPT_OUT = {
    f"{GATEWAY} does not exist": [route()],
    f"{GATEWAY} has no listener web": [gateway(), route(parentRefs=[parent(sectionName="web")])],
    f"{GATEWAY} has no listener with port 81": [gateway(), route(parentRefs=[parent(port=81)])],
    f"{GATEWAY}: listener http has protocol TCP": [gateway(listener(protocol="TCP")), route()],
    f"{GATEWAY}: listener http admits only its own namespace": [
        gateway(listener(allowedRoutes=None)),
        route(),
    ],
    f"{GATEWAY}: listener http admits no HTTPRoute": [
        gateway(listener(allowedRoutes={"kinds": [{"kind": "GRPCRoute"}]})),
        route(),
    ],
    f"{GATEWAY}: listener http admits no namespace": [selecting(None), route()],
    f"{GATEWAY}: listener http takes only *.example.org": [
        gateway(listener(hostname="*.example.org")),
        route(),
    ],
    f"{GATEWAY}: listener http does not select namespace apps, by the label team": [
        selecting({"matchLabels": {"team": "red"}}),
        APPS,
        route(),
    ],
    f"{GATEWAY}: listener http selects by label, and pic cannot read the labels"
    " of namespace apps": [
        selecting({"matchExpressions": [{"key": "team", "operator": "DoesNotExist"}]}),
        route(),
    ],
    f"its status has no entry for {GATEWAY}: wait for the controller, or set status: ignore in"
    " pic:gateways": [HEALTHY, judged(route(), {**ACCEPTED, "parentRef": parent(sectionName="a")})],
    f"its status for {GATEWAY} is of an earlier generation: wait for the controller": [
        HEALTHY,
        judged(route(), conditions(observedGeneration=1)),
    ],
    f"its status for {GATEWAY} has Accepted: False (Pending)": [
        HEALTHY,
        judged(route(), ACCEPTED, conditions(status="False", reason="Pending")),
    ],
    f"{GATEWAY} has Programmed: False": [
        {**gateway(), "status": conditions("Programmed", "False")},
        judged(route(), ACCEPTED),
    ],
    f"listener http of {GATEWAY} has Conflicted: True": [
        {
            **gateway(),
            "status": {**ACCEPTED, "listeners": [{"name": "http", **conditions("Conflicted")}]},
        },
        judged(route(), ACCEPTED),
    ],
    f"Kubernetes is deleting {GATEWAY}": [
        with_metadata(gateway(), deletionTimestamp="2026-01-01T00:00:00Z"),
        route(),
    ],
    f"ListenerSet apps/own is not attached: allowedListeners of {GATEWAY} admits no namespace": [
        gateway(),
        SET,
        AT_SET,
    ],
}


@pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])
@pytest.mark.parametrize("why", KEPT_OUT)
def test_what_keeps_a_route_out_is_named_and_removes_nothing(why: str, entry: object) -> None:
    new, live = World(gateways=[entry]), World(gateways=[entry]).deploy(gateway(), route())

    assert (new.see(*KEPT_OUT[why]), live.see(*KEPT_OUT[why])) == ({}, HELD)
    assert new.notices == live.notices == [f"RouteNotAttached: {why}"]
    assert [it.plan.sources[0].ending for it in (new, live)] == ["refused", "held"]
    assert not live.changes.needs_run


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
