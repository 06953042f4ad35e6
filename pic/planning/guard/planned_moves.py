"""Finds the move of a host or a DNS record to another namespace. No I/O."""

from pic.model.access_control.widening import restrict_policy
from pic.planning.guard.kinds import HostMove, RecordMove
from pic.planning.guard.subjects import HostSubject, RecordSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership import moves


def find_host_move(host: HostSubject) -> HostMove | None:
    """Return the move that the plan makes; None if the host stays."""
    planned = host.planned
    if planned is None or not host.has_planned_move:
        return None
    old_owners: tuple[str, ...] = (host.entry.namespace,)
    new_tenants: tuple[str, ...] = ()
    old_access = host.approved
    new_access = effective_access.compute_policy_after(planned, host.current)
    # Behind a Gateway, the owners are the tenants, and not the namespace of the object.
    if moves.changes_owners(host.entry, planned):
        old_owners = host.registered_owners
        new_tenants = planned.tenants
    elif host.live:
        # What the owners take away is gone during the hold. The move is measured from there, so
        # that the next run finds the same digest.
        old_access = restrict_policy(old_access, new_access)
    return HostMove(
        subject=host,
        source=planned.owners[0].about,
        planned=planned,
        old_owners=old_owners,
        new_tenants=new_tenants,
        old_access=old_access,
        new_access=new_access,
    )


def find_record_move(record: RecordSubject) -> RecordMove | None:
    """Return the move that the plan makes; None if the record stays."""
    if record.planned is None or not record.has_planned_move:
        return None
    owner = record.planned.owners[0]
    return RecordMove(
        subject=record,
        source=owner.about,
        new_namespace=owner.namespace,
        new_address=record.planned.ip,
    )
