"""Tests that a pull request cannot break the Markdown, and that it fits into a comment."""

import re
from collections.abc import Sequence
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt
from markdown_it.token import Token

from pic.core.text import make_visible
from pic.forge import inert, offer
from pic.model.backends import Backend
from pic.model.notices import Ending, Notice, Reason, Ref, SourceAccount
from pic.model.plan import Plan
from pic.model.resources import FieldChange, Resource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes, Update
from pic.planning.guard.refusals import Refusal
from pic.report.layout import markup
from pic.report.plans import markdown
from pic.report.plans.review import Review, StackRef, build
from pic.snapshot.operator_object import OperatorObject
from tests.support import exposures
from tests.support.comment_effects import effects
from tests.support.deployed import wanted
from tests.support.wording import says

PROD = StackRef("pic", "prod")
NONE = Changes("pic.prod", "cluster-1")
WEB = Ref("Ingress", "prod", "web")
# Every kind of markup in a comment.
EVIL = ("|", "`", "``", "\\", "\\|", "<!--", "-->", "<img src=x onerror=alert(1)>", "</code>")
MORE = ("@team", "#12", "**", "_", "[x](http://x)", "\n", "\r\n\r\n", "# ", "> ", "&amp;", "&#96;")
hostile = st.lists(st.sampled_from([*EVIL, *MORE, "a", " ", "é", "\u202e", "\x00"])).map("".join)


def parsed(text: str) -> list[Token]:
    return MarkdownIt("commonmark").enable("table").parse(text)


def code_in(tokens: list[Token]) -> str:
    """Return the text of a cell that contains one piece of code and nothing else."""
    if [token.type for token in tokens] == ["code_inline"]:
        return tokens[0].content
    first, *inside, last = tokens
    assert (first.content, last.content) == ("<code>", "</code>")
    shown = [token for token in inside if token.type != "html_inline"]
    assert {token.type for token in shown} <= {"text", "text_special"}
    return "".join(token.content for token in shown)


def reviewed(*messages: str, refusals: Sequence[Refusal] = ()) -> Review:
    notices = tuple(Notice(Reason.NO_RULES, WEB, message) for message in messages)
    return build(PROD, Plan(notices=notices), NONE, refusals=refusals)


@given(hostile.filter(bool))
def test_any_text_is_one_cell_of_code(text: str) -> None:
    tokens = parsed(f"| a | b |\n|---|---|\n| {markdown.format_code(text, 10**6)} | end |\n")

    cells = [token.children for token in tokens if token.type == "inline"][2:]
    assert len(cells) == 2
    assert code_in(cells[0] or []) == make_visible(text)
    assert [token.content for token in cells[1] or []] == ["end"]


@pytest.mark.slow
@given(st.lists(hostile, max_size=3), hostile)
def test_notices_and_refusals_cannot_change_the_outline(messages: list[str], reason: str) -> None:
    tame = [f"message {number}" for number, _ in enumerate(dict.fromkeys(messages))]
    text = markdown.render_review(reviewed(*messages, refusals=[Refusal(reason)]))
    plain = markdown.render_review(reviewed(*tame, refusals=[Refusal("x")]))

    def outline(text: str) -> list[str]:
        return [token.type for token in parsed(text)]

    rows = [line for line in text.splitlines() if "NoRules" in line]
    assert len(rows) == len(messages)
    if len(tame) == len(messages):
        assert outline(text) == outline(plain)


def test_names_and_mentions_are_in_code() -> None:
    assert markdown.format_code("app.example.com") == "`app.example.com`"
    assert markdown.format_code("@team <b>") == "`@team <b>`"
    assert markdown.format_code("a`@b") == "<code>a&#96;<span>&#64;</span>b</code>"
    assert markdown.format_code(" a|b") == "<code> a&#124;b</code>"
    assert markdown.format_code("") == markdown.ABSENT


def test_a_long_text_is_cut_and_followed_by_its_length() -> None:
    assert says(markdown.format_code("x" * 401), "x" * 400, 401, varying={"x{400}": "<400 x>"})
    assert markdown.format_code("x" * 400) == f"`{'x' * 400}`"


def test_a_review_without_changes_names_its_stack_and_cluster() -> None:
    text = markdown.render_review(reviewed())

    assert text.startswith("<!-- pic:review:pic.prod -->\n")
    assert says(text, "`prod`", "cluster-1")


def test_a_refusal_that_cannot_be_acknowledged_says_so() -> None:
    refusal = Refusal("This is cluster X.", acknowledgeable=False)

    text = markdown.render_review(reviewed(refusals=[refusal]))

    assert says(text, "[!CAUTION]", "This is cluster X.")
    assert "--acknowledge" not in text


def resource(number: int) -> Resource:
    host = f"h{number}.example.com"
    return Resource(host, "prod", f"pic-{host}", owners=(), labels={}, spec=Spec())


def large(count: int) -> Review:
    """Return a review with that many removed, new and changed hosts, and as many notices."""
    resources = [resource(number) for number in range(count)]
    live = [OperatorObject("prod", planned.name, "uid", host=planned.host) for planned in resources]
    protected = [replace(it, spec=Spec(http=HttpConfig(sso=True))) for it in live]
    field = FieldChange("spec.name", "prev", "new")
    changes = replace(
        NONE,
        removed=tuple(live),
        created=tuple(resources),
        updated=tuple(Update(*both, (field,)) for both in zip(resources, protected, strict=True)),
    )
    notices = tuple(Notice(Reason.NO_RULES, WEB, f"message {number} |") for number in range(count))
    return build(PROD, Plan(notices=notices), changes)


def table_rows(text: str) -> list[str]:
    return [line for line in text.splitlines() if line.startswith(("- ", "| `"))]


def numbers(line: str) -> list[int]:
    return [int(number.replace(",", "")) for number in re.findall(r"\d[\d,]*", line)]


def test_a_text_that_fits_is_not_trimmed() -> None:
    text = markdown.render_review(large(100))

    assert len(text) < markdown.LIMIT
    # One more row counts the notices of the only reason, one warns of the removed hosts, and one
    # names the cluster.
    assert len(table_rows(text)) == 4 * 100 + 3
    assert "--output" not in text


@pytest.mark.slow
@pytest.mark.parametrize("count", [400, 1000, 5000])
def test_a_text_that_does_not_fit_loses_its_least_important_rows_and_says_so(count: int) -> None:
    text = markdown.render_review(large(count))
    whole = 4 * count + 3
    hidden = [min(numbers(line)) for line in text.splitlines() if re.match(r"_\d", line)]
    [trimmed] = [line for line in text.splitlines() if "--output" in line]
    left, total = sorted(numbers(trimmed))

    assert markdown.LIMIT - 2000 < len(text) < markdown.LIMIT
    assert total == whole
    assert left == sum(hidden) == whole - len(table_rows(text))
    assert says(re.findall(r"^(?:#### |<summary>).*", text, re.MULTILINE), count)
    assert text.count("<details>") == text.count("</details>")


def test_a_trimmed_text_says_at_its_top_that_it_is_trimmed() -> None:
    text = markdown.render_review(large(1000))

    lines = text.splitlines()
    assert says(lines[1:6], 1000, 4003, 4003 - len(table_rows(text)), "--output html")


def test_characters_that_count_twice_in_utf_16_fit_as_well() -> None:
    messages = [f"{'😀' * 300} {number}" for number in range(500)]

    text = markdown.render_review(reviewed(*messages))

    assert len(text.encode("utf-16-le")) // 2 < markdown.LIMIT


@pytest.mark.slow
@pytest.mark.parametrize("word", ["x", "`", "@`", "😀|"])
def test_the_longest_refusals_fit(word: str) -> None:
    long = word * 100_000
    review = large(1000)
    changes = replace(review.changes, cluster_id=long)
    refusals = (Refusal(long),) * 5

    text = markdown.render_review(
        replace(review, changes=changes, refusals=refusals, stale_acknowledgement=long)
    )

    assert len(text.encode("utf-16-le")) // 2 < markdown.LIMIT


def test_a_plan_starts_with_its_counts() -> None:
    plan = Plan(resources=(resource(1),), notices=(Notice(Reason.NO_RULES, WEB, "no rules"),))

    assert says(
        markdown.render_plan(plan),
        *("`h1.example.com`", "Source", "public"),
        *("NoRules", "prod/web", "`no rules`"),
    )


def of_everything() -> Review:
    """Return a review with a held change, a warning, a public host and a removal."""
    return replace(exposures.review(), notices=(Notice(Reason.NO_RULES, WEB, "no rules"),))


def test_a_report_has_its_verdict_a_table_one_way_to_approve_and_then_folded_lists() -> None:
    shown, _, folded = markdown.render_review(of_everything()).partition("<details>")

    outline = [it.tag for it in parsed(shown) if it.level == 0 and it.nesting == 1]
    assert outline == ["h3", "p", "table", "blockquote"]
    assert "NoRules" in folded


def test_all_sources_are_no_second_table() -> None:
    sources = (SourceAccount(WEB, Ending.IGNORED),)

    text = markdown.render_review(replace(of_everything(), sources=sources, all_sources=True))

    assert [it.type for it in parsed(text)].count("table_open") == 1
    assert "`prod/web` — ignored" in text


def test_a_thousand_new_hosts_are_all_named_and_the_public_one_is_first() -> None:
    created = tuple(wanted(f"h{at}.example.com", sso=at != 999) for at in range(1000))

    report = markdown.render_review(build(PROD, Plan(), replace(NONE, created=created)))
    text = offer.format_comment("prod", "abc", report)

    assert len(text.encode()) < offer.LONGEST
    assert all(f"`{it.host}`" in text for it in created)
    assert "h999." in table_rows(text)[0]


def test_only_a_host_that_becomes_public_is_bold() -> None:
    created = (wanted("a.example.com", sso=True), wanted("b.example.com"))

    text = markdown.render_review(build(PROD, Plan(), replace(NONE, created=created)))

    public, protected = table_rows(text)[:2]
    assert says(public, "b.example.com", "public**")
    assert "**" not in protected


def test_a_pipeline_keeps_the_markup_and_offers_the_held_change() -> None:
    review = of_everything()
    text = markdown.render_review(review)
    report = text.removeprefix(offer.format_marker("prod"))

    assert "\n".join(inert.split_and_escape(report)).rstrip() == report.rstrip()
    assert offer.shows_change(
        offer.format_comment("prod", "abc", text), "prod", "abc", review.changes.held[0]
    )


def test_many_warnings_do_not_push_out_a_public_host() -> None:
    notices = tuple(Notice(Reason.NO_RULES, WEB, f"message {number}") for number in range(3000))
    changes = replace(NONE, created=(resource(1),))

    assert "h1.example.com" in markdown.render_review(build(PROD, Plan(notices=notices), changes))


def test_a_host_with_very_many_paths_hides_no_other_host() -> None:
    paths = tuple(Backend("web", 80, path=f"/{number}") for number in range(5000))
    created = (replace(resource(1), spec=Spec(targets=paths)), resource(2))

    text = markdown.render_review(build(PROD, Plan(), replace(NONE, created=created)))

    [more] = [line for line in text.splitlines() if "--output json" in line]
    assert numbers(more) == [5000 - text.count("web:80")]
    assert "h2.example.com" in text


def test_only_the_names_in_a_sentence_are_code() -> None:
    text = markup.format_prose("Ingress apps/web asks for it (pic:hosts): run pic up --to a.org.")

    assert text == "Ingress `apps/web` asks for it (`pic:hosts`): run pic up `--to a.org`."


@given(st.lists(st.sampled_from([*EVIL, *MORE, *"a (.):?,-1 ", "www", "abcdef"])).map("".join))
def test_any_prose_does_nothing_and_is_posted_as_it_is(text: str) -> None:
    line = f"| {markup.format_prose(text)} |"

    assert effects(line) == []
    assert list(inert.split_and_escape(line)) == [line]
    assert line.count("|") == 2
