"""Finds the move of a host or a DNS record to another namespace. No I/O."""

from pic.model.access_control.widening import restrict_policy
from pic.planning.guard.kinds import HostMove, RecordMove
from pic.planning.guard.subjects import HostSubject, RecordSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership import moves


def find_host_move(host: HostSubject) -> HostMove | None:
    """Return a host's planned move to another namespace; None if the host stays where it is."""
    planned = host.planned
    if planned is None or not host.has_planned_move:
        return None
    old_owners: tuple[str, ...] = (host.entry.namespace,)
    new_tenants: tuple[str, ...] = ()
    old_access = host.approved
    new_access = effective_access.compute_policy_after(planned, host.current)
    # Behind a Gateway, a host is owned by the namespaces of its routes (`tenants`), and not by the
    # namespace that has its resource.
    if moves.changes_owners(host.entry, planned):
        old_owners = host.registered_owners
        new_tenants = planned.tenants
    elif host.live:
        # The owners stay, and access that they take away ends even while the move waits for an
        # approval. So the old access is taken without it. Otherwise the next run would find another
        # old access, and the digest that approves the move would change.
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
    """Return a DNS record's planned move to another namespace; None if it stays where it is."""
    if record.planned is None or not record.has_planned_move:
        return None
    owner = record.planned.owners[0]
    return RecordMove(
        subject=record,
        source=owner.about,
        new_namespace=owner.namespace,
        new_address=record.planned.ip,
    )
