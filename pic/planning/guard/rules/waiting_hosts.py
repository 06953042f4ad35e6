"""Takes away from a waiting host the access that its sources no longer grant.

A host waits while a change of it is held, or while its Ingress has an error. Its owner must still
be able to lock someone out meanwhile. `protectors` finds the sources that count for that, and
`hosts.narrowing` applies their annotations.
"""

from dataclasses import replace

from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.rule_lists import Rules
from pic.model.decisions import Blocked, Fate, Waiting
from pic.model.notices import NO_STOP, Reason
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Cause
from pic.planning.desired import Narrowed
from pic.planning.guard.rules import dashboard_rules
from pic.planning.guard.rules.cases import GuardRun, HostCase
from pic.planning.guard.subjects import HostSubject


def narrow_access(case: HostCase, fate: Fate) -> tuple[Fate, Rules | None, Cause | None]:
    """Return a waiting host without the visitors whom its sources refuse.

    The second result is that of `keep_whole_list`. The third says why the host needs a block, since
    pic cannot write an access that keeps those visitors out; it is None if pic can.
    """
    host = case.live_subject
    if not isinstance(fate, Waiting | Blocked) or host is None or host.live is None:
        return fate, None, None
    fate, own_rules = dashboard_rules.keep_whole_list(case, fate)
    block_cause = None
    if isinstance(fate, Waiting):
        resource, block_cause = _narrow_resource(case.run, host, host.live, fate.resource)
        fate = Waiting(resource)
    if own_rules is not None:
        fate, own_rules = dashboard_rules.review_narrowed_host(fate, host.live, own_rules)
    return fate, own_rules, block_cause


def _narrow_resource(
    run: GuardRun, host: HostSubject, live: LiveResource, resource: Resource
) -> Narrowed:
    # A port has no access. And if pic cannot list Pangolin's private resources, a private host is
    # kept but not declared, so there is nothing to narrow. `adopts` is false for such a host.
    if (
        resource.port
        or host.is_moved_by(resource)
        or not (resource.adopts and run.desired.narrowers)
    ):
        return Narrowed(resource, None)
    sources = run.protectors.find_deciding_sources(host)
    protecting = run.protectors.find_protecting_sources(host) if resource.kept else []
    # A swap of the login method waits for a person, and the old login protects meanwhile.
    is_planned_private = bool(host.planned and host.planned.spec.access.private)
    awaits_new_login = is_planned_private and live.policy.has_login and not live.policy.sso
    narrowed = run.desired.narrowers[0].narrow_host(
        resource, live, sources, protecting, awaits_new_login=awaits_new_login
    )
    if run.desired.obstacles.get(host.id, NO_STOP).reason is Reason.REGISTER_FULL:
        return narrowed._replace(resource=_without_longer_lists(narrowed.resource, resource))
    return narrowed


def _without_longer_lists(narrowed: Resource, kept: Resource) -> Resource:
    """Return a narrowed host with the old version of each list that has grown longer.

    The register, the ConfigMaps in which pic stores each host's access, has no room for more.
    """
    new = narrowed.spec.policy
    old = kept.spec.policy
    longer = [
        part
        for part in (*MEMBERS, Part.EMAILS, Part.RULES)
        if len(str(getattr(new, part) or "")) > len(str(getattr(old, part) or ""))
    ]
    return replace(narrowed, spec=narrowed.spec.with_policy(new.with_parts_from(old, longer)))
