"""Makes the output `hosts`, which other stacks read by a StackReference. No I/O."""

from collections.abc import Iterable

from pic.model.resources import LiveResource, Resource

NAME = "hosts"
# The access of a host whose change may have been made in part.
UNKNOWN = "unknown"


def serialise_hosts(resources: Iterable[Resource | LiveResource]) -> dict[str, dict[str, object]]:
    """Return URL, access, namespace and sources of each host, by its name."""
    return {
        resource.host: {
            **_serialise_address(resource),
            "access": resource.policy.label,
            "namespace": resource.namespace,
            "sources": [
                f"{owner.kind}/{owner.namespace}/{owner.name}"
                for owner in (
                    resource.owners if isinstance(resource, Resource) else resource.sources
                )
            ],
        }
        for resource in resources
    }


def _serialise_address(resource: Resource | LiveResource) -> dict[str, object]:
    # A port is at the address of Pangolin's server, which pic does not know.
    if port := resource.port:
        return {"url": "", "protocol": port.protocol, "port": port.number}
    # A private host has no certificate: the tunnel of its client encrypts.
    return {"url": f"{'http' if resource.spec.access.private else 'https'}://{resource.host}"}
