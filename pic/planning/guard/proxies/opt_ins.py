"""Finds the routes that a proxy would expose at a public host, and that need an approval.

That is each route that has not opted in, or that `pic:hostPolicy` does not allow. Each gets a
token, which the register keeps once someone has approved it.
"""

from collections.abc import Collection, Iterator
from functools import cache

from pic.core import wording
from pic.model.ingress import UNLISTED
from pic.model.policy import AccessPolicy, declared
from pic.model.widening import widenings
from pic.planning.hosts.proxies.index import Proxy
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import ServedObject, VirtualHost, token_for
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX, IngressOptions, Switch
from pic.planning.sources.selection import policy_refusal
from pic.settings.kinds import optional_kinds

# The token for the routes of the namespaces that pic does not read.
_ROUTES_OF_UNREAD_NAMESPACES = "*"


class OptIns:
    """Tells which routes have not opted in to being exposed.

    Attributes:
        unlisted: The kinds of routes and filters that pic has no permission to list.
    """

    def __init__(self, request: PlanRequest) -> None:
        self._settings = request.settings
        # An unreadable object with the name `UNLISTED` stands for a kind that pic may not list.
        forbidden = {it.kind for it in request.snapshot.all_unreadable if it.name == UNLISTED}
        self.unlisted = sorted(forbidden & {it.name for it in optional_kinds(request.settings)})
        # These are cached because a route without a host is checked again for every host.
        self._options, self._token = cache(_options), cache(_token)

    def missing(
        self,
        virtual_host: VirtualHost,
        policy: AccessPolicy,
        owners: Collection[str],
        former: Collection[str],
    ) -> Iterator[tuple[str, str]]:
        """Yield an approval token and a description for each served route that needs an approval.

        A route needs one if it has not opted in to being exposed, or if it is of a namespace that
        neither owns the host nor may use it by `pic:hostPolicy`. A mere redirect exposes nothing.
        If `pic:namespaces` hides namespaces from pic, one more token stands for all their routes.

        Args:
            virtual_host: The routes that the proxy serves at the host.
            policy: Whom Pangolin lets into the host.
            owners: The namespaces that own the host.
            former: The hashes (`mark`) of the routes that opted in earlier, and no longer do.
        """
        for served in virtual_host.served:
            has_withdrawn = served.mark in former
            is_owner = served.about.namespace in owners and not has_withdrawn
            if _only_redirects(served):
                continue
            if not self._opts_in(served, virtual_host.proxy, policy, is_owner=is_owner):
                yield self._token(served), served.shown
            elif served.about.namespace not in owners and self._is_forbidden(
                served, virtual_host.host
            ):
                # The route has opted in, but the platform team has not given it this host.
                refusal = f"which {wording.setting('hostPolicy')} does not allow"
                yield self._token(served), f"{served.shown}, {refusal}"
        if self._settings.namespaces:
            yield (
                _ROUTES_OF_UNREAD_NAMESPACES,
                f"any route for it outside {wording.setting('namespaces')}, which pic does not"
                " read",
            )

    def _is_forbidden(self, served: ServedObject, host: str) -> bool:
        """Say whether `pic:hostPolicy` denies a host to the namespace of a served object."""
        # A default backend asks for no host, so the policy says nothing about it.
        if all(it.is_default for it in served.routes):
            return False
        return policy_refusal(host, served.about.namespace, self._settings) is not None

    def _opts_in(
        self, served: ServedObject, proxy: Proxy, policy: AccessPolicy, *, is_owner: bool
    ) -> bool:
        """Say whether an object may be exposed, and asks for no more protection than the host has.

        It opts in with `enabled: "true"`. Without that annotation, it must be an HTTPRoute of a
        Gateway in `pic:gateways`, or have the proxy's class in a namespace that owns the host.
        """
        route = next((it for it in served.routes if _is_meant_for(it, proxy)), served.routes[0])
        options = self._options(route)
        # An object that is switched off, or has an unreadable annotation (`holds`), never opts in.
        if (
            options.holds
            or options.protection_unreadable
            or options.enabled in (Switch.OFF, Switch.UNREADABLE)
        ):
            return False
        # Another class or Gateway says that the route is meant for other visitors.
        opts_in_implicitly = _is_meant_for(route, proxy) and (
            is_owner or route.listener is not None
        )
        if options.enabled is not Switch.ON and not opts_in_implicitly:
            return False
        # pic does not apply this object's annotations, so the host must have their protection.
        asked = declared(options.access, sso=options.sso, blocked=options.block_access)
        return not widenings(asked, policy)


def _only_redirects(served: ServedObject) -> bool:
    """Say whether all routes of an object only redirect to HTTPS, and so expose nothing."""
    return all(it.rule.redirects and not it.rule.backends for it in served.routes)


def _is_meant_for(route: ProxyRoute, proxy: Proxy) -> bool:
    """Say whether a route's Gateway or ingress class is one that the settings give to this proxy.

    An HTTPRoute needs a Gateway that `pic:gateways` lists. Any other route needs a class that
    `pic:controllers` names for the proxy, or no class.
    """
    if route.listener:
        return route.listener.gateway.source.about in proxy.listed
    return route.class_name in ("", *proxy.classes)


def _options(route: ProxyRoute) -> IngressOptions:
    """Return what pic's annotations on a route ask for. It inherits `enabled` from its Gateway."""
    written, enabled = dict(route.annotations), f"{PREFIX}enabled"
    if route.listener and enabled in route.listener.gateway.source.annotations:
        written.setdefault(enabled, route.listener.gateway.source.annotations[enabled])
    return annotations.read(written, route.source.labels if route.source else {})


def _token(served: ServedObject) -> str:
    """Return the token that the register keeps once a served object is approved.

    It hashes the object's paths and its annotations of pic, so the approval ends when they change.
    """
    written = served.routes[0].annotations
    pic_annotations = (f"{key}={value}" for key, value in written.items() if key.startswith(PREFIX))
    return token_for(served.about, *sorted(served.paths), *sorted(pic_annotations))
