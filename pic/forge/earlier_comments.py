"""Reads the reports and comments of earlier releases, which open pull requests still have."""

from pic.model import earlier_digests, stored_holds
from pic.model.notices import Held, Verdict
from pic.report.layout import markup
from pic.report.plans import change_rows, markdown

_HEADER = markup.format_header(earlier_digests.COMMENT_COLUMNS)


def upgrade_report(report: str) -> str:
    """Return a report whose table of held changes has today's columns. It is still untrusted."""
    above, header, below = report.partition(_HEADER)
    if not header:
        return report
    table, gap, rest = below.partition("\n\n")
    rows = "\n".join(map(_upgrade_row, table.split("\n")))
    return f"{above}{markdown.HEADER}{rows}{gap}{rest}"


def _upgrade_row(line: str) -> str:
    match [cell.strip() for cell in line.split("|")]:
        case ["", host, verdict, old, new, why, digest, ""] if verdict in list(Verdict):
            host, old, new, digest = map(_parse_cell, (host, old, new, digest))
            held = Held(host, Verdict(verdict), "", old=old, new=new, reason="", digest=digest)
            held = stored_holds.restore_facts(held)
            return markup.format_row(
                [*markdown.format_fact_cells(change_rows.build_held_row(held)), why]
            )
        case _:
            return line


def _parse_cell(cell: str) -> str:
    return "" if cell == markup.ABSENT else cell.strip("`")


def shows_change(head: str, commit: str, held: Held) -> bool:
    """Say whether the head of a comment, after its marker, shows this change for this commit."""
    opening = earlier_digests.format_comment_opening(commit)
    row = earlier_digests.format_comment_row(
        held.host, held.verdict, held.old, held.new, held.digest
    )
    return head.startswith(opening) and row in head.split("\n")
