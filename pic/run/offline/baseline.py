"""Takes the plan of the base as deployed, so that the guard can judge a branch by it. No I/O."""

from dataclasses import replace

from pic.model import names
from pic.model.notices import Ending, acknowledging
from pic.model.plan import LiveRecord, LiveResource, Plan, Resource, Snapshot
from pic.model.register import Register, RegisterStatus
from pic.model.resource_id import ResourceId
from pic.planning.decision_log import FullDecisionLog
from pic.run import plan_steps
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings


class Baseline:
    """What a deployment of the base leaves, once all that it holds is approved."""

    def __init__(self, config: StackConfig, snapshot: Snapshot) -> None:
        self._settings = config.settings
        self.plan = Plan()
        empty = self.under(config, snapshot)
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
        refused = _hosts(self.plan, Ending.REFUSED) - {it.host for it in self.plan.resources}
        asked = _hosts(branch, Ending.REFUSED, Ending.HELD, Ending.EXPOSED)
        return tuple(sorted(refused - asked))

    def under(self, config: StackConfig, snapshot: Snapshot) -> Snapshot:
        """Return a snapshot of files with the hosts, the records and the register of the base."""
        register = replace(self.plan.register or Register(), status=RegisterStatus.READ)
        numbered = enumerate(self.plan.resources, 1)
        hosts = [_live(resource, number, self._settings) for number, resource in numbered]
        objects = tuple(it for it in hosts if not it.published)
        snapshot = replace(snapshot, live=objects, registers={config.label: register})
        # A target forgets what it has not read itself, so its contents are added afterwards.
        snapshot = plan_steps.with_ownership(config, snapshot)
        live = (*snapshot.live, *(it for it in hosts if it.published))
        records = None
        if config.settings.capabilities.records or self.plan.records:
            records = tuple(LiveRecord(it.host, it.ip, ours=True) for it in self.plan.records)
        return replace(snapshot, live=live, records=records)


def _hosts(plan: Plan, *endings: Ending) -> set[str]:
    fates = (fate for source in plan.sources for fate in source.hosts)
    return {it.host for it in fates if it.host and it.ending in endings}


def _live(resource: Resource, number: int, settings: Settings) -> LiveResource:
    live = LiveResource(
        *resource.key, str(number), resource.host, resource.labels, spec=resource.spec
    )
    if not settings.capabilities.direct:
        owners = resource.owners if settings.owner_references else ()
        return replace(live, owners=owners, managed=True)
    # Pangolin stores no owners. A deployment finds the source of a host again, but no Gateway.
    if resource.labels.get(names.KIND_LABEL) == names.GATEWAY:
        live = replace(live, labels={**live.labels, names.UID_LABEL: ""})
    if resource.spec.access.private:
        return replace(live, published=ResourceId.of_private(number))
    return replace(live, published=ResourceId(number))
