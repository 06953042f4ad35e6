"""Tests that the verdict of a review names the worst, and claims no more than was read."""

from dataclasses import replace

import pytest

from pic.core.errors import TargetError
from pic.model.files import Change, Unrendered
from pic.model.host_status import HostStatus, PlanState
from pic.model.notices import Ending, Held, HostOutcome, Notice, Reason, Ref, SourceAccount, Verdict
from pic.model.plan import OutsideChange, OutsideExposure, Plan
from pic.model.read_failures import ReadFailure
from pic.model.resources import Record
from pic.planning.changes import Changes, Move, Update
from pic.planning.guard.refusals import Refusal
from pic.planning.record_changes import RecordChanges
from pic.report.plans import change_rows, text
from pic.report.plans.review import StackRef, build
from tests.support.deployed import make_live, wanted
from tests.support.wording import says

PROD, WEB = StackRef("pic", "prod"), Ref("Ingress", "apps", "web")
PUBLIC, CLOSED = wanted("a.example.com"), wanted("a.example.com", sso=True)
RECORD = Record("nas.lan", "192.0.2.1", ())
MOVE = Held(
    PUBLIC.host,
    Verdict.MOVED,
    "a",
    old="a (login)",
    new="b (public)",
    ends_as_public=True,
    reason="b asks",
    digest="1" * 16,
)
SKIPPED = Notice(Reason.FILE_SKIPPED, WEB, "broken")
UNREAD = (ReadFailure("pihole", TargetError("no answer")),)


def reviewed(*notices, **changes):
    return build(PROD, Plan(notices=notices), Changes("pic.prod", "", **changes))


def past_pic(change, resource, before=None):
    exposure = OutsideExposure(change, "apps", "raw", resource, before)
    return replace(reviewed(), outside=(exposure,))


OPEN, SHUT = make_live(PUBLIC), make_live(CLOSED)
CASES = {
    "nothing": (reviewed(), "No changes"),
    "a warning": (reviewed(Notice(Reason.NO_RULES, WEB, "none")), "1 warning"),
    "a skipped file": (reviewed(SKIPPED), "read"),
    "a skipped file and a host": (reviewed(SKIPPED, created=(CLOSED,)), "read"),
    "an unread target": (reviewed(unread=UNREAD), "pihole"),
    "an unread target and a host": (reviewed(unread=UNREAD, created=(CLOSED,)), "pihole"),
    "unrendered": (
        replace(reviewed(), unrendered=(Unrendered(WEB, Change.CHANGED),)),
        "reviewed",
    ),
    "settings": (replace(reviewed(), changes_settings=True), "unknown"),
    "refused": (replace(reviewed(), refusals=(Refusal("No."),)), "Refused"),
    "a port and a host": (reviewed(created=(PUBLIC, wanted("tcp:22"))), "1 port and 1 host"),
    "a record": (reviewed(records=RecordChanges(created=(RECORD,), compared=True)), "1 DNS record"),
    "records not compared": (reviewed(records=RecordChanges(planned_count=1)), "DNS"),
    "a held move that drops the login": (reviewed(held=(MOVE,)), "public"),
    "a held move of a public host": (
        reviewed(held=(replace(MOVE, old="a (public)", ends_as_public=False),)),
        "move",
    ),
    "a new object for a host": (reviewed(moved=(Move(CLOSED, SHUT),)), "move"),
    "opened past pic": (past_pic(OutsideChange.CHANGED, OPEN, SHUT), "public"),
    "closed past pic": (past_pic(OutsideChange.CHANGED, SHUT, OPEN), "outside"),
    "removed past pic": (past_pic(OutsideChange.REMOVED, OPEN), "removed"),
    "unreadable past pic": (past_pic(OutsideChange.ADDED, None), "outside"),
}


@pytest.mark.parametrize("case", CASES)
def test_the_verdict(case):
    review, fact = CASES[case]

    assert says(change_rows.format_headline(review), fact)


def test_a_host_that_changes_while_it_is_held_has_one_row():
    [row] = change_rows.build_rows(reviewed(held=(MOVE,), updated=(Update(CLOSED, OPEN, ()),)))

    assert says([*row.why, *row.details], "changed", "public → login")


def test_a_report_ends_with_one_line_that_also_counts_what_is_left_out():
    refused = SourceAccount(WEB, Ending.REFUSED, hosts=(HostOutcome(RECORD.host, Ending.REFUSED),))
    statuses = {RECORD.host: HostStatus(dns=PlanState.REFUSED)}
    plan = Plan(sources=(refused, SourceAccount(WEB, Ending.IGNORED)), statuses=statuses)
    review = build(PROD, plan, Changes("pic.prod", ""))

    for report in (text.render_review(review), text.render_plan(plan)):
        assert "\n" not in report
        assert "1 host refused, 1 Ingress ignored" in report
