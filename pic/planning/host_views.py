"""Adds to the status of each host whether pic has seen it live. Reports only display the result."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from pic.model.host_status import NO_STATUS, WAITING, PlanState
from pic.model.plan import Plan
from pic.planning.changes import Changes


class HostState(StrEnum):
    """The state of a host, in the order of a report: the states that need a look come first.

    FAILED: Its last change failed.
    UNKNOWN: Its target was not read.
    ERROR, PENDING, READY: What the operator or Pangolin says of its object.
    LIVE: It has an object, and nothing says how far the operator has come.
    PLANNED: It is not deployed yet.
    LEAVING: A deployment removes it.
    GONE: pic only remembers it.
    """

    FAILED = "failed"
    UNKNOWN = "unknown"
    REFUSED = "refused"
    ERROR = "error"
    HELD = "held"
    KEPT = "kept"
    PENDING = "pending"
    LEAVING = "leaving"
    PLANNED = "planned"
    LIVE = "live"
    READY = "ready"
    IGNORED = "ignored"
    GONE = "gone"


@dataclass(frozen=True, slots=True)
class HostView:
    """The state of a host in the plan, and how far its target has it.

    Attributes:
        planned: Its state in the plan; None if nothing asks for it.
        presence: LIVE, PLANNED, UNKNOWN, LEAVING, GONE or IGNORED.
        has_failed: Whether the last change of it, or of one of its records, failed.
    """

    planned: PlanState | None = None
    presence: HostState = HostState.GONE
    has_failed: bool = False

    @property
    def waiting(self) -> str:
        """`held` or `kept`; empty if it is neither."""
        return str(self.planned) if self.planned in WAITING else ""

    def choose_state(self, readiness: str = "") -> HostState:
        """Return the state in one word. `readiness` is that of its row in `pic status`, if any."""
        if self.planned and self.planned is not PlanState.EXPOSED:
            return HostState(self.planned)
        if self.has_failed:
            return HostState.FAILED
        if self.planned and readiness:
            return HostState(readiness)
        return self.presence


NO_VIEW = HostView()


def build_host_views(plan: Plan, changes: Changes, *, observed: bool = True) -> dict[str, HostView]:
    """Return the view of each host. `observed` is false if pic has read only files."""
    dns_only = find_dns_only_hosts(plan)
    new_records = {record.key for record in changes.records.created}
    # A host with an object is exposed by that, and one record is enough for a name to resolve.
    missing = dns_only - {record.host for record in plan.records if record.key not in new_records}
    missing |= {resource.host for resource in changes.created}
    missing |= {update.resource.host for update in changes.updated if update.live.is_bare}

    # Each later line overrides those before it.
    presence = {live.host: HostState.LEAVING for live in changes.removed}
    presence |= {record.host: HostState.LEAVING for record in changes.records.removed}
    presence |= dict.fromkeys(plan.hosts | dns_only, HostState.LIVE)
    presence |= dict.fromkeys(missing, HostState.PLANNED)
    if not changes.records.compared:
        presence |= dict.fromkeys(dns_only, HostState.UNKNOWN if observed else HostState.PLANNED)

    failed = {name.partition("/")[0] for name in changes.failed}
    return {
        host: HostView(
            plan.statuses.get(host, NO_STATUS).state,
            presence.get(host, HostState.GONE),
            has_failed=host in failed,
        )
        for host in sorted({*plan.statuses, *presence, *failed})
    }


def find_dns_only_hosts(plan: Plan) -> set[str]:
    """Return the names that have a DNS record and that pic does not expose."""
    return {record.host for record in plan.records} - plan.hosts


def label_absent_hosts(views: Mapping[str, HostView]) -> dict[str, str]:
    """Return `planned`, `failed` or `unknown` for each planned host that pic has not seen live."""
    labels: dict[str, str] = {}
    for host, view in views.items():
        if view.presence is HostState.PLANNED and view.has_failed:
            labels[host] = HostState.FAILED.value
        elif view.presence in (HostState.PLANNED, HostState.UNKNOWN):
            labels[host] = view.presence.value
    return labels
