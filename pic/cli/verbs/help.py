"""Implements `pic help`: shows the documentation that is installed with pic."""

import argparse
import posixpath
import pydoc
import re
from collections.abc import Mapping
from difflib import get_close_matches
from pathlib import Path

from pic.cli import common, help_tables, shipped
from pic.cli.verbs import SUMMARIES
from pic.core import wording
from pic.core.errors import SettingsError
from pic.core.origin import REPOSITORY

_MARKUP = re.compile(r'<a id="[^"]*"></a>|^<!--.*-->\n', re.MULTILINE)
_LINK = re.compile(r"!?\[([^]]+)\]\(([\w./-]*)(#[^)]*)?\)")
# Earlier releases print these topics, and runbooks quote them.
_ALIASES: Mapping[str, str] = {
    "admission": "safety#admission",
    "adoption": "migrating#from-the-go-controller",
    "argo-cd-and-flux": "deploying#argo-cd-and-flux",
    "backends": "state",
    "helm": "deploying#helm",
    "ingress-to-gateway-api": "gateway-api#from-ingress-to-gateway-api",
    "large-stacks": "performance#large-stacks",
    "logs": "monitoring#logs",
    "lost-state": "state#a-lost-state",
    "migration-to-pangolin-api": "migrating#from-the-operator-to-the-integration-api",
    "moving-a-stack": "state#moving-a-stack",
    "operating": "commands",
    "operating#held-changes": "safety#held-changes",
    "operating#refusals": "safety#refusals",
    "page": "commands#the-exposure-page",
    "pipeline-secrets": "pipelines#secrets",
    "promises": "safety",
    "releasing": "compatibility",
    "route-kept-out": "gateway-api#which-rule-kept-my-route-out",
    "runners": "pipelines#runners",
}


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.current().program
    verb = common.add_plain(
        verbs,
        "help",
        "Show a page of the manual in your pager. The manual is installed with pic, so it"
        " describes this version. Without a topic, list the pages.",
        f"  {pic} help annotations\n  {pic} help safety#held-changes\n  {pic} help",
    )
    verb.add_argument(
        "topic", nargs="?", metavar="TOPIC", help="a page, or PAGE#SECTION to begin at a section"
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Show the page, or the list of pages."""
    known = pages()
    if options.topic is None:
        lines = [f"{name:<31} {_title(known[name])}" for name in sorted(known)]
        print(*lines, sep="\n")
        if REPOSITORY:
            print(f"\nThe newest pages are at {REPOSITORY}/blob/main/docs")
        return 0
    topic, anchor = _place(options.topic)
    if topic not in known:
        raise SettingsError([f"there is no page {topic}. {_advice(topic, known)}"])
    pydoc.pager(_text(known[topic], anchor))
    return 0


def pages() -> dict[str, Path]:
    """Return the file of each page, by its topic."""
    return {path.stem: path for path in shipped.ROOT.glob("docs/*.md")}


def _place(asked: str) -> tuple[str, str]:
    """Return the page and the anchor that `PAGE#PLACE` means today."""
    topic, _, anchor = _ALIASES.get(asked, asked).partition("#")
    topic, _, section = _ALIASES.get(topic, topic).partition("#")
    return topic, anchor or section


def _text(page: Path, anchor: str = "") -> str:
    """Return a page from the line of an anchor on; all of it if it has no such anchor."""
    lines = page.read_text(encoding="utf-8").splitlines(keepends=True)
    start = next((number for number, line in enumerate(lines) if anchor in _anchors(line)), 0)

    def plain(text: str) -> str:
        return _LINK.sub(lambda link: _reference(page, link), _MARKUP.sub("", text))

    # The cells of a table need their final width first. In prose, a link may span two lines.
    shown = list(help_tables.laid_out([plain(it) if it.startswith("|") else it for it in lines]))
    return plain("".join(shown[start:]))


def _topic(path: str) -> str:
    """Return the topic of a file of pic's repository; empty if it is no page."""
    match = re.fullmatch(r"docs/([^/]+)\.md", path)
    return match[1] if match else ""


def _reference(page: Path, link: re.Match[str]) -> str:
    folder = page.parent.relative_to(shipped.ROOT).as_posix()
    path = posixpath.normpath(f"{folder}/{link[2] or page.name}")
    topic = _topic(path)
    place = (
        f"{wording.command('help')} {topic}{link[3] or ''}"
        if topic
        else f"{path} in pic's repository"
    )
    return f"{link[1]} ({place})"


def _anchors(line: str) -> list[str]:
    headings = re.findall(r"^#+ (.+)", line.lower())
    own = re.findall(r'<a id="([^"]+)">', line)
    return [*own, *(re.sub(r"[^\w\- ]", "", it).replace(" ", "-") for it in headings)]


def _title(page: Path) -> str:
    return _MARKUP.sub("", page.read_text(encoding="utf-8")).partition("# ")[2].partition("\n")[0]


def _advice(topic: str, known: Mapping[str, Path]) -> str:
    if topic in SUMMARIES:
        return f"Run {wording.command(topic)} --help"
    near = get_close_matches(topic, known, n=1)
    return (
        f"Did you mean {near[0]}?"
        if near
        else f"Run {wording.command('help')} for a list of the pages"
    )
