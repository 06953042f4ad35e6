"""Tests the DNS records in plans and reviews, in every form of a report."""

import json
import re
from dataclasses import replace

from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.resources import LiveRecord, Record
from pic.planning.changes import Changes
from pic.planning.record_changes import RecordChanges, RecordUpdate
from pic.report import page
from pic.report.plans import markdown, review, summary, tables
from pic.report.plans import text as text_report
from pic.report.plans.review import Review, StackRef, build
from tests.support.statuses import with_statuses
from tests.support.wording import says

WEB = Owner("lab", "web", "uid-web")
NAS = Record("nas.lan", "192.0.2.7", (WEB,), kept=True)
NEW = Record("new.lan", "192.0.2.1", (WEB,))
MOVED = RecordUpdate(
    Record("tv.lan", "192.0.2.3", (WEB,)), LiveRecord("tv.lan", "192.0.2.2", ours=True)
)
REMOVED = LiveRecord("old.lan", "192.0.2.9", ours=True)
ALL = RecordChanges(3, 3, (NEW,), (MOVED,), (REMOVED,), compared=True)
PLAN = with_statuses(Plan(records=(NAS, NEW, MOVED.record)))
CHANGES = ("nas.lan", "192.0.2.7", "old.lan", "192.0.2.9", "new.lan", "192.0.2.1", "tv.lan")


def reviewed(records: RecordChanges, plan: Plan = PLAN) -> Review:
    return build(StackRef("pic", "prod"), plan, replace(Changes("pic.prod", ""), records=records))


def test_the_text_of_a_plan_marks_held_records() -> None:
    assert says(text_report.render_plan(PLAN), "nas.lan", "192.0.2.7", "new.lan", "tv.lan", 3)


def test_the_tables_of_a_plan_mark_held_records() -> None:
    [section] = tables.build_plan_sections(PLAN)

    (host, marked), *others = section.rows
    assert (host, others) == ("nas.lan", [("new.lan", "192.0.2.1"), ("tv.lan", "192.0.2.3")])
    assert says([section.title, marked], "192.0.2.7")


def test_the_text_of_a_review_has_removals_first_and_kept_records_last() -> None:
    report = reviewed(ALL)

    text = text_report.render_review(report)

    assert says(text, *CHANGES, "192.0.2.2", "192.0.2.3")
    assert sorted(CHANGES, key=text.index) == [*CHANGES[2:], *CHANGES[:2]]


def test_a_review_without_changes_counts_no_records() -> None:
    same = RecordChanges(2, 2, compared=True)

    assert summary.format_totals(reviewed(same, Plan())) == summary.format_totals(
        reviewed(RecordChanges(), Plan())
    )


def test_a_review_says_if_records_were_not_compared() -> None:
    assert says(summary.format_totals(reviewed(RecordChanges(planned_count=2), Plan())), "DNS")


def test_a_review_without_pihole_does_not_mention_records() -> None:
    report = reviewed(RecordChanges(), Plan())

    assert says(text_report.render_review(report))
    assert "records" not in review.as_json(report)


def test_the_json_of_a_review_has_a_list_for_each_kind_of_change() -> None:
    assert json.loads(json.dumps(review.as_json(reviewed(ALL))["records"])) == {
        "live": 3,
        "planned": 3,
        "compared": True,
        "removed": [{"host": "old.lan", "ip": "192.0.2.9"}],
        "updated": [{"host": "tv.lan", "old": "192.0.2.2", "new": "192.0.2.3"}],
        "created": [
            {
                "host": "new.lan",
                "ip": "192.0.2.1",
                "owners": [{"namespace": "lab", "name": "web"}],
            }
        ],
        "held": [{"host": "nas.lan", "ip": "192.0.2.7"}],
    }


def test_the_markdown_of_a_review_lists_the_changes_and_what_is_kept() -> None:
    report = reviewed(ALL)

    text = markdown.render_review(report)

    assert says(text, *CHANGES, "192.0.2.2", "192.0.2.3")
    assert text.count("| DNS record ") == 3


def test_the_html_of_a_review_lists_the_changes_and_what_is_kept() -> None:
    text = page.render_review(reviewed(ALL))

    assert says(re.findall(r"^<h2>(.*)</h2>", text, re.MULTILINE), 3, 1)
    assert sorted(CHANGES, key=text.index) == [*CHANGES[2:], *CHANGES[:2]]
    assert "192.0.2.2 → 192.0.2.3" in text
