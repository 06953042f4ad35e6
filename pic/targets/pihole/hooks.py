"""Defines the messages of the Events of DNS records."""

from pic.model.ingress import parse_managed_hosts
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.targets.base.hooks import Owners, TargetHooks, make_event_hook


def _collect_owners(snapshot: Snapshot, plan: Plan) -> Owners:
    before = {
        host: (ingress.owner,)
        for ingress in snapshot.ingresses
        for host in parse_managed_hosts([ingress])
    }
    return {**before, **{record.host: record.owners for record in plan.records}}


HOOKS = TargetHooks(
    "Pi-hole",
    make_event_hook("Pi-hole answers {host} with {ip}"),
    make_event_hook("Pi-hole answers {host} with a new address, {ip}"),
    make_event_hook("Pi-hole no longer answers {host} with {ip}"),
    owners=_collect_owners,
)
