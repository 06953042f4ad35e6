"""Lists the kinds that pic reads, one row each: where it looks for them, when, and why.

The listings of a run, its permissions, the objects that manifest files may hold, and the namespaces
that a branch is confined to all come from these rows. A new kind needs a row here, a parser in
`pic.snapshot.parse`, a projection in `pic.snapshot.projection`, and planning that uses it.
"""

from collections.abc import Callable, Sequence
from dataclasses import KW_ONLY, dataclass
from functools import partial

from pic.core import wording
from pic.model import names
from pic.model.resource_types import VERSION
from pic.settings.fields import OWN_NAMESPACE
from pic.settings.parse import Settings
from pic.settings.proxy_entries import GatewayDestination

NETWORKING = "networking.k8s.io"
PANGOLIN = "tunnel.pangolin.io"
INGRESS = names.INGRESS
INGRESS_CLASS = "IngressClass"
SERVICE = "Service"
HTTP_ROUTE = names.HTTP_ROUTE
GATEWAY = names.GATEWAY
LISTENER_SET = "ListenerSet"
GRANT = "ReferenceGrant"
TUNNEL = "PangolinTunnel"
ORGANIZATION = "PangolinOrganization"
RESOURCE = "PangolinResource"
NAMESPACE = "Namespace"
TRAEFIK = "traefik.io"
ENVOY = "gateway.envoyproxy.io"
MIDDLEWARE = "Middleware"
INGRESS_ROUTE = "IngressRoute"
TRAEFIK_SERVICE = "TraefikService"
GATEWAY_CLASS = "GatewayClass"
TLS_POLICY = "BackendTLSPolicy"
ISTIO_POLICY = "AuthorizationPolicy"
POLICY = "SecurityPolicy"
CLIENT_POLICY = "ClientTrafficPolicy"
EXTENSION_POLICY = "EnvoyExtensionPolicy"
PATCH_POLICY = "EnvoyPatchPolicy"
# Of several policies of such a kind, the most specific one replaces the others, unless it merges.
REPLACING_POLICIES = (POLICY, CLIENT_POLICY, EXTENSION_POLICY)
# The fields of a SecurityPolicy with which Envoy itself asks for credentials, at any address.
POLICY_LOGINS = ("apiKeyAuth", "basicAuth", "jwt", "oidc")
# The types of Middleware that ask for a password, and those that treat all visitors alike.
MIDDLEWARE_LOGINS = ("basicAuth", "digestAuth")
# These are harmless only if the proxy applies them: they may hide a path, or vouch for a visitor.
REWRITING_MIDDLEWARES = (
    *("addPrefix", "replacePath", "replacePathRegex", "stripPrefix", "stripPrefixRegex"),
    "passTLSClientCert",
)
HARMLESS_MIDDLEWARES = (
    *REWRITING_MIDDLEWARES,
    *("redirectRegex", "redirectScheme", "errors", "chain"),
    *("headers", "contentType", "encodedCharacters", "grpcWeb"),
    *("buffering", "circuitBreaker", "compress", "inFlightReq", "rateLimit", "retry"),
)
# The register is made of them. pic reads them by a label, so they are no row of the table below.
CONFIG_MAP = "ConfigMap"


def list_all_namespaces(_: Settings) -> Sequence[str]:
    """Return all namespaces, whatever the settings are; an empty string stands for all."""
    return ("",)


def list_watched_namespaces(settings: Settings) -> Sequence[str]:
    """Return the namespaces in `pic:namespaces`, or all."""
    return settings.namespaces or ("",)


def choose_register_namespace(settings: Settings) -> str:
    """Return the namespace of the register; empty if no setting names one."""
    return settings.register_namespace or settings.tunnel_namespace or ""


def build_tunnel_search_path(settings: Settings, namespace: str) -> tuple[str, ...]:
    """Return the namespaces whose tunnels an Ingress may use, in the order of the search.

    Args:
        settings: The settings of the stack. Without any namespace of tunnels, nothing is returned.
        namespace: The namespace of the Ingress.
    """
    listed = settings.tunnel_namespaces
    search = [settings.tunnel_namespace] if settings.tunnel_namespace else []
    search += [place for place in listed if place != OWN_NAMESPACE]
    # Last, so that a tunnel of the platform team wins over one of the same name that a tenant made.
    search += [namespace] if OWN_NAMESPACE in listed else []
    return tuple(dict.fromkeys(search))


def list_tunnel_namespaces(settings: Settings) -> Sequence[str]:
    """Return the namespaces in which pic reads tunnels, or all."""
    # Without pic:tunnelNamespace, live hosts keep their tunnels, wherever these are. The base
    # domain of such a host depends on the organisation of its tunnel.
    if settings.tunnel_namespace is None:
        return ("",)
    return _merge_namespaces(
        *(
            build_tunnel_search_path(settings, namespace)
            for namespace in list_watched_namespaces(settings)
        )
    )


def _merge_namespaces(*searches: Sequence[str]) -> Sequence[str]:
    """Return each namespace of some lists once, or all if one of them stands for all."""
    places = tuple(dict.fromkeys(place for search in searches for place in search))
    return ("",) if "" in places else places


def list_gateway_namespaces(settings: Settings) -> Sequence[str]:
    """Return the namespaces in which pic reads Gateways, or all."""
    places = tuple(
        dict.fromkeys(gateway.gateway.partition("/")[0] for gateway in settings.gateways)
    )
    return places if all(map(names.is_label_name, places)) else ("",)


def _list_listener_namespaces(settings: Settings) -> Sequence[str]:
    return _merge_namespaces(list_watched_namespaces(settings), list_gateway_namespaces(settings))


def _list_middleware_namespaces(settings: Settings) -> Sequence[str]:
    return ("",) if settings.has_proxies else list_watched_namespaces(settings)


def _has_gateways(settings: Settings) -> bool:
    return settings.capabilities.hosts and settings.reads_kind(HTTP_ROUTE)


def _bypasses_gateways(settings: Settings) -> bool:
    return _has_gateways(settings) and any(
        gateway.target is GatewayDestination.ROUTES for gateway in settings.gateways
    )


def _has_proxies(settings: Settings) -> bool:
    return _exposes_hosts(settings) and settings.has_proxies


def _judges_routes(settings: Settings) -> bool:
    return _bypasses_gateways(settings) or _has_proxies(settings)


def _looks_at_gateways(settings: Settings) -> bool:
    # The DNS record of a route can take the address of its Gateway.
    has_records = settings.capabilities.records and settings.reads_kind(HTTP_ROUTE)
    return has_records or _has_proxies(settings)


def _never(_: Settings) -> bool:
    return False


def _exposes_hosts(settings: Settings) -> bool:
    return settings.capabilities.hosts


def _has_operator(settings: Settings) -> bool:
    return settings.capabilities.objects


def _has_default_class(settings: Settings) -> bool:
    return _exposes_hosts(settings) and "" in settings.ingress_classes


@dataclass(frozen=True, slots=True)
class Kind:
    """A kind that pic lists.

    Attributes:
        group: The API group; empty for the core group.
        plural: The name of the resource in RBAC rules.
        why: What pic needs it for, as docs/permissions.md explains it.
        namespaces: Returns the namespaces in which a run with these settings reads it.
        needed: Returns whether a run with these settings must read it. The watcher follows these.
        wanted: Returns whether a run that does not need it reads it if RBAC allows.
        wanted_everywhere: Whether such a run reads it in all namespaces, also if it needs some.
        remedy: The change of the settings that helps if RBAC forbids to list it.
        namespaced: Whether its objects live in namespaces.
        earlier_groups: API groups under which old manifest files still declare it.
        earlier_versions: The versions to ask for if the cluster does not serve `version`.
        optional: Whether a cluster that does not serve it just has none.
        source: The kind in `pic:sources` without which pic ignores it in files; empty for none.
        twin_group: An older API group in which a cluster may have more objects of this kind.
    """

    name: str
    group: str
    plural: str
    _: KW_ONLY
    why: str
    version: str = "v1"
    namespaces: Callable[[Settings], Sequence[str]] = list_all_namespaces
    needed: Callable[[Settings], bool] = _exposes_hosts
    remedy: wording.Text = ""
    namespaced: bool = True
    earlier_groups: tuple[str, ...] = ()
    earlier_versions: tuple[str, ...] = ()
    optional: bool = False
    source: str = ""
    wanted: Callable[[Settings], bool] = _never
    wanted_everywhere: bool = False
    twin_group: str = ""

    @property
    def groups(self) -> tuple[str, ...]:
        """The API groups in which pic lists it."""
        return (self.group, self.twin_group) if self.twin_group else (self.group,)

    def list_needed_namespaces(self, settings: Settings) -> Sequence[str]:
        """Return the namespaces in which a run must read this kind."""
        return self.namespaces(settings) if self.needed(settings) else ()

    def list_optional_namespaces(self, settings: Settings) -> Sequence[str]:
        """Return the namespaces in which a run reads this kind only if RBAC allows."""
        if not self.wanted(settings):
            return ()
        places = ("",) if self.wanted_everywhere else self.namespaces(settings)
        needed = self.list_needed_namespaces(settings)
        return tuple(namespace for namespace in places if namespace not in needed)

    @property
    def path(self) -> str:
        """The path of its API group and version on the API server."""
        return f"/apis/{self.group}/{self.version}" if self.group else f"/api/{self.version}"

    def is_in_group(self, group: str) -> bool:
        """Return whether an API group is the current one or an earlier one of this kind."""
        return group in (*self.groups, *self.earlier_groups)


_make_gateway_api_kind = partial(
    Kind,
    namespaces=list_watched_namespaces,
    needed=_has_gateways,
    remedy=lambda: f"remove httproute from {wording.name_setting('sources')}",
    earlier_versions=("v1beta1",),
    optional=True,
    source=HTTP_ROUTE,
)
_make_policy_kind = partial(
    _make_gateway_api_kind,
    why="to see what a Gateway puts in front of a route",
    version="v1alpha1",
    earlier_versions=(),
    namespaces=_list_listener_namespaces,
    needed=_never,
    wanted=_judges_routes,
)
_make_traefik_kind = partial(
    Kind,
    version="v1alpha1",
    needed=_never,
    wanted=_has_proxies,
    twin_group="traefik.containo.us",
    optional=True,
)
_make_operator_kind = partial(
    Kind,
    version=VERSION,
    namespaces=list_tunnel_namespaces,
    needed=_has_operator,
    remedy=lambda: f"set {wording.name_setting('tunnelNamespace')}",
)
KINDS = (
    Kind(
        INGRESS,
        NETWORKING,
        "ingresses",
        why="to find the hosts to expose",
        namespaces=list_watched_namespaces,
        needed=lambda settings: settings.reads_kind(INGRESS),
        wanted=_has_proxies,
        source=INGRESS,
        remedy=lambda: f"narrow {wording.name_setting('namespaces')}",
        # Kubernetes 1.22 removed extensions/v1beta1, but old files still declare it.
        earlier_groups=("extensions",),
    ),
    Kind(
        INGRESS_CLASS,
        NETWORKING,
        "ingressclasses",
        why="to find the default class",
        needed=_has_default_class,
        wanted=_has_proxies,
        remedy=lambda: f'remove "" from {wording.name_setting("ingressClasses")}',
        namespaced=False,
        earlier_groups=("extensions",),
    ),
    Kind(
        SERVICE,
        "",
        "services",
        why="to look up the ports of backends",
        namespaces=list_watched_namespaces,
        remedy=lambda: f"narrow {wording.name_setting('namespaces')}",
    ),
    _make_operator_kind(TUNNEL, PANGOLIN, "pangolintunnels", why="to find the tunnels"),
    # In the same namespaces as the tunnels, which refer to them.
    _make_operator_kind(
        ORGANIZATION, PANGOLIN, "pangolinorganizations", why="to find the verified domains"
    ),
    # In all namespaces: our objects remain where pic read Ingresses before pic:namespaces changed.
    Kind(
        RESOURCE,
        PANGOLIN,
        "pangolinresources",
        why="to find the objects of pic",
        version=VERSION,
        needed=_has_operator,
    ),
    _make_gateway_api_kind(
        HTTP_ROUTE,
        names.GATEWAY_API,
        "httproutes",
        why="to find the hosts of routes",
        needed=lambda settings: settings.reads_kind(HTTP_ROUTE),
        wanted=_has_proxies,
    ),
    _make_gateway_api_kind(
        GATEWAY,
        names.GATEWAY_API,
        "gateways",
        why="to see which routes are attached",
        namespaces=list_gateway_namespaces,
        wanted=_looks_at_gateways,
        wanted_everywhere=True,
    ),
    _make_gateway_api_kind(
        LISTENER_SET,
        names.GATEWAY_API,
        "listenersets",
        why="to find more listeners of a Gateway",
        wanted=_looks_at_gateways,
        namespaces=_list_listener_namespaces,
        earlier_versions=(),
    ),
    _make_gateway_api_kind(
        GRANT,
        names.GATEWAY_API,
        "referencegrants",
        why="to see which Services of other namespaces a route may use",
    ),
    _make_gateway_api_kind(
        GATEWAY_CLASS,
        names.GATEWAY_API,
        "gatewayclasses",
        why="to see which proxy serves a Gateway",
        namespaces=list_all_namespaces,
        namespaced=False,
        needed=_never,
        wanted=_judges_routes,
    ),
    _make_gateway_api_kind(
        TLS_POLICY,
        names.GATEWAY_API,
        "backendtlspolicies",
        why="to see which Services expect TLS from their Gateway",
        earlier_versions=("v1alpha3",),
        needed=_never,
        wanted=_bypasses_gateways,
    ),
    _make_policy_kind(POLICY, ENVOY, "securitypolicies"),
    _make_policy_kind(CLIENT_POLICY, ENVOY, "clienttrafficpolicies"),
    _make_policy_kind(EXTENSION_POLICY, ENVOY, "envoyextensionpolicies"),
    _make_policy_kind(PATCH_POLICY, ENVOY, "envoypatchpolicies"),
    _make_policy_kind(
        ISTIO_POLICY,
        "security.istio.io",
        "authorizationpolicies",
        version="v1",
        earlier_versions=("v1beta1",),
    ),
    _make_traefik_kind(
        MIDDLEWARE,
        TRAEFIK,
        "middlewares",
        why="to see what Traefik puts in front of a route",
        namespaces=_list_middleware_namespaces,
        wanted=_exposes_hosts,
    ),
    _make_traefik_kind(
        INGRESS_ROUTE,
        TRAEFIK,
        "ingressroutes",
        why="to see what else Traefik serves for a host",
        namespaces=list_watched_namespaces,
    ),
    _make_traefik_kind(
        TRAEFIK_SERVICE,
        TRAEFIK,
        "traefikservices",
        why="to see what Traefik puts in front of a route",
        namespaces=list_watched_namespaces,
    ),
)
# Not in KINDS, because a run needs no permission to read it, and files do not say what is deleted.
NAMESPACE_KIND = Kind(
    NAMESPACE,
    "",
    "namespaces",
    why="to see which namespaces are being deleted",
    needed=lambda _: True,
    namespaced=False,
)
# Only explanations list them, so they are no row of the table.
ENDPOINT_SLICES = Kind(
    "EndpointSlice",
    "discovery.k8s.io",
    "endpointslices",
    why="to explain whether a Service has ready pods",
    namespaces=list_watched_namespaces,
)
BY_NAME = {kind.name: kind for kind in (*KINDS, NAMESPACE_KIND)}


def select_optional_kinds(settings: Settings) -> list[Kind]:
    """Return the kinds that a run with these settings reads if it may."""
    return [kind for kind in KINDS if kind.list_optional_namespaces(settings)]


def select_needed_kinds(settings: Settings) -> list[Kind]:
    """Return the kinds that a run with these settings must read."""
    return [kind for kind in KINDS if kind.needed(settings)]
