"""Finds the objects that have pic's annotations or a class, or route hosts, and are no sources.

No I/O.
"""

from collections.abc import Iterator, Mapping, Sequence

from pic.core.json_values import Raw, as_str
from pic.model import names
from pic.model.ingress import ParentRef
from pic.model.notices import Ref
from pic.model.unused import Unused
from pic.planning.sources import annotations
from pic.settings.kinds import BY_NAME, INGRESS_CLASS, INGRESS_ROUTE, LISTENER_SET, NAMESPACE
from pic.snapshot import misplaced
from pic.snapshot.loose import (
    get_api_group,
    get_map,
    get_maps,
    get_name,
    get_referent_kind,
    get_str,
)

_PREFIXES = (annotations.PREFIX, names.DNS_PREFIX)
# With the value false, each says that the other annotations of its prefix ask for nothing.
_SWITCHES = (f"{annotations.PREFIX}enabled", names.DNS_REGISTER)
_CLASS_KEYS = (annotations.LEGACY_CLASS, "projectcontour.io/ingress.class")
# The kinds that a run lists for other reasons. It asks for no permission to see more.
_LISTED = (names.SERVICE, NAMESPACE, INGRESS_CLASS, names.GATEWAY, LISTENER_SET, INGRESS_ROUTE)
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


def list_pic_keys(body: Raw) -> tuple[str, ...]:
    """Return the annotations by which an object or its template of pods asks pic for something."""
    written = {
        **misplaced.collect_protections(body),  # it has the labels that were meant to protect
        **get_map(body, "spec", "template", "metadata", "annotations"),
        **get_map(body, "metadata", "annotations"),
    }
    keys = [key for key in written if is_our_key(key) and key != names.DNS_MANAGED_HOSTS]
    for prefix, switch in zip(_PREFIXES, _SWITCHES, strict=True):
        if as_str(written.get(switch)).strip().lower() in annotations.FALSE:
            keys = [key for key in keys if not key.startswith(prefix)]
    return tuple(sorted(keys))


def get_class_name(body: Raw) -> str:
    """Return the ingress class that an object of any kind names; empty for none."""
    annotated = (get_str(body, "metadata", "annotations", key) for key in _CLASS_KEYS)
    return get_str(body, "spec", "ingressClassName") or next(filter(None, annotated), "")


def find_unused_objects(objects: Mapping[str, Sequence[Raw]]) -> Iterator[Unused]:
    """Yield the objects of a run that have pic's keys, but are no sources of hosts."""
    for kind in _LISTED:
        for body in objects.get(kind, ()):
            metadata = get_map(body, "metadata")
            if any(
                map(is_our_key, (*get_map(metadata, "annotations"), *get_map(metadata, "labels")))
            ):
                # The objects of a listing bear neither kind nor version.
                head = {"kind": kind, "apiVersion": f"{BY_NAME[kind].group}/v1"}
                yield from filter(
                    None, [parse_unused_object({**head, "metadata": metadata}, "default")]
                )


def parse_unused_object(body: Raw, namespace: str = "", origin: str = "") -> Unused | None:
    """Summarise an object that is no source of hosts; None if it cannot concern pic.

    Args:
        body: The object.
        namespace: Its namespace, if it names none.
        origin: Its file and line.
    """
    kind = as_str(body.get("kind"))
    group = get_api_group(body)
    is_known = kind in BY_NAME and BY_NAME[kind].is_in_group(group)
    keys = list_pic_keys(body)
    is_route = kind in _ROUTES.get(group, ())
    class_name = get_class_name(body) if kind == names.INGRESS or is_route or not is_known else ""
    if is_known and kind == names.SERVICE and any(map(names.is_port_list, keys)):
        # It is a source of ports, and gets the notices of one.
        keys = tuple(key for key in keys if key.startswith(names.DNS_PREFIX))
    if not (keys or class_name or is_route):
        return None
    is_namespaced = not is_known or BY_NAME[kind].namespaced
    namespace = (get_str(body, "metadata", "namespace") or namespace) if is_namespaced else ""
    enabled = as_str(get_map(body, "metadata", "annotations").get(_SWITCHES[0])).strip().lower()
    parents = tuple(
        ParentRef(
            get_referent_kind(parent, names.GATEWAY),
            get_str(parent, "namespace") or namespace,
            get_str(parent, "name"),
        )
        for parent in get_maps(body, "spec", "parentRefs")
    )
    # As kubectl does, name the group where another project uses the name of a kind of Kubernetes.
    shown = f"{kind}.{group}" if kind in BY_NAME and not is_known else kind
    about = Ref(shown, namespace, get_name(body))
    if enabled in annotations.FALSE:
        class_name = ""
        parents = ()
    return Unused(about, keys, class_name, parents, is_route, origin)
