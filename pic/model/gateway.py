"""Defines the objects of the Gateway API, as far as planning reads them. No I/O.

The defaults of the CRDs are filled in. See https://gateway-api.sigs.k8s.io/reference/spec/.
"""

from collections.abc import Mapping
from enum import StrEnum
from typing import NamedTuple

from pic.model.ingress import Ingress, IngressPath
from pic.model.notices import Reason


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

    def holds(self, labels: Mapping[str, str]) -> bool:
        """Say whether labels fulfil it."""
        has = self.key in labels and (self.values is None or labels[self.key] in self.values)
        return has != self.negated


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


class ParentRef(NamedTuple):
    """A reference to a Gateway or a ListenerSet; another API group is part of `kind`."""

    kind: str
    namespace: str
    name: str
    section: str = ""
    port: int | None = None

    @property
    def key(self) -> tuple[str, str, str]:
        """Kind, namespace and name."""
        return self.kind, self.namespace, self.name

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"


class Gateway(NamedTuple):
    """A Gateway, or a ListenerSet.

    Attributes:
        head: Its metadata.
        parent: The Gateway of a ListenerSet; None for a Gateway.
        allowed: Whose ListenerSets a Gateway admits.
        has_status: Whether it has conditions.
        trouble: As in `Listener`.
    """

    head: Ingress
    listeners: tuple[Listener, ...]
    parent: ParentRef | None
    allowed: Allowed
    has_status: bool
    trouble: str
    addresses: tuple[str, ...]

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


class PolicyTarget(NamedTuple):
    """What a SecurityPolicy protects in its namespace: one object, or those with some labels.

    Attributes:
        policy: The policy, as messages name it.
        name: None if the selector decides.
        section: A listener or a rule; empty for the whole object.
    """

    policy: str
    kind: str
    namespace: str
    name: str | None
    section: str = ""
    selector: tuple[Requirement, ...] = ()


class Acceptance(NamedTuple):
    """What one controller says of a route at one parent.

    Attributes:
        refusal: Why it has not accepted the route; empty if it has.
        stale: Whether it says so of an earlier generation.
    """

    parent: ParentRef
    refusal: str
    stale: bool


class RouteRule(NamedTuple):
    """One rule of an HTTPRoute.

    Attributes:
        where: Its place, such as `spec.rules[0]`.
        paths: One for each match, with the backends and the rewrite of the rule.
        unsupported: The fields that no target can express, each with its place.
        filters: The filters that only Pangolin itself can express, each with its place.
        ignored: The fields without effect that protect nothing.
        host_header: The host that backends see; None for that of the request.
        headers: The request headers that it sets, as sorted lines.
        mistakes: What the API server would refuse, each with its reason.
    """

    where: str
    paths: tuple[IngressPath, ...]
    unsupported: tuple[str, ...]
    filters: tuple[str, ...]
    ignored: tuple[str, ...]
    host_header: str | None
    headers: tuple[str, ...] | None
    mistakes: tuple[tuple[Reason, str], ...] = ()


class HttpRoute(NamedTuple):
    """What an HTTPRoute has and an Ingress has not.

    Attributes:
        rules: Without those that only redirect to HTTPS, which Pangolin does anyway.
        status: None for a route of a branch, which no controller has seen yet.
    """

    parents: tuple[ParentRef, ...]
    rules: tuple[RouteRule, ...]
    status: tuple[Acceptance, ...] | None
