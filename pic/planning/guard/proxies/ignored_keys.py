"""Reports pic's annotations on routes that are served at a host, but do not decide its access.

A host may lead to a proxy, which is an ingress controller or a Gateway. The proxy serves all its
routes for that host. But only the host's sources, the Ingresses or HTTPRoutes that ask pic for the
host, decide who gets in. So `sso: "true"` on a Traefik IngressRoute for wiki.example.com adds no
login, although its author expects one. These reports only warn: they change no access and no
approval.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from pic.core.text import format_first_names
from pic.model import names
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.planning.desired import Desired
from pic.planning.hosts.proxies.virtual_hosts import ServedObject, VirtualHosts
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, unused
from pic.planning.sources.annotations import MOST_SHOWN, NAMES, PREFIX, Switch

_ENABLED = f"{PREFIX}enabled"


def report_ignored_keys(
    request: PlanRequest, desired: Desired, plan: Plan, log: NoticeLog
) -> set[Ref]:
    """Warn of each annotated route that is no source of its host, whether approved or not.

    Returns:
        The routes that were checked, which need no other notice about their annotations.
    """
    checked = set()
    for host, served in _find_other_routes(request, desired, plan):
        checked.add(served.about)
        sources = desired.behind_proxy.get(host, ())
        if message := describe_ignored_keys(served, host, sources):
            # pic writes no Event for an IngressRoute, so the host's source gets one too.
            about = replace(served.about, sources=(served.about, *sources[:1]))
            log.put(Notice(Reason.OBJECT_IGNORED, about, message, host, urgent=True))
    return checked


def _find_other_routes(
    request: PlanRequest, desired: Desired, plan: Plan
) -> Iterator[tuple[str, ServedObject]]:
    """Yield each host behind a proxy with each served object that is not one of its sources."""
    snapshot = request.snapshot
    virtual_hosts = VirtualHosts(snapshot, request.settings)
    selected = {source.about for source in snapshot.ingresses if source.key not in desired.ignored}
    # Look at both the desired and the planned hosts. While a change waits for an approval, the plan
    # lacks a new host, or still has a host at the proxy that it is to leave.
    for resource in (*desired.resources, *plan.resources):
        virtual_host = virtual_hosts.find_virtual_host(resource)
        if virtual_host is None:
            continue
        # The sources of a host with an error are not known, so any object that pic does not ignore
        # (`selected`) may be a source.
        sources = desired.behind_proxy.get(resource.host, selected)
        for served in virtual_host.served:
            if served.about in sources:
                continue
            # The default backend of an Ingress also answers at other hosts. If the Ingress has
            # hosts of its own, its annotations are meant for those, and need no warning here.
            source = served.routes[0].source
            has_own_hosts = source and source.hosts and source.about in selected
            if not (has_own_hosts and all(route.is_default for route in served.routes)):
                yield resource.host, served


def describe_ignored_keys(served: ServedObject, host: str, sources: Collection[Ref]) -> str | None:
    """Return sentences on pic's annotations that have no effect on a route; None without any.

    `sources` are the objects that ask for the host, and the route is not among them.
    """
    route = served.routes[0]
    title = served.about.title
    keys = route.pic_keys
    if route.source:
        # Unlike an IngressRoute, an Ingress or HTTPRoute gets DNS records without opting in. So its
        # annotations for DNS do have an effect, and are left out.
        keys = unused.list_host_keys(route.source.annotations, route.source.labels)
    enabled = annotations.parse_switch(route.annotations, _ENABLED)
    if enabled is not Switch.ABSENT:
        # pic reads this annotation on every route, to see whether the route needs an approval.
        keys = tuple(key for key in keys if key != _ENABLED)
    port_keys = [key for key in keys if names.is_port_list(key)]
    host_keys = [key for key in keys if key not in port_keys]
    sentences = []
    if host_keys:
        source = min(sources).title if sources else "the Ingress or HTTPRoute that exposes the host"
        sentences.append(
            f"{title} has {_describe_no_effect(host_keys)} on {host}. pic's annotations belong on"
            f" {source}, where they apply to the whole host"
        )
    if port_keys:
        sentences.append(f"{title} has {_describe_no_effect(port_keys)}. List ports on the Service")
    if enabled in (Switch.OFF, Switch.UNREADABLE):
        sentences.append(
            f"{title} opts out with {_ENABLED}, which has no effect on what visitors of {host}"
            " reach. To keep the route local, move it to another host"
        )
    return ". ".join(sentences) or None


def _describe_no_effect(keys: Sequence[str]) -> str:
    """Return a text such as "KEY, which has no effect"."""
    # Allow as many keys as pic has annotations. With the usual limit on a list in a message,
    # harmless keys could push out one that asks for protection, such as `sso`.
    listed = format_first_names([key[:MOST_SHOWN] for key in keys], len(NAMES))
    return f"{listed}, which {'has' if len(keys) == 1 else 'have'} no effect"
