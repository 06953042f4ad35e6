"""Defines the snapshot: the objects, hosts and records that one run has read. No I/O."""

from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass

from pic.model.access_control.secrets import Secret
from pic.model.files import FilesRead
from pic.model.gateways import Gateway, Grant
from pic.model.ingress import Ingress, IngressClass, Key, Middleware, Namespace, Service
from pic.model.notices import Ref
from pic.model.operators import CURRENT_CRD, Organization, Schema, Tunnel
from pic.model.proxies import IngressRoute, ProxyRule
from pic.model.published import Published
from pic.model.read_failures import (
    PIHOLE,
    UnresponsiveTarget,
)
from pic.model.register import Register, StateMemory
from pic.model.resources import LiveRecord, LiveResource
from pic.model.servers import Server
from pic.model.unused import Unused
from pic.model.writes import Writes


@dataclass(frozen=True, slots=True)
class Unreadable:
    """An object that could not be parsed.

    pic does not know what such an Ingress asks for, so its live resources are held.

    Attributes:
        problem: The field that is wrong, and why.
        uid: As in `Ingress`, like `created`.
        hosts: The hostnames of a route as written. An empty one stands for any host.
    """

    kind: str
    namespace: str
    name: str
    problem: str
    uid: str = ""
    created: str = ""
    hosts: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Snapshot:
    """Everything that was read for one run. A kind is complete or the run ends.

    A kind that the settings do not need is None, and planning skips the checks that need it.

    Attributes:
        cluster_id: The uid of namespace kube-system; empty for a plan from files alone.
        ingresses: The sources of hosts: Ingresses, and HTTPRoutes.
        gateways: The Gateways and the ListenerSets.
        grants: The ReferenceGrants.
        unreadable: The objects of any kind that could not be parsed.
        namespaces: The namespaces that pic may read: all of them, or those of `pic:namespaces`.
        live: The PangolinResources in the cluster.
        schema: The capabilities of the CRD of PangolinResource.
        records: The records in Pi-hole; None if the run did not read them, or could not.
        unread: Why targets did not list their contents, by their names in `pic:targets`.
        shadows: The setting of Pi-hole that overrides a host's record, such as a CNAME, by host.
        registers: The register of each stack, by its label; None if they were not read.
        now: The time of the API server, in RFC 3339; empty if it is unknown.
        state: The last deployment, from the engine's state; None if the run did not need it.
        files: A summary of the manifest files; None without such files.
        published: The contents of Pangolin; None if the run did not read them, or could not.
        operated: Our PangolinResources, where pic changes Pangolin itself and no longer needs them.
        failures: Why changes have failed, by the label of the stack and by host or record.
        unlisted: How many PangolinResources of other stacks were not listed, by their registers.
        is_chosen: Whether a program has named the sources, so that one that is absent was dropped.
        secrets: The Secrets that sources name, by namespace and name, as far as the run has asked.
        servers: The servers that pic depends on and no setting names, by `servers.make_key`.
        writes: The record of writes of each stack, by its label.
        unused: The Services, Namespaces, IngressClasses and Gateways with annotations of pic.
        middlewares: Traefik's Middlewares, as far as pic may read them.
        unchosen: The Ingresses and HTTPRoutes that are no sources, because `pic:sources` lacks
            their kind or a program has not named them. Their proxy serves them anyway.
        unchosen_unreadable: Like `unreadable`, for objects that serve only to judge other routes.
        gateway_classes: The `controllerName` of each GatewayClass.
        ingress_routes: Traefik's IngressRoutes.
        traefik_services: The backends and Middlewares of each, by namespace and name.
    """

    cluster_id: str = ""
    _: KW_ONLY
    ingresses: tuple[Ingress, ...] = ()
    unreadable: tuple[Unreadable, ...] = ()
    classes: tuple[IngressClass, ...] | None = None
    services: tuple[Service, ...] | None = None
    tunnels: tuple[Tunnel, ...] | None = None
    organizations: tuple[Organization, ...] | None = None
    namespaces: tuple[Namespace, ...] | None = None
    live: tuple[LiveResource, ...] = ()
    schema: Schema = CURRENT_CRD
    records: tuple[LiveRecord, ...] | None = None
    unread: Mapping[str, UnresponsiveTarget] = frozendict()
    registers: Mapping[str, Register] | None = None
    now: str = ""
    state: StateMemory | None = None
    files: FilesRead | None = None
    shadows: Mapping[str, str] = frozendict()
    published: Published | None = None
    operated: tuple[LiveResource, ...] = ()
    gateways: tuple[Gateway, ...] = ()
    grants: tuple[Grant, ...] = ()
    failures: Mapping[str, Mapping[str, str]] = frozendict()
    is_chosen: bool = False
    secrets: Mapping[Key, Secret] = frozendict()
    unlisted: int = 0
    servers: Mapping[str, Server] = frozendict()
    writes: Mapping[str, Writes] = frozendict()
    unused: tuple[Unused, ...] = ()
    middlewares: tuple[Middleware, ...] = ()
    unchosen: tuple[Ingress, ...] = ()
    unchosen_unreadable: tuple[Unreadable, ...] = ()
    gateway_classes: Mapping[str, str] = frozendict()
    ingress_routes: tuple[IngressRoute, ...] = ()
    traefik_services: Mapping[Key, ProxyRule] = frozendict()

    def is_only_in_files(self, source: Ingress) -> bool:
        """Say whether an object lacks what a cluster would add, such as a class or a status."""
        if self.files is None:
            return False
        # A comparison of two commits makes up a creation time for the objects of the base.
        return self.files.compared or bool(source.origin and not source.created)

    def index_sources(self) -> dict[Key, Ingress]:
        """Return a new index of `ingresses`."""
        return {source.key: source for source in self.ingresses}

    def index_services(self) -> dict[Key, Service]:
        """Return a new index of the Services, by namespace and name; empty if none were read."""
        return {(service.namespace, service.name): service for service in self.services or ()}

    @property
    def knows_deployed_hosts(self) -> bool:
        """Whether the snapshot shows the deployed hosts, which the files of one commit do not."""
        return bool(self.cluster_id or (self.files and self.files.compared))

    @property
    def absent(self) -> frozenset[Ref]:
        """The objects that are known not to exist, even if the files are only a part."""
        return self.files.absent if self.files else frozenset()

    @property
    def all_unreadable(self) -> tuple[Unreadable, ...]:
        """All objects that pic could not parse or may not list, whether or not they are sources."""
        return (*self.unreadable, *self.unchosen_unreadable)

    @property
    def hosts_unread(self) -> UnresponsiveTarget | None:
        """Why the live hosts are unknown; None if they were read, or not asked for."""
        return next((why for name, why in self.unread.items() if name != PIHOLE), None)

    @property
    def records_unread(self) -> UnresponsiveTarget | None:
        """Why the live DNS records are unknown; None if they were read, or not asked for."""
        return self.unread.get(PIHOLE)

    @property
    def private_unread(self) -> str:
        """Why Pangolin did not list its private resources; empty if nothing is missing."""
        return self.published.private_unread if self.published else ""
