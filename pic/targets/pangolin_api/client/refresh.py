"""Reads resources for Pulumi's refresh: in full, or only whether each still exists.

Nothing that guards or confirms a write may read through this module, because its lists are as old
as the refresh.
"""

from contextlib import suppress
from dataclasses import dataclass

from pic.core.errors import PangolinError
from pic.model.published import PublicResource
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import private
from pic.targets.pangolin_api.client.memo import Memo, Refusals
from pic.targets.pangolin_api.client.model import Live, Wanted
from pic.targets.pangolin_api.client.reading import CachingReader, Reader


class Refresh:
    """The reads of one refresh, which share the lists of the organisation. Threads may share it.

    If a shared list fails or lacks a resource, that resource is looked up alone. So one failure
    does not hide the edits of all hosts, and only a new response says that a resource is gone.
    """

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._org_lists = Memo((PangolinError,))
        self._refusals = Refusals()
        self._read_ids: set[ResourceId] = set()

    def fetch_live(self, number: ResourceId, asked: Wanted) -> Live | None:
        """Read a public or a private resource; None if Pangolin does not have it."""
        if number in self._read_ids:
            # The engine asks again, so the resource may have changed since the lists were read.
            return private.fetch_public_or_private(self._reader, number, asked)
        self._read_ids.add(number)
        caching = _RefreshReader(
            connection=self._reader.connection,
            dialect=self._reader.dialect,
            org=self._reader.org,
            org_lists=self._org_lists,
            refusals=self._refusals,
            own=Memo(),
        )
        if number.public:
            return caching.fetch_live(number, asked)
        is_listed = False
        with suppress(PangolinError):
            is_listed = any(row.id == number for row in private.fetch_resources(caching))
        return private.fetch_live(caching if is_listed else self._reader, number, asked)

    def fetch_identity(self, number: ResourceId) -> Live | None:
        """Return a resource with at least its host and its niceId; None if it is gone."""
        kind = "private" if number.private else "public"
        with suppress(PangolinError):
            rows = self._org_lists.read_once(kind, lambda: self._fetch_rows_like(number))
            if row := rows.get(number):
                return Live(number, row.host, {"niceId": row.nice_id})
        return private.fetch_public_or_private(self._reader, number, None)

    def _fetch_rows_like(self, number: ResourceId) -> dict[ResourceId, PublicResource]:
        """Return the list that has a resource, the public or the private one, by id."""
        reader = self._reader
        rows = private.fetch_resources(reader) if number.private else reader.fetch_resources()
        return {row.id: row for row in rows}


@dataclass(frozen=True, slots=True)
class _RefreshReader(CachingReader):
    """Reads one resource, and the list of resources only if that resource needs its row."""

    def fetch_host_resources(self, host: str) -> tuple[PublicResource, ...]:
        """Return the resources that have a host from the shared list, or else by a search."""
        with suppress(PangolinError):
            if rows := tuple(row for row in self.fetch_resources() if row.host == host):
                return rows
        return Reader(self.connection, self.dialect, self.org).fetch_host_resources(host)
