"""Defines the one state that a plan gives a host in each target. Every report shows it. No I/O."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum


class PlanState(StrEnum):
    """What a plan does with a host in one target. If several states apply, the first one counts.

    HELD: A change of it waits for an approval.
    KEPT: It stays as it is live because of a problem, and waits for no approval.
    EXPOSED: It is planned as its sources ask.
    REFUSED: A source asks for it, and the plan has nothing for it.
    """

    HELD = "held"
    KEPT = "kept"
    EXPOSED = "exposed"
    REFUSED = "refused"


# Reports add these to what else they say of a host, as in `ready (held)`.
WAITING = (PlanState.HELD, PlanState.KEPT)


@dataclass(frozen=True, slots=True)
class HostStatus:
    """The state of a host in each target; None where nothing asks for it or declares it.

    Attributes:
        exposure: Its state in Pangolin.
        dns: Its state in Pi-hole, which sums up `records`.
        records: The family and the state of each of its DNS records.
    """

    exposure: PlanState | None = None
    dns: PlanState | None = None
    records: tuple[tuple[str, PlanState], ...] = ()

    @property
    def state(self) -> PlanState | None:
        """The state for a report with one row for each name. Pangolin counts before Pi-hole."""
        return self.exposure or self.dns


NO_STATUS = HostStatus()


def label_hosts(statuses: Mapping[str, HostStatus]) -> dict[str, str]:
    """Return the state of each host that is held, kept or refused."""
    return {
        host: status.state.value
        for host, status in statuses.items()
        if status.state and status.state is not PlanState.EXPOSED
    }
