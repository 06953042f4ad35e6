"""Words each block of a host: as a plan, or as a fact if `is_deployed`.

Planning makes both wordings, and `block_claims` chooses between them.
"""

from typing import Protocol

from pic.model.notices import Problem, Reason

# The reasons with which `make_block_problem` is called.
BLOCKING_REASONS = (
    Reason.PROTECTION_MISSING,
    Reason.RULE_CONFLICT,
    Reason.NO_PATH_SERVES,
    Reason.ALLOW_LIST_BYPASSED,
    Reason.UNKNOWN_FILTER,
    Reason.HOST_FAILED,
)


def describe_block(*, is_deployed: bool) -> str:
    """Return the state of a blocked host, as the words that follow its name."""
    return "is blocked" if is_deployed else "is to be blocked"


def describe_kept_block(*, is_deployed: bool) -> str:
    """Return the state of a host whose block may not end yet, as the words after its name."""
    return "stays blocked" if is_deployed else "is to be kept blocked"


def describe_closure(*, is_deployed: bool) -> str:
    """Return the state of a host whose deletion is held, as the words that follow its name."""
    return "is closed to all visitors" if is_deployed else "is to be closed to all visitors"


def describe_temporary_block(host: str, cause: str, *, is_deployed: bool) -> str:
    """Return the message about a host that lacks a protection which its source asks for."""
    blocks = "blocks" if is_deployed else "plans to block"
    return f"pic {blocks} {host} for now, because {cause}"


def describe_blocked_host(host: str, cause: str, *, is_deployed: bool) -> str:
    """Return the message about a block whose cause is a clause, perhaps followed by advice."""
    return f"{host} {describe_block(is_deployed=is_deployed)}, because {cause}"


def describe_filter_block(host: str, filters: str, *, is_deployed: bool) -> str:
    """Return the message about a block for unknown filters, which `filters` names in sentences."""
    return f"{host} {describe_block(is_deployed=is_deployed)}. {filters}"


class BlockWording(Protocol):
    """A function of this module that returns a whole message."""

    def __call__(self, host: str, cause: str, /, *, is_deployed: bool) -> str:
        """Return the message about the block of a host."""


def make_block_problem(
    reason: Reason, host: str, cause: str, describe: BlockWording = describe_blocked_host
) -> Problem:
    """Return the problem that reports a block, with both wordings."""
    return Problem(
        reason=reason,
        host=host,
        message=describe(host, cause, is_deployed=False),
        once_blocked=describe(host, cause, is_deployed=True),
    )
