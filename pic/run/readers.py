"""Reads snapshots of the cluster and the targets. `pic.run.sources` reads them from files."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import NoReturn, Protocol

from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core.errors import ClusterError
from pic.model.access_control.secrets import Secret
from pic.model.plan import Plan
from pic.model.published import DetailLevel, HostReading
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.planning.detail_levels import ReadOptions
from pic.planning.sources import credentials
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.settings.kinds import BY_NAME, CONFIG_MAP, INGRESS, INGRESS_CLASS
from pic.settings.parse import Settings
from pic.snapshot import assemble, failures
from pic.snapshot.assemble import RawSnapshot
from pic.targets import registry as targets
from pic.targets.base.interface import DetailRequest, HostReader, ReadTimeouts
lazy from pic.cluster import secrets
lazy from pic.snapshot.files import default_class


@dataclass(frozen=True, slots=True)
class DetailReader:
    """Reads the details of a host that Pangolin's list of resources lacks, such as rules and paths.

    Attributes:
        environment: Holds the credentials of the targets. With None, this reader reads nothing.
        read_options: How much to read of each host.
        recent: Details that were read a moment ago and are reused, by the id of their resource.
        deploys: Whether the plan is for a deployment, which must be allowed to get Secrets.
        future_secrets: The Secrets that may not exist yet, since a program or a branch makes them.
        reader: Reads single resources, in place of a new connection.
    """

    environment: Mapping[str, str] | None = field(default=None, repr=False)
    timeouts: ReadTimeouts | None = None
    read_options: ReadOptions = field(default_factory=ReadOptions)
    recent: Mapping[ResourceId, HostReading] = field(default_factory=dict, repr=False)
    deploys: bool = False
    future_secrets: frozenset[tuple[str, str]] = frozenset()
    reader: HostReader | None = field(default=None, repr=False)

    def with_level(self, ids: Iterable[ResourceId], level: DetailLevel) -> DetailReader:
        """Return a reader that also reads the given resources at a detail level."""
        levels = {**self.read_options.resources, **dict.fromkeys(ids, level)}
        return replace(self, read_options=replace(self.read_options, resources=levels))

    def read(self, config: StackConfig, snapshot: Snapshot, plan: Plan) -> Snapshot:
        """Return the snapshot with the details that a plan needs; unchanged if it has them."""
        if self.environment is None:
            return snapshot
        memory = plan_steps.build_memory(config, snapshot)
        request = DetailRequest(
            memory, self.environment, self.timeouts, self.read_options, self.recent, self.reader
        )
        return targets.read_details(snapshot, plan, config.settings, request)


class _NoCluster:
    """The transport of a run on files. Every request fails."""

    def get(self, path: str) -> NoReturn:
        self.request("GET", path, None)

    def now(self) -> NoReturn:
        self.get("/")

    def request(self, method: str, path: str, body: object) -> NoReturn:
        del body
        raise ClusterError(f"a run on files has no cluster for {method} {path}")


NO_DETAIL_READER = DetailReader()
NO_CLUSTER: Transport = _NoCluster()


@dataclass(frozen=True, slots=True)
class Reading:
    """A snapshot, with the means to read more. The defaults suit files, which have no server.

    Attributes:
        observed: Whether the snapshot already marks which hosts and records the stack owns.
    """

    snapshot: Snapshot
    transport: Transport = NO_CLUSTER
    detail_reader: DetailReader = NO_DETAIL_READER
    observed: bool = False

    def read(self, settings: Settings) -> Reading:
        """Return this object unchanged, so that it can serve as a `SnapshotReader`."""
        del settings
        return self

    def read_secrets(self, snapshot: Snapshot, settings: Settings) -> Snapshot:
        """Return the snapshot with the result of reading each Secret that an annotation names."""
        if not settings.reads_secrets or self.transport is NO_CLUSTER:
            return snapshot
        found = secrets.read_all(
            self.transport, credentials.list_needed_secrets(snapshot, settings)
        )
        relevant = {key: secret for key, secret in found.items() if self._is_relevant(key, secret)}
        return replace(snapshot, secrets=relevant)

    def _is_relevant(self, key: tuple[str, str], secret: Secret) -> bool:
        """Say whether planning should see the result of reading a Secret, or assume it is fine.

        `key` is the Secret's namespace and name.
        """
        if secret.is_forbidden:
            # A review may lack the permission to read Secrets. A deployment must have it.
            return self.detail_reader.deploys
        # A Secret that a branch or a program will create is not missing.
        will_exist = key in self.detail_reader.future_secrets
        return not (secret.problem and will_exist)


class SnapshotReader(Protocol):
    """Where a run reads: the cluster, the files of a verb's flags, or an earlier `Reading`."""

    def read(self, settings: Settings) -> Reading:
        """Return a snapshot, with the means to read more."""


@dataclass(frozen=True, slots=True)
class ClusterReader:
    """The cluster and the active targets, as a `SnapshotReader`."""

    transport: Transport
    detail_reader: DetailReader

    def read(self, settings: Settings) -> Reading:
        """Return a new snapshot of the cluster and the active targets."""
        raw = read_raw_snapshot(self.transport, settings, self.detail_reader.environment or {})
        return Reading(assemble_snapshot(raw), self.transport, self.detail_reader)


def read_raw_snapshot(
    transport: Transport, settings: Settings, environment: Mapping[str, str]
) -> RawSnapshot:
    """Return the unparsed contents of the cluster and of the active targets.

    If a target does not answer, the run goes on without its contents: `unread` has the reason.

    Raises:
        ClusterError: The cluster could not be read completely.
    """
    return read_targets(listing.read_snapshot(transport, settings), settings, environment)


def read_ingress_classes(raw: RawSnapshot, transport: Transport) -> RawSnapshot:
    """Add the IngressClasses if pic may list them, because a new Ingress may get the default one.

    Raises:
        ClusterError: They could not be read completely.
    """
    if INGRESS_CLASS in raw.objects or INGRESS not in raw.objects:
        return raw
    try:
        classes = listing.list_objects(transport, listing.Listing(BY_NAME[INGRESS_CLASS]))
    except listing.ForbiddenError:
        return raw
    # Strip pic's annotations from the classes, because a deployment of this stack does not list
    # IngressClasses, and would not see them.
    bare = list(map(default_class.without_pic_annotations, classes))
    return replace(raw, objects={**raw.objects, INGRESS_CLASS: bare})


def read_targets(
    raw: RawSnapshot,
    settings: Settings,
    environment: Mapping[str, str],
    timeouts: ReadTimeouts | None = None,
) -> RawSnapshot:
    """Return the raw snapshot with the contents of the active targets, such as DNS records.

    If a target does not answer, the snapshot has the reason instead.

    Args:
        raw: The contents of the cluster.
        settings: Names the targets, and where to reach them.
        environment: Holds their credentials.
        timeouts: How long to wait for a target. None waits as long as a deployment may.
    """
    for target in targets.load_active_targets(settings):
        raw = target.read(raw, settings, environment, timeouts)
    return raw


def assemble_snapshot(raw: RawSnapshot) -> Snapshot:
    """Parse raw objects into a snapshot, including each stack's record of writes and failures."""
    config_maps = raw.objects.get(CONFIG_MAP, ())
    writes = failures.read_writes(config_maps)
    return replace(assemble.build_snapshot(raw), failures=failures.read(config_maps), writes=writes)
