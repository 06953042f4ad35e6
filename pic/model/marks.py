"""Defines the marks that a register entry carries from one run to the next. No I/O.

`guard.hold_marks` sets and ends them, and `stored_marks` has their form in the register.
"""

from dataclasses import dataclass
from enum import Enum, auto

from pic.model.notices import Verdict


class FlagMark(Enum):
    """A mark without numbers.

    INFERRED: The source has not arrived, and pic knows the host or record only by the stack's
        marker in Pangolin or Pi-hole.
    AWAITED: The source has not arrived since the entry came from the old cluster.
    OPTED_OUT: The host is public by `sso: "false"`, in spite of `pic:defaultLogin`. During a hold,
        the entry's `annotations` may be outdated or empty.
    MANY_LOGINS: The host was to lose its login with more others than `pic:autoApprove` allows.
    IMPOSED_LOGIN: No owner of the host asks for its login, and the host had none before.
    IMPOSED_BLOCK: The same for its block.
    SIGN_BLOCK: The host is blocked for another controller's protection, and stays so if pic can no
        longer read that.
    """

    INFERRED = auto()
    AWAITED = auto()
    OPTED_OUT = auto()
    MANY_LOGINS = auto()
    IMPOSED_LOGIN = auto()
    IMPOSED_BLOCK = auto()
    SIGN_BLOCK = auto()


IMPOSED_MARKS = frozenset({FlagMark.IMPOSED_LOGIN, FlagMark.IMPOSED_BLOCK})


@dataclass(frozen=True, slots=True)
class LimitMark:
    """Says that a limit has held a change, and how high that limit was.

    Attributes:
        count: How many changes with the verdict were allowed.
        ratio: The share of the stack that was allowed; None if no setting gives one.
    """

    verdict: Verdict
    count: int
    ratio: float | None = None

    @property
    def numbers(self) -> tuple[float, ...]:
        """The count, and then the ratio if there is one."""
        return (self.count,) if self.ratio is None else (self.count, self.ratio)


@dataclass(frozen=True, slots=True)
class UnknownMark:
    """A mark from another release or an edit by hand, which pic writes back as it is.

    Attributes:
        verdict: The verdict that it begins with, if any. It then counts like a `LimitMark`.
        numbers: The numbers that it contains.
    """

    text: str
    verdict: Verdict | None
    numbers: tuple[float, ...]


type EntryMark = FlagMark | LimitMark | UnknownMark
