"""Tests the page in a real browser, as a reader uses it."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from dev.harness import browser as driving
from dev.harness.browser import Browser
from dev.setup import programs
from pic.planning.host_views import HostState
from pic.report import page
from pic.report.explain.exposure import ExposureReport, HostRow
from tests.support import exposures
from tests.support.facts import mentions, numbers
from tests.support.installed import end_without, required

pytestmark = pytest.mark.browser
MANY = 300  # more than the page shows at once; `make bench-page` has 5,000
ENTER = "\ue007"
ROWS = "return [...document.querySelectorAll('#table tbody th')].map((it) => it.textContent)"
SHOWN = "return document.getElementById('shown').textContent"
SEARCH = """
const field = document.getElementById("search");
field.value = arguments[0];
field.dispatchEvent(new Event("input", { bubbles: true }));
"""
CHOOSE = """
const field = document.querySelector(`select[name=${arguments[0]}]`);
field.value = arguments[1];
field.dispatchEvent(new Event("input", { bubbles: true }));
"""
SORT = "document.querySelector(`th[data-key=${arguments[0]}] button`).click()"
SORTED = "return document.querySelector(`th[data-key=${arguments[0]}]`).getAttribute('aria-sort')"
OVERFLOW = """
const page = document.documentElement;
const table = document.getElementById("table");
const outside = table.offsetWidth - table.parentElement.offsetWidth;
return Math.max(page.scrollWidth - page.clientWidth, outside);
"""
BROKEN_WORDS = """
const texts = document.createTreeWalker(document.getElementById("table"), NodeFilter.SHOW_TEXT);
const [broken, range] = [[], new Range()];
while (texts.nextNode()) {
  for (const word of texts.currentNode.data.matchAll(/[A-Z]?[a-z0-9]+/g)) {
    range.setStart(texts.currentNode, word.index);
    range.setEnd(texts.currentNode, word.index + word[0].length);
    if (range.getClientRects().length > 1) broken.push(word[0]);
  }
}
return broken;
"""
LINES_OF_HOST = """
const range = new Range();
range.selectNodeContents(document.querySelector("#table tbody th button"));
return new Set([...range.getClientRects()].map((it) => it.top)).size;
"""
AXE = "return axe.run().then((it) => it.violations.map((one) => [one.id, one.nodes[0].html]))"


@pytest.fixture(scope="module")
def window() -> Iterator[Browser]:
    if reason := driving.missing():
        end_without(f"browser ({reason})")
    with driving.browser() as started:
        yield started


@pytest.fixture(scope="module")
def axe() -> str:
    return required(programs.axe).read_text(encoding="utf-8")


@pytest.fixture(scope="module")
def many(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return written(tmp_path_factory.mktemp("many"), exposures.page_of(MANY))


def written(folder: Path, text: str) -> Path:
    file = folder / "page.html"
    file.write_text(text, encoding="utf-8")
    return file


@pytest.fixture
def few(tmp_path: Path) -> Path:
    return written(tmp_path, exposures.page_of(12))


def hosts(window: Browser) -> list[str]:
    found = window.run(ROWS)
    assert isinstance(found, list)
    return found


def test_a_search_finds_one_of_many_hosts(window: Browser, many: Path) -> None:
    window.open(many)
    before = hosts(window), window.run(SHOWN)
    window.run(SEARCH, "TEAM-1 shop-12.")

    assert (len(before[0]), set(numbers(before[1]))) == (200, {MANY, 200})
    assert hosts(window) == ["shop-12.example.com"]
    assert set(numbers(window.run(SHOWN))) == {1, MANY}


def test_filters_narrow_together_and_can_be_cleared(window: Browser, few: Path) -> None:
    window.open(few)
    window.run(CHOOSE, "state", "ready")
    window.run(CHOOSE, "access", "public")
    narrowed = hosts(window)
    window.run("document.querySelector('button[type=reset]').click()")
    window.run("return new Promise((done) => setTimeout(done))")

    assert narrowed == ["auth.example.com", "shop.example.com"]
    assert numbers(window.run(SHOWN)) == [12]


def test_a_column_sorts_in_both_directions(window: Browser, few: Path) -> None:
    window.open(few)
    first = hosts(window)
    window.run(SORT, "host")
    up = hosts(window), window.run(SORTED, "host")
    window.run(SORT, "host")
    down = hosts(window), window.run(SORTED, "host")

    assert up == (first, "ascending")
    assert down == (first[::-1], "descending")


def test_a_host_opens_to_its_explanation_from_the_keyboard(window: Browser, few: Path) -> None:
    window.open(few)
    button = "document.querySelector('#table tbody th button')"
    text = "document.querySelector('dl')?.textContent"
    story = f"return [{button}.getAttribute('aria-expanded'), {text}]"
    first = hosts(window)[0]
    window.run(f"{button}.focus()")
    window.press(ENTER)
    opened = window.run(story)
    window.press(ENTER)

    assert isinstance(opened, list)
    assert opened[0] == "true"
    assert mentions(opened[1], first, "spec.ingressClassName")
    assert window.run(story) == ["false", None]


def test_a_link_leads_to_the_same_rows(window: Browser, few: Path) -> None:
    window.open(few)
    window.run(SEARCH, "grafana")
    window.run(CHOOSE, "state", "ready")
    address = window.run("return location.hash")
    window.open(few)
    window.run("location.hash = arguments[0]", address)
    window.run("return new Promise((done) => setTimeout(done))")

    assert address == "#q=grafana&state=ready"
    assert hosts(window) == ["grafana.example.com"]


def test_paper_gets_every_row(window: Browser, many: Path) -> None:
    window.open(many)
    window.run("dispatchEvent(new Event('beforeprint'))")
    printed = len(hosts(window))
    window.run("dispatchEvent(new Event('afterprint'))")

    assert (printed, len(hosts(window))) == (MANY, 200)


def test_without_scripts_the_table_has_every_host(window: Browser, many: Path) -> None:
    window.scripts(on=False)
    try:
        window.open(many)
        seen = window.command("DOM.getDocument", {"depth": 0})
        text = window.command("Runtime.evaluate", {"expression": "document.body.innerText"})
    finally:
        window.scripts(on=True)

    assert seen
    assert mentions(text, "pic explain HOST", "shop-12.example.com")
    [more] = re.findall(r'<button id="more"[^>]*>([^<]+)', many.read_text(encoding="utf-8"))
    assert more not in str(text)


def test_the_page_loads_nothing_and_breaks_no_rule_of_its_policy(
    window: Browser, few: Path
) -> None:
    window.open(few)
    window.run(SEARCH, "shop")

    assert window.run("return performance.getEntriesByType('resource').map((it) => it.name)") == []
    assert window.run("return document.documentElement.className") == "scripted"
    assert window.run("return getComputedStyle(document.body).maxWidth") == "1600px"


def test_markup_in_a_host_runs_nothing(window: Browser, tmp_path: Path) -> None:
    taking = "document.title='taken'"
    bad = f'<img src=x onerror="{taking}"></script><script>{taking}</script>'
    row = HostRow(bad, state=HostState.REFUSED, sources=(bad,), namespace=bad, story=((bad, bad),))
    window.open(written(tmp_path, page.render(ExposureReport(title="Hostile", rows=(row,)))))
    window.run("document.querySelector('#table tbody th button').click()")

    assert window.run("return [document.title, document.images.length]") == ["Hostile", 0]
    assert window.run("return document.querySelector('dd').textContent") == bad


@pytest.mark.parametrize("width", [400, 1200])
def test_nothing_is_wider_than_the_screen(window: Browser, tmp_path: Path, width: int) -> None:
    long = "y" * 253
    rows = (
        HostRow(
            long,
            state=HostState.REFUSED,
            access="",
            before="",
            change="",
            tunnel=long,
            backends=(long,),
            sources=(long,),
            namespace=long,
            since=long,
            notices=(long,),
        ),
    )
    window.size(width)
    for name, text in {
        "page": exposures.page_of(12),
        "review": exposures.review_of(12),
        "long": page.render(ExposureReport(title=long, rows=rows)),
    }.items():
        window.open(written(tmp_path, text))
        assert window.run(OVERFLOW) == 0, name


@pytest.mark.parametrize(("width", "scheme"), [(400, "dark"), (1200, "light")])
def test_axe_finds_no_barrier(
    window: Browser, tmp_path: Path, axe: str, width: int, scheme: str
) -> None:
    window.size(width)
    window.colours(scheme)
    for name, text in {"page": exposures.page_of(12), "review": exposures.review_of(12)}.items():
        window.open(written(tmp_path, text))
        window.run("document.querySelector('#table tbody th button').click()")
        window.run("for (const it of document.querySelectorAll('details')) it.open = true")
        window.run(axe)
        assert window.run(AXE) == [], name


def test_a_long_name_breaks_between_its_words(window: Browser, tmp_path: Path) -> None:
    row = HostRow(
        host="handbook.engineering.internal.europe.company.example.com",
        state=HostState.READY,
        backends=("/ → http://handbook.engineering.svc.cluster.local:8080",),
        notices=("DomainNotVerified",),
    )
    window.size(1200)
    window.open(written(tmp_path, page.render(ExposureReport(title="Hosts", rows=(row,)))))

    assert (window.run(BROKEN_WORDS), hosts(window)) == ([], [row.host])


def test_a_laptop_shows_each_host_name_on_one_line(window: Browser, tmp_path: Path) -> None:
    host = "handbook-staging.engineering.company.example.com"
    row = replace(
        exposures.host_row(0, HostState.HELD, "login-or-rule"),
        host=host,
        who="Everyone who logs in to Pangolin and has the role Engineering.",
        notices=("ForeignProtection",),
    )
    window.size(1280)
    window.open(written(tmp_path, page.render(ExposureReport(title="Hosts", rows=(row,)))))

    assert len(host) == page.LONGEST_UNBROKEN
    assert (window.run(LINES_OF_HOST), window.run(OVERFLOW)) == (1, 0)


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_public_and_held_have_different_colours(window: Browser, few: Path, scheme: str) -> None:
    colour = "return getComputedStyle(document.querySelector(arguments[0])).backgroundColor"
    window.colours(scheme)
    window.open(few)

    assert window.run(colour, ".pill.public") != window.run(colour, ".pill.held")
