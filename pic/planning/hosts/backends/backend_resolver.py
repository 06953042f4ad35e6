"""Resolves the backend of a source to an address, a port and a scheme.

The address of a Service is its DNS name, `<service>.<namespace>.svc.<cluster domain>`: the tunnel
ends inside the cluster, where this name resolves. The scheme comes from the annotation, else from
`appProtocol` of the port, else from `pic:backendScheme`. Only TCP ports can be backends of an HTTP
host.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from pic.core import wording
from pic.core.text import describe_unfilled
from pic.model import names
from pic.model.backends import SCHEME_ALIASES, UNKNOWN_PORT, Backend, HealthCheck
from pic.model.ingress import IngressBackend, ResourceBackend, Service, ServiceBackend, ServicePort
from pic.model.notices import Problem, ProblemError, Reason
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.files import Absences
from pic.planning.sources.foreign import foreign_annotations
from pic.planning.sources.foreign.foreign_annotations import ForeignAnnotation
from pic.settings import addresses
from pic.settings.parse import Settings

type Services = Mapping[tuple[str, str], Service]

_HIGHEST_PORT = 65535
_TCP = "TCP"
_HTTPS_PORT = 443
_HTTPS_NAME = "https"

# The origins of a backend's scheme.
BY_ANNOTATION = "annotation pangolin.ingress.k8s.io/backend-scheme"
BY_PORT = "appProtocol of the port"


class BackendError(ProblemError):
    """Reports a backend that cannot receive traffic."""


class Resolved(NamedTuple):
    """A backend without a path, and perhaps a remark about its Service or its scheme.

    Attributes:
        scheme_origin: What decided the scheme.
        foreign: The annotations of other controllers that the Service has for this port.
    """

    backend: Backend
    remark: Problem | None = None
    scheme_origin: str = BY_ANNOTATION
    foreign: tuple[ForeignAnnotation, ...] = ()


@dataclass(frozen=True, slots=True)
class Resolver:
    """Turns the backends of sources into addresses, ports and schemes.

    Attributes:
        services: The Services by namespace and name; None if Services were not read.
        absences: Decides what it means that a Service was not read.
        h2c: As in `Schema`.
        protocol: That of the ports which can be backends.
    """

    services: Services | None
    settings: Settings
    absences: Absences = field(default_factory=Absences)
    h2c: bool = False
    protocol: str = _TCP

    def resolve(
        self, backend: IngressBackend | None, namespace: str, scheme: str | None
    ) -> Resolved:
        """Return the address, port and scheme of a backend, perhaps with a remark for the user.

        Args:
            backend: The backend as written; None if it names no Service.
            namespace: The namespace of the Ingress.
            scheme: The scheme that the Ingress asks for; None if it does not.

        Raises:
            BackendError: The backend cannot be resolved, or is not allowed.
        """
        backend = require_service_backend(backend)
        namespace = backend.namespace or namespace
        if self.services is None:
            return self._resolve_unread_service(backend, namespace, scheme, "no Services were read")
        if service := self.services.get((namespace, backend.service)):
            return self._resolve_service(service, backend, scheme)
        # Manifest files may be incomplete, so a Service that they lack may still exist.
        if not self.absences.tolerates(names.SERVICE, namespace, backend.service):
            raise BackendError(
                Reason.BACKEND_NOT_FOUND,
                f"Service {backend.service} does not exist in namespace {namespace}: create it, or"
                " correct the name",
            )
        assumed = self._resolve_unread_service(
            backend, namespace, scheme, "the Service is not in the files"
        )
        typo_warning = self.absences.check_assumed_object(
            Reason.BACKEND_NOT_FOUND, names.SERVICE, namespace, backend.service
        )
        return assumed._replace(remark=typo_warning or assumed.remark)

    def _resolve_unread_service(
        self, backend: ServiceBackend, namespace: str, scheme: str | None, why: str
    ) -> Resolved:
        """Return the address and port of a Service that pic has not read. `why` says why not.

        A port number is taken as written. A port name cannot be resolved, and raises
        `BackendError`, except in a review that compares two sets of files, where it gets a
        placeholder.
        """
        name = backend.service
        wanted = backend.port
        remark = None
        if isinstance(wanted, int):
            port = ServicePort("", _require_valid_port(wanted, name))
        elif wanted and self.absences.compared:
            # An error would drop the host, and the review would miss that the host loses its login.
            port = ServicePort(wanted, UNKNOWN_PORT)
            message = (
                f"pic assumes that Service {name} has a port {wanted!r}. It does not know its"
                f" number, because {why}"
            )
            remark = Problem(Reason.NOT_IN_FILES, message)
        else:
            # A plan from files need not include the Services. Only they know the number of a name.
            raise BackendError(
                Reason.BACKEND_INVALID,
                f"port {wanted or ''!r} of Service {name} cannot be resolved, because {why}. Add"
                " the Service, or use its port number",
            )
        resolved = self._resolve_scheme(
            self._format_address(name, namespace), port.port, name, port, scheme
        )
        return resolved._replace(remark=remark) if remark else resolved

    def _resolve_service(
        self, service: Service, backend: ServiceBackend, scheme: str | None
    ) -> Resolved:
        """Return the address, port and scheme for a backend that names an existing Service."""
        name = service.name
        if service.external:
            return self._resolve_external_service(service, backend, scheme)
        port = _find_port(service, backend.port, self.protocol)
        number = _find_pod_port(service, port) if service.headless else port.port
        address = self._format_address(name, service.namespace)
        resolved = self._resolve_scheme(
            address, _require_valid_port(number, name), name, port, scheme
        )
        return _with_foreign_annotations(resolved, service, port)

    def _resolve_external_service(
        self, service: Service, backend: ServiceBackend, scheme: str | None
    ) -> Resolved:
        """Return the backend behind an ExternalName Service, if the settings allow it."""
        address = self._parse_external_address(service)
        # An ExternalName Service needs no ports, so a number that it does not list is fine.
        if isinstance(backend.port, int) and not _select_matching_ports(service, backend.port):
            port = ServicePort("", backend.port)
        else:
            port = _find_port(service, backend.port, self.protocol)
        number = _require_valid_port(port.port, service.name)
        self._check_allowed(service, address, number)
        resolved = self._resolve_scheme(address, number, service.name, port, scheme)
        return _with_foreign_annotations(resolved, service, port)

    def check_probes(
        self, backends: Iterable[IngressBackend | None], namespace: str, check: HealthCheck | None
    ) -> None:
        """Raise a `BackendError` if a health check asks a port that the settings do not allow."""
        if not (check and check.port):
            return
        for backend in map(require_service_backend, backends):
            service = (self.services or {}).get((backend.namespace or namespace, backend.service))
            if service and service.external:
                self._check_allowed(service, self._parse_external_address(service), check.port)

    def describe_closed_check_ports(
        self, backends: Iterable[IngressBackend | None], namespace: str, check: HealthCheck | None
    ) -> Iterator[str]:
        """Yield a message for each Service that does not forward the port of a health check."""
        if not (check and check.port):
            return
        for backend in map(require_service_backend, backends):
            service = (self.services or {}).get((backend.namespace or namespace, backend.service))
            # Without a cluster IP, the name leads straight to a pod or a machine, on any port.
            if service is None or service.headless or service.external:
                continue
            ports = [port for port in service.ports if port.protocol == _TCP]
            if any(port.port == check.port for port in ports):
                continue
            advice = "a port of the Service, or add this port to the Service"
            if meant := next((port for port in ports if port.target == check.port), None):
                advice = f"{meant.port}, which leads to that port of the pods"
            yield (
                f"Service {service.name} does not forward TCP port {check.port}, so the health"
                " check cannot pass, and the backend gets no requests. Set"
                f" {PREFIX}health-check-port to {advice}"
            )

    def _parse_external_address(self, service: Service) -> str:
        """Return the name or the IPv4 address of an ExternalName Service."""
        try:
            return addresses.normalise(service.external_name)
        except names.UnusableHostError as error:
            raise BackendError(
                Reason.BACKEND_INVALID,
                f"the externalName of Service {service.name} is not usable: {error}",
            ) from error

    def allows(self, namespace: str, address: str, port: int) -> bool:
        """Say whether an ExternalName Service of a namespace may lead to an address and port."""
        if f"{address}:{port}" in self.settings.address_policy.get(namespace, ()):
            return True
        return self.settings.allow_external_name and not addresses.is_ipv4(address)

    def find_service_at(self, address: str) -> Service | None:
        """Return the Service that has a DNS name inside the cluster; None if there is none."""
        name, _, rest = address.partition(".")
        namespace = rest.partition(".")[0]
        if self.services is None or address != self._format_address(name, namespace):
            return None
        return self.services.get((namespace, name))

    def _check_allowed(self, service: Service, address: str, port: int) -> None:
        """Raise a `BackendError` unless a Service's namespace may expose an address and port."""
        if self.allows(service.namespace, address, port):
            return
        settings = self.settings
        entry = f"{address}:{port}"
        message = (
            f"Service {service.name} has type ExternalName, and leads to {entry}. List that for"
            f" the namespace {service.namespace} in {wording.name_setting('addressPolicy')}"
        )
        if not addresses.is_ipv4(address):
            message += f", or allow every name with {wording.name_setting('allowExternalName')}"
        # Releases up to 0.4.0 keep such a host, so an upgrade alone must not delete it.
        if settings.allow_external_name and not settings.address_policy:
            raise BackendError(Reason.BACKEND_INVALID, message)
        raise BackendError(Reason.EXTERNAL_NAME_REFUSED, message)

    def _format_address(self, service: str, namespace: str) -> str:
        """Return the DNS name of a Service inside the cluster."""
        return f"{service}.{namespace}.svc.{self.settings.cluster_domain}"

    def _resolve_scheme(
        self,
        address: str,
        port_number: int,
        service: str,
        port: ServicePort,
        annotated_scheme: str | None,
    ) -> Resolved:
        """Return the backend at an address and port, with its scheme and the scheme's origin.

        The annotation decides first, then `appProtocol` of the Service's port, then
        `pic:backendScheme`. A remark is added if the scheme may be wrong. HTTP/2 without TLS raises
        `BackendError`, unless the target can forward it (`h2c`).
        """
        if annotated_scheme == "h2c" and not self.h2c:
            raise BackendError(
                Reason.UNSUPPORTED_PROTOCOL,
                f"{PREFIX}backend-scheme asks for HTTP/2 without TLS, which the operator cannot"
                f" forward. {wording.advise_api(begins_sentence=True)}, or use a port that speaks"
                " HTTP or HTTPS and change the annotation",
            )
        if annotated_scheme:
            return Resolved(Backend(address, port_number, annotated_scheme))
        app_protocol = port.app_protocol.strip().lower()
        scheme = SCHEME_ALIASES.get(app_protocol)
        if scheme == "h2c" and not self.h2c:
            raise BackendError(
                Reason.UNSUPPORTED_PROTOCOL,
                f"port {port.port} of Service {service} speaks HTTP/2 without TLS"
                f" (appProtocol {app_protocol}), which the operator cannot forward."
                f" Offer HTTP or HTTPS, or set the annotation {PREFIX}backend-scheme",
            )
        if scheme:
            return Resolved(Backend(address, port_number, scheme), None, BY_PORT)
        scheme = self.settings.backend_scheme
        remark = None
        if app_protocol:
            # Kubernetes allows any other name here, and it does not say whether TLS is used.
            message = (
                f"appProtocol {port.app_protocol[:40]} of port {port.port} of Service {service}"
                " names neither http nor https, so pic ignores it. Set the annotation"
                f" {PREFIX}backend-scheme if the port speaks HTTPS"
            )
            remark = Problem(Reason.APP_PROTOCOL_IGNORED, message)
        elif scheme == "http":
            remark = _make_https_hint(service, port)
        return Resolved(
            Backend(address, port_number, scheme), remark, wording.name_setting("backendScheme")
        )


def _with_foreign_annotations(resolved: Resolved, service: Service, port: ServicePort) -> Resolved:
    """Return a backend with the annotations that its Service has for other controllers."""
    if not service.foreign:
        return resolved
    return resolved._replace(foreign=foreign_annotations.read_for_port(service, port))


def require_service_backend(backend: IngressBackend | None) -> ServiceBackend:
    """Return the backend if it validly names a Service; otherwise raise `BackendError`."""
    if backend is None:
        raise BackendError(Reason.BACKEND_INVALID, "the backend names no Service")
    if isinstance(backend, ResourceBackend):
        raise BackendError(
            Reason.RESOURCE_BACKEND,
            f"the backend is {backend.description}, but must be a Service",
        )
    port = backend.port if isinstance(backend.port, str) else ""
    # A manifest file may still have a template variable, such as `${NAME}`.
    if variable := describe_unfilled(backend.service) or describe_unfilled(port):
        raise BackendError(Reason.BACKEND_INVALID, f"the backend has a {variable}")
    # Objects in manifest files have not passed the API server, and the name becomes part of a
    # DNS name.
    if not names.is_label_name(backend.service):
        raise BackendError(
            Reason.BACKEND_INVALID, f"{backend.service[:80]!r} is not a valid name of a Service"
        )
    if port.strip().isdigit():
        raise BackendError(
            Reason.BACKEND_INVALID,
            f"port {port[:20]!r} of Service {backend.service} is a string, but a port name cannot"
            " consist of digits only. Remove the quotes",
        )
    return backend


def _select_matching_ports(service: Service, wanted: int | str | None) -> list[ServicePort]:
    """Return the ports of a Service whose number or name is `wanted`, of any protocol."""
    return [port for port in service.ports if wanted in (port.port, port.name)]


def _find_port(service: Service, wanted: int | str | None, protocol: str) -> ServicePort:
    """Return the port of a Service with a number or name and a protocol, or raise an error."""
    # A Service may have one number for several protocols, such as 443 for HTTP/3 over UDP.
    matching = _select_matching_ports(service, wanted)
    for port in matching:
        if port.protocol == protocol:
            return port
    if wanted is None:
        raise BackendError(
            Reason.BACKEND_INVALID,
            f"the backend must name one port of Service {service.name}, by number or by name",
        )
    if matching:
        protocols = " and ".join(sorted({port.protocol for port in matching}))
        raise BackendError(
            Reason.BACKEND_INVALID,
            f"port {wanted} of Service {service.name} is a {protocols} port, but a {protocol} port"
            f" is needed here. Give the Service a port with protocol: {protocol}",
        )
    ports = ", ".join(map(_format_port, service.ports)) or "none"
    raise BackendError(
        Reason.BACKEND_INVALID,
        f"Service {service.name} has no port {wanted!r}: add it, or use another. Its ports are:"
        f" {ports}",
    )


def _format_port(port: ServicePort) -> str:
    """Return a port as a message lists it, such as `53/UDP (named dns)`."""
    protocol = "" if port.protocol == _TCP else f"/{port.protocol}"
    if not port.name or port.name == str(port.port):
        return f"{port.port}{protocol}"
    return f"{port.port}{protocol} (named {port.name})"


def _find_pod_port(service: Service, port: ServicePort) -> int:
    """Return the port of the pods, which traffic to a headless Service reaches directly."""
    # A named port can have another number in each pod, and pic does not read the pods.
    if isinstance(port.target, str):
        raise BackendError(
            Reason.BACKEND_INVALID,
            f"headless Service {service.name} has targetPort {port.target!r}, but needs a number",
        )
    # In Kubernetes, an absent targetPort means the port of the Service.
    return port.target or port.port


def _make_https_hint(service: str, port: ServicePort) -> Problem | None:
    """Return a remark if a port seems to speak HTTPS, although nothing says so."""
    if port.port != _HTTPS_PORT and _HTTPS_NAME not in port.name.lower().split("-"):
        return None
    return Problem(
        Reason.SCHEME_GUESS,
        f"port {port.port} of Service {service} looks like HTTPS, but pic uses http. If the port"
        " speaks HTTPS, set the annotation pangolin.ingress.k8s.io/backend-scheme, or appProtocol"
        " of the port, to https",
    )


def _require_valid_port(port: int, service: str) -> int:
    """Return a port number, or raise an error if it is out of range."""
    if not 1 <= port <= _HIGHEST_PORT:
        raise BackendError(
            Reason.BACKEND_INVALID,
            f"port {port} of Service {service} is not in the range 1 to {_HIGHEST_PORT}",
        )
    return port
