"""Defines the context of a run, which `run_context` gathers and the checks of a plan read."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import SettingsError, TargetError
from pic.model.ingress import Ingress
from pic.model.notices import Notice
from pic.model.plan import Plan
from pic.model.register import NO_ACCEPTANCE
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.changes import Changes
from pic.planning.decision_log import DecisionLog
from pic.planning.doubts import select_doubts
from pic.planning.host_statuses import count_refused_hosts
from pic.planning.ownership.memory import Memory
from pic.report import event_texts
from pic.report.event_texts import EventText
from pic.run import plan_steps, readers
from pic.run.readers import DetailReader
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings
from pic.settings.targets import CAPABILITIES
from pic.targets import registry as targets
from pic.targets.base.interface import Declaration


@dataclass(frozen=True)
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
        unlabelled_buckets: The digits of the register's ConfigMaps that have lost their labels.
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
    kept_register: Sequence[Declaration] = ()
    unlabelled_buckets: frozenset[str] = frozenset()

    @cached_property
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
    def newly_accepted(self) -> set[str]:
        """The hosts at which this run accepts a finding."""
        planned = self.plan.register.acceptances if self.plan.register else {}
        known = self.memory.acceptances if planned else {}
        return {
            host
            for host, accepted in planned.items()
            if accepted.serial > known.get(host, NO_ACCEPTANCE).serial
        }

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
