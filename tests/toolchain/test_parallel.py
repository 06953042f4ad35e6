"""Tests when builds overlap, and that a build continues where it stopped. Go is a shell script."""

import os

import pytest

from dev.toolchain import build, ways
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.parallel import CORES, MEMORY, head_start
from dev.toolchain.parts import CONTROLPLANE
from tests.support.waiting import is_gone, pid_in
from tests.toolchain.conftest import Machine


def with_a_waiting_go(machine: Machine) -> Context:
    machine.go(build=f'echo $$ > {machine.root}/pid; read go < {machine.root}/gate; echo ok > "$2"')
    os.mkfifo(machine.root / "gate")
    return Context(echo=machine.lines.append, environ=machine.environ)


@pytest.mark.parametrize(
    ("cores", "memory", "assets"),
    [(CORES - 1, MEMORY, ""), (CORES, MEMORY - 1, ""), (CORES, MEMORY, "assets")],
)
def test_nothing_starts_without_room_or_need(
    machine: Machine, cores: int, memory: int, assets: str
) -> None:
    machine.go()
    machine.environ["KUBEBUILDER_ASSETS"] = assets

    with head_start(machine.context(), cores, memory):
        assert machine.lines == []


def test_the_foreground_uses_what_the_background_builds(machine: Machine) -> None:
    context = with_a_waiting_go(machine)

    with head_start(context, CORES, MEMORY):
        pid_in(machine.root / "pid")
        (machine.root / "gate").write_text("go\n")
        binary = build.ensure(context, CONTROLPLANE)

    assert (binary.read_text(), machine.builds()) == ("ok\n", ["controlplane"])


def test_the_background_build_ends_with_the_block(machine: Machine) -> None:
    with head_start(with_a_waiting_go(machine), CORES, MEMORY):
        go = pid_in(machine.root / "pid")

    assert is_gone(go)


def test_the_next_attempt_keeps_the_parts_that_are_done(machine: Machine) -> None:
    machine.go(build='case "$PWD" in *pulumi-cli) exit 1;; esac; echo ok > "$2"')
    with pytest.raises(ToolchainError):
        ways.from_modules(machine.context())
    machine.go()

    ways.from_modules(machine.context())

    assert machine.builds() == ["kubernetes-plugin", "pulumi-cli", "pulumi-cli"]
