"""Reads a page back: what is in it must be text, and never markup."""

import json
import re
from html.parser import HTMLParser

from pic.report import page

Attributes = list[tuple[str, str | None]]


class Outline(HTMLParser):
    """Collects the tags of a page, with their attributes, and its texts."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags: list[tuple[str, Attributes]] = []
        self.text: list[str] = []
        self.scripts: list[str] = []
        self._last = ""
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: Attributes) -> None:
        self.tags.append((tag, attrs))
        self._last = tag

    def handle_data(self, data: str) -> None:
        is_script = self._last in ("script", "style") and data.strip()
        (self.scripts if is_script else self.text).append(data)

    def handle_endtag(self, tag: str) -> None:
        del tag
        self._last = ""

    @property
    def names(self) -> list[str]:
        """The names of the tags, in their order."""
        return [name for name, _ in self.tags]

    @property
    def policy(self) -> str:
        """The content security policy."""
        (policy,) = (
            dict(attributes)["content"]
            for name, attributes in self.tags
            if name == "meta" and ("http-equiv", "Content-Security-Policy") in attributes
        )
        return policy or ""

    @property
    def stories(self) -> list[list[list[str]]]:
        """The explanations of the hosts."""
        texts = (text for text in self.scripts if text.startswith("["))
        stories: list[list[list[str]]] = json.loads(next(texts))
        return stories


def without_assets(text: str) -> str:
    """Return a page without its style and script, so that a test can compare the rest of it."""
    for name in ("page.css", "page.js"):
        text = text.replace(page.read_asset(name), name)
    return re.sub(r"'sha256-[^']+'", "'sha256-…'", text.replace("&#39;", "'"))
