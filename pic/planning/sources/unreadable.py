"""Reports the objects that pic could not parse, or may not list."""

from collections.abc import Iterator

from pic.model.ingress import UNLISTED
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan, Snapshot
from pic.settings.kinds import HTTP_ROUTE, POLICY
from pic.settings.parse import ForeignProtection, Settings

_POLICIES = (
    "pic may not list SecurityPolicies, so it cannot warn about a route that only a policy"
    " protects. Grant list on securitypolicies.gateway.envoyproxy.io, or apply the roles of pic"
    " again"
)


def notices(snapshot: Snapshot, settings: Settings, plan: Plan) -> Iterator[Notice]:
    """Yield a notice for each such object, and one for all policies where they matter."""
    for it in snapshot.unreadable:
        if (it.kind, it.name) != (POLICY, UNLISTED):
            yield Notice(Reason.INVALID_OBJECT, Ref(it.kind, it.namespace, it.name), it.problem)
        elif settings.foreign_protection is not ForeignProtection.IGNORE and any(
            # A host that leads through its Gateway has that as its owner, and keeps its policies.
            owner.kind == HTTP_ROUTE
            for resource in plan.resources
            for owner in resource.owners
        ):
            yield Notice(Reason.POLICIES_UNREAD, Ref(POLICY, "", UNLISTED), _POLICIES)
