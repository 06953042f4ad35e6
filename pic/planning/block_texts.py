"""Words the warnings about a host that pic blocks or refuses, for its Events and its log."""

from dataclasses import replace

from pic.model.notices import Problem, Reason
from pic.model.troubles import Cause


def make_block_problem(reason: Reason, host: str, cause: Cause) -> Problem:
    """Return the problem that says why a host gets a block, in words that stay true."""
    message = f"pic has decided to block {host}, because {_describe(cause)}"
    return Problem(reason, message, host, typed_cause=cause)


def make_refusal(
    reason: Reason, host: str, cause: Cause, outcome: str = "is not exposed"
) -> Problem:
    """Return the problem that says why a host gets no resource, or has another `outcome`."""
    return Problem(reason, f"{host} {outcome}, because {_describe(cause)}", host, typed_cause=cause)


def _describe(cause: Cause) -> str:
    return str(replace(cause, text=f"{cause.text} ({cause.source})") if cause.source else cause)
