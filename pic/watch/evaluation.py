"""Plans from the objects in the store, and says whether a run would do anything. Starts no run.

The test is the same as that of `pic up`: no live object differs from the plan, and the digest of
the plan is that of the last deployment. If everything was in sync at the last evaluation and
nothing has changed since then, no new plan is made.
"""

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pic.cluster import listing, secrets, write_backs
from pic.cluster.listing import Transport
from pic.cluster.write_backs import WriteBack
from pic.core.errors import TargetError
from pic.core.json_values import Raw
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.secrets import Secret
from pic.model.operators import Schema
from pic.model.plan import Plan
from pic.model.published import Published
from pic.model.register import parse_time
from pic.model.resources import FieldChange
from pic.planning.changes import Changes
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.guard import refusals as guard
from pic.planning.record_changes import RecordChanges
from pic.run import audit_comparison, fingerprint, readers
from pic.run.context import RunContext
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context, replan_protection_only
from pic.run.stack_config import StackConfig
from pic.settings.kinds import CONFIG_MAP, NAMESPACE
from pic.snapshot import neighbours
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import HostReader, ReadTimeouts
from pic.watch.inputs.stack_conflicts import StackConflicts, find_contested_hosts
from pic.watch.inputs.store import ObjectStore, UnpackedObjects, pack_object
from pic.watch.inputs.target_reading import TargetReading
from pic.watch.monitor import findings, sites
from pic.watch.monitor.audit import Audit
from pic.watch.schedule import EvaluationResult
from pic.watch.status.handover import Handover

# The loop that renews the Lease waits for an evaluation, so these are shorter than those of a run.
TIMEOUTS = ReadTimeouts(lock=1.0, connect=2.0, response=5.0)
# The most Secrets that one check asks for, so that tenants cannot multiply the requests.
SECRETS_A_CHECK = 16

type Version = tuple[int, TargetReading, tuple[bytes, ...] | None, Mapping[str, list[bytes]]]
"""The changes of the store so far, the records, and the namespaces."""


@dataclass(frozen=True, slots=True)
class Evaluation:
    """The result of an evaluation.

    Attributes:
        removals: How many removals the guard refuses.
        deployment: What the stack outputs would record of a run: digest, means and Events.
    """

    result: EvaluationResult
    removals: int
    deployment: Mapping[str, object]


@dataclass
class Evaluator:
    """Evaluates the objects of the store.

    Attributes:
        environment: Holds the credentials of the targets.
        timeouts: How long to wait for the records of a target.
        deployed: What the last run has deployed; None if unknown.
        plan_count: How many plans were made.
        full_at: When a run is due to check the targeted passes, in RFC 3339; empty for never.
        found: What the last plan has shown of the live hosts.
    """

    config: StackConfig
    transport: Transport
    store: ObjectStore
    environment: Mapping[str, str] = frozendict()
    timeouts: ReadTimeouts = TIMEOUTS
    deployed: Raw | None = None
    plan_count: int = 0
    full_at: str = ""

    def __post_init__(self) -> None:
        """Set up the state that lasts between evaluations: nothing is read or planned yet."""
        self.found = findings.UNKNOWN
        self._cluster: tuple[str, Schema] | None = None
        self._of_operator: Mapping[str, list[Raw]] = {}
        self._register: Mapping[str, list[Raw]] = {}
        self._evaluation: Evaluation | None = None
        self._reading = TargetReading()
        self._version: Version | None = None
        self._next_change = ""
        # The Secrets of the last plan, the one that pic has asked for longest ago first.
        self._secrets: dict[tuple[str, str], Secret] = {}
        self._sites: frozenset[str] = frozenset()
        self._stack_conflicts = StackConflicts(self.config, self.transport)
        self.audit = Audit(self._make_host_reader)

    def _make_host_reader(self, published: Published) -> HostReader:
        settings = self.config.settings
        target = targets.load_host_target(settings)
        return target.open_host_reader(published, settings, self.environment, self.timeouts)

    def advance_audit(self) -> None:
        """Let the audit read a few hosts. The next evaluation then makes a plan.

        Raises:
            TargetError: Pangolin does not answer.
        """
        self._evaluation = None
        self.audit.read_next_hosts(self.transport.now())

    def refresh_unwatched(self) -> None:
        """Read the id of the cluster, the CRD's schema and the Secrets, which no follower watches.

        Raises:
            ClusterError: They cannot be read.
        """
        settings = self.config.settings
        identity = listing.read_cluster_id(self.transport, settings)
        cluster = identity, listing.read_schema(self.transport, settings)
        # No follower watches them where pic changes Pangolin itself.
        of_operator = listing.read_objects_of_operator(self.transport, settings)
        # Planning depends on all of it, so a change needs a new plan.
        if (cluster, of_operator) != (self._cluster, self._of_operator):
            self._cluster = cluster
            self._of_operator = of_operator
            self._evaluation = None
        # Nothing in the store shows that the register was lost, or what neighbours have changed.
        if self._evaluation and listing.read_register(self.transport, settings) != self._register:
            self._evaluation = None
        self._refresh_secrets(list(self._secrets))

    def set_approved_digests(self, digests: str) -> None:
        """Plan from now on with these digests in place of `pic:acknowledge`."""
        settings = replace(self.config.settings, acknowledge=digests)
        self.config = replace(self.config, settings=settings)
        self._evaluation = None

    @property
    def awaited_secrets(self) -> list[tuple[str, str]]:
        """The Secrets of the last plan that are missing, or that give no usable credential."""
        known = self._secrets.items()
        return [
            key for key, secret in known if secret.problem or len(secret.flaws) == len(CREDENTIALS)
        ]

    def poll_secrets(self) -> bool:
        """Ask again for some of the awaited Secrets, in turns, and say whether one has changed."""
        return self._refresh_secrets(self.awaited_secrets[:SECRETS_A_CHECK])

    @property
    def awaited_hosts(self) -> frozenset[str]:
        """The hosts of the last plan that another stack has."""
        return self._stack_conflicts.hosts

    @property
    def sites_online(self) -> Mapping[str, bool]:
        """Whether the sites of the last plan were online at the last reading of Pangolin."""
        return sites.find_online_states(self._reading.published, self._sites)

    @property
    def unread(self) -> dict[str, TargetError]:
        """The targets that did not answer at the last reading, each with the reason."""
        return {str(name): why.error for name, why in self._reading.unread.items()}

    def build_handover(self, *, is_current: bool) -> Handover:
        """Return the readings for the status, with Pangolin's lists if they have just been read."""
        reading = self._reading.without_lists()
        if is_current:
            reading = replace(reading, published=self.audit.published)
        return Handover(self.audit.readings, reading)

    def poll_rival_stacks(self) -> bool:
        """Say whether another stack may have given up one of the awaited hosts."""
        is_due = self._stack_conflicts.poll_buckets()
        if is_due:
            self._evaluation = None
        return is_due

    def _refresh_secrets(self, keys: Sequence[tuple[str, str]]) -> bool:
        before = {key: self._secrets.pop(key) for key in keys}
        found = secrets.read_all(self.transport, keys)
        self._secrets.update(found)
        if found != before:
            self._evaluation = None
        return found != before

    def evaluate(self, *, read_targets: bool = True) -> tuple[Evaluation, Plan | None]:
        """Return the evaluation of the store's objects, and the plan if one had to be made.

        Args:
            read_targets: Whether to read the records of the targets; if not, the last reading
                counts.

        Raises:
            ClusterError: The first evaluation could not read the cluster id or the schema.
        """
        if self._cluster is None:
            self.refresh_unwatched()
        raw, version = self._read_inputs(read_targets=read_targets)
        if self._evaluation and version == self._version and not self._is_due():
            evaluation = self._compare_with_deployed(self._evaluation)
            # While something differs, each evaluation plans again and so reports its notices.
            if evaluation.result.in_sync:
                return evaluation, None
        self._register = listing.read_register(self.transport, self.config.settings)
        objects = {**raw.objects, **self._register, **self._of_operator}
        raw = replace(raw, objects=objects, now=self.transport.now())
        raw = neighbours.with_neighbours(raw, self.config.settings)
        read_options = ReadOptions(ReadMode.WATCH)
        recent = self.audit.recent
        detail_reader = DetailReader(
            self.environment, self.timeouts, read_options, recent, deploys=True
        )
        source = Reading(readers.assemble_snapshot(raw), self.transport, detail_reader)
        compared = audit_comparison.compare_with_audit(
            gather_context(self.config, source), self.audit.readings
        )
        context = compared.planned
        protecting = None
        if guard.may_add_protection(context.changes, context.settings):
            protecting = replan_protection_only(context)
        self._evaluation = _build_evaluation(context, protecting)
        self._version = version
        self._next_change = context.plan.next_change
        self._sites = sites.find_used_sites(context)
        self.found = findings.collect(compared.observed)
        self.audit.record_plan(compared, self.found.errors, protecting)
        self._secrets = dict(context.snapshot.secrets)
        self._stack_conflicts.set_awaited_hosts(
            find_contested_hosts(context), self._register.get(CONFIG_MAP, ())
        )
        self.plan_count += 1
        return self._compare_with_deployed(self._evaluation), context.plan

    def _read_inputs(self, *, read_targets: bool) -> tuple[RawSnapshot, Version]:
        """Return the raw snapshot for planning, and a version that changes with it."""
        change_count, objects = self.store.list_objects()
        namespaces = self._read_namespaces()
        if namespaces is not None:
            objects = {**objects, NAMESPACE: UnpackedObjects(namespaces)}
        # No follower watches them, since roles grant at most `list`, and most clusters have none.
        packed = listing.map_optional_objects(self.transport, self.config.settings, pack_object)
        unwatched = {kind: sorted(bodies) for kind, bodies in packed.items()}
        listed: dict[str, Sequence[Raw]] = {}
        for kind, bodies in unwatched.items():
            followed = (pack_object(kind, body) for body in objects.get(kind, ()))
            listed[kind] = UnpackedObjects([*followed, *bodies])
        # The register of the last plan says what a target need not read again.
        known = {**objects, **listed, **self._register}
        raw = RawSnapshot(known, *(self._cluster or ("", Schema())), now=self.transport.now())
        if read_targets:
            settings = self.config.settings
            raw = readers.read_targets(raw, settings, self.environment, self.timeouts)
            # The audit's readings refer to the rows, so an equal list would be a second copy.
            if (new := TargetReading.of(raw)) != self._reading:
                self._reading = new
        version = change_count, self._reading, namespaces, unwatched
        return self._reading.complete_snapshot(raw), version

    @property
    def next_change(self) -> float | None:
        """Seconds until time alone changes the last plan; None for never."""
        if not self._next_change:
            return None
        wait = parse_time(self._next_change) - parse_time(self.transport.now())
        return max(0.0, wait.total_seconds())

    def _is_due(self) -> bool:
        """Say whether the time has come at which the last plan changes by itself."""
        return self.next_change == 0.0

    def _read_namespaces(self) -> tuple[bytes, ...] | None:
        """Return the namespaces as far as pic may read them, packed.

        No follower watches them: when a namespace begins to go, so does what is in it, and an
        evaluation is due.
        """
        bodies = listing.read_namespaces(self.transport, self.config.settings)
        return (
            None
            if bodies is None
            else tuple(sorted(pack_object(NAMESPACE, body) for body in bodies))
        )

    def _compare_with_deployed(self, evaluation: Evaluation) -> Evaluation:
        """Return an evaluation that is in sync only if the same plan is deployed."""
        in_sync = evaluation.result.in_sync and evaluation.deployment == self.deployed
        in_sync &= not self.full_at or parse_time(self.transport.now()) < parse_time(self.full_at)
        return replace(evaluation, result=replace(evaluation.result, in_sync=in_sync))


def _build_evaluation(context: RunContext, protecting: RunContext | None) -> Evaluation:
    # The copy through JSON turns tuples into lists, as in the report that it is compared with.
    deployment: dict[str, object] = json.loads(json.dumps(fingerprint.build_outputs(context)))
    removed = context.changes.removed
    stale = write_backs.find_stale_fields(context.snapshot, context.plan, context.settings, removed)
    # A target that does not answer is a reason for a run, which waits longer and reports the error.
    in_sync = not context.changes.needs_run and not stale and not context.unread_targets
    refusals = guard.list_refusals(context.changes, context.settings)
    lines = [context.changes.digest, *(refusal.message for refusal in refusals)]
    removals = _count_removals(context.changes)
    work = _compute_work_digest(context, stale, deployment)
    closes = False
    if protecting:
        work = _compute_work_digest(protecting, (), deployment)
        closes = bool(protecting.changes)
    return Evaluation(
        EvaluationResult(in_sync, work, "\n".join(lines) if refusals else "", removals > 0, closes),
        removals if refusals else 0,
        deployment,
    )


def _count_removals(changes: Changes) -> int:
    return len(changes.removed) + len(changes.moved) + len(changes.records.removed)


def _compute_work_digest(
    context: RunContext, stale: Sequence[WriteBack], deployment: Mapping[str, object]
) -> str:
    """Return a digest of all changes that a run would set out to make."""
    changes = context.changes
    parts: list[object] = [
        deployment,
        [resource.key for resource in changes.created],
        [
            [update.live.key, *map(_serialise_field_change, update.fields)]
            for update in changes.updated
        ],
        [live.key for live in changes.removed],
        [[move.live.key, move.resource.key] for move in changes.moved],
        # A host that waits for an object to go is due once the object is gone.
        [waiting.resource.key for waiting in changes.waiting],
        _serialise_record_changes(changes.records),
        changes.register,
        [[write_back.ingress.uid, write_back.what, write_back.applied] for write_back in stale],
        {name: error.kind.value for name, error in context.unread_targets.items()},
    ]
    return hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()


def _serialise_record_changes(changes: RecordChanges) -> list[object]:
    return [
        [[record.host, record.ip] for record in changes.created],
        [[update.record.host, update.record.ip, update.live.ip] for update in changes.updated],
        [[live.host, live.ip] for live in changes.removed],
    ]


def _serialise_field_change(change: FieldChange) -> list[str]:
    return [change.path, repr(change.old), repr(change.new)]
