"""Builds a watcher from the settings and its connections, and runs it."""

import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from pic.cluster import listing
from pic.cluster.listing import ApiTransport, Timeouts
from pic.core import logs, wording
from pic.core.logs import Log
from pic.model.ingress import Owner
from pic.model.names import POD
from pic.run.stack_config import StackConfig
from pic.settings.kinds import choose_register_namespace
from pic.watch import memory
from pic.watch.evaluation import Evaluator
from pic.watch.inputs import follower
from pic.watch.inputs.approvals import PendingApprovals
from pic.watch.inputs.connections import Connections
from pic.watch.inputs.store import ObjectStore
from pic.watch.leader import Leader
from pic.watch.loop import Loop, StopReason
from pic.watch.monitor import alarm_events
from pic.watch.monitor.alarm_events import AlarmEvents
from pic.watch.presence import Presence
from pic.watch.runner.runs import RunLimits, Runs
from pic.watch.schedule import Intervals
from pic.watch.status.health import Health
from pic.watch.status.publisher import Publisher
from pic.watch.status.unready import Unready
from pic.watch.wakeup import Wakeup

# A request must end within the grace period of a pod. The followers and the loop retry by
# themselves, so a request does not.
TIMEOUTS = Timeouts(read=15.0, retries=0)


@dataclass(frozen=True, slots=True, kw_only=True)
class WatchConfig:
    """The settings of a watcher.

    Attributes:
        config: The settings of the stack.
        arguments: The arguments of `pic` for a run, without `--report`.
        environment: The environment of this process and of its runs.
        limits: How long a run may take.
        intervals: When to evaluate and when to start a run.
        stack_flags: The flags with which a user deploys the stack with these settings.
        publish: The command that publishes the status; empty if the watcher publishes none.
    """

    config: StackConfig
    arguments: Sequence[str]
    environment: Mapping[str, str]
    limits: RunLimits
    intervals: Intervals
    stack_flags: str
    publish: Sequence[str] = ()

    def build_run_command(
        self, report: Path, approvals: PendingApprovals | None = None
    ) -> Sequence[str]:
        """Return the command of a run."""
        approved = ("--acknowledge", approvals.digests) if approvals and approvals.digests else ()
        return (sys.executable, "-m", "pic", *self.arguments, *approved, "--report", str(report))


@dataclass(frozen=True, slots=True)
class Dependencies:
    """The connections of a watcher to the cluster and to the process around it.

    Attributes:
        leader: None if this is the only watcher.
        settings_changed: Says whether the settings differ from those at the start, and are valid.
    """

    transport: ApiTransport
    health: Health
    leader: Leader | None
    settings_changed: Callable[[], bool]


def watch_cluster(
    watch_config: WatchConfig, dependencies: Dependencies, wakeup: Wakeup, log: Log = logs.log
) -> StopReason:
    """Watch until a stop is requested, or the settings have changed."""
    config = watch_config.config
    environment = watch_config.environment
    listings = listing.build_listings(config.settings)
    transport = dependencies.transport
    approvals = None
    publisher = None
    if watch_config.publish:
        approvals = PendingApprovals(transport, config, log)
        publisher = Publisher(watch_config.publish, environment, log, wakeup.wake)
    command = partial(watch_config.build_run_command, approvals=approvals)
    events = AlarmEvents(replace(transport, timeouts=alarm_events.TIMEOUTS), log, time.monotonic)
    with ExitStack() as stack:
        # The stack unwinds backwards: the followers end before their connections do.
        stack.callback(transport.pool.clear)
        store = ObjectStore(listings, time.monotonic, wakeup.wake)
        loop = Loop(
            store=store,
            evaluator=Evaluator(config, transport, store, environment),
            runs=Runs(command, environment, log, wakeup.wake, watch_config.limits),
            leader=dependencies.leader,
            health=dependencies.health,
            wakeup=wakeup,
            log=log,
            clock=time.monotonic,
            intervals=watch_config.intervals,
            settings_changed=dependencies.settings_changed,
            renderer=replace(wording.get_renderer(), stack_flags=watch_config.stack_flags),
            presence=Presence(transport, config, log),
            publisher=publisher,
            approvals=approvals,
            events=events if config.settings.events else None,
            connections=Connections(config.settings, environment),
            unready=Unready(
                log, events.transport, _find_own_pod(watch_config, dependencies.leader)
            ),
        )
        stack.enter_context(
            follower.follow_collections(listings, transport, store, log, settings=config.settings)
        )
        # By now all modules are loaded and all long-lived objects exist.
        memory.freeze()
        return loop.run()


def _find_own_pod(watch_config: WatchConfig, leader: Leader | None) -> Owner | None:
    """Return the pod of this watcher; None if it has none, or is to post no Events."""
    settings = watch_config.config.settings
    environment = watch_config.environment
    name = environment.get("POD_NAME")
    if not (name and settings.events):
        return None
    # By default, the Lease is in the namespace of the pod.
    namespace = leader.namespace if leader else choose_register_namespace(settings)
    return Owner(namespace, name, environment.get("POD_UID", ""), POD)
