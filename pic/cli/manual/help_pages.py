"""Lists the pages of the installed manual, and turns their Markdown into text for a terminal."""

import posixpath
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from pic.cli import shipped
from pic.cli.manual import help_tables
from pic.core import wording

# A test compares this with the navigation in mkdocs.yml, which is not installed with pic.
NAVIGATION: Mapping[str, Sequence[str]] = {
    "Start": ("tutorial", "install", "pangolin-api", "concepts"),
    "Run": (
        "pulumi-up",
        "run-on-a-schedule",
        "review-a-pull-request",
        "run-as-a-team",
        "install-with-helm",
    ),
    "Expose": (
        "access",
        "routing",
        "migrating",
        "keep-your-ingress-controller",
        "gateway-api",
        "pihole",
    ),
    "Operate": (
        "held-changes",
        "troubleshooting",
        "monitoring",
        "shared-clusters",
        "state",
        "upgrading",
    ),
    "Reference": (
        "annotations",
        "access-reference",
        "approvals",
        "settings",
        "commands",
        "notices",
        "permissions",
        "operator",
        "safety",
        "limits",
        "changelog",
    ),
}
_CHANGELOG = "CHANGELOG.md"
_MARKUP = re.compile(r'<a id="[^"]*"></a>|^<!--.*-->\n', re.MULTILINE)
_LINK = re.compile(r"!?\[([^]]+)\]\(([\w./-]*)(#[^)]*)?\)")


def find_pages() -> dict[str, Path]:
    """Return the file of each page, by its topic."""
    paths = (*shipped.ROOT.glob("docs/*.md"), *shipped.ROOT.glob(_CHANGELOG))
    return {path.stem.lower(): path for path in paths}


def format_page_list() -> str:
    """Return the pages of the navigation with their titles, and then the names of the others."""
    pages = find_pages()
    groups = []
    for group, names in NAVIGATION.items():
        rows = [f"  {name:<30} {_read_title(pages[name])}" for name in names if name in pages]
        groups.append("\n".join([group, *rows]))
    others = ", ".join(sorted(set(pages).difference(*NAVIGATION.values())))
    groups.append(help_tables.wrap_paragraph(f"For rare cases and for contributors: {others}"))
    return "\n\n".join(groups)


def find_section_of_row(topic: str, key: str) -> str:
    """Return `PAGE#SECTION` for the first table of a page that has a row for this key."""
    section = topic
    for line in find_pages()[topic].read_text(encoding="utf-8").splitlines():
        if line.startswith("##"):
            section = f"{topic}#{_find_anchors(line)[-1]}"
        elif line.startswith(f"| `{key}` |"):
            return section
    return topic


def has_anchor(page: Path, anchor: str) -> bool:
    """Say whether a heading or a marked place of the page has this anchor."""
    return any(
        anchor in _find_anchors(line) for line in page.read_text(encoding="utf-8").splitlines()
    )


def render_section(page: Path, anchor: str = "") -> str:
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
    if path == _CHANGELOG:
        return "changelog"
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
