"""Turns single changes into rows of the JSON of a review."""

from pic.model.plan import LiveRecord, LiveResource, Record, hosts_unread
from pic.model.serialise import Json
from pic.planning.changes import Changes, Update


def removal(live: LiveResource, changes: Changes) -> Json:
    """Return a host that is removed."""
    why = changes.departures.get(live.key)
    return {"host": live.host or None, **place(live.key), **({"why": why} if why else {})}


def removed_record(record: LiveRecord, changes: Changes) -> Json:
    """Return a DNS record that is removed."""
    why = changes.departures.get(record.key)
    return {**dns_record(record), **({"why": why} if why else {})}


def dns_record(record: Record | LiveRecord) -> Json:
    """Return a DNS record."""
    return {"host": record.host, "ip": record.ip}


def update_of(update: Update) -> Json:
    """Return the fields of a host that change."""
    return {
        "host": update.resource.host,
        **place(update.resource.key),
        **({"sourceMoves": update.source_move} if update.source_move else {}),
        "fields": [
            {"path": field.path, "old": field.old, "new": field.new} for field in update.fields
        ],
    }


def place(key: tuple[str, str]) -> Json:
    """Return namespace and name."""
    return dict(zip(("namespace", "name"), key, strict=True))


def unknown_counts(changes: Changes) -> dict[str, int | None]:
    """Return null for each count of hosts that would make an unread target look empty."""
    is_blank = bool(changes.unread) and not (changes.live_count or changes.planned_count)
    names = ("live", "planned", "public", "weakened", "removed", "moved", "created", "updated")
    return dict.fromkeys(names if is_blank or hosts_unread(changes.unread) else ())
