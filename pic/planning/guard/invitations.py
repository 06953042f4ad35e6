"""Tells an invitation from any other unknown name in a list of roles or users. No I/O.

A name is *invited* if it was unknown when the owner added it. It counts as an explicit edit in the
run in which it first exists. Any other unknown name is *barred*: it may be the address of someone
who has left, so whoever gets it needs an approval.

While a list has an unknown name, the register's record of its source has a note with the standing
of each name. A list without that note had no unknown name, or an earlier release has deployed it.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from pic.model import formats
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.formats import NAMES_NOTES, Standing
from pic.model.ingress import Ingress
from pic.model.notices import make_digest
from pic.model.plan import Resource
from pic.model.published import Members, fold_user_name
from pic.model.register import HostEntry, hash_source
from pic.planning.guard import access_annotations
from pic.planning.hosts import written_members
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations
from pic.planning.sources.keys import PASSING

# A longer list gets no note, so that it cannot fill the register. Its new names need an approval.
MOST_NAMES = 200
_NAME_BYTES = 8
Record = Mapping[str, str]
WrittenList = Mapping[str, str | None]


class Invitations:
    """Writes and reads the notes on the names of one plan's sources."""

    def __init__(self, request: PlanRequest) -> None:
        self._memory = request.memory
        published = request.snapshot.published
        self._members = published.members if published else None

    def make_notes(self, planned: Resource, source: Ingress) -> dict[str, str]:
        """Return the notes for the record of a source whose access is deployed in full."""
        notes: dict[str, str] = {}
        for part in MEMBERS:
            if self._members is None or part in self._members.unread:
                notes |= self._keep_note(planned, source, part)
                continue
            written = written_members.read_list(source, part, self._members, planned.former_names)
            if all(written.values()) or len(written) > MOST_NAMES:
                continue
            standings = self._judge_names(planned.host, source, part, written, self._members)
            notes[NAMES_NOTES[part]] = formats.format_names_note(standings)
        return notes

    def find_standings(
        self, planned: Resource, source: Ingress, record: Record
    ) -> dict[tuple[Part, str], Standing]:
        """Return the members whose names were unknown when the record was written."""
        found = {}
        for part in MEMBERS:
            noted = formats.parse_names_note(record.get(NAMES_NOTES[part], ""))
            if not noted or self._members is None:
                continue
            written = written_members.read_list(source, part, self._members, planned.former_names)
            by_member = defaultdict(set)
            for name, member in written.items():
                by_member[member].add(noted.get(_hash_name(name, part), Standing.KNOWN))
            for member, standings in by_member.items():
                if member and Standing.INVITED in standings:
                    found[part, member] = Standing.INVITED
                elif member and standings == {Standing.BARRED}:
                    found[part, member] = Standing.BARRED
        return found

    def _keep_note(self, planned: Resource, source: Ingress, part: Part) -> Record:
        """Return the stored note of a list whose names pic cannot look up in this run."""
        entry = self._memory.find_entry(planned.host)
        record = entry.annotations.get(hash_source(source.about), {}) if entry else {}
        key = NAMES_NOTES[part]
        return {key: record[key]} if key in record else {}

    def _judge_names(
        self, host: str, source: Ingress, part: Part, written: WrittenList, members: Members
    ) -> dict[str, Standing]:
        """Return the standing of each name of a list, by its hash."""
        invited = {name for name in written if not members.list_namesakes(name, part)}
        for entry, record in self._list_earlier_records(host, source):
            invited &= _select_new_or_invited(written, part, entry, record, members)
        standings = {}
        for name, member in written.items():
            standing = Standing.INVITED if name in invited else Standing.BARRED
            standings[_hash_name(name, part)] = Standing.KNOWN if member else standing
        return standings

    def _list_earlier_records(
        self, host: str, source: Ingress
    ) -> Iterator[tuple[HostEntry, Record | None]]:
        """Yield the records from which a list may come; None for a host that has no record.

        Neither a new name of the host nor a new name of the source makes the list new.
        """
        key = hash_source(source.about)
        own = self._memory.find_entry(host)
        if own and not own.gone and key in own.annotations:
            yield own, own.annotations[key]
            return
        of_source = self._entries_by_source.get(key, ())
        present = [entry for entry in of_source if not entry.gone]
        for entry in present or of_source:
            yield entry, entry.recorded_sources[key]
        if own:
            yield from ((own, record) for record in own.recorded_sources.values())
        # A new name inherits an entry without records, and its source's other hosts tell more.
        if own and not own.recorded_sources and not of_source:
            yield own, None

    @cached_property
    def _entries_by_source(self) -> Mapping[str, Sequence[HostEntry]]:
        index = defaultdict(list)
        for entry in self._memory.register.hosts.values():
            for key in entry.recorded_sources:
                index[key].append(entry)
        return index


def was_listed(name: str, part: Part, entry: HostEntry, records: Iterable[Record]) -> bool:
    """Say whether a host's list had a name, by its deployed members and the notes of `records`."""
    if (fold_user_name(name) if part is Part.USERS else name) in (
        getattr(entry.access, part) or ()
    ):
        return True
    notes = (formats.parse_names_note(record.get(NAMES_NOTES[part], "")) for record in records)
    return any(_hash_name(name, part) in noted for noted in notes)


def estimate_note_bytes(source: Ingress) -> int:
    """Return the most that the notes on a source's names add to an entry of the register."""
    access = annotations.read(source.annotations, source.labels, source.namespace).access
    counts = (len(getattr(access, part) or ()) for part in MEMBERS)
    # The key of a note takes as much room as two names.
    return sum(_NAME_BYTES * (count + 2) for count in counts if 0 < count <= MOST_NAMES)


def _select_new_or_invited(
    written: WrittenList, part: Part, entry: HostEntry, record: Record | None, members: Members
) -> set[str]:
    """Return the names that a recorded list is known to have lacked, or to have invited."""
    if record is None:
        # Only a host without SSO is known to have had no list.
        return set() if entry.sso or entry.access.private else set(written)
    if PASSING[part] not in record:
        return set(written)
    noted = formats.parse_names_note(record.get(NAMES_NOTES[part], ""))
    if not noted:
        candidates = _list_candidates(written, part, entry, members)
        recorded_hash = record[PASSING[part]]
        earlier = [
            names for names in candidates if access_annotations.hash_names(names) == recorded_hash
        ]
        if not earlier:
            return set()
        noted = {_hash_name(name, part): Standing.KNOWN for name in earlier[0]}
    return {
        name
        for name in written
        if noted.get(_hash_name(name, part), Standing.INVITED) is Standing.INVITED
    }


def _list_candidates(
    written: WrittenList, part: Part, entry: HostEntry, members: Members
) -> list[set[str]]:
    """Return what a list without a note may have been. The recorded hash shows which it was."""
    deployed = set(getattr(entry.access, part) or ())
    known = {name for name, member in written.items() if member}
    staying = {name for name in known if written[name] in deployed}
    dropped = deployed.difference(written.values())
    usernames = {members.user_names[user.id]: user.username for user in members.users}
    return [known, staying | dropped, staying | {usernames.get(name, name) for name in dropped}]


def _hash_name(name: str, part: Part) -> str:
    return make_digest(fold_user_name(name) if part is Part.USERS else name)[:6]
