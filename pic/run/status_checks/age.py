"""Adds to a status row whether its facts were read or remembered, and how old they are."""

from collections.abc import Iterable
from dataclasses import replace

from pic.cluster.status import StatusRow
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.knowledge import Basis, Knowledge
from pic.model.register import parse_time
from pic.run.status_checks.host import HostUnderCheck

# A reading of this many seconds ago still counts as made just now, because reading takes time.
JUST_NOW = 60


def with_age(row: StatusRow, host: HostUnderCheck, now: str) -> StatusRow:
    """Return a status row that says how and when pic learnt the access and the paths of its host.

    Each was read, is remembered or is unknown. The row's age is that of its oldest fact.
    """
    live = host.live
    # Besides the block and the rules, only the parts that annotations set count.
    parts = sorted({Part.BLOCKED, Part.RULES, *host.requested.policy.managed})
    if not live.policy.sso:
        # Without SSO, roles and users admit nobody, so pic does not read them.
        parts = [part for part in parts if part not in MEMBERS]
    access = [_with_time(live.get_knowledge(part), now) for part in parts]
    # A port has no paths, and Pangolin's list shows its backend. `Knowledge()` means read.
    paths = _with_time(Knowledge() if live.port else live.routing, now)
    row = replace(row, knowledge={"access": _choose_least_certain(access), "paths": paths})
    times = [knowledge.at for knowledge in (*access, paths) if knowledge.basis is not Basis.UNKNOWN]
    # The age needs the present time, and a time for every fact that is known.
    if not (now and times and all(times)):
        return row
    age = int((parse_time(now) - parse_time(min(times))).total_seconds())
    return replace(row, age=age) if age > JUST_NOW else row


def _with_time(knowledge: Knowledge, now: str) -> Knowledge:
    """Return the knowledge with `now` as its time, if it was read in this run and has no time."""
    if knowledge.basis is Basis.READ and not knowledge.at:
        return replace(knowledge, at=now)
    return knowledge


def _choose_least_certain(parts: Iterable[Knowledge]) -> Knowledge:
    """Return the least certain knowledge, and the oldest if several are equally certain."""
    # `Basis` lists read, remembered and unknown in that order, so the highest index must win.
    return min(parts, key=lambda knowledge: (-list(Basis).index(knowledge.basis), knowledge.at))
