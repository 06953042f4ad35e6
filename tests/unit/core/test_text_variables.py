"""Tests how variables that no tool has filled in are recognised."""

import pytest

from pic.core.text import describe_unfilled, find_variable
from tests.support.wording import says


@pytest.mark.parametrize(
    "variable",
    [
        "${HOST}",
        "${HOST:-x}",
        "$HOST",
        "$host",
        "$(HOST)",
        "<your-host>",
        "{{ .Values.host }}",
        "${",
    ],
)
def test_a_variable_is_found_in_any_place(variable: str) -> None:
    assert find_variable(variable) == variable
    assert find_variable(f"app-{variable}") == variable
    assert variable in describe_unfilled(f"a.{variable}")


@pytest.mark.parametrize(
    "text",
    ["", "a.b", "$", "$1", "5$", "g$h", "<", "a<b", "< x>", "(a)", "(?P<a>x)", "/a(/|$)(.*)"],
)
def test_other_text_has_no_variable(text: str) -> None:
    assert not find_variable(text)
    assert not describe_unfilled(text)


def test_the_problem_names_the_variable_alone() -> None:
    assert says(describe_unfilled("a.${HOST}"), "${HOST}")


def test_a_long_variable_is_cut() -> None:
    assert find_variable("${" + "a" * 500 + "}") == "${" + "a" * 78


def test_a_variable_in_capitals_may_follow_a_letter() -> None:
    assert find_variable("app$ENV.example") == "$ENV"
