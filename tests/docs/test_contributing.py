"""The pages for contributors: what they name exists."""

import ast
import re
import subprocess
from functools import cache

import pytest

from dev.harness.workspace import ROOT

PAGE = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8")
DEV, TESTS = ((ROOT / it / "README.md").read_text(encoding="utf-8") for it in ("dev", "tests"))
ROWS = [line for line in (PAGE + DEV + TESTS).splitlines() if line.startswith("| ")]
SECTION = "".join(
    page.split(f"\n## {heading}\n")[1].partition("\n## ")[0]
    for page, heading in ((PAGE, "Where a change goes"), (DEV, "Larger changes"))
)
# What to add, and its places, which semicolons separate.
CHANGES = {
    cells[0]: cells[1].split("; ")
    for cells in (line[2:].split(" | ") for line in SECTION.splitlines() if line.startswith("| "))
    if cells[0] != "to add"
}


def paths(text):
    """Return what stands between backticks and looks like a path of the repository."""
    quoted = re.findall(r"`([^`]+)`", text)
    return [name for name in quoted if "/" in name or name.endswith((".py", ".md"))]


@cache
def defined(path):
    """Return the classes, functions and variables that a module or a package defines."""
    files = sorted(path.rglob("*.py")) if path.is_dir() else [path]
    found = set()
    for file in files:
        body = ast.parse(file.read_text(encoding="utf-8")).body
        members = (member for it in body if isinstance(it, ast.ClassDef) for member in it.body)
        for node in (*body, *members):
            if isinstance(node, ast.ClassDef | ast.FunctionDef):
                found.add(node.name)
            elif isinstance(node, ast.Assign | ast.AnnAssign):
                targets = node.targets if isinstance(node, ast.Assign) else [node.target]
                found.update(it.id for it in targets if isinstance(it, ast.Name))
    return found


def undefined(place):
    """Return the names in the description of a place that its module or package lacks."""
    names = set(re.findall(r"`(\w+)`", place))
    return names - defined(ROOT / paths(place)[0]) if names else set()


def test_every_path_in_the_tables_exists():
    named = [path for row in ROWS for path in paths(row)]

    assert [path for path in named if not (ROOT / path).exists()] == []
    assert named


@pytest.mark.parametrize("change", CHANGES)
def test_every_name_is_defined_in_the_place_that_the_table_gives(change):
    assert [name for place in CHANGES[change] for name in undefined(place)] == []


def test_a_name_that_has_moved_to_another_module_is_found():
    assert undefined("`KEYS` and `Switch` in `pic/planning/sources/annotations.py`") == {"KEYS"}


def test_the_files_of_the_first_change_exist():
    named = paths(re.sub(r"(?s)```.*?```", "", PAGE.partition("## A first change")[2]))
    files = [path for path in named if path.startswith(("pic/", "tests/"))]

    assert [path for path in files if not (ROOT / path).exists()] == []
    assert files


def list_targets(goal):
    words = ["make", "--no-print-directory", goal]
    shown = subprocess.check_output(words, cwd=ROOT, text=True)
    return re.findall(r"^  \x1b\[1m(\S+) ", shown, re.MULTILINE)


def test_make_help_lists_only_the_everyday_targets():
    everyday = ["setup", "try", "demo", "practice", "fmt", "lint", "test", "test-python"]

    assert list_targets("help") == [*everyday, "help-all"]


def test_make_help_all_lists_each_target_once():
    rules = "".join(file.read_text() for file in (ROOT / "Makefile", *ROOT.glob("dev/make/*.mk")))
    phony = " ".join(re.findall(r"^\.PHONY: (.*)", rules, re.MULTILINE)).split()

    assert sorted(["help", *list_targets("help-all")]) == sorted(phony)
