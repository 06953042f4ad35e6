"""Finds the Service of a Gateway, and the listener behind each of its ports.

The Gateway API names neither, so this follows what the controllers and their charts create.
"""

from collections import defaultdict
from collections.abc import Sequence

from pic.model.gateways import Gateway, Listener
from pic.model.ingress import Service, ServicePort
from pic.model.names import ASSUMED_SERVICE
from pic.model.snapshot import Snapshot

_APP_NAME_LABEL = "app.kubernetes.io/name"
_APP_INSTANCE_LABEL = "app.kubernetes.io/instance"
_ENVOY_GATEWAY_LABEL = "gateway.envoyproxy.io/owning-gateway-name"
_ENVOY_NAMESPACE_LABEL = "gateway.envoyproxy.io/owning-gateway-namespace"
_ENVOY_CLASS_LABEL = "gateway.envoyproxy.io/owning-gatewayclass"
_CILIUM_GATEWAY_LABEL = "io.cilium.gateway/owning-gateway"
_TRAEFIK = "traefik"
# The Service of Traefik's chart names the ports of the pods, while listeners have their numbers.
_TRAEFIK_PORTS: dict[object, int] = {"web": 8000, "websecure": 8443}


class GatewayServices:
    """Looks up the Services of the Gateways of a snapshot."""

    def __init__(self, snapshot: Snapshot) -> None:
        self._services = snapshot.services or ()
        self._assumes_services = bool(snapshot.files and snapshot.files.compared)
        self._controller_by_class = snapshot.gateway_classes
        self._services_by_gateway: dict[tuple[str, str], Sequence[Service]] = {}
        self._listener_ports_by_class: dict[str, set[int | None]] = defaultdict(set)
        for gateway in snapshot.gateways:
            self._listener_ports_by_class[gateway.source.class_name].update(
                listener.port for listener in gateway.listeners
            )

    def find_services(self, gateway: Gateway) -> Sequence[Service]:
        """Return the Services of a Gateway; empty if pic cannot tell."""
        key = gateway.source.key
        if key not in self._services_by_gateway:
            self._services_by_gateway[key] = self._match_services(
                gateway
            ) or self._make_assumed_services(gateway)
        return self._services_by_gateway[key]

    def _make_assumed_services(self, gateway: Gateway) -> Sequence[Service]:
        """Return the Service that a controller will create, for a review of files alone."""
        if not self._assumes_services:
            return ()
        namespace, name = _get_namespace_and_name(gateway)
        # Traefik serves all its Gateways together. Other programs run a proxy for each.
        if self._is_traefik(gateway):
            namespace = name = _TRAEFIK
        ports = (
            ServicePort(listener.name, listener.port)
            for listener in gateway.listeners
            if listener.port
        )
        return [Service(namespace, f"{name}{ASSUMED_SERVICE}", tuple(ports))]

    def find_listener(
        self, port: ServicePort, gateway: Gateway, attached: Sequence[Listener] = ()
    ) -> Listener | None:
        """Return the listener to which a port of a Gateway's Service forwards; None if unknown.

        A listener matches by number: the target port, the port itself, or the number that Traefik's
        chart gives a named target port. Failing that, it matches by name.

        Args:
            port: The port.
            gateway: The Gateway of the Service.
            attached: The listeners to prefer, which may be those of a ListenerSet.
        """
        if port.protocol != "TCP":
            return None
        listeners = [
            listener for listener in (*attached, *gateway.listeners) if listener.protocol != "UDP"
        ]
        candidates = (port.target, port.port, _TRAEFIK_PORTS.get(port.target))
        numbers = [candidate for candidate in candidates if isinstance(candidate, int)]
        for number in numbers:
            for listener in listeners:
                if listener.port == number:
                    return listener
        # If another Gateway of this class listens on one of these numbers, the port is for that
        # Gateway. Both may use the same listener name, so do not go by name.
        if not self._listener_ports_by_class[gateway.source.class_name].isdisjoint(numbers):
            return None
        return next(
            (listener for listener in listeners if listener.name in (port.name, port.target)), None
        )

    def _match_services(self, gateway: Gateway) -> Sequence[Service]:
        """Return the Services of a Gateway; empty if pic cannot tell.

        The first of these signs that matches any Service decides: the Gateway API's standard label,
        a controller's labels together with the Gateway's address, that address alone, and those
        labels alone.

        Services outside the namespaces of the Gateway and its controller come last, and need the
        Gateway's address. If several have it, only the labelled ones count, and those must all be
        in one namespace.
        """
        trusted = (gateway.source.namespace, *self._list_trusted_namespaces(gateway))
        services = [
            service for service in self._services if not _is_of_another_gateway(service, gateway)
        ]
        # `service.gateway` is the value of the Gateway API's label.
        if with_standard_label := [
            service
            for service in services
            if (service.namespace, service.gateway) == _get_namespace_and_name(gateway)
        ]:
            return with_standard_label
        with_address = [service for service in services if _has_address(service, gateway)]
        # Anyone can write a label in a namespace of their own.
        in_trusted_namespaces = [service for service in services if service.namespace in trusted]
        labelled = [
            service for service in in_trusted_namespaces if self._is_labelled(service, gateway)
        ]
        for found in (
            [service for service in labelled if service in with_address],
            [service for service in in_trusted_namespaces if service in with_address],
            labelled,
        ):
            # A Service serves the Gateway if one of its ports forwards to a listener.
            serving = [
                service
                for service in found
                if any(self.find_listener(port, gateway) for port in service.ports)
            ]
            if serving:
                return serving
        if labelled:
            return labelled
        if len(with_address) == 1:
            return with_address
        # Load balancers share addresses among the Services of all namespaces, as that of k3s does.
        with_address_and_labels = [
            service for service in with_address if self._is_labelled(service, gateway)
        ]
        return (
            with_address_and_labels
            if len({service.namespace for service in with_address_and_labels}) == 1
            else ()
        )

    def _is_traefik(self, gateway: Gateway) -> bool:
        """Say whether a Gateway is Traefik's, by its class's controller or else the class name."""
        name = gateway.source.class_name
        return _TRAEFIK in (self._controller_by_class.get(name) or name)

    def _list_trusted_namespaces(self, gateway: Gateway) -> tuple[str, ...]:
        """Return the namespaces in which a Gateway's controller usually creates its Service.

        `installation.namespaces` has those that the GatewayClass names, which no tenant can write.
        The others are the defaults of Traefik and of Envoy Gateway.
        """
        if self._is_traefik(gateway):
            return gateway.installation.namespaces or (_TRAEFIK, "kube-system")
        return (*gateway.installation.namespaces, "envoy-gateway-system")

    def _is_labelled(self, service: Service, gateway: Gateway) -> bool:
        """Say whether Envoy Gateway, Cilium or Traefik has labelled a Service for a Gateway."""
        metadata = gateway.source
        labels = service.labels
        if _ENVOY_GATEWAY_LABEL in labels:
            return not _is_of_another_gateway(service, gateway)
        if _ENVOY_CLASS_LABEL in labels:  # with mergeGateways
            return labels[_ENVOY_CLASS_LABEL] == metadata.class_name
        if _CILIUM_GATEWAY_LABEL in labels:
            return (service.namespace, labels[_CILIUM_GATEWAY_LABEL]) == _get_namespace_and_name(
                gateway
            )
        if not self._is_traefik(gateway):
            return False
        # The chart gives the same labels to its Service, its GatewayClass and its own Gateway.
        for chart in (dict(gateway.installation.labels), metadata.labels):
            if _TRAEFIK in chart.get(_APP_NAME_LABEL, "") and _APP_INSTANCE_LABEL in chart:
                return all(
                    labels.get(key) == chart[key] for key in (_APP_NAME_LABEL, _APP_INSTANCE_LABEL)
                )
        return labels.get(_APP_NAME_LABEL) == _TRAEFIK


def _get_namespace_and_name(gateway: Gateway) -> tuple[str, str]:
    return gateway.source.namespace, gateway.source.name


def _is_of_another_gateway(service: Service, gateway: Gateway) -> bool:
    """Say whether Envoy Gateway has labelled a Service as that of a different Gateway."""
    # Envoy Gateway copies labels from any tenant's Gateway to a Service in its own namespace.
    owner = service.labels.get(_ENVOY_NAMESPACE_LABEL), service.labels.get(_ENVOY_GATEWAY_LABEL)
    return _ENVOY_GATEWAY_LABEL in service.labels and owner != _get_namespace_and_name(gateway)


def _has_address(service: Service, gateway: Gateway) -> bool:
    """Say whether the status of a Gateway names an address or the DNS name of a Service."""
    local = f"{service.name}.{service.namespace}.svc."
    return any(
        address in service.addresses or address.startswith(local) for address in gateway.addresses
    )
