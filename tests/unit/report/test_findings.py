"""The findings of the doctor's checks, as text and as JSON."""

import json
from collections.abc import Iterator

import pytest

from pic.core.errors import ClusterError, SettingsError
from pic.report.findings import (
    Finding,
    as_json,
    as_text,
    choose_exit_code,
    make_failure,
    make_operator_skip,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from tests.support.wording import says

FINDINGS = [
    make_pass("plugin", "4.30.0", "some advice"),
    make_failure("cluster id", "one\ntwo", "a remedy"),
    make_skip("x", "no"),
]


def test_each_finding_is_one_line_with_its_remedy() -> None:
    text = as_text(FINDINGS)

    first, second, *_ = text.splitlines()
    assert says(text, "4.30.0", "one; two", "skipped")
    assert ("some advice" in first, "a remedy" in second) == (True, True)


def test_a_warning_has_its_own_level_and_fails_nothing() -> None:
    findings = [make_warning("operator", "a risk", "some advice")]

    document = json.loads(as_json(findings))

    assert (as_text(findings).split()[0], choose_exit_code(findings)) == ("warn", 0)
    assert says(as_text(findings).splitlines()[-1], 1, 0)
    assert [(it["verdict"], it["level"]) for it in document["checks"]] == [("pass", "warn")]
    assert document["counts"] == {"pass": 1, "fail": 0, "skipped": 0}


def test_at_a_terminal_a_finding_wraps_between_words_below_its_message() -> None:
    *lines, remedy = as_text([make_failure("x", "word " * 30, "a remedy")], 60).splitlines()[:-2]

    assert max(map(len, lines)) <= 60
    assert {it.index("word") for it in lines} == {remedy.index("→")}
    assert "".join(lines).count("word") == 30


def test_only_the_json_has_the_checks_of_an_operator_that_the_stack_does_not_use() -> None:
    findings = [*FINDINGS, make_operator_skip("operator")]

    assert as_text(findings) == as_text(FINDINGS)
    assert json.loads(as_json(findings))["checks"][-1]["name"] == "operator"


def test_the_json_has_each_finding_and_the_counts() -> None:
    document = json.loads(as_json(FINDINGS))

    assert [it.pop("level") for it in document["checks"]] == ["pass", "fail", "skipped"]
    assert document == {
        "version": 1,
        "counts": {"pass": 1, "fail": 1, "skipped": 1},
        "checks": [
            {"name": "plugin", "verdict": "pass", "message": "4.30.0", "remedy": "some advice"},
            {"name": "cluster id", "verdict": "fail", "message": "one\ntwo", "remedy": "a remedy"},
            {"name": "x", "verdict": "skipped", "message": "no", "remedy": ""},
        ],
    }


@pytest.mark.parametrize(
    ("findings", "code"),
    [
        ([], 0),
        ([make_pass("a", ""), make_skip("b", "")], 0),
        ([make_pass("a", ""), make_failure("b", "")], 5),
        ([make_failure("a", ""), make_failure("b", "", "", 2)], 2),
    ],
)
def test_wrong_settings_decide_the_exit_code(findings: list[Finding], code: int) -> None:
    assert choose_exit_code(findings) == code


@pytest.mark.parametrize(
    ("error", "finding"),
    [
        (ClusterError("away"), make_failure("b", "away", exit_code=5)),
        (SettingsError(["x", "y"]), make_failure("b", "x\ny", exit_code=2)),
    ],
)
def test_an_error_in_a_check_is_a_finding_after_the_others(
    error: Exception, finding: Finding
) -> None:
    def check() -> Iterator[Finding]:
        yield make_pass("a", "fine")
        raise error

    assert run_check("b", check) == [make_pass("a", "fine"), finding]


def test_an_unexpected_error_in_a_check_is_a_finding_with_its_type() -> None:
    def check() -> Iterator[Finding]:
        yield make_pass("a", "fine")
        raise ValueError("odd")

    first, found = run_check("b", check)

    assert (first, found) == (make_pass("a", "fine"), make_failure("b", found.message, exit_code=5))
    assert says(found.message, "ValueError: odd")
