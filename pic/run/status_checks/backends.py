"""Finds the Services and ports that a live host lacks. An unread Service is not missing."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pic.model import names
from pic.model.ingress import parse_service_addresses
from pic.model.notices import Reason
from pic.model.problems import HostProblem, Link, ReadyState
from pic.model.snapshot import Snapshot
from pic.run.status_checks.host import HostUnderCheck
from pic.settings.parse import Settings
lazy from pic.planning.hosts.proxies.virtual_hosts import VirtualHosts

if TYPE_CHECKING:
    from pic.planning.hosts.proxies.virtual_hosts import VirtualHost

NO_BACKEND = (Reason.BACKEND_NOT_FOUND, Reason.BACKEND_INVALID)
_CREATE = "Create it, or correct the backend"


class Backends:
    """Looks up the backends of hosts among the Services of a snapshot."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._snapshot = snapshot
        self._settings = settings
        self._services = snapshot.index_services()
        self._unreadable = {
            (malformed.namespace, malformed.name)
            for malformed in snapshot.all_unreadable
            if malformed.kind == names.SERVICE
        }
        self._virtual_hosts = None
        if settings.has_proxies:
            self._virtual_hosts = VirtualHosts(snapshot, settings)

    def find_virtual_host(self, host: HostUnderCheck) -> VirtualHost | None:
        """Return the proxy behind a host, with its routes for that host; None without one."""
        return self._virtual_hosts.find_virtual_host(host.live) if self._virtual_hosts else None

    def find_problems(self, host: HostUnderCheck) -> Iterator[HostProblem]:
        """Yield an error for each backend that is asked for or in use, and does not exist."""
        virtual_host = self.find_virtual_host(host)
        link = Link.PROXY if virtual_host or host.entry.proxy else Link.SERVICE
        # The source of a port is its Service, so there the usual advice is right.
        if host.is_abandoned and not host.live.port:
            yield from self._check_abandoned_host(host, link)
            return
        # First the missing backends that planning has found. `repeats` names the notice, so that
        # reports do not show the same message twice.
        notices = host.select_notices(*NO_BACKEND)
        for notice in notices:
            advice = (
                "" if link is Link.PROXY else "Correct the Service, or the backend that names it"
            )
            yield HostProblem(
                link, ReadyState.ERROR, notice.message, advice=advice, repeats=notice.stop
            )
        # Planning may have stopped at another error before it reached the backends, so check them.
        if not notices:
            for message in self._check_live_backends(host):
                yield HostProblem(link, ReadyState.ERROR, message, advice=_CREATE)
        if virtual_host:
            for message in self._check_route_backends(host, virtual_host):
                yield HostProblem(Link.SERVICE, ReadyState.ERROR, message, advice=_CREATE)

    def _check_abandoned_host(self, host: HostUnderCheck, link: Link) -> Iterator[HostProblem]:
        """Yield the missing backends of a host that only waits for its removal."""
        if host.live.policy.blocked:
            return  # No request gets as far as the backend.
        advice = "Restore its source and that Service, or let pic remove the host"
        for lack in self._check_live_backends(host):
            message = f"nothing asks for the host any more, and {lack}"
            yield HostProblem(link, ReadyState.PENDING, message, advice=advice, may_stop=True)

    def _check_live_backends(self, host: HostUnderCheck) -> Iterator[str]:
        """Yield a message for each backend of a live host whose Service or port does not exist."""
        for backend in host.live.spec.targets:
            if not backend.ip.endswith(f".svc.{self._settings.cluster_domain}"):
                continue
            for service in parse_service_addresses([backend.ip]):
                yield from self._check_service_port(
                    service.namespace, service.service, backend.port
                )

    def _check_route_backends(
        self, host: HostUnderCheck, virtual_host: VirtualHost
    ) -> Iterator[str]:
        """Yield a message for each missing Service or port in the owners' routes at the proxy."""
        for served in virtual_host.served:
            if served.about.namespace not in host.owners:
                continue
            for route in served.routes:
                for backend in route.rule.backends:
                    if backend.kind == names.SERVICE:
                        lacks = self._check_service_port(
                            backend.namespace, backend.name, route.port or backend.port
                        )
                        yield from (f"{lack}, but {served.about.title} needs it" for lack in lacks)

    def _check_service_port(
        self, namespace: str, name: str, port: int | str | None
    ) -> Iterator[str]:
        """Yield a message if a Service does not exist or lacks a port, and nothing otherwise."""
        service = self._services.get((namespace, name))
        if service is None:
            if self._would_have_seen(namespace, name):
                yield f"Service {name} does not exist in namespace {namespace}"
            return
        ports = {name_or_number for own in service.ports for name_or_number in (own.name, own.port)}
        # The name of a headless Service leads to its pods, so its target ports count too.
        if service.headless:
            ports.update(own.target for own in service.ports if own.target)
        # A Service of the type ExternalName need not list its ports.
        if port and port not in ports and not service.external:
            yield f"Service {name} in namespace {namespace} has no port {port}"

    def _would_have_seen(self, namespace: str, name: str) -> bool:
        """Say whether the snapshot would contain a Service if that Service existed."""
        if self._snapshot.services is None or (namespace, name) in self._unreadable:
            return False
        return not self._settings.namespaces or namespace in self._settings.namespaces
