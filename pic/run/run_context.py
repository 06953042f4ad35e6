"""Gathers the context of a run: settings, snapshot, plan and changes.

Every verb that plans calls `gather_context`. So a review, a deployment and the watcher always make
the same plan for the same cluster.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from pic.cluster.listing import Transport
from pic.model.published import DetailLevel, HostReading, PublicResource
from pic.model.register import StateMemory
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.decision_log import DecisionLog
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.planning.hosts import api_host
from pic.run import plan_steps, servers
from pic.run.context import RunContext
from pic.run.readers import ClusterReader, DetailReader, Reading, SnapshotReader
from pic.run.stack_config import StackConfig
from pic.targets import registry as targets
lazy from pic.backend.state import StackState
lazy from pic.run import protection_findings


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
    context = RunContext(
        config,
        reading.transport,
        snapshot,
        plan,
        changes,
        detail_reader=reading.detail_reader,
        log=log,
    )
    return _with_settled_acceptances(context, new_log)


def _with_settled_acceptances(
    context: RunContext, new_log: Callable[[], DecisionLog]
) -> RunContext:
    """Return a context whose register gains the accepted findings, and loses those that are gone.

    Only the check of a finished plan knows the findings, so a change of them needs a second plan.
    """
    config, register = context.config, context.plan.register
    if register is None or context.lacks_hosts or config.protects_only:
        return context
    known = register.acceptances
    given = config.settings.given_digests
    if not (given or any(acceptance.facts for acceptance in known.values())):
        return context
    settled, used = protection_findings.settle_acceptances(context, known)
    if settled == known:
        return context
    # The guard would warn of these digests, because they approve no change.
    others = ",".join(digest for digest in given if digest not in used)
    config = replace(config, settings=replace(config.settings, acknowledge=others))
    log = new_log()
    plan = plan_steps.build_plan(config, context.snapshot, log, settled)
    changes = plan_steps.compute_changes(config, context.snapshot, plan)
    return replace(context, plan=plan, changes=changes, log=log)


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


def confirm_missing_resources(context: RunContext, state: StackState) -> RunContext:
    """Ask for each resource that the state has and Pangolin's list lacks, and plan again."""
    published = context.snapshot.published
    listed = {row.id for row in published.resources} if published else set()
    has_private = published and published.private_asked and not published.private_unread
    missing = {
        stored.pangolin_id: name.partition("/")[0]
        for name, stored in state.resources.items()
        if stored.pangolin_id not in listed
        and (stored.pangolin_id.public or (stored.pangolin_id.private and has_private))
    }
    if not (published and missing):
        return context
    read_options = replace(context.detail_reader.read_options, deployed=missing)
    detail_reader = replace(context.detail_reader, read_options=read_options)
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
