"""Prints the history of hosts as text, JSON or CSV."""

import csv
import io
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from pic.core.text import format_count, make_visible, render_table
from pic.model import field_paths
from pic.model.access_control.policy import AccessLevel
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.register import GoneBy
from pic.model.resources import FieldChange
from pic.model.serialise import Json
from pic.planning.explain.past import ADOPTED, FOUND, Deployment, Happening, HostHistory, What
from pic.report.plans import ingress_words, text

VERSION = 1
ABSENT = "-"
COMMIT_LENGTH = 12
COLUMNS = (
    *("time", "host", "record", "what", "place", "access", "fields", "actor", "commit"),
    *("pipeline", "acknowledged", "result", "remark", "inferred"),
)
_ONLY_OF_PIC = (
    '"public" means that pic set no protection. This history lacks what was set in Pangolin\'s'
    " dashboard, such as a password."
)
# A spreadsheet takes a cell that begins with one of these for a formula.
_FORMULA = ("=", "+", "-", "@", "\t", "\r")


def render(past: HostHistory, width: int = 0, kind: HostKind = OF_OPERATOR) -> str:
    """Return the past as a table, the latest line first, and how far back it goes."""
    has_public = any(happening.access == AccessLevel.PUBLIC for happening in past.happenings)
    caveat = _ONLY_OF_PIC if has_public else ""
    parts = [
        render_table(list(build_rows(past.happenings, kind)), width),
        *past.remarks,
        caveat,
        describe_horizon(past),
    ]
    return "\n\n".join(make_lines_visible(part) for part in parts if part)


def without_object(happening: Happening) -> Happening:
    """Return a happening of the Integration API, where a host has a namespace but no object."""
    place = " → ".join(f"namespace {namespace}" for namespace in happening.namespaces if namespace)
    return replace(happening, place=place or happening.place)


def make_lines_visible(block: str) -> str:
    """Return a text of several lines without other control characters."""
    return "\n".join(map(make_visible, block.split("\n")))


def describe_horizon(past: HostHistory) -> str:
    """Say how far back the past goes."""
    if not past.deployments and past.older:
        return (
            f"The state backend has {past.older} deployments, but pic has read none of them. This"
            " history comes from the register alone."
        )
    if not past.deployments:
        return "pic found no deployment. This history comes from the register alone."
    made = past.deployments - past.failed
    runs = format_count(made, "deployment")
    if past.failed:
        runs += f" and {format_count(past.failed, 'failed run')}"
    since = f" since {past.since}" if past.since else ""
    older = f"{past.older} more, which pic has not read" if past.older else "no older ones"
    return (
        f"This history covers {runs}{since}. The state backend has {older}. Earlier entries come"
        " from the register."
    )


def build_rows(
    happenings: Sequence[Happening], kind: HostKind = OF_OPERATOR
) -> Iterator[dict[str, str]]:
    """Yield a line for each happening, and one for each run that was given a digest.

    Nothing records which host a digest approved, so the line of a host never shows one.
    """
    for made, did in groupby(happenings, key=lambda happening: happening.deployment):
        yield from (build_row(happening, kind) for happening in did)
        if made and made.acknowledged:
            yield {
                "TIME": made.time or "earlier",
                "HOST": ABSENT,
                "WHAT": "digest given",
                "BY": _describe_run(made) or ABSENT,
                "DETAILS": f"the run had --acknowledge {made.acknowledged}",
            }


def build_row(happening: Happening, kind: HostKind = OF_OPERATOR) -> dict[str, str]:
    """Return the cells of one line, by the titles of their columns."""
    what = f"{happening.what} ({happening.access})" if happening.access else happening.what.value
    if happening.has_left:
        what = "no longer managed"
    elif happening.remark == ADOPTED:
        what = f"adopted ({happening.access})"
    return {
        "TIME": happening.time or "earlier",
        "HOST": f"{happening.host} (DNS)" if happening.is_record else happening.host,
        "WHAT": what,
        "BY": _describe_actor(happening) or ABSENT,
        "DETAILS": "; ".join(_list_details(happening, kind)) or ABSENT,
    }


def _describe_actor(happening: Happening) -> str:
    run = _describe_run(happening.deployment) if happening.deployment else ""
    if happening.has_left or happening.remark == FOUND:
        return f"noticed by {run}" if run else ""
    if happening.gone_by is GoneBy.KUBERNETES:
        return f"Kubernetes; noticed by {run}" if run else "Kubernetes"
    # This remark doubts the actor. The others are details.
    return "; ".join(filter(None, (run, happening.remark if happening.is_after_gap else "")))


def _describe_run(made: Deployment) -> str:
    commit = f"commit {made.commit[:COMMIT_LENGTH]}" if made.commit else ""
    failed = f"the run {made.result}" if made.has_failed else ""
    actor = f"perhaps {made.actor} (the last committer)" if made.inferred else made.actor
    return ", ".join(filter(None, (actor, commit, made.pipeline, failed)))


def _list_details(happening: Happening, kind: HostKind) -> list[str]:
    fields = _describe_changes(happening, kind)
    if fields[text.MAX_FIELDS :]:
        fields[text.MAX_FIELDS :] = [f"and {len(fields) - text.MAX_FIELDS} more"]
    if happening.what is What.CHANGED and happening.shown == ():
        fields.append("same access and backends")
    remark = "" if happening.is_after_gap else happening.remark
    return list(filter(None, (happening.place, *fields, remark)))


def _describe_changes(happening: Happening, kind: HostKind) -> list[str]:
    """Return each change of a happening in the words of `pic diff`."""
    changes = happening.fields if happening.shown is None else happening.shown
    paths: list[str] = []
    if happening.sides:
        old, new = happening.sides
        paths += ingress_words.describe_path_changes(new, old.spec.targets, changes)
    if paths:
        changes = tuple(change for change in changes if not field_paths.is_backend(change.path))
    named = [
        ingress_words.format_named_change(_join_name_lists(change), kind) for change in changes
    ]
    return [*named, *paths]


def _join_name_lists(change: FieldChange) -> FieldChange:
    """Return a change whose lists of names are separated by commas, and not written as JSON."""
    old, new = (
        ", ".join(value)
        if value and isinstance(value, list) and all(isinstance(name, str) for name in value)
        else value
        for value in (change.old, change.new)
    )
    return FieldChange(change.path, old, new)


def as_json(past: HostHistory) -> Json:
    """Return the past as JSON; `version` changes when readers have to change."""
    return {
        "version": VERSION,
        "deployments": past.deployments - past.failed,
        **({"failed": past.failed} if past.failed else {}),
        "since": past.since or None,
        "remarks": list(past.remarks),
        "history": list(map(_serialise_happening, past.happenings)),
    }


def _serialise_happening(happening: Happening) -> Json:
    return {
        "time": happening.time or None,
        "host": happening.host,
        "record": happening.is_record,
        "what": happening.what.value,
        "place": happening.place or None,
        "access": happening.access or None,
        "fields": [
            {"path": change.path, "old": change.old, "new": change.new}
            for change in happening.fields
        ],
        "deployment": _serialise_deployment(happening.deployment) if happening.deployment else None,
        "remark": happening.remark or None,
    }


def _serialise_deployment(made: Deployment) -> Json:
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


def as_csv(past: HostHistory) -> str:
    """Return the past as CSV in which no cell is a formula."""
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(COLUMNS)
    writer.writerows(map(_list_csv_cells, past.happenings))
    return out.getvalue()


def _list_csv_cells(happening: Happening) -> Sequence[str]:
    made = happening.deployment or Deployment(0)
    cells = (
        *(happening.time, happening.host, "true" if happening.is_record else "false"),
        *(happening.what.value, happening.place, happening.access),
        "; ".join(map(ingress_words.format_field_change, happening.fields)),
        *(made.actor, made.commit, made.pipeline, made.acknowledged, made.result),
        happening.remark,
        "true" if made.inferred else "false",
    )
    return [_escape_formula(cell) for cell in cells]


def _escape_formula(cell: str) -> str:
    shown = make_visible(cell)
    return f"'{shown}" if shown.startswith(_FORMULA) else shown
