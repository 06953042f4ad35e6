"""Tests which files belong to `make test`."""

import pytest

from tests.support.parts import HARNESSES, TESTS, is_quick_file


@pytest.mark.parametrize(
    ("name", "is_quick"),
    [
        ("whole_runs/test_targets.py", True),
        ("scenarios/test_scenarios.py", True),
        ("cases/test_cases.py", True),
        ("scenarios/test_deployed.py", False),
        ("deploy/test_chart.py", False),
    ],
)
def test_the_folder_and_the_imports_of_a_file_decide(name, is_quick):
    assert is_quick_file(TESTS / name) == is_quick


def test_each_harness_exists():
    assert [harness for harness in HARNESSES if not harness.exists()] == []


def test_no_common_helper_takes_most_unit_tests_out_of_the_quick_part():
    files = list(TESTS.glob("unit/**/test_*.py"))

    assert sum(map(is_quick_file, files)) > len(files) / 2
