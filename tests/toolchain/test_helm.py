"""Tests where helm comes from; a failed fetch is a message, not an error."""

from dev import helm
from tests.toolchain.conftest import Machine

INSTALL = 'mkdir -p "$3/bin"; out="$3/bin/helm"; shift 3; echo "$@" > "$out"'
SKIPPED = "servers: no helm, so the tests of the chart are skipped"


def test_a_helm_on_path_is_used(machine: Machine) -> None:
    program = machine.program("helm", "")

    helm.fetch(machine.context())

    assert (helm.find(machine.context()), machine.lines) == (program, [])


def test_the_pinned_version_is_fetched_once_from_one_channel(machine: Machine) -> None:
    machine.program("micromamba", INSTALL)

    helm.fetch(machine.context())
    helm.fetch(machine.context())

    arguments = (machine.root / "clone/.toolchain/helm").read_text()
    assert arguments == f"--yes --override-channels --channel conda-forge {helm.PACKAGE}\n"
    assert machine.lines == [f"servers: fetching {helm.PACKAGE}"]


def test_a_failed_fetch_says_why_and_leaves_nothing(machine: Machine) -> None:
    machine.program("micromamba", f"{INSTALL}; echo no network >&2; exit 1")

    helm.fetch(machine.context())

    assert machine.lines[-1] == f"{SKIPPED}: micromamba: no network"
    assert list((machine.root / "clone/.toolchain").iterdir()) == []


def test_without_micromamba_the_message_names_the_next_step(machine: Machine) -> None:
    helm.fetch(machine.context())

    assert machine.lines == [f"{SKIPPED}: put helm or micromamba on PATH"]
