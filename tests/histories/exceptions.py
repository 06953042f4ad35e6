"""Names each case in which the referee lets a broken invariant pass, with the reason.

docs/safety.md lists them, each with its name as an anchor. Its other exceptions are beyond what
the referee forbids, such as objects that a stack does not read, and further routes that a proxy
serves.
"""

from enum import Enum


class Excuse(Enum):
    """An exception that no design can avoid, with the invariants that it is about, and why."""

    def __str__(self):
        invariants, reason = self.value
        return f"{', '.join(map(str, invariants))}: {reason}"

    REPAIRED = (
        (1, 12),
        "pic may undo an edit in the dashboard, unless that takes someone off a list.",
    )
    EXPIRED = (1, 9), "A removed host of a namespace in pic:ephemeral may be forgotten."
    NEVER_READ = (
        (1, 4),
        "pic cannot remember or report protection from the dashboard that it has not read: no list"
        " shows rules, members or a block, and the key may lack the action.",
    )
    MEMORY_LOST = (
        (1, 2, 3, 4, 7, 10, 14),
        "With the register lost or unreadable, pic forgets used digests, held changes and the"
        " hosts that are gone, and may not know which protection it has set, who may close a"
        " contested host, or for whom to reserve one.",
    )
    UNLISTED = (
        (1, 3),
        "A stack that knows of no private host and may not list them publishes beside one.",
    )
    OTHER_REGISTER = (1, 3), "Stacks know each other only while they share a register namespace."
    NOT_RUN = (
        (2, 5, 12),
        "A run that is killed, meets a failing request or lacks a host in its state may leave work"
        " undone, but it ends with 0 or 8 only if it could not read a Secret, a Namespace or the"
        " register.",
    )
    WITHHELD = (
        (2,),
        "While the key lacks an action, a run that reports this owes only the blocks of public"
        " hosts.",
    )
    MAY_WAIT = (
        (2, 12),
        "Only these edits may wait: an unreadable deny, an unusable Secret, a held change of the"
        " login method, a held list that replaces one from the dashboard, a take-over that has not"
        " happened, and what pic cannot see.",
    )
    SHARED_POLICY = (
        (2, 5, 12),
        "Under a shared policy pic writes only a block, and may fail for good.",
    )
    NAME_TAKEN = (
        (5,),
        "A resource that was renamed in the dashboard cannot move back while another has its host.",
    )
    BY_HAND = (
        (2, 4, 12),
        "Under a watcher, an edit of roles, users or addresses lasts until its audit.",
    )
