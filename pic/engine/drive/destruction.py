"""Runs the passes of the engine that a destroy needs.

Hosts and records go in an update that declares only the register: there, a deletion that fails
stops no other and leaves a valid state. The register and the stack go last, once all else is gone.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, replace

from pic.backend.state import StackState
from pic.core import wording
from pic.core.errors import PangolinError, RefusedError
from pic.core.text import format_count
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.drive import bulk_deletion
from pic.engine.drive.engine import Engine
from pic.engine.drive.passes import Tell
from pic.engine.outcome.events import Outcome
from pic.engine.prepare import kept_resources, repair, unread
from pic.model.plan import Plan
from pic.model.register import Register, RegisterStatus
from pic.model.resources import Record, make_record_id
from pic.planning import changes as comparing
from pic.planning.changes import Changes
from pic.planning.ownership import markers
from pic.planning.ownership.memory import Memory
from pic.run.context import RunContext
from pic.run.run_context import read_host_settings, with_own_records
from pic.settings.targets import merge_capabilities
from pic.targets.base import register
lazy from pic.engine.drive import inline


def plan_full_removal(context: RunContext) -> Changes:
    """Return the changes that remove everything of ours.

    Only the engine knows which of the records with the earlier marker it deletes. A stack without a
    register has only its marker to go by, so it lists all records with it that no other stack has.
    """
    config = context.config
    snapshot = context.snapshot
    memory = context.memory
    if memory.stored.status is RegisterStatus.READ and snapshot.records:
        inferred = _select_inferred_records(memory)
        known = (record for record in snapshot.records if make_record_id(record) not in inferred)
        proven = tuple(record for record in known if record.doubt != markers.UNPROVEN)
        snapshot = replace(snapshot, records=proven)
    changes = comparing.compute_changes(snapshot, Plan(), config.label, memory)
    unclear = tuple(filter(markers.has_unclear_maker, snapshot.records or ()))
    records = replace(
        changes.records,
        live_count=changes.records.live_count + len(unclear),
        removed=(*changes.records.removed, *unclear),
    )
    return replace(
        changes,
        records=records,
        no_host_survives=bool(changes.removed),
        no_record_survives=bool(records.removed),
        same_marker_stack=context.changes.same_marker_stack,
    )


def check_state_is_whole(
    register: Register, state: StackState | None, read_context: Callable[[], RunContext]
) -> None:
    """Refuse a plain `pulumi destroy` that would leave hosts, and delete their register.

    Raises:
        RefusedError: The state lacks a registered host or record that still exists, or it is
            None because pic could not read it.
    """
    if state is None:
        raise RefusedError(
            "pic cannot read Pulumi's state, so it cannot tell whether a host would stay online."
            f" Nothing was deleted. Try again, or run {wording.format_command('destroy')}."
        )
    lacking = {
        entry.host
        for entries, known in ((register.hosts, state.resources), (register.records, state.records))
        for name, entry in entries.items()
        if not entry.gone and name not in known
    }
    if not lacking:
        return
    # After an interrupted destroy, the register also has the hosts that are deleted already.
    context = read_context()
    unread.check_targets_read(context.unread_targets)
    untracked = repair.Untracked.from_changes(plan_full_removal(context), state, context.settings)
    if left := lacking.intersection(untracked.hosts):
        raise RefusedError(
            f"Pulumi's state lacks {markers.format_name_list(left)}, which would stay online."
            f" Nothing was deleted. Run {wording.format_command('destroy')}, which finds every host"
            " of the stack."
        )


def _select_inferred_records(memory: Memory) -> set[str]:
    """Return the records that the register has only for their marker. Others may own them."""
    return set(filter(memory.is_inferred, memory.register.records))


def run_until_failure(passes: Iterable[Outcome]) -> Iterator[Outcome]:
    """Run passes up to the first with a failure: the register has to outlast every host."""
    for outcome in passes:
        yield outcome
        if outcome.failures:
            return


@dataclass
class Destruction:
    """The passes of one destroy.

    Attributes:
        given_up: The targets that are gone for good.
    """

    engine: Engine
    context: RunContext
    tell: Tell
    given_up: Collection[str] = ()

    def run_passes(self, removal: Changes, state: StackState) -> Iterator[Outcome]:
        """Yield the outcome of each pass. The caller asks for no more after a failure."""
        engine = self.engine
        context = self.context
        unread.check_private_hosts_read(context)
        if old_names := kept_resources.find_old_names(context, state):
            # Their resources are imported and deleted under the new names.
            engine.forget_resources([state.resources[name].urn for name in old_names])
            state = engine.read_state()
        if forgotten := dict(self._find_urns_to_forget(state)):
            engine.forget_resources([urn for urns in forgotten.values() for urn in urns])
            yield Outcome(warnings=[*forgotten])
            state = engine.read_state()
        if bulk_deletion.is_suitable(context, removal):
            self.tell(f"deleting {format_count(len(removal.removed), 'resource')}")
            deleted, removal = bulk_deletion.delete_objects(
                engine, context.transport, removal, state
            )
            yield deleted
            state = engine.read_state()
        kept = self._find_stored_register(state)
        yield (imported := self._import_unknown(removal, state, kept))
        self.tell("deleting")
        # The engine deletes only what the state has, so this pass imports a register that it lacks.
        is_unknown = kept and not state.buckets.keys() >= {*kept.parts, *kept.unreadable}
        if state.resources or state.records or imported.steps or is_unknown:
            declared = register.build_declarations(
                Plan(register=kept), context.snapshot, context.settings, context.config.label
            )
            yield inline.make_deletion_program(replace(context, changes=removal), declared).run(
                engine.up
            )
        yield inline.make_deletion_program(context).run(engine.destroy)

    def _find_urns_to_forget(self, state: StackState) -> Iterator[tuple[str, list[str]]]:
        """Yield the URNs that leave the state without a deletion, with a warning that says why."""
        for name in self.given_up:
            if urns := unread.list_target_urns(state, [name]):
                warning = (
                    f"pic removed {format_count(len(urns), 'resource')} of {name} from the state,"
                    f" and deleted nothing there. If {name} comes back,"
                    " it still has everything that pic created"
                )
                yield warning, urns
        if urns := kept_resources.find_unmanaged_urns(self.context, state):
            yield (
                f"pic did not delete {format_count(len(urns), 'resource')} that it does not manage",
                urns,
            )
        if urns := kept_resources.find_urns_taken_by_others(self.context, state):
            yield (
                f"pic did not delete {format_count(len(urns), 'resource')} that"
                " another stack has taken over",
                urns,
            )
        if shared := kept_resources.find_shared_records(self.context, state):
            warning = f"pic did not delete the records that {shared[min(shared)].doubt}"
            yield (
                f"{warning}: {markers.format_name_list(shared)}",
                [state.records[record_name].urn for record_name in shared],
            )
        if names := (_select_inferred_records(self.context.memory) & state.records.keys()) - {
            *shared
        }:
            warning = "pic did not delete the records that only have the marker of this stack"
            yield (
                f"{warning}: {markers.format_name_list(names)}",
                [state.records[record_name].urn for record_name in names],
            )

    def _find_stored_register(self, state: StackState) -> Register | None:
        """Return the register as it is, unless this run has to leave it alone."""
        context = self.context
        stored = (context.snapshot.registers or {}).get(context.config.label)
        if stored is None or state.buckets:
            return stored
        # Without a state, a destroy of only some targets leaves the others, and their register.
        destroyed = merge_capabilities((*context.settings.targets, *self.given_up))
        left = [
            *(() if destroyed.hosts else stored.hosts.values()),
            *(() if destroyed.records else stored.records.values()),
        ]
        return stored if all(entry.gone for entry in left) else None

    def _import_unknown(
        self, removal: Changes, state: StackState, kept: Register | None
    ) -> Outcome:
        """Import the resources that the state lacks, so that the engine can delete them."""
        untracked = repair.Untracked.from_changes(removal, state, self.context.settings)
        if not untracked:
            return Outcome()
        self.tell(
            f"importing {format_count(len(untracked), 'resource')} that the state does not have"
        )
        # The digest has fixed whose hosts go, so the state must not make more of them ours.
        context = kept_resources.with_kept_resources(with_own_records(self.context, state), state)
        # Nothing is made here, so no host waits.
        context = replace(context, deferred={})
        context = read_host_settings(context, removal.removed)
        unread.check_targets_read(context.unread_targets, self.given_up)
        # A host that is deleted already must not come back.
        left = {live.key for live in removal.removed}
        detailed = tuple(live for live in plan_full_removal(context).removed if live.key in left)
        lacking = {live.key for live in untracked.resources}
        if blind := [live for live in detailed if live.key in lacking and live.routing.why]:
            raise PangolinError(f"host {blind[0].host} cannot be imported: {blind[0].access.why}")
        plan = repair.plan_removals_as_live(replace(removal, removed=detailed), state)
        # The records in the state stay declared, or this pass would already delete them.
        recorded = (Record(entry.host, entry.ip, ()) for entry in state.records.values())
        plan = replace(plan, records=(*recorded, *untracked.records), register=kept)
        # Nothing is written to Ingresses about hosts and records that are about to go.
        settings = replace(context.settings, pihole_annotate=False, ingress_status="")
        importing = replace(
            context,
            config=replace(context.config, settings=settings),
            plan=plan,
            changes=Changes(removal.stack, removal.cluster_id),
        )
        return inline.make_deployment_program(EnginePass(importing, state)).run(self.engine.up)
