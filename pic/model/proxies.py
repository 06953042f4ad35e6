"""Defines the routes of a proxy in the cluster, and the filters in front of them. No I/O."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from ipaddress import ip_network

from pic.model import formats

# Stands for all ranges in which no tunnel runs. RFC 5737 reserves it for documentation.
ELSEWHERE = "192.0.2.0/24"
_POD_NETWORKS = tuple(
    map(
        ip_network,
        ("10.0.0.0/8", "172.16.0.0/12", "100.64.0.0/10", "127.0.0.0/8", "fc00::/7", "::1"),
    )
)
# Some clusters give all of it to their pods, but a part of it is usually a home network.
_HOME_NETWORKS = ip_network("192.168.0.0/16")
# The headers in which proxies pass on where a request comes from.
ADDRESS_HEADER = re.compile(
    r"forwarded|x-(original-)?forwarded-for|.+-(real|client|connecting)-ip"
    r"|x-envoy-(external-address|internal)",
    re.IGNORECASE,
)
# Envoy Gateway's filter rewrites a path, answers by itself, or adds credentials for the backend.
ENVOY_ROUTE_FILTER = ("gateway.envoyproxy.io", "HTTPRouteFilter")
# The `detail` of an address list that is a required client certificate.
CERTIFICATE = "requires a client certificate"


def coarsen_ranges(written: Iterable[str]) -> tuple[str, ...]:
    """Return the well-known blocks that stand for the ranges of a proxy's address allow list.

    `10.42.0.0/16` becomes `10.0.0.0/8`, and a range outside the usual networks of pods becomes
    `ELSEWHERE`. The blocks still say whether the list can admit the pod of Pangolin's tunnel, and
    keep the real addresses out of a snapshot file. A second call on the result changes nothing. The
    result is empty if an entry is no address.
    """
    try:
        networks = [ip_network(cidr.strip(), strict=False) for cidr in written]
    except ValueError:
        return ()
    found: set[str] = set()
    for network in networks:
        if network.prefixlen == 0:
            found.add("0.0.0.0/0" if network.version == 4 else "::/0")
            continue
        blocks = [str(block) for block in _POD_NETWORKS if block.overlaps(network)]
        if _HOME_NETWORKS[0] in network and _HOME_NETWORKS[-1] in network:
            blocks.append(str(_HOME_NETWORKS))
        found.update(blocks or [ELSEWHERE])
    return tuple(sorted(found))


class FilterKind(StrEnum):
    """The effect of a filter on a visitor who comes through the tunnel.

    Attributes:
        HARMLESS: It treats all addresses alike, and asks nobody who they are.
        LOGIN: The proxy itself asks for credentials, such as a password, a token or a key.
        EXTERNAL_CHECK: The proxy asks another service, which may trust the address of the tunnel.
        ADDRESS_LIST: It admits visitors by their address, and would see that of the tunnel. A
            required client certificate counts as one, since it too tests the tunnel's connection.
        UNKNOWN: It may do anything, as a plugin may.
        UNLISTED: It is a plain annotation with the proxy's prefix that pic's table lacks.
        UNREAD_PROXY: It stands for all policies of a proxy that pic does not understand.
    """

    HARMLESS = formats.FILTER_HARMLESS
    LOGIN = formats.FILTER_LOGIN
    EXTERNAL_CHECK = formats.FILTER_EXTERNAL_CHECK
    ADDRESS_LIST = formats.FILTER_ADDRESS_LIST
    UNKNOWN = formats.FILTER_UNKNOWN
    UNLISTED = formats.FILTER_UNLISTED
    UNREAD_PROXY = formats.FILTER_UNREAD_PROXY


@dataclass(frozen=True, slots=True)
class Filter:
    """Something that a proxy applies to a request: an annotation, a Middleware or a policy.

    Attributes:
        name: The key of an annotation, the full name of a Middleware, or `Kind namespace/name`.
            An unread proxy has that of its class, such as `GatewayClass istio`.
        detail: Why it has its kind, as it completes "NAME, which …"; empty if the name says it.
        content: A hash or a summary of its settings, so that an approval ends when they change.
        spec_hash: A hash of its whole configuration; empty if `content` covers that.
        ranges: The addresses that a list admits, from `coarsen_ranges`; empty if pic cannot tell.
        section: The listener or the rule that a policy names; empty for the whole object.
        whole_host: Whether it also applies to the other routes of the host.
        is_unread: Whether pic cannot find or read the object that defines it.
        is_partial: Whether strangers may get past it, as they do if a list allows by default.
        merges: Whether its policy adds to a less specific one, and does not replace it.
        is_misspelt: Whether it is an unknown annotation that one edit would make a known one.
    """

    kind: FilterKind
    name: str
    detail: str = ""
    content: str = ""
    ranges: tuple[str, ...] = ()
    section: str = ""
    whole_host: bool = False
    is_unread: bool = False
    spec_hash: str = ""
    is_partial: bool = False
    merges: bool = False
    is_misspelt: bool = False

    @classmethod
    def make_unread(cls, name: str) -> Filter:
        """Return a filter that a route names, and that pic has not seen."""
        return cls(FilterKind.UNKNOWN, name, "pic cannot find or cannot read", is_unread=True)


class MatchKind(StrEnum):
    """How a route compares the path of a request.

    Attributes:
        ELEMENTS: `/admin` matches itself and all below `/admin/`.
        PREFIX: `/admin` also matches `/admin.php`.
        EXPRESSION: pic cannot tell which paths it matches.
    """

    EXACT = "exact"
    ELEMENTS = "elements"
    PREFIX = "prefix"
    EXPRESSION = "expression"


@dataclass(frozen=True, slots=True)
class PathMatch:
    """The paths that a rule can match.

    Attributes:
        conditional: Whether a request needs more than the path, such as a header.
    """

    kind: MatchKind
    path: str
    conditional: bool = False


@dataclass(frozen=True, slots=True)
class Reference:
    """An object that a rule names. A namespace that the rule leaves out is filled in.

    Attributes:
        port: The port that a backend of an HTTPRoute names; else None.
    """

    group: str
    kind: str
    namespace: str
    name: str
    port: int | None = field(default=None, compare=False)

    @property
    def title(self) -> str:
        """`Kind namespace/name`, or a name of Traefik such as `auth@file` as it is."""
        return self.name if "@" in self.name else f"{self.kind} {self.namespace}/{self.name}"


@dataclass(frozen=True, slots=True)
class ProxyRule:
    """A rule of an HTTPRoute or an IngressRoute, whether or not Pangolin could express it.

    Attributes:
        name: Its name in the `sectionName` of a policy.
        paths: The matches of an HTTPRoute.
        expression: The `match` of an IngressRoute.
        extensions: The Middlewares and the ExtensionRefs of the rule and of its backends.
        backends: Its Services, and its backends of other kinds.
        filters: Its other filters that are not harmless.
        redirects: Whether it redirects to HTTPS.
        priority: The priority of a rule of an IngressRoute; 0 if it has none.
    """

    name: str = ""
    paths: tuple[PathMatch, ...] = ()
    expression: str = ""
    extensions: tuple[Reference, ...] = ()
    backends: tuple[Reference, ...] = ()
    filters: tuple[Filter, ...] = ()
    redirects: bool = False
    priority: int = 0


@dataclass(frozen=True, slots=True)
class IngressRoute:
    """An IngressRoute of Traefik. pic reads it only to judge a host.

    Attributes:
        class_name: From `spec.ingressClassName` or from the older annotation; empty for none.
        entry_points: Empty for all of them.
        parents: The IngressRoutes whose requests it gets, from `spec.parentRefs`.
        annotations: pic's annotations, by key.
        pic_keys: All its keys that seem meant for pic, also misspelt ones and those for DNS.
    """

    namespace: str
    name: str
    rules: tuple[ProxyRule, ...] = ()
    class_name: str = ""
    entry_points: tuple[str, ...] = ()
    has_tls: bool = False
    parents: tuple[Reference, ...] = ()
    annotations: tuple[tuple[str, str], ...] = ()
    pic_keys: tuple[str, ...] = ()
