"""Tests where helm comes from; a failed fetch is a message, not an error."""

import pytest

from dev.setup.programs import act, helm, promtool
from tests.toolchain.conftest import Machine

SKIPPED = "servers: no helm, so the tests of the chart are skipped"


def test_a_helm_on_path_is_used_in_the_pinned_minor_version(machine: Machine) -> None:
    program = machine.program("helm", f"echo {helm.package.rpartition('.')[0]}.99")

    helm.fetch(machine.context())

    assert (helm.find(machine.context()), machine.lines) == (program, [])


@pytest.mark.parametrize("script", ["echo v3.19.0", "echo v5.2.0", "echo unknown", "exit 1"])
def test_another_helm_on_path_counts_as_missing(machine: Machine, script: str) -> None:
    machine.program("helm", script)
    machine.conda()
    assert helm.find(machine.context()) is None

    helm.fetch(machine.context())

    assert helm.find(machine.context()).is_relative_to(machine.root / "cache")


def test_an_act_on_path_is_not_even_asked_for_its_version(machine: Machine) -> None:
    machine.program("act", f"touch {machine.root}/started; echo {act.package}")

    assert act.find(machine.context()) is None
    assert not (machine.root / "started").exists()


def test_a_missing_helm_is_installed(machine: Machine) -> None:
    machine.conda()

    helm.fetch(machine.context())

    assert helm.find(machine.context()).is_file()


def test_a_failed_fetch_says_why_and_leaves_no_helm(machine: Machine) -> None:
    machine.conda(then="echo no network >&2; exit 1")

    helm.fetch(machine.context())

    assert machine.lines[-1] == f"{SKIPPED}: micromamba failed: no network"
    assert helm.find(machine.context()) is None


def test_promtool_is_unpacked_and_not_installed(machine: Machine) -> None:
    machine.program(
        "apt-get", '[ "$1" = update ] || { [ "$1" = download ] && : > prometheus.deb; }'
    )
    machine.program("dpkg", '[ "$1" = -x ] && mkdir -p usr/bin && : > usr/bin/promtool')

    promtool.fetch(machine.context())

    assert promtool.find(machine.context()).is_file()


def test_a_failed_download_of_promtool_says_why(machine: Machine) -> None:
    machine.program("apt-get", "echo no network >&2; exit 100")

    promtool.fetch(machine.context())

    assert machine.lines[-1].endswith("apt-get failed: no network")
    assert promtool.find(machine.context()) is None
