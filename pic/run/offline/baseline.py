"""Treats the base commit's plan as deployed, so that the guard can judge a branch. No I/O."""

from collections.abc import Collection
from dataclasses import replace

from pic.model.host_status import NO_STATUS, PlanState
from pic.model.ingress import Ingress
from pic.model.notices import Ending, format_approval_digests
from pic.model.plan import Plan
from pic.model.register import Register, RegisterStatus
from pic.model.resources import LiveRecord
from pic.model.snapshot import Snapshot
from pic.planning.decision_log import FullDecisionLog
from pic.planning.sources import annotations
from pic.planning.sources.keys import NAMES, PREFIX, REQUIRE_LOGIN
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.settings.parse import ForeignProtection
from pic.targets import registry


class Baseline:
    """The hosts, records and register that a deployment of the base commit would leave.

    Every change that the guard would hold counts as approved.
    """

    def __init__(
        self, config: StackConfig, snapshot: Snapshot, earlier: Plan | None = None
    ) -> None:
        """Plan the base's files against an empty stack, or after an `earlier` deployment."""
        self._config = config
        self._snapshot = snapshot
        self._settings = config.settings
        # `build_deployed_snapshot` reads the plan, so with an empty plan nothing is live.
        self.plan = earlier or Plan()
        self._simulate_deployment()

    def _simulate_deployment(self) -> None:
        """Plan the files on top of the present plan, and again with all holds approved."""
        config = self._config
        deployed = self.build_deployed_snapshot(config, self._snapshot)
        self.plan = plan_steps.build_plan(config, deployed, FullDecisionLog())
        if self.plan.held:
            approving = replace(
                config.settings, acknowledge=format_approval_digests(self.plan.held)
            )
            self.plan = plan_steps.build_plan(
                replace(config, settings=approving), deployed, FullDecisionLog()
            )

    @property
    def refused(self) -> set[str]:
        """The names that are refused to a source, and that their status leaves out of Pangolin.

        The status in Pi-hole does not count: a DNS name is among them even if another source has
        its record.
        """
        return {
            host
            for host in _select_hosts_by_ending(self.plan, Ending.REFUSED)
            if self.plan.statuses.get(host, NO_STATUS).exposure in (PlanState.REFUSED, None)
        }

    def assume_online(self, hosts: Collection[str]) -> Baseline:
        """Return the baseline if some refused hosts were online before their sources' mistakes."""
        flawed = {
            source.about
            for source in self.plan.sources
            if any(outcome.host in hosts for outcome in source.hosts)
        }
        sources = tuple(
            _without_mistakes(source) if source.about in flawed else source
            for source in self._snapshot.ingresses
        )
        # With this value, no protection of another controller refuses a host.
        lenient = replace(self._settings, foreign_protection=ForeignProtection.WARN)
        earlier = Baseline(
            replace(self._config, settings=lenient), replace(self._snapshot, ingresses=sources)
        )
        return Baseline(self._config, self._snapshot, earlier.plan)

    def list_dropped_refused_hosts(self, branch: Plan) -> tuple[str, ...]:
        """Return the hosts that the base refuses, and that the branch no longer asks for.

        A stack may have kept such a host from an earlier commit, and would then remove it.
        """
        # A status does not say whether a source asks: a host whose removal is held has one too.
        asked = _select_hosts_by_ending(branch, Ending.REFUSED, Ending.HELD, Ending.EXPOSED)
        return tuple(sorted(self.refused - asked))

    def list_newly_refused_hosts(self, branch: Plan) -> tuple[str, ...]:
        """Return the hosts that the branch asks for in vain, unless the base refuses them too."""
        served = _select_hosts_by_ending(branch, Ending.HELD, Ending.EXPOSED)
        return tuple(
            sorted(_select_hosts_by_ending(branch, Ending.REFUSED) - served - self.refused)
        )

    def build_deployed_snapshot(self, config: StackConfig, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot as if the base were deployed, with hosts, records and register."""
        register = replace(self.plan.register or Register(), status=RegisterStatus.READ)
        hosts = [
            registry.load_host_target(self._settings).predict_live_resource(
                resource, number, self._settings
            )
            for number, resource in enumerate(self.plan.resources, 1)
        ]
        # `is_observed` is true for a host of the Integration API, and false for an operator's
        # object.
        objects = tuple(host for host in hosts if not host.is_observed)
        snapshot = replace(snapshot, live=objects, registers={config.label: register})
        # `with_ownership` drops the hosts and records that no target has read, so they come later.
        snapshot = plan_steps.with_ownership(config, snapshot)
        live = (*snapshot.live, *(host for host in hosts if host.is_observed))
        records = None
        if config.settings.capabilities.records or self.plan.records:
            records = tuple(
                LiveRecord(record.host, record.ip, ours=True) for record in self.plan.records
            )
        return replace(snapshot, live=live, records=records)


def _without_mistakes(source: Ingress) -> Ingress:
    """Return a source with only those of pic's annotations that it can deploy."""
    invalid = annotations.read(source.annotations, namespace=source.namespace).invalid
    sound = {f"{PREFIX}{name}" for name in NAMES if name not in (*invalid, REQUIRE_LOGIN)}
    kept = {key: value for key, value in source.annotations.items() if key in sound}
    return replace(source, annotations=kept, labels={})


def _select_hosts_by_ending(plan: Plan, *endings: Ending) -> set[str]:
    """Return the hosts whose planning had one of the given results, such as refused or held."""
    outcomes = (outcome for source in plan.sources for outcome in source.hosts)
    return {outcome.host for outcome in outcomes if outcome.host and outcome.ending in endings}
