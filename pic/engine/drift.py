"""Compares the hosts and records that the last deployment declared with the live ones.

It ignores Ingresses: an edit of one since that deployment is a change, not drift.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from pic.backend.state import StackState
from pic.core.text import make_visible
from pic.engine.outcome.events import find_target_name, load_urn_target
from pic.engine.prepare import repair
from pic.model import field_paths
from pic.model.access_control.access import CREDENTIALS, Access
from pic.model.access_control.secrets import Stamp
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.problems import HostProblem
from pic.model.published import DetailLevel, Published
from pic.model.resource_id import ResourceId
from pic.model.resources import Family, FieldChange, LiveRecord, LiveResource, Resource
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.report.plans.ingress_words import format_field_name, format_visible_value
from pic.run.context import RunContext
from pic.run.run_context import read_in_detail
from pic.run.status_checks.in_force import ExpectedAccess, find_gaps, format_first_names
from pic.run.status_checks.written import read_deployed_access
from pic.targets.registry import load_active_targets, load_host_target

NOTHING_PUBLISHED = Published()
IN_FORCE = "access in force"
UNTRACKED = "belongs to this stack, but was not part of the last deployment"
_CREDENTIAL_PATHS = frozenset(map(field_paths.make_credential_path, CREDENTIALS))


class DriftKind(StrEnum):
    """How an object or a record differs from the last deployment.

    UNTRACKED belongs to this stack, but the last deployment did not declare it. GOING is being
    deleted.
    """

    MISSING = "missing"
    GOING = "going"
    CHANGED = "changed"
    UNTRACKED = "untracked"


@dataclass(frozen=True, slots=True)
class DriftedObject:
    """A PangolinResource that differs from its declaration.

    Attributes:
        fields: The fields that differ if the object is changed; `old` is the live value.
        gaps: Why the host may admit someone whom the deployment refused.
    """

    host: str
    key: tuple[str, str]
    kind: DriftKind
    fields: tuple[FieldChange, ...] = ()
    gaps: tuple[HostProblem, ...] = ()


@dataclass(frozen=True, slots=True)
class DriftedRecord:
    """A DNS record that differs from its declaration.

    Attributes:
        declared: The address that the last deployment declared; None if it declared no record.
        live: Our addresses for this host and family in Pi-hole.
    """

    host: str
    kind: DriftKind
    declared: str | None
    live: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Drift:
    """All objects and records that differ from the last deployment, sorted by host.

    Attributes:
        unread_targets: The targets that did not answer, so that nothing in them was compared.
    """

    objects: tuple[DriftedObject, ...] = ()
    records: tuple[DriftedRecord, ...] = ()
    unread_targets: tuple[str, ...] = ()

    def __bool__(self) -> bool:
        """Whether anything differs."""
        return bool(self.objects or self.records)

    @property
    def is_bypassed(self) -> bool:
        """Whether a host may admit someone whom the last deployment refused."""
        return any(drifted.gaps for drifted in self.objects)


def read_unmarked_resources(state: StackState, context: RunContext) -> RunContext:
    """Return the context with the details of each deployed resource that has lost pic's marker."""
    deployed = state.identities
    others = (live for live in context.snapshot.live if not live.namespace)
    ids = [live.pangolin_id for live in others if live.identity in deployed]
    return read_in_detail(context, ids, DetailLevel.WHOLE)


def find(state: StackState, context: RunContext) -> Drift:
    """Compare the objects and the records of the last deployment with the live ones."""
    snapshot = context.snapshot
    silent = context.unread_targets
    is_blind = bool(snapshot.private_unread)
    compared = {
        name: resource
        for name, resource in state.resources.items()
        if find_target_name(resource.urn) not in silent
        and not (is_blind and resource.pangolin_id.private)
    }
    lives = _list_live_objects(state, context)
    objects = [live for live in lives if not (is_blind and live.spec.access.private)]
    records = None
    if snapshot.records is not None:
        settings = context.settings
        own = (
            target.select_own_records(state, snapshot.records, settings)
            for target in load_active_targets(settings)
        )
        records = [record for target_records in own for record in target_records]
    unread = sorted(silent)
    if is_blind:
        unread.append("the list of private resources")
    return Drift(
        find_objects(
            replace(state, resources=compared),
            objects,
            context.memory,
            snapshot.published or NOTHING_PUBLISHED,
        ),
        find_records(state, records),
        tuple(unread),
    )


def _list_live_objects(state: StackState, context: RunContext) -> Iterator[LiveResource]:
    """Yield the live objects. A deployed one that has lost its marker comes with its access."""
    target = load_host_target(context.settings)
    keys = {resource.identity: resource.key for resource in state.resources.values()}
    for live in context.snapshot.live:
        if live.namespace or live.identity not in keys:
            yield live
        else:
            yield target.observe_foreign_host(live, keys[live.identity], context.snapshot) or live


def find_objects(
    state: StackState,
    objects: Sequence[LiveResource],
    memory: Memory,
    published: Published = NOTHING_PUBLISHED,
) -> tuple[DriftedObject, ...]:
    """Compare the objects of the last deployment with the live ones, by host."""
    by_identity = {live.identity: live for live in objects}
    drifted = [
        *_compare_declared_objects(state, by_identity, memory, published),
        *_find_untracked_objects(state, objects, memory),
    ]
    return tuple(sorted(drifted, key=lambda entry: (entry.host, entry.key)))


def find_records(
    state: StackState, records: Sequence[LiveRecord] | None
) -> tuple[DriftedRecord, ...]:
    """Compare the records of the last deployment with Pi-hole's records, by host and family.

    Args:
        state: The state of the stack.
        records: Our records in Pi-hole; None if Pi-hole was not read, and then nothing is compared.
    """
    if records is None:
        return ()
    declared = {(record.host, Family.of(record.ip)): record.ip for record in state.records.values()}
    addresses: dict[tuple[str, Family], list[str]] = {}
    for live in records:
        addresses.setdefault(live.key, []).append(live.ip)
    # An interrupted update leaves two addresses of ours for one key, so each key has a list.
    drifted = (
        _compare_record(key[0], declared.get(key), tuple(sorted(addresses.get(key, ()))))
        for key in sorted(declared.keys() | addresses.keys())
    )
    return tuple(filter(None, drifted))


def _compare_record(host: str, declared: str | None, live: tuple[str, ...]) -> DriftedRecord | None:
    if live == (declared,):
        return None
    if declared is None:
        return DriftedRecord(host, DriftKind.UNTRACKED, None, live)
    return DriftedRecord(host, DriftKind.CHANGED if live else DriftKind.MISSING, declared, live)


def _compare_declared_objects(
    state: StackState,
    by_identity: Mapping[ResourceId | tuple[str, str], LiveResource],
    memory: Memory,
    published: Published,
) -> Iterator[DriftedObject]:
    by_hand = repair.find_overwritten_credentials(state, published)
    for host, resource in state.resources.items():
        live = by_identity.get(resource.identity)
        if live is None:
            yield DriftedObject(host, resource.key, DriftKind.MISSING)
        elif live.going:
            yield DriftedObject(host, resource.key, DriftKind.GOING)
        else:
            declared = load_urn_target(resource.urn).decode(host, resource, published)
            entry = memory.register.hosts.get(live.host)
            if entry and live.is_observed and entry.managed_access.roles is not None:
                declared = _with_member_lists(declared)
            overwritten = by_hand.get(host, ())
            fields = list(live.find_differences(declared))
            fields += (
                FieldChange(
                    field_paths.make_credential_path(credential),
                    "set by others",
                    declared.spec.access.credentials.get(credential),
                )
                for credential in overwritten
            )
            requires_login = entry is not None and entry.requires_login
            expectations = [
                ExpectedAccess(
                    declared.policy, requires_login, outdated=overwritten, is_deployed=True
                ),
                # The register leaves out the edits that a refresh or a held removal has stored.
                *_read_register(live, memory),
            ]
            changed = DriftedObject(host, resource.key, DriftKind.CHANGED, tuple(fields))
            if (checked := _with_gaps(changed, live, expectations)).fields:
                yield checked


def _with_member_lists(declared: Resource) -> Resource:
    """Return a host with its empty lists of roles and users, which only the register shows."""
    access = declared.spec.access.with_defaults(Access(roles=(), users=()))
    return replace(declared, spec=replace(declared.spec, access=access))


def _read_register(live: LiveResource, memory: Memory) -> Iterator[ExpectedAccess]:
    """Yield the access that the register has for a host, if that is known to be deployed."""
    entry = memory.register.hosts.get(live.host)
    if entry and not entry.gone and memory.is_confirmed(live.host):
        yield read_deployed_access(live, entry, memory)


def _with_gaps(
    drifted: DriftedObject, live: LiveResource, expectations: Iterable[ExpectedAccess]
) -> DriftedObject:
    """Add why a host may admit someone whom a deployment refused."""
    # A resource that another stack has adopted has no namespace, and pic has not read it.
    for expected in expectations if live.namespace else ():
        if expected.restricts and (gaps := tuple(find_gaps(expected, live))):
            level = replace(expected.policy, unseen_login=expected.requires_login).widest_level
            change = FieldChange(IN_FORCE, live.policy.label, level.value)
            return replace(drifted, fields=(*drifted.fields, change), gaps=gaps)
    return drifted


def _find_untracked_objects(
    state: StackState, objects: Sequence[LiveResource], memory: Memory
) -> Iterator[DriftedObject]:
    """Yield the hosts that the state lacks, as after its loss or a deployment with another one."""
    known = state.identities
    for live in Inventory(objects, memory).ours:
        if live.identity not in known:
            untracked = DriftedObject(live.host, live.key, DriftKind.UNTRACKED)
            yield _with_gaps(untracked, live, _read_register(live, memory))


def format_text(drift: Drift, kind: HostKind = OF_OPERATOR) -> str:
    """Return the drift as text, one line for each host and record.

    Args:
        drift: The drift.
        kind: The kind of resource that the stack makes for a host.
    """
    lines = [_format_object_line(drifted, kind) for drifted in drift.objects]
    lines += map(_format_record_line, drift.records)
    lines += [
        f"? {target} was not compared, because it did not answer" for target in drift.unread_targets
    ]
    if hosts := [drifted.host for drifted in drift.objects if drifted.gaps]:
        lines.append(
            f"\nVisitors whom the last deployment refused may get into {format_first_names(hosts)}."
        )
    return "\n".join(lines) or "Nothing differs from the last deployment."


def _format_record_line(drifted: DriftedRecord) -> str:
    live = ", ".join(drifted.live)
    if drifted.kind is DriftKind.MISSING:
        return f"- DNS record {drifted.host} {drifted.declared} is missing"
    if drifted.kind is DriftKind.UNTRACKED:
        return f"? DNS record {drifted.host} {live} {UNTRACKED}"
    return f"~ DNS record {drifted.host} was deployed as {drifted.declared}, and is now {live}"


def _format_object_line(drifted: DriftedObject, kind: HostKind) -> str:
    name = f"{drifted.host} ({kind.place.format(*drifted.key)})"
    if drifted.kind is DriftKind.MISSING:
        return f"- {name} is missing"
    if drifted.kind is DriftKind.GOING:
        return f"- {name} is being deleted"
    parts = [
        _describe_field_change(field, kind) for field in drifted.fields if field.path != IN_FORCE
    ]
    parts += (make_visible(gap.message) for gap in drifted.gaps)
    if drifted.kind is DriftKind.UNTRACKED:
        return f"? {name} {'; '.join((UNTRACKED, *parts))}"
    return f"~ {name}: {'; '.join(parts)}"


def _describe_field_change(field: FieldChange, kind: HostKind) -> str:
    name = format_field_name(field.path, kind)
    # A refresh leaves only the Secret's name in the state once a credential has another value.
    if (
        field.path in _CREDENTIAL_PATHS
        and field.old
        and field.new == Stamp.of(str(field.old)).secret
    ):
        return f"{name} may no longer be the one that pic has set from Secret {field.new}"
    declared = format_visible_value(field.new)
    live = format_visible_value(field.old)
    return f"{name} was deployed as {declared}, and is now {live}"


def as_json(drift: Drift) -> dict[str, object]:
    """Return the drift as JSON; `version` changes when readers have to change."""
    records = [
        {
            "host": record.host,
            "kind": str(record.kind),
            "declared": record.declared,
            "live": list(record.live),
        }
        for record in drift.records
    ]
    return {
        "version": 1,
        "drift": list(map(_serialise_object, drift.objects)),
        **({"records": records} if records else {}),
        **({"notCompared": list(drift.unread_targets)} if drift.unread_targets else {}),
    }


def _serialise_object(drifted: DriftedObject) -> dict[str, object]:
    return {
        "host": drifted.host,
        "namespace": drifted.key[0],
        "name": drifted.key[1],
        "kind": str(drifted.kind),
        "fields": [
            {"path": field.path, "declared": field.new, "live": field.old}
            for field in drifted.fields
        ],
    }
