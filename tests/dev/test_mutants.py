"""Tests the search for planted faults, on a tiny project with its own package `pic`."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from dev.mutants.conditions import draw_mutants
from dev.mutants.search import Catch, Layer, Search
from dev.mutants.trials import Outcome

CI, CI_UNIT = Layer(is_in_ci=True, is_outside=True), Layer(is_in_ci=True, is_outside=False)
WEEKLY, WEEKLY_UNIT = CI._replace(is_in_ci=False), CI_UNIT._replace(is_in_ci=False)
# Each function has one condition, and the tests below give each both values.
RULES = """\
import functools, os
def by_scenario(on): return "on" if on else "off"
def by_unit(on): return "on" if on else "off"
def by_weekly(on): return "on" if on else "off"
def unchecked(on): return "on" if on else "off"
def unreached(on): return "on" if on else "off"
@functools.cache
def cached(on): return "on" if on else "off"
def fatal(on): return ((1 if on else 0) == on) or os._exit(1)
"""
CHECK = ("def test_{0}(): assert [rules.{0}(True), rules.{0}(False)] == ['on', 'off']\n").format
HEAD = "import pytest\nfrom pic.model import rules\n"
PROJECT = {
    "pic/__init__.py": "",
    "pic/model/__init__.py": "",
    "pic/model/rules.py": RULES,
    "pytest.ini": "[pytest]\nmarkers = weekly\n",
    "tests/unit/test_unit.py": HEAD + CHECK("by_unit"),
    "tests/scenarios/test_outside.py": (
        f"{HEAD}rules.cached(True), rules.cached(False)\n{CHECK('by_scenario')}{CHECK('cached')}"
        f"@pytest.mark.weekly\n{CHECK('by_weekly')}"
        "def test_unchecked(): assert rules.unchecked(True) and rules.unchecked(False)\n"
        "def test_fatal(): assert rules.fatal(True) and rules.fatal(False)\n"
        "def test_broken(): assert rules.unchecked(True) + rules.unchecked(False) == ''\n"
    ),
}


def write_files(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def run_search(root, *arguments):
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "dev.mutants", "-p", "pytest_timeout", *arguments]
    return subprocess.run(
        command, cwd=root, env=environment, capture_output=True, text=True, check=False
    )


def test_the_report_names_each_mutant_that_needs_attention(tmp_path):
    write_files(tmp_path, PROJECT)

    run = run_search(tmp_path, "--folder", "pic/model", "--workers", "2")

    *_, only_unit, left_out, survivors, broken, totals = run.stdout.split("\n\n")
    assert ("rules.py:3:" in only_unit, only_unit.count("rules.py")) == (True, 1)
    assert ("rules.py:4:" in left_out, left_out.count("rules.py")) == (True, 1)
    assert left_out.endswith("test_outside.py::test_by_weekly")
    _, unchecked, noted, unreached, unseen = survivors.splitlines()
    assert unchecked.startswith("  pic/model/rules.py:5: `on` forced to")
    assert ("rules.py:6:" in unreached, noted[-1], "in no test" in unseen) == (True, "1", True)
    assert (run.returncode, broken.split()[-1]) == (
        1,
        "tests/scenarios/test_outside.py::test_broken",
    )
    assert ("7 tests catch 5 of 7" in totals, "CI catch 4" in totals) == (True, True)
    assert (tmp_path / "pic/model/rules.py").read_text() == RULES


@pytest.mark.parametrize(
    ("arguments", "cause"),
    [
        (["--folder", "pic/modle"], "pic/modle is no folder"),
        (["--folder", "pic/model", "--workers=1", "tests/none"], "no test has run"),
    ],
)
def test_a_wrong_folder_is_an_error_and_no_list_of_survivors(tmp_path, arguments, cause):
    write_files(tmp_path, PROJECT)

    run = run_search(tmp_path, *arguments)

    assert (run.returncode, cause in run.stderr, "survive" in run.stdout) == (2, True, False)


def draw_sources(root, seed, count):
    return [(it.source, it.constant) for it in draw_mutants(root, [Path("pic")], seed, count)]


def test_each_kind_of_condition_in_a_function_can_be_drawn(tmp_path):
    source = """\
if at_import: pass
def decide():
    if statement: pass
    while loop: pass
    match [1 if expression else 2 for _ in () if comprehension]:
        case _ if guard: pass
"""
    write_files(tmp_path, {"pic/kinds.py": source})

    drawn = [source for source, _ in draw_sources(tmp_path, seed=1, count=200)]

    assert drawn == ["statement", "expression", "comprehension", "guard"]


def test_a_seed_draws_the_same_mutants_after_lines_have_moved(tmp_path):
    source = "def decide():\n" + "".join(f"    if flag_{it}: pass\n" for it in range(50))
    write_files(tmp_path, {"pic/many.py": source})
    before = draw_sources(tmp_path, seed=1, count=10)

    write_files(tmp_path, {"pic/many.py": f"import os\n{source}"})

    assert before == draw_sources(tmp_path, seed=1, count=10) != draw_sources(tmp_path, 2, 10)
    assert (len(before), {constant for _, constant in before}) == (10, {True, False})


def make_search(count, fails):
    """Return a search in which each mutant changes a value, and `fails` judges a test."""

    def run_trial(tests, mutants):
        outcomes = []
        for test in tests:
            outcomes.append(Outcome(not fails(test, set(mutants)), mutants))
            if not outcomes[-1].has_passed:
                break
        return outcomes

    return Search(count, run_trial, catches=[])


def test_one_test_can_catch_several_mutants():
    search = make_search(4, lambda _test, mutants: mutants & {1, 3})

    search.try_tests(["first", "second"], CI)

    assert search.catches == [Catch(1, "first", CI), Catch(3, "first", CI)]


def test_mutants_that_fail_a_test_only_together_are_not_caught():
    search = make_search(3, lambda test, mutants: mutants >= ({0, 1} if test == "pair" else {2}))

    search.try_tests(["pair", "later"], CI)

    assert (search.catches, search.broken) == ([Catch(2, "later", CI)], [])


@pytest.mark.parametrize(
    ("catcher", "still_open_for"),
    [
        (CI, []),
        (CI_UNIT, [CI, WEEKLY]),
        (WEEKLY, [CI, CI_UNIT]),
        (WEEKLY_UNIT, [CI, CI_UNIT, WEEKLY]),
    ],
)
def test_a_mutant_stays_open_for_tests_whose_catch_would_be_news(catcher, still_open_for):
    search = make_search(1, lambda _test, mutants: mutants)

    search.try_tests(["any"], catcher)

    layers = CI, CI_UNIT, WEEKLY, WEEKLY_UNIT
    assert [layer for layer in layers if search.list_open_mutants(layer)] == still_open_for
