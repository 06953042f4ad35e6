"""Reads what the tutorials and guides ask a reader to save and to type."""

import re
from dataclasses import dataclass

from dev.workspace import ROOT

TUTORIALS = ("tutorial", "tutorial-operator")
GUIDES = (
    "expose-an-application",
    "add-a-login",
    "add-a-password",
    "open-a-port",
    "approve-a-held-change",
    "take-over-a-host",
)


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
    """Return the steps of a page in their order. A block marked `sh` is not among them."""
    page = (ROOT / "docs" / f"{name}.md").read_text(encoding="utf-8")
    found: list[File | Command] = []
    for kind, text in re.findall(r"^```(yaml|console)\n(.*?)^```", page, re.DOTALL | re.MULTILINE):
        if kind == "yaml":
            found.append(File(text.partition("\n")[0].removeprefix("# "), text))
        else:
            for command, *shown in map(str.splitlines, f"\n{text}".split("\n$ ")[1:]):
                found.append(Command(command, tuple(filter(None, shown))))
    return found


def comparable(text: str) -> str:
    """Return a text without its digest and the widths of its columns, which vary."""
    return " ".join(re.sub(r"\b[0-9a-f]{16}\b", "DIGEST", text).split())
