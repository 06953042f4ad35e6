"""Checks that Pangolin answers, accepts the key, and gives the key the permissions of pic.

The doctor changes nothing. Where it has to know whether the key may write, it sends a request
without content: Pangolin checks the key first, and then refuses the content. Only the
self-test writes, to resources of its own.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.remedies import CreateSite
from pic.model.notices import Reason
from pic.model.ports import Port
from pic.model.published import BaseDomain, PublicResource, Published, Site, format_nice_id_prefix
from pic.model.spec import parse_site_list
from pic.planning.decision_log import DecisionLog
from pic.planning.hosts import api_host
from pic.planning.ownership.limits import Limits
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.plan import plan_desired_hosts
from pic.report.findings import (
    USAGE,
    Finding,
    make_failure,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from pic.settings.parse import Settings
from pic.settings.ports import allows
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base import plugin_check
from pic.targets.base.doctor_context import DoctorContext, make_error_finding
from pic.targets.pangolin_api import doctor_audit, doctor_versions, needs, rules
from pic.targets.pangolin_api import doctor_features as features
from pic.targets.pangolin_api.client import client, self_test
from pic.targets.pangolin_api.client.connection import PangolinTimeouts
from pic.targets.pangolin_api.client.reading import Reader

PLUGIN = "pangolin plugin"
REACHED = "pangolin api"
TLS = "pangolin TLS"
KEY = "pangolin key"
SITES = "pangolin sites"
DOMAINS = "pangolin domains"
RESOURCES = "pangolin resources"
MEMBERS = "pangolin members"
HOSTS = "pangolin hosts"
SELF_TEST = "self-test"
_NEED_THE_KEY = (KEY, MEMBERS, SITES, DOMAINS, RESOURCES)
CONNECT_SECONDS = 5.0
_MOST_NAMES = 5
_NOT_TRIED = ("deleteResource", "updateTarget", "deleteTarget")
_NEED_A_HOST = ("getResource", "updateResource", "createTarget")


def check_pangolin(
    context: DoctorContext, settings: Settings, raw: RawSnapshot | None = None
) -> Iterator[Finding]:
    """Yield the findings on the Pangolin of a stack.

    Args:
        context: The environment with the key, and how long a response may take.
        settings: Where Pangolin is.
        raw: The objects of the cluster, whose features need more.
    """
    raw = raw or RawSnapshot()
    yield from run_check(
        PLUGIN, lambda: plugin_check.check_provider_starts(context, "pangolin", PLUGIN)
    )
    try:
        connected = connect_to_pangolin(context, settings)
    except PangolinError as error:
        snapshot = assemble.build_snapshot(raw)
        yield make_error_finding(REACHED, api_host.with_likely_cause(error, snapshot, settings))
        names = [TLS, *_NEED_THE_KEY]
        if context.self_test:
            names.append(SELF_TEST)
        yield from (make_skip(name, "Pangolin does not answer") for name in names)
        return
    yield make_pass(REACHED, f"{settings.pangolin_url} is an Integration API that pic knows")
    yield _check_tls(settings)
    yield from _check_organisation(connected.reader, settings, raw)
    if context.self_test:
        yield from _run_self_test(connected, settings, raw)


def connect_to_pangolin(context: DoctorContext, settings: Settings) -> client.Client:
    """Connect to the organisation of a stack without retries; raises as `client.connect` does."""
    server = client.ApiServer(settings.pangolin_url, settings.pangolin_org, settings.pangolin_ca)
    timeouts = PangolinTimeouts(connect=CONNECT_SECONDS, read=context.seconds, retries=0)
    return client.connect(server, context.environment, timeouts)


def _run_self_test(
    connected: client.Client, settings: Settings, raw: RawSnapshot
) -> Iterator[Finding]:
    """Run the self-test, which sets each feature on a resource of its own, and yield the results.

    A feature that Pangolin or the key lacks fails only if this stack uses it.
    """

    def is_granted_to_a_namespace(port: Port) -> bool:
        policy = settings.port_policy
        return any(allows(policy, namespace, port) for namespace in policy)

    try:
        results = self_test.run(connected, settings.stack_id, is_granted_to_a_namespace)
    except PangolinError as error:
        yield make_error_finding(SELF_TEST, error)
        return
    used = features.list_used_features(raw, settings)
    for result in results:
        name = f"{SELF_TEST}: {result.feature}"
        if result.error:
            yield make_error_finding(name, result.error)
        elif result.is_lacking and result.feature in used:
            yield make_failure(
                name, f"this stack uses the feature, but {result.untried}", exit_code=USAGE
            )
        elif result.untried:
            yield make_skip(name, f"not tried, because {result.untried}")
        else:
            yield make_pass(name, "pic set it, and read it back")


def _check_tls(settings: Settings) -> Finding:
    if settings.pangolin_url.startswith("https://"):
        return make_pass(TLS, "pic accepts the certificate")
    advice = "set an https URL, unless you trust the network"
    return make_warning(TLS, "without TLS, pic sends the key as plain text", advice)


def _check_organisation(reader: Reader, settings: Settings, raw: RawSnapshot) -> Iterator[Finding]:
    """Yield the findings on the key, members, sites, base domains, resources and features."""
    try:
        resources = reader.fetch_resources()
        sites = reader.fetch_sites()
        domains = reader.fetch_domains()
    except PangolinError as error:
        yield make_error_finding(KEY, error)
        yield from (make_skip(name, "the check of the key failed") for name in _NEED_THE_KEY[1:])
        return
    ours = [row for row in resources if _is_ours(row, settings)]
    if not (resources or sites or domains):
        message = (
            f"organisation {settings.pangolin_org} is empty."
            f" Check {wording.name_setting('pangolinOrg')}"
        )
        yield make_failure(KEY, message, exit_code=USAGE)
    else:
        yield from run_check(KEY, lambda: _check_key_permissions(reader, ours))
        used = needs.list_used_parts(raw) | (
            {"private"} if needs.find_needs(raw).private else set()
        )
        yield from doctor_audit.check_audit_permissions(reader, resources, ours, used)
    yield _check_members(reader)
    sites_finding = _check_sites(sites, settings)
    yield sites_finding
    are_all_newts = all(site.checks for site in sites)
    if not sites_finding.is_failure and not are_all_newts:
        published = Published(
            settings.pangolin_url, settings.pangolin_org, sites=sites, domains=domains
        )
        yield from _check_host_sites(published, raw, settings)
    yield _check_domains(domains)
    yield make_pass(
        RESOURCES, f"{len(ours)} belong to this stack, {len(resources) - len(ours)} do not"
    )
    yield from features.check_features(reader, raw, ours, settings)
    yield from doctor_versions.check_newer_features(reader, raw)


def _is_ours(row: PublicResource, settings: Settings) -> bool:
    """Say whether a resource's niceId, `pic-STACK-ID-HASH`, has the id of this stack."""
    # The name of the stack is part of the marker as well, but its id tells stacks apart.
    stack_id_part = f"-{format_nice_id_prefix('', settings.stack_id).split('-')[-2]}-"
    return (
        bool(settings.stack_id) and row.nice_id.startswith("pic-") and stack_id_part in row.nice_id
    )


def _check_key_permissions(reader: Reader, ours: Sequence[PublicResource]) -> Iterator[Finding]:
    """Yield whether the key has the permissions of a deployment, as far as pic can try them.

    A write is tried without content, which Pangolin refuses after it has checked the key. Most
    requests need a resource, so they are tried only if this stack has one in `ours`.
    """
    tries = {"createResource": ("PUT", f"{reader.org_path}/{reader.dialect.resource_segment}")}
    if ours:
        path = reader.format_resource_path(ours[0].id)
        tries |= {
            "getResource": ("GET", path),
            "listTargets": ("GET", f"{path}/targets"),
            "updateResource": ("POST", path),
            "createTarget": ("PUT", f"{path}/target"),
        }
    refusals = [
        features.probe_permission(reader, action, request) for action, request in tries.items()
    ]
    problems = [refusal for refusal in refusals if refusal]
    for problem in problems:
        yield make_failure(KEY, problem, exit_code=USAGE)
    if not problems:
        untried = _NOT_TRIED if ours else (*_NEED_A_HOST, *_NOT_TRIED)
        advice = (
            f"only a deployment shows whether the key has {features.describe_permissions(*untried)}"
        )
        has = features.describe_permissions(*tries)
        yield make_pass(KEY, f"the key can list what pic needs, and has {has}", advice)


def _check_members(reader: Reader) -> Finding:
    """List roles and users, which only `sso-roles` and `sso-users` need."""
    try:
        roles = reader.fetch_roles()
        users = reader.fetch_users()
    except PangolinError as error:
        if error.kind is FailureClass.AUTH:
            return make_skip(MEMBERS, f"sso-roles and sso-users cannot be used: {error}")
        return make_error_finding(MEMBERS, error)
    return make_pass(MEMBERS, f"pic can list {len(roles)} roles and {len(users)} users")


def _check_sites(sites: Sequence[Site], settings: Settings) -> Finding:
    """Check that the sites of `pic:defaultTunnel` exist, can be used, and are online."""
    listed = set(parse_site_list(settings.default_tunnel))
    if not sites:
        remedy = wording.advise(CreateSite(min(listed, default="")))
        return make_failure(SITES, "the organisation has no site", remedy, USAGE)
    offline = sorted(site.nice_id for site in sites if not site.online)
    names = {site.nice_id for site in sites} | {site.name for site in sites}
    if settings.default_tunnel not in names and not listed <= names:
        known = ", ".join(sorted(site.nice_id for site in sites)[:_MOST_NAMES])
        remedy = wording.advise(CreateSite(min(listed - names)))
        message = (
            f"{wording.name_setting('defaultTunnel')} is {settings.default_tunnel}, but there is no"
            f" such site among {known}"
        )
        return make_failure(SITES, message, remedy, USAGE)
    named = Published(sites=tuple(sites)).find_sites_by_name
    defaults = named(settings.default_tunnel) or [site for name in listed for site in named(name)]
    problems = [why for site in defaults if (why := rules.describe_unusable_site(site))]
    if problems:
        return make_failure(
            SITES,
            f"{wording.name_setting('defaultTunnel')} cannot be used, because {min(problems)}",
            exit_code=USAGE,
        )
    message = f"{len(sites) - len(offline)} of {len(sites)} sites are online"
    advice = f"offline: {', '.join(offline[:_MOST_NAMES])}" if offline else ""
    # Sites of other clusters may be offline without harm to this stack.
    if all(site.online for site in defaults):
        return make_pass(SITES, message, advice)
    return make_warning(SITES, message, advice)


def _check_host_sites(
    published: Published, raw: RawSnapshot, settings: Settings
) -> Iterator[Finding]:
    """Fail if a source cannot use its site. Only planning knows which site each one has."""
    snapshot = replace(assemble.build_snapshot(raw), published=published, live=())
    request = PlanRequest(snapshot, settings, "", Memory(Ownership(""), Limits(settings)))
    notices = DecisionLog()
    plan_desired_hosts(request, rules.ApiRules(snapshot, {}), notices)
    if found := [
        notice for notice in notices.list_notices() if notice.reason is Reason.TUNNEL_NOT_FOUND
    ]:
        more = f" (and {len(found) - 1} more like this)" if len(found) > 1 else ""
        yield make_failure(
            HOSTS, f"{found[0].about.title}: {found[0].message}{more}", exit_code=USAGE
        )


def _check_domains(domains: Sequence[BaseDomain]) -> Finding:
    verified = sorted(domain.base for domain in domains if domain.verified)
    waiting = sorted(domain.base for domain in domains if not domain.verified)
    advice = f"not verified: {', '.join(waiting[:_MOST_NAMES])}" if waiting else ""
    if not verified:
        remedy = "verify one in the dashboard of Pangolin under Domains"
        return make_failure(DOMAINS, "the organisation has no verified base domain", remedy, USAGE)
    return make_pass(DOMAINS, f"verified: {', '.join(verified[:_MOST_NAMES])}", advice)
