"""Finds the BackendTLSPolicies of Services. No I/O."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw
from pic.model.ingress import Service
from pic.settings.kinds import SERVICE, TLS_POLICY
from pic.snapshot.assemble import Assembly
from pic.snapshot.proxies.policies import namespace_of, targets, title_of


def marked(services: Sequence[Service], assembly: Assembly) -> tuple[Service, ...]:
    """Return the Services with their policies. One with illegible targets has its namespace."""
    policies: dict[tuple[str, str | None], list[tuple[str, str]]] = defaultdict(list)

    def add(body: Raw) -> None:
        title = title_of(TLS_POLICY, body)
        try:
            named = targets(TLS_POLICY, body)
        except MalformedError:
            policies[namespace_of(body), None].append((title, ""))
            raise
        for target in named:
            if target.kind == SERVICE:
                policies[target.namespace, target.name].append((title, target.section))

    def with_policies(service: Service) -> Service:
        keys = (service.namespace, service.name), (service.namespace, None)
        found = sorted(it for key in keys for it in policies.get(key, ()))
        return replace(service, tls_policies=tuple(found)) if found else service

    assembly.read(TLS_POLICY, add)
    return tuple(map(with_policies, services))
