"""Implements `pic help`: shows the documentation that is installed with pic."""

import argparse
import pydoc
import re
from collections.abc import Mapping
from difflib import get_close_matches
from pathlib import Path

from pic.cli import common, shipped
from pic.cli.verbs import SUMMARIES
from pic.core.errors import SettingsError
from pic.core.pages import DOCS

_MARKUP = re.compile(r'<a id="[^"]*"></a>|^<!--.*-->\n', re.MULTILINE)
_LINK = re.compile(r"\[([^]]+)\]\(([\w-]+)\.md[^)]*\)")


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add_plain(
        verbs,
        "help",
        "Show a page of the documentation of this version of pic, in your pager. Without a topic,"
        " list the topics.",
        "  pic help annotations\n  pic help",
    )
    verb.add_argument("topic", nargs="?", metavar="TOPIC", help="the name of a page")
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Show the page, or the list of pages."""
    pages = {path.stem: path for path in shipped.ROOT.glob("docs/*.md")}
    pages |= dict(zip(["pipeline-secrets"], shipped.ROOT.glob("deploy/ci/README.md"), strict=False))
    if options.topic is None:
        lines = [f"{name:<31} {_title(pages[name])}" for name in sorted(pages)]
        print(*lines, f"\nThe newest pages are at {DOCS}", sep="\n")
    elif options.topic in pages:
        pydoc.pager(_text(pages[options.topic]))
    else:
        raise SettingsError([f"there is no page {options.topic}: {_advice(options.topic, pages)}"])
    return 0


def _text(page: Path) -> str:
    return _LINK.sub(r"\1 (pic help \2)", _MARKUP.sub("", page.read_text(encoding="utf-8")))


def _title(page: Path) -> str:
    return _text(page).partition("# ")[2].partition("\n")[0]


def _advice(topic: str, pages: Mapping[str, Path]) -> str:
    if topic in SUMMARIES:
        return f"run pic {topic} --help"
    near = get_close_matches(topic, pages, n=1)
    return f"did you mean {near[0]}?" if near else "pic help lists the pages"
