"""Defines Gateways, their listeners and ReferenceGrants, as the cluster has them. No I/O."""

from collections.abc import Iterable, Mapping
from enum import StrEnum
from typing import NamedTuple

from pic.model.ingress import (
    Ingress,
    ParentRef,
    ServiceBackend,
)

# The defaults of the CRDs are filled in. See https://gateway-api.sigs.k8s.io/reference/spec/.


class From(StrEnum):
    """Which namespaces a listener or a Gateway admits."""

    ALL = "All"
    SAME = "Same"
    SELECTOR = "Selector"
    NONE = "None"


class Requirement(NamedTuple):
    """One term of a label selector.

    Attributes:
        values: None for any value.
        negated: Whether the label must not have such a value.
    """

    key: str
    values: tuple[str, ...] | None
    negated: bool = False

    def is_met_by(self, labels: Mapping[str, str]) -> bool:
        """Say whether the labels of an object fulfil this term."""
        matches = self.key in labels and (self.values is None or labels[self.key] in self.values)
        return matches != self.negated


class Allowed(NamedTuple):
    """`allowedRoutes.namespaces` or `allowedListeners.namespaces`."""

    origin: From
    selector: tuple[Requirement, ...] = ()


class Listener(NamedTuple):
    """A listener.

    Attributes:
        hostname: Empty for any.
        takes_routes: Whether `allowedRoutes.kinds` admits HTTPRoutes.
        trouble: The condition that says that it does not work; empty for none.
    """

    name: str
    port: int | None
    protocol: str
    hostname: str
    allowed: Allowed
    takes_routes: bool
    trouble: str


class Installation(NamedTuple):
    """The installation of a controller, from its GatewayClass. No tenant can write such an object.

    Attributes:
        namespaces: The namespaces of its Helm release and of its parameters.
        labels: The labels by which a chart marks its objects.
    """

    namespaces: tuple[str, ...] = ()
    labels: tuple[tuple[str, str], ...] = ()


class Gateway(NamedTuple):
    """A Gateway, or a ListenerSet.

    Attributes:
        source: Its metadata and annotations, in the form of a source.
        parent: The Gateway of a ListenerSet; None for a Gateway.
        allowed: Whose ListenerSets a Gateway admits.
        has_status: Whether a controller has written conditions.
        trouble: As in `Listener`.
    """

    source: Ingress
    listeners: tuple[Listener, ...]
    parent: ParentRef | None
    allowed: Allowed
    has_status: bool
    trouble: str
    addresses: tuple[str, ...]
    installation: Installation = Installation()

    @property
    def label_keys(self) -> set[str]:
        """The labels of namespaces that its selectors look at."""
        rules = (self.allowed, *(listener.allowed for listener in self.listeners))
        return {term.key for allowed in rules for term in allowed.selector}


class Grant(NamedTuple):
    """A ReferenceGrant, as far as it lets HTTPRoutes use Services.

    Attributes:
        origins: The namespaces of the routes.
        services: The names of the Services; None stands for all of its namespace.
    """

    namespace: str
    origins: frozenset[str]
    services: frozenset[str | None]


def is_granted(backend: ServiceBackend, namespace: str, grants: Iterable[Grant]) -> bool:
    """Say whether the HTTPRoutes of a namespace may use a Service as their backend.

    A Service in another namespace needs a ReferenceGrant there, for its name or for all Services.
    """
    if backend.namespace == namespace:
        return True
    return any(
        None in grant.services or backend.service in grant.services
        for grant in grants
        if grant.namespace == backend.namespace and namespace in grant.origins
    )
