"""Names the targets of `pic:targets`, and lists the capabilities of each one.

Code outside a target's package asks for a capability, and never for a name. So a new target gets
the right behaviour from its row here.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, fields
from enum import StrEnum
from functools import cache

from pic.model.host_kinds import IN_PANGOLIN, OF_OPERATOR, HostKind


class TargetName(StrEnum):
    """The systems in which pic declares a plan."""

    PANGOLIN = "pangolin"
    PANGOLIN_API = "pangolin-api"
    PIHOLE = "pihole"


@dataclass(frozen=True, slots=True)
class Capabilities:
    """The capabilities of a target, or of all targets of a stack together.

    Attributes:
        hosts: It exposes hosts to the internet.
        objects: Each host is a PangolinResource in the cluster, which an operator deploys.
        direct: It uses the Integration API: pic reads each host from Pangolin, and writes it there.
        partial_writes: A change that has failed may be made in part.
        base_domains: A base domain can be a host itself.
        named_sites: A tunnel is a site on the server, and no object in the cluster. So it may have
            any name, and a host may have several.
        closed_paths: It can close one path of a host, and serve the others.
        secrets: It can put a password from a Secret in front of a host.
        ports: It exposes the TCP and UDP ports of Services.
        self_test: `pic doctor --self-test` can try it out.
        records: It keeps local DNS records.
    """

    hosts: bool = False
    objects: bool = False
    direct: bool = False
    partial_writes: bool = False
    base_domains: bool = False
    named_sites: bool = False
    closed_paths: bool = False
    secrets: bool = False
    ports: bool = False
    self_test: bool = False
    records: bool = False

    @property
    def host_kind(self) -> HostKind:
        """The kind of resource that the stack makes for a host."""
        return IN_PANGOLIN if self.direct else OF_OPERATOR


CAPABILITIES: Mapping[str, Capabilities] = {
    TargetName.PANGOLIN: Capabilities(hosts=True, objects=True),
    TargetName.PANGOLIN_API: Capabilities(
        hosts=True,
        direct=True,
        partial_writes=True,
        base_domains=True,
        named_sites=True,
        closed_paths=True,
        secrets=True,
        ports=True,
        self_test=True,
    ),
    TargetName.PIHOLE: Capabilities(records=True),
}


def select_active(listed: Collection[str]) -> tuple[str, ...]:
    """Return the listed targets for which a run declares something, in the order of the table.

    If the list has both an operator and a direct target, the hosts move to the direct one.
    """
    names = [name for name in CAPABILITIES if name in listed]
    is_direct = any(CAPABILITIES[name].direct for name in names)
    return tuple(name for name in names if not (is_direct and CAPABILITIES[name].objects))


@cache
def merge_capabilities(listed: tuple[str, ...]) -> Capabilities:
    """Return the capabilities that at least one of the active targets has."""
    rows = [CAPABILITIES[name] for name in select_active(listed)]
    flags = (field.name for field in fields(Capabilities))
    return Capabilities(**{flag: any(getattr(row, flag) for row in rows) for flag in flags})
