"""Defines a backend and its health check, and the JSON keys of a backend. No I/O.

Pangolin and its operators keep backends under the key `targets`. A plan, a PangolinResource, the
inputs of the provider and the Integration API all use the keys of `serialise_route`. Each adds its
own form of the site and the health check.
"""

from dataclasses import dataclass, replace
from enum import StrEnum
from operator import attrgetter

from pic.core.json_values import Raw, as_int, as_str

# Stands for a named port of a Service that the files of a review lack. It is never deployed.
UNKNOWN_PORT = 0

# The backend of a closed path, at which the site refuses each connection. A disabled backend would
# not do, since Pangolin then gives its requests to a shorter path. A name would not either, since a
# search domain can complete it.
CLOSED_ADDRESS = ("127.0.0.1", 1)
# Reports show this in place of that address.
CLOSED = "closed"

# The scheme that each value of `appProtocol` and of the annotation `backend-scheme` stands for, in
# lower case. The values below kubernetes.io are those of Kubernetes, and the others those that
# people write. WebSockets begin as HTTP requests.
SCHEME_ALIASES = {
    **dict.fromkeys(("http", "ws", "kubernetes.io/ws"), "http"),
    **dict.fromkeys(("https", "tls", "ssl", "wss", "kubernetes.io/wss", "grpcs"), "https"),
    # HTTP/2 without TLS, as gRPC uses it. The field `method` of the CRD has no value for it.
    **dict.fromkeys(("h2c", "grpc", "http2", "kubernetes.io/h2c"), "h2c"),
}
ALLOWED_SCHEMES = "http, https or h2c"


class MatchType(StrEnum):
    """How Pangolin's proxy compares the path of a request with the path of a backend.

    Attributes:
        EXACT: `/api` matches only `/api`.
        PREFIX: `/api` matches every path that begins with it, `/apix` too.
        REGEX: The path is a regular expression.
    """

    EXACT = "exact"
    PREFIX = "prefix"
    REGEX = "regex"


class RewriteType(StrEnum):
    """Which part of a request's path the proxy replaces before it passes the request on.

    Attributes:
        PREFIX: The prefix that matched. The rest of the path stays.
        EXACT: The whole path.
        REGEX: The match of the expression. The replacement may use its groups, such as `$1`.
        STRIP_PREFIX: The prefix that matched is removed, so a replacement is optional.
    """

    PREFIX = "prefix"
    EXACT = "exact"
    REGEX = "regex"
    STRIP_PREFIX = "stripPrefix"


@dataclass(frozen=True, slots=True)
class HealthCheck:
    """A health check of a backend. Only sites of the kind newt run one.

    Attributes:
        interval: In seconds. None keeps the interval of the live check, or takes 30 for a new one.
        port: None checks the port of the backend.
        enabled: False switches the live check off.
        mode: `http`, or `tcp`, which only connects and ignores `path` and `status`.
        status: The only healthy status. With None, pic sets none, and Pangolin accepts 200 to 299.
            The provider sends 0 to remove a status that pic has set before.
    """

    path: str = "/"
    interval: int | None = None
    port: int | None = None
    enabled: bool = True
    mode: str = "http"
    status: int | None = None

    def is_met_by(self, live: HealthCheck | None) -> bool:
        """Say whether a live check already has every setting of this planned one."""
        if live is None:
            return False
        interval = live.interval if self.interval is None else self.interval
        status = live.status
        if self.status is not None:
            status = self.status or None  # 0 asks for a check without a status.
        return live == replace(self, interval=interval, status=status)


CHECK_OFF = HealthCheck(enabled=False)
# Stands for a live check that must differ from every planned one.
CHECK_UNKNOWN = HealthCheck(path="")


@dataclass(frozen=True, slots=True)
class Backend:
    """Where Pangolin sends the requests for a host, or for one path of it.

    Attributes:
        ip: An address or a DNS name inside the cluster, in spite of the name of the field.
        method: `http`, `https` or `h2c`; None for the backend of a port.
        path: None, like `match` and `priority`, for the backend of the whole host.
        match: A `MatchType`. A backend that pic has read keeps the text that its server gave,
            because a newer server may know more types. So compare it with `==`, not with `is`.
        priority: From 1 to 1000; the highest wins.
        rewrite: The replacement for the path or a part of it; None, like its type, for no rewrite.
        rewrite_type: A `RewriteType`, or the server's text, like `match`.
        health: None leaves the live health check as it is.
        site: The id of its site in Pangolin. It is 0 in a plan, which names the sites of a host
            once for all backends.
        enabled: Whether Pangolin uses it. A plan has only enabled backends.
    """

    ip: str
    port: int
    method: str | None = None
    path: str | None = None
    match: str | None = None
    priority: int | None = None
    rewrite: str | None = None
    rewrite_type: str | None = None
    health: HealthCheck | None = None
    site: int = 0
    enabled: bool = True

    @property
    def is_closed(self) -> bool:
        """Whether it only keeps the requests for its path away from other backends."""
        return (self.ip, self.port) == CLOSED_ADDRESS

    @property
    def address(self) -> str:
        """Its address and port as a report shows them."""
        return CLOSED if self.is_closed else f"{self.ip}:{self.port}"


# The JSON key of each field that says which requests go where.
_KEYS = {
    "ip": "ip",
    "port": "port",
    "method": "method",
    "path": "path",
    "match": "pathMatchType",
    "priority": "priority",
    "rewrite": "rewritePath",
    "rewrite_type": "rewritePathType",
}
ROUTE_KEYS = tuple(_KEYS.values())
_ROUTE = attrgetter(*_KEYS)


def serialise_route(backend: Backend) -> dict[str, object]:
    """Return the address, the path and the rewrite of a backend as JSON, without unset fields."""
    route: dict[str, object] = {}
    for key, value in zip(ROUTE_KEYS, _ROUTE(backend), strict=True):
        if isinstance(value, StrEnum):
            route[key] = str(value)  # YAML has no form for the member of an enum.
        elif value is not None:
            route[key] = value
    return route


def from_json(row: Raw, health: HealthCheck | None) -> Backend:
    """Return a backend on a site, as the provider's inputs and the Integration API write it.

    An empty text counts as unset. A value of `enabled` that is no boolean disables the backend.
    """
    ip, port, method, path, match, priority, rewrite, rewrite_type = map(row.get, ROUTE_KEYS)
    return Backend(
        ip=as_str(ip),
        port=as_int(port) or 0,
        method=as_str(method) or None,
        path=as_str(path) or None,
        match=as_str(match) or None,
        priority=as_int(priority),
        rewrite=as_str(rewrite) or None,
        rewrite_type=as_str(rewrite_type) or None,
        health=health,
        site=as_int(row.get("siteId")) or 0,
        enabled=row.get("enabled") in (None, True),
    )
