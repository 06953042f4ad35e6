"""Gathers everything that a run decides on: settings, snapshot, plan and changes.

Every verb that plans calls `gather`. So a review, a deployment and the watcher always make the
same plan for the same cluster.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import field, replace

from pic.backend.state import StackState
from pic.cluster.listing import Transport
from pic.core.errors import TargetError
from pic.core.frozen import frozen
from pic.model.plan import LiveResource, Plan, Snapshot
from pic.model.published import Depth, HostReading, PublicResource
from pic.model.register import StateMemory
from pic.model.resource_id import ResourceId
from pic.planning.changes import Changes
from pic.planning.depths import Focus
from pic.planning.hosts import api_host
from pic.planning.ownership.memory import Memory
from pic.planning.trail import Trail
from pic.report import event_texts
from pic.report.event_texts import EventText
from pic.run import planning, reading, servers
from pic.run.reading import ClusterReader, DetailReader, Reading, SnapshotReader
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.settings.targets import CAPABILITIES
from pic.targets import registry as targets
from pic.targets.base.interface import Declaration


@frozen
class RunContext:
    """Everything that a run has read and planned before it declares anything.

    Attributes:
        reported_warnings: Digests of the warnings that the last run reported as Events.
        unrecorded: The planned resources that the state does not have, by Pulumi name; empty if
            pic has not read the state.
        withheld: The hosts that this run leaves out of the plan, with the live object whose
            deletion they wait for.
        kept: What this run declares exactly as the last one did, by target.
        kept_register: The same for the ConfigMaps of a register that pic may not list.
        closer: How to look at what the reading left open.
        last_hosts: The output `hosts` of the last deployment, if Pangolin does not answer.
        trail: The decisions of the plan.
        repairs: The count of repairs of each host that the engine would not update without it.
    """

    config: StackConfig
    transport: Transport
    snapshot: Snapshot
    plan: Plan
    changes: Changes
    reported_warnings: tuple[str, ...] = ()
    unrecorded: frozenset[str] = frozenset()
    withheld: Mapping[str, LiveResource] = field(default_factory=dict)
    kept: Mapping[str, Sequence[Declaration]] = field(default_factory=dict)
    closer: DetailReader = reading.BLIND
    last_hosts: object = None
    trail: Trail = field(default_factory=Trail, compare=False, repr=False)
    repairs: Mapping[str, str] = field(default_factory=dict)
    kept_register: Sequence[Declaration] = ()

    @property
    def memory(self) -> Memory:
        """What pic remembers. It is derived, so that it is right for each new snapshot."""
        return planning.memory_of(self.config, self.snapshot)

    @property
    def size(self) -> int:
        """The number of hosts that the engine handles: those that stay, come or go."""
        return len(self.plan.resources) + len(self.changes.removed)

    @property
    def settings(self) -> Settings:
        """The settings of the run."""
        return self.config.settings

    @property
    def warnings(self) -> tuple[EventText, ...]:
        """The warnings to report as Events at their Ingresses; none with `pic:events: false`."""
        if not self.settings.events:
            return ()
        # The API server creates nothing in a namespace that is being deleted.
        going = self.going_namespaces
        ingresses = (it for it in self.snapshot.ingresses if it.namespace not in going)
        return event_texts.warnings(self.plan.notices, ingresses)

    @property
    def going_namespaces(self) -> frozenset[str]:
        """The namespaces that Kubernetes is deleting, as far as pic may know."""
        namespaces = self.snapshot.namespaces or ()
        return frozenset(namespace.name for namespace in namespaces if namespace.going)

    @property
    def unread_targets(self) -> dict[str, TargetError]:
        """The active targets that could not be read, each with the reason."""
        unread = self.snapshot.unread
        names = (str(target.name) for target in targets.active(self.settings))
        return {name: unread[name].error for name in names if name in unread}

    @property
    def lacks_hosts(self) -> bool:
        """Whether the target of the hosts did not answer. They are then in no plan, and stay."""
        return any(CAPABILITIES[name].hosts for name in self.unread_targets)

    @property
    def partly_unread(self) -> dict[str, TargetError]:
        """The same for a Pangolin that answers, but has not shown all that a host depends on."""
        return {gap.target: gap.error for gap in self.plan.unread if gap.partly}


def gather(
    config: StackConfig, source: SnapshotReader, new_trail: Callable[[], Trail] = Trail
) -> RunContext:
    """Read, observe what is ours, plan, look closer until that shows no more, and compare.

    If a target does not answer, the run goes on: `RunContext.unread_targets` has the reason.

    Args:
        config: The settings of the run.
        source: A cluster, a snapshot file or manifest files.
        new_trail: Makes the trail of each plan. Explanations need a `FullTrail`.

    Raises:
        SettingsError: Files cannot be read.
        ClusterError: The cluster could not be read completely.
    """
    read = source.read(config.settings)
    snapshot = read.snapshot
    if not read.observed:
        reached = servers.of(read.transport, read.closer.environment)
        snapshot = replace(snapshot, servers={**snapshot.servers, **reached})
        snapshot = read.with_secrets(planning.decided(config, snapshot), config.settings)
    while True:
        trail = new_trail()
        plan = planning.plan_for(config, snapshot, trail)
        closer = read.closer.look(config, snapshot, plan)
        if closer is snapshot:
            break
        del plan  # the watcher keeps its peak of memory, and another plan follows
        snapshot = api_host.explained(closer, config.settings)
    changes = planning.changes_for(config, snapshot, plan)
    return RunContext(
        config, read.transport, snapshot, plan, changes, closer=read.closer, trail=trail
    )


def read_and_plan(
    config: StackConfig,
    transport: Transport,
    environment: Mapping[str, str],
    *,
    focus: Focus | None = None,
    deploys: bool = True,
) -> RunContext:
    """Gather from a cluster; the flags are those of a `DetailReader`."""
    closer = DetailReader(environment, focus=focus or Focus(), deploys=deploys)
    return gather(config, ClusterReader(transport, closer))


def with_memory(situation: RunContext, memory: StateMemory) -> RunContext:
    """Plan again with what the engine's state knows."""
    snapshot = replace(situation.snapshot, state=memory)
    return _planned_again(situation, planning.decided(situation.config, snapshot))


def only_closings(situation: RunContext) -> RunContext:
    """Plan a refused run again, with nothing but its blocks and first logins."""
    # No approved change is deployed, so no digest may be used up.
    settings = replace(situation.settings, acknowledge="")
    config = replace(situation.config, settings=settings, closes_only=True)
    return _planned_again(replace(situation, config=config), situation.snapshot)


def with_details(situation: RunContext, lives: Iterable[LiveResource]) -> RunContext:
    """Read the settings of some resources and plan again, so that a run can declare them."""
    return read_deeper(situation, [it.published for it in lives if it.shallow], Depth.SETTINGS)


def read_deeper(situation: RunContext, ids: Collection[ResourceId], depth: Depth) -> RunContext:
    """Read more of some resources, and plan again."""
    if not ids:
        return situation
    focus = situation.closer.focus
    focus = replace(focus, resources={**focus.resources, **dict.fromkeys(ids, depth)})
    closer = replace(situation.closer, focus=focus)
    return _planned_again(replace(situation, closer=closer), situation.snapshot)


def as_a_run_plans(situation: RunContext) -> RunContext:
    """Plan again from no more than `pic up` reads, so that it accepts the digests of the plan."""
    published = situation.snapshot.published
    if published is None:
        return situation
    closer = replace(situation.closer, focus=Focus(), recent=published.readings)
    listed = with_readings(situation, {}).snapshot
    return _planned_again(replace(situation, closer=closer), listed)


def with_readings(situation: RunContext, readings: Mapping[ResourceId, HostReading]) -> RunContext:
    """Compare the same plan with other readings of single resources. No I/O."""
    snapshot, settings = situation.snapshot, situation.settings
    if snapshot.published is None or snapshot.published.readings == readings:
        return situation
    snapshot = replace(snapshot, published=replace(snapshot.published, readings=readings))
    snapshot = targets.of_hosts(settings).observe(snapshot, situation.memory, settings)
    changes = planning.changes_for(situation.config, snapshot, situation.plan)
    return replace(situation, snapshot=snapshot, changes=changes)


def with_own_records(situation: RunContext, state: StackState | None) -> RunContext:
    """Plan again if the state, or the lack of one, has to say which records are ours."""
    snapshot = situation.snapshot
    for target in targets.active(situation.settings):
        snapshot = target.observe_state(snapshot, state, situation.settings)
    return situation if snapshot is situation.snapshot else _planned_again(situation, snapshot)


def listed_now(situation: RunContext) -> Sequence[PublicResource]:
    """Return the resources that a direct target has now, whoever made them.

    Raises:
        TargetError: It does not answer.
    """
    settings, environment = situation.settings, situation.closer.environment or {}
    return targets.of_hosts(settings).exposed(situation.snapshot, settings, environment)


def _planned_again(situation: RunContext, snapshot: Snapshot) -> RunContext:
    read = Reading(snapshot, situation.transport, situation.closer, observed=True)
    new = gather(situation.config, read, type(situation.trail))
    return replace(
        situation, snapshot=new.snapshot, plan=new.plan, changes=new.changes, trail=new.trail
    )
