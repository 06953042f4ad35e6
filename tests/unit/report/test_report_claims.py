"""Tests that reports claim neither more nor less than pic knows, and cut nothing to copy."""

import pytest

from pic.cli.views.status_view import Shown
from pic.cluster.status import StatusReport
from pic.model.access_control.access import Access, parse_rule
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes
from pic.planning.hosts.precedence import MoveOffer
from pic.report.layout import wrapping
from pic.report.plans import markdown, offers, review, summary, text
from tests.support.wording import says

STACK = review.StackRef("pic", "prod")
DIGEST = "0123456789abcdef"
OFFER = (
    f"{'a.' * 200}org goes to Ingress a/web. {MoveOffer('b', 'from a to b', DIGEST).advice.text}"
)


def ruled(*lines):
    return Spec(http=HttpConfig(sso=False), access=Access(rules=tuple(map(parse_rule, lines))))


@pytest.mark.parametrize(
    ("lines", "word"),
    [
        (("allow cidr 10.0.0.0/8", "deny path /*"), "rules-only"),
        (("pass country DE", "deny path /*"), "public"),
        (("deny path /*",), "rules-only"),
        (("allow cidr 10.0.0.0/8",), "public"),
        (("deny country US",), "public"),
        (("deny cidr ::/0",), "public"),
        (("allow country US", "deny country ALL"), "public"),
        (("allow path /api/*", "deny path /*"), "public"),
        (("pass asn ALL", "deny path /*"), "public"),
        (("allow cidr 2000::/3", "deny path /*"), "public"),
        (("allow cidr 0.0.0.0/1", "allow cidr 128.0.0.0/1", "deny path /*"), "public"),
    ],
)
def test_a_host_without_a_login_is_public_unless_its_rules_refuse_all_others(lines, word):
    assert ruled(*lines).policy.level == word


def test_a_new_host_with_an_allow_list_is_not_called_public_but_a_gate_still_counts_it():
    spec = ruled("allow ip 192.0.2.1", "deny path /*")
    new = Resource(host="a.org", namespace="prod", name="pic-a", spec=spec, labels={}, owners=())
    report = review.build(STACK, Plan(resources=(new,)), Changes("s", "c", created=(new,)))

    assert says(summary.format_totals(report), 1, "RULES-ONLY")
    for shown in (text.render_review(report), markdown.render_review(report)):
        assert ("rules-only" in shown.lower(), "public" in shown.lower()) == (True, False)
    document = review.as_json(report)
    assert (document["counts"]["public"], document["public"][0]["after"]) == (1, "rules-only")


@pytest.mark.parametrize("reason", [Reason.NOT_RENDERED, Reason.FILE_SKIPPED])
def test_no_changes_is_said_only_of_what_was_read(reason):
    notice = Notice(reason, Ref("HelmRelease", "apps", "wiki"), "it is not rendered", urgent=True)
    report = review.build(STACK, Plan(notices=(notice,)), Changes("s", "c"))

    for shown in (report, review.hide_notices(report, [notice])):
        counts = text.render_review(shown).splitlines()[-1]
        assert says(counts, "in what was read")


@pytest.mark.parametrize("width", [0, 40])
def test_status_has_the_command_that_moves_a_host_in_one_piece(width):
    asked = {"state": "refused", "host": "a.org", "namespace": "b", "ingress": "web"}
    shown = Shown(
        report=StatusReport(),
        asked=[{**asked, "reason": "HostConflict", "message": OFFER}],
        offers=[offers.Offer(DIGEST, "the request of b for a.org")],
    )

    out = shown.format_text("", text.View(width=width))

    command = f": pic up --acknowledge {DIGEST}"
    assert says([line for line in out.splitlines() if command in line], "a.org", command)
    assert "…" not in out


def test_no_report_cuts_a_digest():
    assert f"pic up --acknowledge {DIGEST}" in wrapping.wrap_line(OFFER, 80)[-1]
    assert DIGEST in markdown.format_code(OFFER)
    assert DIGEST in markdown.format_code(f"|{OFFER}")


def test_the_register_is_named_once():
    notice = Notice(Reason.REGISTER_BEGUN, Ref("Register", "", "register"), "pic up writes it")

    assert says(text.format_notice_text(notice), "RegisterBegun", "pic up writes it")
