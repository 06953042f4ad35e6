"""Has the phrases that several messages about held changes share.

A held change is one that waits for a user's approval.
"""

from dataclasses import dataclass

from pic.core import wording
from pic.core.text import join_with_and
from pic.model import formats
from pic.planning.guard import kinds

BLOCKED = "blocked"
CLOSED = "closed to all visitors"


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldText:
    """The wording of one held change.

    Attributes:
        reason: Why the change is held, as a sentence without its full stop.
        meanwhile: The state of the host or DNS record until the approval, such as "stays as it is";
            None if `Held.outcome` can derive it from the kind of change and the old value.
        block_state: As in `Held`.
    """

    reason: str
    meanwhile: str | None = None
    block_state: str = ""


def join_reasons(*reasons: str) -> str:
    """Return several reasons for one hold as one text."""
    return ". Besides, ".join(reasons)


def describe_earlier_hold(change: kinds.GuardedChange, setting: str) -> str:
    """Return the reason for an edit that the limit in `setting` has held in an earlier run."""
    reason = (
        "this edit was part of an earlier change that exceeded the limit"
        f" ({wording.name_setting(setting)}), and waiting will not release it"
    )
    # A name that its owner no longer asks for stays reserved for that owner for a while. After
    # that, any namespace may have it without an approval.
    if kinds.is_given_up(change):
        reason += f" before the reservation ends ({wording.name_setting('moveAfter')})"
    return reason


def describe_loss(loss: kinds.HandMadeLoss) -> str:
    """Return the effect of a deletion, as in "would lose its password"."""
    effects = []
    if loss.settings:
        effects.append(f"would lose {join_with_and(loss.settings)}, which pic cannot make again")
    if loss.read_failure:
        effects.append(f"may lose what pic failed to read ({loss.read_failure})")
    return ", and ".join(effects)


def describe_cost_of_approval(loss: kinds.HandMadeLoss) -> str:
    """Return a sentence on the dashboard's settings that an approval deletes or hands over.

    It is for a change that is held for another cause than those settings, such as a limit.
    """
    if not loss.is_inherited:
        return f"Approving deletes its resource, and {describe_loss(loss)}"
    # The new owner's backends replace the old ones.
    lost = [it for it in loss.settings if it.startswith((formats.LOST_BACKEND, formats.LOST_CHECK))]
    settings = [it for it in loss.settings if it not in lost]
    if loss.read_failure:
        settings.append("whatever pic failed to read")
    text = "If you approve, that namespace gets the host's resource"
    if settings:
        text += f" with {join_with_and(settings)}"
    return f"{text}. The resource loses {join_with_and(lost)}" if lost else text
