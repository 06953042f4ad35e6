"""Defines and parses the entries of `pic:gateways` and `pic:controllers`. No I/O."""

from collections.abc import Mapping
from enum import StrEnum
from typing import Any, NamedTuple

from pic.model.ingress import ServiceBackend
from pic.settings import readers
from pic.settings.field import (
    Scheme,
)
from pic.settings.readers import (
    InvalidEntryError,
    InvalidValueError,
    describe_value,
    make_enum_reader,
    make_list_reader,
    make_pattern_reader,
)


class GatewayDestination(StrEnum):
    """Where Pangolin sends requests: to the Services of the rules, or to the Gateway."""

    ROUTES = "routes"
    GATEWAY = "gateway"


class StatusCheck(StrEnum):
    """Whether a controller must have accepted a route."""

    REQUIRE = "require"
    IGNORE = "ignore"


class GatewayEntry(NamedTuple):
    """One entry of `pic:gateways`.

    Attributes:
        gateway: A pattern for `namespace/name`.
        tunnel: Empty for `pic:defaultTunnel`.
        service: `[namespace/]name:port` of the Gateway's Service; empty lets pic find it.
        scheme: The protocol towards the backends; None leaves it to listener or Service.
        status: None requires it where the Gateway has conditions.
        trusted: As in `ControllerEntry`.
    """

    gateway: str
    tunnel: str = ""
    target: GatewayDestination = GatewayDestination.ROUTES
    service: str = ""
    scheme: Scheme | None = None
    status: StatusCheck | None = None
    trusted: tuple[str, ...] = ()


# A Middleware, another object or a part of it, an annotation with its value, or a proxy's class.
_FILTER = (
    r"(?s)[\w.-]+@\w+|(ExternalAuth on )?[A-Z]\w* [a-z0-9-]+/[a-z0-9.-]+|[\w.-]+/[\w.-]+=.+"
    r"|(Ingress|Gateway)Class [\w./-]+"
)
_TUNNEL = make_pattern_reader(r"([a-z0-9-]+/)?[^/]+")
_READERS: Mapping[str, readers.Reader[Any]] = {
    "gateway": make_pattern_reader(r"[a-z0-9*?-]+/[a-z0-9*?.-]+", longest=317),
    "tunnel": lambda value: _TUNNEL(readers.parse_name_list(value)),
    "target": make_enum_reader(GatewayDestination),
    "service": make_pattern_reader(r"([a-z0-9-]+/)?[a-z0-9-]+:[a-z0-9-]+"),
    "scheme": make_enum_reader(Scheme),
    "status": make_enum_reader(StatusCheck),
    "trusted": make_list_reader(make_pattern_reader(_FILTER, longest=65536)),
}


def _read_entry(
    fields: Mapping[str, object], known: Mapping[str, readers.Reader[Any]], *required: str
) -> dict[str, Any]:
    """Read each value of an entry, or raise an `InvalidEntryError` that names each wrong key."""
    problems = [f"lacks the key {key}" for key in required if key not in fields]
    read = {}
    for key, value in fields.items():
        if key not in known:
            problems.append(f"has the unknown key {describe_value(key)}")
            continue
        try:
            read[key] = known[key](value)
        except InvalidValueError:
            problems.append(f"has an invalid value for {key}, which is {describe_value(value)}")
    if problems:
        raise InvalidEntryError(" and ".join(problems))
    return read


def parse_gateway_entry(value: object) -> GatewayEntry:
    """Parse one entry of `pic:gateways`, or raise `InvalidValueError`."""
    fields = value if isinstance(value, Mapping) else {"gateway": value}
    entry = GatewayEntry(**_read_entry(fields, _READERS, "gateway"))
    # Its author expects the Gateway to see the requests, and perhaps to ask for a login.
    if (entry.service or entry.trusted) and entry.target is not GatewayDestination.GATEWAY:
        key = "service" if entry.service else "trusted"
        raise InvalidEntryError(f"has the key {key}, which needs the target gateway")
    return entry


class ControllerEntry(NamedTuple):
    """One entry of `pic:controllers`.

    Attributes:
        service: `namespace/name:port` of the controller's Service.
        tunnel: Empty for `pic:defaultTunnel`.
        scheme: The protocol that Pangolin speaks to it; None leaves that to the port.
        trusted: The filters and unread proxies that let nobody in for having a local address.
    """

    class_name: str
    service: str
    tunnel: str = ""
    scheme: Scheme | None = None
    trusted: tuple[str, ...] = ()

    @property
    def backend(self) -> ServiceBackend:
        """The Service as a backend."""
        place, _, port = self.service.partition(":")
        namespace, _, name = place.partition("/")
        return ServiceBackend(name, int(port) if port.isdigit() else port, namespace)


_OF_CONTROLLER: Mapping[str, readers.Reader[Any]] = {
    "class": make_pattern_reader(r"[A-Za-z0-9][A-Za-z0-9._/-]*"),
    "service": make_pattern_reader(r"[a-z0-9-]+/[a-z0-9-]+:[a-z0-9-]+"),
    "tunnel": _READERS["tunnel"],
    "scheme": _READERS["scheme"],
    "trusted": _READERS["trusted"],
}


def parse_controller_entry(value: object) -> ControllerEntry:
    """Parse one entry of `pic:controllers`, or raise `InvalidValueError`."""
    if not isinstance(value, Mapping):
        raise InvalidValueError
    read = _read_entry(value, _OF_CONTROLLER, "class", "service")
    return ControllerEntry(read.pop("class"), **read)
