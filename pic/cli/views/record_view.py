"""Shows the DNS records of `pic status` as text or JSON."""

from collections import Counter
from collections.abc import Iterable, Sequence

from pic.cluster.status import format_one_line
from pic.model.problems import ReadyState
from pic.model.serialise import Json
from pic.report.layout.message_table import MessageRow, render_rows
from pic.run.status_checks.records import UNKNOWN, RecordRow


def format_records(rows: Sequence[RecordRow], width: int) -> str:
    """Return the records as a table; empty without records."""
    if not rows:
        return ""
    lines = [MessageRow(_format_cells(row), [format_one_line(row.message)]) for row in rows]
    return f"DNS records in Pi-hole:\n{render_rows(lines, width)}"


def _format_cells(row: RecordRow) -> dict[str, str]:
    return {
        "STATE": row.state,
        "HOST": format_one_line(row.host),
        "TYPE": row.family,
        "OBSERVED": "?" if row.state == UNKNOWN else ", ".join(row.observed) or "-",
        "PLANNED": row.planned or "-",
        "NAMESPACE": ", ".join(row.namespaces) or "-",
    }


def format_counts(rows: Sequence[RecordRow]) -> str:
    """Return the counts as one line."""
    counts = Counter(row.state for row in rows)
    if counts[UNKNOWN]:
        return f"{counts[UNKNOWN]} of {len(rows)} DNS records not read"
    return (
        f"{counts[ReadyState.READY]} of {len(rows)} DNS records ready,"
        f" {counts[ReadyState.PENDING]} pending, {counts[ReadyState.ERROR]} in error"
    )


def as_json(rows: Sequence[RecordRow], dns_only: Iterable[str]) -> list[Json]:
    """Return the records as JSON. `observed` is null if Pi-hole was not read."""
    unexposed = set(dns_only)
    return [
        {
            "host": row.host,
            "type": row.family,
            "namespaces": row.namespaces,
            "state": row.state,
            "observed": None if row.state == UNKNOWN else row.observed,
            "planned": row.planned or None,
            "dnsOnly": row.host in unexposed,
            "message": row.message,
        }
        for row in rows
    ]
