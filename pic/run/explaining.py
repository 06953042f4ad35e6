"""Gathers what an explanation is about: a situation, and the state of each live host."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from functools import cached_property

from pic.cluster import endpoint_slices
from pic.cluster.status import StatusRow
from pic.core.json_values import Raw
from pic.model.endpoints import NOT_LISTED, Endpoints
from pic.model.problems import ReadyState
from pic.model.published import Depth
from pic.planning.explain.chain import Chains
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.explain.steps import Step, as_recorded
from pic.planning.trail import FullTrail
from pic.run import published_status
from pic.run.situation import RunContext, gather, read_deeper
from pic.run.sources import Sources
from pic.run.stack_config import StackConfig
from pic.run.status_checks import records
from pic.settings.kinds import RESOURCE, SERVICE


@dataclass(frozen=True)
class World:
    """What the question is asked about, and what the operator says about each object.

    Attributes:
        objects: As in `published_status.report`, like `by_plan`.
        is_recorded: Whether it was read from a snapshot file.
    """

    situation: RunContext
    rows: Mapping[tuple[str, str], StatusRow] = field(default_factory=dict)
    objects: Sequence[Raw] = ()
    by_plan: bool = True
    endpoints: Endpoints = NOT_LISTED
    is_recorded: bool = False

    @cached_property
    def _chains(self) -> Chains:
        return Chains(self.situation.snapshot, self.situation.settings, self.endpoints)

    def row(self, explained: Explanation) -> StatusRow | None:
        """Return what the operator says about the object of a host; None for nothing."""
        return self.rows.get(explained.live.key) if explained.live else None

    def chain(self, explained: Explanation) -> list[Step]:
        """Return the steps of a request to a host."""
        row = self.row(explained)
        steps = self._chains.of(explained, row.problems if row else None)
        return [as_recorded(it) for it in steps] if self.is_recorded else steps

    def state_json(self, explained: Explanation) -> Mapping[str, object] | None:
        """Return the row of a host as a part of an explanation's JSON."""
        row = self.row(explained)
        if row is None:
            return None
        shown = asdict(row)
        return {name: shown[name] for name in ("readiness", "phase", "message", "url", "binding")}


def read(config: StackConfig, sources: Sources) -> World:
    """Read the cluster, a snapshot file or manifest files, and plan.

    Raises:
        SettingsError: Files cannot be read, or do not fit the flags.
        ClusterError: The cluster could not be read completely.
    """
    if sources.offline:
        return World(gather(config, sources, FullTrail))
    after, _, live = sources.proposed(config.settings)
    # A host lacks nothing that only a branch asks for.
    objects = live.objects.get(RESOURCE, ())
    world = world_of(gather(config, after, FullTrail), objects, by_plan=not sources.branch)
    if sources.snapshot or sources.branch:
        return replace(world, is_recorded=bool(sources.snapshot))
    return with_endpoints(world, live.objects.get(SERVICE, ()))


def with_endpoints(world: World, services: Sequence[Raw]) -> World:
    """List the endpoints of all Services, once for all hosts."""
    situation = world.situation
    endpoints = endpoint_slices.read(situation.transport, situation.settings, services)
    return replace(world, endpoints=endpoints)


def world_of(situation: RunContext, objects: Sequence[Raw], *, by_plan: bool = True) -> World:
    """Return a situation with the state of its hosts."""
    report = published_status.report(situation, objects, by_plan=by_plan)
    return World(situation, {row.key: row for row in report.rows}, objects, by_plan)


def with_ways_in(world: World, explained: Iterable[Explanation]) -> World:
    """Read every way into some hosts, by several requests for each that is in Pangolin itself."""
    ids = frozenset(it.live.published for it in explained if it.live and it.live.published)
    if not ids:
        return world
    situation = read_deeper(world.situation, ids, Depth.WHOLE)
    deeper = world_of(situation, world.objects, by_plan=world.by_plan)
    return replace(world, situation=situation, rows=deeper.rows)


def explainer(situation: RunContext, planned: RunContext | None = None) -> Explainer:
    """Return what explains each host of a situation that was gathered with a `FullTrail`.

    Args:
        situation: All that was read.
        planned: The same as the next run plans it, if that reads less.
    """
    trail, memory = situation.trail, situation.memory
    if not isinstance(trail, FullTrail):
        raise TypeError("only a FullTrail can explain a plan")
    snapshot, plan, changes = situation.snapshot, situation.plan, situation.changes
    failing = (it for it in records.rows(situation) if it.state == ReadyState.ERROR)
    errors = {(it.host, it.family): it.message for it in failing}
    hosts = memory.register.hosts
    offered = {it.digest for it in (planned or situation).plan.held}
    unoffered = frozenset(it.digest for it in plan.held) - offered
    return Explainer(snapshot, situation.settings, plan, changes, trail, hosts, errors, unoffered)
