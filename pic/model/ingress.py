"""Defines the sources of hosts, such as Ingresses and HTTPRoutes, and related objects. No I/O.

`pic.model.gateways` has the Gateways, and `pic.model.resources` the hosts. Everything here is as
the cluster or a manifest file has it: hosts and paths are not normalised, and a backend may not
exist.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import KW_ONLY, dataclass, field
from enum import StrEnum
from typing import NamedTuple

from pic.model import names
from pic.model.access_control.access import Access, Rewrite
from pic.model.notices import Misplaced, Problem, Reason, Ref
from pic.model.pass_through import HOST_HEADER, OptionValues
from pic.model.ports import HostOrPort
from pic.model.proxies import Filter, ProxyRule
from pic.model.signs import Sign

# Identifies an object, usually by its namespace and its name.
type Key = tuple[str, str]

# Kubernetes first deletes every object that names an object with this finalizer as its owner.
FOREGROUND = "foregroundDeletion"
# The name of an object that stands for those that pic may not list, also in a snapshot file. No
# object of Kubernetes has such a name, so it counts as unreadable.
UNLISTED = "*"


@dataclass(frozen=True, slots=True)
class Deletion:
    """A deletion that Kubernetes has begun: the object goes once its finalizers are removed.

    Attributes:
        since: `metadata.deletionTimestamp` in RFC 3339 and UTC; empty if it cannot be read.
        finalizers: The deletion waits for them; empty while Kubernetes deletes the namespace.
    """

    since: str = ""
    finalizers: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Owner:
    """An Ingress, an HTTPRoute, a Gateway or a Service that a resource or a record comes from.

    A resource is in the namespace of its owners. A record may have owners in several namespaces.
    """

    namespace: str
    name: str
    uid: str
    kind: str = names.INGRESS

    @classmethod
    def from_labels(cls, namespace: str, labels: Mapping[str, str]) -> tuple[Owner, ...]:
        """Return the owner that the labels of an object name, if they name one."""
        name = labels.get(names.NAME_LABEL)
        uid = labels.get(names.UID_LABEL, "")
        kind = labels.get(names.KIND_LABEL, names.INGRESS)
        return (cls(namespace, name, uid, kind),) if name else ()

    def make_labels(self, stack: str, stack_id: str) -> dict[str, str]:
        """Return the labels for an object that a stack makes for this owner."""
        labels = names.make_labels(stack, self.namespace, self.name, self.uid, stack_id)
        return labels if self.kind == names.INGRESS else {**labels, names.KIND_LABEL: self.kind}

    @property
    def about(self) -> Ref:
        """Its name, as a notice has it."""
        return Ref(self.kind, self.namespace, self.name)

    @property
    def entry(self) -> str:
        """Its name, as the register has it."""
        return f"{self.kind}/{self.name}"


@dataclass(frozen=True, slots=True)
class ServiceBackend:
    """A backend that is a Service, as an Ingress names it.

    Attributes:
        service: The name of the Service.
        port: A port number or a port name; None if the Ingress has neither or both.
        namespace: The namespace of the Service; empty for that of the Ingress.
    """

    service: str
    port: int | str | None
    namespace: str = ""


def parse_service_addresses(addresses: Iterable[str]) -> list[ServiceBackend]:
    """Return the Services among some addresses, by their DNS names `<service>.<namespace>.svc`."""
    services = []
    for address in addresses:
        match address.split("."):
            case [service, namespace, "svc", *_]:
                services.append(ServiceBackend(service, port=None, namespace=namespace))
            case _:
                continue
    return services


@dataclass(frozen=True, slots=True)
class ResourceBackend:
    """A backend that is not a Service, which pic cannot expose; `description` is `kind/name`."""

    description: str


type IngressBackend = ServiceBackend | ResourceBackend


class PathType(StrEnum):
    """The path types of networking.k8s.io/v1.

    See https://kubernetes.io/docs/concepts/services-networking/ingress/#path-types.
    """

    EXACT = "Exact"
    PREFIX = "Prefix"
    IMPLEMENTATION_SPECIFIC = "ImplementationSpecific"


@dataclass(frozen=True, slots=True)
class IngressPath:
    """One path of a rule, as the Ingress has it.

    Attributes:
        path: Not normalised yet; empty if absent.
        backend: None if absent, which the API server refuses but a manifest file may have.
        where: Its place in the Ingress, such as `spec.rules[0].http.paths[1]`.
        others: More backends, which get equal shares of the requests. Only a route has them.
        rewrite: The change that a filter of a route makes to the path.
        is_conditional: Whether a route's match takes only some of its requests, as by a header.
        may_be_guarded: Whether a filter or a sign may keep requests from the backend.
        obstacle: Why Pangolin cannot apply the route's rule for it, which planning adds.
    """

    path: str
    kind: PathType
    backend: IngressBackend | None
    where: str = field(default="", compare=False)
    others: tuple[IngressBackend, ...] = ()
    rewrite: Rewrite | None = None
    is_conditional: bool = False
    may_be_guarded: bool = False
    obstacle: Problem | None = None


@dataclass(frozen=True, slots=True)
class Rule(HostOrPort):
    """One rule of an Ingress.

    Attributes:
        host: Not normalised yet; empty for a rule about all hosts.
        paths: Empty for a rule without `http`, which leads to the default backend.
    """

    host: str
    paths: tuple[IngressPath, ...] = ()


@dataclass(frozen=True, slots=True)
class PortRules:
    """The rules of a Service, one for each public port.

    A tenant can list thousands of ports, so the rules are made only while someone looks at them.

    Attributes:
        hosts: The `Port.name` of each, with blanks between them.
    """

    hosts: str

    def __iter__(self) -> Iterator[Rule]:
        return map(Rule, self.hosts.split())

    def __len__(self) -> int:
        """Count the ports without making their rules. Each name has one colon, as `tcp:5432`."""
        return self.hosts.count(":")


@dataclass(frozen=True, slots=True)
class AnnotationMistakes:
    """The mistakes in the way in which a file writes the annotations of an Ingress.

    Attributes:
        not_text: The keys whose value YAML does not read as text, in the order of the file.
        repeated: The keys that occur more than once; `annotations` if the whole map does.
        outside_annotations: Protecting keys of pic that stand elsewhere in the object than in its
            annotations and labels, each with its place.
    """

    not_text: tuple[str, ...] = ()
    repeated: tuple[str, ...] = ()
    outside_annotations: tuple[Misplaced, ...] = ()


@dataclass(frozen=True, slots=True)
class Ingress:
    """A source of hosts: an Ingress of any class, or an HTTPRoute in the same form.

    So is a Service that lists public ports. Its rules have only their `Port.name`.

    Attributes:
        uid: Derived from namespace and name for an Ingress that only a manifest file has.
        created: The creation time in RFC 3339 and UTC; empty if unknown.
        class_name: `spec.ingressClassName`, or `gatewayClassName` of a Gateway; empty if absent.
        annotations: A value is None if a manifest file has a null.
        addresses: The names and addresses in `status.loadBalancer`. They decide nothing.
        going: The deletion of the Ingress or of its namespace; None if neither is being deleted.
        mistakes: The mistakes in its annotations in a file; none for a live Ingress.
        origin: The file and the line that it comes from; empty for a live Ingress. It decides
            nothing, so it does not make two Ingresses differ.
        route: The fields that only an HTTPRoute has. Its rules have only its hostnames.
        gateway: The Gateway that owns its hosts in its place, with `target: gateway`.
        misplaced: Protecting annotations of ours on its Services, class, namespace or ListenerSets.
        filters: The filters of policies, and of a Gateway's fields, before a route or a listener.
            Of the harmless ones it has only those of policies that replace another one.
        foreign_protections: The limits on its visitors under other tools, besides its own
            annotations: a field, or an annotation of a backend.
        has_tls: Whether it has `spec.tls`.
        controller: The class of the ingress controller that its hosts lead to; empty for none.
        has_own_address: Whether pic has written `addresses`, and no other controller has.
    """

    namespace: str
    name: str
    uid: str
    _: KW_ONLY
    created: str = ""
    class_name: str = ""
    labels: Mapping[str, str] = frozendict()
    annotations: Mapping[str, str | None] = frozendict()
    rules: tuple[Rule, ...] | PortRules = ()
    default_backend: IngressBackend | None = None
    addresses: tuple[str, ...] = ()
    going: Deletion | None = None
    mistakes: AnnotationMistakes = AnnotationMistakes()
    origin: str = field(default="", compare=False)
    kind: str = names.INGRESS
    route: HttpRoute | None = None
    gateway: Owner | None = None
    misplaced: tuple[Misplaced, ...] = ()
    filters: tuple[Filter, ...] = ()
    foreign_protections: tuple[Sign, ...] = ()
    has_tls: bool = False
    controller: str = ""
    has_own_address: bool = False

    @property
    def annotated_title(self) -> str:
        """The title of the object with its annotations, which a route may inherit."""
        return f"{self.about.title} or its Gateway" if self.route else self.about.title

    @property
    def about(self) -> Ref:
        """Its name, as a notice has it."""
        return Ref(self.kind, self.namespace, self.name)

    @property
    def owner(self) -> Owner:
        """The owner of the resources and records that pic makes for it."""
        return self.gateway or Owner(self.namespace, self.name, self.uid, self.kind)

    @property
    def home(self) -> str:
        """The namespace of the resources and records that pic makes for it."""
        return self.gateway.namespace if self.gateway else self.namespace

    @property
    def hosts(self) -> tuple[str, ...]:
        """The hosts of its rules as written, each of them once."""
        return tuple(dict.fromkeys(rule.host for rule in self.rules if rule.host))

    @property
    def key(self) -> Key:
        """Namespace and name; that of a route has its kind."""
        return names.make_source_key(self.kind, self.namespace, self.name)

    @property
    def foreground(self) -> bool:
        """Whether it is being deleted in the foreground.

        Then the garbage collector has deleted its resources or will do so, and Kubernetes waits for
        that.
        """
        return self.going is not None and FOREGROUND in self.going.finalizers

    @property
    def age(self) -> tuple[bool, str, str, bool, str]:
        """Sort key: the oldest first, sources without a creation time last; then by key."""
        # Kubernetes stores whole seconds, and one `kubectl apply` creates several objects in one.
        # So the key has to decide between equal times.
        return not self.created, self.created, self.namespace, bool(self.route), self.name

    @property
    def precedence(self) -> str:
        """The phrase for a source that wins by `age`, such as `the oldest Ingress`.

        A source from a file may have no creation time, and then wins by its name.
        """
        return f"the oldest {self.kind}" if self.created else f"the first {self.kind} by name"


@dataclass(frozen=True, slots=True)
class IngressClass:
    """An IngressClass.

    Attributes:
        default: Whether it is marked as the default class of the cluster.
        controller: `spec.controller`; empty if a file does not have it.
    """

    name: str
    default: bool
    controller: str = ""


@dataclass(frozen=True, slots=True)
class Middleware:
    """A Middleware of Traefik.

    Attributes:
        types: The keys of its spec, such as `ipAllowList`.
        chain: The middlewares that it calls, as an annotation would name them.
        ranges: The addresses that its allow list admits; empty if pic cannot tell.
        plugins: The names of its plugins.
        spec_hash: A hash of the part of its spec that a snapshot keeps.
        changes_requests: Whether it changes paths or request headers, or redirects other than to
            HTTPS.
    """

    namespace: str
    name: str
    types: tuple[str, ...] = ()
    chain: tuple[str, ...] = ()
    ranges: tuple[str, ...] = ()
    plugins: tuple[str, ...] = ()
    spec_hash: str = ""
    changes_requests: bool = False


@dataclass(frozen=True, slots=True)
class ServicePort:
    """A port of a Service.

    Attributes:
        target: `targetPort`, a number or a name; None if absent, which means the port itself.
        app_protocol: `appProtocol`, such as `https`; empty if absent.
        protocol: TCP, UDP or SCTP.
    """

    name: str
    port: int
    target: int | str | None = None
    app_protocol: str = ""
    protocol: str = "TCP"


@dataclass(frozen=True, slots=True)
class Service:
    """A Service, as far as a backend depends on it.

    Attributes:
        headless: It has no cluster IP, so its name resolves to its pods.
        external: Its type is ExternalName.
        external_name: The DNS name of such a Service; empty for the other types.
        gateway: The Gateway that its label names; empty for none.
        addresses: Its cluster IP and those of its load balancer, by which a Gateway names it.
        foreign: The annotations that other controllers read at a backend, each with what a
            snapshot keeps of its value.
        labels: Only those by which proxies mark their Services.
    """

    namespace: str
    name: str
    ports: tuple[ServicePort, ...] = ()
    headless: bool = False
    external: bool = False
    external_name: str = ""
    gateway: str = ""
    addresses: tuple[str, ...] = ()
    foreign: tuple[tuple[str, str], ...] = ()
    labels: Mapping[str, str] = frozendict()


@dataclass(frozen=True, slots=True)
class Namespace:
    """A namespace of the cluster.

    Attributes:
        exists: False for a namespace of `pic:namespaces` that the cluster does not have.
        going: Its deletion; None if it is not being deleted.
    """

    name: str
    exists: bool = True
    going: Deletion | None = None
    labels: Mapping[str, str] = frozendict()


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


class Acceptance(NamedTuple):
    """The status that one controller reports for a route at one parent.

    Attributes:
        refusal: Why it has not accepted the route; empty if it has.
        stale: Whether it says so of an earlier generation.
    """

    parent: ParentRef
    refusal: str
    stale: bool


class Redirect(NamedTuple):
    """The target of a rule's redirect. An empty field stays as in the request, or is not fixed."""

    scheme: str
    hostname: str
    path: str


@dataclass(frozen=True, slots=True)
class RouteRule:
    """One rule of an HTTPRoute.

    Attributes:
        where: Its place, such as `spec.rules[0]`.
        paths: One for each match, with the backends and the rewrite of the rule.
        unsupported: The fields that no target can express, each with its place.
        filters: The filters that only Pangolin itself can express, each with its place.
        ignored: The fields without effect that protect nothing.
        host_header: The host that backends see; None for that of the request.
        headers: The request headers that it sets, as sorted lines; one without a value is removed.
        response_headers: The same for responses.
        mistakes: The values that the API server would refuse, each with its reason.
        redirect: Where it redirects to, unless it has a further filter that does more than headers.
    """

    where: str
    _: KW_ONLY
    paths: tuple[IngressPath, ...]
    unsupported: tuple[str, ...]
    filters: tuple[str, ...]
    ignored: tuple[str, ...]
    host_header: str | None
    headers: tuple[str, ...] | None
    mistakes: tuple[tuple[Reason, str], ...] = ()
    response_headers: tuple[str, ...] | None = None
    redirect: Redirect | None = None

    @property
    def host_access(self) -> Access:
        """The header changes of this rule, which Pangolin can only apply to a whole host."""
        return Access(
            pass_through=OptionValues({HOST_HEADER: self.host_header}),
            headers=self.headers,
            response_headers=self.response_headers,
        )


class HttpRoute(NamedTuple):
    """The fields that an HTTPRoute has and an Ingress has not.

    Attributes:
        rules: Without the rules that only redirect to HTTPS, which Pangolin does anyway.
        status: None for a route of a branch, which no controller has seen yet.
        proxy_rules: All rules, as its Gateway serves them.
        tls_policies: The BackendTLSPolicies of its backends, as messages name them.
        affected_by: The conditions of its status that name a policy, such as `AuthPolicyAffected`.
    """

    parents: tuple[ParentRef, ...]
    rules: tuple[RouteRule, ...]
    status: tuple[Acceptance, ...] | None
    proxy_rules: tuple[ProxyRule, ...] = ()
    tls_policies: tuple[str, ...] = ()
    affected_by: tuple[str, ...] = ()


def parse_managed_hosts(ingresses: Iterable[Ingress]) -> frozenset[str]:
    """Return the hosts whose DNS records pic has made, according to an annotation of Ingresses.

    Whoever may edit an Ingress can write that annotation, so it proves nothing
    (`pic.targets.pihole.live`). Names that are no usable hosts are skipped.
    """
    managed = set()
    for ingress in ingresses:
        for name in (ingress.annotations.get(names.DNS_MANAGED_HOSTS) or "").split(","):
            try:
                managed.add(names.normalise_host(name.strip()))
            except names.UnusableHostError:
                continue
    return frozenset(managed)
