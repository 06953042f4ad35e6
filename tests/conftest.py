"""Fails every test that prints a secret, and says where tests run and which ones measure coverage.

The secrets are those in tests/support/planted.py.
"""

# ruff: noqa: E402 - without a package, one of the imports would end in a traceback

from tests.support.packages import is_checkout_installed, require_packages

require_packages()

import gc
from collections.abc import Generator, Iterator
from pathlib import Path

import pytest
from hypothesis import HealthCheck, is_hypothesis_test, settings

from dev.pihole import dnsmasq
from pic.core import lazy_imports, wording
from pic.core.supervisor import PS
from pic.watch import preload
from tests.support.installed import MISSING, end_without, skip_without
from tests.support.planted import leaks
from tests.support.systems import System, simulate

pytest_plugins = [
    "tests.support.surroundings",
    "tests.support.finalizers",
    "tests.support.first_runs",
    "tests.support.further_cases",
    "tests.support.parts",
    "tests.support.wording",
]

# By default, Hypothesis draws other examples in each run, and fails one that takes over 0.2 s.
settings.register_profile(
    "pic", derandomize=True, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("pic")

HERE = Path(__file__).parent
# The engine's tests take longest, so several workers begin with them. The short ones come last and
# fill the time of the workers that end early.
FIRST, LAST = ("engine", "toolchain"), ("unit", "scenarios", "program")
# These folders need more than the time limit of pyproject.toml. A fixture there may build the
# toolchain or boot a node, and a weekly search is one test.
LONG_RUNNING = ("browser", "cluster", "engine", "installed", "node", "runners", "toolchain")
LONG_LIMIT_SECONDS = 3600
# One worker runs the tests that share servers, so that no other has to start them.
# Even an idle control plane takes a twentieth of a processor.
TOGETHER = {
    "cluster": ("tests/cluster/",),
    "browser": ("tests/browser/",),
    "other_plane": (
        "tests/engine/test_component_traps.py",
        "tests/engine/test_faults_watching.py",
        "tests/engine/test_finalizers.py",
        "tests/engine/test_lifecycle.py",
        "tests/engine/test_plain_pulumi.py",
        "tests/engine/test_refusals.py",
    ),
}


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    for item in items:
        if _draws_examples(item):
            item.add_marker(pytest.mark.no_cover)
        if _folder(item) in LONG_RUNNING:
            item.add_marker(pytest.mark.timeout(LONG_LIMIT_SECONDS))
        for group, places in TOGETHER.items():
            if item.nodeid.startswith(places):
                item.add_marker(pytest.mark.xdist_group(group))
    if hasattr(config, "workerinput"):
        items.sort(key=_turn)


def pytest_configure() -> None:
    gc.set_threshold(50_000)  # the default collects thousands of times while tests are imported


def pytest_collection_finish() -> None:
    # A lazy name would keep the stand-in of whichever test used it first.
    lazy_imports.resolve_names(preload.UNUSED)
    gc.freeze()


@pytest.fixture(autouse=True, scope="module")
def _freeze_survivors() -> Iterator[None]:
    """Keep each collection of garbage from walking all tests, and all that they have left."""
    yield
    gc.collect()
    gc.freeze()


def _draws_examples(item: pytest.Item) -> bool:
    """Say whether a test draws random examples, which would make the coverage a matter of luck."""
    return is_hypothesis_test(getattr(item, "obj", None)) or bool(item.get_closest_marker("random"))


def _folder(item: pytest.Item) -> str:
    return item.path.relative_to(HERE).parts[0]


def _turn(item: pytest.Item) -> int:
    """Return whether a test comes first, in the middle or last; the order stays otherwise."""
    folder = _folder(item)
    return (folder in LAST) - (folder in FIRST)


@pytest.fixture(autouse=True)
def _renderer() -> Iterator[None]:
    """Keep the renderer that an entry point chooses from reaching the next test."""
    with wording.use_renderer(wording.Renderer()):
        yield


@pytest.fixture(scope="session")
def needs_dnsmasq() -> None:
    if dnsmasq() is None:
        end_without("dnsmasq")


@pytest.fixture(scope="session")
def needs_installed_pic() -> None:
    if not is_checkout_installed():
        end_without("installed pic", "pip install --no-deps --editable .")


@pytest.fixture(scope="session")
def needs_ps() -> None:
    if not Path(PS).exists():
        end_without(PS, "apt-get install procps")


# Without /proc, pic lists processes with ps.
@pytest.fixture(scope="session")
def macos(needs_ps: None, tmp_path_factory: pytest.TempPathFactory) -> System:  # noqa: ARG001 - a fixture cannot have the marker usefixtures
    return simulate("darwin", tmp_path_factory.mktemp("system"))


@pytest.fixture(scope="session")
def windows(tmp_path_factory: pytest.TempPathFactory) -> System:
    return simulate("win32", tmp_path_factory.mktemp("system"))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup() -> Generator[None]:
    with skip_without(MISSING):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call() -> Generator[None]:
    with skip_without(MISSING):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    secrets = leaks("".join(text for _, text in report.sections))
    if secrets and report.passed:
        report.outcome = "failed"
        report.longrepr = f"the test printed or logged a secret: {secrets}"
    return report


@pytest.fixture
def capsys(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> pytest.CaptureFixture[str]:
    """Check the output that a test reads itself, too: the report does not contain it."""
    read = capsys.readouterr

    def checked() -> object:
        printed = read()
        assert leaks(printed.out + printed.err) == []
        return printed

    monkeypatch.setattr(capsys, "readouterr", checked)
    return capsys
