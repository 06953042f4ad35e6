"""Finds the Service of each ingress controller in `pic:controllers`."""

from dataclasses import replace

from pic.core import wording
from pic.model.ingress import Service, ServicePort
from pic.model.notices import Problem, Reason
from pic.model.snapshot import Snapshot
from pic.planning.hosts.backends.backend_resolver import BackendError, Resolver
from pic.planning.hosts.proxies.proxy_service import HTTPS_PORTS, ProxyService
from pic.planning.sources.files import Absences
from pic.settings.parse import Settings
from pic.settings.proxy_entries import ControllerEntry


def with_assumed_services(snapshot: Snapshot, settings: Settings) -> Snapshot:
    """Return a snapshot with stand-ins for the controllers' Services that pic does not read.

    `pic:namespaces` may leave out a controller's namespace. pic then assumes that the Service and
    the port in `pic:controllers` exist. A port that is given by name gets no stand-in, because its
    number is unknown.
    """
    if snapshot.services is None or not settings.namespaces:
        return snapshot
    ports: dict[tuple[str, str], list[ServicePort]] = {}
    for backend in (controller.backend for controller in settings.controllers):
        if backend.namespace not in settings.namespaces and isinstance(backend.port, int):
            key = backend.namespace, backend.service
            ports.setdefault(key, []).append(ServicePort("", backend.port))
    stand_ins = (Service(*key, tuple(listed)) for key, listed in ports.items())
    return replace(snapshot, services=(*snapshot.services, *stand_ins))


class ControllerServices:
    """The Services of the ingress controllers of a stack.

    Attributes:
        proxies: The Service of each controller, by ingress class.
        problems: Why Pangolin cannot reach a controller, by ingress class.
    """

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._settings = settings
        self._services = with_assumed_services(snapshot, settings).index_services()
        services_if_read = None if snapshot.services is None else self._services
        self._resolver = Resolver(services_if_read, settings, Absences(snapshot.files))
        self.proxies: dict[str, ProxyService] = {}
        self.problems: dict[str, Problem] = {}
        self._addresses: dict[str, tuple[str, int | None]] = {}
        for controller in settings.controllers:
            self._add_controller(controller)

    def find_classes_at(self, address: str, port: int) -> list[str]:
        """Return the ingress classes whose controller's Service has this address and port."""
        # A controller that is recorded with the port None matches at every port.
        places = ((address, None), (address, port))
        return [name for name, place in self._addresses.items() if place in places]

    def _add_controller(self, controller: ControllerEntry) -> None:
        """Record the Service, scheme and address of one controller, or why it is unreachable."""
        class_name = controller.class_name
        backend = controller.backend
        service = self._services.get((backend.namespace, backend.service))
        ports = service.ports if service else ()
        # The port speaks HTTPS if its number or one of its names says so, as 443 does.
        port_names_and_numbers = {backend.port}
        for port in ports:
            if backend.port in (port.name, port.port):
                port_names_and_numbers |= {port.port, port.name, port.app_protocol}
        scheme = "https" if port_names_and_numbers & HTTPS_PORTS else "http"
        if controller.scheme:
            scheme = controller.scheme.value
        self.proxies[class_name] = ProxyService(
            f"the ingress controller {class_name}",
            "controller",
            backend,
            scheme,
            [port.port for port in ports if port.port in (80, 443)],
            to_backends="use an Ingress of the class pangolin",
            to_http=f"name the controller's port for HTTP in {wording.name_setting('controllers')}",
        )
        address = f"{backend.service}.{backend.namespace}.svc.{self._settings.cluster_domain}"
        try:
            # The backend names its own namespace. `resolved.ip` may be a DNS name.
            resolved = self._resolver.resolve(backend, "", scheme).backend
        except BackendError as error:
            self.problems[class_name] = self._make_unreachable_problem(controller, error.problem)
            self._addresses[class_name] = address, None
        else:
            # A controller serves its Ingresses on every port, which None stands for. But other
            # servers may share the address of an ExternalName Service, so there the port counts.
            self._addresses[class_name] = (
                resolved.ip,
                None if resolved.ip == address else resolved.port,
            )

    def _make_unreachable_problem(self, controller: ControllerEntry, problem: Problem) -> Problem:
        """Return the problem of a controller whose Service pic cannot resolve, with a remedy."""
        namespace = controller.backend.namespace
        read_namespaces = self._settings.namespaces
        why = problem.message
        remedy = f"Correct its service in {wording.name_setting('controllers')}"
        if read_namespaces and namespace not in read_namespaces:
            why = (
                f"{wording.name_setting('namespaces')} leaves out {namespace},"
                " so pic cannot look up the port's name"
            )
            remedy = f"Give the number of the port in {wording.name_setting('controllers')}"
        message = (
            f"pic cannot reach the ingress controller {controller.class_name}. {why}. {remedy}"
        )
        is_missing = problem.reason is Reason.BACKEND_NOT_FOUND
        return Problem(problem.reason if is_missing else Reason.BACKEND_INVALID, message)
