"""Words the Events of resources in Pangolin itself."""

from collections.abc import Sequence

from pic.model.ingress import Owner
from pic.model.plan import Plan, Snapshot
from pic.targets.base.hooks import Owners, TargetHooks, saying


def _owners(snapshot: Snapshot, plan: Plan) -> Owners:
    """Return who gets the Events of each host: its planned sources, else its live ones."""
    ingresses = snapshot.sources_by_key()
    owners: dict[str, Sequence[Owner]] = {}
    for live in (it for it in snapshot.live if it.pangolin_id):
        keys = (source.about.key for source in live.sources)
        owners[live.host] = [ingresses[key].owner for key in keys if key in ingresses]
    owners.update({it.host: it.owners for it in plan.resources})
    return owners


HOOKS = TargetHooks(
    "Pangolin",
    saying("{host} is published by Pangolin"),
    saying("{host} is changed in Pangolin"),
    saying(
        "{host} is no longer published: its resource in Pangolin is deleted",
    ),
    owners=_owners,
)
