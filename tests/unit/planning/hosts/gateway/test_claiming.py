"""Tests which hosts routes claim, keep and give up, also next to Ingresses."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from dev.gateway_api.objects import (
    HOST,
    WEB,
    Object,
    filtered,
    gateway,
    listener,
    parent,
    route,
    rule,
)
from tests.support.routes import (
    EXPOSED,
    HELD,
    THROUGH,
    TO_WEB,
    World,
    annotated,
    conditions,
    ingress,
    judged,
    of_year,
    with_metadata,
)
from tests.support.strategies import FEW
from tests.support.wording import says

OTHER = "other.example.com"
ELSEWHERE = rule(backendRefs=[{"name": "other", "port": 80}])
BOTH_WAYS = pytest.mark.parametrize("entry", ["edge/public", THROUGH], ids=["routes", "gateway"])


@pytest.mark.parametrize(
    ("objects", "reason"),
    [
        ([gateway(), route(parentRefs=[parent("edge/internal")])], "OtherGateway"),
        ([gateway(), route(parentRefs=[parent(group="example.com")])], "OtherGateway"),
        ([gateway(), route(parentRefs=[])], "OtherGateway"),
        ([annotated(route(), enabled="false")], "Disabled"),
        ([annotated(gateway(), enabled="false"), route()], "Disabled"),
        ([gateway(), route(filtered("RequestRedirect", scheme="https"))], "OnlyRedirects"),
        (
            [
                gateway(),
                with_metadata(route(), labels={"acme.cert-manager.io/http01-solver": "true"}),
            ],
            "SolverIgnored",
        ),
    ],
)
def test_a_route_that_does_not_count_is_accounted_for(objects: list[Object], reason: str) -> None:
    world = World()

    assert (world.see(*objects), world.notices) == ({}, [])
    assert [(it.ending, it.stop.reason) for it in world.plan.sources] == [("ignored", reason)]


@pytest.mark.parametrize(
    ("names", "reason"), [([], "EmptyHost"), (["*.example.com"], "InvalidHost")]
)
def test_a_route_needs_one_definite_host(names: list[str], reason: str) -> None:
    world = World()

    assert world.see(gateway(), route(hostnames=names)) == {}
    assert world.reasons == [("HTTPRoute apps/web", reason)]


@BOTH_WAYS
def test_a_host_of_a_listener_follows_it_and_stays_without_it(entry: object) -> None:
    asking = route(hostnames=[])
    world = World(gateways=[entry]).deploy(gateway(listener(hostname=HOST)), asking)

    assert world.see(gateway(listener(hostname=OTHER)), asking) == {OTHER: "public"}
    assert world.see(asking) == HELD


@BOTH_WAYS
def test_the_spec_of_a_route_removes_a_host_while_its_gateway_is_gone(entry: object) -> None:
    world = World(gateways=[entry]).deploy(gateway(), route(hostnames=[HOST, OTHER]))

    assert world.see(route()) == HELD
    assert [it.host for it in world.changes.removed] == [OTHER]


def test_a_host_that_its_gateway_has_moved_stays_without_the_gateway() -> None:
    world = World().deploy(annotated(gateway(), domain_name="example.org", sso="true"), route())

    assert world.see(route()) == {"app.example.org": "login (kept)"}


def test_a_hostname_that_no_listener_takes_costs_no_other() -> None:
    world = World()

    assert world.see(gateway(listener(hostname=HOST)), route(hostnames=[HOST, OTHER])) == EXPOSED
    assert [(it.reason, it.hosts) for it in world.plan.notices] == [("RouteNotAttached", (OTHER,))]


def test_no_host_goes_when_all_routes_lose_their_acceptance() -> None:
    routes = [route(key=f"apps/r{at}", hostnames=[f"r{at}.example.com"]) for at in range(12)]
    world = World().deploy(gateway(), *routes)
    refused = (judged(it, conditions(status="False")) for it in routes)

    hosts = world.see({**gateway(), "status": conditions()}, *refused)

    assert (list(hosts.values()), world.changes.needs_run) == (["public (kept)"] * 12, False)


@pytest.mark.parametrize("sources", ["ingress", "ingress,httproute"])
def test_the_guard_counts_the_hosts_of_a_kind_that_was_not_read(sources: str) -> None:
    world = World().deploy(gateway(), route())
    world.values["sources"] = sources

    assert (world.see(), world.plan.no_host_survives) == ({}, True)


@BOTH_WAYS
def test_a_route_that_is_not_attached_holds_no_host_of_others(entry: object) -> None:
    world = World(gateways=[entry]).deploy(gateway(), route())
    intruder = route(key="evil/web", parentRefs=[parent(sectionName="none")])

    assert world.see(gateway(), route(), annotated(intruder, block_access="true")) == EXPOSED


def test_an_older_route_of_another_namespace_takes_no_live_host() -> None:
    world = World().deploy(gateway(), route())

    world.see(gateway(), route(), of_year(route(key="evil/web"), 2000))

    assert (world.backends, world.reasons) == (
        [f"/ → {TO_WEB}"],
        [("HTTPRoute evil/web", "HostConflict")],
    )


def test_nothing_new_is_made_in_a_namespace_that_is_going() -> None:
    metadata = {"name": "apps", "deletionTimestamp": "2026-01-01T00:00:00Z"}
    world = World()

    assert world.see(gateway(), route(), {"kind": "Namespace", "metadata": metadata}) == {}
    assert world.reasons == [("HTTPRoute apps/web", "BeingDeleted")]


def test_a_route_that_cannot_be_read_keeps_its_host() -> None:
    assert World().deploy(gateway(), route()).see(gateway(), route(hostnames="x")) == HELD


def test_a_host_has_no_two_ports() -> None:
    both = gateway(listener(), listener("admin", port=81))
    admin = route(rule("/admin"), key="apps/admin", parentRefs=[parent(port=81)])
    world = World()

    assert world.see(both, route(), admin) == EXPOSED
    assert world.see(both, route(parentRefs=[parent(port=80)]), admin) == {}
    [notice] = set(world.notices)
    assert says(
        notice, "RouteUnsupported", HOST, "edge/public:80", "edge/public:81", "pic:gateways"
    )


def test_an_ingress_and_a_route_that_say_the_same_share_the_object() -> None:
    world = World().deploy(ingress())

    assert (world.see(ingress(), gateway(), route()), world.notices) == (EXPOSED, [])
    assert [it.path for it in world.changes.updated[0].fields] == ["metadata.ownerReferences"]


def test_the_older_source_decides_where_they_differ() -> None:
    world = World()

    world.see(ingress(), gateway(), route(ELSEWHERE, rule("/a", "Exact")))

    assert world.backends == [f"/a → {TO_WEB}", f"/ → {TO_WEB}"]
    assert world.reasons == [("HTTPRoute apps/web", "SourcesDiffer")]


def test_a_login_does_not_get_lost_on_the_way_to_a_route() -> None:
    world = World().deploy(annotated(ingress(), sso="true"))

    assert world.see(gateway(), route()) == {HOST: "login"}
    assert [it.verdict for it in world.plan.held] == ["weakened"]


def test_a_route_gets_dns_records_for_its_hostnames() -> None:
    world = World(targets="pihole", piholeTargetIp="192.168.1.2")

    world.see(with_metadata(route(), annotations={"pihole.io/register": "true"}))

    assert [(it.host, it.owners[0].kind) for it in world.plan.records] == [(HOST, "HTTPRoute")]


PATHS = st.lists(
    st.tuples(
        st.sampled_from(["/", "/a", "/a/b", "/ab", "/a.b"]), st.sampled_from(["Exact", "Prefix"])
    ),
    min_size=1,
    unique=True,
)


@FEW
@given(PATHS, st.randoms())
def test_routes_in_any_order_mean_what_the_ingress_means(paths: list[Any], chance: Any) -> None:
    old, rules = ingress(), []
    old["spec"]["rules"][0]["http"]["paths"] = written = list[Object]()
    for port, (path, kind) in enumerate(paths, 1):
        backend = {"service": {"name": "web", "port": {"number": port}}}
        written.append({"path": path, "pathType": kind, "backend": backend})
        rules.append(
            rule(path, kind.replace("Prefix", "PathPrefix"), backendRefs=[{**WEB, "port": port}])
        )
    chance.shuffle(rules)
    routes = [route(*rules[at::3], key=f"apps/r{at}") for at in range(min(3, len(rules)))]
    chance.shuffle(routes)

    before, after = World().deploy(old), World().deploy(gateway(), *routes)

    assert after.plan.resources[0].spec == before.plan.resources[0].spec


def test_a_moved_host_stays_when_only_a_listener_for_another_host_is_left() -> None:
    moved, other = annotated(route(), subdomain="moved"), listener("other", hostname=OTHER)
    world = World().deploy(gateway(other, listener()), moved)

    assert world.see(gateway(other), moved) == {"moved.example.com": "public (kept)"}
