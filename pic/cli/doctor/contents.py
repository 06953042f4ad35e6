"""Checks the cluster's objects for the hosts: how many Ingresses count, tunnels and base domains.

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
from pic.model.operators import format_api_hint
from pic.model.plan import Plan
from pic.model.snapshot import Snapshot
from pic.planning.decision_log import FullDecisionLog
from pic.report.findings import (
    Finding,
    make_failure,
    make_operator_skip,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from pic.report.layout import groups
from pic.run.readers import Reading, assemble_snapshot
from pic.run.run_context import gather_context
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
    """Yield the findings on Ingresses, public DNS, Gateways, tunnels and base domains.

    Args:
        transport: The connection to the cluster.
        config: The settings, and whose the objects are.
        unreadable: Why the cluster cannot be read, if an earlier check has found that out.
        resolve: Looks up the public hosts; None leaves that check out.
    """
    check = partial(_plan_and_check, transport, config, resolve)
    findings = [] if unreadable else run_check(INGRESSES, check)
    yield from findings
    known = {finding.name for finding in findings}
    reason = unreadable or "the cluster cannot be read"
    yield from (make_skip(name, reason) for name in CHECKS if name not in known)


def _plan_and_check(
    transport: Transport, config: StackConfig, resolve: Resolver | None
) -> Iterator[Finding]:
    # The targets have checks of their own, so only the cluster is read.
    settings = config.settings
    read = Reading(assemble_snapshot(listing.read_snapshot(transport, settings)), transport)
    context = gather_context(config, read, FullDecisionLog)
    snapshot = context.snapshot
    plan = context.plan
    yield _check_ingresses(plan)
    if resolve:
        yield from public_dns.examine(plan, settings, resolve)
    if settings.capabilities.hosts and settings.reads_kind(HTTP_ROUTE):
        yield from _check_gateways(snapshot, plan, settings)
    if not settings.capabilities.objects:
        yield from map(make_operator_skip, (TUNNELS, DOMAINS))
        return
    yield from _check_tunnels(snapshot, plan, settings)
    yield from _check_domains(snapshot, plan)


def _check_ingresses(plan: Plan) -> Finding:
    sources = [source for source in plan.sources if source.about.kind in SOURCE_KINDS]
    ours = sum(source.ending is not Ending.IGNORED for source in sources)
    count = f"{len(sources)} in the cluster, {ours} of them for this stack"
    if sources and not ours:
        advice = (
            f"run {wording.format_command('plan')} --all to see why."
            f" To expose some Ingresses of another controller, see {wording.format_command('help')}"
            " keep-your-ingress-controller"
        )
        return make_warning(INGRESSES, count, advice)
    return make_pass(INGRESSES, count)


def _check_gateways(snapshot: Snapshot, plan: Plan, settings: Settings) -> Iterator[Finding]:
    names = [str(gateway.source.about) for gateway in snapshot.gateways if gateway.parent is None]
    entries = settings.gateways
    if not entries and settings.capabilities.records:
        yield make_pass(
            GATEWAYS,
            f"{wording.name_setting('gateways')} is empty, so HTTPRoutes get only DNS records",
        )
    elif not entries:
        yield make_failure(
            GATEWAYS,
            f"{wording.name_setting('gateways')} is empty, so pic ignores every HTTPRoute",
            describe_gateway_remedy(),
        )
    for entry in entries:
        if matching := [name for name in names if fnmatchcase(name, entry.gateway)]:
            yield make_pass(
                GATEWAYS, f"{groups.format_first_names(matching)} (target: {entry.target})"
            )
        else:
            yield make_failure(
                GATEWAYS, f"the cluster has no Gateway {entry.gateway}", describe_gateway_remedy()
            )
    yield from _check_notices(GATEWAYS, plan, _ROUTE_REASONS)


def _check_tunnels(snapshot: Snapshot, plan: Plan, settings: Settings) -> Iterator[Finding]:
    tunnels = snapshot.tunnels
    problems = list(_check_notices(TUNNELS, plan, _TUNNEL_REASONS))
    if not tunnels:
        remedy = describe_tunnel_remedy() + format_api_hint(settings.pangolin_org)
        yield make_failure(TUNNELS, "the namespaces that pic reads have no PangolinTunnel", remedy)
    elif problems:
        yield from problems
    else:
        names = (
            f"{tunnel.namespace}/{tunnel.name} ({tunnel.status or 'no status yet'})"
            for tunnel in tunnels
        )
        yield make_pass(TUNNELS, groups.format_first_names(list(names)))


def _check_domains(snapshot: Snapshot, plan: Plan) -> Iterator[Finding]:
    organizations = snapshot.organizations
    if not organizations:
        yield make_skip(DOMAINS, "the namespaces that pic reads have no PangolinOrganization")
        return
    verified = sorted(
        {domain for organization in organizations for domain in organization.verified}
    )
    problems = list(_check_notices(DOMAINS, plan, _DOMAIN_REASONS))
    if not verified:
        yield make_failure(DOMAINS, "no organisation has a verified base domain", NO_DOMAIN)
    elif problems:
        yield from problems
    else:
        yield make_pass(DOMAINS, f"verified: {groups.format_first_names(verified)}")


def _check_notices(name: str, plan: Plan, reasons: Sequence[Reason]) -> Iterator[Finding]:
    """Yield a failure for each reason, with the first notice in full."""
    for group in groups.group_by_reason(
        [notice for notice in plan.notices if notice.reason in reasons]
    ):
        first = group.notices[0]
        more = len(group.notices) - 1
        rest = f" (and {more} more like this)" if more else ""
        message = f"{first.about.kind} {first.about}: {first.text}{rest}"
        yield make_failure(name, message, group.reason.advice.remedy)


def describe_gateway_remedy() -> str:
    """Return the remedy for a stack without a Gateway."""
    return (
        "to expose the routes of a Gateway from kubectl get gateways -A,"
        f" add it to {wording.name_setting('gateways')}. Leave out internal Gateways"
        f" ({wording.format_command('help')} gateway-api)"
    )


def describe_tunnel_remedy() -> str:
    """Return the remedy for a stack without a tunnel."""
    return (
        f"create a PangolinTunnel, or set {wording.name_setting('tunnelNamespace')} to its"
        f" namespace ({wording.format_command('help')} operator)"
    )
