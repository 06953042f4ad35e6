"""Defines the endpoints behind the Services of a cluster. Only explanations use them. No I/O."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Endpoint:
    """One entry of an EndpointSlice. A pod has one for each IP family.

    Attributes:
        name: The name of its pod, or else its address.
        ports: The number of each of its ports, by the name of the Service's port.
    """

    name: str
    is_ready: bool
    ports: Mapping[str, int]


@dataclass(frozen=True, slots=True)
class Endpoints:
    """The endpoints of all Services, as far as pic could list them.

    Attributes:
        of_service: By namespace and name, like `selectors`.
        selectors: As kubectl takes them, such as `app=web`. A Service without one is absent.
        unread: Why pic has not listed the endpoints of a namespace. The empty name stands for all.
    """

    of_service: Mapping[tuple[str, str], Sequence[Endpoint]] = frozendict()
    selectors: Mapping[tuple[str, str], str] = frozendict()
    unread: Mapping[str, str] = frozendict()

    def get_unread_reason(self, namespace: str) -> str:
        """Return why the endpoints of a namespace are unknown; empty if pic has listed them."""
        return self.unread.get(namespace) or self.unread.get("", "")


NOT_LISTED = Endpoints(unread={"": "pic reads endpoints only from a cluster, not from files"})
