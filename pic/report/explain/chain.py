"""Prints the way of a request to a host: its first broken link, and then every link."""

from collections.abc import Iterator, Sequence

from pic.core import wording
from pic.model.notices import Stop
from pic.model.problems import HostProblem, State
from pic.model.serialise import Json
from pic.planning.explain.steps import LinkResult, find_failure_cause, list_troubles
from pic.report import troubles as words
from pic.report.advice.reasons import find_advice

type Entry = tuple[str, str]


def describe_cause(chain: Sequence[LinkResult]) -> Iterator[Entry]:
    """Yield the first broken link with its remedy; nothing if pic has found none."""
    first = find_failure_cause(chain)
    if first is None:
        return
    # A gap in the protection stops no request.
    is_gap = isinstance(first, HostProblem) and first.risk
    is_stop = first.reason and first.state is State.BROKEN and not is_gap
    name = "stopped by" if is_stop else _name_state(first)
    yield name, f"{Stop(first.reason).name}: {first.message}" if first.reason else first.message
    if fix := _find_remedy(first):
        yield "fix", fix
    for trouble in list_troubles(chain):
        if trouble.digest:
            command = wording.advise_approval(trouble.digest)
            yield "accept", f"{words.describe_acceptance(trouble)}: {command}"


def _name_state(step: LinkResult) -> str:
    is_accepted = isinstance(step, HostProblem) and step.is_accepted
    return "accepted" if is_accepted else step.state.replace("-", " ")


def describe_links(chain: Sequence[LinkResult]) -> Iterator[Entry]:
    """Yield every link with its state."""
    first = find_failure_cause(chain)
    if len(chain) == 1:
        return  # `describe_cause` has shown the only link
    if chain and all(step.state is State.NOT_CHECKED and step.repeats for step in chain):
        # pic has not followed the request at all, so every link has the same explanation.
        yield "not checked", f"{', '.join(step.link for step in chain)} ({chain[0].message})"
        return
    for step in chain:
        text = step.message
        if step is first:
            is_suspect = step.state is State.REMARK and not list_troubles([step])
            text = "a possible cause, see above" if is_suspect else "see above"
        elif fix := _find_remedy(step):
            text = f"{text}. {fix}"
        yield step.link.value, f"{_name_state(step):<12} {text}"


def select_broken_links(chain: Sequence[LinkResult]) -> Iterator[LinkResult]:
    """Yield the broken links that neither a notice nor a trouble names."""
    for step in chain:
        if step.state is State.BROKEN and not (step.reason or list_troubles([step])):
            yield step


def _find_remedy(step: LinkResult) -> str:
    # A cause has its own fix.
    if step.advice or not step.reason or list_troubles([step]):
        return step.advice
    return find_advice(step.reason).remedy


def as_json(chain: Sequence[LinkResult]) -> Json:
    """Return the keys `cause` and `chain` of a host."""
    first = find_failure_cause(chain)
    return {
        "cause": _serialise_step(first) if first else None,
        "chain": [_serialise_step(step) for step in chain],
    }


def _serialise_step(step: LinkResult) -> Json:
    return {
        "link": step.link.value,
        "state": step.state.value,
        "message": step.message,
        "reason": step.reason or None,
        "remedy": _find_remedy(step) or None,
        **({"accepted": True} if isinstance(step, HostProblem) and step.is_accepted else {}),
    }
