"""Tests what each form of a report shows of the changes that wait for an acknowledgement."""

import json
from collections.abc import Callable
from dataclasses import replace

import pytest

from pic.forge import inert, offer
from pic.model.notices import Held, Verdict, combine_digests
from pic.model.plan import Plan
from pic.model.resources import LiveRecord, Record
from pic.planning.changes import Changes
from pic.planning.guard.refusals import Refusal
from pic.planning.record_changes import RecordChanges
from pic.report import page
from pic.report.plans import markdown, summary, text
from pic.report.plans.review import Review, StackRef, as_json, build
from tests.support.outline import without_assets
from tests.support.statuses import with_statuses
from tests.support.wording import says

WEAKENED = Held(
    "admin.example.com",
    Verdict.WEAKENED,
    "shop",
    old="login and access block",
    new="public",
    ends_as_public=True,
    reason="no Ingress asks for its login and access block any more",
    digest="00000000000000a1",
)
# One of each verdict for hosts, and one of each that a record can have.
ALL = (
    WEAKENED,
    Held(
        "blog.example.com",
        Verdict.MOVED,
        "team",
        old="team (login)",
        new="shop (public)",
        ends_as_public=True,
        reason="Ingress shop/blog of another namespace claims it",
        digest="00000000000000a2",
    ),
    Held(
        "nas.lan/A",
        Verdict.MOVED,
        "lab",
        old="lab (192.0.2.7)",
        new="shop (192.0.2.1)",
        reason="Ingress shop/nas requests it",
        digest="00000000000000a3",
    ),
    Held(
        "old.example.com",
        Verdict.REMOVED,
        "shop",
        old="shop (public)",
        new="",
        reason="pic has removed as many hosts as it may (pic:maxRemovals, pic:removalWindow)",
        digest="00000000000000a4",
    ),
    Held(
        "old.lan/AAAA",
        Verdict.REMOVED,
        "lab",
        old="2001:db8::1",
        new="",
        reason="pic has removed as many records as it may (pic:maxRemovals)",
        digest="00000000000000a5",
    ),
    Held(
        "out.example.com",
        Verdict.OUTSIDE,
        "left",
        old="left (login)",
        new="",
        reason="pic:namespaces does not list left",
        digest="00000000000000a6",
    ),
    Held(
        "shop.example.com",
        Verdict.RETARGETED,
        "shop",
        old="web.shop.svc.cluster.local:80",
        new="evil.shop.svc.cluster.local:80",
        reason="too many hosts would lead elsewhere in one run (pic:maxRetargeted)",
        digest="00000000000000a7",
    ),
)


def reviewed(*held: Held) -> Review:
    changes = replace(Changes("pic.prod", "cluster-1"), held=held)
    return build(StackRef("pic", "prod"), Plan(held=held), changes)


def json_text(review: Review) -> str:
    return json.dumps(as_json(review), indent=2) + "\n"


@pytest.mark.parametrize(
    "render",
    [text.render_review, markdown.render_review, page.render_review, json_text],
    ids=["text", "markdown", "html", "json"],
)
def test_a_report_shows_each_held_change_and_how_to_let_it_through(
    render: Callable[[Review], str],
) -> None:
    report = reviewed(*ALL)

    facts = [fact for held in ALL for fact in (held.host, held.digest)]
    # As a sentence, a reason begins with a capital, and its cause is a sentence of its own.
    facts += [part[1:] for held in ALL for part in held.reason.split(": ")]
    assert says(without_assets(render(report)).replace("`", ""), *facts, report.held_command)


@pytest.mark.parametrize(
    "render",
    [text.render_review, markdown.render_review, page.render_review, json_text],
    ids=["text", "markdown", "html", "json"],
)
def test_the_command_for_one_change_has_its_own_digest(render: Callable[[Review], str]) -> None:
    command = f"pic up --stack prod --acknowledge {WEAKENED.digest}"

    assert render(reviewed(WEAKENED)).count(command) == 1


def test_a_comment_shows_the_markdown_as_it_is() -> None:
    report = markdown.render_review(reviewed(*ALL)).removeprefix(offer.format_marker("prod"))

    assert "\n".join(inert.split_and_escape(report)).rstrip() == report.rstrip()


def posted(review: Review) -> str:
    return offer.format_comment("prod", "abc", markdown.render_review(review))


def test_a_comment_has_one_table_and_one_command_for_all_its_held_changes() -> None:
    comment = posted(reviewed(*ALL))

    [command] = [it for it in comment.splitlines() if "acknowledge" in it]
    assert offer.parse_acknowledged_digests(command.removeprefix("> ")) == {it.digest for it in ALL}
    assert all(offer.shows_change(comment, "prod", "abc", held) for held in ALL)
    assert comment.count("\n| --- ") == 1
    assert says(comment, *(held.host for held in ALL))


def test_a_change_that_the_table_shortens_is_approved_by_hand() -> None:
    odd = replace(
        WEAKENED, host="odd.example.com", new="role x " * 99, digest="1" * 16, ends_as_public=False
    )

    comment = posted(reviewed(WEAKENED, odd))

    assert not offer.shows_change(comment, "prod", "abc", odd)
    assert f"/pic acknowledge {WEAKENED.digest}\n" in comment
    assert "#approve-by-hand" in comment


def test_a_change_that_the_table_leaves_out_is_approved_by_hand() -> None:
    held = [replace(WEAKENED, host=f"h{at}.org", digest=f"{at:016}") for at in range(60)]

    comment = posted(reviewed(*held))

    assert [it for it in held if offer.shows_change(comment, "prod", "abc", it)] == held[:50]
    assert "#approve-by-hand" in comment


@pytest.mark.parametrize("render", [markdown.render_review, posted, page.render_review])
@pytest.mark.parametrize("can_be_lifted", [True, False])
def test_a_refusal_and_a_hold_have_at_most_one_way_to_approve(render, can_be_lifted) -> None:
    report = replace(reviewed(*ALL), refusals=(Refusal("No.", can_be_lifted),))

    shown = render(report)

    assert shown.count("acknowledge") == shown.count(report.command) == can_be_lifted


@pytest.mark.parametrize("render", [markdown.render_review, posted, page.render_review])
def test_an_offline_review_has_its_caveat_and_leaves_the_approval_to_the_deployment(render) -> None:
    report = replace(reviewed(WEAKENED), offline=True, caveat="Only files were read.")

    shown = render(report)

    assert shown.count(report.caveat) == shown.count(summary.describe_later_approval(report)) == 1
    assert "acknowledge" not in shown
    assert WEAKENED.digest not in shown


def test_the_command_for_several_changes_has_one_digest_for_all() -> None:
    digest = combine_digests(held.digest for held in ALL)

    command = f"pic up --stack prod --acknowledge {digest}"
    assert reviewed(*ALL).held_command == command


@pytest.mark.parametrize(
    "render",
    [text.render_review, markdown.render_review, page.render_review],
    ids=["text", "markdown", "html"],
)
def test_without_held_changes_a_report_does_not_mention_them(
    render: Callable[[Review], str],
) -> None:
    report = reviewed()

    assert "acknowledge" not in render(report)
    assert (as_json(report)["held"], as_json(report)["heldCommand"]) == ([], None)


def test_hostile_text_stays_text() -> None:
    report = reviewed(replace(WEAKENED, host="a\u202eb|`<b>", old="<script>", reason="x\n# y"))

    assert says(text.render_review(report), "a\\u202eb|`<b>", "x\\u000a# y", "<script>")
    assert without_assets(page.render_review(report)).count("<script>") == 1
    [row] = [it for it in markdown.render_review(report).splitlines() if "| `<script>" in it]
    assert says(row, "<code>a&#92;u202eb&#124;&#96;&#60;b&#62;</code>", "`<script>`")


def test_a_record_that_waits_does_not_count_as_one_whose_ingress_is_unclear() -> None:
    nas, tv = Record("nas.lan", "192.0.2.7", (), kept=True), Record("tv.lan", "::1", (), kept=True)
    waiting = next(held for held in ALL if held.host == "nas.lan/A")
    live = tuple(LiveRecord(it.host, it.ip, ours=True) for it in (nas, tv))
    changes = replace(
        Changes("pic.prod", ""),
        held=(waiting,),
        records=RecordChanges(len(live), 2, compared=True),
    )

    report = build(
        StackRef("pic", "prod"), with_statuses(Plan(records=(nas, tv), held=(waiting,))), changes
    )

    assert report.held_records == (tv,)


def test_the_last_line_counts_the_held_hosts_that_would_become_public() -> None:
    still_closed = replace(WEAKENED, host="intern.example.com", new="login", ends_as_public=False)

    assert "1 host would become PUBLIC if approved" in summary.format_totals(
        reviewed(WEAKENED, still_closed)
    )
    assert "PUBLIC" not in summary.format_totals(reviewed(still_closed))
