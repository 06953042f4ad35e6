"""Writes the messages about removals of hosts and DNS records that wait for a user's approval.

Most such hosts stay online meanwhile. A host whose removal waits only because it would lose
settings made in Pangolin's dashboard is *closed*: pic blocks it instead of deleting it.
"""

from collections.abc import Sequence
from typing import assert_never

from pic.core import wording
from pic.planning.desired import RemovalCause
from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.common import (
    CLOSED,
    HoldText,
    describe_loss,
    join_reasons,
)
from pic.planning.guard.subjects import RecordSubject, Subject


def describe_removal(removal: kinds.PlainRemoval) -> HoldText:
    """Word a removal that leaves its host or DNS record as it is until the approval."""
    reason = _explain_removal(removal)
    if removal.subject.is_closed:
        return HoldText(reason=reason, block_state=CLOSED)
    is_awaited = isinstance(removal, kinds.AwaitedRemoval)
    return HoldText(reason=reason, meanwhile="stays as it is" if is_awaited else None)


def _explain_removal(removal: kinds.PlainRemoval) -> str:
    match removal:
        case kinds.AwaitedRemoval():
            reason = (
                "nothing asks for it, but its source may still arrive, because the cluster was"
                " rebuilt or pic has lost its register"
            )
            if isinstance(removal.subject, RecordSubject):
                reason = (
                    "nothing asks for it, and the register does not know it. Either Pi-hole was"
                    " restored from a backup, or its source may still arrive, because the cluster"
                    " was rebuilt or pic has lost its register"
                )
            return reason
        case kinds.OutsideRemoval():
            return f"{wording.name_setting('namespaces')} does not list {removal.namespace}"
        case kinds.RemovalOfAllRecords():
            return _with_cause("the run would remove all DNS records", removal.cause)
        case kinds.RemovalOverLimit():
            return _with_cause(_describe_excess(removal), removal.cause)
        case kinds.MarkedRemoval():
            limit = _name_limit(removal.subject)
            reason = f"the removal was part of an earlier change that exceeded {limit}"
            if removal.may_have_been_all:
                reason += " or would have removed all records"
            return _with_cause(f"{reason}, and waiting will not release it", removal.cause)
        case _:
            assert_never(removal)


def _name_limit(subject: Subject) -> str:
    setting = wording.name_setting("maxRemovals")
    if isinstance(subject, RecordSubject):
        return f"the limit for records ({setting})"
    return f"the limit for hosts ({setting}, {wording.name_setting('removalWindow')})"


def _describe_excess(removal: kinds.RemovalOverLimit) -> str:
    """Return the sentences with the numbers of an exceeded limit."""
    excess = removal.excess
    scope = f"namespace {excess.namespace}" if excess.namespace else "the whole stack"
    limit = str(excess.limit)
    if removal.is_limit_a_ratio:
        limit += f" ({wording.name_setting('maxRemovalRatio')})"
    return (
        f"the removals would exceed {_name_limit(removal.subject)}. The limit for {scope} is"
        f" {limit}, and planned and recent removals come to {excess.count}. Preview namespaces in"
        f" {wording.name_setting('ephemeral')} are exempt"
    )


def _with_cause(reason: str, cause: RemovalCause | None) -> str:
    """Return a reason that begins with the cause of the removal, such as a deleted Ingress."""
    if cause is None:
        return reason
    but = " But" if cause.text.endswith("?") else ", but"
    return f"{cause.text}{but} {reason}"


def describe_deletion(deletion: kinds.HandMadeDeletion) -> HoldText:
    """Word the deletion of a host with settings from the dashboard that pic cannot make again."""
    cause = deletion.cause.text if deletion.cause else "only another namespace asks for the host"
    advice = "To keep the host, restore or correct its source. To delete it, approve the removal"
    if deletion.can_move:
        advice = (
            "To keep the host, approve its move or both. To delete it, approve only the removal"
        )
    reason = f"{cause}. Deleting the host {describe_loss(deletion.loss)}. {advice}"
    return _describe_closing(deletion, reason)


def describe_replacement(
    deletion: kinds.PrivateReplacement, included: Sequence[HoldText]
) -> HoldText:
    """Word the replacement of a public host by a private one, which only VPN clients reach.

    `included` has the texts of the host's other changes, which the same approval covers.
    """
    loss = describe_loss(deletion.loss)
    reason = join_reasons(
        f"a private host needs a new resource. Deleting the public one {loss}",
        *(text.reason for text in included),
    )
    reason += ". To keep the public host, undo the change. To replace it, approve the removal"
    return _describe_closing(deletion, reason)


def _describe_closing(deletion: kinds.ClosingDeletion, reason: str) -> HoldText:
    if deletion.is_run_refused:
        meanwhile = "stays as it is. Lifting the refusal closes it, and does not delete it"
        return HoldText(reason=reason, meanwhile=meanwhile)
    return HoldText(reason=reason, block_state=CLOSED)
