"""Follows a request to a host: the resource, the site, the proxy, the Service and its endpoints.

The problems of the host's row in `pic status` are passed on as they are, so the two commands
agree. This module adds the links that work, the links that pic has not checked, and remarks.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from pic.core import wording
from pic.core.remedies import Deploy
from pic.model import operators
from pic.model.access_control.policy import Part
from pic.model.endpoints import Endpoints
from pic.model.knowledge import Basis
from pic.model.notices import Ending, Level, Reason, Stop
from pic.model.problems import HostProblem, Link, ReadyState, State
from pic.model.published import Published
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.explain import proxy_steps, readings
from pic.planning.explain.explanation import Explanation
from pic.planning.explain.host_index import CREATED
from pic.planning.explain.services import Services
from pic.planning.explain.steps import LinkResult, Step, is_block, is_shown, make_suspect_step
from pic.planning.hosts.proxies.routes import ProxyRoutes
from pic.settings.parse import Settings

# The notices that can say why requests fail, each with the link that it is about.
_LINK_OF_REASON: dict[str, Link] = {
    Reason.DOMAIN_NOT_VERIFIED: Link.RESOURCE,
    Reason.INVALID_PATH: Link.RESOURCE,
    Reason.PATH_PATTERN: Link.RESOURCE,
    Reason.ALLOW_LIST_BYPASSED: Link.PROTECTION,
    Reason.TUNNEL_NOT_FOUND: Link.SITE,
    Reason.ROUTE_NOT_ATTACHED: Link.PROXY,
    Reason.TUNNEL_FILTERED: Link.PROXY,
    Reason.BACKEND_NOT_FOUND: Link.SERVICE,
    Reason.BACKEND_INVALID: Link.SERVICE,
    Reason.EXTERNAL_NAME_REFUSED: Link.SERVICE,
    Reason.REF_NOT_PERMITTED: Link.SERVICE,
    Reason.SCHEME_GUESS: Link.SERVICE,
}


class Chains:
    """Follows the requests to the hosts of one snapshot."""

    def __init__(self, snapshot: Snapshot, settings: Settings, endpoints: Endpoints) -> None:
        self._snapshot = snapshot
        self._services = Services(snapshot, settings, endpoints)
        self._tunnels = {
            (tunnel.namespace, tunnel.name): tunnel for tunnel in snapshot.tunnels or ()
        }
        published = snapshot.published or Published()

        self._sites = {site.id: site for site in published.sites}
        self._backends_by_resource = {
            resource.id: resource.targets for resource in published.resources
        }

    @cached_property
    def _routes(self) -> ProxyRoutes:
        """The routes of the ingress controllers and Gateways in the snapshot."""
        return ProxyRoutes(self._snapshot)

    def trace_host(
        self, explained: Explanation, problems: Sequence[HostProblem] | None
    ) -> list[LinkResult]:
        """Return the state of each link to a host, in the order in which a request passes them.

        A link is one station of a request, such as the resource, the site or the Service.

        Args:
            explained: The host.
            problems: The host's problems in `pic status`; None if the status has no row for it.
        """
        steps: Iterable[LinkResult]
        if explained.is_pangolin_unread:
            steps = self._trace_without_pangolin(explained.host)
        elif explained.live is None or explained.change == CREATED:
            # A resource that pic does not control may still serve the host.
            gaps = [problem for problem in problems or () if problem.part_of]
            absent = _explain_absent_resource(explained)
            steps = [
                *gaps,
                *(it for it in absent if not (it.repeats and is_shown(it.repeats, gaps))),
            ]
        elif problems is None:
            steps = _make_unchecked_steps("this stack does not manage the live host yet")
        else:
            steps = self._trace_live_host(explained, explained.live, problems)
        return sorted(dict.fromkeys(steps), key=lambda step: list(Link).index(step.link))

    def _trace_without_pangolin(self, host: str) -> Iterator[Step]:
        """Yield the state of each link to a host while Pangolin cannot be read.

        The resource and the site stay unchecked. If a proxy in the cluster has routes for the host,
        their Services and endpoints are checked.
        """
        for link in (Link.RESOURCE, Link.SITE):
            yield Step(link, State.NOT_CHECKED, "pic could not read Pangolin")
        routes = [route for route in self._routes.find_routes(host) if route.host == host]
        steps = list(proxy_steps.check_route_backends(routes, self._services))
        unknown = Step(Link.SERVICE, State.NOT_CHECKED, "pic does not know where the host leads")
        yield from steps or [unknown]

    def _trace_live_host(
        self, explained: Explanation, live: LiveResource, problems: Sequence[HostProblem]
    ) -> list[LinkResult]:
        """Return the state of each link that a request to a live host passes, such as its site.

        `problems` are those of the host's row in `pic status`. They come first, and steps follow
        for the links that they do not cover.
        """
        steps: list[LinkResult] = [
            _with_advice_if_unfinished(problem, live) for problem in problems
        ]
        failing_links = {
            problem.link for problem in problems if problem.readiness is not ReadyState.READY
        }
        if live.policy.private and self._snapshot.private_unread:
            return [*steps, *_make_unchecked_steps("pic cannot list the private resources")]
        if Link.RESOURCE not in failing_links:
            steps += _check_resource(explained, live)
        steps += _make_steps_from_notices(explained, tuple(steps))
        steps += () if any(map(is_block, problems)) else _check_block(explained, live)
        steps += _check_unverified_protection(live)
        # `is_observed`: pic read the host from Pangolin's API. Otherwise it is an operator's host.
        if live.is_observed:
            steps += self._check_online_sites(live)
        elif all(step.link is not Link.SITE for step in steps):
            steps.append(self._check_tunnel(live))
        backends = self._check_backends(explained, live)
        # Skip a step that only repeats a notice which an earlier step shows.
        for step in [
            step for step in backends if not (step.repeats and is_shown(step.repeats, steps))
        ]:
            if step.state is not State.BROKEN:
                steps.append(step)
            elif step.link not in failing_links:
                # `pic status` does not fail for this link, for example because the route belongs to
                # another namespace. So the step is only a possible cause.
                steps.append(make_suspect_step(step.link, step.message, step.advice))
        return [*steps, _make_probe_hint(live)]

    def _check_online_sites(self, live: LiveResource) -> Iterator[Step]:
        """Yield a step for each online site of a host. `pic status` reports the offline sites."""
        for number in sorted(
            {backend.site for backend in self._backends_by_resource.get(live.pangolin_id, ())}
        ):
            site = self._sites.get(number)
            if site is None or not site.online:
                continue
            # `checks` is true for a site that runs newt, Pangolin's tunnel client. Only for such a
            # site does `online` mean anything.
            if site.checks:
                yield Step(Link.SITE, State.OK, f"site {site.nice_id} is online")
            else:
                message = f"site {site.nice_id} is no newt, so pic cannot tell whether it is online"
                yield Step(Link.SITE, State.NOT_CHECKED, message)

    def _check_tunnel(self, live: LiveResource) -> Step:
        """Return the step for the link `site` of an operator's host: its PangolinTunnel.

        It is called only if no problem was found at that link.
        """
        ref = live.spec.tunnel
        if ref is None:
            return Step(Link.SITE, State.NOT_CHECKED, "the PangolinResource names no tunnel")
        namespace = ref.namespace or live.namespace
        title = f"PangolinTunnel {namespace}/{ref.name}"
        tunnel = self._tunnels.get((namespace, ref.name))
        if tunnel is None:
            return Step(Link.SITE, State.NOT_CHECKED, f"{title} is not among those that pic reads")
        # `pic status` would have reported a problem at the site if the tunnel were not ready.
        return Step(Link.SITE, State.OK, f"the operator reports {title} as ready")

    def _check_backends(self, explained: Explanation, live: LiveResource) -> Iterator[LinkResult]:
        """Yield the state of the links after the site: any proxy, the Services and endpoints."""
        if explained.virtual_host:
            yield from proxy_steps.trace_through_proxy(
                explained, live, explained.virtual_host, self._services
            )
            return
        if not live.spec.targets:
            yield Step(Link.SERVICE, State.NOT_CHECKED, "pic sees no backend to follow")
        protocol = live.port.protocol.upper() if live.port else "TCP"
        for backend in live.spec.serving:
            yield from self._services.check_address(backend, protocol)


def _explain_absent_resource(explained: Explanation) -> Iterator[Step]:
    """Yield why Pangolin has no resource for a host. A request gets no further than that.

    Its creation has failed, waits for an approval, was not planned, or is not deployed yet. If pic
    has read only files, all links are unchecked. A step's `repeats` names the stop that says the
    same, so that a report shows it once.
    """
    stop = explained.stop
    wants_record = explained.records or explained.unserved_dns_sources
    # The held change of a DNS record is no reason why Pangolin lacks a resource.
    record_holds = [held.stop for held in explained.held if "/" in held.host]
    is_stopped = bool(stop.message) and stop not in record_holds
    if (wants_record or explained.is_foreign) and explained.resource is None and not is_stopped:
        return  # the host asks only for a local DNS record, or others manage it
    if explained.failure:
        message = " ".join(explained.failure.split())
        yield Step(Link.RESOURCE, State.BROKEN, message, reason=Reason.HOST_FAILED)
    elif explained.held:
        held = explained.held[0]
        advice = explained.describe_approval(held)
        yield Step(
            Link.RESOURCE, State.BROKEN, held.reason, advice, held.verdict, repeats=held.stop
        )
    elif explained.resource is None:
        link = _LINK_OF_REASON.get(stop.reason, Link.RESOURCE)
        message = stop.message or "nothing asks pic to expose this host"
        yield Step(link, State.BROKEN, message, reason=stop.reason, repeats=stop)
    elif explained.observed:  # pic has read a cluster, and not only files
        # The target's own sentence for a host that does not exist.
        message = explained.kind.absent
        if explained.entry and not explained.entry.gone:
            message += ", although the register lists it. Someone may have deleted it"
        advice = wording.format_sentence(Deploy())
        if explained.is_run_refused:
            advice = (
                "The guard refuses the whole next run. Resolve that as"
                f" {wording.format_command('status')} says, and {wording.advise(Deploy())}"
            )
        yield Step(Link.RESOURCE, State.BROKEN, message, advice)
    else:
        yield from _make_unchecked_steps("pic has read only files")


def _make_unchecked_steps(why: str) -> list[Step]:
    """Return a step "not checked" for the resource, the site, the Service and the endpoints.

    All have the message `why`. `repeats` marks them as one statement, so that reports show it once.
    """
    links = (Link.RESOURCE, Link.SITE, Link.SERVICE, Link.ENDPOINTS)
    return [Step(link, State.NOT_CHECKED, why, repeats=Stop(message=why)) for link in links]


def _with_advice_if_unfinished(problem: HostProblem, live: LiveResource) -> HostProblem:
    """Return a problem of a live host, with hints if the host's resource cannot serve yet.

    Such a problem gets the target's standard advice if it has none. If it is pending, `may_stop`
    marks it as a possible reason why requests fail. Any other problem is returned unchanged.
    """
    if problem.link is not Link.RESOURCE or not live.is_unfinished:
        return problem
    may_stop = problem.may_stop or problem.state is State.PENDING
    return replace(problem, may_stop=may_stop, advice=problem.advice or live.kind.unfinished)


def _check_resource(explained: Explanation, live: LiveResource) -> Iterator[Step]:
    """Yield the steps for a live resource for which `pic status` has no problem.

    The first step says that it exists, and whether it is as planned. Further steps say if it is
    disabled, if pic has not read its paths, or if it serves only some paths.
    """
    # The target's own sentence for a resource that exists.
    message = live.kind.exists
    # Say "as planned" only if pic has read the paths (`routing`) and each part of the access. Share
    # links and machine clients do not count, because pic plans neither.
    by_part = readings.map_access_knowledge(live)
    knowledge_of_parts = [
        live.routing,
        *(by_part[part] for part in by_part if part not in (Part.LINKS, Part.CLIENTS)),
    ]
    needs_no_change = explained.ending is Ending.EXPOSED and not (
        explained.change.action or explained.stop.reason
    )
    if needs_no_change and all(knowledge.is_read for knowledge in knowledge_of_parts):
        when = readings.describe_age(knowledge_of_parts, explained.now)
        message += f", and was as planned {when}" if when else ", as planned"
    yield Step(Link.RESOURCE, State.OK, message)
    routing = live.routing
    if not live.policy.enabled:
        yield make_suspect_step(Link.RESOURCE, "it is disabled", _describe_how_to_reopen(explained))
    if routing.basis is Basis.UNKNOWN:
        yield Step(Link.RESOURCE, State.NOT_CHECKED, f"its paths are unknown ({routing.why})")
    elif routing.basis is Basis.REMEMBERED:
        when = readings.describe_age([routing], explained.now)
        message = f"its paths were last compared {when}" if when else "pic has not read its paths"
        yield Step(Link.RESOURCE, State.NOT_CHECKED, message)
    elif live.spec.targets and all(backend.path for backend in live.spec.targets):
        message = "it serves only the paths below, and answers 404 for any other"
        yield Step(Link.RESOURCE, State.REMARK, message)


def _make_steps_from_notices(explained: Explanation, chain: Sequence[LinkResult]) -> Iterator[Step]:
    """Yield a remark for each notice that can say why requests fail, unless the chain has it.

    `chain` has the steps found so far on the way of a request to the host. Only warnings count,
    and the notice that pic has guessed between HTTP and HTTPS.
    """
    for notice in explained.notices:
        link = _LINK_OF_REASON.get(notice.reason)
        if link is None or is_shown(notice.stop, chain):
            continue
        if link is Link.PROXY and not explained.virtual_host:
            continue  # no request passes that Gateway
        if notice.level is Level.WARNING or notice.reason is Reason.SCHEME_GUESS:
            yield replace(
                make_suspect_step(link, notice.message), reason=notice.reason, repeats=notice.stop
            )


def _check_block(explained: Explanation, live: LiveResource) -> Iterator[Step]:
    """Yield a step if a host is blocked, or if pic has not read whether it is blocked.

    The step says who has set the block, if pic knows, and how to lift it.
    """
    reasons = {notice.reason for notice in explained.notices}
    if not live.get_knowledge(Part.BLOCKED).is_read:
        yield Step(Link.PROTECTION, State.NOT_CHECKED, "pic has not read whether it is blocked")
        return
    if not live.policy.blocked:
        return
    entry = explained.entry
    message = "the host is blocked"
    fix = _describe_how_to_reopen(explained)
    if Reason.BLOCK_ACCESS in reasons:
        message += " by the annotation pangolin.ingress.k8s.io/block-access"
        fix = "If that is not intended, remove the annotation"
    # Pangolin itself shows the block, and the register has no block that pic has set.
    elif live.is_observed and entry and not (entry.block_access or entry.is_blocked_by_guard):
        message += ", and pic did not set the block"
        fix = (
            "Pangolin's dashboard cannot show or lift a block. If it is not intended, send"
            f' {{"blockAccess": false}} to POST /v1/resource/{live.pangolin_id} of the Integration'
            " API"
        )
        if explained.resource and not explained.resource.policy.blocked:
            fix = (
                f"To lift the block, {wording.advise(Deploy('--full'))}. To keep it, set the"
                " annotation pangolin.ingress.k8s.io/block-access, or a later run lifts it"
            )
    yield make_suspect_step(Link.PROTECTION, message, fix)


def _describe_how_to_reopen(explained: Explanation) -> str:
    """Return the advice that opens a blocked or disabled host; empty if the plan keeps it so."""
    if explained.held:
        return explained.describe_approval(explained.held[0])
    planned = explained.resource.policy if explained.resource else None
    if planned and planned.enabled and not planned.blocked:
        return f"To open it, {wording.advise(Deploy())}"
    return ""


def _check_unverified_protection(live: LiveResource) -> Iterator[Step]:
    """Yield a step if pic knows a host's login or block only from an operator's object."""
    if not live.is_observed and (live.policy.blocked or live.policy.has_login):
        protection = "block" if live.policy.blocked else "login"
        yield Step(Link.PROTECTION, State.NOT_CHECKED, operators.describe_unverified(protection))


def _make_probe_hint(live: LiveResource) -> Step:
    """Return the last step, which names the conditions that only a real request can check."""
    if live.port:
        message = "Pangolin's server needs an entry point and an open firewall for this port"
    elif live.policy.private:
        message = "a visitor needs a connected Pangolin client"
    else:
        command = wording.format_command("status", "--probe")
        message = f"for public DNS, the certificate and the application's answer, run {command}"
    return Step(Link.PROBE, State.NOT_CHECKED, message)
