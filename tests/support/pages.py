"""Reads the pages of the documentation as GitHub shows them."""

import re
from pathlib import Path

from dev.harness.workspace import ROOT


def anchors(page: Path) -> set[str]:
    """Return the anchors of a page: those of its headings, as GitHub makes them, and its own."""
    text = page.read_text(encoding="utf-8")
    headings = re.findall(r"^#+ (.+)$", text, re.MULTILINE)
    of_headings = {re.sub(r"[^\w\- ]", "", it.lower()).replace(" ", "-") for it in headings}
    return of_headings | set(re.findall(r'<a id="([^"]+)">', text))


def exists(topic: str) -> bool:
    """Say whether `PAGE` or `PAGE#SECTION` is in today's manual, without the help of a redirect."""
    name, _, anchor = topic.partition("#")
    page = ROOT / ("CHANGELOG.md" if name == "changelog" else f"docs/{name}.md")
    return page.is_file() and anchor in {"", *anchors(page)}
