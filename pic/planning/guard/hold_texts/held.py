"""Puts together all that pic says about a held change, which is one that waits for an approval.

The results are a `Held`, which reports show, and a notice for the owner of the Ingress or route.
Both give the reason, say what becomes of the host or DNS record meanwhile, and give advice.

The texts are written before the deployment, so none says that a block is in force. `is_certain` is
false for the review of a pull request that cannot tell whether the deployment will hold the change.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import assert_never

from pic.core import wording
from pic.core.text import join_with_and
from pic.model.decisions import Absent, Blocked, Closed, Exposed, Unpublished, Untouched, Waiting
from pic.model.notices import Held, Notice, Reason, Verdict
from pic.model.resources import LiveResource, Resource
from pic.planning.guard import kinds
from pic.planning.guard.auto_approval.objections import describe_objection
from pic.planning.guard.hold_texts.by_kind import describe_change
from pic.planning.guard.hold_texts.circumstances import HoldCircumstances
from pic.planning.guard.hold_texts.common import BLOCKED, HoldText
from pic.planning.guard.hold_texts.compared_cells import format_member_lists, format_old_and_new
from pic.planning.guard.kinds import ExposedBy, GuardedChange
from pic.planning.guard.subjects import HostSubject, RecordSubject
from pic.planning.hosts.protections import is_public

# `pic:autoApprove` looks only at edited annotations that let more visitors in, and gives a specific
# reason (an objection) if it declines one. For any other change, the message names its kind.
_NEVER_AUTO_APPROVED = {
    Verdict.WEAKENED: "a take-over, or the loss of a filter of an ingress controller or Gateway",
    Verdict.MOVED: "a move to another namespace",
    Verdict.REMOVED: "a deletion",
    Verdict.OUTSIDE: "a deletion",
    Verdict.RETARGETED: "a change of backends or addresses",
    Verdict.SHADOWING: "the use of a server's name",
    Verdict.SHARED: "the routes and filters of an ingress controller or Gateway",
}


def make_held(
    change: GuardedChange,
    circumstances: HoldCircumstances,
    digest: str,
    together_with: tuple[str, ...],
) -> Held:
    """Return a held change in the form that the plan and the reports have, with all its wordings.

    `digest` is the hash with which a user approves the change. `together_with` has the digests of
    the changes without which this one cannot be deployed.
    """
    old, new = format_old_and_new(change)
    trigger, common_reason = _divide_reason(change, circumstances)
    text = describe_hold(change, circumstances, is_certain=True)
    possible = describe_hold(change, circumstances, is_certain=False)
    return Held(
        host=change.subject.id,
        verdict=change.verdict,
        namespace=change.subject.entry.namespace,
        old=old,
        new=new,
        reason=text.reason,
        possible_reason=None if possible == text else possible.reason,
        digest=digest,
        together_with=together_with,
        meanwhile=text.meanwhile or "",
        block_state=text.block_state,
        is_withheld=bool(_find_reason_to_block(change, circumstances)),
        opens=_opens_host(change) and not circumstances.ends_in_sign_block,
        member_lists=format_member_lists(change),
        ends_as_public=_ends_as_public(change) and not circumstances.ends_in_sign_block,
        only_drops_paths=_only_drops_paths(change),
        may_be_rename=circumstances.may_be_rename,
        trigger=trigger,
        common_reason=common_reason,
    )


def _divide_reason(change: GuardedChange, circumstances: HoldCircumstances) -> tuple[str, str]:
    """Return the reason for a removal that a limit holds, in two parts; else two empty strings.

    The `trigger` says what has happened to this host, such as a deleted Ingress. The
    `common_reason` is about the limit, so that many removals may share it.
    """
    limited = kinds.RemovalOfAllRecords | kinds.RemovalOverLimit | kinds.MarkedRemoval
    if not isinstance(change, limited) or change.cause is None:
        return "", ""
    bare = replace(change, cause=None)
    text = describe_hold(bare, circumstances, is_certain=True)
    return change.cause.text, text.reason


def _opens_host(change: GuardedChange) -> bool:
    if isinstance(change, kinds.ResourceTakeOver):
        return any(map(_opens_host, change.included))
    return isinstance(change, kinds.AccessChange) and change.access.opens


def _ends_as_public(change: GuardedChange) -> bool:
    match change:
        case kinds.LostLoginOrBlock():
            return is_public(change.access_after)
        case kinds.LostProxyFilter():
            return True
        case kinds.HostMove():
            return is_public(change.new_access) and not is_public(change.old_access)
        case (
            kinds.ServerNameUse(planned=Resource(spec=spec))
            | kinds.LostOptOut(planned=Resource(spec=spec), subject=HostSubject(live=None))
        ):
            return not (spec.policy.has_login or spec.policy.blocked)
        case _:
            return False


def _only_drops_paths(change: GuardedChange) -> bool:
    return isinstance(change, kinds.ResourceTakeOver) and not (change.gained or change.included)


def describe_hold(
    change: GuardedChange, circumstances: HoldCircumstances, *, is_certain: bool
) -> HoldText:
    """Word a held change, with the state of its host or DNS record meanwhile, and with advice."""
    text = describe_change(change, is_certain=is_certain)
    sentences = [text.reason]
    if circumstances.needs_joint_approval:
        sentences.append(
            "Its digest counts only together with those of the host's other held changes"
        )
    if reason := _find_reason_to_block(change, circumstances):
        outcome = "the host is not published"
        if isinstance(circumstances.fate, Blocked):
            outcome = "pic has decided to block the host" if is_certain else "the host gets a block"
        condition = "until you approve" if is_certain else "if pic holds the change"
        sentences.append(f"{reason}, so {outcome} {condition}")
    if circumstances.ends_in_list_block:
        sentences.append(
            "With the new access, strangers would pass an address allow list of the proxy, so pic"
            " would block the host"
        )
    if circumstances.ends_in_sign_block:
        sentences.append(
            "Without the login, the host would rely on another controller's protection, so pic"
            " would block it"
        )
    if circumstances.admits_nobody:
        sentences.append(
            "The deny rules from Pangolin's dashboard refuse every visitor, since pic keeps no"
            " allow rule that skips a login or admits someone new. Delete them there, or put a pass"
            " rule before them"
        )
    sentences += _list_advice(change, circumstances)
    return _with_meanwhile(replace(text, reason=". ".join(sentences)), change, circumstances)


def _find_reason_to_block(change: GuardedChange, circumstances: HoldCircumstances) -> str:
    """Return why the host is blocked or unpublished until the approval, if the text must say so."""
    # The texts for these kinds of change already say what state the host is in.
    if isinstance(change, kinds.ClosingDeletion | kinds.ExposedRoutes):
        return ""
    match fate := circumstances.fate:
        case Blocked() | Unpublished():
            return fate.reason
        case Exposed() | Waiting() | Closed() | Absent() | Untouched() | None:
            return ""
        case _:
            assert_never(fate)


def _list_advice(change: GuardedChange, circumstances: HoldCircumstances) -> Iterator[str]:
    """Yield the sentences on how to do without an approval, or why that is not possible."""
    if new_names := circumstances.new_names:
        new_name = new_names[0] if len(new_names) == 1 else "the new name"
        yield (
            f"To rename it and lose nothing, change its domain to {new_name} in Pangolin's"
            " dashboard, which needs no approval"
        )
    if circumstances.may_be_rename:
        # The old name is closed: pic has blocked it instead of deleting it, to save its settings
        # from the dashboard. An approval would create the new name as a separate resource without
        # those settings, and pic never merges two resources.
        yield (
            "If this is the new name of a closed host, do not approve. Change that host's domain in"
            " Pangolin's dashboard instead"
        )
    if circumstances.is_auto_approval_on:
        why = f"it never approves {_NEVER_AUTO_APPROVED[change.verdict]}"
        if objection := kinds.get_objection(change):
            why = describe_objection(objection)
        yield f"{wording.name_setting('autoApprove')} does not apply, because {why}"
    if values := circumstances.explicit_values:
        yield f"To deploy this without an approval, write {join_with_and(values)}"


def _with_meanwhile(
    text: HoldText, change: GuardedChange, circumstances: HoldCircumstances
) -> HoldText:
    """Return a text with the state of its host or DNS record until the approval.

    `text` has the usual state for this kind of change, which the circumstances may override.
    """
    if isinstance(change, kinds.ClosingDeletion):
        return text
    if circumstances.admits_nobody:
        return replace(text, meanwhile="gets rules that admit nobody")
    if isinstance(circumstances.fate, Blocked) and not circumstances.fate.reason:
        return replace(text, meanwhile=None, block_state=BLOCKED)
    if circumstances.is_declared or not kinds.is_given_up(change):
        return text
    live = change.subject.live
    state = "is removed" if live else "is not published"
    if isinstance(live, LiveResource):
        # The text for a removed host depends on the system that pic deploys it to.
        state = live.kind.removed
    old_owner, _ = format_old_and_new(change)
    return replace(text, meanwhile=f"{state}, and stays reserved for {old_owner}")


def make_hold_notice(change: GuardedChange, held: Held) -> Notice:
    """Return the notice that tells the owner of an Ingress or route about a held change."""
    reason = Reason.LEFT_OUTSIDE if change.verdict is Verdict.OUTSIDE else Reason.HELD
    return Notice(reason, change.subject.about, _word_notice(change, held), held.host)


def _word_notice(change: GuardedChange, held: Held) -> str:
    if held.is_withheld:
        return f"the change to {held.host} is held: {held.reason}"
    match change:
        case kinds.HandMadeDeletion() | kinds.PrivateReplacement() if held.meanwhile:
            return f"{held.host} {held.meanwhile}: {held.reason}"
        case kinds.HandMadeDeletion() | kinds.PrivateReplacement():
            return f"pic has decided to keep {held.host} {held.block_state}: {held.reason}"
        case kinds.LostSign() | kinds.LostOptOut():
            state = f"{held.host} {held.outcome}"
        case kinds.ExposedRoutes(exposed_by=ExposedBy.NEW_ROUTE):
            state = f"pic has decided to keep {held.host} {BLOCKED}"
        case _:
            state = f"{held.host} {_choose_notice_verb(change)} {held.old}"
    return f"{state}: {held.reason}. The change is held until you approve it"


def _choose_notice_verb(change: GuardedChange) -> str:
    """Return the words between the host or record and its old value in a notice."""
    if change.verdict is Verdict.WEAKENED:
        return "keeps its"
    # The old value of these kinds of change is a state, as in "stays unpublished".
    if change.verdict in (Verdict.SHADOWING, Verdict.SHARED):
        return "stays"
    if kinds.is_given_up(change) or change.subject.live is None:
        return "is reserved for"
    is_address = isinstance(change.subject, RecordSubject) and change.verdict is not Verdict.MOVED
    if is_address or change.verdict is Verdict.RETARGETED:
        return "stays at"
    return "stays in"
