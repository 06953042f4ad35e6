"""Implements `pic help`: shows the documentation that is installed with pic."""

import argparse
import posixpath
import pydoc
import re
from collections.abc import Mapping, Sequence
from difflib import get_close_matches
from pathlib import Path

from pic.cli import common, shipped
from pic.cli.manual import help_reasons, help_tables
from pic.cli.manual.help_topics import MOVED
from pic.cli.verbs import SUMMARIES
from pic.core import wording
from pic.core.errors import SettingsError
from pic.core.origin import REPOSITORY
from pic.model.reasons import Reason
from pic.report.advice.pages import find_stop_topic

_MARKUP = re.compile(r'<a id="[^"]*"></a>|^<!--.*-->\n', re.MULTILINE)
_LINK = re.compile(r"!?\[([^]]+)\]\(([\w./-]*)(#[^)]*)?\)")
# In a terminal, this topic only lists the reasons, since the whole page is long.
_NOTICES = "notices"


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_plain_verb(
        verbs,
        "help",
        "Show a page of the manual in your pager, or explain the reason of a notice. The manual is"
        " installed with pic, so it describes this version. Without a topic, list the pages.",
        f"  {pic} help annotations\n  {pic} help state#locks\n  {pic} help HostConflict\n"
        f"  {pic} help",
    )
    verb.add_argument(
        "topic",
        nargs="?",
        metavar="TOPIC",
        help="a page, PAGE#SECTION for one of its sections, or the reason of a notice",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Show the topic, or the list of pages."""
    if options.topic is None:
        _print_page_list()
    else:
        pydoc.pager(_render_topic(options.topic))
    return 0


def list_topics() -> list[str]:
    """Return the topics that a shell offers."""
    return [*sorted(find_pages()), *sorted(reason.value for reason in Reason)]


def find_pages() -> dict[str, Path]:
    """Return the file of each page, by its topic."""
    return {path.stem: path for path in shipped.ROOT.glob("docs/*.md")}


def _print_page_list() -> None:
    for name, page in sorted(find_pages().items()):
        print(f"{name:<31} {_read_title(page)}")
    command = wording.format_command("help")
    print(f"\nIf you are new to pic, begin with {command} tutorial.")
    print(f"{command} REASON explains a notice, and {command} {_NOTICES} lists the reasons.")
    if REPOSITORY:
        print(f"The newest pages are at {REPOSITORY}/blob/main/docs")


def _render_topic(asked: str) -> str:
    """Return the text to show for a topic.

    Raises:
        SettingsError: There is no such topic.
    """
    # Released messages name a page by its file, as in docs/state.md.
    asked = re.sub(r"^docs/|\.md(?=#|$)", "", asked)
    reason = help_reasons.find_reason(asked.removeprefix(f"{_NOTICES}#"))
    if reason:
        return help_reasons.format_reason_page(reason)
    if asked.partition("#")[0] == _NOTICES:
        return help_reasons.format_reason_list()
    return _render_section(*resolve_topic(find_stop_topic(asked) or asked))


def resolve_topic(asked: str) -> tuple[Path, str]:
    """Return the page that `PAGE#SECTION` means today, and its anchor; empty for the whole page.

    Raises:
        SettingsError: There is no such page.
    """
    known = find_pages()
    topic, _, section = MOVED.get(asked, asked).partition("#")
    topic, _, start = MOVED.get(topic, topic).partition("#")
    if topic not in known:
        raise SettingsError([f"there is no page {topic}. {_suggest_topic(topic)}"])
    if not section:
        return known[topic], start
    having = [page for page in known.values() if _has_anchor(page, section)]
    if known[topic] in having:
        return known[topic], section
    if len(having) == 1:
        return having[0], section  # the section has moved to that page
    return known[topic], start


def _has_anchor(page: Path, anchor: str) -> bool:
    return any(
        anchor in _find_anchors(line) for line in page.read_text(encoding="utf-8").splitlines()
    )


def _render_section(page: Path, anchor: str = "") -> str:
    """Return the section of a page that has an anchor; all of it if it has no such anchor."""
    lines = page.read_text(encoding="utf-8").splitlines(keepends=True)
    start = next((number for number, line in enumerate(lines) if anchor in _find_anchors(line)), 0)

    def strip_markup(text: str) -> str:
        return _LINK.sub(lambda link: _format_link(page, link), _MARKUP.sub("", text))

    # The cells of a table need their final width first. In prose, a link may span two lines.
    shown = list(
        help_tables.lay_out_tables(
            [strip_markup(line) if line.startswith("|") else line for line in lines]
        )
    )
    return strip_markup("".join(shown[start : _find_section_end(lines, start)]))


def _find_section_end(lines: Sequence[str], start: int) -> int | None:
    """Return the line of the next heading that is not part of the section; None for no such one."""
    depth = 0
    is_code = False
    for number, line in enumerate(lines):
        if line.startswith("```"):
            is_code = not is_code
        heading = re.match("#+ ", line)
        if is_code or not heading:
            continue
        if number <= start:
            depth = heading.end()
        elif heading.end() <= depth:
            return number
    return None


def _parse_topic_from_path(path: str) -> str:
    """Return the topic of a file of pic's repository; empty if it is no page."""
    match = re.fullmatch(r"docs/([^/]+)\.md", path)
    return match[1] if match else ""


def _format_link(page: Path, link: re.Match[str]) -> str:
    folder = page.parent.relative_to(shipped.ROOT).as_posix()
    path = posixpath.normpath(f"{folder}/{link[2] or page.name}")
    topic = _parse_topic_from_path(path)
    place = (
        f"{wording.format_command('help')} {topic}{link[3] or ''}"
        if topic
        else f"{path} in pic's repository"
    )
    return f"{link[1]} ({place})"


def _find_anchors(line: str) -> list[str]:
    headings = re.findall(r"^#+ (.+)", line.lower())
    own = re.findall(r'<a id="([^"]+)">', line)
    return [*own, *(re.sub(r"[^\w\- ]", "", heading).replace(" ", "-") for heading in headings)]


def _read_title(page: Path) -> str:
    return _MARKUP.sub("", page.read_text(encoding="utf-8")).partition("# ")[2].partition("\n")[0]


def _suggest_topic(topic: str) -> str:
    if topic in SUMMARIES:
        return f"Run {wording.format_command(topic)} --help"
    near = get_close_matches(topic, list_topics(), n=1)
    return (
        f"Did you mean {near[0]}?"
        if near
        else f"Run {wording.format_command('help')} for a list of the pages"
    )
