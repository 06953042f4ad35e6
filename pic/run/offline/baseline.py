"""Treats the base commit's plan as deployed, so that the guard can judge a branch. No I/O."""

from dataclasses import replace

from pic.model.notices import Ending, acknowledging
from pic.model.plan import LiveRecord, Plan, Snapshot
from pic.model.register import Register, RegisterStatus
from pic.planning.decision_log import FullDecisionLog
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.targets import registry


class Baseline:
    """The hosts, records and register that a deployment of the base commit would leave.

    Every change that the guard would hold counts as approved.
    """

    def __init__(self, config: StackConfig, snapshot: Snapshot) -> None:
        """Plan the base's files against an empty stack, and again with all holds approved."""
        self._settings = config.settings
        # `deployed_in` reads the plan, so an empty plan gives a snapshot in which nothing is live.
        self.plan = Plan()
        empty = self.deployed_in(config, snapshot)
        self.plan = plan_steps.plan_for(config, empty, FullDecisionLog())
        if self.plan.held:
            approving = replace(config.settings, acknowledge=acknowledging(self.plan.held))
            self.plan = plan_steps.plan_for(
                replace(config, settings=approving), empty, FullDecisionLog()
            )

    def refused_and_dropped(self, branch: Plan) -> tuple[str, ...]:
        """Return the hosts that the base refuses, and that the branch no longer asks for.

        A stack may have kept such a host from an earlier commit, and would then remove it.
        """
        refused = _hosts_with_ending(self.plan, Ending.REFUSED) - {
            it.host for it in self.plan.resources
        }
        asked = _hosts_with_ending(branch, Ending.REFUSED, Ending.HELD, Ending.EXPOSED)
        return tuple(sorted(refused - asked))

    def deployed_in(self, config: StackConfig, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot as if the base were deployed, with hosts, records and register."""
        register = replace(self.plan.register or Register(), status=RegisterStatus.READ)
        hosts = [
            registry.of_hosts(self._settings).as_deployed(resource, number, self._settings)
            for number, resource in enumerate(self.plan.resources, 1)
        ]
        # `is_observed` is true for a host of the Integration API, and false for an operator's
        # object.
        objects = tuple(it for it in hosts if not it.is_observed)
        snapshot = replace(snapshot, live=objects, registers={config.label: register})
        # `with_ownership` drops the hosts and records that no target has read, so they come later.
        snapshot = plan_steps.with_ownership(config, snapshot)
        live = (*snapshot.live, *(it for it in hosts if it.is_observed))
        records = None
        if config.settings.capabilities.records or self.plan.records:
            records = tuple(LiveRecord(it.host, it.ip, ours=True) for it in self.plan.records)
        return replace(snapshot, live=live, records=records)


def _hosts_with_ending(plan: Plan, *endings: Ending) -> set[str]:
    """Return the hosts whose planning had one of the given results, such as refused or held."""
    fates = (fate for source in plan.sources for fate in source.hosts)
    return {it.host for it in fates if it.host and it.ending in endings}
