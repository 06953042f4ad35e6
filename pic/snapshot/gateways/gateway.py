"""Parses Gateways, ListenerSets and ReferenceGrants. No I/O.

Each public function raises `MalformedError` for a field that the API server would refuse.
"""

from pic.core.json_values import (
    MalformedError,
    Raw,
    integer,
    mapping,
    string_map,
    text,
)
from pic.model.ingress import Allowed, From, Gateway, Grant, Listener, ParentRef, Requirement
from pic.settings.kinds import GATEWAY, HTTP_ROUTE, LISTENER_SET, SERVICE
from pic.snapshot import parse
from pic.snapshot.loose import kind_of
from pic.snapshot.strict import list_field, map_field, maps_field

_BAD = {"Accepted": "False", "Programmed": "False", "Conflicted": "True"}
# A tunnel needs no load balancer. Older versions of Cilium report its lack as ListenersNotReady,
# and a ListenerSet repeats the state of its Gateway, which pic checks anyway.
_WITHOUT_ADDRESS = (
    "AddressNotAssigned",
    "AddressNotUsable",
    "ListenersNotReady",
    "ParentNotProgrammed",
)
# Whether an operator of a label selector takes values, and whether it negates.
_OPERATORS = {
    "In": (True, False),
    "NotIn": (True, True),
    "Exists": (False, False),
    "DoesNotExist": (False, True),
}


def gateway(body: Raw, kind: str = GATEWAY) -> Gateway:
    """Parse a Gateway, or what a ListenerSet has in common with one."""
    spec = map_field(body, "spec")
    status = map_field(body, "status")
    states = {text(it.get("name")): it for it in maps_field(status, "status.listeners")}
    listeners = maps_field(spec, "spec.listeners")
    addresses = maps_field(status, "status.addresses")
    conditions = maps_field(status, "conditions")
    # Cilium leaves its listeners pending until the Gateway has an address.
    lacks_address = any(_is_unprogrammed(it, _WITHOUT_ADDRESS) for it in conditions)
    tolerated = ("Pending", *_WITHOUT_ADDRESS) if lacks_address else ()
    return Gateway(
        source=parse.source(body, kind)(),
        listeners=tuple(
            _listener(it, states.get(text(it.get("name")), {}), tolerated) for it in listeners
        ),
        parent=None,
        allowed=_allowed(map_field(spec, "allowedListeners"), From.NONE),
        has_status=not all(map(_is_default, conditions)),
        trouble=_trouble(status, _WITHOUT_ADDRESS),
        addresses=tuple(text(it.get("value")) for it in addresses),
    )


def listener_set(body: Raw) -> Gateway:
    """Parse a ListenerSet."""
    parsed = gateway(body, LISTENER_SET)
    parent = map_field(map_field(body, "spec"), "spec.parentRef")
    return parsed._replace(parent=parent_ref(parent, parsed.source.namespace))


def grant(body: Raw) -> Grant:
    """Parse a ReferenceGrant, of version v1 or v1beta1."""
    spec = map_field(body, "spec")
    origins = maps_field(spec, "spec.from")
    referents = maps_field(spec, "spec.to")
    return Grant(
        parse.identity(body)[0],
        frozenset(text(it.get("namespace")) for it in origins if kind_of(it) == HTTP_ROUTE),
        frozenset(
            text(it.get("name")) or None for it in referents if kind_of(it, group="") == SERVICE
        ),
    )


def parent_ref(body: Raw, namespace: str) -> ParentRef:
    """Parse a reference of an object in a namespace to its parent."""
    port = body.get("port")
    if port is not None and integer(port) is None:
        raise MalformedError(f"the port {text(port)!r} of a parentRef is not a number")
    return ParentRef(
        kind_of(body, GATEWAY),
        text(body.get("namespace")) or namespace,
        text(body.get("name")),
        text(body.get("sectionName")),
        integer(port),
    )


def condition(body: Raw) -> str:
    """Return a condition as a message shows it, such as `Accepted: False (Pending)`."""
    reason = text(body.get("reason"))[:80]
    return f"{text(body.get('type'))}: {text(body.get('status'))}{reason and f' ({reason})'}"


def _is_default(body: Raw) -> bool:
    """Say whether a condition is one of those that the CRD gives to every new object."""
    return body.get("status") == "Unknown" and not body.get("observedGeneration")


def _is_unprogrammed(body: Raw, reasons: tuple[str, ...]) -> bool:
    return body.get("type") == "Programmed" and body.get("reason") in reasons


def _trouble(status: Raw, tolerated: tuple[str, ...]) -> str:
    for it in maps_field(status, "conditions"):
        is_bad = _BAD.get(text(it.get("type"))) == text(it.get("status")).title()
        if is_bad and not _is_unprogrammed(it, tolerated):
            return condition(it)
    return ""


def _listener(body: Raw, status: Raw, tolerated: tuple[str, ...]) -> Listener:
    allowed = map_field(body, "allowedRoutes")
    kinds = [kind_of(it) for it in maps_field(allowed, "allowedRoutes.kinds")]
    return Listener(
        name=text(body.get("name")),
        port=integer(body.get("port")),
        protocol=text(body.get("protocol")),
        hostname=text(body.get("hostname")),
        allowed=_allowed(allowed, From.SAME),
        takes_routes=not kinds or HTTP_ROUTE in kinds,
        trouble=_trouble(status, tolerated),
    )


def _allowed(body: Raw, default: From) -> Allowed:
    namespaces = map_field(body, "namespaces")
    origin = text(namespaces.get("from")) or default
    if origin not in tuple(From):
        raise MalformedError(f"namespaces.from {origin!r} is not one of {', '.join(From)}")
    if origin != From.SELECTOR:
        return Allowed(From(origin))
    # As everywhere in Kubernetes, an empty selector takes all, and an absent one takes none.
    if namespaces.get("selector") is None:
        return Allowed(From.NONE)
    return Allowed(From.SELECTOR, selector(mapping(namespaces["selector"], "selector")))


def selector(body: Raw) -> tuple[Requirement, ...]:
    """Parse a label selector."""
    labels = string_map(body.get("matchLabels"), "matchLabels")
    return (
        *(Requirement(key, (value,)) for key, value in sorted(labels.items())),
        *map(_requirement, maps_field(body, "matchExpressions")),
    )


def _requirement(body: Raw) -> Requirement:
    operator = text(body.get("operator"))
    if operator not in _OPERATORS:
        raise MalformedError(f"operator {operator!r} is not one of {', '.join(_OPERATORS)}")
    has_values, negated = _OPERATORS[operator]
    values = tuple(map(text, list_field(body, "values")))
    return Requirement(text(body.get("key")), values if has_values else None, negated)
