"""Gathers what an explanation is about: a situation, and the state of each live host."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, field

from pic.cluster.status import StatusRow, operator_line
from pic.core.frozen import frozen
from pic.core.json_values import Raw
from pic.model.published import Depth
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.trail import FullTrail
from pic.run import published_status
from pic.run.situation import Situation, gather, read_deeper
from pic.run.sources import Sources
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE


@frozen
class World:
    """What the question is asked about, and what the operator says about each object.

    Attributes:
        objects: As in `published_status.report`, like `by_plan`.
    """

    situation: Situation
    rows: Mapping[tuple[str, str], StatusRow] = field(default_factory=dict)
    objects: Sequence[Raw] = ()
    by_plan: bool = True

    def row(self, explained: Explanation) -> StatusRow | None:
        """Return what the operator says about the object of a host; None for nothing."""
        return self.rows.get(explained.live.key) if explained.live else None

    def state_lines(self, explained: Explanation) -> list[str]:
        """Return the same as lines of an explanation."""
        row = self.row(explained)
        return [operator_line(row)] if row else []

    def state_json(self, explained: Explanation) -> Mapping[str, object] | None:
        """Return the same as a part of an explanation's JSON."""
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
    return world_of(gather(config, after, FullTrail), objects, by_plan=not sources.branch)


def world_of(situation: Situation, objects: Sequence[Raw], *, by_plan: bool = True) -> World:
    """Return a situation with the state of its hosts."""
    report = published_status.report(situation, objects, by_plan=by_plan)
    return World(situation, {row.key: row for row in report.rows}, objects, by_plan)


def with_ways_in(world: World, explained: Iterable[Explanation]) -> World:
    """Read every way into some hosts, by several requests for each that is in Pangolin itself."""
    ids = frozenset(it.live.published for it in explained if it.live and it.live.published)
    if not ids:
        return world
    return world_of(
        read_deeper(world.situation, ids, Depth.WHOLE), world.objects, by_plan=world.by_plan
    )


def explainer(situation: Situation) -> Explainer:
    """Return what explains each host of a situation that was gathered with a `FullTrail`."""
    trail, memory = situation.trail, situation.memory
    if not isinstance(trail, FullTrail):
        raise TypeError("only a FullTrail can explain a plan")
    snapshot, plan, changes = situation.snapshot, situation.plan, situation.changes
    hosts, judged = memory.register.hosts, bool(memory.ownership.stack)
    return Explainer(snapshot, situation.settings, plan, changes, trail, hosts, judged)
