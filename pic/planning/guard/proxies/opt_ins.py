"""Finds the routes that a proxy would expose at a public host, and that need an approval.

A proxy is an ingress controller or a Gateway that a host leads to. It serves every route of the
host, and not only those of the host's sources, the Ingresses or HTTPRoutes that ask pic for the
host. So if one Ingress publishes `/blog` of www.example.com through Traefik, an internal Ingress
for `/admin` of that host becomes reachable too. Each such route needs a user's approval, unless it
has opted in and `pic:hostPolicy` allows it.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import cache

from pic.core import wording
from pic.model import formats, reach
from pic.model.access_control.policy import AccessLevel, AccessPolicy, make_declared_policy
from pic.model.access_control.widening import find_widenings
from pic.model.ingress import UNLISTED
from pic.model.notices import Reason, Ref
from pic.model.proxies import MatchKind
from pic.model.reach import PathRoute
from pic.planning.guard.findings.lost_opt_outs import find_lost_opt_outs
from pic.planning.guard.proxies.ignored_keys import describe_ignored_keys
from pic.planning.guard.proxies.unapproved import ExposedItem
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import (
    ServedObject,
    VirtualHost,
    make_approval_tokens,
    make_route_token,
)
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, selection
from pic.planning.sources.annotations import PREFIX, IngressOptions, Switch
from pic.settings.kinds import select_optional_kinds


class OptIns:
    """Tells which routes have not opted in to being exposed.

    Attributes:
        unlisted: The kinds of routes and filters that pic has no permission to list.
    """

    def __init__(self, request: PlanRequest) -> None:
        self._settings = request.settings
        self._lost_opt_outs = find_lost_opt_outs(request)
        # An unreadable object with the name `UNLISTED` stands for a kind that pic may not list.
        forbidden = {
            unreadable.kind
            for unreadable in request.snapshot.all_unreadable
            if unreadable.name == UNLISTED
        }
        self.unlisted = sorted(
            forbidden & {kind.name for kind in select_optional_kinds(request.settings)}
        )
        # This is cached because a route without a host is checked again for every host.
        self._options = cache(parse_route_options)

    def find_missing(
        self,
        virtual_host: VirtualHost,
        policy: AccessPolicy,
        sources: Collection[Ref],
        owners: Collection[str],
        needing_own_opt_in: Collection[str],
    ) -> Iterator[ExposedItem]:
        """Yield each served route that needs an approval.

        A route needs an approval if it has not opted in to being exposed, or if it is of a
        namespace that neither owns the host nor may use it by `pic:hostPolicy`. A mere redirect
        exposes nothing. If `pic:namespaces` hides namespaces from pic, one more item stands for all
        their routes.

        Args:
            virtual_host: The routes that the proxy serves at the host.
            policy: Whom Pangolin lets into the host.
            sources: The objects that ask for the host, and so need no approval.
            owners: The namespaces that own the host.
            needing_own_opt_in: The `source_hash` of each object that does not opt in merely by
                being in an owner's namespace.
        """
        for served in virtual_host.served:
            is_unasked = any(map(self._relies_on_lost_opt_out, served.routes))
            if (served.about in sources and not is_unasked) or only_redirects(served):
                continue
            is_of_owner = served.about.namespace in owners
            opts_in_by_namespace = is_of_owner and served.source_hash not in needing_own_opt_in
            if is_unasked or not self._opts_in(
                served, virtual_host.proxy, policy, opts_in_by_namespace=opts_in_by_namespace
            ):
                description = served.shown
            elif not is_of_owner and self._is_forbidden(served, virtual_host.host):
                # The route has opted in, but the platform team has not given it this host.
                refusal = f"which {wording.name_setting('hostPolicy')} does not allow"
                description = f"{served.shown}, {refusal}"
            else:
                continue
            yield replace(
                make_exposed_item(served, policy, description),
                ignored_keys_text=describe_ignored_keys(served, virtual_host.host, sources),
            )
        if self._settings.namespaces:
            setting = wording.name_setting("namespaces")
            description = f"any route for it outside {setting}, which pic does not read"
            yield ExposedItem.of_unread(formats.ROUTES_OF_UNREAD_NAMESPACES, description)

    def _relies_on_lost_opt_out(self, route: ProxyRoute) -> bool:
        """Say whether a route counts only because its Gateway has lost `enabled: "false"`."""
        gateway = str(route.listener.gateway.source.about) if route.listener else ""
        return gateway in self._lost_opt_outs and f"{PREFIX}enabled" not in route.annotations

    def _is_forbidden(self, served: ServedObject, host: str) -> bool:
        """Say whether `pic:hostPolicy` denies a host to the namespace of a served object."""
        # A default backend asks for no host, so the policy says nothing about it.
        if all(route.is_default for route in served.routes):
            return False
        return selection.check_host_policy(host, served.about.namespace, self._settings) is not None

    def _opts_in(
        self,
        served: ServedObject,
        proxy: Proxy,
        policy: AccessPolicy,
        *,
        opts_in_by_namespace: bool,
    ) -> bool:
        """Say whether an object may be exposed, and asks for no more protection than the host has.

        It opts in with `enabled: "true"`. Without that annotation, it must be an HTTPRoute of a
        Gateway in `pic:gateways`, or have the proxy's class and `opts_in_by_namespace`. The caller
        grants that to objects in a namespace that owns the host.
        """
        route = next(
            (route for route in served.routes if _is_meant_for(route, proxy)), served.routes[0]
        )
        options = self._options(route)
        has_unreadable_annotation = options.is_kept or options.protection_unreadable
        if has_unreadable_annotation or options.enabled in (Switch.OFF, Switch.UNREADABLE):
            return False
        # Another class or Gateway says that the route is meant for other visitors.
        opts_in_implicitly = _is_meant_for(route, proxy) and (
            opts_in_by_namespace or route.listener is not None
        )
        if options.enabled is not Switch.ON and not opts_in_implicitly:
            return False
        # pic does not apply this object's annotations, so the host must have their protection.
        if options.require_login and not policy.has_login:
            return False
        asked = make_declared_policy(options.access, sso=options.sso, blocked=options.block_access)
        return not find_widenings(asked, policy)


def only_redirects(served: ServedObject) -> bool:
    """Say whether all routes of an object only redirect to HTTPS, and so expose nothing."""
    return all(route.rule.redirects and not route.rule.backends for route in served.routes)


def _is_meant_for(route: ProxyRoute, proxy: Proxy) -> bool:
    """Say whether a route's Gateway or ingress class is one that the settings give to this proxy.

    An HTTPRoute needs a Gateway that `pic:gateways` lists. Any other route needs a class that
    `pic:controllers` names for the proxy, or no class.
    """
    if route.listener:
        return route.listener.gateway.source.about in proxy.listed
    return route.class_name in ("", *proxy.classes)


def parse_route_options(route: ProxyRoute) -> IngressOptions:
    """Return pic's parsed annotations of a route, which inherits `enabled` from its Gateway."""
    written = dict(route.annotations)
    enabled_key = f"{PREFIX}enabled"
    if route.listener:
        of_gateway = route.listener.gateway.source.annotations
        if enabled_key in of_gateway:
            written.setdefault(enabled_key, of_gateway[enabled_key])
    return annotations.read(written, route.source.labels if route.source else {})


def make_exposed_item(
    served: ServedObject, policy: AccessPolicy, description: str = ""
) -> ExposedItem:
    """Return a served object as something to approve, with its paths and its annotations of pic.

    pic remembers an approval as tokens, which are hashes of what was approved. The more visitors
    Pangolin lets in, the more tokens the item needs. So an approval that was given while the host
    had a login does not suffice once a rule lets some visitors skip that login. And an approval
    that was given with such a rule does not suffice once the host is public.
    """
    written = served.routes[0].annotations.items()
    pic_annotations = sorted(f"{key}={value}" for key, value in written if key.startswith(PREFIX))
    approvals = make_approval_tokens(served.routes, *pic_annotations)
    if strangers.can_enter(policy):
        approvals |= make_approval_tokens(served.routes, *pic_annotations, formats.FOR_STRANGERS)
    if policy.level is AccessLevel.PUBLIC:
        approvals |= make_approval_tokens(served.routes, *pic_annotations, formats.FOR_EVERYONE)
    token = make_route_token(served.about, *sorted(served.paths), *pic_annotations)
    return ExposedItem(
        token=token, approvals=approvals, cause=served.about.title, description=description
    )


def find_hashes_beyond_sources(virtual_host: VirtualHost, sources: Collection[Ref]) -> set[str]:
    """Return the `source_hash` of each served object with a path that no source asks for.

    If the source asks for `/blog`, another Ingress with `/admin` is such an object. A source's rule
    without `http` asks for the whole host, while its default backend asks for no path. The solver
    of a certificate challenge exposes nothing, and is never returned.
    """
    opted_in = []
    for served in virtual_host.served:
        for route in served.routes:
            if served.about in sources and not route.is_default:
                opted_in += [
                    PathRoute(replace(match, conditional=False)) for match in route.rule.paths
                ]
    # Proxies differ on whether the prefix `/api` matches `/apiary`. Still, an object that writes
    # the same prefix as a source means the same paths.
    prefixes = {
        path_route.match.path
        for path_route in opted_in
        if path_route.match.kind is MatchKind.ELEMENTS
    }
    beyond = set()
    for served in virtual_host.served:
        source = served.routes[0].source
        if source and selection.find_reason_to_ignore(source) is Reason.SOLVER_IGNORED:
            continue
        matches = (match for route in served.routes for match in route.rule.paths)
        if reach.find_gained_routes(
            opted_in, [PathRoute(match) for match in matches if match.path not in prefixes]
        ):
            beyond.add(served.source_hash)
    return beyond
