"""Makes one block for each host and DNS record that changes, the riskiest first."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from pic.model.plan import LiveResource, OutsideChange, OutsideExposure, Resource
from pic.model.policy import AccessLevel
from pic.planning.changes import Changes, Update
from pic.planning.classification import Action, HostChange, classify, opens_outside
from pic.report.layout import blocks
from pic.report.layout.blocks import Block, sentence
from pic.report.plans import ingress_words, tables

DNS = "DNS"
_LOSSES = {"login": "No longer requires a login.", "block": "No longer blocks access."}


@dataclass(frozen=True, slots=True)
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
        """Return the blocks: first the risks, then removals and moves, then the other changes."""
        risks = []
        removals = []
        moves = []
        others = []
        for change in sorted(classify(self.changes), key=_openings_first):
            block = self._block(change)
            if change.opens or change.lost:
                risks.append(block)
            elif change.action is Action.REMOVE:
                removals.append(block)
            elif change.action is Action.MOVE:
                moves.append(block)
            else:
                others.append(block)
        return [
            *risks,
            *map(_outside, self.outside),
            *removals,
            *self._collected(),
            *moves,
            *self._removed_records(),
            *others,
            *self._written_records(),
        ]

    def _block(self, change: HostChange) -> Block:
        host = change.subject
        live = change.live
        label = host.policy.label
        source = ingress_words.source(host)
        if isinstance(host, LiveResource):
            why = "removed while its move is held" if change.awaits_move else change.why or source
            losses = self.changes.deletion_losses.get(host.host, ())
            lines = (*(f"loses: {loss}" for loss in losses), *self._object(host))
            return Block("-", host.host or tables.place(host), label, why, lines)
        if change.action is Action.KEEP:
            return Block("!", host.host, details=tuple(_losses(change)))

        is_risk = change.opens or bool(change.lost)
        sign = "!" if is_risk else "~"
        is_routine = not is_risk
        if live is None:
            sign = "+"
            details = self._created(host)
        elif change.update:
            details = self._updated(change.update)
            is_routine = is_routine and not live.offered
        else:
            details = self._moved(host, live)
            is_routine = False
        if change.opens:
            label = host.policy.level.upper()
        lines = (*self._access(change), *details, *self._object(host))
        return Block(sign, host.host, label, source, lines, is_routine)

    def _access(self, change: HostChange) -> Iterator[str]:
        """Yield how the access of a host changes, and why."""
        if change.before not in (None, change.after):
            before, after = str(change.before), str(change.after)
            if change.live and change.live.policy.unseen_login:
                before = change.live.policy.label
            if change.subject.policy.unseen_login:
                after = change.subject.policy.label
            yield f"access: {before} → {after}"
        yield from _losses(change)
        if change.why:
            yield sentence(change.why)
        if remark := self.remarks.get(change.host):
            yield sentence(remark)

    def _created(self, host: Resource) -> Iterator[str]:
        if self.verbose or len(self.changes.created) <= blocks.MANY:
            yield from ingress_words.routes(host)
            yield from ingress_words.ways_in(host)
        if host.held:
            yield f"access: {tables.access_of(host)}"

    def _updated(self, update: Update) -> Iterator[str]:
        if update.live.offered:
            number = update.live.pangolin_id
            yield f"pic takes over this host, which has the id {number} in Pangolin."
        yield from (f"loses: {it}" for it in update.resource.losses)
        if self.verbose:
            yield from [f"source: {update.source_move}"] if update.source_move else []
            yield from map(ingress_words.field, tables.all_fields(update))
        else:
            yield from ingress_words.differences(update)

    def _moved(self, host: Resource, live: LiveResource) -> Iterator[str]:
        old, new = live.namespace, host.namespace
        yield (
            f"namespace: {old} → {new}" if old != new else "The host is deleted and created again."
        )
        yield from ingress_words.routes(host)
        yield from (f"old {it}" for it in self._object(live))

    def _object(self, host: Resource | LiveResource) -> tuple[str, ...]:
        return (f"object: {tables.place(host)}",) if self.objects else ()

    def _collected(self) -> Iterator[Block]:
        for entry in self.changes.collected:
            yield Block("-", entry.host, "deleted", details=(sentence(tables.collected(entry)),))

    def _removed_records(self) -> Iterator[Block]:
        for record in self.changes.records.removed:
            why = self.changes.removal_reasons.get(record.key, "")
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


def _openings_first(change: HostChange) -> int:
    """Return a sort key that puts new ports first, and then the hosts that open."""
    if not change.opens:
        return 2
    return 0 if change.subject.port else 1


def _losses(change: HostChange) -> Iterator[str]:
    """Yield a line for each protection that a host loses."""
    for lost in change.lost:
        if lost not in _LOSSES:
            yield f"Lets more visitors in: {lost}"
        # For a live host that opens, the line about its access already says this.
        elif not (change.opens and change.live):
            yield _LOSSES[lost]


def _outside(exposure: OutsideExposure) -> Block:
    """Return the block of a PangolinResource that the branch itself writes."""
    label = tables.level_of(exposure.resource)
    before = tables.level_of(exposure.before)
    opens = opens_outside(exposure)
    stays_public = label == AccessLevel.PUBLIC and not opens
    details = [f"This PangolinResource is {exposure.change} outside pic."]
    if exposure.change is OutsideChange.CHANGED and not stays_public:
        details.append(f"access: {before} → {label}")
    if exposure.remark:
        details.append(sentence(exposure.remark))
    if opens and label == AccessLevel.PUBLIC:
        label = label.upper()
    sign = "-" if exposure.change is OutsideChange.REMOVED else "!"
    source = f"PangolinResource {exposure.namespace}/{exposure.name}"
    return Block(sign, exposure.host or "(no host)", label, source, tuple(details))
