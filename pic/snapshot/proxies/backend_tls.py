"""Finds the BackendTLSPolicies that the backends of routes have. No I/O."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw
from pic.model.ingress import Ingress, Service, ServiceBackend
from pic.settings.kinds import SERVICE, TLS_POLICY
from pic.snapshot.object_reader import ObjectReader
from pic.snapshot.proxies.policies import format_title, get_namespace, parse_referents


class TlsPolicies:
    """The policies of a snapshot. One with illegible referents counts for its whole namespace."""

    def __init__(self, services: Iterable[Service], reader: ObjectReader) -> None:
        self._ports = {(service.namespace, service.name): service.ports for service in services}
        self._policies: dict[tuple[str, str | None], list[tuple[str, str]]] = defaultdict(list)
        reader.read(TLS_POLICY, self._add_policy)

    def with_backend_policies(self, source: Ingress) -> Ingress:
        """Return a route with the policies of its backends."""
        route = source.route
        if route is None or not self._policies:
            return source
        found = set[str]()
        for path in (path for rule in route.rules for path in rule.paths):
            for backend in (path.backend, *path.others):
                if isinstance(backend, ServiceBackend):
                    found.update(self._find_policy_titles(backend))
        return replace(source, route=route._replace(tls_policies=tuple(sorted(found))))

    def _add_policy(self, body: Raw) -> None:
        title = format_title(TLS_POLICY, body)
        try:
            named = parse_referents(TLS_POLICY, body)
        except MalformedError:
            self._policies[get_namespace(body), None].append((title, ""))
            raise
        for referent in named:
            if referent.kind == SERVICE:
                self._policies[referent.namespace, referent.name].append((title, referent.section))

    def _find_policy_titles(self, backend: ServiceBackend) -> Iterator[str]:
        ports = self._ports.get((backend.namespace, backend.service), ())
        named = [port.name for port in ports if port.port == backend.port]
        for service in (backend.service, None):
            for title, section in self._policies.get((backend.namespace, service), ()):
                # Files may lack the Service, which alone knows the names of its ports.
                if not section or not named or section in named:
                    yield title
