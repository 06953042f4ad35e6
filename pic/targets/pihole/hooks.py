"""Names the hooks of DNS records, and words their Events."""

from pic.model.plan import Plan, Snapshot
from pic.planning.dns import requests
from pic.targets.base.hooks import CheckHook, Owners, TargetHooks, saying


def _owners(snapshot: Snapshot, plan: Plan) -> Owners:
    before = {
        host: (it.owner,) for it in snapshot.ingresses for host in requests.managed_hosts([it])
    }
    return {**before, **{record.host: record.owners for record in plan.records}}


HOOKS = TargetHooks(
    "Pi-hole",
    saying("pic:pihole-after-create", "Pi-hole answers {host} with {ip}"),
    saying("pic:pihole-after-update", "Pi-hole answers {host} with a new address, {ip}"),
    CheckHook("pic:pihole-before-delete"),
    saying("pic:pihole-after-delete", "Pi-hole no longer answers {host} with {ip}"),
    owners=_owners,
)
