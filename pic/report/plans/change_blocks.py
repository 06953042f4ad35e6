"""Makes one block for each host and DNS record that changes, the riskiest first."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.model.access_control.policy import AccessLevel
from pic.model.host_status import WAITING, PlanState
from pic.model.plan import OutsideChange, OutsideExposure
from pic.model.resources import LiveResource, Resource
from pic.planning.changes import Changes, Update
from pic.planning.classification import Action, HostChange, classify_changes, opens_outside_host
from pic.report.layout import blocks
from pic.report.layout.blocks import Block, format_sentence
from pic.report.plans import ingress_words, possible_holds, tables

DNS = "DNS"
_LOSSES = {"login": "No longer requires a login.", "block": "No longer blocks access."}


@dataclass(frozen=True, slots=True)
class ChangeBlocks:
    """The blocks of some changes.

    Attributes:
        remarks: The remarks about hosts that become public, or may be public already.
        outside: The PangolinResources that the branch itself changes.
        verbose: Whether to show fields as JSON names them, and the paths of many new hosts.
        objects: Whether to name the PangolinResource of each host.
    """

    changes: Changes
    remarks: Mapping[str, str] = frozendict()
    outside: Sequence[OutsideExposure] = ()
    verbose: bool = False
    objects: bool = False

    def build_blocks(self) -> list[Block]:
        """Return the blocks: first the risks, then removals and moves, then the other changes."""
        risks = []
        removals = []
        moves = []
        others = []
        for change in sorted(classify_changes(self.changes), key=_rank_openings_first):
            block = self._build_host_block(change)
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
            *map(_build_outside_block, self.outside),
            *removals,
            *self._build_collected_blocks(),
            *moves,
            *self._build_removed_record_blocks(),
            *others,
            *self._build_written_record_blocks(),
        ]

    def _build_host_block(self, change: HostChange) -> Block:
        host = change.subject
        live = change.live
        label = host.policy.label
        source = ingress_words.describe_source(host)
        if isinstance(host, LiveResource):
            why = "removed while its move is held" if change.awaits_move else change.why or source
            losses = self.changes.deletion_losses.get(host.host, ())
            lines = (*(f"loses: {loss}" for loss in losses), *self._describe_object(host))
            return Block("-", host.host or tables.format_place(host), label, why, lines)
        if change.action is Action.KEEP:
            return Block("!", host.host, details=tuple(_describe_losses(change)))

        is_risk = change.opens or bool(change.lost)
        sign = "!" if is_risk else "~"
        is_routine = not (is_risk or self.remarks.get(host.host))
        if live is None:
            sign = "+"
            details = self._describe_new_host(host, change.state)
        elif change.update:
            details = self._describe_update(change.update)
            is_routine = is_routine and not live.offered
        else:
            details = self._describe_move(host, live)
            is_routine = False
        if change.opens:
            label = host.policy.widest_level.upper()
        lines = (*self._describe_access_change(change), *details, *self._describe_object(host))
        return Block(sign, host.host, label, source, lines, is_routine)

    def _describe_access_change(self, change: HostChange) -> Iterator[str]:
        """Yield how the access of a host changes, and why."""
        if change.before not in (None, change.after):
            before, after = str(change.before), str(change.after)
            if change.live and change.live.policy.unseen_login:
                before = change.live.policy.label
            if change.subject.policy.unseen_login:
                after = change.subject.policy.label
            yield f"access: {before} → {after}"
        yield from _describe_losses(change)
        if change.why:
            yield format_sentence(change.why)
        if remark := self.remarks.get(change.host):
            yield format_sentence(remark)

    def _describe_new_host(self, host: Resource, state: PlanState | None) -> Iterator[str]:
        if self.verbose or len(self.changes.created) <= blocks.MANY:
            yield from ingress_words.format_routes(host)
            yield from ingress_words.describe_ways_in(host)
        if state in WAITING:
            yield f"access: {tables.describe_access(host, state)}"

    def _describe_update(self, update: Update) -> Iterator[str]:
        if update.live.offered:
            number = update.live.pangolin_id
            yield f"pic takes over this host, which has the id {number} in Pangolin."
        yield from (f"loses: {loss}" for loss in update.resource.losses)
        if self.verbose:
            yield from [f"source: {update.source_move}"] if update.source_move else []
            yield from map(ingress_words.format_field_change, tables.list_field_changes(update))
        else:
            yield from ingress_words.describe_differences(update)
        yield from possible_holds.describe_unseen_loss(update)

    def _describe_move(self, host: Resource, live: LiveResource) -> Iterator[str]:
        old, new = live.namespace, host.namespace
        yield (
            f"namespace: {old} → {new}" if old != new else "The host is deleted and created again."
        )
        yield from ingress_words.format_routes(host)
        yield from (f"old {line}" for line in self._describe_object(live))

    def _describe_object(self, host: Resource | LiveResource) -> tuple[str, ...]:
        return (f"object: {tables.format_place(host)}",) if self.objects else ()

    def _build_collected_blocks(self) -> Iterator[Block]:
        for entry in self.changes.collected:
            yield Block(
                "-",
                entry.host,
                "deleted",
                details=(format_sentence(tables.describe_collected_host(entry)),),
            )

    def _build_removed_record_blocks(self) -> Iterator[Block]:
        for record in self.changes.records.removed:
            why = self.changes.removal_reasons.get(record.key, "")
            yield Block("-", record.host, DNS, f"{record.ip}   {why}".rstrip())

    def _build_written_record_blocks(self) -> Iterator[Block]:
        for record in self.changes.records.created:
            what = f"{record.ip}   {ingress_words.describe_owners(record.owners)}".rstrip()
            yield Block("+", record.host, DNS, what, routine=True)
        for update in self.changes.records.updated:
            what = f"{update.live.ip} → {update.record.ip}"
            if update.live.ip == update.record.ip:
                what = f"{update.live.ip}   taken over from the old cluster"
            yield Block("~", update.record.host, DNS, what)


def _rank_openings_first(change: HostChange) -> int:
    """Return a sort key that puts new ports first, and then the hosts that open."""
    if not change.opens:
        return 2
    return 0 if change.subject.port else 1


def _describe_losses(change: HostChange) -> Iterator[str]:
    """Yield a line for each protection that a host loses."""
    for lost in change.lost:
        if lost not in _LOSSES:
            yield f"Lets more visitors in: {lost}"
        # For a live host that opens, the line about its access already says this.
        elif not (change.opens and change.live):
            yield _LOSSES[lost]


def _build_outside_block(exposure: OutsideExposure) -> Block:
    """Return the block of a PangolinResource that the branch itself writes."""
    label = tables.describe_access_level(exposure.resource)
    before = tables.describe_access_level(exposure.before)
    opens = opens_outside_host(exposure)
    stays_public = label == AccessLevel.PUBLIC and not opens
    details = [f"This PangolinResource is {exposure.change} outside pic."]
    if exposure.change is OutsideChange.CHANGED and not stays_public:
        details.append(f"access: {before} → {label}")
    if exposure.remark:
        details.append(format_sentence(exposure.remark))
    if opens and label == AccessLevel.PUBLIC:
        label = label.upper()
    sign = "-" if exposure.change is OutsideChange.REMOVED else "!"
    source = f"PangolinResource {exposure.namespace}/{exposure.name}"
    return Block(sign, exposure.host or "(no host)", label, source, tuple(details))
