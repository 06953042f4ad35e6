"""Keeps what the watcher has last read from its targets."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from pic.model.published import Published
from pic.model.read_failures import PANGOLIN_API, UnresponsiveTarget
from pic.model.resources import LiveRecord
from pic.snapshot.assemble import RawSnapshot


@dataclass(frozen=True, slots=True)
class TargetReading:
    """The contents of the targets, or why they could not be read, as in a `RawSnapshot`."""

    records: tuple[LiveRecord, ...] | None = None
    unread: Mapping[str, UnresponsiveTarget] = frozendict()
    shadows: Mapping[str, str] = frozendict()
    published: Published | None = None
    # Two lists are equal without them, and only they show a password that someone has changed.
    credential_ids: tuple[Mapping[str, int], ...] = ()

    @classmethod
    def of(cls, raw: RawSnapshot) -> TargetReading:
        """Return the part of a raw snapshot that comes from the targets."""
        ids = tuple(row.credential_ids for row in raw.published.resources) if raw.published else ()
        return cls(raw.records, raw.unread, raw.shadows, raw.published, ids)

    def complete_snapshot(self, raw: RawSnapshot) -> RawSnapshot:
        """Return a raw snapshot of the cluster together with the contents of the targets."""
        return replace(
            raw,
            records=self.records,
            unread=self.unread,
            shadows=self.shadows,
            published=self.published,
        )

    def without_lists(self) -> TargetReading:
        """Return the reading as if Pangolin had not been asked."""
        unread = {name: why for name, why in self.unread.items() if name != PANGOLIN_API}
        return TargetReading(self.records, unread, self.shadows)
