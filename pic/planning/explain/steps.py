"""Defines the findings of `pic explain` at each link on the way of a request."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from pic.model.notices import Reason, Stop
from pic.model.problems import HostProblem, Link, State
from pic.model.troubles import Effect, Trouble


@dataclass(frozen=True, slots=True)
class Step:
    """A finding of `pic explain` at a link, besides the problems that `pic status` has found.

    Attributes:
        advice: What to do; empty if there is nothing to do, or if the message says it.
        reason: The reason of a notice or a stop to print before the message; empty for none.
        may_stop: Whether a step that is not broken can still be why requests fail.
        repeats: The notice, stop or hold that says the same, so that reports show it once.
    """

    link: Link
    state: State
    message: str
    advice: str = ""
    reason: str = ""
    may_stop: bool = False
    repeats: Stop | None = None


# A chain is the list of these for one host, in the order in which a request passes the links.
type LinkResult = Step | HostProblem


def make_suspect_step(link: Link, message: str, advice: str = "") -> Step:
    """Return a step that is only a remark, but is marked as a possible reason why requests fail."""
    return Step(link, State.REMARK, message, advice, may_stop=True)


def downgrade_to_unchecked(step: LinkResult) -> LinkResult:
    """Turn a working link into an unchecked one, because a snapshot file may be out of date."""
    if isinstance(step, HostProblem) or step.state is not State.OK:
        return step
    return replace(step, state=State.NOT_CHECKED, message=f"by the snapshot file, {step.message}")


def is_down(chain: Sequence[LinkResult]) -> bool:
    """Say whether a link is broken for every request, and not only for those to one path.

    `chain` has the state of each link on the way to one host. The host is down if a site or
    endpoints are broken, or if all of its Services are.
    """
    broken = {step.link for step in chain if step.state is State.BROKEN}
    services = {step.state for step in chain if step.link is Link.SERVICE}
    return Link.SITE in broken or Link.ENDPOINTS in broken or services == {State.BROKEN}


def list_troubles(chain: Sequence[LinkResult]) -> list[Trouble]:
    """Return the troubles whose causes are on the way to a host, each once."""
    found = (step.part_of for step in chain if isinstance(step, HostProblem))
    return list(dict.fromkeys(filter(None, found)))


def is_block(step: LinkResult) -> bool:
    """Say whether a step is a cause for which pic blocks its host."""
    return any(trouble.effect is Effect.BLOCKED for trouble in list_troubles([step]))


def is_shown(stop: Stop, chain: Sequence[LinkResult]) -> bool:
    """Say whether a step in `chain` already reports the problem `stop`.

    A step names the problem that it reports in `repeats`. If the problem is a tunnel that is not
    ready, any step at the site counts, unless its state is OK.
    """
    if stop.reason == Reason.TUNNEL_NOT_READY:
        return any(step.link is Link.SITE and step.state is not State.OK for step in chain)
    return any(step.repeats and step.repeats.cause == stop.cause for step in chain)


def find_failure_cause(chain: Sequence[LinkResult]) -> LinkResult | None:
    """Return the step on the way to a host that best explains why requests fail; None for none.

    That is the first broken step, or else the first possible cause, or else the first pending step.
    """
    broken = [step for step in chain if step.state is State.BROKEN]
    # A protection that is not in force stops no request, so any other broken link comes first.
    broken.sort(key=lambda step: step.link is Link.PROTECTION and not is_block(step))
    suspects = [step for step in chain if step.may_stop]
    pending = [step for step in chain if step.state is State.PENDING]
    return next(iter(broken or suspects or pending), None)
