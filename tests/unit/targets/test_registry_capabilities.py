"""Checks what each target does with each feature, and that it drops none silently."""

import re

import pytest

from dev.checks import capabilities
from dev.checks.capabilities import COLUMNS, FEATURES, YES, Feature
from pic.model.operators import OPERATORS
from pic.model.pass_through import OPTIONS, SSO_PROVIDER
from pic.planning.sources import annotations
from tests.support.wording import says

pytestmark = pytest.mark.slow

# A provider needs a login, which not every operator has. So it has a row in the table.
PLAIN = [it.annotation for it in OPTIONS if it is not SSO_PROVIDER]
PASSED_ON = [it for it in FEATURES if any(name in it.options for name in PLAIN)]


def outcomes(feature: Feature) -> list[str]:
    return [capabilities.outcome(feature, column) for column in COLUMNS]


def test_every_annotation_of_access_as_code_has_an_example() -> None:
    assert capabilities.EXAMPLES.keys() == set(annotations.ACCESS_AS_CODE)


def test_every_operator_and_pangolin_itself_have_a_column() -> None:
    assert [column.title for column in COLUMNS] == [
        *(f"`pangolin` with {operator.name}" for operator in OPERATORS),
        "`pangolin-api`",
    ]


def test_what_each_target_does_with_each_feature() -> None:
    heads = ("feature", *(column.title for column in COLUMNS))
    rows = [(feature.name, *outcomes(feature)) for feature in FEATURES if feature not in PASSED_ON]

    assert says(" | ".join(row) for row in (heads, *rows))


@pytest.mark.parametrize("feature", PASSED_ON, ids=[feature.name for feature in PASSED_ON])
def test_only_pangolin_itself_gets_a_pass_through_annotation(feature: Feature) -> None:
    assert outcomes(feature) == [*["warned (`TargetCannot`)"] * len(OPERATORS), YES]


@pytest.mark.parametrize("feature", FEATURES, ids=[feature.name for feature in FEATURES])
def test_a_target_that_lacks_a_feature_says_why(feature: Feature) -> None:
    for outcome in outcomes(feature):
        assert outcome == YES or re.fullmatch(r"(refused|warned) \(`\w+`(, `\w+`)*\)", outcome)


@pytest.mark.parametrize("name", [it for it in annotations.ACCESS_AS_CODE if it != "sso-provider"])
def test_only_pangolin_itself_knows_access_as_code(name: str) -> None:
    [feature] = [it for it in FEATURES if it.name == capabilities.title(name)]
    word = "refused (`ProtectionUnsupported`)" if name in annotations.WHO_PASSES else None

    assert outcomes(feature) == [word or "warned (`TargetCannot`)"] * len(OPERATORS) + [YES]
