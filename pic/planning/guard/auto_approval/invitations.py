"""Tells an invitation from any other unknown name in a list of roles or users. No I/O.

An Ingress may list alice@example.com before Pangolin has such a user. When that user appears, the
host would let in someone new although nobody has edited the Ingress. `pic:autoApprove` deploys only
deliberate edits, so pic must know why the name was unknown. The answer is the name's `Standing`:

- A name is *invited* if it was unknown already when the host's owner added it. Its arrival counts
  as a deliberate edit in the run in which the role or user first exists.
- Any other unknown name is *barred*. It may be the address of someone who has left, so whoever gets
  that name next needs an approval.

pic's ConfigMaps, the register, have an entry for each host. For each source of the host (an
Ingress, route or Gateway), the entry has a *record* of the access annotations that were last
deployed. While a list has an unknown name, that record also has a note with the standing of each
name. A list without such a note had no unknown name, or an earlier release has deployed it.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from pic.model import formats
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.formats import NAMES_NOTES, Standing
from pic.model.ingress import Ingress
from pic.model.notices import make_digest
from pic.model.published import Members, fold_user_name
from pic.model.register import HostEntry, hash_source
from pic.model.resources import Resource
from pic.planning.hosts import written_members
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import access_annotations, annotations
from pic.planning.sources.keys import PASSING

# A longer list gets no note, so that it cannot fill the register. Its new names need an approval.
MOST_NAMES = 200
_NAME_BYTES = 8
type Record = Mapping[str, str]
type WrittenList = Mapping[str, str | None]


class Invitations:
    """Writes and reads the notes with the standing of each name in a list of roles or users."""

    def __init__(self, request: PlanRequest) -> None:
        self._memory = request.memory
        published = request.snapshot.published
        self._members = published.members if published else None

    def make_notes(self, planned: Resource, source: Ingress) -> dict[str, str]:
        """Return the notes to store for a source whose access is deployed in full."""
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
        """Return the standing of each listed role or user whose name was unknown to `record`.

        The result has only roles and users that exist by now. A list may spell one of them in
        several ways, and then a single invited spelling makes it invited.
        """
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
        """Return the standing of each name of a list, by the hash of the name.

        `written` maps each name to its role or user, or to None if the name fits nobody or several.
        A name is invited only if it fits nobody, and each earlier record lacks it or has it as
        invited.
        """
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
        """Yield each stored record that may have an earlier version of a source's list.

        Each record comes with its host's entry, and is None for an entry without any record.
        Renaming the host or the Ingress must not make the listed names look newly added. So if the
        host has no current record of this source, the records of the source's other hosts count,
        and so do all records of this host.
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
        # A renamed host inherits an entry without records. That says less than the records of the
        # source's other hosts, so the entry counts only if there are none of those.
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
    """Say whether a name was on a host's list of roles or users.

    That is so if pic has deployed the name to the host, or if a note in `records` has the name.
    """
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
    """Return the names in `written` that an earlier list surely lacked, or had as invited.

    `record` has only a hash of that earlier list, and perhaps a note. If those do not show which
    names the list had, the result is empty.
    """
    if record is None:
        # Without a record, the host is known to have had no list only if it had no SSO and was not
        # private.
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
    """Return some guesses at the names that an earlier list without a note had.

    The register has only a hash of that list. The caller compares each guess with that hash.
    """
    deployed = set(getattr(entry.access, part) or ())
    known = {name for name, member in written.items() if member}
    staying = {name for name in known if written[name] in deployed}
    dropped = deployed.difference(written.values())
    usernames = {members.user_names[user.id]: user.username for user in members.users}
    return [known, staying | dropped, staying | {usernames.get(name, name) for name in dropped}]


def _hash_name(name: str, part: Part) -> str:
    return make_digest(fold_user_name(name) if part is Part.USERS else name)[:6]
