"""Says whether the settings still allow the addresses that a live host leads to. No I/O.

A machine's new address takes two edits, one of its ExternalName Service and one of
`pic:addressPolicy`. A run between them keeps the host, which exposes nothing new. But keeping a
host must not outlast the permission for its old address.
"""

from collections import Counter

from pic.core import wording
from pic.model import serialise
from pic.model.backends import Backend
from pic.model.ingress import ServiceBackend
from pic.model.notices import Problem, Reason
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.planning.hosts.backends.backend_resolver import BackendError, Resolver
from pic.planning.hosts.backends.routes import Routes
from pic.planning.hosts.claims import ClaimedHost
from pic.planning.ownership.edits import has_edited_backends


class LiveAddresses:
    """Compares the backends of one live host with the Services that its sources name."""

    def __init__(self, claimed: ClaimedHost, live: LiveResource, resolver: Resolver) -> None:
        self._live = live
        self._resolver = resolver
        self._backends = _list_backends(claimed)
        self._namespaces = {namespace for namespace, _ in self._backends}
        self._has_route = any(claim.ingress.route for claim in claimed.claims)
        self._probe_ports = {options.health.port for options in claimed.options if options.health}

    def can_await_setting(self, routing: Routes) -> bool:
        """Say whether a host with a refused ExternalName stays as it is until that is allowed."""
        backends = self._live.spec.serving
        if not backends:
            return False
        machines = [backend for backend in backends if not self._is_service(backend)]
        if not all(self._is_allowed(backend, self._namespaces) for backend in machines):
            return False
        if not routing.routes or routing.lacks_rule:
            return True
        # A refused path that is not live loses nothing, and must not stop edits of other paths.
        served = Counter((backend.ip, backend.port) for backend in machines)
        usable = Counter((route.backend.ip, route.backend.port) for route in routing.routes)
        return bool(served - usable)

    def may_stay(self, backend: Backend) -> bool:
        """Say whether a waiting path may keep a live backend, which a machine's permission ends."""
        if service := self._resolver.find_service_at(backend.ip):
            return not service.external
        return ".svc" in backend.ip or self._is_allowed(backend, self._namespaces)

    def find_withdrawal(self, entry: HostEntry | None) -> Problem | None:
        """Return a problem if the host leads only to machines that are no longer allowed."""
        backends = self._live.spec.serving
        namespaces = set(self._namespaces)
        if self._has_route:
            # A broken route may no longer name the namespace whose Service it has led to.
            namespaces.update(self._resolver.settings.address_policy)
        if any(
            ".svc" in backend.ip or self._is_allowed(backend, namespaces) for backend in backends
        ):
            return None
        if not backends or not self._has_used_external_name(entry):
            return None
        addresses = sorted({f"{backend.ip}:{backend.port}" for backend in backends})
        message = (
            f"the host leads to {', '.join(addresses)},"
            f" which {wording.name_setting('addressPolicy')} does not allow, so pic cannot keep it"
        )
        return Problem(Reason.EXTERNAL_NAME_REFUSED, message, self._live.host)

    def _has_used_external_name(self, entry: HostEntry | None) -> bool:
        """Say whether an unusable Service, and not the dashboard, explains the live addresses."""
        reasons = set()
        for namespace, backend in self._backends:
            try:
                self._resolver.resolve(backend, namespace, "http")
            except BackendError as error:
                reasons.add(error.problem.reason)
        if Reason.EXTERNAL_NAME_REFUSED in reasons:
            return True
        if not reasons or entry is None:
            return False
        if entry.closed:
            return True  # The entry has no hash, and the host is offline anyway.
        # The Service may be gone, so only the register can tell that pic has set the addresses.
        if not (serialise.parse_deployed_hash(entry.spec_hash) and self._live.routing.is_read):
            return False
        return self._live.is_observed and not has_edited_backends(self._live, entry)

    def _is_service(self, live_backend: Backend) -> bool:
        """Say whether a live backend is an ordinary Service that the sources may lead to."""
        service = self._resolver.find_service_at(live_backend.ip)
        if service is None or service.external:
            return False
        named = {(namespace, backend.service) for namespace, backend in self._backends}
        return (service.namespace, service.name) in named

    def _is_allowed(self, backend: Backend, namespaces: set[str]) -> bool:
        """Say whether one of the namespaces may expose a backend and the port that pic probes."""
        service = self._resolver.find_service_at(backend.ip)
        if service and service.external:
            return False  # The cluster's DNS already sends this name to the Service's new address.
        ports = [backend.port]
        if backend.health and backend.health.port and backend.health.port in self._probe_ports:
            ports.append(backend.health.port)
        return any(
            all(self._resolver.allows(namespace, backend.ip, port) for port in ports)
            for namespace in namespaces
        )


def _list_backends(claimed: ClaimedHost) -> list[tuple[str, ServiceBackend]]:
    """Return the backends that the sources of a host name, each after its Service's namespace."""
    found = []
    for claim in claimed.claims:
        backends = [claim.ingress.default_backend]
        for path in claim.paths:
            backends += (path.backend, *path.others)
        found += [
            (backend.namespace or claim.ingress.namespace, backend)
            for backend in backends
            if isinstance(backend, ServiceBackend)
        ]
    return found
