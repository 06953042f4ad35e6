"""Two stacks with one id, as after a stack file was copied, on one Pi-hole."""

from collections.abc import Iterator

import pytest

from dev.controlplane import ControlPlane
from dev.toolchain import Toolchain
from tests.engine.destroying import destroy
from tests.engine.records import MANUAL, Registry, set_registry

pytestmark = pytest.mark.weekly


@pytest.fixture
def twin(plane: ControlPlane, tools: Toolchain, registry: Registry) -> Iterator[Registry]:
    with set_registry(plane, tools, registry.pihole) as twin:
        first = registry.stage
        # Each stage has a namespace of its own, and a move between them is not the subject here.
        twin.stage.settings(stackId=first.stack_id, registerNamespace=first.name, tenants="one")
        yield twin


def asks_for(registry: Registry, *words: str) -> None:
    hosts = ",".join(f"{word}.lan" for word in words)
    registry.register("web", "www", annotations={"pihole.io/hosts": hosts})


def names(registry: Registry) -> list[str]:
    return [line.split()[1].removesuffix(".lan") for line in registry.ours]


def test_stacks_with_a_copied_id_leave_each_others_records(
    registry: Registry, twin: Registry
) -> None:
    asks_for(registry, "a", "b", "both")
    asks_for(twin, "both", "x")

    codes = [it.stage.pic("up").code for it in (registry, twin)]

    assert (codes, names(registry)) == ([0, 0], ["a", "b", "both", "x"])
    assert [it.stage.pic("up").is_idle for it in (registry, twin)] == [True, True]
    # The second destroy has no register to go by.
    assert [destroy(twin.stage).code for _ in range(2)] == [0, 0]
    assert (names(registry), len(registry.stage.objects())) == (["a", "b", "both"], 1)

    # From here on, neither can see the register of the other.
    twin.stage.settings(registerNamespace=twin.stage.name)
    asks_for(twin, "x")
    run = twin.stage.pic("up")

    # They look like those of a rebuilt cluster, so their removal is held.
    held = [it["host"] for it in run.report["held"]]
    assert (run.code, held) == (8, ["a.lan/A", "b.lan/A", "both.lan/A"]), run
    assert (registry.stage.pic("up").code, names(registry)) == (8, ["a", "b", "both", "x"])
    assert (destroy(twin.stage).code, names(registry)) == (0, ["a", "b", "both"])


def test_a_record_that_a_twin_takes_over_goes_only_when_neither_asks_for_it(
    registry: Registry, twin: Registry
) -> None:
    earlier = registry.stage
    asks_for(registry, "a", "b", "c")
    asks_for(twin, "b", "c")
    assert earlier.pic("up").code == 0
    writes = registry.pihole.writes

    assert twin.stage.pic("up", "--config", f"adoptFrom={earlier.name}").code == 0
    assert (twin.remembered, registry.pihole.writes) == (["b.lan/A", "c.lan/A"], writes)

    asks_for(registry, "a", "b")
    codes = [earlier.pic("up").code, earlier.up().code]
    assert (codes, names(registry)) == ([0, 0], ["a", "b", "c"])

    asks_for(twin, "b")
    assert (twin.stage.pic("up").code, names(registry)) == (0, ["a", "b"])

    command = ("destroy", "--yes", "--skip-preview", "--run-program", "--refresh=false")
    plain, own = earlier.pulumi(*command, PIC_RELEASE="1"), destroy(earlier)
    assert (plain.code, own.code, names(registry)) == (1, 0, ["b"])


def test_a_renamed_stack_keeps_its_records(registry: Registry) -> None:
    stage = registry.stage
    registry.targets("pihole")
    asks_for(registry, "a", "b", "c")
    stage.pic("up")
    stage.workspace.pulumi("stack", "rename", "--stack", stage.name, f"{stage.name}x")
    asks_for(registry, "a", "b")

    for _ in range(2):
        stage.workspace.pic("up", "--stack", f"{stage.name}x")

    left = [line.split()[1] for line in registry.pihole.lines[len(MANUAL) :]]
    assert left == ["a.lan", "b.lan"]
    stage.workspace.pulumi("stack", "rename", "--stack", f"{stage.name}x", stage.name)


def test_a_record_that_pulumi_leaves_after_a_lost_state_goes_with_pic_up(
    registry: Registry,
) -> None:
    stage = registry.stage
    asks_for(registry, "a", "b")
    assert stage.pic("up").code == 0
    stage.lose_state()
    asks_for(registry, "a")

    assert (stage.up().code, names(registry)) == (1, ["a", "b"])
    assert (stage.pic("up").code, names(registry)) == (0, ["a"])
