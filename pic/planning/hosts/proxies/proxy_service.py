"""Leads a whole host to a proxy in the cluster: a Gateway, or an ingress controller.

The proxy follows the rules of the source itself. It finds them by the Host header and TLS name.
"""

from collections.abc import Collection, Mapping
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model.backends import HealthCheck
from pic.model.ingress import IngressPath, PathType, Rule, ServiceBackend
from pic.model.notices import Reason
from pic.model.operators import Schema
from pic.model.pass_through import HOST_HEADER, TLS_SERVER_NAME
from pic.planning.problems import Problem
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.planning.sources.selection import Selected

# With these, a source could reach the host of another one at the proxy, past its login.
RESERVED = frozenset(
    f"{PREFIX}{name}"
    for name in (
        *(HOST_HEADER.annotation, TLS_SERVER_NAME.annotation, "domain-name", "subdomain"),
        *("backend-scheme", "rewrite-path", "rewrite-type"),
    )
)


@frozen
class ProxyService:
    """The way to a proxy.

    Attributes:
        title: What messages call it, such as `Gateway edge/public`.
        noun: What it is, such as `Gateway`.
        backend: Its Service; None if pic cannot tell.
        listening: The ports on which it serves hosts.
        to_backends: How to lead a host to its own backends instead, as an imperative.
        to_http: How to reach it by HTTP, as an imperative.
    """

    title: str
    noun: str
    backend: ServiceBackend | None
    scheme: str
    listening: Collection[int | None]
    to_backends: str
    to_http: str


def unreserved(annotations: Mapping[str, str | None]) -> dict[str, str | None]:
    """Return the annotations that count for a source behind a proxy."""
    return {key: it for key, it in annotations.items() if key not in RESERVED}


def with_proxy_backend(
    selected: Selected, host: str, proxy: ProxyService, schema: Schema
) -> Selected:
    """Return a source with one rule, which leads a host to a proxy."""
    options, blocked = replace(selected.options, scheme=proxy.scheme), {}
    if schema.access:
        name = host if proxy.scheme == "https" else None
        values = options.access.pass_through.updated({HOST_HEADER: host, TLS_SERVER_NAME: name})
        options = replace(options, access=replace(options.access, pass_through=values))
        options = _without_http_check(options, host, proxy)
    elif proxy.scheme == "https":
        message = (
            f"the Pangolin operator cannot send the TLS server name that {proxy.title} needs. Use"
            f" the target pangolin-api, or {proxy.to_http}"
        )
        blocked[host] = Problem(Reason.TARGET_CANNOT, message)
    rule = Rule(host, (IngressPath("/", PathType.PREFIX, proxy.backend, proxy.title),))
    source = replace(selected.ingress, rules=(rule,), default_backend=None)
    return replace(selected, ingress=source, options=options, blocked=blocked)


def _without_http_check(options: IngressOptions, host: str, proxy: ProxyService) -> IngressOptions:
    """Check only that a port is open. Asked without the host, a proxy would answer 404 for good."""
    check = options.health
    # On another port, the proxy may have a health endpoint of its own.
    listening = (None, proxy.backend and proxy.backend.port, *proxy.listening)
    if check is None or check.mode == "tcp" or check.port not in listening:
        return options
    message = (
        f"an HTTP health check cannot name {host} to its {proxy.noun}, so pic checks only that the"
        f" {proxy.noun}'s port is open. Set {PREFIX}health-check-mode to tcp in place of path and"
        f" status, or {proxy.to_backends}"
    )
    return replace(
        options,
        health=HealthCheck(interval=check.interval, port=check.port, mode="tcp"),
        problems=(*options.problems, Problem(Reason.TARGET_CANNOT, message, host)),
    )
