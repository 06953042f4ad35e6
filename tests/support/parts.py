"""Divides the tests into the quick part, which `make test` and a bare `pytest` run, and the rest.

A listed file or the nearest listed folder decides, unless the test has one of the marks below.
"""

from functools import cache
from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
QUICK_FOLDERS = (
    "scenarios",
    "unit/core",
    "unit/engine",
    "unit/model",
    "unit/planning",
    "unit/report",
    "unit/run/offline",
    "unit/settings",
    "unit/snapshot",
    "unit/targets",
    "unit/targets/pangolin_api/client",
)
# The main job for each target, and the promises. All other whole runs take too long.
QUICK_FILES = ("whole_runs/test_promises.py", "whole_runs/test_targets.py")
# These lie within quick folders, but test optional features, or make many whole runs.
LEFT_OUT_FOLDERS = (
    "unit/planning/dns",
    "unit/planning/explain",
    "unit/planning/guard/proxies",
    "unit/planning/hosts/controllers",
    "unit/planning/hosts/gateway",
    "unit/planning/hosts/proxies",
    "unit/planning/hosts/public_ports",
    "unit/planning/sources/foreign",
    "unit/report/explain",
    "unit/report/policies",
    "unit/snapshot/files",
    "unit/snapshot/gateways",
    "unit/snapshot/proxies",
    "unit/targets/pangolin_api",
    "unit/targets/pihole",
)
LEFT_OUT_MARKS = {"slow", "weekly", "engine", "cluster", "browser"}


def pytest_addoption(parser):
    parser.addoption(
        "--part",
        choices=("quick", "rest", "all"),
        help="the tests to run; by default all of a named file or folder, and otherwise quick",
    )


def pytest_configure(config):
    # syrupy would take the expected texts of the cases that are left out for unused ones.
    if _read_part(config) != "all" or "weekly" in config.getoption("markexpr"):
        config.option.disable_unused_snapshots = True


def pytest_report_header(config):
    if _read_part(config) == "quick":
        return "Running the quick tests. Name a file or a folder to run all its tests."
    return None


def pytest_ignore_collect(collection_path, config):
    if _read_part(config) != "quick" or not collection_path.is_relative_to(TESTS):
        return None
    if collection_path.is_dir():
        is_needed = is_quick_folder(collection_path) or _contains_quick_tests(collection_path)
    else:
        is_needed = is_quick_file(collection_path)
    # False would overrule --ignore.
    return None if is_needed else True


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    part = _read_part(config)
    if part == "all":
        return
    config.hook.pytest_deselected(items=[item for item in items if _choose_part(item) != part])
    items[:] = [item for item in items if _choose_part(item) == part]


@cache
def is_quick_folder(folder):
    """Say whether the files in a folder are quick, unless a mark says otherwise."""
    if TESTS not in folder.parents:
        return False
    name = folder.relative_to(TESTS).as_posix()
    if name in LEFT_OUT_FOLDERS:
        return False
    return name in QUICK_FOLDERS or is_quick_folder(folder.parent)


@cache
def is_quick_file(file):
    return any(file == TESTS / name for name in QUICK_FILES) or is_quick_folder(file.parent)


def _contains_quick_tests(folder):
    return any((TESTS / name).is_relative_to(folder) for name in (*QUICK_FOLDERS, *QUICK_FILES))


def _read_part(config):
    if part := config.getoption("part"):
        return part
    return "all" if config.getoption("file_or_dir") else "quick"


def _choose_part(item):
    if any(mark.name in LEFT_OUT_MARKS for mark in item.iter_markers()):
        return "rest"
    return "quick" if is_quick_file(item.path) else "rest"
