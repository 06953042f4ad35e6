"""Tests what each form of a report shows of the changes that wait for an acknowledgement."""

import json
from collections.abc import Callable
from dataclasses import replace

import pytest

from pic.forge import inert, offer
from pic.model.notices import Held, Verdict, digest_of_all
from pic.model.plan import LiveRecord, Plan, Record
from pic.planning.changes import Changes, RecordChanges
from pic.report import markdown, page, summary, text
from pic.report.review import Review, StackRef, as_json, build
from tests.support.outline import without_assets
from tests.support.wording import says

WEAKENED = Held(
    "admin.example.com",
    Verdict.WEAKENED,
    "shop",
    "login and access block",
    "public",
    "no Ingress asks for its login and access block any more",
    "00000000000000a1",
)
# One of each verdict for hosts, and one of each that a record can have.
ALL = (
    WEAKENED,
    Held(
        "blog.example.com",
        Verdict.MOVED,
        "team",
        "team (login)",
        "shop (public)",
        "Ingress shop/blog of another namespace claims it",
        "00000000000000a2",
    ),
    Held(
        "nas.lan/A",
        Verdict.MOVED,
        "lab",
        "lab (192.0.2.7)",
        "shop (192.0.2.1)",
        "Ingress shop/nas requests it",
        "00000000000000a3",
    ),
    Held(
        "old.example.com",
        Verdict.REMOVED,
        "shop",
        "shop (public)",
        "",
        "pic has removed as many hosts as it may (pic:maxRemovals, pic:removalWindow)",
        "00000000000000a4",
    ),
    Held(
        "old.lan/AAAA",
        Verdict.REMOVED,
        "lab",
        "2001:db8::1",
        "",
        "pic has removed as many records as it may (pic:maxRemovals)",
        "00000000000000a5",
    ),
    Held(
        "out.example.com",
        Verdict.OUTSIDE,
        "left",
        "left (login)",
        "",
        "pic:namespaces does not list left",
        "00000000000000a6",
    ),
    Held(
        "shop.example.com",
        Verdict.RETARGETED,
        "shop",
        "web.shop.svc.cluster.local:80",
        "evil.shop.svc.cluster.local:80",
        "too many hosts would lead elsewhere in one run (pic:maxRetargeted)",
        "00000000000000a7",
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
    assert says(without_assets(render(report)), *facts, report.held_command)


@pytest.mark.parametrize(
    "render",
    [text.render_review, markdown.render_review, page.render_review, json_text],
    ids=["text", "markdown", "html", "json"],
)
def test_the_command_for_one_change_has_its_own_digest(render: Callable[[Review], str]) -> None:
    command = f"pic up --stack prod --acknowledge {WEAKENED.digest}"

    assert render(reviewed(WEAKENED)).count(command) == 1


def test_a_comment_shows_the_markdown_as_it_is() -> None:
    report = markdown.render_review(reviewed(*ALL)).removeprefix(offer.marker("prod"))

    assert "\n".join(inert.pieces(report)) == report.removesuffix("\n")


def test_a_comment_has_one_table_of_held_changes_and_their_reasons_below_it() -> None:
    comment = offer.comment("prod", "abc", markdown.render_review(reviewed(*ALL)))

    head, _, report = comment.partition("<!-- pic:report -->")
    assert all(offer.shows(comment, "prod", "abc", held) for held in ALL)
    assert "|" not in report
    assert says(report, *(held.host for held in ALL))
    assert comment.count("acknowledge") == 1
    assert all(held.reason[1:10] not in head for held in ALL)


def test_a_comment_keeps_the_table_of_the_report_if_its_head_lacks_a_row() -> None:
    odd = replace(WEAKENED, host="odd.example.com", old="a|b")

    comment = offer.comment("prod", "abc", markdown.render_review(reviewed(WEAKENED, odd)))

    assert "| `odd.example.com` |" in comment.partition("<!-- pic:report -->")[2]
    assert (comment.count("acknowledge"), "#approve-by-hand" in comment) == (1, True)


def test_the_command_for_several_changes_has_one_digest_for_all() -> None:
    digest = digest_of_all(held.digest for held in ALL)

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
    [row] = [it for it in markdown.render_review(report).splitlines() if "<script>" in it]
    assert says(row, "<code>a&#92;u202eb&#124;&#96;&#60;b&#62;</code>", "`<script>`")


def test_a_record_that_waits_does_not_count_as_one_whose_ingress_is_unclear() -> None:
    nas, tv = Record("nas.lan", "192.0.2.7", (), held=True), Record("tv.lan", "::1", (), held=True)
    waiting = next(held for held in ALL if held.host == "nas.lan/A")
    live = tuple(LiveRecord(it.host, it.ip, ours=True) for it in (nas, tv))
    changes = replace(
        Changes("pic.prod", ""),
        held=(waiting,),
        records=RecordChanges(len(live), 2, compared=True),
    )

    report = build(StackRef("pic", "prod"), Plan(records=(nas, tv), held=(waiting,)), changes)

    assert report.held_records == (tv,)


def test_the_last_line_counts_the_held_hosts_that_would_become_public() -> None:
    still_closed = replace(WEAKENED, host="intern.example.com", new="login")

    assert "1 held host would become PUBLIC" in summary.totals(reviewed(WEAKENED, still_closed))
    assert "PUBLIC" not in summary.totals(reviewed(still_closed))
