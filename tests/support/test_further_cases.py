"""Tests which cases CI leaves out."""

import subprocess
import sys
from types import SimpleNamespace

import pytest

from dev.harness.workspace import ROOT
from tests.support.further_cases import KEPT_WHOLE, list_further_cases, read_needed_cases


def list_left_out(file, *, markers=(), needed=()):
    items = [
        SimpleNamespace(nodeid=f"{file}::{name}", get_closest_marker=dict.fromkeys(markers, "").get)
        for name in ("test_one[a]", "test_two", "test_one[b]", "test_one[c]", "test_three[a]")
    ]
    further = list_further_cases(items, [f"{file}::{name}" for name in needed])
    return [item.nodeid.partition("::")[2] for item in further]


def test_a_costly_function_keeps_its_first_case():
    further = ["test_one[b]", "test_one[c]"]

    assert list_left_out("tests/whole_runs/test_x.py") == further
    assert list_left_out("tests/unit/test_x.py", markers=["slow"]) == further


def test_a_needed_case_stays_too():
    assert list_left_out("tests/histories/test_x.py", needed=["test_one[c]"]) == ["test_one[b]"]


def test_a_cheap_function_keeps_all_cases():
    assert list_left_out("tests/unit/test_x.py") == []


@pytest.mark.parametrize("place", KEPT_WHOLE)
def test_a_pinning_test_keeps_all_cases(place):
    assert list(ROOT.glob(f"{place}*"))
    assert list_left_out(place, markers=["slow"]) == []


def test_ci_runs_each_needed_case():
    """A renamed case would otherwise leave CI unnoticed."""
    needed = read_needed_cases()
    # With no file at all, pytest would collect every test.
    files = sorted({__file__, *(case.partition("::")[0] for case in needed)})
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-m", "not weekly", *files]

    collected = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()

    assert needed - set(collected) == set()
