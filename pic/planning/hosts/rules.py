"""Defines what planning asks the target of the hosts."""

from pic.core.frozen import frozen
from pic.model.operator_objects import Organization
from pic.model.plan import TunnelRef
from pic.planning.notice_log import Problem


@frozen
class ResolvedTunnel:
    """A tunnel that exists and may be used.

    Attributes:
        organization: The organisation of the tunnel; None if organisations were not read or the
            tunnel names none.
        waiting: The status of a tunnel that is not ready, `none` without one; else empty.
        doubt: Why a tunnel that manifest files lack is unlikely to exist.
    """

    ref: TunnelRef
    organization: Organization | None = None
    waiting: str = ""
    doubt: Problem | None = None


def crd_name(*, on_cluster: bool) -> str:
    """Return how a message names the CRD that limits what pic can declare."""
    return "the installed CRD" if on_cluster else "the CRD that pic assumes for files"
