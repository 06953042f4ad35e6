"""Tests what becomes of live ports. The scenarios `port-*` show new ones."""

import json
import tracemalloc
from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.gateway_api.objects import Object, named
from pic.model.notices import Reason, Verdict
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.decision_log import FullDecisionLog
from pic.planning.dns import requests
from pic.planning.sources.keys import PREFIX
from pic.run import plan_steps
from pic.settings.parse import ForeignProtection
from pic.snapshot import assemble, projection
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files import branch
from tests.support import api
from tests.support.publishing import Publisher, publishing
from tests.support.routes import World, annotated, ingress, of_year, with_metadata
from tests.support.wording import says

PORT = "tcp:15432"
POLICY = {"prod": (PORT, "udp:53"), "team": (PORT,)}


def service(key: str = "prod/db", **options: str) -> Object:
    ports = [{"port": 5432}, {"port": 53, "protocol": "UDP"}]
    body = of_year(named("Service", key, {"ports": ports}), 2025)
    return annotated(body, **{"tcp_ports": "15432:5432", **options})


def have(publisher: Publisher, *services: Object) -> None:
    publisher.api.set_objects(f"{api.CORE}/services", api.service("prod"), *services)


def kept(plan: Plan) -> dict[str, bool]:
    return {it.host: it.kept for it in plan.resources if ":" in it.host}


@pytest.fixture
def live(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path, port_policy=POLICY) as publisher:
        publisher.ingresses(api.ingress("web", "web.example.com"))
        have(publisher, service())
        publisher.deploy()
        yield publisher


def test_a_live_port_is_remembered_and_needs_no_change(live: Publisher) -> None:
    context = live.read_context()

    assert context.plan.register.hosts[PORT].source == "Service/db"
    assert (kept(context.plan), context.plan.notices) == ({PORT: False}, ())
    assert (context.changes.updated, context.changes.removed) == ((), ())


@pytest.mark.slow
@pytest.mark.parametrize(
    "body",
    [
        service(tcp_ports="15432;5432x"),
        service(tcp_ports="15432=5432"),
        service(tcp_ports="15432:5433"),
        service(tcp_ports="15433-15432"),
        service(tcp_ports="15432:5432, 15432:53"),
        service(tunnel_name="absent"),
        service(enabled="perhaps"),
        annotated(service(), tcp_port="15432:5432"),
        with_metadata(service(), annotations={"pangolin.io/tcp-ports": "15432:5432"}),
        {**service(), "spec": {"ports": 1}},
    ],
)
def test_a_mistake_keeps_a_live_port_as_it_is(live: Publisher, body: Object) -> None:
    have(live, body)

    context = live.read_context()

    assert kept(context.plan) == {PORT: True}
    assert (context.changes.updated, context.changes.removed) == ((), ())
    assert {it.about.title for it in context.plan.notices} == {"Service prod/db"}


@pytest.mark.parametrize(
    "body",
    [
        service(enabled="false"),
        service(block_access="true"),
        service(tcp_ports="", udp_ports="?"),
        annotated(service()),
    ],
    ids=["disabled", "blocked", "not listed", "no annotation"],
)
def test_a_live_port_goes_when_its_service_says_so(live: Publisher, body: Object) -> None:
    have(live, body)

    context = live.read_context()

    assert [it.host for it in context.changes.removed] == [PORT]
    assert says(context.plan.removal_reasons.values(), "prod/db")


def test_a_port_that_the_policy_drops_goes_whatever_the_limits_are(live: Publisher) -> None:
    gone = live.read_context(port_policy={}, max_removals=0)

    assert [it.host for it in gone.changes.removed] == [PORT]
    assert [it.reason for it in gone.plan.notices] == [Reason.PORT_NOT_ALLOWED]
    assert gone.plan.held == ()


@pytest.mark.parametrize("key", ["prod/older", "team/older"])
def test_an_older_service_does_not_take_a_live_port(live: Publisher, key: str) -> None:
    have(live, service(), of_year(service(key), 2020))

    context = live.read_context()

    assert [(it.reason, it.about.name) for it in context.plan.notices] == [
        (Reason.HOST_CONFLICT, "older")
    ]
    assert (context.changes.updated, context.changes.removed) == ((), ())


def test_a_port_moves_to_another_namespace_only_with_an_acknowledgement(live: Publisher) -> None:
    have(live, service("team/db"))

    assert [(it.host, it.verdict) for it in live.read_context().plan.held] == [
        (PORT, Verdict.MOVED)
    ]


def test_switching_ports_off_does_not_hold_the_hosts_of_the_service() -> None:
    body = annotated(
        named("Service", "apps/web", {"ports": [{"port": 80}]}), tcp_ports="80", enabled="false"
    )

    assert list(World().see(ingress(), body).values()) == ["public"]


def test_a_branch_that_adds_the_annotation_shows_the_port(tmp_path: Path) -> None:
    world = World(targets="pangolin-api", portPolicy={"prod": [PORT]})
    (tmp_path / "db.json").write_text(json.dumps({**service(), "apiVersion": "v1"}))
    raw, config = world.raw(annotated(service())), world.config

    proposed = branch.read_proposal(raw, branch.Branch([str(tmp_path)]), config.settings)

    plans = [
        plan_steps.build_plan(config, assemble.build_snapshot(it)) for it in (raw, proposed.after)
    ]
    assert list(map(kept, plans)) == [{}, {PORT: False}]


def test_a_service_gets_no_dns_record() -> None:
    asking = {requests.REGISTER: "true", requests.HOSTS: "db.example.com"}
    body = with_metadata(service(), annotations={**service()["metadata"]["annotations"], **asking})
    (source,) = assemble.build_snapshot(RawSnapshot({"Service": [body]})).ingresses

    assert (
        requests.list_requested_hosts(Snapshot(ingresses=(source,)), World().config.settings)
        == frozenset()
    )


def test_a_service_without_ports_is_no_source_and_keeps_no_annotation() -> None:
    body = annotated(service(), tunnel_name="edge")

    assert assemble.build_snapshot(RawSnapshot({"Service": [body]})).ingresses == ()
    assert "edge" not in json.dumps(projection.PROJECTIONS["Service"](body))


def test_a_broken_entry_does_not_name_the_good_one(live: Publisher) -> None:
    have(live, service(tcp_ports="0:80, 15432:5432"))

    (notice,) = (it for it in live.read_context().plan.notices if "'0:80'" in it.message)
    assert PORT not in notice.text


MANY = ",".join(map(str, range(1000, 1700)))


def test_a_service_gets_one_notice_for_all_ports_outside_the_policy(live: Publisher) -> None:
    have(live, service(tcp_ports=f"{MANY},15432:5432"))

    context = live.read_context(port_policy={"prod": ("udp:53",)})
    plan = plan_steps.build_plan(context.config, context.snapshot, FullDecisionLog())

    [notice] = plan.notices
    assert says(notice.message, "tcp:1000", "tcp:1004", 696)
    [row] = (it for it in plan.sources if it.about.kind == "Service")
    assert (len(row.hosts), row.hosts[-1].host) == (51, PORT)
    assert says(row.hosts[-1].stop.message, PORT)


@pytest.mark.parametrize(
    ("ports", "reason"),
    [(MANY, Reason.BACKEND_INVALID), (MANY[:999].replace(",", "=,"), Reason.INVALID_ANNOTATION)],
    ids=["no such backend", "unreadable"],
)
def test_other_problems_of_many_ports_get_ten_notices_and_a_hint(
    live: Publisher, ports: str, reason: Reason
) -> None:
    have(live, service(), service("prod/many", tcp_ports=ports))

    plan = live.read_context(port_policy={"prod": (PORT, "tcp:1000-1700")}).plan

    messages = [it.message for it in plan.notices if it.reason is reason]
    assert (len(messages), kept(plan)) == (11, {PORT: False})
    assert says([it.message for it in plan.notices if it.reason is reason], 10)


def test_each_port_of_a_range_is_judged_by_itself() -> None:
    ports = [{"port": it, "protocol": "UDP"} for it in (2456, 2457, 2459)]
    body = annotated(named("Service", "prod/game", {"ports": ports}), udp_ports="2456-2459")
    world = World(targets="pangolin-api", portPolicy={"prod": ["udp:2456-2458"]})

    assert list(world.see(body)) == ["udp:2456", "udp:2457"]
    assert [(it.host, it.reason) for it in world.plan.notices] == [
        ("udp:2458", Reason.BACKEND_INVALID),
        ("udp:2459", Reason.PORT_NOT_ALLOWED),
    ]


def test_a_live_port_stays_open_and_is_warned_of_if_its_service_gets_ranges(
    live: Publisher,
) -> None:
    body = service()
    body["spec"]["loadBalancerSourceRanges"] = ["192.0.2.0/24"]
    have(live, body)

    plan = live.read_context(foreign_protection=ForeignProtection.HOLD).plan

    [notice] = plan.notices
    assert (kept(plan), notice.reason) == ({PORT: False}, Reason.FOREIGN_PROTECTION)
    assert says(notice.message, PORT, "loadBalancerSourceRanges")


def peak_of_a_plan(services: int, **options: str) -> int:
    """Return the most bytes that reading and planning some equal Services take at a time."""
    world = World(targets="pangolin-api")
    raw = world.raw(*(service(f"prod/db{at}", **options) for at in range(services)))
    config = world.config
    tracemalloc.start()
    try:
        plan_steps.build_plan(config, assemble.build_snapshot(raw), FullDecisionLog())
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ports", "others"),
    [
        (",".join(map(str, range(1, 1001))), {}),
        ("30001-31000", {}),
        ("30001-31000", {"sso": "true"}),
        ("30001-31000", {"sticky_session": "true"}),
    ],
    ids=["listed", "ranges", "protected", "with a notice"],
)
def test_a_service_with_2000_refused_ports_costs_little_memory(
    ports: str, others: dict[str, str]
) -> None:
    options = {"tcp_ports": ports, "udp_ports": ports, **others}
    peak_of_a_plan(1, **options)  # loads the modules

    for_each = (peak_of_a_plan(5, **options) - peak_of_a_plan(1, **options)) / 4

    # pic takes over 30 MB for any plan, so 100 such Services must take well below that.
    assert 100 * for_each < 10_000_000


@pytest.mark.slow
@pytest.mark.parametrize(
    ("written", "ports"),
    [
        ({"sso": "true"}, []),
        ({"block-access": "true"}, []),
        ({"sso": "false"}, [PORT, "udp:53"]),
        ({"rules": "- deny path /*"}, [PORT]),
        ({f"{PREFIX}login": "true"}, [PORT]),
        ({f"{PREFIX}login": "true", f"{PREFIX}sso": "false"}, [PORT]),
    ],
    ids=str,
)
def test_a_protection_that_cannot_be_placed_opens_no_new_port(
    live: Publisher, written: dict[str, str], ports: list[str]
) -> None:
    body = service(udp_ports="53")
    body["metadata"]["annotations"] |= written
    have(live, body)

    assert kept(live.read_context().plan) == dict.fromkeys(ports, False)
