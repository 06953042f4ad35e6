"""Describes the settings that say which sources pic reads, and whose routes count. No I/O."""

import re
from collections.abc import Mapping
from enum import StrEnum
from typing import Any, NamedTuple

from pic.settings import readers
from pic.settings.field import Field, Scheme
from pic.settings.readers import InvalidValueError


class SourceName(StrEnum):
    """The kinds that ask for hosts, in lower case."""

    INGRESS = "ingress"
    HTTP_ROUTE = "httproute"


class Lead(StrEnum):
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
        scheme: What Pangolin speaks to the backends; None leaves it to listener or Service.
        status: None requires it where the Gateway has conditions.
    """

    gateway: str
    tunnel: str = ""
    target: Lead = Lead.ROUTES
    service: str = ""
    scheme: Scheme | None = None
    status: StatusCheck | None = None


_TUNNEL = readers.matching(re.compile(r"([a-z0-9-]+/)?[^/]+"))
_READERS: Mapping[str, readers.Reader[Any]] = {
    "gateway": readers.matching(re.compile(r"[a-z0-9*?-]+/[a-z0-9*?.-]+"), longest=317),
    "tunnel": lambda value: _TUNNEL(readers.single_line(value)),
    "target": readers.one_of(Lead),
    "service": readers.matching(re.compile(r"([a-z0-9-]+/)?[a-z0-9-]+:[a-z0-9-]+")),
    "scheme": readers.one_of(Scheme),
    "status": readers.one_of(StatusCheck),
}


def _entry(value: object) -> GatewayEntry:
    fields = value if isinstance(value, Mapping) else {"gateway": value}
    if "gateway" not in fields or not fields.keys() <= _READERS.keys():
        raise InvalidValueError
    entry = GatewayEntry(**{key: _READERS[key](item) for key, item in fields.items()})
    # Its author expects the Gateway to see the requests, and perhaps to ask for a login.
    if entry.service and entry.target is not Lead.GATEWAY:
        raise InvalidValueError
    return entry


SOURCE_FIELDS = (
    Field(
        "sources",
        readers.list_of(readers.one_of(SourceName), at_least=1),
        "one or more of ingress and httproute, as a list or separated by commas",
        "The kinds that ask for hosts. httproute needs pic:gateways: see gateway-api.md.",
    ),
    Field(
        "gateways",
        readers.list_of(_entry),
        "a list of namespace/name patterns, or of maps with gateway (a pattern), tunnel, target"
        " (routes or gateway), service (name:port, only with target gateway), scheme (http or"
        " https) and status (require or ignore)",
        "The Gateways whose HTTPRoutes pic exposes. The first entry that matches counts.",
    ),
)
