"""Defines an object that has annotations of pic or routes hosts, but is not planned. No I/O."""

from dataclasses import dataclass, field

from pic.model.ingress import ParentRef
from pic.model.notices import Ref


@dataclass(frozen=True, slots=True)
class Unused:
    """An unplanned object. Only planning knows the settings, and so whether it is meant for pic.

    Attributes:
        keys: Its annotations with a prefix of pic, sorted.
        class_name: The ingress class that it names; empty for none.
        parents: The Gateways that it attaches to, if it is a route of the Gateway API.
        is_route: Whether its kind routes hosts, as an Ingress does.
        origin: The file and the line that it comes from; empty for one of the cluster.
    """

    about: Ref
    keys: tuple[str, ...] = ()
    class_name: str = ""
    parents: tuple[ParentRef, ...] = ()
    is_route: bool = False
    origin: str = field(default="", compare=False)
