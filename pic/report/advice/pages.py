"""Knows where the documentation explains a reason, a refusal and an exit code."""

from collections.abc import Iterable, Mapping

from pic.core import origin, wording
from pic.core.errors import HELD, LockedError, RefusedError
from pic.model.notices import Ignored, Reason, Verdict

# Where a code has more to explain than its row in the table of exit codes.
_MORE: Mapping[int, str] = {
    RefusedError.exit_code: "held-changes#refusals",
    LockedError.exit_code: "troubleshooting#locked",
    HELD: "held-changes#what-pic-holds",
}
_IGNORED = "troubleshooting#nothing-is-exposed-at-all"


def address(topic: str) -> str:
    """Return where to read `page#anchor`: in the repository, or without one in `pic help`."""
    if not origin.REPOSITORY:
        return f"{wording.command('help')} {topic}"
    return f"{origin.REPOSITORY}/blob/main/docs/{topic.replace('#', '.md#')}"


def of_reason(reason: Reason) -> str:
    """Return the command that explains a reason, with its cause and its remedy."""
    return f"{wording.command('help')} {reason.value}"


def topic_of_stop(reason: str) -> str:
    """Return the section on a verdict, or on why pic ignores an Ingress; empty for other words."""
    if reason in {it.value for it in Verdict}:
        return _MORE[HELD]
    if reason in {it.value for it in Ignored}:
        return _IGNORED
    return ""


def of_stop(reason: str) -> str:
    """Return the page that explains what stopped a host.

    Args:
        reason: A `Reason`, a `Verdict` of the guard, or why pic ignores an Ingress.
    """
    if reason in {it.value for it in Reason}:
        return of_reason(Reason(reason))
    return address(topic_of_stop(reason) or _IGNORED)


def lines(reasons: Iterable[str]) -> list[str]:
    """Return a line for each reason with the page that explains it, each of them once."""
    return [f"{reason}: {of_stop(reason)}" for reason in dict.fromkeys(reasons)]


def of_exit_code(code: int) -> tuple[str, ...]:
    """Return the pages that explain an exit code, such as 130."""
    more = [address(_MORE[code])] if code in _MORE else []
    return (*more, address(f"commands#exit-code-{code}"))
