"""Tells which program, such as Traefik or nginx, serves an IngressClass or a GatewayClass."""

from dataclasses import dataclass, field

from pic.model.names import HTTP_ROUTE, INGRESS
from pic.model.snapshot import Snapshot
from pic.planning.sources.foreign import foreign_annotations, peers
from pic.planning.sources.foreign.table import Controller
from pic.settings.kinds import GATEWAY_CLASS, INGRESS_CLASS

TRAEFIK = "traefik"
NGINX = "nginx"
ENVOY = "envoy"
CILIUM = "cilium"
INGRESS_ROUTE = "IngressRoute"
# A part of the controller's name, and the name of the proxy in the tables. The first match counts.
_BY_CONTROLLER = {
    "traefik": TRAEFIK,
    "nginx.org/": "f5-nginx",
    "nginx": NGINX,
    "envoyproxy.io/": ENVOY,
    "cilium": CILIUM,
    "haproxy.org/": "haproxy",
    "haproxy-ingress.github.io/": "haproxy-ingress",
    "konghq.com/": "kong",
    "projectcontour.io/": "contour",
    "apisix.apache.org/": "apisix",
    "zalando.org/": "skipper",
    "openshift.io/ingress-to-route": "openshift",
}
TABLES = tuple(
    controller for controller in foreign_annotations.CONTROLLERS if controller not in peers.PEERS
)


@dataclass(frozen=True, slots=True)
class Software:
    """The program that serves an IngressClass or a GatewayClass.

    Attributes:
        name: The program's name in pic's annotation tables; empty if pic does not know it.
        kind: The kind of the routes of the class.
        controller: The controller name in the class object; empty if pic has no such object.
        title: The class as messages and `trusted` name it, such as `GatewayClass istio`.
    """

    name: str
    kind: str
    controller: str = ""
    title: str = field(default="", compare=False)

    @property
    def is_understood(self) -> bool:
        """Whether it is Traefik, ingress-nginx or Envoy Gateway, whose policies pic can read."""
        # A Gateway of "nginx" and an Ingress of "envoy" belong to other programs.
        return self.name == TRAEFIK or (self.name, self.kind) in (
            (NGINX, INGRESS),
            (ENVOY, HTTP_ROUTE),
        )

    @property
    def tables(self) -> tuple[Controller, ...]:
        """The annotation tables that the program reads; all of them for an unknown program."""
        return tuple(table for table in TABLES if self.name in ("", table.name))

    def is_same(self, other: Software) -> bool:
        """Say whether two classes are known to have one controller.

        Two classes of one kind compare their controller names, if both have one. Otherwise the
        names of their programs decide, such as `traefik`.
        """
        if self.kind == other.kind and self.controller and other.controller:
            return self.controller == other.controller
        return bool(self.name) and self.name == other.name

    def is_other(self, other: Software) -> bool:
        """Say whether two classes are known to have different controllers.

        This is not the opposite of `is_same`: both are false if pic knows neither the program nor
        the controller of a class.
        """
        if self.is_same(other) or not all(
            software.name or software.controller for software in (self, other)
        ):
            return False
        # If pic recognises neither program, only the controller names differ. That proves nothing
        # across kinds, since one proxy may use one name for Ingresses and another for Gateways.
        return bool(self.name or other.name) or self.kind == other.kind


OF_INGRESS_ROUTES = Software(TRAEFIK, INGRESS_ROUTE)


class Classes:
    """The IngressClasses and GatewayClasses of a snapshot."""

    def __init__(self, snapshot: Snapshot) -> None:
        self._of_ingresses = {
            ingress_class.name: ingress_class.controller for ingress_class in snapshot.classes or ()
        }
        self._of_gateways = snapshot.gateway_classes

    def find_ingress_software(self, name: str) -> Software:
        """Return the program that serves an ingress class."""
        return _recognise_software(name, INGRESS, self._of_ingresses.get(name, ""))

    def find_gateway_software(self, name: str) -> Software:
        """Return the program that serves a GatewayClass."""
        return _recognise_software(name, HTTP_ROUTE, self._of_gateways.get(name, ""))


def _recognise_software(class_name: str, kind: str, controller: str) -> Software:
    """Recognise a program by the controller name of its class, or else by the class's name.

    The program's name is empty if pic does not recognise it, or if the class's name suggests
    several programs.
    """
    title = f"{INGRESS_CLASS if kind == INGRESS else GATEWAY_CLASS} {class_name}"
    if controller:
        known = (name for part, name in _BY_CONTROLLER.items() if part in controller)
        return Software(next(known, ""), kind, controller, title)
    named = [program for program in (TRAEFIK, NGINX, ENVOY) if program in class_name]
    return Software(named[0] if len(named) == 1 else "", kind, title=title)
