"""Finds the addresses of the proxy that serves an Ingress or a route, as statuses have them."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from pic.model.ingress import Gateway, Ingress
from pic.model.names import INGRESS, normalised
from pic.model.plan import Snapshot
from pic.planning.sources import selection
from pic.settings.fields import GatewayEntry
from pic.settings.kinds import GATEWAY, LISTENER_SET
from pic.settings.parse import Settings, Tenants

if TYPE_CHECKING:
    from pic.planning.hosts.gateway.attachment import Attachment, Parents


class ProxyAddresses(NamedTuple):
    """Where a proxy can be reached.

    Attributes:
        listed: The names and addresses in a status, sorted, since their order may vary.
        where: That status, as a message names it.
        proxy: The name under which the register remembers the proxy.
        trusted: Those of `listed` that the namespace of the source cannot have chosen.
    """

    listed: tuple[str, ...]
    where: str
    proxy: str
    trusted: frozenset[str]


class NoAddressError(Exception):
    """pic cannot tell the address of a proxy. The message says why."""


class Statuses:
    """Looks up the proxies of sources. A Gateway counts whether or not `pic:gateways` lists it."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._snapshot, self._settings = snapshot, settings

    def addresses(self, source: Ingress, host: str) -> ProxyAddresses:
        """Return the addresses at which a proxy serves a host of a source.

        Raises:
            NoAddressError: There are none, or they are ambiguous.
        """
        if source.route:
            return self._of_route(source, host)
        return self._of_ingress(source)

    def inherited_hosts(self, route: Ingress) -> list[str]:
        """Return the hostnames of the listeners of a route that has no hostname of its own.

        Raises:
            NoAddressError: pic cannot tell which listeners those are.
        """
        return sorted({it.host for it in self._attachments(route)})

    def _of_ingress(self, ingress: Ingress) -> ProxyAddresses:
        """Return the addresses that the ingress controller has written into an Ingress's status.

        An Ingress that only a file has gets the addresses of the other Ingresses of its class. An
        address is `trusted` if an Ingress of another namespace has it too. If there is no such
        address, all are trusted. Without any address, this raises a `NoAddressError`.
        """
        name = selection.class_of(ingress)
        # Such a status has the address of Pangolin, or that of a former controller.
        if ingress.has_own_address or selection.is_ours(name, self._settings):
            raise NoAddressError("pic knows no ingress controller that serves this Ingress")
        reported = self._namespaces_by_address.get(name, {})
        listed = tuple(sorted(ingress.addresses))
        if not listed and not ingress.created and name:
            # A review shows the record that a new Ingress gets once its controller has seen it.
            listed = tuple(sorted(reported))
        if not listed:
            raise NoAddressError("the ingress controller has written no address into the status")
        # A controller writes the same addresses into all its Ingresses. So a tenant that may write
        # statuses cannot pass an address off as the controller's.
        own = {ingress.namespace}
        elsewhere = frozenset(it for it, namespaces in reported.items() if namespaces != own)
        trusted = elsewhere or frozenset(listed)
        return ProxyAddresses(listed, "the status", f"IngressClass {name}".strip(), trusted)

    @cached_property
    def _namespaces_by_address(self) -> Mapping[str, Mapping[str, set[str]]]:
        """For each ingress class and each address in a status, the namespaces that report it.

        Ingresses that are no sources (`unchosen`) count too, but no status that pic has written.
        """
        reported: dict[str, dict[str, set[str]]] = {}
        for ingress in (*self._snapshot.ingresses, *self._snapshot.unchosen):
            if ingress.kind != INGRESS or ingress.has_own_address:
                continue
            of_class = reported.setdefault(selection.class_of(ingress), {})
            for address in ingress.addresses:
                of_class.setdefault(address, set()).add(ingress.namespace)
        return reported

    def _of_route(self, route: Ingress, host: str) -> ProxyAddresses:
        """Return the addresses that all Gateways which serve a host of a route have in common.

        The addresses are `trusted` only if one of the Gateways belongs to the platform, since a
        tenant's own could claim any address. Without a common address, this raises a
        `NoAddressError`.
        """
        gateways = self._gateways(route, host)
        for title, gateway in gateways.items():
            if not gateway.addresses:
                raise NoAddressError(f"{title} has no address in its status")
        titles = " and ".join(sorted(gateways))
        common = frozenset.intersection(*(frozenset(it.addresses) for it in gateways.values()))
        if not common:
            raise NoAddressError(f"{titles} serve {host} at different addresses")
        is_trusted = any(self._is_of_platform(it, route) for it in gateways.values())
        trusted = common if is_trusted else frozenset()
        return ProxyAddresses(tuple(sorted(common)), f"the status of {titles}", titles, trusted)

    def _gateways(self, route: Ingress, host: str) -> Mapping[str, Gateway]:
        """Return the Gateways that serve a route's host in the local network, by kind and name.

        These have a listener for the host. A Gateway of `pic:gateways` without an address is left
        out, unless no other remains. If no listener takes one of the route's own hostnames, this
        raises a `NoAddressError`.
        """
        from pic.planning.hosts.gateway.attachment import covers  # noqa: PLC0415 - for routes

        attachments = self._attachments(route)
        serving = [it.listener.gateway for it in attachments if covers(it.host, host)]
        if not serving and host in map(normalised, route.hosts):
            raise NoAddressError(f"no listener of the route's Gateways takes {host}")
        # A name that only the annotation `pihole.io/hosts` lists gets all Gateways of the route.
        serving = serving or [it.listener.gateway for it in attachments]
        # A Gateway that only the tunnel leads to needs no address.
        local = [it for it in serving if it.addresses or not self._is_listed(it)]
        return {it.source.about.title: it for it in local or serving}

    def _is_of_platform(self, gateway: Gateway, route: Ingress) -> bool:
        """Say whether a Gateway belongs to the platform. A tenant's own could claim any address.

        It does if the cluster has only one tenant, if `pic:gateways` names it, or if it is outside
        the route's namespace.
        """
        if self._settings.tenants is Tenants.ONE or self._is_listed(gateway):
            return True
        return gateway.source.namespace != route.namespace

    def _is_listed(self, gateway: Gateway) -> bool:
        """Say whether `pic:gateways` names a Gateway exactly."""
        # A pattern may also match the Gateways of tenants.
        return any(it.gateway == str(gateway.source.about) for it in self._settings.gateways)

    def _attachments(self, source: Ingress) -> Sequence["Attachment"]:
        """Return the listeners to which a route is attached, or raise a `NoAddressError`."""
        route = source.route
        if route is None:
            return ()
        for parent in route.parents:
            if parent.kind in (GATEWAY, LISTENER_SET) and parent.key not in self._known_parents:
                raise NoAddressError(
                    f"pic has not found {parent} (to find it, pic needs the permission to list"
                    f" {parent.kind.lower()}s in all namespaces)"
                )
        # A route without hostnames takes any host, which is written as "".
        hostnames = [normalised(it) for it in source.hosts] or [""]
        attachments, exclusions = self._parents.attach(route, source.namespace, hostnames)
        if not attachments:
            why = f" ({exclusions[0].why})" if exclusions else ""
            raise NoAddressError(f"the route is attached to no Gateway{why}")
        return attachments

    @cached_property
    def _known_parents(self) -> frozenset[tuple[str, str, str]]:
        """Kind, namespace and name of each Gateway and ListenerSet that pic has read."""
        gateways = (it.source for it in self._snapshot.gateways)
        return frozenset((it.kind, it.namespace, it.name) for it in gateways)

    @cached_property
    def _parents(self) -> "Parents":
        """The lookup that attaches routes to listeners, over all Gateways (`*/*`)."""
        # Only a stack with routes loads the code for the Gateway API.
        from pic.planning.hosts.gateway.attachment import Parents  # noqa: PLC0415

        snapshot = self._snapshot
        return Parents(snapshot.gateways, snapshot.namespaces or (), [GatewayEntry("*/*")])
