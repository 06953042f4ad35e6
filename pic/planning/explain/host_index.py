"""Indexes a plan by host, with the next deployment's action on each host and DNS record."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import NamedTuple

from pic.model.ingress import Ingress, Key
from pic.model.names import SERVICE, normalise_or_keep
from pic.model.notices import Ending, HostOutcome, SourceAccount
from pic.model.plan import Plan
from pic.model.resources import Family, LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.classification import Action, HostChange, classify_changes
from pic.planning.notice_log import MOST_PORTS


class PlannedAction(NamedTuple):
    """The action of a deployment on the object of a host, or on a DNS record.

    Attributes:
        action: None if nothing changes, or if pic does not know.
        text: The action as a sentence without its full stop.
        fields: The paths of the fields that change.
    """

    action: Action | None = None
    text: str = ""
    fields: tuple[str, ...] = ()


NO_CHANGE = PlannedAction()
CREATED = PlannedAction(Action.CREATE, "the next deployment creates it")
MOVED = PlannedAction(Action.MOVE, "the next deployment moves it")
REMOVED = PlannedAction(Action.REMOVE, "the next deployment removes it")
UNREAD = PlannedAction(None, "Pi-hole was not read")
_PLANNED_ACTIONS = {planned.action: planned for planned in (CREATED, MOVED, REMOVED)}


@dataclass(frozen=True, slots=True)
class RecordFact:
    """One DNS record of a host.

    Attributes:
        stays: Whether the record stays unchanged, because pic cannot tell what its Ingress wants.
        change: What the next deployment does to the record.
        error: Why Pi-hole does not answer with this address; empty if pic knows no reason.
    """

    family: Family
    ip: str
    stays: bool = False
    change: PlannedAction = NO_CHANGE
    error: str = ""


class HostIndex:
    """Indexes a snapshot, its plan and its changes by host and by Ingress.

    Each index is built once, so explaining every host of a large cluster takes linear time.

    Attributes:
        ingresses: The Ingresses by namespace and name.
        sources: The account of each Ingress, by its namespace and name.
        spellings: For each Ingress, its normalised hosts, each with its first spelling.
        outcomes: The outcome of a host at each Ingress with a rule for it.
        resources: The planned resource of each host.
        held: The held changes of each host.
        live_by_key: The live objects, by namespace and name.
        failures: Why the last change of a host, or of one of its records, failed.
        changes: The classified change of each host. Of two changes, the removal counts.
        notices: The notices about each host.
        records: The DNS records of each host.
    """

    def __init__(self, snapshot: Snapshot, plan: Plan, changes: Changes) -> None:
        self.ingresses: Mapping[Key, Ingress] = snapshot.index_sources()
        self.sources: Mapping[Key, SourceAccount] = {
            source.about.key: source for source in plan.sources
        }
        self.spellings: Mapping[Key, Mapping[str, str]] = {
            ingress.key: _map_host_spellings(ingress) for ingress in snapshot.ingresses
        }
        self.outcomes = group_by_host(self._list_host_outcomes(plan.sources))
        self.resources: Mapping[str, Resource] = {
            resource.host: resource for resource in plan.resources
        }
        # For a DNS record, holds and failures name an id such as `app.example.com/A`, not a host.
        self.held = group_by_host((held.host.partition("/")[0], held) for held in plan.held)
        self.live_by_key: Mapping[Key, LiveResource] = {live.key: live for live in snapshot.live}
        self.failures = {name.partition("/")[0]: why for name, why in changes.failed.items()}
        self.changes = {change.host: change for change in classify_changes(changes)}
        self.notices = group_by_host(
            (host, notice) for notice in plan.notices for host in set(notice.named_hosts) if host
        )
        self.records = group_by_host(_list_record_facts(plan, changes))

    def _list_host_outcomes(
        self, sources: Sequence[SourceAccount]
    ) -> Iterator[tuple[str, tuple[SourceAccount, HostOutcome]]]:
        """Yield each host with every Ingress that names it, and the outcome at that Ingress."""
        for source in sources:
            # Reversed, so that the first outcome counts if a host has several.
            by_host = {outcome.host: outcome for outcome in reversed(source.hosts)}
            # An ignored Ingress has no outcomes by host, so each host in its rules gets one.
            if source.ending is Ending.IGNORED:
                for host in self.spellings.get(source.about.key, ()):
                    by_host.setdefault(host, HostOutcome(host, Ending.IGNORED, source.stop))
            for host, outcome in by_host.items():
                yield host, (source, outcome)


def _map_host_spellings(ingress: Ingress) -> Mapping[str, str]:
    """Return the hosts of an Ingress, such as `{"app.example.com": "App.Example.com"}`.

    A key is a normalised host, and its value is how the Ingress's first rule for it spells it.
    """
    spellings: dict[str, str] = {}
    # A Service may list thousands of ports, and reports show only the first ones.
    most = MOST_PORTS if ingress.kind == SERVICE else None
    for rule in islice(ingress.rules, most):
        if rule.host:
            spellings.setdefault(
                rule.host if rule.port else normalise_or_keep(rule.host), rule.host
            )
    return spellings


def make_planned_action(change: HostChange | None) -> PlannedAction:
    """Return the next deployment's action on a host, with the paths of the fields it changes."""
    if change is None:
        return NO_CHANGE
    if change.update:
        fields = tuple(field_change.path for field_change in change.update.fields)
        text = f"the next deployment changes {', '.join(fields)}"
        return PlannedAction(Action.UPDATE, text, fields)
    return _PLANNED_ACTIONS.get(change.action, NO_CHANGE)


def _list_record_facts(plan: Plan, changes: Changes) -> Iterator[tuple[str, RecordFact]]:
    """Yield each planned and each removed DNS record with its host and its planned action.

    The second half of a record's `key` is its address family.
    """
    actions = {record.key: CREATED for record in changes.records.created}
    for update in changes.records.updated:
        text = f"the next deployment changes it from {update.live.ip}"
        actions[update.record.key] = PlannedAction(Action.UPDATE, text)
    # `compared` says that Pi-hole was read. If not, pic cannot say that a record is unchanged.
    default_action = NO_CHANGE if changes.records.compared else UNREAD
    for record in plan.records:
        change = actions.get(record.key, default_action)
        yield record.host, RecordFact(record.key[1], record.ip, record.kept, change)
    for removed in changes.records.removed:
        yield removed.host, RecordFact(removed.key[1], removed.ip, change=REMOVED)


def group_by_host[T](pairs: Iterable[tuple[str, T]]) -> Mapping[str, Sequence[T]]:
    """Return the values of (host, value) pairs as one list for each host."""
    groups: dict[str, list[T]] = defaultdict(list)
    for host, value in pairs:
        groups[host].append(value)
    return groups
