"""Prints what became of hosts over time as text, JSON or CSV."""

import csv
import io
import re
from collections.abc import Sequence
from dataclasses import replace

from pic.core.text import table, visible
from pic.model.register import GoneBy
from pic.model.serialise import Json
from pic.planning.explain.past import REASONS, Deployment, Happening, Past
from pic.report import ingress_words, text

VERSION = 1
ABSENT = "-"
COMMIT_LENGTH = 12
COLUMNS = (
    *("time", "host", "record", "what", "place", "access", "fields", "actor", "commit"),
    *("pipeline", "acknowledged", "result", "remark", "inferred"),
)
# A spreadsheet takes a cell that begins with one of these for a formula.
_FORMULA = ("=", "+", "-", "@", "\t", "\r")


def render(past: Past, width: int = 0) -> str:
    """Return the past as a table, the latest line first, and how far back it goes."""
    rows = table(list(map(row, past.happenings)), width)
    parts = [rows, *past.remarks, horizon(past)]
    return "\n\n".join(visible_lines(part) for part in parts if part)


def without_object(happening: Happening) -> Happening:
    """Return a happening of the Integration API, where a host has a namespace but no object."""
    return replace(happening, place=re.sub(r"([\w-]+)/[\w.-]+", r"namespace \1", happening.place))


def visible_lines(block: str) -> str:
    """Return a text of several lines without other control characters."""
    return "\n".join(map(visible, block.split("\n")))


def horizon(past: Past) -> str:
    """Say how far back the past goes."""
    if not past.deployments and past.older:
        return (
            f"The state backend has {past.older} deployments, but pic has read none of them. This"
            " history comes from the register alone."
        )
    if not past.deployments:
        return "pic found no deployment. This history comes from the register alone."
    made = past.deployments - past.failed
    runs = f"{made} {'deployment' if made == 1 else 'deployments'}"
    if past.failed:
        runs += f" and {past.failed} failed {'run' if past.failed == 1 else 'runs'}"
    since = f" since {past.since}" if past.since else ""
    older = f"{past.older} more, which pic has not read" if past.older else "no older ones"
    return (
        f"This history covers {runs}{since}. The state backend has {older}. Earlier entries come"
        " from the register."
    )


def row(happening: Happening) -> dict[str, str]:
    """Return the cells of one line, by the titles of their columns."""
    what = f"{happening.what} ({happening.access})" if happening.access else happening.what.value
    return {
        "TIME": happening.time or "earlier",
        "HOST": f"{happening.host} (DNS)" if happening.is_record else happening.host,
        "WHAT": what,
        "BY": _by(happening) or ABSENT,
        "DETAILS": "; ".join(_details(happening)) or ABSENT,
    }


def _by(happening: Happening) -> str:
    made = happening.deployment
    if made is None:
        return happening.remark
    commit = f"commit {made.commit[:COMMIT_LENGTH]}" if made.commit else ""
    acknowledged = f"approved {made.acknowledged}" if made.acknowledged else ""
    failed = f"the run {made.result}" if made.has_failed else ""
    actor = f"perhaps {made.actor} (the last committer)" if made.inferred else made.actor
    run = ", ".join(filter(None, (actor, commit, made.pipeline, acknowledged, failed)))
    if happening.remark == REASONS[GoneBy.KUBERNETES]:
        return f"{happening.remark}; noticed by {run or 'a deployment'}"
    return "; ".join(filter(None, (run, happening.remark)))


def _details(happening: Happening) -> list[str]:
    fields = list(map(ingress_words.named, happening.fields[: text.MAX_FIELDS]))
    more = len(happening.fields) - len(fields)
    return [happening.place, *fields, *([f"and {more} more"] if more else [])]


def as_json(past: Past) -> Json:
    """Return the past as JSON; `version` changes when readers have to change."""
    return {
        "version": VERSION,
        "deployments": past.deployments - past.failed,
        **({"failed": past.failed} if past.failed else {}),
        "since": past.since or None,
        "remarks": list(past.remarks),
        "history": list(map(_json, past.happenings)),
    }


def _json(happening: Happening) -> Json:
    return {
        "time": happening.time or None,
        "host": happening.host,
        "record": happening.is_record,
        "what": happening.what.value,
        "place": happening.place or None,
        "access": happening.access or None,
        "fields": [{"path": it.path, "old": it.old, "new": it.new} for it in happening.fields],
        "deployment": _deployment(happening.deployment) if happening.deployment else None,
        "remark": happening.remark or None,
    }


def _deployment(made: Deployment) -> Json:
    return {
        "number": made.number,
        "time": made.time or None,
        "result": made.result or None,
        "actor": made.actor or None,
        "inferred": made.inferred,
        "commit": made.commit or None,
        "pipeline": made.pipeline or None,
        "acknowledged": made.acknowledged or None,
    }


def as_csv(past: Past) -> str:
    """Return the past as CSV in which no cell is a formula."""
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(COLUMNS)
    writer.writerows(map(_cells, past.happenings))
    return out.getvalue()


def _cells(happening: Happening) -> Sequence[str]:
    made = happening.deployment or Deployment(0)
    cells = (
        *(happening.time, happening.host, "true" if happening.is_record else "false"),
        *(happening.what.value, happening.place, happening.access),
        "; ".join(map(text.field, happening.fields)),
        *(made.actor, made.commit, made.pipeline, made.acknowledged, made.result),
        happening.remark,
        "true" if made.inferred else "false",
    )
    return [_harmless(cell) for cell in cells]


def _harmless(cell: str) -> str:
    shown = visible(cell)
    return f"'{shown}" if shown.startswith(_FORMULA) else shown
