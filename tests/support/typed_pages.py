"""Reads what the README, the tutorial and the guides ask a reader to save and to type."""

import re
from dataclasses import dataclass

from dev.harness.workspace import ROOT

GUIDES = ("access", "routing", "migrating")


@dataclass(frozen=True)
class File:
    """A block of YAML whose first line is a comment with the name of its file."""

    name: str
    text: str


@dataclass(frozen=True)
class Command:
    """A command of a `console` block, and the lines of its output that the page shows."""

    text: str
    shown: tuple[str, ...] = ()


def steps(name: str) -> list[File | Command]:
    """Return the steps of a page in their order. Other blocks are only illustrations."""
    page = (ROOT / "docs" / f"{name}.md").read_text(encoding="utf-8")
    found: list[File | Command] = []
    for kind, text in re.findall(r"^```(yaml|console)\n(.*?)^```", page, re.DOTALL | re.MULTILINE):
        if named := re.match(r"# (\S+\.yaml)\n", text):
            found.append(File(named[1], text))
        elif kind == "console":
            for command, *shown in map(str.splitlines, f"\n{text}".split("\n$ ")[1:]):
                found.append(Command(command, tuple(filter(None, shown))))
    return found


def read_readme_blocks():
    """Return the commands of each block in the README's section *Use it*."""
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    section = readme.partition("\n## Use it\n")[2].partition("\n## ")[0]
    blocks = re.findall(r"^```sh\n(.*?)^```", section, re.DOTALL | re.MULTILINE)
    return [[Command(line) for line in block.splitlines()] for block in blocks]


def comparable(text: str) -> str:
    """Return a text without its digest and the widths of its columns, which vary."""
    return " ".join(re.sub(r"\b[0-9a-f]{16}\b", "DIGEST", text).split())
