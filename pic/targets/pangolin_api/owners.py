"""Says whose a resource is when neither register nor state has it, and which host it is for.

Pangolin knows no namespace. But pic addresses a backend by the DNS name of its Service, and derives
the niceId from the host. No I/O.
"""

from collections.abc import Iterable, Mapping, Sequence

from pic.model import names
from pic.model.ingress import Ingress, services_at
from pic.model.published import PublicResource
from pic.model.register import HostEntry
from pic.targets.pangolin_api.client import naming

# The sources with a rule for each host, the oldest first.
Claimants = Mapping[str, Sequence[Ingress]]


def claimants(ingresses: Iterable[Ingress]) -> Claimants:
    """Return the sources of each host that a rule names."""
    found: dict[str, list[Ingress]] = {}
    for ingress in sorted(ingresses, key=lambda it: it.age):
        for rule in ingress.rules:
            try:
                host = rule.host if rule.port else names.normalise(rule.host)
            except names.UnusableHostError:
                continue
            found.setdefault(host, []).append(ingress)
    return found


def guessed(row: PublicResource, asking: Sequence[Ingress]) -> HostEntry:
    """Return the entry of a resource that pic has forgotten; without a namespace if in doubt."""
    backends = {it.namespace for it in services_at(it.ip for it in row.targets)}
    # A route may lead to another namespace, such as that of its Gateway.
    is_telling = len(backends) == 1 and not any(it.route for it in asking)
    candidates = backends if is_telling else {it.namespace for it in asking}
    candidates = candidates & backends or candidates
    namespace = candidates.pop() if len(candidates) == 1 else ""
    source = next((it for it in asking if it.namespace == namespace), None)
    name = names.object_name(namespace, source.name if source else "", row.host)
    return HostEntry(row.host, namespace, name, source.owner.entry if source else "")


def made_for(row: PublicResource, hosts: Iterable[str]) -> str:
    """Return the one of some hosts that pic has marked a resource for, or else its own."""
    return next((it for it in hosts if naming.is_for(row.nice_id, it)), row.host)
