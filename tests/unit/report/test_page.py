"""Tests that the page is one harmless file, whatever the texts contain that it shows."""

import base64
import hashlib

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.core.text import make_visible
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.planning.changes import Changes
from pic.planning.explain.past import Happening, HostHistory, What
from pic.planning.guard.refusals import Refusal
from pic.planning.host_views import HostState
from pic.report import page
from pic.report.explain.exposure import Concern, ExposureReport, HostRow
from pic.report.plans.review import StackRef, build
from pic.snapshot.operator_object import OperatorObject
from tests.support.outline import Outline
from tests.support.wording import says

LOADING = ("http:", "https:", "url(", "@import", "import(")
NONE = Changes("pic.prod", "cluster-1")
WEB = Ref("Ingress", "prod", "web")
HOSTILE = ("<script>alert(1)</script>", '"><img src=x>', "</table>", "</script>", "&lt;b&gt; 'x'")


def outline(text: str, *refusals: Refusal, stale: str = "") -> Outline:
    """Return the page of a review in which every text is the same one."""
    row = HostRow(
        text,
        state=HostState.REFUSED,
        access="public",
        before="login",
        change="changed",
        tunnel=text,
        backends=(text,),
        sources=(text,),
        namespace=text,
        since=text,
        notices=(text,),
        warns=True,
        story=((text, text),),
    )
    happening = Happening(text, text, What.EXPOSED, text, text, remark=text)
    past = HostHistory((happening,), 1, text, (text,))
    shown = ExposureReport(title=text, rows=(row,), past=past, footer=text)
    plan = Plan(notices=(Notice(Reason.NO_RULES, WEB, text),))
    review = build(StackRef("pic", "prod"), plan, NONE, refusals=refusals, acknowledgement=stale)
    return Outline(page.render(shown, review))


PLAIN = outline("x")
ODD = st.characters(codec="utf-8", exclude_categories=["Cs"])


@pytest.mark.slow
@given(st.text(ODD, min_size=1, max_size=1000) | st.sampled_from(HOSTILE))
def test_hostile_text_stays_text(text: str) -> None:
    hostile = outline(text)

    assert hostile.names == PLAIN.names
    assert [script.strip() for script in hostile.scripts[:1]] == [
        page.read_asset("page.css").strip()
    ]
    assert hostile.stories == [[[text, text]]]
    assert all(make_visible(line) == line for part in hostile.text for line in part.split("\n"))


@pytest.mark.parametrize("text", HOSTILE)
def test_a_refusal_shows_hostile_text_as_text(text: str) -> None:
    hostile = outline("x", Refusal(text), stale=text)

    assert hostile.names == outline("x", Refusal("x"), stale="x").names
    assert [part for part in hostile.text if part == text] == [text, text]


def test_invisible_characters_are_made_visible() -> None:
    text = outline("a\u202eb\x1b[31m").text

    assert text.count("a\\u202eb\\u001b[31m") > 5


def test_the_page_runs_its_own_script_and_loads_nothing() -> None:
    def digest(name: str) -> str:
        content = hashlib.sha256(page.read_asset(name).encode()).digest()
        return f"'sha256-{base64.b64encode(content).decode()}'"

    assert PLAIN.policy == (
        f"default-src 'none'; style-src {digest('page.css')}; script-src {digest('page.js')};"
        " base-uri 'none'; form-action 'none'"
    )
    addresses = {"src", "href", "action", "style"}
    found = {(name, value) for _, pairs in PLAIN.tags for name, value in pairs}
    assert {it for it in found if it[0] in addresses} == {("href", "#hosts")}
    assert not [name for name, _ in found if name.startswith("on")]
    assert PLAIN.names.count("script") == 2


def test_style_and_script_need_no_build_and_no_network() -> None:
    for name in ("page.css", "page.js"):
        text = page.read_asset(name)
        assert not [
            word for word in ("http:", "https:", "url(", "@import", "import(") if word in text
        ], name


def refusal_of(shown: Outline) -> list[str]:
    """Return the texts that a page has only because it shows a refusal."""
    return [text.strip() for text in shown.text if text.strip() and text not in PLAIN.text]


def test_a_refusal_shows_how_to_acknowledge_it() -> None:
    shown = refusal_of(outline("x", Refusal("too many")))

    command = f"pic up --stack prod --acknowledge {NONE.digest}"
    assert says(shown, "too many", f"PIC_ACKNOWLEDGE={NONE.digest}", command)


def test_a_refusal_that_cannot_be_acknowledged_says_so() -> None:
    shown = outline("x", Refusal("too many", acknowledgeable=False))

    assert says(refusal_of(shown), "too many")
    assert "PIC_ACKNOWLEDGE" not in "".join(shown.text)


def test_a_review_has_every_change() -> None:
    removed = tuple(
        OperatorObject("prod", f"pic-{number}", "uid", host="") for number in range(5000)
    )
    changes = Changes("pic.prod", "cluster-1", removed=removed)
    review = build(StackRef("pic", "prod"), Plan(), changes)

    text = page.render(ExposureReport(title="Changes", rows=()), review)

    assert text.count("<strong>prod/pic-") == 5000


def test_a_page_without_a_past_and_without_notices_says_nothing_of_them() -> None:
    shown = Outline(page.render(ExposureReport(title="What stack prod exposes", rows=())))

    assert "details" not in shown.names
    assert says([text.strip() for text in shown.text if text.strip()], 0)


def test_the_filters_have_the_values_of_the_rows_with_their_counts() -> None:
    rows = tuple(
        HostRow(f"{name}.example.com", state=HostState.READY, access="public", namespace=namespace)
        for name, namespace in (("a", "team"), ("b", "team"), ("c", "<prod>"))
    )

    shown = Outline(page.render(ExposureReport(title="x", rows=rows)))

    options = [dict(pairs)["value"] for name, pairs in shown.tags if name == "option"]
    assert options == ["", "public", "", "ready", "", "<prod>", "team", ""]
    assert "team (2)" in shown.text


@pytest.mark.parametrize("text", HOSTILE)
def test_what_needs_attention_is_text_above_the_table_with_its_command(text: str) -> None:
    def of(words: str) -> Outline:
        row = HostRow(words, state=HostState.HELD, concerns=(Concern(words, "0123456789abcdef"),))
        return Outline(page.render(ExposureReport(title="x", rows=(row,) * 12, stack="prod")))

    shown = of(text)

    assert shown.names == of("x").names
    assert shown.names[: shown.names.index("details")].count("li") == page.MOST_ON_TOP
    assert shown.names[: shown.names.index("table")].count("li") == 12
    assert shown.text.count("pic up --stack prod --acknowledge 0123456789abcdef") == 12
