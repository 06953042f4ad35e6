"""Reads the reports and comments of earlier releases, which open pull requests still have."""

from pic.model.notices import Held, Verdict
from pic.report.layout import markup
from pic.report.plans import change_rows, markdown

_HEADER = markup.header(("Host", "Verdict", "Now", "If approved", "Why", "Digest"))


def upgraded(report: str) -> str:
    """Return a report whose table of held changes has today's columns. It is still untrusted."""
    above, header, below = report.partition(_HEADER)
    if not header:
        return report
    table, gap, rest = below.partition("\n\n")
    rows = "\n".join(map(_row, table.split("\n")))
    return f"{above}{markdown.HEADER}{rows}{gap}{rest}"


def _row(line: str) -> str:
    match [cell.strip() for cell in line.split("|")]:
        case ["", host, verdict, old, new, why, digest, ""] if verdict in list(Verdict):
            host, old, new, digest = map(_value, (host, old, new, digest))
            held = Held(host, Verdict(verdict), "", old, new, "", digest)
            return markup.row([*markdown.facts(change_rows.of_held(held)), why])
        case _:
            return line


def _value(cell: str) -> str:
    return "" if cell == markup.ABSENT else cell.strip("`")


def shows(head: str, commit: str, held: Held) -> bool:
    """Say whether the head of a comment, after its marker, shows this change for this commit."""
    new = f"`{held.new}`" if held.new else markup.ABSENT
    row = f"| `{held.host}` | {held.verdict} | `{held.old}` | {new} | `{held.digest}` |"
    return head.startswith(f"Planned for commit {commit}.\n") and row in head.split("\n")
