"""Two stacks with one id, as after a stack file was copied, on one Pi-hole."""

from collections.abc import Iterator

import pytest

from dev.controlplane import ControlPlane
from dev.toolchain import Toolchain
from tests.engine.destroying import destroy
from tests.engine.records import MANUAL, Registry, set_registry

NOTHING = "Nothing to do: everything is as it was deployed.\n"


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
    assert [it.stage.pic("up").out for it in (registry, twin)] == [NOTHING] * 2
    assert twin.stage.up().code == 0
    assert [destroy(twin.stage).code for _ in range(2)] == [0, 0]
    assert (names(registry), len(registry.stage.objects())) == (["a", "b", "both"], 1)


def test_so_do_stacks_that_cannot_see_each_others_register(
    registry: Registry, twin: Registry
) -> None:
    twin.stage.settings(registerNamespace=twin.stage.name)
    asks_for(registry, "a", "b")
    asks_for(twin, "x")

    runs = [it.stage.pic("up") for it in (registry, twin, registry)]

    assert ([run.code for run in runs], runs[2].out) == ([0, 0, 0], NOTHING)
    assert ("RecordLeft" in runs[1].err, names(registry)) == (True, ["a", "b", "x"])
    assert (destroy(twin.stage).code, names(registry)) == (0, ["a", "b"])


def take_over(registry: Registry, twin: Registry) -> None:
    """Move the records to the twin, and leave the earlier stack as it is."""
    for it in (registry, twin):
        asks_for(it, "a", "b", "c")
    registry.stage.pic("up")
    writes = registry.pihole.writes
    assert twin.stage.pic("up", "--config", f"adoptFrom={registry.stage.name}").code == 0
    assert (twin.remembered, registry.pihole.writes) == (registry.remembered, writes)


def test_a_stack_that_is_split_off_takes_only_what_it_asks_for(
    registry: Registry, twin: Registry
) -> None:
    asks_for(registry, "a", "b", "c")
    asks_for(twin, "c")
    registry.stage.pic("up")

    taking = twin.stage.pic("up", "--config", f"adoptFrom={registry.stage.name}")
    asks_for(registry, "a", "b")
    codes = [taking.code, registry.stage.pic("up").code, twin.stage.pic("up").code]

    assert (codes, names(registry), twin.remembered) == ([0, 0, 0], ["a", "b", "c"], ["c.lan/A"])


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


def test_a_record_of_both_goes_when_neither_asks_for_it(registry: Registry, twin: Registry) -> None:
    take_over(registry, twin)
    asks_for(registry, "a", "b")

    codes = [registry.stage.pic("up").code, registry.stage.up().code]

    assert (codes, names(registry)) == ([0, 0], ["a", "b", "c"])
    asks_for(twin, "a", "b")
    assert (twin.stage.pic("up").code, names(registry)) == (0, ["a", "b"])


def test_a_destroy_of_the_earlier_stack_leaves_what_has_moved(
    registry: Registry, twin: Registry
) -> None:
    take_over(registry, twin)
    command = ("destroy", "--yes", "--skip-preview", "--run-program", "--refresh=false")

    plain, own = registry.stage.pulumi(*command, PIC_RELEASE="1"), destroy(registry.stage)

    assert (plain.code, own.code, names(registry)) == (1, 0, ["a", "b", "c"])
    asks_for(twin, "a", "b")
    assert (twin.stage.pic("up").code, names(registry)) == (0, ["a", "b"])
