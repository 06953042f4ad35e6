"""Divides the tests into the quick part, which `make test` runs, and the rest.

Most of the time goes to whole runs of pic. Their files stand among the other unit tests, so no
folder separates them, but each imports a harness.
"""

import re
from functools import cache
from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
ALWAYS_QUICK = "whole_runs"
QUICK_WITHOUT_HARNESS = ("unit", "scenarios", "cases")
HARNESSES = {
    *TESTS.glob("histories/*.py"),
    *(TESTS / "support" / name for name in ("fakes.py", "pangolin_server.py", "released.py")),
}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--part", choices=("quick", "rest"), help="run only this part of the tests")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if config.getoption("part") != "quick" or not collection_path.match("test_*.py"):
        return None
    # False would overrule --ignore.
    return None if is_quick_file(collection_path) else True


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    part = config.getoption("part")
    if part is None:
        return
    config.hook.pytest_deselected(items=[item for item in items if _choose_part(item) != part])
    items[:] = [item for item in items if _choose_part(item) == part]


def _choose_part(item: pytest.Item) -> str:
    if item.get_closest_marker("slow") or item.get_closest_marker("weekly"):
        return "rest"
    # Whoever names a file in `make test ARGS=FILE` wants its tests.
    if is_quick_file(item.path) or item.session.isinitpath(item.path):
        return "quick"
    return "rest"


@cache
def is_quick_file(file: Path) -> bool:
    """Say whether the tests of a file are quick, unless a marker says otherwise."""
    folder = file.relative_to(TESTS).parts[0]
    if folder in QUICK_WITHOUT_HARNESS:
        return not _reaches_harness(file)
    return folder == ALWAYS_QUICK


def _reaches_harness(file: Path) -> bool:
    return file in HARNESSES or any(map(_reaches_harness, _list_helpers(file)))


@cache
def _list_helpers(file: Path) -> list[Path]:
    """Return the modules of tests/ that a file imports. Parsing all files would take seconds."""
    helpers = []
    text = file.read_text(encoding="utf-8")
    for source, names in re.findall(r"\nfrom tests\.(\S+) import (\([^)]+|.+)", text):
        path = TESTS.joinpath(*source.split("."))
        if path.is_dir():
            helpers += [path / f"{name}.py" for name in re.findall(r"\w+", names)]
        else:
            helpers.append(path.with_suffix(".py"))
    return [helper for helper in helpers if helper.exists()]
