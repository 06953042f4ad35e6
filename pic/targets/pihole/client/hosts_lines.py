"""Decides how edits change the lines of `dns.hosts`, and which lines are ours. No I/O.

A line is ours if it has the form that pic writes: one name, and the marker of the stack as its
whole comment. Where a list is long, names with one address share a line. Then the marker ends with
the number of names, so that a line to which a user adds a name is not ours any more. With
`pic:piholeTakeOver`, the marker may name another cluster, and an edit then writes the line again.

Earlier versions wrote a marker that all stacks of a cluster share. A line with that one is ours
only for an edit that says so. Every other line is foreign, and stays as it is, byte for byte
(docs/pihole.md).
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.core import wording
from pic.core.errors import PiholeError
from pic.model.names import UnusableHostError, normalise_host
from pic.model.resources import Family, LiveRecord, Maker
from pic.planning.dns.records import may_take_over
from pic.settings.field import TakeOver
from pic.targets.pihole.client.lines import (
    Line,
    count_written_names,
    format_shared_line,
    is_ours,
    normalise_address,
    normalise_name,
    parse,
)
from pic.targets.pihole.client.protocol import RecordEdit, make_invalid_error

type Key = tuple[str, Family]

PREFIX = "k8s:"
SHOWN = 8  # characters of an id in a marker
_OF_PIC = re.compile(r"k8s:(?P<cluster>[0-9A-Za-z-]+)(\.(?P<stack>[0-9A-Za-z-]+))?(\*[0-9]+)?")


@dataclass(frozen=True, slots=True)
class Rules:
    """The rules for edits.

    Attributes:
        marker: The comment of our lines.
        take_over: Which foreign lines an edit may replace.
        legacy: The comment that earlier versions wrote; None if it is the same.
    """

    marker: str
    take_over: TakeOver = TakeOver.NONE
    legacy: str | None = None

    def is_ours(self, text: str) -> bool:
        """Return whether this stack wrote a line, here or in a cluster that it takes over from."""
        if is_ours(text, self.marker):
            return True
        line = parse(text)
        if self.take_over is TakeOver.NONE or line is None or not _parse_stack_id(line):
            return False
        marker = (line.comment or "").partition("*")[0]
        return self.marker.endswith(f".{_parse_stack_id(line)}") and is_ours(text, marker)

    def is_legacy(self, text: str) -> bool:
        """Return whether an earlier version wrote a line, for any stack of the cluster."""
        return self.legacy is not None and is_ours(text, self.legacy)

    def identify_maker(self, line: Line) -> Maker:
        """Return which other pic made a line that is not ours."""
        match = _OF_PIC.fullmatch(line.comment or "")
        # With our own marker, it is a line to which a user has added a name.
        if match is None or count_written_names(line, self.marker):
            return Maker.UNKNOWN
        cluster = self.marker.removeprefix(PREFIX).partition(".")[0]
        same = match["cluster"][:SHOWN] == cluster[:SHOWN]
        return Maker.OTHER_STACK if same else Maker.OTHER_CLUSTER

    def may_take_over(self, line: Line) -> bool:
        """Return whether an edit may replace a foreign line."""
        alone = len(line.names) == 1
        return may_take_over(self.take_over, self.identify_maker(line), alone=alone)


@dataclass(frozen=True, slots=True)
class LineChange:
    """The change that one edit makes to the lines.

    Attributes:
        put: The line to add; None adds no line.
        removed: The positions of the lines to remove. The added line takes the first position.
        left: The positions of shared lines that lose the host of the edit.
    """

    edit: RecordEdit
    put: str | None
    removed: tuple[int, ...] = ()
    left: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class Merged:
    """The lines after some edits.

    Attributes:
        lines: All lines.
        changes: The changes that lead to them, sorted by host and family.
        refusals: The edits that are not possible, with their errors.
    """

    lines: tuple[str, ...]
    changes: tuple[LineChange, ...] = ()
    refusals: Mapping[RecordEdit, PiholeError] = frozendict()


def make_rules(cluster_id: str, stack_id: str, *, take_over: TakeOver = TakeOver.NONE) -> Rules:
    """Return the rules for the lines of a stack.

    Args:
        cluster_id: The id of the cluster.
        stack_id: The id of the stack. A stack without one keeps the marker of earlier versions.
        take_over: Which foreign lines an edit may replace.
    """
    legacy = f"{PREFIX}{cluster_id}"
    if not stack_id:
        return Rules(legacy, take_over)
    # No id of a cluster contains a dot, so no stack without an id has this marker. A slash would
    # keep Pi-hole from deleting the line by its URL.
    return Rules(f"{PREFIX}{cluster_id[:SHOWN]}.{stack_id[:SHOWN]}", take_over, legacy)


def parse_records(lines: Sequence[str], rules: Rules) -> tuple[LiveRecord, ...]:
    """Return each name and address of the lines once, sorted.

    Only foreign lines with a single name are repeated, because their number decides on a take-over.
    """
    unique = set()
    candidates = []
    for text in lines:
        line = parse(text)
        for record in _list_line_records(text, line, rules) if line else ():
            if record.alone and not record.ours:
                candidates.append(record)
            else:
                unique.add(record)
    return tuple(sorted([*unique, *candidates], key=_make_sort_key))


def _list_line_records(text: str, line: Line, rules: Rules) -> Iterator[LiveRecord]:
    """Yield a record for each name in one line. `text` is that line as Pi-hole has it."""
    legacy = rules.is_legacy(text)
    ours = legacy or rules.is_ours(text)
    maker = Maker.UNKNOWN if legacy else rules.identify_maker(line)
    alone = ours or len(line.names) == 1
    stack_id = _parse_stack_id(line) if maker else ""
    for name in line.names:
        yield LiveRecord(
            host=name,
            ip=line.ip,
            ours=ours,
            alone=alone,
            legacy=legacy,
            maker=maker,
            stack_id=stack_id,
        )


def _parse_stack_id(line: Line) -> str:
    match = _OF_PIC.fullmatch(line.comment or "")
    return (match and match["stack"]) or ""


def _make_sort_key(record: LiveRecord) -> tuple[object, ...]:
    return *record.key, record.ip, record.ours, record.alone, record.legacy, record.maker


def merge_edits(lines: Sequence[str], edits: Sequence[RecordEdit], rules: Rules) -> Merged:
    """Return the lines after some edits; the last edit of a host and family counts.

    An edit replaces a line of ours in place. New lines come last, sorted by host.
    """
    lines_by_key = _group_by_host_and_family(lines)
    own = {at for at, text in enumerate(lines) if rules.is_ours(text)}
    with_legacy = own | {at for at, text in enumerate(lines) if rules.is_legacy(text)}
    wanted: dict[Key, RecordEdit] = {
        (normalise_name(edit.host), edit.family): edit for edit in edits
    }
    changes = []
    refusals = {}
    # The threads of the engine come in any order, and the same edits should give the same list.
    for key in sorted(wanted):
        edit = wanted[key]
        try:
            change = _plan_line_change(
                edit, lines_by_key.get(key, {}), with_legacy if edit.legacy else own, rules
            )
        except PiholeError as error:
            refusals[edit] = error
        else:
            changes += [change] if change else []
    return Merged(apply_changes(lines, changes, rules.marker), tuple(changes), refusals)


def compute_remaining_lines(
    lines: Sequence[str], changes: Sequence[LineChange], marker: str
) -> dict[int, str]:
    """Return the new text of each shared line that loses names, by position; "" if none is left."""
    leaving: dict[int, set[str]] = {}
    for change in changes:
        for index in change.left:
            leaving.setdefault(index, set()).add(normalise_name(change.edit.host))
    texts = {}
    for index, hosts_ in leaving.items():
        line = parse(lines[index])
        names = [name for name in line.names if name not in hosts_] if line else []
        texts[index] = format_shared_line(line.ip, names, marker) if line and names else ""
    return texts


def apply_changes(
    lines: Sequence[str], changes: Sequence[LineChange], marker: str
) -> tuple[str, ...]:
    """Return the lines after some changes."""
    replacements: dict[int, str | None] = {
        index: text or None
        for index, text in compute_remaining_lines(lines, changes, marker).items()
    }
    replacements |= {index: None for change in changes for index in change.removed}
    for change in changes:
        if change.removed:
            replacements[change.removed[0]] = change.put
    remaining = [replacements.get(index, text) for index, text in enumerate(lines)]
    added = [change.put for change in changes if not change.removed]
    return tuple(text for text in (*remaining, *added) if text is not None)


def find_lost_lines(sent: Sequence[str], live: Sequence[str], marker: str) -> tuple[str, ...]:
    """Return the foreign lines that pic sent and that Pi-hole no longer has.

    Args:
        sent: The lines of the last write.
        live: The lines that Pi-hole has now.
        marker: The marker of our lines, which this function ignores.
    """
    # Pi-hole normalises white space when it stores a line, so spaces do not count. It may store
    # equal lines more than once, so the number of copies counts.
    unmatched = Counter(_normalise_spaces(text) for text in live)
    lost = []
    for text in sent:
        if unmatched[_normalise_spaces(text)] > 0:
            unmatched[_normalise_spaces(text)] -= 1
        elif not is_ours(text, marker):
            lost.append(text)
    return tuple(lost)


def _group_by_host_and_family(lines: Sequence[str]) -> dict[Key, dict[int, Line]]:
    """Return the lines of each host and family, by position."""
    lines_by_key: dict[Key, dict[int, Line]] = {}
    for index, text in enumerate(lines):
        if line := parse(text):
            for name in line.names:
                lines_by_key.setdefault((name, line.family), {})[index] = line
    return lines_by_key


def _plan_line_change(
    edit: RecordEdit, live: Mapping[int, Line], own: set[int], rules: Rules
) -> LineChange | None:
    """Decide by the lines of the edit's host and family; `own` has the positions of our lines."""
    ours = {at: line for at, line in live.items() if at in own}
    foreign = {at: line for at, line in live.items() if at not in own}
    if edit.ip is None:
        return _make_removal(edit, None, ours) if ours else None
    ip = require_valid_address(edit, edit.ip)
    text = f"{ip} {normalise_host(edit.host)} # {rules.marker}"
    # A line of ours stays up to date even next to a foreign line with another address.
    if ours:
        # An interrupted update may have left several lines. The correct one stays where it is.
        correct = (
            at
            for at, line in ours.items()
            if line.ip == ip and count_written_names(line, rules.marker)
        )
        keep = next(correct, None)
        others = {index: line for index, line in ours.items() if index != keep}
        return _make_removal(edit, text if keep is None else None, others) if others else None
    if not foreign:
        return LineChange(edit, text)
    may_replace = all(map(rules.may_take_over, foreign.values()))
    if may_replace and all(
        rules.identify_maker(line) is Maker.OTHER_STACK for line in foreign.values()
    ):
        return LineChange(edit, text, tuple(foreign))  # this stack may have had that id before
    addresses = {line.ip for line in foreign.values()}
    # The host resolves as wanted already. With several lines, a user may rely on the others too.
    if ip in addresses and not (may_replace and len(foreign) == 1):
        return None
    if not may_replace:
        raise make_conflict_error(edit, addresses, rules.take_over)
    return LineChange(edit, text, tuple(foreign))


def _make_removal(edit: RecordEdit, text: str | None, ours: Mapping[int, Line]) -> LineChange:
    """Return a change that removes a host from lines: the whole line, or only its name."""
    removed = tuple(index for index, line in ours.items() if len(line.names) == 1)
    return LineChange(edit, text, removed, tuple(index for index in ours if index not in removed))


def make_conflict_error(edit: RecordEdit, addresses: set[str], take_over: TakeOver) -> PiholeError:
    """Return the error for a host that has foreign records with other addresses."""
    advice = (
        f"{wording.name_setting('piholeTakeOver')} does not cover it, or its line has other"
        " names too: change it by hand"
        if take_over is not TakeOver.NONE
        else f"remove it by hand, or set {wording.name_setting('piholeTakeOver')} to all"
        " (to pic for the record of another stack)"
    )
    return make_invalid_error(
        f"RecordConflict: pic wants {edit.host} with {edit.ip}, but Pi-hole has a record of another"
        f" owner with {', '.join(sorted(addresses))}. pic leaves it as it is: {advice}"
    )


def require_valid_address(edit: RecordEdit, ip: str) -> str:
    """Return an address of an edit in its shortest form.

    Raises:
        PiholeError: The address or the host is invalid, or the address has another family.
    """
    address = normalise_address(ip)
    refusal = f"{edit.host!r} gets no record in Pi-hole"
    # A zone such as %eth0 names an interface of one machine, and Pi-hole refuses it.
    if address is None or "%" in address or Family.of(address) is not edit.family:
        problem = f"{refusal}: {ip!r} is not an address for a record of type {edit.family}"
        raise make_invalid_error(problem)
    try:
        normalise_host(edit.host)
    except UnusableHostError as error:
        raise make_invalid_error(f"{refusal}: {error}") from None
    return address


def _normalise_spaces(text: str) -> str:
    return " ".join(text.split())
