"""Gives the marker `weekly` to the further cases of each costly test, so that CI leaves them out.

A case that alone catches a mutant of `make mutants` stays, if needed_cases.txt lists it.
"""

from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

import pytest

# Each test in these folders makes whole runs of pic. Elsewhere, the marker `slow` says so.
COSTLY_FOLDERS = ("tests/histories/", "tests/whole_runs/")
# No case of these stands in for another: each pins a plan, a digest, a past fault or a release.
KEPT_WHOLE = (
    "tests/scenarios/",
    "tests/histories/test_found.py",
    "tests/unit/planning/guard/approval/test_digests_pinned.py",
    "tests/unit/test_pic_releases",
)
NEEDED_CASES = Path(__file__).with_name("needed_cases.txt")


# The flag -m looks at the markers in the same hook.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    for item in list_further_cases(items, read_needed_cases()):
        item.add_marker(pytest.mark.weekly)


def read_needed_cases() -> set[str]:
    lines = NEEDED_CASES.read_text(encoding="utf-8").splitlines()
    return {line for line in lines if line and not line.startswith("#")}


def list_further_cases(
    items: Iterable[pytest.Item], needed: Collection[str]
) -> Iterator[pytest.Item]:
    """Yield each costly case that is neither needed nor the first of its function."""
    functions = set()
    for item in items:
        function = item.nodeid.partition("[")[0]
        if function in functions and _is_costly(item) and item.nodeid not in needed:
            yield item
        functions.add(function)


def _is_costly(item: pytest.Item) -> bool:
    if item.nodeid.startswith(KEPT_WHOLE):
        return False
    return item.nodeid.startswith(COSTLY_FOLDERS) or item.get_closest_marker("slow") is not None
