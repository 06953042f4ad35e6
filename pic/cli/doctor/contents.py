"""Checks what the cluster has for the hosts: how many Ingresses count, tunnels and base domains.

It plans as a run does, and reads the findings from the plan, so that no rule is decided twice.
"""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from functools import partial

from pic.cli.doctor import public_dns
from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.resolver import Resolver
from pic.model.names import HTTP_ROUTE, SOURCE_KINDS
from pic.model.notices import Ending, Reason
from pic.model.operators import or_the_api
from pic.model.plan import Plan, Snapshot
from pic.planning.decision_log import FullDecisionLog
from pic.report.findings import Finding, failed, not_needed, passed, run_check, skipped, warned
from pic.report.layout import groups
from pic.run.readers import Reading, assembled
from pic.run.run_context import gather
from pic.run.stack_config import StackConfig
from pic.settings.parse import Settings

INGRESSES, TUNNELS, DOMAINS = CHECKS = ("ingresses", "tunnels", "domains")
GATEWAYS = "gateways"
NO_DOMAIN = "add and verify a base domain in the dashboard of Pangolin under Domains"
_TUNNEL_REASONS = (Reason.TUNNEL_NOT_FOUND, Reason.TUNNEL_NOT_READY, Reason.ORGANIZATION_NOT_FOUND)
_ROUTE_REASONS = (Reason.ROUTE_NOT_ATTACHED, Reason.ROUTE_UNSUPPORTED, Reason.REF_NOT_PERMITTED)
_DOMAIN_REASONS = (Reason.DOMAIN_NOT_VERIFIED,)


def examine(
    transport: Transport, config: StackConfig, unreadable: str = "", resolve: Resolver | None = None
) -> Iterator[Finding]:
    """Yield the findings.

    Args:
        transport: The connection to the cluster.
        config: The settings, and whose the objects are.
        unreadable: Why the cluster cannot be read, if an earlier check has found that out.
        resolve: Looks up the public hosts; None leaves that check out.
    """
    check = partial(_examine, transport, config, resolve)
    findings = [] if unreadable else run_check(INGRESSES, check)
    yield from findings
    known = {finding.name for finding in findings}
    reason = unreadable or "the cluster cannot be read"
    yield from (skipped(name, reason) for name in CHECKS if name not in known)


def _examine(
    transport: Transport, config: StackConfig, resolve: Resolver | None
) -> Iterator[Finding]:
    # The targets have checks of their own, so only the cluster is read.
    settings = config.settings
    read = Reading(assembled(listing.read_snapshot(transport, settings)), transport)
    context = gather(config, read, FullDecisionLog)
    snapshot = context.snapshot
    plan = context.plan
    yield _ingresses(plan)
    if resolve:
        yield from public_dns.examine(plan, settings, resolve)
    if settings.capabilities.hosts and settings.reads(HTTP_ROUTE):
        yield from _gateways(snapshot, plan, settings)
    if not settings.capabilities.objects:
        yield from map(not_needed, (TUNNELS, DOMAINS))
        return
    yield from _tunnels(snapshot, plan, settings)
    yield from _domains(snapshot, plan)


def _ingresses(plan: Plan) -> Finding:
    sources = [source for source in plan.sources if source.about.kind in SOURCE_KINDS]
    ours = sum(source.ending is not Ending.IGNORED for source in sources)
    count = f"{len(sources)} in the cluster, {ours} of them for this stack"
    if sources and not ours:
        advice = (
            f"run {wording.command('plan')} --all to see why. To expose some Ingresses of another"
            f" controller, see {wording.command('help')} keep-your-ingress-controller"
        )
        return warned(INGRESSES, count, advice)
    return passed(INGRESSES, count)


def _gateways(snapshot: Snapshot, plan: Plan, settings: Settings) -> Iterator[Finding]:
    names = [str(it.source.about) for it in snapshot.gateways if it.parent is None]
    entries = settings.gateways
    if not entries and settings.capabilities.records:
        yield passed(
            GATEWAYS, f"{wording.setting('gateways')} is empty, so HTTPRoutes get only DNS records"
        )
    elif not entries:
        yield failed(
            GATEWAYS,
            f"{wording.setting('gateways')} is empty, so pic ignores every HTTPRoute",
            no_gateway(),
        )
    for entry in entries:
        if matching := [name for name in names if fnmatchcase(name, entry.gateway)]:
            yield passed(GATEWAYS, f"{groups.listed(matching)} (target: {entry.target})")
        else:
            yield failed(GATEWAYS, f"the cluster has no Gateway {entry.gateway}", no_gateway())
    yield from _problems(GATEWAYS, plan, _ROUTE_REASONS)


def _tunnels(snapshot: Snapshot, plan: Plan, settings: Settings) -> Iterator[Finding]:
    tunnels = snapshot.tunnels
    problems = list(_problems(TUNNELS, plan, _TUNNEL_REASONS))
    if not tunnels:
        remedy = no_tunnel() + or_the_api(settings.pangolin_org)
        yield failed(TUNNELS, "the namespaces that pic reads have no PangolinTunnel", remedy)
    elif problems:
        yield from problems
    else:
        names = (f"{it.namespace}/{it.name} ({it.status or 'no status yet'})" for it in tunnels)
        yield passed(TUNNELS, groups.listed(list(names)))


def _domains(snapshot: Snapshot, plan: Plan) -> Iterator[Finding]:
    organizations = snapshot.organizations
    if not organizations:
        yield skipped(DOMAINS, "the namespaces that pic reads have no PangolinOrganization")
        return
    verified = sorted({domain for it in organizations for domain in it.verified})
    problems = list(_problems(DOMAINS, plan, _DOMAIN_REASONS))
    if not verified:
        yield failed(DOMAINS, "no organisation has a verified base domain", NO_DOMAIN)
    elif problems:
        yield from problems
    else:
        yield passed(DOMAINS, f"verified: {groups.listed(verified)}")


def _problems(name: str, plan: Plan, reasons: Sequence[Reason]) -> Iterator[Finding]:
    """Yield a failure for each reason, with the first notice in full."""
    for group in groups.grouped([it for it in plan.notices if it.reason in reasons]):
        first = group.notices[0]
        more = len(group.notices) - 1
        rest = f" (and {more} more like this)" if more else ""
        message = f"{first.about.kind} {first.about}: {first.text}{rest}"
        yield failed(name, message, group.reason.advice.remedy)


def no_gateway() -> str:
    """Return the remedy for a stack without a Gateway."""
    return (
        "to expose the routes of a Gateway from kubectl get gateways -A, add it to"
        f" {wording.setting('gateways')}. Leave out internal Gateways ({wording.command('help')}"
        " gateway-api)"
    )


def no_tunnel() -> str:
    """Return the remedy for a stack without a tunnel."""
    return (
        f"create a PangolinTunnel, or set {wording.setting('tunnelNamespace')} to its namespace"
        f" ({wording.command('help')} operator)"
    )
