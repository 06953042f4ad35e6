"""Decides which passes the engine needs before a deployment, so that it can repair everything.

The engine compares the declarations with its state, and never with the cluster. So it misses the
edits and deletions of others, and it cannot delete a resource that its state does not have. These
functions find both by comparing the state with the snapshot.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from pic.backend.state import StackState, StateResource
from pic.core.json_values import Raw, as_map
from pic.engine.outcome.events import Outcome
from pic.model import serialise
from pic.model.access_control.access import CREDENTIALS
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.published import Published
from pic.model.resource_types import KIND
from pic.model.resources import LiveRecord, LiveResource, Record, Resource, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.ownership.inventory import make_live_form
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.snapshot.pangolin import parse_live_resource
from pic.targets import registry as targets

# The engine's steps after which an object is gone, if only for a moment.
REMOVING_STEPS = (
    "delete",
    "replace",
    "delete-replaced",
    "create-replacement",
    "import-replacement",
)


def build_pangolin_inputs(context: RunContext) -> Mapping[str, Raw]:
    """Return the argument `declared` of `find_stale_urns`, for just the hosts that it needs."""
    settings = context.settings
    if not settings.capabilities.direct:
        return {}
    changing = context.changes.names
    asked = (
        resource
        for resource in context.plan.resources
        if resource.host in changing
        or resource.spec.access.private
        or resource.spec.access.credentials
    )
    plan = replace(context.plan, resources=tuple(asked))
    declared = targets.load_host_target(settings).declare(plan, context.snapshot, settings)
    return {declaration.name: declaration.inputs for declaration in declared.resources}


def find_urns_to_refresh_first(context: RunContext, state: StackState) -> tuple[str, ...]:
    """Return the URNs that a deployment refreshes first."""
    former = as_map(state.outputs.get("deployed"), "deployed").get("piholeUrl")
    if former not in (None, fingerprint.collect_conditions(context).get("piholeUrl")):
        # The state still has the provider of the former Pi-hole, which may not exist any more.
        state = replace(state, records={})
    return find_stale_urns(
        context.snapshot,
        context.plan,
        state,
        owner_references=context.settings.owner_references,
        declared=build_pangolin_inputs(context),
    )


def find_stale_urns(
    snapshot: Snapshot,
    plan: Plan,
    state: StackState,
    *,
    owner_references: bool,
    declared: Mapping[str, Raw] = frozendict(),
) -> tuple[str, ...]:
    """Return the URNs that the engine must refresh before it can repair them.

    A resource that is declared differently than before needs no refresh: the engine applies it
    whole.

    Args:
        snapshot: The live hosts and records.
        plan: The hosts and records that should exist.
        state: The declarations of the last deployment.
        owner_references: Whether pic declares objects with ownerReferences.
        declared: The inputs that this run declares in Pangolin itself, by Pulumi name.
    """
    by_identity = {live.identity: live for live in snapshot.live}
    urns = []
    by_hand = find_overwritten_credentials(state, snapshot.published)
    for resource in plan.resources:
        last = state.resources.get(resource.host)
        if last is None or (last.pangolin_id.private and resource.host not in declared):
            continue  # a private host is not declared while their list is unread
        live = by_identity.get(last.identity)
        if live and live.is_observed and live.host != resource.host.partition("/")[0]:
            live = None  # A restored Pangolin has given the id to another resource.
        if live and live.routing.why:
            continue  # its refresh would fail too
        wanted = resource if owner_references else replace(resource, owners=())
        differs = live and (resource.host in by_hand or any(live.find_differences(wanted)))
        if live is None or (differs and _is_declared_as_before(wanted, last, declared)):
            urns.append(last.urn)
    return (
        *urns,
        *_find_stale_records(snapshot, plan, state),
        *_find_lost_buckets(snapshot, plan, state),
    )


def find_overwritten_credentials(
    state: StackState, published: Published | None
) -> dict[str, list[str]]:
    """Return the passwords and the like that pic has set and others have replaced, by host."""
    live = {row.id: row.credential_ids for row in (published.resources if published else ())}
    found = {
        name: [
            credential
            for credential, now in live[resource.pangolin_id].items()
            if resource.credential_ids.get(credential, now) != now
        ]
        for name, resource in state.resources.items()
        if resource.credential_ids and resource.pangolin_id in live
    }
    return {name: credentials for name, credentials in found.items() if credentials}


def _find_lost_buckets(snapshot: Snapshot, plan: Plan, state: StackState) -> Iterator[str]:
    """Yield the ConfigMaps of the register that someone deleted."""
    if snapshot.registers is None or plan.register is None:
        return
    for digit in plan.register.parts:
        if urn := state.buckets.get(digit):
            live = snapshot.registers.get(state.get_stack_label(urn))
            if live is None or digit not in (*live.parts, *live.unreadable):
                yield urn


def _find_stale_records(snapshot: Snapshot, plan: Plan, state: StackState) -> Iterator[str]:
    if snapshot.records is None:
        return
    lives: dict[str, list[LiveRecord]] = {}
    for live in snapshot.records:
        if live.ours:
            lives.setdefault(make_record_id(live), []).append(live)
    for record in plan.records:
        last = state.records.get(make_record_id(record))
        found = lives.get(make_record_id(record), ())
        # An interrupted change leaves a second line next to the recorded one.
        is_as_declared = found and not any(
            live_record.is_outdated(record.ip) for live_record in found
        )
        if last and last.ip == record.ip and not is_as_declared:
            yield last.urn


def _is_declared_as_before(
    resource: Resource, last: StateResource, declared: Mapping[str, Raw]
) -> bool:
    """Say whether the last deployment declared a resource like this."""
    if last.pangolin_id:
        return declared.get(resource.host) == last.inputs
    before = parse_live_resource(last.inputs)
    return (
        serialise.dump_spec(resource.spec) == last.inputs.get("spec")
        and dict(resource.labels) == dict(before.labels)
        and serialise.dump_owner_references(resource.owners)
        == serialise.dump_owner_references(before.owners)
    )


@dataclass(frozen=True, slots=True)
class Untracked:
    """Our live objects and DNS records that must be deleted, but are not in the state.

    A run that was killed before it saved its state leaves them. The engine cannot delete them
    before it has imported them.
    """

    resources: tuple[LiveResource, ...] = ()
    records: tuple[Record, ...] = ()

    @classmethod
    def from_changes(cls, changes: Changes, state: StackState, settings: Settings) -> Untracked:
        """Return the untracked hosts and records among the removals of a run."""
        # With `pic:piholeApi: dns-local` a record has no marker. Only the state says that it is
        # ours, so no record is untracked.
        records = _find_untracked_records(changes, state) if uses_markers(settings) else ()
        return cls(find_untracked_hosts(changes, state), records)

    def __len__(self) -> int:
        return len(self.resources) + len(self.records)

    @property
    def hosts(self) -> list[str]:
        """The hosts of the untracked objects and records, sorted."""
        return sorted(
            {*(live.host for live in self.resources), *(record.host for record in self.records)}
        )

    def plan_imports(self, plan: Plan, state: StackState) -> Plan:
        """Return a plan that also imports these resources, so the next pass can delete them."""
        plan = with_imported_hosts(plan, self.resources, state)
        return replace(plan, records=(*plan.records, *self.records))

    def make_notices(self) -> Iterator[Notice]:
        """Yield a notice for each resource, since `pulumi up` needs two runs to delete it."""
        for live in self.resources:
            yield _make_orphan_notice(Ref(KIND, live.namespace, live.name), live.host)
        for record in self.records:
            yield _make_orphan_notice(Ref("DNS record", "", make_record_id(record)), record.host)


def find_untracked_hosts(changes: Changes, state: StackState) -> tuple[LiveResource, ...]:
    """Return the live objects among the removals that are not in the state."""
    known = state.identities
    return tuple(live for live in changes.removed if live.identity not in known)


def uses_markers(settings: Settings) -> bool:
    """Say whether every resource of pic bears a marker, so that it is known without the state."""
    return all(target.uses_markers(settings) for target in targets.load_active_targets(settings))


def _find_untracked_records(changes: Changes, state: StackState) -> tuple[Record, ...]:
    unknown = {
        make_record_id(live): Record(live.host, live.ip, ())
        for live in changes.records.removed
        if make_record_id(live) not in state.records and not live.legacy
    }
    return tuple(record for _, record in sorted(unknown.items()))


def _make_orphan_notice(about: Ref, host: str) -> Notice:
    message = (
        "no Ingress asks for it. It is not in the state, so this run imports it, and the next one"
        " deletes it"
    )
    return Notice(Reason.UNTRACKED_ORPHAN, about, message, host or None)


def with_imported_hosts(plan: Plan, untracked: Sequence[LiveResource], state: StackState) -> Plan:
    """Return a plan that imports untracked hosts, so that the engine can delete them afterwards.

    Each is imported under the name of its host, unless the state has that name. A planned resource
    with the same name then has to wait for the next pass.
    """
    taken = set(state.resources)
    declared = {resource.host: resource for resource in plan.resources}
    for live in untracked:
        name = live.host
        if not name or name in taken:
            name = "/".join([live.host, *live.key])
        taken.add(name)
        declared[name] = _without_credentials(replace(make_live_form(live), host=name, leaves=True))
    return replace(plan, resources=tuple(resource for _, resource in sorted(declared.items())))


def _without_credentials(resource: Resource) -> Resource:
    """Omit the credentials of a host that is imported for deletion: its Secrets may be gone."""
    unnamed: dict[str, Any] = dict.fromkeys(CREDENTIALS)
    access = replace(resource.spec.access, **unnamed)
    return replace(resource, spec=replace(resource.spec, access=access))


def plan_removals_as_live(removal: Changes, state: StackState) -> Plan:
    """Return a plan that keeps the removed hosts as they are live, and imports untracked ones."""
    names = {resource.identity: name for name, resource in state.resources.items()}
    known = (live for live in removal.removed if live.identity in names)
    plan = Plan(
        resources=tuple(replace(make_live_form(live), host=names[live.identity]) for live in known)
    )
    return with_imported_hosts(plan, find_untracked_hosts(removal, state), state)


def describe_changed_conditions(before: Raw, after: Mapping[str, object]) -> Iterator[str]:
    """Yield the conditions that have changed since the last deployment, such as `pic 1 → 2`."""
    for key, value in after.items():
        former = before.get(key)
        if former is not None and former != value:
            yield f"{key} {former} → {value}"


def find_unplanned_removals(
    snapshot: Snapshot, plan: Plan, outcome: Outcome
) -> tuple[LiveResource, ...]:
    """Return the objects that the engine would delete although the plan keeps them."""
    hosts = set(outcome.list_hosts(*REMOVING_STEPS))
    # A change of visibility is a replacement that the plan has.
    planned = {(resource.key, bool(resource.spec.access.private)) for resource in plan.resources}
    return tuple(
        live
        for live in snapshot.live
        if live.host in hosts and (live.key, live.pangolin_id.private) in planned
    )
