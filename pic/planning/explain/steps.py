"""Defines what `pic explain` finds at each link on the way of a request."""

from collections.abc import Sequence
from dataclasses import replace
from enum import StrEnum

from pic.core.frozen import frozen
from pic.model.problems import Link


class State(StrEnum):
    """The state of a link, the worst first. The values are public: JSON contains them.

    BROKEN, PENDING: As `error` and `pending` in `pic status`.
    REMARK: It may be intended, or pic cannot be sure of it.
    """

    BROKEN = "broken"
    PENDING = "pending"
    REMARK = "remark"
    NOT_CHECKED = "not-checked"
    OK = "ok"


@frozen
class Step:
    """One finding about a link.

    Attributes:
        fix: What to do about it; empty if there is nothing to do, or if the message says it.
        reason: That of the notice or the stop that it stands for; empty for none.
        may_stop: Whether a step that is not broken can still be why requests fail.
        needs_full_run: Whether a usual run may read too little to repair it.
    """

    link: Link
    state: State
    message: str
    fix: str = ""
    reason: str = ""
    may_stop: bool = False
    needs_full_run: bool = False


def suspect(link: Link, message: str, fix: str = "", reason: str = "") -> Step:
    """Return a remark that can be why requests fail."""
    return Step(link, State.REMARK, message, fix, reason, may_stop=True)


def as_recorded(step: Step) -> Step:
    """Return a step that rests on a snapshot file, which cannot show that a link works now."""
    if step.state is not State.OK:
        return step
    return replace(step, state=State.NOT_CHECKED, message=f"by the snapshot file, {step.message}")


def is_down(chain: Sequence[Step]) -> bool:
    """Say whether a link is broken for every request, and not only for those to one path."""
    broken = {it.link for it in chain if it.state is State.BROKEN}
    services = {it.state for it in chain if it.link is Link.SERVICE}
    return Link.SITE in broken or Link.ENDPOINTS in broken or services == {State.BROKEN}


def cause(chain: Sequence[Step]) -> Step | None:
    """Return the first broken link, or else the first one that may stop a request."""
    broken = [it for it in chain if it.state is State.BROKEN]
    # A protection that is not in force stops no request, so any other broken link comes first.
    broken.sort(key=lambda it: it.link is Link.PROTECTION)
    suspects = [it for it in chain if it.may_stop]
    pending = [it for it in chain if it.state is State.PENDING]
    return next(iter(broken or suspects or pending), None)
