"""Writes and reads the head of a comment: the changes that a reviewer can acknowledge. No I/O.

The author of a pull request can forge its report: hide a row, or put a harmless text next to the
digest of a dangerous change. So a trusted job writes the head, above the report and without markup
of the author. A deployment accepts a row only if it computes the same row itself.
"""

import re
from collections.abc import Collection
from itertools import islice

from pic.forge import inert
from pic.model.notices import Held
from pic.settings.stack_file import PROJECT

COMMAND = "/pic acknowledge"
MOST_ROWS = 50
# GitHub accepts 65,536 characters.
LONGEST = 65_000
_END = "<!-- pic:report -->"
_CELL = r"`(?:(?![`|\\<])[ -~]){1,300}`"
_HELD = re.compile(
    rf"(\| {_CELL} \| [a-z]{{1,20}} \| {_CELL} \| (?:{_CELL}|—) \|) [^|]* \|( `[0-9a-f]{{16}}` \|)"
)
_TITLE = "#### Held: needs your approval"
_TABLE = re.compile(r"^#### .*\n\n\|.*\n\| --- \|.*\n((?:\|.*\n)+)", re.MULTILINE)
# The report has one such quotation, whatever its words: the command for its held changes.
_COMMAND_BLOCK = re.compile(r"\n> \[!WARNING\]\n> .*\n>\n> ```sh\n.*\n> ```\n")
_BY_HAND = "\nFor a change that the first table lacks, see `pic help pipelines#approve-by-hand`.\n"


def marker(stack: str) -> str:
    """Return the first line of a report and of its comment."""
    return f"<!-- pic:review:{PROJECT}.{stack} -->\n"


def _opening(stack: str, commit: str) -> str:
    return f"{marker(stack)}Planned for commit {commit}.\n"


def comment(stack: str, commit: str, report: str, instead_of_label: str = "") -> str:
    """Return the comment for a report."""
    matches = filter(None, map(_HELD.fullmatch, report.split("\n")))
    rows = {match[0]: match[1] + match[2] for match in islice(matches, MOST_ROWS)}
    head = _table(list(rows.values()), instead_of_label)
    lines = [_opening(stack, commit), *head, _END]
    room = LONGEST - len("\n".join(lines))
    # A cut within a line could open a piece of code, and its text would be markup.
    for piece in inert.pieces(_with_reasons(report, rows).removeprefix(marker(stack))):
        room -= len(piece.encode()) + 1
        if room < 0:
            lines.append("\n**Trimmed.** The artifact of the job has the whole report.")
            break
        lines.append(piece)
    return "\n".join(lines).strip()


def _with_reasons(report: str, offered: Collection[str]) -> str:
    """Return a report that has only the reasons of its held changes, if the head shows them all.

    The head says how to approve, so the report's own command is left out.
    """
    if not offered:
        return report
    for table in _TABLE.finditer(report):
        rows = table[1].split("\n")[:-1]
        if all(row in offered for row in rows):
            cells = (row.split("|") for row in rows)
            reasons = "".join(f"- {it[1].strip()} — {it[5].strip()}\n" for it in cells)
            before, after = report[: table.start()], _COMMAND_BLOCK.sub("", report[table.end() :])
            return f"{before}#### Why these changes are held\n\n{reasons}{after}"
    return _COMMAND_BLOCK.sub(_BY_HAND, report)


def failure(stack: str, commit: str, run: str) -> str:
    """Return the comment for a review that failed without a report."""
    return (
        f"{marker(stack)}**The review of stack `{stack}` failed** for commit {commit}, so there is"
        f" no report and nothing to approve. [The log of the run]({run}) says why."
    )


def outdated(stack: str, commit: str) -> str:
    """Return what replaces the comment of an earlier commit while this one has no report."""
    return (
        f"{marker(stack)}**Stack `{stack}` has no report** for commit {commit}, so there is nothing"
        " to approve. If no review is running, start one."
    )


def is_about(text: str, stack: str, commit: str) -> bool:
    """Say whether a comment is about this commit. Its first sentence is never the author's."""
    return commit in text.removeprefix(marker(stack)).partition("\n")[0]


def _table(rows: list[str], instead_of_label: str) -> list[str]:
    if not rows:
        return []
    return [
        _TITLE,
        "",
        instead_of_label
        or f"To approve changes in this table, comment `{COMMAND} DIGEST` with one or more digests."
        " You need write access. After a push, do it again.",
        "",
        "| Host | Verdict | Now | If approved | Digest |",
        "| --- | --- | --- | --- | --- |",
        *rows,
        "",
        "---",
    ]


def shows(text: str, stack: str, commit: str, held: Held) -> bool:
    """Say whether the head of a comment shows exactly this change, for this commit."""
    new = f"`{held.new}`" if held.new else "—"
    row = f"| `{held.host}` | {held.verdict} | `{held.old}` | {new} | `{held.digest}` |"
    head, end, _ = text.partition(_END)
    return bool(end) and head.startswith(_opening(stack, commit)) and row in head.split("\n")


def named(text: str) -> set[str]:
    """Return the digests of a comment that begins with the command. A quotation names none."""
    match = re.fullmatch(rf"{COMMAND} ([0-9a-f, ]+)", text.partition("\n")[0].rstrip())
    return set(match[1].replace(",", " ").split()) if match else set()
