"""Words the Events of DNS records."""

from pic.model.ingress import managed_hosts
from pic.model.plan import Plan, Snapshot
from pic.targets.base.hooks import Owners, TargetHooks, saying


def _owners(snapshot: Snapshot, plan: Plan) -> Owners:
    before = {host: (it.owner,) for it in snapshot.ingresses for host in managed_hosts([it])}
    return {**before, **{record.host: record.owners for record in plan.records}}


HOOKS = TargetHooks(
    "Pi-hole",
    saying("Pi-hole answers {host} with {ip}"),
    saying("Pi-hole answers {host} with a new address, {ip}"),
    saying("Pi-hole no longer answers {host} with {ip}"),
    owners=_owners,
)
