"""Follows a request from a Service and its port to the ready endpoints."""

from collections.abc import Iterator, Sequence

from pic.core import wording
from pic.model.backends import Backend
from pic.model.endpoints import Endpoint, Endpoints
from pic.model.ingress import Service, ServiceBackend, ServicePort, parse_service_addresses
from pic.model.names import SERVICE
from pic.model.problems import Link, State
from pic.model.snapshot import Snapshot
from pic.planning.explain.steps import Step, make_suspect_step
from pic.planning.ownership import markers
from pic.settings.parse import Settings


class Services:
    """Checks the backends of hosts."""

    def __init__(self, snapshot: Snapshot, settings: Settings, endpoints: Endpoints) -> None:
        self._snapshot = snapshot
        self._settings = settings
        self._endpoints = endpoints
        self._services = snapshot.index_services()
        self._unreadable = {
            (unreadable.namespace, unreadable.name): unreadable.problem
            for unreadable in snapshot.unreadable
            if unreadable.kind == SERVICE
        }

    def check_address(self, backend: Backend, protocol: str = "TCP") -> Iterator[Step]:
        """Yield whether the Service behind a backend's address exists, and has ready endpoints.

        `backend.ip` is a DNS name such as `web.apps.svc`. Any other address gives one unchecked
        step.
        """
        found = next(iter(parse_service_addresses([backend.ip])), None)
        if found is None:
            message = f"{backend.ip}:{backend.port} is not the address of a Service"
            yield Step(Link.SERVICE, State.NOT_CHECKED, message)
            return
        service = self._services.get((found.namespace, found.service))
        number = backend.port
        if service and service.headless:
            # A headless Service resolves to its pods, so the backend has the pods' port. Find the
            # Service port with that targetPort.
            number = next(
                (
                    service_port.port
                    for service_port in service.ports
                    if service_port.target == number
                ),
                number,
            )
        yield from self.check_service(
            ServiceBackend(found.service, number, found.namespace), protocol
        )

    def check_service(self, backend: ServiceBackend, protocol: str = "TCP") -> Iterator[Step]:
        """Yield whether a Service exists with the backend's port, and has ready endpoints for it.

        Without a port, any port counts. A Service that pic has not read gives one unchecked step.
        """
        title = f"Service {backend.namespace}/{backend.service}"
        service = self._services.get((backend.namespace, backend.service))
        if why := self._describe_why_unread(backend):
            yield Step(Link.SERVICE, State.NOT_CHECKED, f"{title} {why}")
        elif service is None:
            fix = "Create the Service, or correct its name"
            yield Step(Link.SERVICE, State.BROKEN, f"{title} does not exist", fix)
        elif service.external:
            yield Step(Link.SERVICE, State.OK, f"{title} is an ExternalName")
            message = f"pic does not ask {service.external_name} whether it answers"
            yield Step(Link.ENDPOINTS, State.NOT_CHECKED, message)
        elif backend.port is None:
            yield Step(Link.SERVICE, State.OK, f"{title} exists")
            yield self._check_endpoints(service, None)
        elif port := _find_port(service, backend.port, protocol):
            yield Step(Link.SERVICE, State.OK, f"{title} has port {backend.port}")
            yield self._check_endpoints(service, port)
        else:
            ports = (
                ", ".join(
                    f"{service_port.port}/{service_port.protocol}" for service_port in service.ports
                )
                or "none"
            )
            message = f"{title} has no {protocol} port {backend.port} (its ports: {ports})"
            yield Step(Link.SERVICE, State.BROKEN, message, "Name a port that the Service has")

    def _describe_why_unread(self, backend: ServiceBackend) -> str:
        """Return why pic cannot check the Service of a backend; empty if it can."""
        namespaces = self._settings.namespaces
        if self._snapshot.files:
            return "may be different in the cluster, because this plan includes files"
        if namespaces and backend.namespace not in namespaces:
            return f"is outside {wording.name_setting('namespaces')}"
        if problem := self._unreadable.get((backend.namespace, backend.service)):
            return f"cannot be read ({problem})"
        return ""

    def _check_endpoints(self, service: Service, port: ServicePort | None) -> Step:
        """Return the step that says whether a Service has ready endpoints for a port.

        None stands for any port. Missing endpoints give a remark that may explain why requests
        fail.
        """
        if why := self._endpoints.get_unread_reason(service.namespace):
            return Step(Link.ENDPOINTS, State.NOT_CHECKED, why)
        key = service.namespace, service.name
        title = f"Service {'/'.join(key)}"
        selector = self._endpoints.selectors.get(key, "")
        endpoints = self._endpoints.of_service.get(key, ())
        ready = [endpoint for endpoint in endpoints if endpoint.is_ready]
        if not endpoints:
            return _make_no_endpoints_step(service, selector)
        if not ready:
            fix = "Mark an endpoint as ready in the EndpointSlice of the Service"
            if selector:
                fix = f"To see why, run kubectl -n {service.namespace} describe pods -l {selector}"
            message = (
                f"{title} has endpoints, but none is ready"
                f" ({markers.format_name_list(_collect_endpoint_names(endpoints))})"
            )
            return make_suspect_step(Link.ENDPOINTS, message, fix)
        where = ""
        if port:
            ready = [endpoint for endpoint in ready if port.name in endpoint.ports]
            if not ready:
                return _make_missing_port_step(title, port, selector)
            numbers = sorted({endpoint.ports[port.name] for endpoint in ready})
            where = f", on port {', '.join(map(str, numbers))}"
        count = (
            f"{len(_collect_endpoint_names(ready))} of {len(_collect_endpoint_names(endpoints))}"
        )
        return Step(Link.ENDPOINTS, State.OK, f"{title} has {count} endpoints ready{where}")


def _find_port(service: Service, wanted: int | str, protocol: str) -> ServicePort | None:
    """Return the port of a Service with a number or name and a protocol; None if it has none."""
    for port in service.ports:
        if wanted in (port.port, port.name) and port.protocol == protocol:
            return port
    return None


def _make_no_endpoints_step(service: Service, selector: str) -> Step:
    """Return the remark on a Service that has no endpoints at all."""
    message = f"Service {service.namespace}/{service.name} has no endpoints"
    if not selector:
        fix = "Give the Service a selector, or create an EndpointSlice for it"
        return make_suspect_step(
            Link.ENDPOINTS, f"{message} and no selector, so nothing answers", fix
        )
    fix = (
        "Unless it is scaled to zero on purpose, start its pods or correct its selector. To"
        f" compare, run kubectl -n {service.namespace} get pods --show-labels"
    )
    message = f"{message} for its selector {selector}, so nothing answers"
    return make_suspect_step(Link.ENDPOINTS, message, fix)


def _make_missing_port_step(title: str, port: ServicePort, selector: str) -> Step:
    """Return the remark on a Service whose ready endpoints all lack the requested port."""
    if selector and isinstance(port.target, str):
        message = f"{title} has the targetPort {port.target}, but no ready pod has such a port"
        return make_suspect_step(
            Link.ENDPOINTS, message, "Set targetPort to a port of the containers"
        )
    message = f"{title} has ready endpoints, but none for its port {port.name or port.port}"
    fix = "Give the port the same name in the Service and in its EndpointSlice"
    return make_suspect_step(Link.ENDPOINTS, message, fix)


def _collect_endpoint_names(endpoints: Sequence[Endpoint]) -> set[str]:
    return {endpoint.name for endpoint in endpoints}
