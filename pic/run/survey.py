"""Reads the hosts once, for both a deployment and its check of protections."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.cluster.listing import Transport
from pic.core.json_values import Raw
from pic.model.published import DetailLevel, HostReading
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.planning.detail_levels import ReadOptions
from pic.planning.ownership.owner_kinds import USABLE
from pic.run import readers, run_context
from pic.run.context import RunContext
from pic.run.readers import DetailReader, Reading
from pic.run.run_context import gather_context
from pic.run.stack_config import StackConfig
from pic.settings.kinds import RESOURCE

type Readings = Mapping[ResourceId, HostReading]


@dataclass(frozen=True, slots=True)
class Survey:
    """What a run has read: who gets into each protected host, or all that `pic status` reads.

    Attributes:
        listed: The snapshot from before pic asked for single hosts.
        objects: The operator's objects, with their status.
    """

    context: RunContext
    listed: Snapshot
    objects: Sequence[Raw]

    def plan_deployment(self, read_options: ReadOptions) -> RunContext:
        """Return the context of a run that repairs every difference, without a new request.

        Its plan sees only what `pic up --full` would read, so both have the same digests. A host
        that the survey could not read is planned as in a run that has only `read_options`.
        """
        context = self.context
        if self.listed.published is None or context.detail_reader.read_options == read_options:
            return context
        if context.snapshot.published is None:
            # One host that gets no response must not delay the block of another.
            reader = replace(context.detail_reader, read_options=read_options)
            return gather_context(context.config, Reading(self.listed, context.transport, reader))
        readings = context.snapshot.published.readings
        levels = dict(read_options.resources)
        memory = context.memory
        for live in context.snapshot.live:
            reading = readings.get(live.pangolin_id)
            # A plan would write an unread host blindly, and do so again in every run.
            if reading and not reading.problem and memory.classify_owner(live) in USABLE:
                levels[live.pangolin_id] = DetailLevel.SETTINGS
        final = {key: replace(reading, is_final=True) for key, reading in readings.items()}
        return run_context.replan_from_readings(
            context, ReadOptions(read_options.mode, levels), final
        )

    def select_readings(self, *, without: Collection[str]) -> Readings:
        """Return the readings of all hosts but some."""
        snapshot = self.context.snapshot
        readings = snapshot.published.readings if snapshot.published else {}
        return {
            live.pangolin_id: readings[live.pangolin_id]
            for live in snapshot.live
            if live.pangolin_id in readings and live.host not in without
        }


def read_survey(
    config: StackConfig,
    transport: Transport,
    environment: Mapping[str, str],
    known: Readings,
    read_options: ReadOptions,
) -> Survey:
    """Read the cluster, the lists of the targets, and each host that is not `known`.

    A known host is read too if its row in Pangolin's list has changed.

    Raises:
        ClusterError: The cluster could not be read completely.
    """
    raw = readers.read_raw_snapshot(transport, config.settings, environment)
    listed = readers.assemble_snapshot(raw)
    if listed.published:
        rows = (row for row in listed.published.resources if row.id in known)
        readings = {row.id: known[row.id] for row in rows if known[row.id].question.row == row}
        listed = replace(listed, published=replace(listed.published, readings=readings))
    # As in any deployment, a Secret that the account may not read counts as unusable.
    reader = DetailReader(environment, read_options=read_options, deploys=True)
    context = gather_context(config, Reading(listed, transport, reader))
    return Survey(context, listed, raw.objects.get(RESOURCE, ()))
