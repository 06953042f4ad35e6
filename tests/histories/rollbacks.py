"""Checks that a slip locks nobody out for longer than it lasts.

With `pic:autoApprove: explicit`, restoring deleted annotations restores their access in one run,
within the limits of that setting. Held, failed and refused runs in between make no difference.
`edits` checks the slips that were deployed in full, since their rollback is an edit like any other.
"""

from typing import NamedTuple

from tests.histories import explicit
from tests.histories.doors import STRANGERS, admitted


class _Intact(NamedTuple):
    """A host as it was last deployed in full, and the annotations that runs have since missed."""

    source: explicit.Source
    live: object
    missed: frozenset = frozenset()


class Rollbacks:
    """Knows the hosts to which nothing has happened but the deletion of annotations."""

    def __init__(self, referee):
        self._referee, self._intact = referee, {}

    def remember(self, host, source, live):
        """Note a host with one source, after an undisturbed run that has held nothing of it."""
        if admitted(live.door) == admitted(source.ask.door):
            self._intact[host] = _Intact(source, live)

    def forget(self, host):
        self._intact.pop(host, None)

    def deploying(self, case, sources):
        """Note the annotations that a run misses, or forget a host that has other changes."""
        intact, record = self._intact.pop(case.host, None), case.record
        if intact is None or record.edited or record.lost or record.forgotten:
            return
        live = case.live(self._referee.sights[case.host])
        if live is None or live.key != intact.live.key or len(sources) != 1 or case.wishes[1:]:
            return
        (source,), old = sources.values(), intact.source
        is_same_source = (source.identity, source.inherited) == (old.identity, old.inherited)
        if is_same_source and source.annotations.items() <= old.annotations.items():
            missed = intact.missed | (old.annotations.keys() - source.annotations.keys())
            self._intact[case.host] = intact._replace(missed=missed)

    def check(self, case, source, before, *, may_be_second_name):
        """Check a complete run. `source` is the host's only one, and `before` its earlier sight."""
        intact = self._intact.get(case.host)
        if intact is None or source != intact.source or not explicit.is_set(case.settings):
            return
        door = case.live(before).door
        lost = admitted(intact.live.door) - admitted(door)
        if not lost or (may_be_second_name and lost & STRANGERS):
            return
        kept = {key: value for key, value in source.annotations.items() if key not in intact.missed}
        slip = source._replace(annotations=kept, ask=source.ask._replace(door=door))
        # An old `sso: "false"` approves nothing, and the end of a block may need an approval.
        if door.blocked or explicit.loses_login(door, source.ask.door):
            return
        if explicit.is_plain(slip, source):
            self._referee.met["a rollback has to restore access"] += 1
            after = case.live(self._referee.sights[case.host]).door
            if lost - admitted(after):
                yield "a rollback does not restore access", f"{source.annotations} at {after}"
