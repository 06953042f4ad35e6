"""Defines what a step of planning finds wrong, before that is a notice about an object."""

from dataclasses import fields

from pic.core.frozen import frozen
from pic.core.remedies import Remedy
from pic.model.notices import Misplaced, Notice, Reason, Ref, Stop


@frozen
class Problem:
    """A notice before it has an object: a reason, its text, and the host that it is about.

    The steps of planning return and raise these. The caller knows the Ingress, and logs them.

    Attributes:
        host: None if the notice is about the whole Ingress.
        annotation: The annotation that cannot be used, if the notice is about one.
        urgent: Whether it is a warning although its reason usually needs no action.
        unread: Why pic could not read a list of Pangolin, if that is the cause.
        misplaced: As in `Notice`.
        remedy: The step that the message advises, for code that must know it.
        is_still_open: As in `Notice`.
    """

    reason: Reason
    message: str
    host: str | None = None
    annotation: str = ""
    urgent: bool = False
    remedy: Remedy | None = None
    is_still_open: bool = False
    unread: str = ""
    misplaced: tuple[Misplaced, ...] = ()

    def notice(self, about: Ref, hosts: tuple[str, ...]) -> Notice:
        """Return the problem as a notice about an object that has these hosts."""
        shared = {name: getattr(self, name) for name in _NOTICE_FIELDS}
        return Notice(about=about, hosts=hosts, **shared)

    @property
    def stop(self) -> Stop:
        """The problem as the reason why something is not exposed."""
        return Stop(self.reason, self.message, self.remedy)


# A field that both classes have reaches the notice without further code.
_NOTICE_FIELDS = {it.name for it in fields(Problem)} & {it.name for it in fields(Notice)}


class ProblemError(ValueError):
    """Reports that something cannot be used now.

    Attributes:
        problem: The reason and the text, for a notice.
    """

    def __init__(self, reason: Reason, message: str) -> None:
        self.problem = Problem(reason, message)
        super().__init__(message)
