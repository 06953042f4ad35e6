"""Chooses the requests for changes of lines: the whole list at once, or line by line. No I/O.

Pi-hole rotates its backups and validates the whole list at each write, and many writes in a row can
crash it. So the whole list goes in one request wherever it fits. To make a long list fit, names
with one address share a line. A list that is too long even then is changed line by line, where the
new names of one address share lines as well.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.core.errors import PiholeError
from pic.targets.pihole.client import hosts_lines
from pic.targets.pihole.client.hosts_lines import LineChange, Merged, apply_changes
from pic.targets.pihole.client.http import encode_body
from pic.targets.pihole.client.lines import compact, format_shared_lines, parse
from pic.targets.pihole.client.protocol import RecordEdit, make_invalid_error

# Bytes. Pi-hole treats a body of 65,535 bytes or more as empty.
LARGEST_BODY = 65_000
# The page "All settings" of Pi-hole saves the list in one body with about 4 KB of other settings.
LARGEST_FOR_WEB = 61_000
SHARED_FROM = 55_000


@dataclass(frozen=True, slots=True)
class ReplaceList:
    """A request that replaces the whole list.

    Attributes:
        by_line: The changes of each added line, so that a refusal of a line leads to its edits.
    """

    lines: tuple[str, ...]
    by_line: Mapping[str, tuple[LineChange, ...]]


@dataclass(frozen=True, slots=True)
class Put:
    """A request that adds a line.

    Attributes:
        changes: The changes that need it; none if it is the remainder of a shared line.
    """

    text: str
    changes: tuple[LineChange, ...] = ()


@dataclass(frozen=True, slots=True)
class EditLines:
    """Requests for single lines: the additions come first, so a name always resolves.

    Attributes:
        deletes: The lines to delete, each with the changes that need it.
        refusals: The edits that no request can express.
    """

    puts: tuple[Put, ...]
    deletes: tuple[tuple[str, tuple[LineChange, ...]], ...] = ()
    refusals: Mapping[RecordEdit, PiholeError] = frozendict()


def compute_body_size(lines: Sequence[str]) -> int:
    """Return the size of a request body with the whole list, in bytes."""
    return len(encode_body(build_list_body(lines)))


def build_list_body(lines: Sequence[str]) -> Mapping[str, object]:
    """Return the request body with the whole list."""
    return {"config": {"dns": {"hosts": list(lines)}}}


def choose_next_write(
    lines: Sequence[str], changes: Sequence[LineChange], marker: str
) -> ReplaceList | EditLines:
    """Return the next write.

    A single change goes line by line, because a write of the whole list would undo what another
    program writes at the same moment. Several changes go as one list, and so does one with which
    names begin to share lines.
    """
    single = _plan_line_edits(lines, changes, marker)
    requests = max(len(changes), len(single.puts), len(single.deletes))
    after = apply_changes(lines, changes, marker)
    if requests <= 1 and not single.refusals and not _needs_sharing(after, marker):
        return single
    return _plan_whole_list_write(after, changes, marker) or single


def _needs_sharing(lines: Sequence[str], marker: str) -> bool:
    """Say whether the web interface can save a list only if its names share lines."""
    return compute_body_size(lines) > LARGEST_FOR_WEB >= compute_body_size(compact(lines, marker))


def plan_restore(merged: Merged, marker: str) -> ReplaceList:
    """Return the write that brings back lost foreign lines: it must hold the whole list."""
    write = _plan_whole_list_write(merged.lines, merged.changes, marker)
    return write or ReplaceList(
        merged.lines, _group_additions_by_line(merged.changes, merged.lines)
    )


def _plan_whole_list_write(
    lines: Sequence[str], changes: Sequence[LineChange], marker: str
) -> ReplaceList | None:
    """Return the write of a whole list, on as few lines as it needs; None if it is too long."""
    if compute_body_size(lines) > SHARED_FROM:
        lines = compact(lines, marker)
    if compute_body_size(lines) > LARGEST_BODY:
        return None
    return ReplaceList(tuple(lines), _group_additions_by_line(changes, lines))


def _group_additions_by_line(
    changes: Sequence[LineChange], lines: Sequence[str]
) -> dict[str, tuple[LineChange, ...]]:
    """Return the changes that add a name, by the line that has the name after the write."""
    by_name = {
        key: change for change in changes for key in _parse_names_with_address(change.put or "")
    }
    added = {
        text: tuple(by_name[key] for key in _parse_names_with_address(text) if key in by_name)
        for text in lines
    }
    return {text: its_changes for text, its_changes in added.items() if its_changes}


def _parse_names_with_address(text: str) -> list[tuple[str, str]]:
    """Return each name of a line with its address."""
    line = parse(text)
    return [(name, line.ip) for name in line.names] if line else []


def _plan_line_edits(lines: Sequence[str], changes: Sequence[LineChange], marker: str) -> EditLines:
    """Return the requests for single lines.

    A change that removes a line with a slash is refused. Pi-hole decodes a path before it splits
    it, so no URL can name such a line.
    """
    refusals = {
        change.edit: make_invalid_error(
            f"{change.edit.host}: the API of Pi-hole cannot delete the line {lines[at]!r} because"
            " it contains a slash, and the list is too long for one request: delete the line in"
            " pihole.toml, since the web interface cannot either"
        )
        for change in changes
        for at in change.removed
        if "/" in lines[at]
    }
    possible = [change for change in changes if change.edit not in refusals]
    remainders = hosts_lines.compute_remaining_lines(lines, possible, marker)
    puts = (*_build_puts(possible, marker), *(Put(text) for text in remainders.values() if text))
    by_index: dict[int, list[LineChange]] = {}
    for change in possible:
        for index in (*change.removed, *change.left):
            by_index.setdefault(index, []).append(change)
    # The rest of a shared line may be a line that another change removes as a repetition.
    kept = {put.text for put in puts}
    deletes = tuple(
        (lines[index], tuple(by_index[index]))
        for index in sorted(by_index)
        if lines[index] not in kept
    )
    return EditLines(tuple(put for put in puts if put.text not in lines), deletes, refusals)


def _build_puts(changes: Sequence[LineChange], marker: str) -> Iterator[Put]:
    """Yield the lines to add: names with one address share them."""
    by_address: dict[str, dict[str, LineChange]] = {}
    for change in changes:
        for name, ip in _parse_names_with_address(change.put or ""):
            by_address.setdefault(ip, {})[name] = change
    for ip, by_name in by_address.items():
        for text in format_shared_lines(ip, [*by_name], marker):
            yield Put(text, tuple(by_name[name] for name, _ in _parse_names_with_address(text)))
