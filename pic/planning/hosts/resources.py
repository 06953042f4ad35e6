"""Plans the PangolinResources: one for each public host that a selected Ingress claims.

Each step is a module of this package. `selection` decides which Ingresses count. `claims` finds the
public hosts that they claim, and decides who gets a contested one. `merge` combines all claims on a
host into one resource. What differs between targets, they ask `rules`. `ports` adds the
public ports of Services.
"""

from collections.abc import Iterable
from dataclasses import fields, replace
from itertools import chain
from types import ModuleType

from pic.model import names
from pic.model.plan import Resource
from pic.planning.hosts import merge
from pic.planning.hosts.claims import Claim, Claims, Contest
from pic.planning.hosts.contests import settle
from pic.planning.hosts.routes import Resolver, Services
from pic.planning.hosts.rules import HostRules
from pic.planning.ownership import change_reasons
from pic.planning.ownership.inventory import Inventory, left_behind_notices, repaired_label_notices
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import deletions
from pic.planning.sources.foreign import backends
from pic.planning.sources.selection import select
from pic.planning.trail import NoticeLog
from pic.settings import sources


def plan(request: PlanRequest, rules: HostRules, notices: NoticeLog) -> tuple[Resource, ...]:
    """Return one resource for each public host, sorted by host.

    Without an answer of Pangolin itself there is none: its hosts stay as they are.
    """
    request = replace(request, snapshot=backends.guarded(request.snapshot))
    snapshot, settings = request.snapshot, request.settings
    if snapshot.silent:
        return ()
    inventory = Inventory(snapshot.live, request.memory)
    absences = rules.absences
    stack = names.label_value(request.stack)
    merger = merge.Merger(
        rules,
        Resolver(_services(request), settings, absences, h2c=snapshot.schema.h2c),
        inventory,
        snapshot.schema,
        settings,
        stack,
        notices,
        snapshot.now,
        on_cluster=bool(snapshot.cluster_id),
    )
    contests = _contests(request, rules, inventory, notices)
    resources = tuple(filter(None, _merged(request, merger, contests)))
    if ports := _ports(request, merger):
        resources = tuple(sorted((*resources, *ports), key=lambda it: it.host))
    for notice in (
        *repaired_label_notices(inventory, resources),
        *left_behind_notices(inventory, resources),
        *deletions.object_notices(inventory.going, resources, snapshot.now),
        *absences.notices(),
    ):
        notices.put(notice)
    change_reasons.record(request, inventory, resources, notices.trail)
    return resources


def _services(request: PlanRequest) -> Services | None:
    snapshot = request.snapshot
    if request.settings.controllers:
        from pic.planning.hosts.controllers import ways  # noqa: PLC0415 - few runs need it

        snapshot = ways.with_services(snapshot, request.settings)
    listed = snapshot.services
    return None if listed is None else {(it.namespace, it.name): it for it in listed}


def _merged(
    request: PlanRequest, merger: merge.Merger, contests: Iterable[Contest]
) -> Iterable[Resource | None]:
    if not request.settings.has_proxies:
        return map(merger.resource, contests)
    from pic.planning.hosts.proxies.exposure import ProxyExposure  # noqa: PLC0415 - few runs need it

    return map(replace(merger, exposure=ProxyExposure(request, merger.notices)).resource, contests)


def _ports(request: PlanRequest, merger: merge.Merger) -> list[Resource]:
    snapshot = request.snapshot
    services = [it for it in snapshot.ingresses if it.kind == names.SERVICE]
    if not services and not any(it.kind == names.SERVICE for it in snapshot.unreadable):
        return []
    from pic.planning.hosts.public_ports.ports import PortMerger  # noqa: PLC0415 - few runs need it

    shared = {it.name: getattr(merger, it.name) for it in fields(merger)}
    return list(PortMerger(**shared).resources(request, services))


def claims(request: PlanRequest, rules: HostRules, notices: NoticeLog) -> Iterable[Claim]:
    """Return the claims of all sources of hosts, whoever gets them."""
    inventory = Inventory(request.snapshot.live, request.memory)
    claimed, added = _claims(request, rules, inventory, notices)
    return chain(claimed, *added.values())


def _claims(
    request: PlanRequest, rules: HostRules, inventory: Inventory, notices: NoticeLog
) -> tuple[list[Claim], dict[ModuleType, list[Claim]]]:
    """Return the claims of the Ingresses with pic's class, and those of each other planner."""
    snapshot, settings = request.snapshot, request.settings
    reader = Claims(rules, inventory, settings, notices)
    of_hosts = (it for it in snapshot.ingresses if it.kind != names.SERVICE)
    selected = select(of_hosts, snapshot.classes, settings, notices, rules.absences)
    claimed = [claim for ingress in selected for claim in reader.of(ingress)]
    # An Ingress with an error may still want its hosts, so its live hosts stay as they are.
    claimed += [claim for ingress in snapshot.unreadable for claim in reader.of_unreadable(ingress)]
    # The routes claim last, because a detached one looks at the hosts that others have claimed.
    planners = reversed(list(sources.planners(settings)))
    return claimed, {it: it.claims_of(request, reader, inventory, notices) for it in planners}


def _contests(
    request: PlanRequest, rules: HostRules, inventory: Inventory, notices: NoticeLog
) -> Iterable[Contest]:
    """Decide who gets each host."""
    claimed, added = _claims(request, rules, inventory, notices)
    every = chain(claimed, *added.values())
    contests: Iterable[Contest] = settle(every, inventory, request.memory, notices)
    for planner in reversed(added):
        contests = planner.whole_hosts(contests, added[planner], request.snapshot, notices)
    return contests
