"""Defines the messages of the Events of DNS records."""

from pic.model.ingress import parse_managed_hosts
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.targets.base.hooks import EngineStep, Messages, Owners, TargetHooks, make_event_hook


def _collect_owners(snapshot: Snapshot, plan: Plan) -> Owners:
    records = snapshot.records or ()
    # The engine also deletes a record whose line now belongs to someone else, and so stays.
    foreign = {live.host for live in records} - {live.host for live in records if live.ours}
    before = {
        host: (ingress.owner,)
        for ingress in snapshot.ingresses
        for host in parse_managed_hosts([ingress])
        if host not in foreign
    }
    return {**before, **{record.host: record.owners for record in plan.records}}


def _describe_update(step: EngineStep) -> Messages:
    """Return the Events of an update, unless the record keeps its address."""
    if step.old_outputs.get("ip") == step.inputs.get("ip"):
        return ()
    return make_event_hook("Pi-hole answers {host} with a new address, {ip}")(step)


HOOKS = TargetHooks(
    "Pi-hole",
    make_event_hook("Pi-hole answers {host} with {ip}"),
    _describe_update,
    make_event_hook("Pi-hole no longer answers {host} with {ip}"),
    owners=_collect_owners,
)
