"""Words each block of a host: as a plan, or as a fact if `is_deployed`.

Planning makes both wordings, and `block_claims` chooses between them.
"""


def describe_block(*, is_deployed: bool) -> str:
    """Return the state of a blocked host, as the words that follow its name."""
    return "is blocked" if is_deployed else "is to be blocked"


def describe_kept_block(*, is_deployed: bool) -> str:
    """Return the state of a host whose block may not end yet, as the words after its name."""
    return "stays blocked" if is_deployed else "is to be kept blocked"


def describe_closure(*, is_deployed: bool) -> str:
    """Return the state of a host whose deletion is held, as the words that follow its name."""
    return "is closed to all visitors" if is_deployed else "is to be closed to all visitors"
