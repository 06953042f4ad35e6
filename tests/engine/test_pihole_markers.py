"""Two stacks of one cluster on one Pi-hole, and the upgrade of a stack to a marker of its own."""

from collections.abc import Iterator

import pytest

from dev.controlplane import ControlPlane
from dev.pihole import PiHole
from dev.toolchain import Toolchain
from tests.engine.records import IP, MANUAL, OTHER_IP, Registry, set_registry

pytestmark = pytest.mark.weekly

ONE, TWO = "0123456789abcdef", "fedcba9876543210"


@pytest.fixture
def pihole() -> Iterator[PiHole]:
    with PiHole(records=MANUAL) as pihole:
        yield pihole
        assert (pihole.most_at_once <= 1, pihole.sessions, pihole.deaths) == (True, 0, [])


@pytest.fixture
def one(plane: ControlPlane, tools: Toolchain, pihole: PiHole) -> Iterator[Registry]:
    with set_registry(plane, tools, pihole, ["pihole"]) as registry:
        registry.stage.settings(stackId="")
        yield registry


@pytest.fixture
def two(plane: ControlPlane, tools: Toolchain, pihole: PiHole) -> Iterator[Registry]:
    with set_registry(plane, tools, pihole, ["pihole"]) as registry:
        registry.stage.settings(stackId=TWO)
        yield registry


def line(registry: Registry, word: str, marker: str, ip: str = IP) -> str:
    """Return the line of a host with the marker of a stack, or of an earlier version."""
    cluster = registry.stage.cluster.id
    comment = f"k8s:{cluster[:8]}.{marker[:8]}" if marker else f"k8s:{cluster}"
    return f"{ip} {registry.stage.host(word)} # {comment}"


def test_a_stack_gets_its_marker_and_leaves_the_records_of_another(
    one: Registry, two: Registry, pihole: PiHole
) -> None:
    one.register("web", "app", "old", "www")
    assert one.stage.pic("up").code == 0
    earlier = pihole.lines

    # A new stack asks for two records of the one without a marker, too.
    two.register("web", "new")
    two.register("same", "same", annotations={"pihole.io/hosts": one.stage.host("www")})
    others = {"pihole.io/hosts": one.stage.host("app")}
    two.register("other", "other", ip=OTHER_IP, annotations=others)
    beside = two.stage.pic("up")
    assert (beside.code, "RecordConflict" in beside.err) == (0, True), beside
    assert two.remembered == [f"{two.stage.host('new')}/A"]
    assert pihole.lines == [*earlier, line(two, "new", TWO)]

    # The marker alone changes no record.
    writes = pihole.writes
    one.stage.settings(stackId=ONE)
    upgraded = one.stage.up()
    assert (upgraded.code, upgraded.warnings, upgraded.complaints) == (0, (), ())
    assert set(upgraded.steps) <= {("update", "pihole")}
    assert pihole.writes == writes

    # A record gets the marker with its next change.
    one.register("web", "app")
    one.register("moving", "www", ip=OTHER_IP)
    for name in ("same", "other"):
        two.stage.cluster.delete("Ingress", two.stage.name, name)
    assert [stack.stage.pic("up").code for stack in (one, two)] == [0, 0]
    assert one.stage.pic("up").is_idle
    assert pihole.lines[: len(MANUAL)] == [*MANUAL]
    assert sorted(pihole.lines[len(MANUAL) :]) == sorted(
        [line(one, "app", ""), line(one, "www", ONE, OTHER_IP), line(two, "new", TWO)]
    )
