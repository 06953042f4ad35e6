"""Makes the Service of a proxy, a Gateway or an ingress controller, the backend of a whole host.

The proxy applies the rules of the source itself. It finds them by the Host header and TLS name.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from pic.core import wording
from pic.model.backends import HealthCheck
from pic.model.ingress import IngressPath, PathType, Rule, ServiceBackend
from pic.model.notices import Problem, Reason
from pic.model.operators import Schema
from pic.model.pass_through import HOST_HEADER, TLS_SERVER_NAME
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.planning.sources.selection import Selected

# The numbers and names by which pic takes a port of a proxy's Service to speak HTTPS.
HTTPS_PORTS = frozenset({443, 8443, "https", "websecure"})
# With these annotations, a source could reach another source's host at the proxy, past its login.
RESERVED = frozenset(
    f"{PREFIX}{name}"
    for name in (
        *(HOST_HEADER.annotation, TLS_SERVER_NAME.annotation, "domain-name", "subdomain"),
        *("backend-scheme", "rewrite-path", "rewrite-type"),
    )
)


@dataclass(frozen=True, slots=True)
class ProxyService:
    """The Service of a proxy, as the backend to which Pangolin sends the requests for a host.

    Attributes:
        title: What messages call the proxy, such as `Gateway edge/public`.
        noun: The kind of the proxy, such as `Gateway`.
        backend: The Service and its port; None if pic cannot tell.
        listening: The ports on which the proxy serves hosts.
        to_backends: Advice on how to send requests straight to the source's own backends.
        to_http: Advice on how to reach the proxy by HTTP.
    """

    title: str
    noun: str
    backend: ServiceBackend | None
    scheme: str
    listening: Collection[int | None]
    to_backends: str
    to_http: str


def without_reserved_annotations(annotations: Mapping[str, str | None]) -> dict[str, str | None]:
    """Return the annotations of a source that count behind a proxy.

    pic ignores the `RESERVED` annotations, such as `subdomain`. With them, a source could send its
    visitors to another host at the proxy, and so bypass that host's login.
    """
    return {key: value for key, value in annotations.items() if key not in RESERVED}


def with_proxy_backend(
    selected: Selected, host: str, proxy: ProxyService, schema: Schema
) -> Selected:
    """Return a copy of a source whose only rule sends all paths of a host to a proxy's Service.

    The proxy finds the host by the Host header and the TLS server name, so both are set if the
    target is Pangolin's API (`schema.access`). The operator cannot set them, so there the host gets
    an error if the proxy speaks HTTPS.
    """
    options = replace(selected.options, scheme=proxy.scheme)
    errors = {}
    if schema.access:
        tls_name = host if proxy.scheme == "https" else None
        values = options.access.pass_through.with_values(
            {HOST_HEADER: host, TLS_SERVER_NAME: tls_name}
        )
        options = replace(options, access=replace(options.access, pass_through=values))
        options = _without_http_check(options, host, proxy)
    elif proxy.scheme == "https":
        message = (
            f"the Pangolin operator cannot send the TLS server name that {proxy.title} needs."
            f" {wording.advise_api(begins_sentence=True)}, or {proxy.to_http}"
        )
        errors[host] = Problem(Reason.TARGET_CANNOT, message)
    rule = Rule(host, (IngressPath("/", PathType.PREFIX, proxy.backend, proxy.title),))
    source = replace(selected.ingress, rules=(rule,), default_backend=None)
    return replace(selected, ingress=source, options=options, errors=errors)


def with_error(proxied: Selected, host: str, obstacle: Problem | None) -> Selected:
    """Return a source behind a proxy whose error names its host. `obstacle` replaces that error."""
    problem = obstacle or proxied.errors.get(host)
    return replace(proxied, errors={host: replace(problem, host=host)} if problem else {})


def _without_http_check(options: IngressOptions, host: str, proxy: ProxyService) -> IngressOptions:
    """Return the options with a TCP health check in place of an HTTP check of the proxy.

    Hosts behind a proxy are deployed with a TCP check. An HTTP check would have to pass the proxy's
    own logins and redirects, so changing to one could take such a host down.
    """
    check = options.health
    # That concerns only ports that serve hosts, while another port may have a health endpoint.
    # A check whose port is None goes to the backend's port.
    ports_for_hosts = (None, proxy.backend and proxy.backend.port, *proxy.listening)
    if check is None or check.mode == "tcp" or check.port not in ports_for_hosts:
        return options
    message = (
        f"pic sends no HTTP health check for {host} to its {proxy.noun}, and checks only that the"
        f" {proxy.noun}'s port is open. Set {PREFIX}health-check-mode to tcp in place of path and"
        f" status, or {proxy.to_backends}"
    )
    return replace(
        options,
        health=HealthCheck(interval=check.interval, port=check.port, mode="tcp"),
        problems=(*options.problems, Problem(Reason.TARGET_CANNOT, message, host)),
    )
