"""Logs what planning has to report, and what it has decided.

The steps of planning get a `NoticeLog`, which they can only write to. Reports read its subclasses,
once the plan is decided.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple, TypeVar

from pic.core.frozen import frozen
from pic.core.remedies import Remedy
from pic.model import names
from pic.model.ingress import Ingress
from pic.model.notices import Misplaced, Notice, Reason, Ref, Stop

if TYPE_CHECKING:
    from pic.planning.desired import Desired

Key = tuple[str, str]
_Decision = TypeVar("_Decision")
MOST_OF_A_SERVICE = 10
# One Service can list thousands of ports, and a report has a row for each that it accounts for.
MOST_PORTS = 50
_MORE_PORTS = (
    f"more than {MOST_OF_A_SERVICE} ports of this Service have this problem. Correct the ports"
    " that are named to see the others"
)


class DnsName(NamedTuple):
    """A host for which an Ingress requests DNS records."""

    host: str


class ReachedThrough(NamedTuple):
    """How visitors of a host reach the paths of a source that pic itself ignores."""

    text: str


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

    @property
    def stop(self) -> Stop:
        """The problem as the reason why something is not exposed."""
        return Stop(self.reason, self.message, self.remedy)


class ProblemError(ValueError):
    """Reports that something cannot be used now.

    Attributes:
        problem: The reason and the text, for a notice.
    """

    def __init__(self, reason: Reason, message: str) -> None:
        self.problem = Problem(reason, message)
        super().__init__(message)


class NoticeLog:
    """The log as the steps of planning see it. This class itself discards everything."""

    def put(self, *notices: Notice) -> None:
        """Add notices about any objects."""

    def put_unless(self, notice: Notice, topics: Iterable[object]) -> None:
        """Add a notice, unless an earlier notice has one of the topics.

        The topics of a notice are its object, the pair of its object and its reason, and the pair
        of object and key for each misplaced annotation that it names.
        """

    def keep(self, subject: Key | str, decision: object) -> None:
        """Record what a step has decided about a source or a host."""

    def add(self, ingress: Ingress, *problems: Problem) -> None:
        """Add notices about a source, or about single hosts of it."""
        for problem in problems:
            # The hosts of a Service are the entries that could be read, so not a broken one.
            names_none = ingress.kind == names.SERVICE and (
                names.is_port_list(problem.annotation) or len(ingress.rules) > MOST_PORTS
            )
            self.put(
                Notice(
                    problem.reason,
                    ingress.about,
                    problem.message,
                    problem.host,
                    problem.annotation,
                    problem.urgent,
                    hosts=() if problem.host or names_none else ingress.hosts,
                    remedy=problem.remedy,
                    misplaced=problem.misplaced,
                    is_still_open=problem.is_still_open,
                )
            )


class Trail(NoticeLog):
    """Keeps the notices and drops duplicates.

    Duplicates are normal: a missing tunnel, for example, is a problem of every host of an Ingress.

    Attributes:
        desired: The desired state from which the plan was made. `plan.build` sets it at the end.
    """

    desired: "Desired"

    def __init__(self) -> None:
        self._notices: dict[Notice, None] = {}
        self._topics: set[object] = set()
        self._of_services: Counter[tuple[Ref, Reason]] = Counter()

    def put(self, *notices: Notice) -> None:
        """Add notices about any objects."""
        for notice in notices:
            topic = notice.about, notice.reason
            if notice.about.kind == names.SERVICE and notice not in self._notices:
                # One Service can list 2,000 ports that have the same problem.
                self._of_services[topic] += 1
                if self._of_services[topic] > MOST_OF_A_SERVICE:
                    self._notices[Notice(notice.reason, notice.about, _MORE_PORTS)] = None
                    continue
            self._notices[notice] = None
            self._topics.update((notice.about, topic), [(it.on, it.key) for it in notice.misplaced])

    def put_unless(self, notice: Notice, topics: Iterable[object]) -> None:
        """Add a notice, unless an earlier notice has one of the topics."""
        if self._topics.isdisjoint(topics):
            self.put(notice)

    def sorted(self) -> tuple[Notice, ...]:
        """Return the notices by object, host and reason."""
        return tuple(sorted(self._notices, key=lambda notice: notice.order))


class FullTrail(Trail):
    """Also keeps every decision, for an explanation and for the account of every source.

    It keeps the values of each step alive, so Python's garbage collector has more to do. A run that
    shows no decisions uses `Trail`.

    A decision is found by its type and its subject, so the log needs to know none of the steps.
    `Selected`, `Claim` and `DnsName` are kept under the key of their source, and `Contest` and
    `Routes` under their host.
    """

    def __init__(self) -> None:
        super().__init__()
        self._decisions: dict[tuple[type, Key | str], list[Any]] = defaultdict(list)

    def keep(self, subject: Key | str, decision: object) -> None:
        """Keep a decision about a source or a host."""
        self._decisions[type(decision), subject].append(decision)

    def every(self, kind: type[_Decision], subject: Key | str) -> Sequence[_Decision]:
        """Return the decisions of one type about a subject, the oldest first."""
        return self._decisions.get((kind, subject), ())

    def last(self, kind: type[_Decision], subject: Key | str) -> _Decision | None:
        """Return the latest decision of one type about a subject; None if there is none."""
        decisions = self.every(kind, subject)
        return decisions[-1] if decisions else None
