"""Finds the addresses of the proxy that serves an Ingress or a route, as statuses have them."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from pic.model.gateways import Gateway
from pic.model.ingress import Ingress
from pic.model.names import INGRESS, normalise_or_keep
from pic.model.notices import Ref
from pic.settings.kinds import GATEWAY, LISTENER_SET
from pic.settings.parse import Settings, Tenants
from pic.settings.proxy_entries import GatewayEntry
lazy from pic.model.snapshot import Snapshot
lazy from pic.planning.hosts.gateway.attachment import Parents, covers
lazy from pic.planning.sources import selection

if TYPE_CHECKING:
    from pic.planning.hosts.gateway.attachment import Attachment


class ProxyAddresses(NamedTuple):
    """Where a proxy can be reached.

    Attributes:
        listed: The names and addresses in a status, sorted, since their order may vary.
        where: That status, as a message names it.
        proxy: The name under which the register remembers the proxy.
        trusted: Those of `listed` that the namespace of the source cannot have chosen.
        gateways: The parents of a route that make up the proxy; empty for an ingress class.
    """

    listed: tuple[str, ...]
    where: str
    proxy: str
    trusted: frozenset[str]
    gateways: frozenset[Ref] = frozenset()


class NoAddressError(Exception):
    """pic cannot tell the address of a proxy. The message says why."""


class UnreadStatusError(NoAddressError):
    """A plan from files alone lacks the status that a deployment will find in the cluster."""

    def __init__(self, proxy: str, gateways: frozenset[Ref] = frozenset()) -> None:
        super().__init__(f"the files do not have the address of {proxy}")
        self.proxy = proxy
        self.gateways = gateways

    @property
    def placeholder(self) -> ProxyAddresses:
        """A text in place of the address. It names the proxy, so another proxy is a change."""
        # With a colon, the text would count as an IPv6 address.
        address = f"unknown (the address of {self.proxy})".replace(":", " ")
        return ProxyAddresses(
            (address,), "the status", self.proxy, frozenset({address}), self.gateways
        )


class Statuses:
    """Looks up the proxies of sources. A Gateway counts whether or not `pic:gateways` lists it."""

    def __init__(self, snapshot: Snapshot, settings: Settings) -> None:
        self._snapshot = snapshot
        self._settings = settings

    def find_addresses(self, source: Ingress, host: str) -> ProxyAddresses:
        """Return the addresses at which a proxy serves a host of a source.

        Raises:
            NoAddressError: There are none, or they are ambiguous.
        """
        if source.route:
            return self._find_route_addresses(source, host)
        return self._find_ingress_addresses(source)

    def list_inherited_hosts(self, route: Ingress) -> list[str]:
        """Return the hostnames of the listeners of a route that has no hostname of its own.

        Raises:
            NoAddressError: pic cannot tell which listeners those are.
        """
        return sorted({attachment.host for attachment in self._find_attachments(route)})

    def _find_ingress_addresses(self, ingress: Ingress) -> ProxyAddresses:
        """Return the addresses that the ingress controller has written into an Ingress's status.

        Only addresses that Ingresses of this class report in other namespaces are `trusted`. If no
        other namespace reports any, the Ingress's own are. Raises `NoAddressError` if it has none.
        """
        class_name = selection.get_class_name(ingress)
        # If pic wrote the status or serves the class, the address is Pangolin's or an outdated one.
        if ingress.has_own_address or selection.is_ours(class_name, self._settings):
            raise NoAddressError("pic knows no ingress controller that serves this Ingress")
        reported = self._namespaces_by_address.get(class_name, {})
        listed = tuple(sorted(ingress.addresses))
        if not listed and not ingress.created and class_name:
            # The Ingress is only in a file so far. Expect the addresses of the others of its class.
            listed = tuple(sorted(reported))
        if not listed and self._lacks_status(ingress):
            raise UnreadStatusError(
                f"IngressClass {class_name}" if class_name else "the default IngressClass"
            )
        if not listed:
            raise NoAddressError("the ingress controller has written no address into the status")
        # A controller writes the same addresses into all its Ingresses. So a tenant that may write
        # statuses cannot pass an address off as the controller's.
        own = {ingress.namespace}
        confirmed = frozenset(
            address for address, namespaces in reported.items() if namespaces != own
        )
        trusted = confirmed or frozenset(listed)
        return ProxyAddresses(listed, "the status", f"IngressClass {class_name}".strip(), trusted)

    @cached_property
    def _namespaces_by_address(self) -> Mapping[str, Mapping[str, set[str]]]:
        """For each ingress class and each address in a status, the namespaces that report it.

        Ingresses that are no sources (`unchosen`) count too, but no status that pic has written.
        """
        reported: dict[str, dict[str, set[str]]] = {}
        for ingress in (*self._snapshot.ingresses, *self._snapshot.unchosen):
            if ingress.kind != INGRESS or ingress.has_own_address:
                continue
            of_class = reported.setdefault(selection.get_class_name(ingress), {})
            for address in ingress.addresses:
                of_class.setdefault(address, set()).add(ingress.namespace)
        return reported

    def _find_route_addresses(self, route: Ingress, host: str) -> ProxyAddresses:
        """Return the addresses that all Gateways which serve a host of a route have in common.

        The addresses are `trusted` only if one of the Gateways belongs to the platform, since a
        tenant's own could claim any address. Without a common address, this raises a
        `NoAddressError`.
        """
        if assumed := self._list_assumed_parents(route):
            raise UnreadStatusError(
                " and ".join(sorted(parent.title for parent in assumed)), frozenset(assumed)
            )
        gateways = self._find_gateways(route, host)
        titles = " and ".join(sorted(gateways))
        parents = frozenset(gateway.source.about for gateway in gateways.values())
        for title, gateway in gateways.items():
            if not gateway.addresses and self._lacks_status(gateway.source):
                raise UnreadStatusError(titles, parents)
            if not gateway.addresses:
                raise NoAddressError(f"{title} has no address in its status")
        common = frozenset.intersection(
            *(frozenset(gateway.addresses) for gateway in gateways.values())
        )
        if not common:
            raise NoAddressError(f"{titles} serve {host} at different addresses")
        is_trusted = any(self._belongs_to_platform(gateway, route) for gateway in gateways.values())
        trusted = common if is_trusted else frozenset()
        return ProxyAddresses(
            tuple(sorted(common)), f"the status of {titles}", titles, trusted, parents
        )

    def _lacks_status(self, source: Ingress) -> bool:
        """Say whether an object has no status only because pic has read no cluster."""
        return not self._snapshot.cluster_id and self._snapshot.is_only_in_files(source)

    def _list_assumed_parents(self, source: Ingress) -> list[Ref]:
        """Return a route's parents, if the cluster may have those that files lack."""
        files = self._snapshot.files
        if not (source.route and files and files.partial and self._lacks_status(source)):
            return []
        keys = {
            parent.key for parent in source.route.parents if parent.kind in (GATEWAY, LISTENER_SET)
        }
        missing = {Ref(*key) for key in keys - self._known_parents}
        if not missing or missing & files.absent:
            return []
        return sorted(Ref(*key) for key in keys)

    def _find_gateways(self, route: Ingress, host: str) -> Mapping[str, Gateway]:
        """Return the Gateways at which the local network reaches a route's host, by their titles.

        Raises `NoAddressError` if the host is a hostname of the route, but no listener takes it.
        """
        attachments = self._find_attachments(route)
        serving = [
            attachment.listener.gateway
            for attachment in attachments
            if covers(attachment.host, host)
        ]
        if not serving and host in map(normalise_or_keep, route.hosts):
            raise NoAddressError(f"no listener of the route's Gateways takes {host}")
        # A name that only the annotation `pihole.io/hosts` lists gets all Gateways of the route.
        serving = serving or [attachment.listener.gateway for attachment in attachments]
        # A Gateway in `pic:gateways` may have no address, because only the tunnel leads to it.
        local = [
            gateway
            for gateway in serving
            if gateway.addresses or not self._is_named_in_settings(gateway)
        ]
        return {gateway.source.about.title: gateway for gateway in local or serving}

    def _belongs_to_platform(self, gateway: Gateway, route: Ingress) -> bool:
        """Say whether a Gateway belongs to the platform. A tenant's own could claim any address.

        It does if the cluster has only one tenant, if `pic:gateways` names it, or if it is outside
        the route's namespace.
        """
        if self._settings.tenants is Tenants.ONE or self._is_named_in_settings(gateway):
            return True
        return gateway.source.namespace != route.namespace

    def _is_named_in_settings(self, gateway: Gateway) -> bool:
        """Say whether `pic:gateways` has a Gateway's exact name.

        A pattern does not count, because it could also match a tenant's Gateway.
        """
        return any(entry.gateway == str(gateway.source.about) for entry in self._settings.gateways)

    def _find_attachments(self, source: Ingress) -> Sequence[Attachment]:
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
        hostnames = [normalise_or_keep(host) for host in source.hosts] or [""]
        attachments, exclusions = self._parents.find_attachments(route, source.namespace, hostnames)
        if not attachments:
            why = f" ({exclusions[0].why})" if exclusions else ""
            raise NoAddressError(f"the route is attached to no Gateway{why}")
        return attachments

    @cached_property
    def _known_parents(self) -> frozenset[tuple[str, str, str]]:
        """Kind, namespace and name of each Gateway and ListenerSet that pic has read."""
        gateways = (gateway.source for gateway in self._snapshot.gateways)
        return frozenset((parent.kind, parent.namespace, parent.name) for parent in gateways)

    @cached_property
    def _parents(self) -> Parents:
        """The lookup that attaches routes to listeners, over all Gateways (`*/*`)."""
        snapshot = self._snapshot
        return Parents(snapshot.gateways, snapshot.namespaces or (), [GatewayEntry("*/*")])
