"""Reports the status of our hosts, as Pangolin itself shows it. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.cluster.status import StatusRow
from pic.core.remedies import Deploy
from pic.model.backends import CLOSED_ADDRESS
from pic.model.problems import HostProblem, Link, ReadyState, make_remark, make_unverified
from pic.model.published import PublicResource, Published
from pic.model.resources import LiveResource
from pic.model.spec import Spec
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.paths import choose_served_path
from pic.targets.base.interface import StatusRequest
from pic.targets.pangolin_api import forwarding, redirects, rules
from pic.targets.pangolin_api.client.check_requests import HOST_ADVICE
from pic.targets.pangolin_api.host import get_new_host_name
from pic.targets.pangolin_api.live import UNLISTED
from pic.targets.pangolin_api.sites import find_site_name

DISABLED = "disabled"
BLOCKED = "blocked"
PUBLISHED = "published"
_ONLINE = "online"
_UNHEALTHY = "unhealthy"


def list_rows(request: StatusRequest) -> Iterator[StatusRow]:
    """Yield a row of `pic status` for each host of this stack.

    A host whose paths pic has not read shows those of the plan.
    """
    published = request.snapshot.published or Published()
    listed = {row.id: row for row in published.resources}
    specs = {resource.key: resource.spec for resource in request.plan.resources}
    for live in Inventory(request.snapshot.live, request.memory).ours:
        if live.pangolin_id == UNLISTED:
            message = f"pic cannot list the private resources: {live.access.why}"
            row = StatusRow(
                host=live.host,
                namespace=live.namespace,
                name=live.name,
                readiness=ReadyState.READY,
                is_direct=True,
            )
            yield row.with_problems(make_unverified(message))
        elif live.pangolin_id:
            planned = specs.get(live.key, Spec(enabled=False))
            yield _build_row(live, listed[live.pangolin_id], published, planned)


def _build_row(
    live: LiveResource, row: PublicResource, published: Published, planned: Spec
) -> StatusRow:
    """Return the status of one host. `row` is its resource as Pangolin's list shows it."""
    sites = _compute_site_states(row, published)
    problems = [*_check_resource(live, row, planned), *_check_sites(sites), *_check_backends(row)]
    if row.private:
        problems += _check_site_addresses(row, published)
    detail = published.get_detail(row.id)
    sent = detail.forwarding.get(forwarding.PROXY_PROTOCOL) if detail else None
    if sent:
        note = f"it sends {sent}, which its backend must expect: the dashboard sets that"
        problems.append(HostProblem(Link.RESOURCE, ReadyState.READY, note))
    active = redirects.list_active_redirects(detail, row)
    problems += map(redirects.make_redirect_remark, active)
    # Only a host on the internet has an address that anyone can open.
    has_url = not row.private and not row.port
    if not row.enabled:
        phase = DISABLED
    elif live.spec.http.block_access:
        phase = BLOCKED
    else:
        phase = PUBLISHED
    return StatusRow(
        host=live.host,
        namespace=live.namespace,
        name=live.name,
        readiness=ReadyState.READY,
        phase=phase,
        url=f"{'https' if row.ssl else 'http'}://{live.host}" if has_url else "",
        access="" if live.access.why else live.policy.label,
        path=choose_served_path((live.spec if live.routing.is_read else planned).targets),
        ruled=bool(live.policy.rules or live.policy.shared),
        has_login=live.policy.has_login,
        redirects_to=tuple(redirect.destination for redirect in active),
        sites=tuple(sorted(sites.items())) if len(sites) > 1 else (),
        is_direct=True,
    ).with_problems(*problems)


def _check_resource(
    live: LiveResource, row: PublicResource, planned: Spec
) -> Iterator[HostProblem]:
    """Yield whether a resource is disabled, renamed, without HTTPS, or under a shared policy."""
    if not row.enabled:
        problem = _make_resource_error("it is disabled in Pangolin", "Enable it in the dashboard")
        # A plan that does not mention the switch enables the host.
        if planned.enabled is not False:
            problem = problem.with_remedy(Deploy())
        advice = (
            f"{problem.advice}. To keep the host closed, set the annotation"
            " pangolin.ingress.k8s.io/block-access"
        )
        yield replace(problem, advice=advice)
    if get_new_host_name(live):
        yield _make_resource_error(
            f"someone has moved it to {get_new_host_name(live)}"
        ).with_remedy(Deploy())
    if not row.ssl and not row.private and not row.port:
        yield _make_resource_error(
            "HTTPS is switched off in Pangolin", "Switch it on in the dashboard"
        )
    if live.policy.shared:
        yield make_remark(rules.describe_shared_policy(live))


def _make_resource_error(message: str, advice: str = "") -> HostProblem:
    return HostProblem(Link.RESOURCE, ReadyState.ERROR, message, advice=advice)


def _check_backends(row: PublicResource) -> Iterator[HostProblem]:
    """Yield a problem if a resource has no enabled backend, or if health checks fail."""
    backends = [
        backend
        for backend in row.targets
        if backend.enabled and (backend.ip, backend.port) != CLOSED_ADDRESS
    ]
    if not backends:
        message = "it has no enabled backend in Pangolin, so it does not answer"
        yield HostProblem(Link.RESOURCE, ReadyState.PENDING, message)
    unhealthy = sorted(
        f"{backend.ip}:{backend.port}" for backend in backends if backend.health == _UNHEALTHY
    )
    if unhealthy:
        state = ReadyState.ERROR if len(unhealthy) == len(backends) else ReadyState.PENDING
        message = f"Pangolin's health check fails for {', '.join(dict.fromkeys(unhealthy))}"
        advice = f"Check the pods, and the path and port of the health check. {HOST_ADVICE}"
        yield HostProblem(Link.ENDPOINTS, state, message, advice=advice)


def _compute_site_states(row: PublicResource, published: Published) -> Mapping[str, str]:
    """Return the state of each site of a resource, by its niceId."""
    offline = {site.id for site in published.sites if not site.online}
    backends = [backend for backend in row.targets if backend.enabled]
    states = {
        backend.site: rules.OFFLINE if backend.site in offline else _ONLINE for backend in backends
    }
    for backend in backends:
        if backend.health == _UNHEALTHY and states[backend.site] == _ONLINE:
            states[backend.site] = _UNHEALTHY
    return {find_site_name(published, site): states[site] for site in sorted(states)}


def _check_site_addresses(row: PublicResource, published: Published) -> Iterator[HostProblem]:
    """Yield a remark for each site of a private resource whose address newt rejects."""
    used = {backend.site for backend in row.targets}
    for site in published.sites:
        if site.bare_address and site.id in used:
            message = rules.describe_bare_address(site)
            yield HostProblem(
                Link.SITE, ReadyState.READY, message, advice=rules.USE_NEW_SITE, may_stop=True
            )


def _check_sites(sites: Mapping[str, str]) -> Iterator[HostProblem]:
    """Yield a problem for each offline site. It is an error only if all sites are offline."""
    offline = [name for name, state in sites.items() if state == rules.OFFLINE]
    readiness = ReadyState.ERROR if len(offline) == len(sites) else ReadyState.PENDING
    advice = "Check that its newt runs, and read newt's log"
    for name in offline:
        yield HostProblem(Link.SITE, readiness, f"site {name} is offline", advice=advice)
