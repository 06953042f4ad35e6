"""Plans the PangolinResources: one for each public host that a selected Ingress claims.

Each step is a module of this package. `selection` decides which Ingresses count. `claims` finds the
public hosts that they claim, and decides who gets a contested one. `merge` combines all claims on a
host into one resource.
"""

from collections.abc import Iterable, Sequence

from pic.model import names
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Resource, Snapshot
from pic.planning.hosts import merge
from pic.planning.hosts.backends import Resolver
from pic.planning.hosts.claims import Claim, Claims, Contest
from pic.planning.hosts.contests import settle
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import departures
from pic.planning.ownership.inventory import Inventory, left_behind_notices, repaired_label_notices
from pic.planning.ownership.request import PlanRequest
from pic.planning.sources import deletions
from pic.planning.sources.absences import Absences
from pic.planning.sources.selection import select
from pic.settings.parse import Settings
from pic.targets.operator.tunnels import Tunnels
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.sites import Sites


def plan(request: PlanRequest, notices: NoticeLog) -> tuple[Resource, ...]:
    """Return one resource for each public host, sorted by host.

    Without an answer of Pangolin itself there is none: its hosts stay as they are.
    """
    snapshot, settings = request.snapshot, request.settings
    if snapshot.silent:
        return ()
    inventory = Inventory(snapshot.live, request.memory)
    absences = Absences(snapshot.files)
    tunnels = Sites(snapshot) if settings.publishes else Tunnels(snapshot, settings, absences)
    claims = Claims(tunnels, inventory, settings, notices)
    selected = select(snapshot.ingresses, snapshot.classes, settings, notices, absences)
    claimed = [claim for ingress in selected for claim in claims.of(ingress)]
    # An Ingress with an error may still want its hosts, so its live hosts stay as they are.
    claimed += [claim for ingress in snapshot.unreadable for claim in claims.of_unreadable(ingress)]
    stack = names.label_value(request.stack)
    merger = merge.Merger(
        _resolver(snapshot, settings, absences),
        inventory,
        snapshot.schema,
        settings,
        stack,
        notices,
        snapshot.now,
        on_cluster=bool(snapshot.cluster_id),
        published=snapshot.published,
        unmoved=publishing.unmoved(snapshot, request.memory, settings),
    )
    contests = _contests(request, claimed, claims, inventory, notices)
    resources = tuple(filter(None, map(merger.resource, contests)))
    for notice in (
        *(() if settings.publishes else _too_many(snapshot, resources, settings.operator_limit)),
        *repaired_label_notices(inventory, resources),
        *left_behind_notices(inventory, resources),
        *deletions.object_notices(inventory.going, resources, snapshot.now),
        *absences.notices(),
    ):
        notices.put(notice)
    departures.record(request, inventory, resources, notices.trail)
    return resources


def _contests(
    request: PlanRequest,
    claimed: Sequence[Claim],
    claims: Claims,
    inventory: Inventory,
    notices: NoticeLog,
) -> Iterable[Contest]:
    """Add the claims of routes to those of Ingresses, and decide who gets each host."""
    if not request.settings.reads(names.HTTP_ROUTE):
        return settle(claimed, inventory, request.memory, notices)
    # Only stacks with routes spend time and memory on these modules.
    from pic.planning.hosts.gateway import claiming, whole_hosts  # noqa: PLC0415

    of_routes = claiming.RouteClaims(request, claims, inventory, notices).all()
    contests = settle([*claimed, *of_routes], inventory, request.memory, notices)
    return whole_hosts.judged(contests, of_routes, request.snapshot, notices)


def _too_many(snapshot: Snapshot, planned: Sequence[Resource], limit: int) -> Sequence[Notice]:
    """Report that the cluster has more objects than the operator can find in Pangolin."""
    # What pic gives up stays in Pangolin, so live objects count that the plan does not have.
    count = len({it.key for it in snapshot.live} | {it.key for it in planned})
    if not limit or count <= limit:
        return ()
    message = (
        f"there are {count} PangolinResources, but the operators that pic knows find only {limit}"
        " in Pangolin: the others may never be ready, and may not get a login or a block that is"
        " added later"
    )
    return (Notice(Reason.TOO_MANY_HOSTS, Ref("Setting", "", "operatorLimit"), message),)


def _resolver(snapshot: Snapshot, settings: Settings, absences: Absences) -> Resolver:
    if snapshot.services is None:
        return Resolver(None, settings, absences)
    services = {(service.namespace, service.name): service for service in snapshot.services}
    return Resolver(services, settings, absences)
