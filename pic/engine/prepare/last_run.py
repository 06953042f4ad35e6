"""Compares a run with the last deployment, by the outputs which that deployment has exported.

In a large stack, `pic up` gives the engine only the changed hosts, which is a *targeted* pass.
After `pic:fullHours` of such passes, a *full* pass gives it all hosts again, as a check.
"""

from collections.abc import Mapping
from datetime import timedelta

from pic.core.json_values import Raw, as_int, as_list, as_map, as_str
from pic.model.register import (
    RegisterStatus,
    format_time,
    parse_time,
)
from pic.model.resources import make_record_id
from pic.planning.ownership.owner_kinds import OwnerKind
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.settings.parse import Settings

# This output has the version number of each ConfigMap of the register.
SERIALS = "register"
# This output says since when all passes have been targeted. A full pass clears it.
SINCE = "targetedSince"
_DOUBTFUL = frozenset({OwnerKind.STRANGER, OwnerKind.FOREIGN})


def is_unchanged(context: RunContext, outputs: Raw) -> bool:
    """Say whether a run would declare what the last one did, with the same settings and version."""
    if context.changes.needs_run:
        return False
    deployment = {
        "digest": outputs.get("digest"),
        "deployed": outputs.get("deployed"),
        # Only the stack outputs say which warnings were reported.
        "told": sorted(parse_reported_warnings(outputs)),
    }
    wanted = fingerprint.build_outputs(context)
    if context.lacks_hosts:
        # Pangolin has not answered, so the plan has no hosts, and its digest cannot be compared.
        has_same_holds = outputs.get(fingerprint.HELD) == fingerprint.list_held(context)
        return has_same_holds and deployment["deployed"] == wanted["deployed"]
    is_repaired = outputs.get(fingerprint.DEEP_READ) == fingerprint.get_deep_read_time(context.plan)
    return is_repaired and deployment == wanted


def is_register_incomplete(context: RunContext, outputs: Raw) -> bool:
    """Say whether the register is unread or stale, or lacks a host or record that may be ours."""
    snapshot = context.snapshot
    memory = context.memory
    stored = memory.stored
    written = parse_serials(outputs)
    if stored.status in (RegisterStatus.ABSENT, RegisterStatus.FORBIDDEN) or stored.unreadable:
        return True
    if any(
        digit not in stored.buckets or stored.buckets[digit].serial < serial
        for digit, serial in written.items()
    ):
        return True
    if any(stored.is_from_elsewhere(digit, snapshot.cluster_id) for digit in stored.buckets):
        return True
    entries = stored.records
    for record in snapshot.records or ():
        entry = entries.get(make_record_id(record)) if record.ours else None
        if (record.ours and record.doubt) or (entry and entry.gone):
            return True
    unknown = (
        live for live in snapshot.live if live.has_fields_of_pic and live.key not in memory.hosts
    )
    return any(memory.classify_owner(live) in _DOUBTFUL for live in unknown)


def parse_serials(outputs: Raw) -> Mapping[str, int]:
    """Return the serial of each bucket that the last deployment wrote, by its digit."""
    written = as_map(outputs.get(SERIALS) or {}, SERIALS)
    return {digit: as_int(written[digit]) or 0 for digit in written}


def compute_full_pass_time(since: object, settings: Settings) -> str:
    """Return when a full pass is due; empty for never. `since` is the output `SINCE`."""
    hours = timedelta(hours=min(settings.full_hours, 24 * 365))
    return format_time(parse_time(as_str(since)) + hours) if since else ""


def is_full_pass_due(context: RunContext, outputs: Raw) -> bool:
    """Say whether all passes of the last `pic:fullHours` have been targeted."""
    due = compute_full_pass_time(outputs.get(SINCE), context.settings)
    return bool(due) and parse_time(due) <= parse_time(context.snapshot.now)


def parse_reported_warnings(outputs: Raw) -> tuple[str, ...]:
    """Return the digests of the warnings that the last deployment has posted as Events."""
    return tuple(map(as_str, as_list(outputs.get("told") or [], "told")))
