"""Parses Gateways, ListenerSets and ReferenceGrants. No I/O.

Each public function raises `MalformedError` for a field that the API server would refuse.
"""

from pic.core.json_values import (
    MalformedError,
    Raw,
    as_int,
    as_map,
    as_str,
    as_str_map,
)
from pic.model.gateways import Allowed, From, Gateway, Grant, Listener, Requirement
from pic.model.ingress import ParentRef
from pic.settings.kinds import GATEWAY, HTTP_ROUTE, LISTENER_SET, SERVICE
from pic.snapshot import parse
from pic.snapshot.loose import get_referent_kind
from pic.snapshot.strict import parse_list, parse_map, parse_maps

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


def parse_gateway(body: Raw, kind: str = GATEWAY) -> Gateway:
    """Parse a Gateway, or the fields that a ListenerSet has in common with one."""
    spec = parse_map(body, "spec")
    status = parse_map(body, "status")
    states = {as_str(state.get("name")): state for state in parse_maps(status, "status.listeners")}
    listeners = parse_maps(spec, "spec.listeners")
    addresses = parse_maps(status, "status.addresses")
    conditions = parse_maps(status, "conditions")
    # Cilium leaves its listeners pending until the Gateway has an address.
    lacks_address = any(_is_unprogrammed(condition, _WITHOUT_ADDRESS) for condition in conditions)
    tolerated = ("Pending", *_WITHOUT_ADDRESS) if lacks_address else ()
    return Gateway(
        source=parse.parse_source_metadata(body, kind)(),
        listeners=tuple(
            _parse_listener(listener, states.get(as_str(listener.get("name")), {}), tolerated)
            for listener in listeners
        ),
        parent=None,
        allowed=_parse_allowed(parse_map(spec, "allowedListeners"), From.NONE),
        has_status=not all(map(_is_default_condition, conditions)),
        trouble=_describe_bad_condition(status, _WITHOUT_ADDRESS),
        addresses=tuple(as_str(address.get("value")) for address in addresses),
    )


def parse_listener_set(body: Raw) -> Gateway:
    """Parse a ListenerSet."""
    parsed = parse_gateway(body, LISTENER_SET)
    parent = parse_map(parse_map(body, "spec"), "spec.parentRef")
    return parsed._replace(parent=parse_parent_ref(parent, parsed.source.namespace))


def parse_grant(body: Raw) -> Grant:
    """Parse a ReferenceGrant, of version v1 or v1beta1."""
    spec = parse_map(body, "spec")
    origins = parse_maps(spec, "spec.from")
    referents = parse_maps(spec, "spec.to")
    return Grant(
        parse.parse_identity(body)[0],
        frozenset(
            as_str(origin.get("namespace"))
            for origin in origins
            if get_referent_kind(origin) == HTTP_ROUTE
        ),
        frozenset(
            as_str(referent.get("name")) or None
            for referent in referents
            if get_referent_kind(referent, group="") == SERVICE
        ),
    )


def parse_parent_ref(body: Raw, namespace: str) -> ParentRef:
    """Parse a reference of an object in a namespace to its parent."""
    port = body.get("port")
    if port is not None and as_int(port) is None:
        raise MalformedError(f"the port {as_str(port)!r} of a parentRef is not a number")
    return ParentRef(
        get_referent_kind(body, GATEWAY),
        as_str(body.get("namespace")) or namespace,
        as_str(body.get("name")),
        as_str(body.get("sectionName")),
        as_int(port),
    )


def format_condition(body: Raw) -> str:
    """Return a condition as a message shows it, such as `Accepted: False (Pending)`."""
    reason = as_str(body.get("reason"))[:80]
    return f"{as_str(body.get('type'))}: {as_str(body.get('status'))}{reason and f' ({reason})'}"


def _is_default_condition(body: Raw) -> bool:
    """Say whether a condition is one that the CRD gives to every new object."""
    return body.get("status") == "Unknown" and not body.get("observedGeneration")


def _is_unprogrammed(body: Raw, reasons: tuple[str, ...]) -> bool:
    return body.get("type") == "Programmed" and body.get("reason") in reasons


def _describe_bad_condition(status: Raw, tolerated: tuple[str, ...]) -> str:
    for condition in parse_maps(status, "conditions"):
        is_bad = _BAD.get(as_str(condition.get("type"))) == as_str(condition.get("status")).title()
        if is_bad and not _is_unprogrammed(condition, tolerated):
            return format_condition(condition)
    return ""


def _parse_listener(body: Raw, status: Raw, tolerated: tuple[str, ...]) -> Listener:
    allowed = parse_map(body, "allowedRoutes")
    kinds = [get_referent_kind(kind) for kind in parse_maps(allowed, "allowedRoutes.kinds")]
    return Listener(
        name=as_str(body.get("name")),
        port=as_int(body.get("port")),
        protocol=as_str(body.get("protocol")),
        hostname=as_str(body.get("hostname")),
        allowed=_parse_allowed(allowed, From.SAME),
        takes_routes=not kinds or HTTP_ROUTE in kinds,
        trouble=_describe_bad_condition(status, tolerated),
    )


def _parse_allowed(body: Raw, default: From) -> Allowed:
    namespaces = parse_map(body, "namespaces")
    origin = as_str(namespaces.get("from")) or default
    if origin not in tuple(From):
        raise MalformedError(f"namespaces.from {origin!r} is not one of {', '.join(From)}")
    if origin != From.SELECTOR:
        return Allowed(From(origin))
    # As everywhere in Kubernetes, an empty selector takes all, and an absent one takes none.
    if namespaces.get("selector") is None:
        return Allowed(From.NONE)
    return Allowed(From.SELECTOR, parse_selector(as_map(namespaces["selector"], "selector")))


def parse_selector(body: Raw) -> tuple[Requirement, ...]:
    """Parse a label selector."""
    labels = as_str_map(body.get("matchLabels"), "matchLabels")
    return (
        *(Requirement(key, (value,)) for key, value in sorted(labels.items())),
        *map(_parse_requirement, parse_maps(body, "matchExpressions")),
    )


def _parse_requirement(body: Raw) -> Requirement:
    operator = as_str(body.get("operator"))
    if operator not in _OPERATORS:
        raise MalformedError(f"operator {operator!r} is not one of {', '.join(_OPERATORS)}")
    has_values, negated = _OPERATORS[operator]
    values = tuple(map(as_str, parse_list(body, "values")))
    return Requirement(as_str(body.get("key")), values if has_values else None, negated)
