"""Lists the kinds of source that `pic:sources` can add, and loads their code when it is needed.

Every stack reads Ingresses, so their code is not listed here. The others take part in two steps
of a run, each through one module.
"""

from collections.abc import Collection, Iterator
from importlib import import_module
from types import ModuleType

from pic.core.frozen import frozen
from pic.model.names import HTTP_ROUTE
from pic.settings.kinds import KINDS, TRAEFIK
from pic.settings.parse import Settings


@frozen
class SourceKind:
    """A kind of object that asks for hosts.

    Attributes:
        kind: The Kubernetes kind. `pic:sources` names it in lower case.
        related: The other kinds that only this source has a use for.
        parser: The module whose function `added_to` adds these objects to a snapshot.
        planner: The module whose function `claims_of` returns their claims on hosts. Once all
            contests are settled, its `whole_hosts` blocks those that it cannot serve whole.
    """

    kind: str
    related: tuple[str, ...]
    parser: str
    planner: str


SOURCES = (
    SourceKind(
        HTTP_ROUTE,
        related=tuple(it.name for it in KINDS if it.source == HTTP_ROUTE),
        parser="pic.snapshot.gateways.gateway_api",
        planner="pic.planning.hosts.gateway.claiming",
    ),
)


def parsers(kinds: Collection[str]) -> Iterator[ModuleType]:
    """Load the parsers for the kinds that were read. Files may have more than the setting names."""
    for source in SOURCES:
        if any(kind in kinds for kind in (source.kind, *source.related)):
            yield import_module(source.parser)
    if any(it.name in kinds for it in KINDS if it.group == TRAEFIK):
        yield import_module("pic.snapshot.proxies.traefik")


def planners(settings: Settings) -> Iterator[ModuleType]:
    """Load the planners of the sources that `pic:sources` and `pic:controllers` name."""
    for source in SOURCES:
        if settings.reads(source.kind):
            yield import_module(source.planner)
    if settings.controllers:
        yield import_module("pic.planning.hosts.controllers.claiming")
