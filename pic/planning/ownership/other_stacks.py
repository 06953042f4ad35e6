"""Looks up what the other stacks of a cluster have recorded for a host or a DNS record.

Each stack has a register: ConfigMaps, called buckets, with an entry for each of its hosts and
records. Before a stack creates wiki.example.com, it has to know whether another stack has that
host, or has lately removed it and still reserves the name. Each bucket notes the stack id, the
cluster and the Pi-hole that it was written for.

The other registers may be large, and an entry is parsed only when it is looked up. So nothing here
iterates over entries.

The stack that wants a name judges another stack's entry by its own `pic:tenants` and
`pic:moveAfter`, which decide how long a name stays reserved. That is why all stacks of a cluster
should have the same values.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import datetime
from enum import Enum, auto

from pic.model import api_urls
from pic.model.published import Known, format_nice_id_prefix
from pic.model.register import (
    AnyEntry,
    Bucket,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    choose_bucket,
    parse_time,
)
from pic.model.snapshot import Snapshot
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT


class Place(Enum):
    """Where another stack deploys, seen from this stack's organisation in Pangolin."""

    HERE = auto()
    ELSEWHERE = auto()
    UNKNOWN = auto()


@dataclass(frozen=True, slots=True)
class OtherStackEntry[Entry: (HostEntry, RecordEntry)]:
    """An entry in the register of another stack.

    Attributes:
        stack: The label of that stack.
        is_same_target: Whether both stacks surely deploy to the same system. A stack deploys either
            through Pangolin's Integration API or through an operator, and nothing says which
            Pangolin an operator serves. So if only one of the stacks uses the API, the entry
            reserves its host, but never makes this stack remove a host that exists.
    """

    stack: str
    entry: Entry
    is_same_target: bool = True

    @property
    def rank(self) -> tuple[datetime, str]:
        """The sort key of the entry. Of two stacks with one host, the lower rank keeps the host."""
        return parse_time(self.entry.since), self.stack

    def precedes(self, own: Entry, stack: str) -> bool:
        """Say whether this entry wins against the entry `own` of the stack with the given label."""
        return self.rank < (parse_time(own.since), stack)


@dataclass(frozen=True, slots=True)
class OtherStacks:
    """The registers of the other stacks, by their labels.

    Attributes:
        places: Where each of them deploys, if it and this stack both use the Integration API.
    """

    registers: tuple[tuple[str, Register], ...]
    cluster_id: str
    settings: Settings
    places: Mapping[str, Place] = frozendict()

    def list_api_urls(self) -> list[str]:
        """Return the URLs at which the other stacks may reach this stack's Pangolin."""
        return [
            register.known.url
            for stack, register in self.registers
            if register.known and self.places.get(stack) in (Place.HERE, Place.UNKNOWN)
        ]

    def list_host_entries(self, host: str) -> list[OtherStackEntry[HostEntry]]:
        """Return the other stacks' entries of a host, the oldest first.

        Stacks that deploy to another Pangolin or organisation are left out, and so are entries that
        were restored from another cluster. Where that is in doubt, only removed hosts count: a live
        one would show in this Pangolin.
        """
        found = []
        uses_api = self.settings.capabilities.direct
        for stack, register in self.registers:
            entry = register.hosts.get(host)
            organisation = register.known
            # `_find_local_bucket` is None for an entry that was restored from another cluster.
            if not entry or not self._find_local_bucket(register, host):
                continue
            place = self.places.get(stack, Place.HERE)
            if place is Place.ELSEWHERE or (place is Place.UNKNOWN and not entry.gone):
                continue
            # Only a stack that uses the Integration API stores an organisation or a `spec_hash`.
            other_uses_api = bool(organisation or entry.spec_hash)
            is_same_target = other_uses_api == uses_api and place is Place.HERE
            found.append(OtherStackEntry(stack, entry, is_same_target))
        return sorted(found, key=lambda other: other.rank)

    def list_record_entries(self, record: str) -> list[OtherStackEntry[RecordEntry]]:
        """Return the other stacks' entries of a DNS record in our Pi-hole, the oldest first."""
        found = []
        for stack, register in self.registers:
            entry = register.records.get(record)
            if entry is None:
                continue
            bucket = self._find_local_bucket(register, entry.host)
            # Releases before 0.2.0 did not store the URL, so an empty one may mean this Pi-hole.
            if bucket and bucket.pihole in ("", self.settings.pihole_url):
                found.append(OtherStackEntry(stack, entry))
        return sorted(found, key=lambda other: other.rank)

    def find_label_by_id(self, stack_id: str, host: str) -> str:
        """Return the label of another stack that has a stack id and a host; empty if none has.

        A renamed stack keeps its id, so this finds the register that it wrote under its old name.
        """
        for stack, register in reversed(self.registers):
            entry = register.hosts.get(host)
            if entry is None or entry.gone:
                continue
            bucket = register.buckets.get(choose_bucket(host))
            if stack_id and bucket and bucket.stack_id == stack_id:
                return stack
        return ""

    def can_see_resource(self, other: OtherStackEntry[HostEntry]) -> bool:
        """Say whether this stack looks where the resource of another stack's entry would be.

        With the Integration API (`direct`), it sees all resources of its organisation. Otherwise it
        sees the objects in the namespaces of `pic:namespaces`, or in all if that is empty.
        """
        namespaces = self.settings.namespaces
        both_use_api = other.is_same_target and self.settings.capabilities.direct
        return both_use_api or not namespaces or other.entry.namespace in namespaces

    def _find_local_bucket(self, register: Register, host: str) -> Bucket | None:
        """Return the bucket with a host's entry; None if it was restored from another cluster."""
        bucket = register.buckets.get(choose_bucket(host))
        return bucket if bucket and bucket.cluster_id in ("", self.cluster_id) else None


def find_other_stacks(
    snapshot: Snapshot, own: Collection[str], settings: Settings
) -> OtherStacks | None:
    """Return the registers of all stacks whose label is not in `own`; None if there are none."""
    registers = snapshot.registers or {}
    others = tuple((stack, registers[stack]) for stack in sorted(registers) if stack not in own)
    if not others:
        return None
    places = {
        stack: _locate_stack(stack, register.known, snapshot, settings)
        for stack, register in others
        if register.known and settings.capabilities.direct
    }
    return OtherStacks(others, snapshot.cluster_id, settings, places)


def _locate_stack(stack: str, known: Known, snapshot: Snapshot, settings: Settings) -> Place:
    """Find out whether another stack deploys to this stack's organisation.

    One Pangolin can have two URLs, and its API does not say which installation it is. But the other
    stack's resources carry its marker.
    """
    urls = {api_urls.normalise_api_url(url) for url in (known.url, settings.pangolin_url)}
    if known.org != settings.pangolin_org:
        return Place.ELSEWHERE
    if len(urls) == 1:
        return Place.HERE
    marker = format_nice_id_prefix(stack.removeprefix(f"{PROJECT}."), known.stack_id)
    resources = snapshot.published.resources if snapshot.published else ()
    if any(resource.nice_id.startswith(marker) for resource in resources):
        return Place.HERE
    has_both_forms = sum(bool(api_urls.find_dashboard_url(url)) for url in urls) == 1
    return Place.UNKNOWN if has_both_forms else Place.ELSEWHERE


def has_lost_conflict(entry: AnyEntry) -> bool:
    """Say whether a stack removed a host or a record because another stack had it first.

    The register has no field for that, and uses values that occur in no other case. A host's entry
    is gone and has its own namespace in `moved_from`. A record's entry has `GoneBy.OWNER`.
    """
    if isinstance(entry, RecordEntry):
        return entry.gone_by is GoneBy.OWNER
    return bool(entry.gone) and entry.moved_from == entry.namespace
