"""Checks the table of what each target can do: it has every annotation, and nothing is silent."""

import re

import pytest

from dev import capabilities
from dev.capabilities import COLUMNS, FEATURES, YES, Column, Feature
from dev.workspace import ROOT
from pic.model.operators import OPERATORS
from pic.model.pass_through import OPTIONS
from pic.planning.sources import annotations

PAGE = (ROOT / "docs" / "capabilities.md").read_text(encoding="utf-8")
GUIDE = (ROOT / "docs" / "access.md").read_text(encoding="utf-8")
ROWS = [line.strip("| ").split(" | ") for line in PAGE.splitlines() if line.startswith("| ")]


def test_every_annotation_of_access_as_code_has_an_example() -> None:
    assert capabilities.EXAMPLES.keys() == set(annotations.ACCESS_AS_CODE)


def test_every_operator_and_pangolin_itself_have_a_column() -> None:
    assert ROWS[0] == [
        "feature",
        *(f"`pangolin` with {operator.name}" for operator in OPERATORS),
        "`pangolin-api`",
    ]


@pytest.mark.parametrize("feature", FEATURES, ids=[feature.name for feature in FEATURES])
@pytest.mark.parametrize("column", COLUMNS, ids=[column.title for column in COLUMNS])
def test_a_cell_says_what_the_planner_does_and_why(feature: Feature, column: Column) -> None:
    [row] = [row for row in ROWS if row[0] == feature.name]
    cell = row[1 + COLUMNS.index(column)]

    assert cell == capabilities.outcome(feature, column)
    assert cell == YES or re.fullmatch(r"(refused|warned) \(`\w+`(, `\w+`)*\)", cell)


@pytest.mark.parametrize("name", annotations.ACCESS_AS_CODE)
def test_only_pangolin_itself_knows_access_as_code(name: str) -> None:
    [row] = [row for row in ROWS if row[0] == capabilities.title(name)]
    word = "refused (`ProtectionUnsupported`)" if name in annotations.WHO_PASSES else None

    assert row[1:] == [word or "warned (`TargetCannot`)"] * len(OPERATORS) + [YES]


PASSED_ON = {option.annotation for option in OPTIONS}


@pytest.mark.parametrize("name", [it for it in annotations.ACCESS_AS_CODE if it not in PASSED_ON])
def test_the_guide_explains_every_annotation_that_pic_interprets(name: str) -> None:
    assert re.search(f"`{name}[`:]", GUIDE)
