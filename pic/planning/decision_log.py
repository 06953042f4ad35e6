"""Keeps the notices and decisions of planning, for reports to read once the plan is decided."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Any

from pic.model import names
from pic.model.ingress import Key
from pic.model.notices import Notice, Reason, Ref
from pic.planning.desired import Desired
from pic.planning.notice_log import NoticeLog

MOST_OF_A_SERVICE = 10
_MORE_PORTS = (
    f"more than {MOST_OF_A_SERVICE} ports of this Service have this problem. Correct the ports"
    " that are named to see the others"
)


class DecisionLog(NoticeLog):
    """Keeps the notices and drops duplicates.

    Duplicates are normal: a missing tunnel, for example, is a problem of every host of an Ingress.

    Attributes:
        desired: The desired state from which the plan was made. `plan.build` sets it at the end.
        details: The notices that the plan leaves out, because others sum them up.
    """

    def __init__(self) -> None:
        self.desired = Desired()
        self.details: set[Notice] = set()
        self._notices: dict[Notice, None] = {}
        self._topics: set[object] = set()
        self._service_notice_counts: Counter[tuple[Ref, Reason]] = Counter()

    def put(self, *notices: Notice) -> None:
        """Add notices about any objects, and note their topics for `put_unless_reported`.

        A Service gets at most `MOST_OF_A_SERVICE` notices with one reason, and then one that says
        that there are more.
        """
        for notice in notices:
            topic = notice.about, notice.reason
            if notice.about.kind == names.SERVICE and notice not in self._notices:
                # One Service can list 2,000 ports that have the same problem.
                self._service_notice_counts[topic] += 1
                if self._service_notice_counts[topic] > MOST_OF_A_SERVICE:
                    self._notices[Notice(notice.reason, notice.about, _MORE_PORTS)] = None
                    continue
            self._notices[notice] = None
            # The topics are the object, the object with the reason, and each annotation that the
            # notice reports as being in the wrong place.
            self._topics.update(
                (notice.about, topic),
                [(annotation.on, annotation.key) for annotation in notice.misplaced],
            )

    def put_unless_reported(self, notice: Notice, topics: Iterable[object]) -> None:
        """Add a notice, unless an earlier notice has one of the topics.

        A topic is an object, a pair of object and reason, or a pair of object and annotation key.
        This keeps two checks from reporting one mistake twice.
        """
        if self._topics.isdisjoint(topics):
            self.put(notice)

    def put_detail(self, notice: Notice) -> None:
        """Add a notice to `details`."""
        self.details.add(notice)

    def clear(self) -> None:
        """Forget all notices, before a plan is made again."""
        self.details.clear()
        self._notices.clear()
        self._topics.clear()
        self._service_notice_counts.clear()

    def list_notices(self) -> tuple[Notice, ...]:
        """Return the notices by object, host and reason."""
        return tuple(sorted(self._notices, key=lambda notice: notice.order))


class FullDecisionLog(DecisionLog):
    """Also keeps every decision, for an explanation and for the account of every source.

    It keeps the values of each step alive, so Python's garbage collector has more to do. A run that
    shows no decisions uses `DecisionLog`.

    A decision is found by its type and its subject, so the log needs to know none of the steps.
    `Selected`, `Claim` and `DnsName` are kept under the key of their source, and `ClaimedHost` and
    `Routes` under their host.
    """

    def __init__(self) -> None:
        super().__init__()
        self._decisions: dict[tuple[type, Key | str], list[Any]] = defaultdict(list)

    def clear(self) -> None:
        """Forget all notices and decisions."""
        super().clear()
        self._decisions.clear()

    def record_decision(self, subject: Key | str, decision: object) -> None:
        """Keep a decision about a source or a host."""
        self._decisions[type(decision), subject].append(decision)

    def get_decisions[Decision](
        self, kind: type[Decision], subject: Key | str
    ) -> Sequence[Decision]:
        """Return the decisions of one type about a subject, the oldest first."""
        return self._decisions.get((kind, subject), ())

    def get_last_decision[Decision](
        self, kind: type[Decision], subject: Key | str
    ) -> Decision | None:
        """Return the latest decision of one type about a subject; None if there is none."""
        decisions = self.get_decisions(kind, subject)
        return decisions[-1] if decisions else None
