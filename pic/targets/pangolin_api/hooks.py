"""Has the texts of the Events about resources in Pangolin itself."""

from collections.abc import Sequence

from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.targets.base.hooks import EngineStep, Messages, Owners, TargetHooks, make_event_hook


def _find_event_owners(snapshot: Snapshot, plan: Plan) -> Owners:
    """Return the sources that get the Events of each host: its planned ones, else its live ones."""
    ingresses = snapshot.index_sources()
    owners: dict[str, Sequence[Owner]] = {}
    for live in (resource for resource in snapshot.live if resource.pangolin_id):
        keys = (source.about.key for source in live.sources)
        owners[live.host] = [ingresses[key].owner for key in keys if key in ingresses]
    owners.update({resource.host: resource.owners for resource in plan.resources})
    return owners


def _describe_update(step: EngineStep) -> Messages:
    """Return the Events of an update, unless the step only brings Pulumi's state up to date."""
    if step.inputs.get("host") in step.run.unchanged:
        return ()
    return make_event_hook("{host} is changed in Pangolin")(step)


HOOKS = TargetHooks(
    "Pangolin",
    make_event_hook("{host} is published by Pangolin"),
    _describe_update,
    make_event_hook(
        "{host} is no longer published: its resource in Pangolin is deleted",
    ),
    owners=_find_event_owners,
)
