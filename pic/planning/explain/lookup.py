"""Looks up what a plan and its changes have for each host, so that all hosts can be explained.

Each index is made in one pass. Explaining every host of a large cluster then takes one step a host.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple, TypeVar

from pic.core.frozen import frozen
from pic.model import hosts
from pic.model.ingress import Ingress
from pic.model.plan import Family, LiveResource, Plan, Resource, Snapshot
from pic.model.sources import Ending, HostFate, Source
from pic.planning.changes import Changes

Key = tuple[str, str]
T = TypeVar("T")


class Change(NamedTuple):
    """What a deployment does to the object of a host, or to a DNS record.

    Attributes:
        word: The kind of change, as a column shows it; empty for nothing.
        text: The same as a sentence without its end.
    """

    word: str = ""
    text: str = ""


NO_CHANGE = Change()
CREATED = Change("new", "a deployment creates it")
MOVED = Change("moved", "a deployment moves it")
REMOVED = Change("removed", "a deployment removes it")
UNREAD = Change("", "Pi-hole was not read")


@frozen
class RecordFact:
    """One DNS record of a host.

    Attributes:
        held: Whether it stays as it is, because pic cannot tell what its Ingress wants.
        change: What a deployment does to it.
    """

    family: Family
    ip: str
    held: bool = False
    change: Change = NO_CHANGE


class Lookup:
    """What a plan has for each host.

    Attributes:
        ingresses: The Ingresses by namespace and name.
        sources: What became of each Ingress, by its namespace and name.
        rules: For each Ingress, its hosts with the first rule of each, as written.
        fates: What became of a host at each Ingress with a rule for it.
        resources: The planned resource of each host.
        held: The held changes of each host.
        removed: The live object of ours that is removed, by host.
        changing: The live object that is changed, moved or removed, by host.
        failures: Why the last change of a host, or of one of its records, failed.
        changes: What a deployment does to the object of a host.
        notices: The notices about each host.
        records: The DNS records of each host.
    """

    def __init__(self, snapshot: Snapshot, plan: Plan, changes: Changes) -> None:
        self.ingresses: Mapping[Key, Ingress] = {it.key: it for it in snapshot.ingresses}
        self.sources: Mapping[Key, Source] = {it.about.key: it for it in plan.sources}
        self.rules: Mapping[Key, Mapping[str, str]] = {
            it.key: _rules(it) for it in snapshot.ingresses
        }
        self.fates = self._fates(plan.sources)
        self.resources: Mapping[str, Resource] = {it.host: it for it in plan.resources}
        # What is held of a DNS record has its id, such as `app.example.com/A`.
        self.held = _grouped((it.host.partition("/")[0], it) for it in plan.held)
        self.removed: Mapping[str, LiveResource] = {it.host: it for it in changes.removed}
        self.changing: Mapping[str, LiveResource] = {
            **{it.resource.host: it.live for it in changes.updated},
            **{it.resource.host: it.live for it in changes.moved},
            **self.removed,
        }
        self.failures = {name.partition("/")[0]: why for name, why in changes.failed.items()}
        self.changes: Mapping[str, Change] = dict(_changes(changes))
        self.notices = _grouped(
            (host, it) for it in plan.notices for host in {it.host, *it.hosts} if host
        )
        self.records = _grouped(_records(plan, changes))

    def _fates(self, sources: Sequence[Source]) -> Mapping[str, Sequence[tuple[Source, HostFate]]]:
        fates: dict[str, list[tuple[Source, HostFate]]] = defaultdict(list)
        for source in sources:
            known = {fate.host: fate for fate in reversed(source.hosts)}
            if source.ending is Ending.IGNORED:
                for host in self.rules.get(source.about.key, ()):
                    known.setdefault(host, HostFate(host, Ending.IGNORED, source.stop))
            for host, fate in known.items():
                fates[host].append((source, fate))
        return fates


def _rules(ingress: Ingress) -> Mapping[str, str]:
    rules: dict[str, str] = {}
    for rule in ingress.hosts:
        rules.setdefault(hosts.normalised(rule), rule)
    return rules


def _changes(changes: Changes) -> Iterator[tuple[str, Change]]:
    """Yield what a deployment does to the object of each host; the last one counts."""
    for update in changes.updated:
        fields = ", ".join(field.path for field in update.fields)
        yield update.resource.host, Change("changed", f"a deployment changes {fields}")
    for move in changes.moved:
        yield move.resource.host, MOVED
    for live in changes.removed:
        yield live.host, REMOVED
    for resource in changes.created:
        yield resource.host, CREATED


def _records(plan: Plan, changes: Changes) -> Iterator[tuple[str, RecordFact]]:
    changed = {it.key: CREATED for it in changes.records.created}
    for update in changes.records.updated:
        text = f"a deployment changes it from {update.live.ip}"
        changed[update.record.key] = Change("changed", text)
    rest = NO_CHANGE if changes.records.compared else UNREAD
    for record in plan.records:
        change = changed.get(record.key, rest)
        yield record.host, RecordFact(record.key[1], record.ip, record.held, change)
    for gone in changes.records.removed:
        yield gone.host, RecordFact(gone.key[1], gone.ip, change=REMOVED)


def _grouped(pairs: Iterable[tuple[str, T]]) -> Mapping[str, Sequence[T]]:
    groups: dict[str, list[T]] = defaultdict(list)
    for host, it in pairs:
        groups[host].append(it)
    return groups
