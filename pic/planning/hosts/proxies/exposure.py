"""Reports a host's routes at its proxy, and closes a host that would bypass an address list.

The proxy sees the address of the tunnel in place of the visitor's. That address is inside the
cluster, so a list of local addresses would admit the whole internet.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import Notice, Problem, Reason, Ref
from pic.model.proxies import CERTIFICATE, ELSEWHERE, FilterKind
from pic.model.troubles import Cause
from pic.planning import block_texts
from pic.planning.hosts import effective_access
from pic.planning.hosts.claims import MergedHost
from pic.planning.hosts.proxies import assignment, filters
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost, VirtualHosts
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import ForeignProtection

_DENY_ALL = "deny cidr 0.0.0.0/0 and deny cidr ::/0"
_USE_LOGIN = "Remove that requirement, and use a login in Pangolin"
_NO_CERTIFICATES = (
    "Pangolin ends TLS, so a visitor's certificate never gets there. The proxy refuses everyone"
    " over HTTPS, and may check nobody over HTTP"
)


class ProxyExposure:
    """Checks each planned host whose backend is a proxy."""

    def __init__(self, request: PlanRequest, log: NoticeLog) -> None:
        self._snapshot = request.snapshot
        self._log = log
        self._virtual_hosts = VirtualHosts(request.snapshot, request.settings)

    def check_host(self, merged: MergedHost) -> MergedHost:
        """Log the routes and filters behind a host, and return the host as it may be exposed.

        The proxy sees the tunnel's local address, so strangers may pass its address lists. In that
        case a live host is blocked, and any other host is refused. A plan from files alone also
        refuses a new host with an unknown filter. A host without a proxy is returned as it is.
        """
        claimed = merged.claimed
        resource = merged.resource
        if resource is None or not (
            virtual_host := self._virtual_hosts.find_virtual_host(resource)
        ):
            return merged
        merged = replace(merged, is_behind_proxy=True)
        live = claimed.live
        policy = effective_access.compute_policy_after(resource, claimed.live)
        sources = [claim.ingress.about for claim in claimed.claims]
        is_new = not (live and self._virtual_hosts.find_virtual_host(live))
        self._log.put(*_check_routes(virtual_host, sources, is_new=is_new))
        if bypassed_lists := virtual_host.find_bypassed_lists(policy):
            # Block only a resource that pic has made, and not one that it may take over
            # (`offered`). `schema.protection` says whether the target can block a host.
            if live and not live.offered and self._snapshot.schema.protection:
                warning = make_list_block_notice(virtual_host, bypassed_lists, sources[0])
                # A hold may make the block needless, so the guard reports it.
                return replace(merged, resource=resource.with_block(), list_block=warning)
            refusal = block_texts.make_refusal(
                Reason.ALLOW_LIST_BYPASSED,
                virtual_host.host,
                _make_bypass_cause(virtual_host, bypassed_lists),
                claimed.outcome_without_resource,
            )
            return self._refuse_host(merged, refusal.to_notice(sources[0]))
        # The guard holds a new host with an unknown filter. It does not judge a plan from files
        # alone, so such a plan refuses the host here.
        is_from_files_alone = not self._snapshot.knows_deployed_hosts
        if (
            is_from_files_alone
            and not live
            and (unknown := virtual_host.find_unknown_filters(policy))
        ):
            message = (
                f"{virtual_host.host} is not exposed until you approve the digest that"
                f" {wording.format_command('diff')} shows for the cluster."
                f" {describe_unknown_filters(virtual_host, unknown)}"
            )
            return self._refuse_host(
                merged, Notice(Reason.UNKNOWN_FILTER, sources[0], message, virtual_host.host)
            )
        self._log.put(*check_filters(virtual_host, policy, sources[0]))
        return merged

    def _refuse_host(self, merged: MergedHost, notice: Notice) -> MergedHost:
        """Log a notice, and return the host without a resource for that reason."""
        self._log.put(notice)
        return merged.with_obstacle(
            Problem(notice.reason, notice.message, typed_cause=notice.typed_cause), None
        )


def make_list_block_notice(
    virtual_host: VirtualHost, lists: Sequence[RouteFilter], about: Ref
) -> Notice:
    """Return the warning that a host is blocked, because strangers would pass an address list."""
    cause = _make_bypass_cause(virtual_host, lists)
    problem = block_texts.make_block_problem(Reason.ALLOW_LIST_BYPASSED, virtual_host.host, cause)
    return problem.to_notice(about)


def _make_bypass_cause(virtual_host: VirtualHost, lists: Sequence[RouteFilter]) -> Cause:
    """Return the cause that names the first of `lists`, and why strangers would pass it."""
    why = (
        f"The {virtual_host.proxy.noun} sees only the address of newt, so the list cannot"
        " tell a stranger from a local visitor"
    )
    fix = (
        "Add a login that no allow rule skips, or move the list into rules that end with"
        f" {_DENY_ALL}"
    )
    if lists[0].filter.detail == CERTIFICATE:
        why, fix = _NO_CERTIFICATES, _USE_LOGIN
    route = lists[0].route
    # The route names no class or Gateway of this proxy, so explain why it counts.
    if route.source and not assignment.is_own_route(route, virtual_host.proxy):
        why += ". That route counts because no status shows that another proxy serves it"
    facts = tuple(found.token for found in lists)
    return Cause(Reason.ALLOW_LIST_BYPASSED, f"{lists[0]}. {why}", fix, facts=facts)


def describe_unknown_filters(virtual_host: VirtualHost, unknown: Sequence[RouteFilter]) -> str:
    """Return sentences that name unknown filters, and say how to list them in `trusted`.

    A filter that a user lists under `trusted` in the proxy's settings needs no approval. That does
    not work for an address list that may not apply (`doubt`), so the advice leaves those out.
    """
    sentences = list(dict.fromkeys(map(str, unknown)))
    names = dict.fromkeys(
        filters.format_trusted_name(route_filter.filter)
        for route_filter in unknown
        if not route_filter.doubt
    )
    if listed := " and ".join(filter(None, names)):
        sentences.append(
            f"If that lets nobody in for having a local address, you can add {listed} to trusted in"
            f" {virtual_host.proxy.setting}"
        )
    return ". ".join(sentences)


def _check_routes(
    virtual_host: VirtualHost, sources: Sequence[Ref], *, is_new: bool
) -> Iterator[Notice]:
    """Yield notices on a host's other routes, the proxy's logins, and sources with an outage.

    `sources` claim the host, and `is_new` says that the host is not live behind a proxy yet. An
    outage is a reason why the proxy may not serve a source to the tunnel. There is also a warning
    if no route has a backend Service.
    """
    host = virtual_host.host
    proxy = virtual_host.proxy
    own = set(sources)
    if others := [served.shown for served in virtual_host.served if served.about not in own]:
        message = f"the {proxy.noun} also serves {', '.join(others)} at {host}"
        # The plan that opens those paths must show them.
        yield Notice(Reason.HOST_SHARED, sources[0], message, host, urgent=is_new)
    for served, logins in virtual_host.logins:
        message = (
            f"the {proxy.noun} still asks for its own login ({', '.join(logins)}) at {served.shown}"
        )
        about = served.about if served.about in own else sources[0]
        yield Notice(Reason.CONTROLLER_LOGIN, about, message, host)
    if virtual_host.served and all(
        route.is_bare for served in virtual_host.served for route in served.routes
    ):
        message = (
            f"the Ingress has no paths, and pic finds no other route for {host} at the"
            f" {proxy.noun}. Check the host for a typo"
        )
        yield Notice(Reason.TARGET_CANNOT, sources[0], message, host)
    for source in own & virtual_host.outages.keys():
        message = virtual_host.make_outage_problem(source).text
        yield Notice(Reason.TARGET_CANNOT, source, message, host)


def check_filters(virtual_host: VirtualHost, policy: AccessPolicy, about: Ref) -> Iterator[Notice]:
    """Yield notices on filters that need no approval, and on lists that may refuse the tunnel.

    An `UNLISTED` annotation has the proxy's prefix, but pic does not know it. A blocked host gets
    no notice on address lists, since nobody reaches them.
    """
    host = virtual_host.host
    doubtful = virtual_host.select_reachable_filters(FilterKind.UNLISTED, policy)
    # With `hold`, the guard reports these.
    if virtual_host.foreign_protection is ForeignProtection.WARN:
        doubtful += virtual_host.find_unverified_filters(policy)
    if doubtful:
        yield Notice(
            Reason.UNKNOWN_FILTER, about, describe_unknown_filters(virtual_host, doubtful), host
        )
    if policy.blocked:
        return
    for address_list in virtual_host.select_filters(FilterKind.ADDRESS_LIST):
        # pic stores every range in which no pods usually run as the placeholder `ELSEWHERE`. The
        # two IPv6 ranges are left out, because they admit no IPv4 pod.
        refuses_pods = set(address_list.filter.ranges) - {"::/0", "::1/128"} == {ELSEWHERE}
        message = f"{address_list}, which must admit the address of newt's pod"
        if address_list.filter.detail == CERTIFICATE:
            message = f"{address_list}. {_NO_CERTIFICATES}. {_USE_LOGIN}"
            refuses_pods = True
        elif refuses_pods:
            message = (
                f"{address_list}, which has no usual range of pods."
                f" The {virtual_host.proxy.noun} will probably refuse every visitor."
                " Add the address of newt's pod to the list"
            )
        yield Notice(Reason.TUNNEL_FILTERED, about, message, host, urgent=refuses_pods)
