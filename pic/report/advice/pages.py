"""Knows where the documentation explains a reason, a refusal and an exit code."""

from collections.abc import Iterable, Mapping

from pic.core import wording
from pic.core.errors import HELD, LockedError, RefusedError
from pic.model.notices import Ignored, Reason, Verdict
lazy from pic.core import origin

# Where a code has more to explain than its row in the table of exit codes.
_MORE: Mapping[int, str] = {
    RefusedError.exit_code: "approvals#refusals",
    LockedError.exit_code: "troubleshooting#locked",
    HELD: "held-changes#what-pic-holds",
}
_IGNORED = "troubleshooting#nothing-is-exposed-at-all"


def format_address(topic: str) -> str:
    """Return where to read `page#anchor`: in the repository, or without one in `pic help`."""
    if not origin.REPOSITORY:
        return f"{wording.format_command('help')} {topic}"
    return f"{origin.REPOSITORY}/blob/main/docs/{topic.replace('#', '.md#')}"


def format_help_command(reason: Reason) -> str:
    """Return the command that explains a reason, with its cause and its remedy."""
    return f"{wording.format_command('help')} {reason.value}"


def find_stop_topic(reason: str) -> str:
    """Return the section on a verdict, or on why pic ignores an Ingress; empty otherwise."""
    if reason in {verdict.value for verdict in Verdict}:
        return _MORE[HELD]
    if reason in {ignored.value for ignored in Ignored}:
        return _IGNORED
    return ""


def find_stop_page(reason: str) -> str:
    """Return the page that explains the reason why a host was stopped.

    Args:
        reason: A `Reason`, a `Verdict` of the guard, or why pic ignores an Ingress.
    """
    if reason in {known.value for known in Reason}:
        return format_help_command(Reason(reason))
    return format_address(find_stop_topic(reason) or _IGNORED)


def list_reason_pages(reasons: Iterable[str]) -> list[str]:
    """Return a line for each reason with the page that explains it, each of them once."""
    return [f"{reason}: {find_stop_page(reason)}" for reason in dict.fromkeys(reasons)]


def list_exit_code_pages(code: int) -> tuple[str, ...]:
    """Return the pages that explain an exit code, such as 130."""
    more = [format_address(_MORE[code])] if code in _MORE else []
    return (*more, format_address(f"commands#exit-code-{code}"))
