"""Tests that all forms of a report have the same parts in the same order, and fold long tables."""

import json
from collections.abc import Callable, Sequence
from dataclasses import replace

import pytest

from pic.model.host_kinds import IN_PANGOLIN
from pic.model.notices import Held, Notice, Reason, Ref, Verdict
from pic.model.plan import OutsideChange, OutsideExposure, Plan
from pic.model.resources import FieldChange, LiveRecord, LiveResource, Record, Resource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes, Move, Update, Weakening
from pic.planning.guard.refusals import Refusal
from pic.planning.record_changes import RecordChanges, RecordUpdate
from pic.report import page
from pic.report.layout import groups
from pic.report.plans import markdown
from pic.report.plans import review as reviews
from pic.report.plans import text as text_report
from pic.report.plans.review import Review, StackRef, build
from pic.report.plans.text import View
from pic.snapshot.operator_object import OperatorObject
from tests.support.statuses import with_statuses
from tests.support.wording import says

PROD = StackRef("pic", "prod")
WEB = Ref("Ingress", "prod", "web")


def resource(host: str, namespace: str = "prod", *, login: bool = True) -> Resource:
    return Resource(
        host, namespace, f"pic-{host}", owners=(), labels={}, spec=Spec(http=HttpConfig(sso=login))
    )


def live(host: str) -> LiveResource:
    return OperatorObject(
        "prod", f"pic-{host}", "uid", host=host, spec=Spec(http=HttpConfig(sso=True))
    )


def everything() -> Review:
    """Return a review with every part, each about a host of its own."""
    sso = FieldChange("spec.httpConfig.sso", old=True, new=False)
    changes = Changes(
        "pic.prod",
        "cluster-1",
        created=(resource("public.org", login=False), resource("new.org")),
        updated=(Update(resource("changed.org"), live("changed.org"), (sso,)),),
        removed=(live("removed.org"),),
        moved=(Move(resource("moved.org", "team"), live("moved.org")),),
        weakened=(Weakening(resource("weak.org"), "sso"),),
        held=(
            Held(
                "held.org",
                Verdict.WEAKENED,
                "prod",
                old="login",
                new="public",
                ends_as_public=True,
                reason="why",
                digest="0a",
            ),
        ),
        records=RecordChanges(
            created=(Record("born.lan", "192.0.2.1", ()),),
            updated=(RecordUpdate(Record("set.lan", "192.0.2.2", ()), LiveRecord("set.lan", "x")),),
            removed=(LiveRecord("lost.lan", "192.0.2.3"),),
        ),
    )
    notices = (
        Notice(Reason.NO_RULES, WEB, "told.org"),
        Notice(Reason.HELD, WEB, "held.org keeps its login", "held.org"),
    )
    plan = with_statuses(
        Plan(
            resources=(resource("weak.org"),),
            records=(Record("kept.lan", "192.0.2.4", (), kept=True),),
            notices=notices,
        )
    )
    outside = OutsideExposure(OutsideChange.ADDED, "prod", "raw", live("outside.org"))
    review = build(PROD, plan, changes, refusals=(Refusal("refused.org would go"),))
    return replace(review, outside=(outside,))


# Refused, held, public, removed, changed, told.
ORDER = (
    *("refused.org", "held.org", "kept.lan", "public.org", "weak.org", "outside.org"),
    *("removed.org", "moved.org", "lost.lan", "new.org", "changed.org", "born.lan", "set.lan"),
    "told.org",
)
# A terminal and a page have warnings above the changes, and what is kept below them.
TEXT_ORDER = (*ORDER[:2], ORDER[-1], *ORDER[3:-1], "kept.lan")
COMMENT_ORDER = (
    *("refused.org", "held.org", "public.org", "weak.org", "outside.org", "moved.org"),
    *("removed.org", "lost.lan", "new.org", "born.lan", "changed.org", "set.lan"),
    *("told.org", "kept.lan"),
)


def as_json(review: Review) -> str:
    document = reviews.as_json(review)
    # The records are one part, with everything about them.
    del document["records"]
    return json.dumps(document)


@pytest.mark.parametrize(
    ("render", "order"),
    [
        (text_report.render_review, TEXT_ORDER),
        (markdown.render_review, COMMENT_ORDER),
        (page.render_review, TEXT_ORDER),
        (as_json, [name for name in ORDER if not name.endswith(".lan")]),
    ],
    ids=["text", "markdown", "html", "json"],
)
def test_the_parts_of_a_report_are_in_one_order(
    render: Callable[[Review], str], order: Sequence[str]
) -> None:
    report = render(everything())

    assert sorted(order, key=report.index) == list(order)


def test_a_held_change_is_no_notice_too() -> None:
    assert [it.reason for it in everything().notices] == [Reason.NO_RULES]


def test_values_are_written_as_in_yaml() -> None:
    for render in (text_report.render_review, markdown.render_review, page.render_review, as_json):
        report = render(everything())
        assert "true" in report
        assert not {"True", "False", "None"} & set(report.replace("<", " ").split())


def noticed(count: int) -> Review:
    notices = [
        Notice(Reason.NO_RULES, Ref("Ingress", "prod", f"i{at}"), "x") for at in range(count)
    ]
    remark = Notice(Reason.BLOCK_ACCESS, WEB, "shut")
    return build(PROD, Plan(notices=(remark, *notices)), Changes("pic.prod", ""))


def test_few_notices_are_shown_one_by_one_in_each_form() -> None:
    review = noticed(groups.FEW - 1)

    assert "--verbose" not in text_report.render_review(review)
    assert "by reason" not in markdown.render_review(review)
    assert "<details>" not in page.render_review(review)


def test_many_notices_are_a_line_for_each_reason_with_the_first_three() -> None:
    lines = text_report.render_review(noticed(groups.FEW + 1)).splitlines()

    assert says(lines, "NoRules", 13, "prod/i0", "prod/i1", "prod/i10", 10, "shut", "--verbose")


def test_three_objects_are_all_that_there_are() -> None:
    notices = [
        Notice(Reason.NO_RULES, Ref("Ingress", "prod", f"i{at % 3}"), f"{at}") for at in (5, 6, 7)
    ]

    assert says(groups.group_by_reason(notices)[0].objects, "prod/i2", "prod/i0", "prod/i1")


def test_verbose_shows_each_notice() -> None:
    text = text_report.render_review(noticed(20), View(verbose=True))

    named = [line for line in text.splitlines() if "prod/i" in line]
    assert [line.count("NoRules") for line in named] == [1] * 20


def test_markdown_and_html_fold_the_notices_below_their_reasons() -> None:
    reasons, _, folded = markdown.render_review(noticed(20)).partition("\n<details>\n")

    title = folded.splitlines()[0]
    assert says(reasons, "NoRules", 20, "prod/i0", "prod/i1", "prod/i10", 17)
    assert says(title, "<summary>", 20)
    assert folded.count("NoRules") == 20
    assert "<details>\n<summary>All warnings (20)" in page.render_review(noticed(20))


def test_json_counts_the_notices_of_each_reason_and_has_all_of_them() -> None:
    document = reviews.as_json(noticed(20))

    assert document["noticeReasons"] == [
        {"level": "Warning", "reason": "NoRules", "count": 20},
        {"level": "Normal", "reason": "BlockAccess", "count": 1},
    ]
    assert len(list(document["notices"])) == 21  # type: ignore[call-overload]


def test_a_long_table_has_the_worst_changes_and_the_others_are_folded() -> None:
    count = markdown.MOST_ROWS
    changes = Changes(
        "pic.prod",
        "",
        created=tuple(resource(f"n{at}.org") for at in range(count)),
        removed=tuple(live(f"r{at}.org") for at in range(count)),
    )

    review = replace(build(PROD, Plan(), changes), kind=IN_PANGOLIN)
    document = markdown.render_review(review)

    for form in (document, page.render_review(review)):
        shown, folded = form.split("\n<details>\n")
        assert ("r0.org" in shown, "n0.org" in shown, "n0.org" in folded) == (True, False, True)
    assert says([it for it in document.splitlines() if it.startswith(("####", "<summary>"))], count)
