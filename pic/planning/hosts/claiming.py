"""Turns the sources into claims, which is the first step of planning hosts."""

from types import ModuleType

from pic.model import names
from pic.planning.hosts.claims import Claim, ClaimReader, Claims
from pic.planning.hosts.rules import HostRules
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.selection import select_ingresses
from pic.settings.parse import Settings
lazy from pic.planning.hosts.controllers import claiming as controllers
lazy from pic.planning.hosts.gateway import claiming as routes
lazy from pic.planning.hosts.public_ports import ports


def collect_claims(
    request: PlanRequest, rules: HostRules, inventory: Inventory, notices: NoticeLog
) -> Claims:
    """Return the hosts and ports that each source asks for, whoever gets them in the end."""
    snapshot = request.snapshot
    settings = request.settings
    reader = ClaimReader(rules, inventory, settings, notices)
    for source in snapshot.ingresses:
        for rule in source.rules:
            reader.named_by[names.normalise_or_keep(rule.host)].append(source)
    ingresses = (source for source in snapshot.ingresses if source.kind != names.SERVICE)
    selected, ignored = select_ingresses(
        ingresses, snapshot.classes, settings, notices, rules.absences
    )
    reader.ignored.update(ignored)
    of_hosts = [claim for ingress in selected for claim in reader.claim_hosts(ingress)]
    # An Ingress with an error may still want its hosts, so its live hosts stay as they are.
    for unreadable in snapshot.unreadable:
        of_hosts += reader.claim_unreadable_hosts(unreadable)
    # HTTPRoutes claim last. A route that its Gateway does not accept checks whether another source
    # of its namespace has claimed the host.
    for planner in reversed(load_optional_planners(settings)):
        of_hosts += planner.collect_claims(snapshot, reader)
    of_hosts += reader.select_guessed_claims(of_hosts)
    of_ports: list[Claim] = []
    if names.SERVICE in {source.kind for source in snapshot.ingresses + snapshot.unreadable}:
        of_ports = ports.PortClaims(snapshot, reader).collect()
    return Claims(
        of_hosts=of_hosts,
        of_ports=of_ports,
        ignored=reader.ignored,
        refused=tuple(reader.refused),
        gateways=reader.gateways,
        closed_ports=frozenset(reader.closed_ports),
        named_by=reader.named_by,
    )


def load_optional_planners(settings: Settings) -> list[ModuleType]:
    """Load the modules that plan the sources which `pic:sources` and `pic:controllers` add.

    Each module has two functions. `collect_claims` returns the claims of its sources.
    `require_whole_hosts` runs once each host has an owner, and gives an error to a host of which
    pic could expose only a part.
    """
    planners: list[ModuleType] = []
    if settings.reads_kind(names.HTTP_ROUTE):
        planners.append(routes)
    if settings.controllers:
        planners.append(controllers)
    return planners
