"""Provides one control plane and one run of the tutorial, which installs pic."""

from collections.abc import Iterator

import pytest

from dev import toolchain
from dev.controlplane import ControlPlane
from dev.toolchain import Toolchain
from tests.installed.tutorial import Typed, type_commands


@pytest.fixture(scope="session")
def tools() -> Toolchain:
    return toolchain.resolve(echo=lambda _: None)


@pytest.fixture(scope="session")
def plane(tools: Toolchain) -> Iterator[ControlPlane]:
    with ControlPlane(crds="targets", binaries=tools.controlplane) as plane:
        yield plane


@pytest.fixture(scope="session")
def tutorial(
    plane: ControlPlane, tools: Toolchain, tmp_path_factory: pytest.TempPathFactory
) -> Typed:
    return type_commands(plane, tools, tmp_path_factory.mktemp("tutorial"))
