"""Boots one node for all tests. Each gets empty namespaces, a volume and its own servers."""

import itertools

import pytest

from dev.controlplane.workdir import WorkDir
from dev.node import cluster as clusters
from dev.node.relay import relay
from dev.pangolin_api import Pangolin, tls
from dev.pihole import PiHole
from dev.toolchain.context import Context
from tests.node.installs import Install, volume

_FOLDERS = itertools.count(1)
_MEMORY = pytest.StashKey[list[str]]()


@pytest.fixture(scope="session")
def cluster():
    work = WorkDir()
    try:
        with clusters.running(Context(), work.path) as running:
            yield running
    finally:
        work.remove()


@pytest.fixture
def bare(cluster):
    """An install that has no volume yet."""
    install = Install(cluster)
    cluster.kubectl("create", "namespace", "pic")
    cluster.kubectl("label", "namespace", "pic", "pod-security.kubernetes.io/enforce=restricted")
    cluster.kubectl("create", "namespace", "apps")
    cluster.kubectl("--namespace=apps", "create", "service", "clusterip", "web", "--tcp=80")
    yield install
    print(install.describe())  # noqa: T201 - pytest shows it if the test has failed
    install.helm("uninstall", "pic")
    cluster.kubectl("delete", "namespace", "pic", "apps")
    cluster.kubectl("delete", "persistentvolumes", "--all")


@pytest.fixture
def install(bare):
    bare.apply(volume({"local": {"path": f"/volumes/{next(_FOLDERS)}"}}))
    return bare


@pytest.fixture
def pangolin():
    with Pangolin() as server:
        yield server


@pytest.fixture
def pangolin_values(pangolin, bare):
    """The values of the guide. The Secret has the key."""
    bare.secret("pic-pangolin", key=pangolin.key)
    home = bare.cluster.home
    with relay(pangolin.url, tls.context(home)) as url:
        ca = (home / "server.crt").read_text()
        yield {"pangolin": {"url": url, "apiUrl": url, "org": "home", "ca": ca}}


@pytest.fixture
def pihole():
    with PiHole() as server:
        yield server


@pytest.fixture
def pihole_url(pihole):
    with relay(pihole.url) as url:
        yield url


@pytest.fixture
def measure(install, request):
    """A function that returns the idle watcher's memory, and notes it for the summary."""
    install.cluster.empty_file_cache()

    def measured():
        memory = install.memory()
        request.config.stash.setdefault(_MEMORY, []).append(f"{request.node.name}: {memory}")
        return memory

    return measured


def pytest_terminal_summary(terminalreporter, config):
    if lines := config.stash.get(_MEMORY, []):
        terminalreporter.section("memory of the watcher's container in MiB, after its first run")
        terminalreporter.line("\n".join(lines))
