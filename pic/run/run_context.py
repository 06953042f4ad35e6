"""Gathers the context of a run: settings, snapshot, plan and changes.

Every verb that plans calls `gather_context`. So a review, a deployment and the watcher always make
the same plan for the same cluster.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import SettingsError, TargetError
from pic.model.access_control.policy import refuses_everyone
from pic.model.ingress import Ingress
from pic.model.notices import Notice
from pic.model.plan import Plan
from pic.model.published import DetailLevel, HostReading, PublicResource
from pic.model.register import StateMemory
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.decision_log import DecisionLog
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.doubts import select_doubts
from pic.planning.host_statuses import count_refused_hosts
from pic.planning.hosts import api_host
from pic.planning.ownership.memory import Memory
from pic.report import event_texts
from pic.report.event_texts import EventText
from pic.run import plan_steps, readers, servers
from pic.run.readers import ClusterReader, DetailReader, Reading, SnapshotReader
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.settings.targets import CAPABILITIES
from pic.targets import registry as targets
from pic.targets.base.interface import Declaration
lazy from pic.backend.state import StackState


@dataclass(frozen=True, slots=True)
class RunContext:
    """The snapshot, the plan and the changes of a run, before it declares anything.

    Attributes:
        reported_warnings: Digests of the warnings that the last run reported as Events.
        deferred: The hosts that this run leaves out of the plan, with the live object whose
            deletion they wait for.
        kept: The resources that this run declares exactly as the state has them, by target.
        kept_register: The ConfigMaps of the register as the state has them, if pic may not list
            them in the cluster.
        detail_reader: Reads more about single hosts than Pangolin's list of resources shows.
        last_outputs: The stack outputs of the last deployment. Only a final plan has them.
        log: The decisions of the plan.
        repairs: The count of repairs of each host that the engine would not update without it.
    """

    config: StackConfig
    transport: Transport
    snapshot: Snapshot
    plan: Plan
    changes: Changes
    reported_warnings: tuple[str, ...] = ()
    deferred: Mapping[str, LiveResource] = frozendict()
    kept: Mapping[str, Sequence[Declaration]] = frozendict()
    detail_reader: DetailReader = readers.NO_DETAIL_READER
    last_outputs: Mapping[str, object] = frozendict()
    log: DecisionLog = field(default_factory=DecisionLog, compare=False, repr=False)
    repairs: Mapping[str, str] = frozendict()
    kept_register: Sequence[Declaration] = ()

    @property
    def memory(self) -> Memory:
        """The memory of earlier runs, from the register and the state in the snapshot."""
        return plan_steps.build_memory(self.config, self.snapshot)

    def check_target(self) -> None:
        """Refuse to deploy for an operator that nobody has named, and that can expose nothing.

        Raises:
            SettingsError: The stack has no `pic:targets`, no namespace for tunnels and no object.
        """
        if self.config.names_targets or self.settings.has_tunnel_namespace or self.size:
            return
        name = wording.name_setting
        problem = (
            f"{name('targets')} is not set, which means an operator, and {name('tunnelNamespace')}"
            f" does not say where its tunnels are. For Pangolin's Integration API, set"
            f" {name('targets')} to pangolin-api. For an operator, set {name('tunnelNamespace')}"
        )
        raise SettingsError([problem])

    @property
    def size(self) -> int:
        """The number of hosts that the engine handles, whether they stay, come or go."""
        return len(self.plan.resources) + len(self.changes.removed)

    @property
    def kept_down(self) -> set[str]:
        """The hosts that their sources want up, and that the guard closes or does not declare."""
        # A resource of others goes on serving while its take-over is held.
        serving: list[Resource | LiveResource] = [
            live for live in self.snapshot.live if live.offered
        ]
        serving += self.plan.resources
        wanted = {resource.host for resource in self.log.desired.resources if _is_up(resource)}
        return wanted - {resource.host for resource in serving if _is_up(resource)}

    @property
    def refused_count(self) -> int:
        """The number of hosts that sources ask for and that the plan has nothing for."""
        return count_refused_hosts(self.log.desired, self.plan)

    @property
    def settings(self) -> Settings:
        """The settings of the run."""
        return self.config.settings

    @property
    def warnings(self) -> tuple[EventText, ...]:
        """The warnings to report as Events at their Ingresses; none with `pic:events: false`."""
        return event_texts.build_warning_texts(
            self.plan.notices, self.event_sources, self.plan.held
        )

    @property
    def doubts(self) -> list[Notice]:
        """The doubts about the hosts and DNS records that this run creates or changes."""
        return select_doubts(self.plan, self.log.details, self.changes)

    @property
    def event_sources(self) -> list[Ingress]:
        """The sources that can get Events; none with `pic:events: false`."""
        if not self.settings.events:
            return []
        # The API server creates nothing in a namespace that is being deleted.
        going = self.going_namespaces
        return [source for source in self.snapshot.ingresses if source.namespace not in going]

    @property
    def going_namespaces(self) -> frozenset[str]:
        """The namespaces that Kubernetes is deleting, as far as pic may know."""
        namespaces = self.snapshot.namespaces or ()
        return frozenset(namespace.name for namespace in namespaces if namespace.going)

    @property
    def unread_targets(self) -> dict[str, TargetError]:
        """The active targets that could not be read, each with the reason."""
        unread = self.snapshot.unread
        names = (str(target.name) for target in targets.load_active_targets(self.settings))
        return {name: unread[name].error for name in names if name in unread}

    @property
    def lacks_hosts(self) -> bool:
        """Whether the target of the hosts did not answer. The run then leaves all hosts alone."""
        return any(CAPABILITIES[name].hosts for name in self.unread_targets)

    @property
    def partly_unread(self) -> dict[str, TargetError]:
        """The targets that answered but left out something that a host needs, with the error."""
        return {failure.target: failure.error for failure in self.plan.unread if failure.partly}


def gather_context(
    config: StackConfig, source: SnapshotReader, new_log: Callable[[], DecisionLog] = DecisionLog
) -> RunContext:
    """Read a snapshot, plan from it, and return both with the changes that the plan makes.

    If a target does not answer, the run goes on: `RunContext.unread_targets` has the reason.

    Args:
        config: The settings of the run.
        source: A cluster, a snapshot file or manifest files.
        new_log: Makes the log of each plan. Explanations need a `FullDecisionLog`.

    Raises:
        SettingsError: Files cannot be read.
        ClusterError: The cluster could not be read completely.
    """
    reading = source.read(config.settings)
    snapshot = reading.snapshot
    # Complete a new snapshot: add the host names of the API server and of Pulumi's backend, mark
    # the stack's own hosts, and read the Secrets.
    if not reading.observed:
        server_names = servers.find_server_names(
            reading.transport, reading.detail_reader.environment
        )
        snapshot = replace(snapshot, servers={**snapshot.servers, **server_names})
        snapshot = reading.read_secrets(
            plan_steps.with_ownership(config, snapshot), config.settings
        )
    # A plan decides which details are needed, and new details can change the plan.
    while True:
        log = new_log()
        plan = plan_steps.build_plan(config, snapshot, log)
        detailed = reading.detail_reader.read(config, snapshot, plan)
        if detailed is snapshot:
            break
        del plan  # Two plans at once would raise the watcher's peak of memory.
        # If Pangolin's API did not answer, this adds the likely cause to the error.
        snapshot = api_host.explain_api_failure(detailed, config.settings)
    changes = plan_steps.compute_changes(config, snapshot, plan)
    return RunContext(
        config,
        reading.transport,
        snapshot,
        plan,
        changes,
        detail_reader=reading.detail_reader,
        log=log,
    )


def read_and_plan(
    config: StackConfig,
    transport: Transport,
    environment: Mapping[str, str],
    *,
    read_options: ReadOptions | None = None,
    deploys: bool = True,
) -> RunContext:
    """Return the context of a run on a cluster. The keyword arguments go to the `DetailReader`."""
    detail_reader = DetailReader(
        environment, read_options=read_options or ReadOptions(), deploys=deploys
    )
    return gather_context(config, ClusterReader(transport, detail_reader))


def with_state_memory(context: RunContext, memory: StateMemory) -> RunContext:
    """Return the context planned again, with the memory of earlier runs from Pulumi's state."""
    snapshot = replace(context.snapshot, state=memory)
    return _replan_context(context, plan_steps.with_ownership(context.config, snapshot))


def replan_protection_only(context: RunContext) -> RunContext:
    """Return a run that the guard has refused, planned again so that it only adds protection.

    The new plan keeps every host, without the visitors whom its sources refuse.
    """
    # No approved change is deployed, so no digest may be used up.
    settings = replace(context.settings, acknowledge="")
    config = replace(context.config, settings=settings, protects_only=True)
    return _replan_context(replace(context, config=config), context.snapshot)


def read_host_settings(context: RunContext, lives: Iterable[LiveResource]) -> RunContext:
    """Read the backends and access of the given live hosts, and return the context planned again.

    Pangolin's list shows only a part of them, and a run needs all to declare a live host.
    """
    # If `routing` (the paths) is read, the backends and access were read along with it.
    return read_in_detail(
        context,
        [live.pangolin_id for live in lives if not live.routing.is_read],
        DetailLevel.SETTINGS,
    )


def read_in_detail(
    context: RunContext, ids: Collection[ResourceId], level: DetailLevel
) -> RunContext:
    """Read the given Pangolin resources at a detail level, and return the context planned again."""
    if not ids:
        return context
    detail_reader = context.detail_reader.with_level(ids, level)
    return _replan_context(replace(context, detail_reader=detail_reader), context.snapshot)


def read_for_next_plan(
    context: RunContext, ids: Collection[ResourceId], level: DetailLevel
) -> Reading:
    """Read the given Pangolin resources at a detail level, and return the input of a new plan."""
    detail_reader = context.detail_reader.with_level(ids, level)
    snapshot = detail_reader.read(context.config, context.snapshot, context.plan)
    if snapshot is not context.snapshot:
        snapshot = api_host.explain_api_failure(snapshot, context.settings)
    return Reading(snapshot, context.transport, detail_reader, observed=True)


def replan_as_pic_up(context: RunContext, mode: ReadMode = ReadMode.ACCESS) -> RunContext:
    """Return the context with the plan that `pic up` would make.

    A report reads more details of hosts than `pic up` does, which can change the digest of a held
    change. `pic up` accepts only the digests of its own plan.
    """
    published = context.snapshot.published
    if published is None:
        return context
    return replan_from_readings(context, ReadOptions(mode), published.readings)


def replan_from_readings(
    context: RunContext, read_options: ReadOptions, readings: Mapping[ResourceId, HostReading]
) -> RunContext:
    """Return the context of a run that reads less than `readings` have."""
    # Start from a snapshot without readings. The reader takes the readings that the run needs from
    # its cache, `recent`, and sends no new request.
    detail_reader = replace(context.detail_reader, read_options=read_options, recent=readings)
    without_readings = with_readings(context, {}).snapshot
    return _replan_context(replace(context, detail_reader=detail_reader), without_readings)


def with_readings(context: RunContext, readings: Mapping[ResourceId, HostReading]) -> RunContext:
    """Return the context with other details of its live hosts, and with its changes recomputed.

    The plan stays the same, and nothing is read.
    """
    snapshot = context.snapshot
    settings = context.settings
    if snapshot.published is None or snapshot.published.readings == readings:
        return context
    snapshot = replace(snapshot, published=replace(snapshot.published, readings=readings))
    # The target builds the live hosts again from the new readings.
    snapshot = targets.load_host_target(settings).resolve_ownership(
        snapshot, context.memory, settings
    )
    changes = plan_steps.compute_changes(context.config, snapshot, context.plan)
    return replace(context, snapshot=snapshot, changes=changes)


def with_own_records(context: RunContext, state: StackState | None) -> RunContext:
    """Return the context planned again, if Pulumi's state changes which DNS records are ours."""
    snapshot = context.snapshot
    for target in targets.load_active_targets(context.settings):
        snapshot = target.resolve_ownership_by_state(snapshot, state, context.settings)
    return context if snapshot is context.snapshot else _replan_context(context, snapshot)


def fetch_published_resources(context: RunContext) -> Sequence[PublicResource]:
    """Ask the Integration API for all resources that Pangolin has now, whoever made them.

    Raises:
        TargetError: Pangolin does not answer.
    """
    settings = context.settings
    environment = context.detail_reader.environment or {}
    return targets.load_host_target(settings).fetch_exposed_resources(
        context.snapshot, settings, environment
    )


def _replan_context(context: RunContext, snapshot: Snapshot) -> RunContext:
    """Return the context with a new plan for a snapshot, after reading the details it needs."""
    # The stack's own hosts and records are marked already, so `observed` skips that step.
    source = Reading(snapshot, context.transport, context.detail_reader, observed=True)
    new = gather_context(context.config, source, type(context.log))
    return replace(context, snapshot=new.snapshot, plan=new.plan, changes=new.changes, log=new.log)


def _is_up(resource: Resource | LiveResource) -> bool:
    """Say whether a resource declares neither a block nor rules that refuse every visitor."""
    policy = resource.spec.policy
    return not (policy.blocked or refuses_everyone(policy.rules))
