"""Records the places of the manual that a release names, in tests/docs/released_topics.txt.

    .venv/bin/python -m tests.support.released_topics COMMIT

It reads the source in git, so it also finds the messages that no test provokes.
"""

import ast
import io
import re
import subprocess
import sys
import tarfile
from collections.abc import Iterator

from dev.harness.workspace import ROOT

RECORD = ROOT / "tests" / "docs" / "released_topics.txt"

_NOT_SHIPPED = ("tests", "dev", "bench", ".github", ".ci", "Makefile", "mkdocs.yml")
_POINTERS = (
    r"docs/([a-z-]+)\.md(#[\w-]+)?",
    r"[Ss]ee ([a-z-]+)\.md(#[\w-]+)?",
    r"(?:\bpic\}? help |command\('help'\)\} |\{help_command\} |\{see\} |command\('help', ')"
    r"([a-z][\w/-]+|[A-Z][a-z]\w+)(#[\w-]+)?",
    r"(?<![\w/.-])([a-z-]+)(?:\.md)?(#[a-z0-9][\w-]+)",
    r"\{DOCS\}/([a-z-]+)\.md(#[\w-]+)?",
)
# The chart's notes name a section by its heading, and may choose the page in a template.
_HEADING = r'"([^"]+)" in `pic help ([^`]+)`'
# These come from prose, such as "pic help lists the pages".
_NO_TOPICS = {"for", "lists", "page#anchor"}
# `pic help` also explains settings and annotations, which a release's interface.json has.
_KEYS = {"autoApprove", "sso-roles"}


def read_record() -> list[str]:
    return RECORD.read_text(encoding="utf-8").split()


def read_commit(commit: str) -> dict[str, str]:
    """Return the text of each file that reaches users, by its path."""
    command = ["git", "archive", commit, "--", ".", *(f":!{name}" for name in _NOT_SHIPPED)]
    packed = subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        return {
            member.name: file.read().decode(errors="replace")
            for member in archive
            if member.isfile() and (file := archive.extractfile(member))
        }


def list_strings(source: str) -> Iterator[str]:
    """Yield the strings of a module. Python's parser joins those that span several lines."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
        elif isinstance(node, ast.JoinedStr):
            yield "".join(
                str(part.value) if isinstance(part, ast.Constant) else ast.unparse(part)
                for part in node.values
            )


def find_pointers(text: str) -> Iterator[str]:
    text = " ".join(text.split())
    for pattern in _POINTERS:
        for page, anchor in re.findall(pattern, text):
            yield page + anchor
    for heading, pages in re.findall(_HEADING, text):
        for page in re.sub(r"\{\{.*?\}\}", " ", pages).split():
            yield f"{page}#" + heading.lower().replace("'", "").replace(" ", "-")


def find_topics(files: dict[str, str]) -> set[str]:
    """Return the pages of the manual, and the places that the other files point at."""
    topics = {match[1] for path in files if (match := re.fullmatch(r"docs/([^/]+)\.md", path))}
    for path, text in files.items():
        # A page links to the pages of its own version, unless it is published apart from them.
        if path.endswith(".md") and not path.startswith(("deploy/chart/", "package/")):
            continue
        if path.endswith((".png", "/help_topics.py")) or not re.search(r"help|\.md|\w#", text):
            continue
        for part in list_strings(text) if path.endswith(".py") else [text]:
            topics.update(find_pointers(part))
    codes = re.findall(r'^    (\d+): "', files.get("pic/core/errors.py", ""), re.MULTILINE)
    unfinished = {topic for topic in topics if topic.endswith("#exit-code-")}
    topics.update(topic + code for topic in unfinished for code in codes)
    return topics - unfinished - _NO_TOPICS - _KEYS


def main(commits: list[str]) -> None:
    topics = set(read_record())
    for commit in commits:
        topics |= find_topics(read_commit(commit))
    RECORD.write_text("".join(f"{topic}\n" for topic in sorted(topics)), encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
