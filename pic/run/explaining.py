"""Reads what an explanation is about, from the cluster, a snapshot file or manifest files."""

from collections.abc import Mapping
from dataclasses import field

from pic.cluster import status
from pic.cluster.status import StatusReport, StatusRow
from pic.core.frozen import frozen
from pic.model.plan import Plan, Snapshot
from pic.model.register import Register
from pic.planning.changes import Changes
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.ownership.memory import recall
from pic.planning.trail import FullTrail
from pic.run import planning, reading
from pic.run.planning import Closer
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE
from pic.snapshot.files import branch
from pic.snapshot.files.branch import Branch, propose
from pic.snapshot.files.manifests import FileOptions


@frozen
class Sources:
    """Where to read what is explained.

    Attributes:
        manifests: Manifest files, which replace live objects or stand alone.
        offline: Whether to read the manifest files alone.
        complete: Whether the files have all objects of the kinds that they have.
        snapshot: The path of a snapshot file; empty for the cluster.
    """

    manifests: tuple[str, ...] = ()
    options: FileOptions = field(default_factory=FileOptions)
    offline: bool = False
    complete: bool = False
    snapshot: str = ""


@frozen
class World:
    """What the question is asked about, and what the operator says about each object."""

    config: StackConfig
    snapshot: Snapshot
    rows: Mapping[tuple[str, str], StatusRow] = field(default_factory=dict)
    closer: Closer = planning.BLIND

    @property
    def register(self) -> Register:
        """What pic remembers."""
        return recall(self.snapshot, self.config.ownership, self.config.settings).register

    def row(self, explained: Explanation) -> StatusRow | None:
        """Return what the operator says about the object of a host; None for nothing."""
        return self.rows.get(explained.live.key) if explained.live else None


def read(config: StackConfig, sources: Sources, environment: Mapping[str, str]) -> World:
    """Read the cluster, a snapshot file or manifest files.

    Raises:
        SettingsError: Files cannot be read, or do not fit the flags.
        ClusterError: The cluster could not be read completely.
    """
    settings = config.settings
    if sources.offline:
        snapshot = branch.offline_snapshot(
            sources.manifests, settings, sources.options, complete=sources.complete
        )
        return World(config, planning.decided(config, snapshot))
    raw = reading.read_cluster_or_file(settings, environment, sources.snapshot)
    report = status.build_report(raw.objects.get(RESOURCE, ()), config.ownership)
    raw = propose(raw, Branch(sources.manifests, options=sources.options), settings).after
    snapshot = planning.decided(config, reading.assembled(raw))
    # A snapshot file holds all that may be read.
    closer = planning.BLIND if sources.snapshot else Closer(environment)
    if settings.publishes:
        # It imports the client of the cluster, which runs on files do not need.
        from pic.run import published_status  # noqa: PLC0415

        snapshot, report = published_status.inspected(config, snapshot, closer)
        if sources.manifests:
            # A host lacks nothing that only a branch asks for.
            report = published_status.build_report(config, snapshot)
    return World(config, snapshot, _rows(report), closer)


def _rows(report: StatusReport) -> Mapping[tuple[str, str], StatusRow]:
    return {row.key: row for row in report.rows}


def explainer(world: World) -> Explainer:
    """Plan, and return what explains each host."""
    trails = Trails()
    snapshot, plan = planning.planned(world.config, world.snapshot, world.closer, trails)
    changes = planning.changes_for(world.config, snapshot, plan)
    return explainer_of(world.config, snapshot, plan, changes, trails.last)


class Trails:
    """Makes the trail of each plan, and keeps the last one."""

    def __init__(self) -> None:
        self.last = FullTrail()

    def __call__(self) -> FullTrail:
        """Return the trail of another plan."""
        self.last = FullTrail()
        return self.last


def explainer_of(
    config: StackConfig, snapshot: Snapshot, plan: Plan, changes: Changes, trail: FullTrail
) -> Explainer:
    """Return what explains each host of a plan that was made before."""
    register = recall(snapshot, config.ownership, config.settings).register
    judged = bool(config.ownership.stack)
    return Explainer(snapshot, config.settings, plan, changes, trail, register.hosts, judged)
