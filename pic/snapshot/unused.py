"""Finds the objects that have pic's annotations or a class, or route hosts, and are no sources.

No I/O.
"""

from collections.abc import Iterator, Mapping, Sequence

from pic.core.json_values import Raw, text
from pic.model import names
from pic.model.ingress import ParentRef
from pic.model.notices import Ref
from pic.model.unused import Unused
from pic.planning.sources import annotations
from pic.settings.kinds import BY_NAME, INGRESS_CLASS, LISTENER_SET, NAMESPACE
from pic.snapshot import misplaced
from pic.snapshot.loose import group_of, kind_of, maps_at, name_of, part, word

_PREFIXES = (annotations.PREFIX, names.DNS_PREFIX)
# With the value false, each says that the other annotations of its prefix ask for nothing.
_SWITCHES = (f"{annotations.PREFIX}enabled", names.DNS_REGISTER)
_CLASS_KEYS = (annotations.LEGACY_CLASS, "projectcontour.io/ingress.class")
# The kinds that a run lists for other reasons. It asks for no permission to see more.
_LISTED = (names.SERVICE, NAMESPACE, INGRESS_CLASS, names.GATEWAY, LISTENER_SET)
_ROUTES = {
    names.GATEWAY_API: ("GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"),
    "traefik.io": ("IngressRoute", "IngressRouteTCP", "IngressRouteUDP"),
    "traefik.containo.us": ("IngressRoute", "IngressRouteTCP", "IngressRouteUDP"),
    "projectcontour.io": ("HTTPProxy",),
    "networking.istio.io": ("VirtualService",),
    "k8s.nginx.org": ("VirtualServer", "TransportServer"),
    "route.openshift.io": ("Route",),
    "getambassador.io": ("Mapping",),
    "apisix.apache.org": ("ApisixRoute",),
}


def is_our_key(key: object) -> bool:
    """Say whether the key of an annotation has a prefix of pic."""
    return isinstance(key, str) and key.startswith(_PREFIXES)


def our_keys(body: Raw) -> tuple[str, ...]:
    """Return the annotations by which an object or its template of pods asks pic for something."""
    written = {
        **misplaced.keys(body),  # it has the labels that were meant to protect
        **part(body, "spec", "template", "metadata", "annotations"),
        **part(body, "metadata", "annotations"),
    }
    keys = [key for key in written if is_our_key(key) and key != names.DNS_MANAGED_HOSTS]
    for prefix, switch in zip(_PREFIXES, _SWITCHES, strict=True):
        if text(written.get(switch)).strip().lower() in annotations.FALSE:
            keys = [key for key in keys if not key.startswith(prefix)]
    return tuple(sorted(keys))


def class_of(body: Raw) -> str:
    """Return the ingress class that an object of any kind names; empty for none."""
    annotated = (word(body, "metadata", "annotations", key) for key in _CLASS_KEYS)
    return word(body, "spec", "ingressClassName") or next(filter(None, annotated), "")


def among(objects: Mapping[str, Sequence[Raw]]) -> Iterator[Unused]:
    """Yield what the objects of a run say to pic, apart from the sources of hosts."""
    for kind in _LISTED:
        for body in objects.get(kind, ()):
            metadata = part(body, "metadata")
            if any(map(is_our_key, (*part(metadata, "annotations"), *part(metadata, "labels")))):
                # The objects of a listing bear neither kind nor version.
                head = {"kind": kind, "apiVersion": f"{BY_NAME[kind].group}/v1"}
                yield from filter(None, [of({**head, "metadata": metadata}, "default")])


def of(body: Raw, namespace: str = "", origin: str = "") -> Unused | None:
    """Return what an object that is no source of hosts says; None if that cannot concern pic.

    Args:
        body: The object.
        namespace: Its namespace, if it names none.
        origin: Its file and line.
    """
    kind = text(body.get("kind"))
    group = group_of(body)
    is_known = kind in BY_NAME and BY_NAME[kind].is_in(group)
    keys = our_keys(body)
    is_route = kind in _ROUTES.get(group, ())
    class_name = class_of(body) if kind == names.INGRESS or is_route or not is_known else ""
    if is_known and kind == names.SERVICE and any(map(names.is_port_list, keys)):
        # It is a source of ports, and gets the notices of one.
        keys = tuple(it for it in keys if it.startswith(names.DNS_PREFIX))
    if not (keys or class_name or is_route):
        return None
    is_namespaced = not is_known or BY_NAME[kind].namespaced
    namespace = (word(body, "metadata", "namespace") or namespace) if is_namespaced else ""
    enabled = text(part(body, "metadata", "annotations").get(_SWITCHES[0])).strip().lower()
    parents = tuple(
        ParentRef(kind_of(it, names.GATEWAY), word(it, "namespace") or namespace, word(it, "name"))
        for it in maps_at(body, "spec", "parentRefs")
    )
    # As kubectl does, name the group where another project uses the name of a kind of Kubernetes.
    shown = f"{kind}.{group}" if kind in BY_NAME and not is_known else kind
    about = Ref(shown, namespace, name_of(body))
    if enabled in annotations.FALSE:
        class_name = ""
        parents = ()
    return Unused(about, keys, class_name, parents, is_route, origin)
