"""Says what a forge would make of a comment, beyond text, code and layout.

Both forges render Markdown first. Then they look for references in each text of the HTML that is
not within `pre`, `code` or `a`.
"""

import re
from html.parser import HTMLParser

from markdown_it import MarkdownIt

LAYOUT = {
    *("p", "h1", "h2", "h3", "h4", "hr", "br", "em", "strong", "blockquote", "ul", "ol", "li"),
    *("table", "thead", "tbody", "tr", "th", "td", "pre", "code", "span", "details", "summary"),
}
# Users, issues, merge requests, labels, milestones, snippets, epics, tickets, commits, addresses,
# emojis, and GitLab's wiki links, includes and math.
REFERENCE = re.compile(
    r"[@#!~%$&][\w\"]|[A-Z]-\d|\b[0-9a-f]{7,40}\b|://|www\.|:[\w+-]+:|\[\[|::include|\$$"
)


class _Reader(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.code = 0
        self.effects: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.code += tag == "code"
        if tag not in LAYOUT or {name for name, _ in attrs} - {"class", "start", "style"}:
            self.effects.append(f"<{tag}>")

    def handle_endtag(self, tag: str) -> None:
        self.code -= tag == "code"

    def handle_comment(self, data: str) -> None:
        self.effects.append(f"<!--{data}-->")

    def handle_data(self, data: str) -> None:
        if self.code <= 0:
            self.effects += REFERENCE.findall(data)


def effects(text: str) -> list[str]:
    reader = _Reader()
    reader.feed(MarkdownIt("commonmark").enable("table").render(text))
    reader.close()
    return reader.effects
