"""Makes one block for each host and DNS record that changes, the riskiest first."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field

from pic.core.frozen import frozen
from pic.model.plan import LiveResource, OutsideChange, OutsideExposure, Resource
from pic.planning.changes import Changes, Move, Update
from pic.report.layout import blocks
from pic.report.layout.blocks import Block, sentence
from pic.report.plans import ingress_words, tables
from pic.report.plans.review import openings

DNS = "DNS"
_LOSSES = {"sso": "No longer requires a login.", "blockAccess": "No longer blocks access."}


@frozen
class ChangeBlocks:
    """The blocks of some changes.

    Attributes:
        remarks: What to say about hosts that become public.
        outside: What the branch exposes past pic.
        verbose: Whether to show fields as JSON names them, and the paths of many new hosts.
        objects: Whether to name the PangolinResource of each host.
    """

    changes: Changes
    remarks: Mapping[str, str] = field(default_factory=dict)
    outside: Sequence[OutsideExposure] = ()
    verbose: bool = False
    objects: bool = False

    def blocks(self) -> list[Block]:
        """Return what opens, then what is removed, then what is new or changes."""
        changes = self.changes
        opened = {it.resource.host: at for at, it in enumerate(openings(changes))}
        lost: dict[str, list[str]] = {}
        for it in changes.weakened:
            line = _LOSSES.get(it.field, f"Lets more visitors in: {it.field}")
            lost.setdefault(it.host, []).append(line)
        moved, updated = (
            [self._existing(it, lost.get(it.resource.host, ()), opened) for it in part]
            for part in (changes.moved, changes.updated)
        )
        created = [self._created(it, lost.get(it.host, ()), opened) for it in changes.created]
        # A host can also lose protection when it replaces an object that is being deleted.
        listed = {it.name for it in (*moved, *updated, *created)}
        rest = [Block("!", it, details=tuple(lost[it])) for it in lost if it not in listed]
        risks = [
            it for it in (*created, *updated, *moved, *rest) if it.name in opened or it.name in lost
        ]
        risky = {it.name for it in risks}
        return [
            *sorted(risks, key=lambda it: opened.get(it.name, len(opened))),
            *map(_outside, self.outside),
            *self._removed(),
            *(it for it in moved if it.name not in risky),
            *self._removed_records(),
            *(it for it in (*created, *updated) if it.name not in risky),
            *self._written_records(),
        ]

    def _created(self, host: Resource, lost: Sequence[str], opened: Mapping[str, int]) -> Block:
        is_brief = len(self.changes.created) > blocks.MANY and not self.verbose
        details = (
            *self._risks(host.host, lost),
            *([] if is_brief else ingress_words.routes(host)),
            *([] if is_brief else ingress_words.ways_in(host)),
            *([f"access: {tables.access_of(host)}"] if host.held else []),
            *self._object(host),
        )
        is_routine = host.host not in opened and not lost
        label, source = _label(host, opened), ingress_words.source(host)
        return Block("+", host.host, label, source, details, is_routine)

    def _existing(
        self, change: Update | Move, lost: Sequence[str], opened: Mapping[str, int]
    ) -> Block:
        host, live = change.resource, change.live
        before, after = live.policy.level, host.policy.level
        details = (
            *([f"access: {before} → {after}"] if before is not after else []),
            # The line about its access has said that the login ends.
            *self._risks(host.host, lost, said=host.host in opened),
            *(self._updated(change) if isinstance(change, Update) else self._moved(change)),
            *self._object(host),
        )
        is_risk = host.host in opened or bool(lost)
        is_routine = isinstance(change, Update) and not (is_risk or live.offered)
        label, source = _label(host, opened), ingress_words.source(host)
        return Block("!" if is_risk else "~", host.host, label, source, details, is_routine)

    def _risks(self, host: str, lost: Sequence[str], *, said: bool = False) -> Iterator[str]:
        yield from (it for it in lost if not (said and it in _LOSSES.values()))
        why = self.changes.weakenings.get(host) if lost else ""
        yield from map(sentence, filter(None, (why, self.remarks.get(host))))

    def _updated(self, update: Update) -> Iterator[str]:
        if update.live.offered:
            yield f"pic takes over this host, which has the id {update.live.published} in Pangolin."
        if self.verbose:
            yield from [f"source: {update.source_move}"] if update.source_move else []
            yield from map(ingress_words.field, tables.all_fields(update))
        else:
            yield from ingress_words.differences(update)

    def _moved(self, move: Move) -> Iterator[str]:
        old, new = move.live.namespace, move.resource.namespace
        yield (
            f"namespace: {old} → {new}" if old != new else "The host is deleted and created again."
        )
        yield from ingress_words.routes(move.resource)
        yield from (f"old {it}" for it in self._object(move.live))

    def _object(self, host: Resource | LiveResource) -> tuple[str, ...]:
        return (f"object: {tables.place(host)}",) if self.objects else ()

    def _removed(self) -> Iterator[Block]:
        for live in self.changes.removed:
            why = self.changes.departures.get(live.key) or ingress_words.source(live)
            if ingress_words.awaits_move(self.changes, live):
                why = "removed while its move is held"
            name = live.host or tables.place(live)
            yield Block("-", name, live.policy.label, why, self._object(live))
        for entry in self.changes.collected:
            yield Block("-", entry.host, "deleted", details=(sentence(tables.collected(entry)),))

    def _removed_records(self) -> Iterator[Block]:
        for record in self.changes.records.removed:
            why = self.changes.departures.get(record.key, "")
            yield Block("-", record.host, DNS, f"{record.ip}   {why}".rstrip())

    def _written_records(self) -> Iterator[Block]:
        for record in self.changes.records.created:
            what = f"{record.ip}   {ingress_words.sources(record.owners)}".rstrip()
            yield Block("+", record.host, DNS, what, routine=True)
        for it in self.changes.records.updated:
            what = f"{it.live.ip} → {it.record.ip}"
            if it.live.ip == it.record.ip:
                what = f"{it.live.ip}   taken over from the old cluster"
            yield Block("~", it.record.host, DNS, what)


def _label(host: Resource, opened: Mapping[str, int]) -> str:
    """Return who can open a host, in capitals if it needs no login from now on."""
    return host.policy.level.upper() if host.host in opened else host.policy.label


def _outside(exposure: OutsideExposure) -> Block:
    """Return the block of a PangolinResource that the branch itself writes."""
    is_removed = exposure.change is OutsideChange.REMOVED
    access, before = (_level(it) for it in (exposure.resource, exposure.before))
    details = (
        f"This PangolinResource is {exposure.change} outside pic.",
        *([f"access: {before} → {access}"] if exposure.change is OutsideChange.CHANGED else []),
        *([sentence(exposure.remark)] if exposure.remark else []),
    )
    return Block(
        "-" if is_removed else "!",
        exposure.host or "(no host)",
        access.upper() if access == "public" and not is_removed else access,
        f"PangolinResource {exposure.namespace}/{exposure.name}",
        details,
    )


def _level(resource: LiveResource | None) -> str:
    return resource.policy.level if resource else "unknown"
