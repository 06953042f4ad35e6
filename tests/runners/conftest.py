"""Keeps these tests in a namespace with only loopback, and provides pic and a job's machine."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from dev import toolchain
from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.runners import network, wheels
from dev.toolchain import Toolchain
from dev.toolchain.context import Context
from tests.runners.machine import Machine, open_machine
from tests.runners.source import Source
from tests.support.installed import end_without

HERE = Path(__file__).parent


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        if HERE in item.path.parents:
            item.add_marker(pytest.mark.engine)


@pytest.fixture(scope="session", autouse=True)
def network_namespace():
    if not (network.is_isolated() and wheels.find(Context())):
        end_without("network namespace with only loopback", "make test-runners")


@pytest.fixture(scope="session")
def tools() -> Toolchain:
    return toolchain.resolve(echo=lambda _: None)


@pytest.fixture(scope="session")
def source(tools: Toolchain, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    with open_machine(tools, tmp_path_factory.mktemp("laptop")) as laptop:
        yield Source(laptop)


@pytest.fixture
def machine(tools: Toolchain, source: Source, tmp_path: Path) -> Iterator[Machine]:
    with open_machine(tools, tmp_path) as machine:
        machine.variables |= source.redirection
        yield machine


@pytest.fixture
def plane(tools: Toolchain) -> Iterator[ControlPlane]:
    """Provide a cluster for one test, because a job sees all its Ingresses."""
    with ControlPlane(binaries=tools.controlplane) as plane:
        yield plane


@pytest.fixture
def pangolin() -> Iterator[Pangolin]:
    with Pangolin() as pangolin:
        yield pangolin
