"""Tests how text, tables and JSON show the exposures outside pic."""

from dataclasses import replace
from typing import Any

import pytest

from pic.model.plan import OutsideChange, OutsideExposure, Plan
from pic.model.resources import LiveResource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes
from pic.report.plans import change_rows, comment_lists, review
from pic.report.plans import text as text_report
from pic.report.plans.review import Review, StackRef
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

ADDED, CHANGED, REMOVED = OutsideChange
NONE = Changes("pic.prod", "")


def live(host: str, http: HttpConfig) -> LiveResource:
    return OperatorObject("prod", "raw", "", host=host, spec=Spec(http=http))


PUBLIC, BLOCKED = live("a.org", HttpConfig()), live("a.org", HttpConfig(block_access=True))


def reviewed(*exposures: OutsideExposure) -> Review:
    return replace(
        review.build(StackRef("pic", "prod"), Plan(), NONE), outside=exposures, hidden_notices=0
    )


EXPOSURES = (
    OutsideExposure(ADDED, "prod", "raw", PUBLIC),
    OutsideExposure(CHANGED, "prod", "raw", PUBLIC, BLOCKED, "a remark"),
    OutsideExposure(CHANGED, "prod", "raw", None, None, "no \x1b map"),
    OutsideExposure(REMOVED, "prod", "raw", BLOCKED, BLOCKED),
)


def test_the_text_has_one_safe_block_for_each() -> None:
    lines = text_report.render_review(reviewed(*EXPOSURES)).splitlines()

    assert len([line for line in lines if "prod/raw" in line]) == len(EXPOSURES)
    assert says(lines, 4, "a.org", "public", "blocked", "A remark", "No \\u001b map")


def test_a_block_has_the_access_before_and_after() -> None:
    (listed,) = comment_lists.build_lists(reviewed(*EXPOSURES))

    blocks = [it for _, it in listed.items]
    assert [(it.sign, it.label) for it in blocks] == [
        ("!", "PUBLIC"),
        ("!", "PUBLIC"),
        ("!", "unknown"),
        ("-", "blocked"),
    ]
    assert "access: blocked → public" in blocks[1].details


@pytest.mark.parametrize(
    ("before", "opens"),
    [(PUBLIC, False), (BLOCKED, True), (live("b.org", HttpConfig()), True)],
    ids=["stays public", "was blocked", "had another host"],
)
def test_the_terminal_and_the_comment_agree_on_whether_a_host_opens(before, opens) -> None:
    shown = reviewed(OutsideExposure(CHANGED, "prod", "raw", PUBLIC, before))

    [row], text = change_rows.build_rows(shown), text_report.render_review(shown)

    assert (row.effect.opens, "PUBLIC" in text, "→ public" in text) == (opens, opens, opens)


def test_the_json_has_null_for_what_cannot_be_read() -> None:
    value: dict[str, Any] = review.as_json(reviewed(*EXPOSURES[1:3]))

    place = {"namespace": "prod", "name": "raw"}
    assert value["counts"]["outside"] == 2
    assert value["outside"] == [
        {
            "change": "changed",
            "host": "a.org",
            **place,
            "access": "public",
            "login": False,
            "block": False,
            "accessBefore": "blocked",
            "remark": "a remark",
        },
        {
            "change": "changed",
            "host": None,
            **place,
            "access": None,
            "login": None,
            "block": None,
            "accessBefore": None,
            "remark": "no \x1b map",
        },
    ]
