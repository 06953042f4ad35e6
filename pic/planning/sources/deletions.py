"""Reports the sources and the objects that Kubernetes is deleting.

An object with a `deletionTimestamp` exists until the last of its finalizers is removed. Nothing can
stop its deletion. So nothing new is made for an Ingress that is going, and an object of ours that
is going does not count as live: its host gets a new object once the old one is gone.
"""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from pic.model import operators
from pic.model.ingress import Deletion, Ingress
from pic.model.notices import Notice, Reason, Ref
from pic.model.resource_types import KIND
from pic.model.resources import LiveResource, Resource

# Finalizers usually take seconds. After this long, a user has to look at the object.
PATIENCE = timedelta(minutes=10)


def is_overdue(deletion: Deletion, now: str) -> bool:
    """Say whether a deletion takes so long that a user should look at it.

    Args:
        deletion: The deletion of an object.
        now: The time in RFC 3339 and UTC; empty if it is unknown, and then nothing is overdue.
    """
    if not deletion.since or not now:
        return False
    return datetime.fromisoformat(now) - datetime.fromisoformat(deletion.since) > PATIENCE


def describe_deletion(deletion: Deletion) -> str:
    """Return, in brackets, since when an object is being deleted and its finalizers; or ""."""
    listed = ", ".join(operators.describe_finalizers(deletion.finalizers))
    plural = "" if len(deletion.finalizers) == 1 else "s"
    parts = [f"since {deletion.since}"] if deletion.since else []
    parts += [f"finalizer{plural} {listed}"] if listed else []
    return f" ({', '.join(parts)})" if parts else ""


def describe_wait(live: LiveResource, deletion: Deletion) -> str:
    """Return the line that a run prints while Kubernetes deletes a PangolinResource."""
    return (
        f"waiting for Kubernetes to delete {KIND} {'/'.join(live.key)} of"
        f" {live.host}{describe_deletion(deletion)}"
    )


def make_source_notice(
    ingress: Ingress, deletion: Deletion, host: str, effect: str, now: str
) -> Notice:
    """Return the notice about a host whose Ingress is being deleted.

    Args:
        ingress: The Ingress.
        deletion: Its deletion, or that of its namespace.
        host: The host.
        effect: What that means for the host.
        now: The time; empty if it does not matter how long the deletion takes.
    """
    message = f"Kubernetes is deleting the {ingress.kind}{describe_deletion(deletion)}: {effect}"
    urgent = is_overdue(deletion, now)
    return Notice(Reason.BEING_DELETED, ingress.about, message, host, urgent=urgent)


def make_finalizer_notices(
    terminating: Sequence[LiveResource], planned: Sequence[Resource], now: str
) -> Iterator[Notice]:
    """Yield a notice for each PangolinResource of ours whose deletion waits for a finalizer.

    `live.going` says since when Kubernetes is deleting an object, and which finalizers it has. The
    notice is urgent if the deletion has taken too long by `now`.
    """
    planned_hosts = {resource.host for resource in planned}
    for live in terminating:
        # Without a finalizer, Kubernetes is about to remove the object.
        if live.going and live.going.finalizers:
            next_step = (
                f"pic exposes {live.host} again"
                if live.host in planned_hosts
                else "pic forgets the object"
            )
            message = (
                f"Kubernetes is deleting this object{describe_deletion(live.going)}."
                f" {next_step} once the deletion is complete"
            )
            about = Ref(KIND, live.namespace, live.name)
            urgent = is_overdue(live.going, now)
            yield Notice(Reason.HELD_BY_FINALIZER, about, message, live.host or None, urgent=urgent)
