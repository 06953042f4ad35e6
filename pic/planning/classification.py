"""Classifies each change of a host: its action, its access before and after, and lost protection.

The terminal, the pull-request comment, the page and the JSON report all render this
classification, so that they agree on which hosts become public. No I/O.
"""

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass
from enum import StrEnum

from pic.model.access_control.policy import AccessLevel, opens_host
from pic.model.host_status import NO_STATUS, PlanState
from pic.model.notices import Verdict
from pic.model.plan import OutsideChange, OutsideExposure
from pic.model.resources import LiveResource, Resource
from pic.planning.changes import Changes, Update

# Digests name these two losses by their field, and reports by the protection.
_PROTECTION = {"sso": "login", "blockAccess": "block"}


class Action(StrEnum):
    """The action of a deployment on a host or a DNS record. The page shows the values.

    KEEP: The host's resource stays as it is. The host still loses protection, because a second,
        stricter resource for it is deleted.
    """

    CREATE = "new"
    UPDATE = "changed"
    MOVE = "moved"
    REMOVE = "removed"
    KEEP = "kept"


@dataclass(frozen=True, slots=True)
class HostChange:
    """The classified change of one host.

    Attributes:
        subject: The planned resource, or the live resource if the host is removed.
        live: The live resource that is changed, moved or removed.
        before: The access level of `live`; None without a live resource.
        after: The planned access level; None if the host is removed.
        opens: Whether visitors newly get in without a login.
        lost: `login`, `block`, and whatever else admits more visitors, such as `role Devs added`.
        why: Why the host is removed, opens or loses protection; empty if pic does not know.
        update: The differing fields, if the action is UPDATE.
        awaits_move: Whether the host is removed only because its move is held.
        state: The state of a planned host.
    """

    action: Action
    subject: Resource | LiveResource
    _: KW_ONLY
    live: LiveResource | None
    before: AccessLevel | None
    after: AccessLevel | None = None
    opens: bool = False
    lost: tuple[str, ...] = ()
    why: str = ""
    update: Update | None = None
    awaits_move: bool = False
    state: PlanState | None = None

    @property
    def host(self) -> str:
        """The name of the host, or of the port, such as `tcp:5432`."""
        return self.subject.host


def classify_changes(changes: Changes) -> list[HostChange]:
    """Return the change of each host, in this order: created, updated, moved, kept, removed."""
    # The protections that each host loses, as reports name them: `login` for `sso`.
    losses: dict[str, list[str]] = {}
    for weakening in changes.weakened:
        losses.setdefault(weakening.host, []).append(
            _PROTECTION.get(weakening.field, weakening.field)
        )

    def classify_planned_host(
        action: Action,
        resource: Resource,
        live: LiveResource | None = None,
        update: Update | None = None,
    ) -> HostChange:
        """Return the change of a host that is planned, and take its losses out of `losses`."""
        before = live.policy.widest_level if live else None
        after = resource.policy.widest_level
        opens = action is not Action.KEEP and opens_host(
            live.policy if live else None, resource.policy
        )
        lost = tuple(losses.pop(resource.host, ()))
        why = changes.widening_reasons.get(resource.host, "") if lost or opens else ""
        state = changes.statuses.get(resource.host, NO_STATUS).exposure
        return HostChange(
            action,
            resource,
            live=live,
            before=before,
            after=after,
            opens=opens,
            lost=lost,
            why=why,
            update=update,
            state=state,
        )

    found = [classify_planned_host(Action.CREATE, resource) for resource in changes.created]
    found += [
        classify_planned_host(Action.UPDATE, update.resource, update.live, update)
        for update in changes.updated
    ]
    found += [
        classify_planned_host(Action.MOVE, move.resource, move.live) for move in changes.moved
    ]
    for weakening in changes.weakened:
        if weakening.host in losses:  # None of the changes above has taken the losses of this host.
            found.append(classify_planned_host(Action.KEEP, weakening.resource))

    held_moves = {held.host for held in changes.held if held.verdict is Verdict.MOVED}
    for live in changes.removed:
        why = changes.removal_reasons.get(live.key, "")
        awaits_move = live.host in held_moves
        found.append(
            HostChange(
                Action.REMOVE,
                live,
                live=live,
                before=live.policy.widest_level,
                why=why,
                awaits_move=awaits_move,
            )
        )
    return found


def find_newly_public_hosts(hosts: Iterable[HostChange]) -> set[str]:
    """Return the names of the hosts and ports that become public."""
    return {change.host for change in hosts if change.opens and change.after is AccessLevel.PUBLIC}


def opens_outside_host(exposure: OutsideExposure) -> bool:
    """Say whether a change of a PangolinResource in a branch lets visitors in without a login.

    `exposure` has that resource, which pic does not own, before and after the change. If it is
    removed or unreadable, it opens nothing. With another host name it counts as new.
    """
    if exposure.resource is None or exposure.change is OutsideChange.REMOVED:
        return False
    before = None
    if exposure.before and exposure.before.host == exposure.host:
        before = exposure.before.policy
    return opens_host(before, exposure.resource.policy)
