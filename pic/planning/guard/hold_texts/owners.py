"""Writes the messages about held changes by which a namespace gains control of a name.

A held change waits for a user's approval. In a move, a host or DNS record passes from one namespace
to another.
"""

from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.common import (
    HoldText,
    describe_earlier_hold,
    join_reasons,
)


def describe_host_move(move: kinds.HostMove) -> HoldText:
    """Word the move of a host."""
    reason = f"{move.source.title} asks for the host from another namespace"
    if move.new_tenants:
        tenants = " and ".join(move.new_tenants)
        reason = f"the routes of {tenants} ask for the host through {move.source.title}"
    if move.follows_deletion:
        reason += (
            ". This run deletes the old resource. The next run needs no approval if the settings"
            " allow the move"
        )
    return HoldText(reason=_with_history(reason, move))


def describe_record_move(move: kinds.RecordMove) -> HoldText:
    """Word the move of a DNS record."""
    reason = f"{move.source.title} asks for the record from another namespace"
    return HoldText(reason=_with_history(reason, move))


def describe_tunnel_move(move: kinds.TunnelMove) -> HoldText:
    """Word the change to a tunnel of another namespace."""
    return HoldText(
        reason=_with_history("the new tunnel is in another namespace", move),
        meanwhile=f"stays with {move.old_tunnel}",
    )


def describe_foreign_secrets(change: kinds.ForeignSecrets) -> HoldText:
    """Word the use of another namespace's Secrets."""
    secrets = " and ".join(f"Secret {name}" for name in sorted(set(change.secrets.values())))
    reason = f"a route of another namespace asks that {secrets} decides who gets in"
    return HoldText(reason=_with_history(reason, change))


def describe_server_name_use(change: kinds.ServerNameUse) -> HoldText:
    """Word a new host or DNS record that takes the name of a server that pic depends on."""
    owner = change.planned.owners[0]
    reason = (
        f"{owner.about.title} asks for the name of {change.server.label}, so it could receive pic's"
        " requests and credentials"
    )
    return HoldText(reason=reason)


def _with_history(reason: str, change: kinds.ControlChange) -> str:
    """Return the reason, with what earlier runs contribute to it.

    A removed name may still be reserved for its old owner, and the change may have exceeded
    `pic:maxMoves` in an earlier run.
    """
    if isinstance(change, kinds.OwnerChange) and change.is_only_reserved:
        reason = f"the name is still reserved, and {reason}"
    if change.was_held_earlier:
        reason = join_reasons(reason, describe_earlier_hold(change, "maxMoves"))
    return reason
