"""Measures the page of all hosts: its making, its size, and a search in a browser.

    BENCH_HOSTS=5000 BENCH_ROUNDS=9 python -m bench.page

A search counts from the key until the browser has laid out and painted the rows that remain.
"""

import json
import os
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median

from bench.plan import HOSTS_PER_INGRESS, LABEL, make_snapshot
from dev.harness import browser
from dev.harness.browser import Browser, BrowserError
from pic.planning.decision_log import FullDecisionLog
from pic.planning.ownership.owner_kinds import Ownership
from pic.report import page
from pic.report.explain import exposure
from pic.report.explain.exposure import ExposureReport
from pic.run import explanation_inputs
from pic.run.readers import Reading
from pic.run.run_context import gather_context
from pic.run.stack_config import StackConfig
from pic.settings.fields import OWN_NAMESPACE
from pic.settings.parse import Settings

SEARCH_GOAL = 100.0
# Two frames: the second begins once the first is painted.
_SEARCH = """
const [text] = arguments;
const field = document.getElementById("search");
const start = performance.now();
field.value = text;
field.dispatchEvent(new Event("input", { bubbles: true }));
const script = performance.now() - start;
document.body.getBoundingClientRect();
const layout = performance.now() - start;
const rows = document.querySelectorAll("#table tbody tr").length;
return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() =>
  done([script, layout, performance.now() - start, rows]))));
"""
_LOADED = "return performance.getEntriesByType('navigation')[0].loadEventEnd"


@dataclass(frozen=True)
class Figures:
    """What was measured, in seconds, megabytes, and milliseconds in the browser."""

    hosts: int
    seconds: float
    megabytes: float
    load: float
    search_script: float
    search_layout: float
    search_painted: float


def make(hosts: int) -> tuple[str, float]:
    """Return a page of that many hosts, and how many seconds it took after the plan."""
    settings = Settings(tunnel_namespaces=(OWN_NAMESPACE,))
    config = StackConfig(settings, LABEL, Ownership(LABEL), ())
    read = Reading(make_snapshot(hosts // HOSTS_PER_INGRESS))
    explainer = explanation_inputs.build_explainer(gather_context(config, read, FullDecisionLog))
    start = time.perf_counter()
    text = page.render(
        ExposureReport(title="What stack bench exposes", rows=exposure.build_rows(explainer))
    )
    return text, time.perf_counter() - start


def measure(hosts: int, rounds: int) -> Figures:
    """Make a page, and search it for a single host in a browser, again and again.

    Raises:
        BrowserError: There is no browser, or it finds another number of rows.
    """
    text, seconds = make(hosts)
    with tempfile.TemporaryDirectory(prefix="pic-page-") as folder, browser.browser() as window:
        file = Path(folder) / "page.html"
        file.write_text(text, encoding="utf-8")
        window.size(1200)
        loads, searches = [], []
        for number in range(rounds):
            window.open(file)
            loads.append(_number(window.run(_LOADED)))
            searches.append(_search(window, f"h0.app-{number}.example"))
    script, layout, painted = (median(times) for times in zip(*searches, strict=True))
    size = len(text.encode()) / 1e6
    return Figures(hosts, seconds, size, median(loads), script, layout, painted)


def _search(window: Browser, text: str) -> tuple[float, float, float]:
    found = window.run(_SEARCH, text)
    if not isinstance(found, list) or found[3] != 1:
        raise BrowserError(f"a search for {text} finds {found}")
    script, layout, painted = map(_number, found[:3])
    return script, layout, painted


def _number(value: object) -> float:
    return float(str(value))


def main() -> None:
    """Print the figures, and write them to bench/out/page.json."""
    hosts = int(os.environ.get("BENCH_HOSTS", "5000"))
    try:
        figures = measure(hosts, int(os.environ.get("BENCH_ROUNDS", "9")))
    except BrowserError as error:
        sys.exit(f"bench: {error}")
    out = Path("bench/out/page.json")
    out.parent.mkdir(parents=True, exist_ok=True)
    out.write_text(json.dumps(asdict(figures), indent=2) + "\n", encoding="utf-8")
    print(f"{figures.hosts:,} hosts: made in {figures.seconds:.2f} s, {figures.megabytes:.1f} MB")
    print(f"loaded in {figures.load:.0f} ms")
    print(
        f"a search for one host: {figures.search_script:.1f} ms script,"
        f" {figures.search_layout:.1f} ms with layout, {figures.search_painted:.1f} ms painted"
        f" (goal: {SEARCH_GOAL:.0f} ms)"
    )


if __name__ == "__main__":
    main()
