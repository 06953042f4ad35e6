"""Records what planning has to report, and why it decides as it does, where it decides.

A trail keeps references to the values of each step, which exist anyway. What a report shows is made
of them only where it is asked for.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import Any, NamedTuple, TypeVar

from pic.core.frozen import frozen
from pic.core.remedies import Remedy
from pic.model import names
from pic.model.ingress import Ingress
from pic.model.notices import NO_STOP, Misplaced, Notice, Reason, Ref, Stop
from pic.model.policy import AccessPolicy

Key = tuple[str, str]
_Decision = TypeVar("_Decision")
MOST_OF_A_SERVICE = 10
# One Service can list thousands of ports, and a report has a row for each that it accounts for.
MOST_PORTS = 50
_MORE_PORTS = (
    f"more than {MOST_OF_A_SERVICE} ports of this Service have this problem. Correct the ports"
    " that are named to see the others"
)


class Why(NamedTuple):
    """Why something goes.

    Attributes:
        text: A sentence without its end.
        origin: The files and lines that say so; empty for the cluster.
    """

    text: str
    origin: str = ""

    def __str__(self) -> str:
        """Return the text with its origin."""
        return f"{self.text} ({self.origin})" if self.origin else self.text


class DnsName(NamedTuple):
    """A host for which an Ingress requests DNS records."""

    host: str


class Wish(NamedTuple):
    """The protection that the sources of a live host ask for, whatever the plan gives it.

    Attributes:
        obstacles: Why pic cannot give some of it, or cannot tell what is meant.
    """

    policy: AccessPolicy
    obstacles: tuple[Stop, ...] = ()


def join(reasons: Iterable[Why]) -> Why:
    """Return several reasons as one, each of them once."""
    unique = list(dict.fromkeys(reasons))
    origins = dict.fromkeys(why.origin for why in unique if why.origin)
    return Why("; ".join(why.text for why in unique), ", ".join(origins))


class Trail:
    """What every plan keeps: why something does not go its usual way.

    Few things do not, so this costs next to nothing. `FullTrail` keeps the rest.

    Attributes:
        ignored: Why Ingresses do not count, by namespace and name.
        refused: The hosts of each Ingress that it does not get, each with the first rule.
        refused_records: The same for the hosts of its DNS records.
        departures: Why live objects of ours are not planned, by namespace and name, and DNS
            records, by host and family.
        weakenings: Which Ingresses no longer ask for the protection of a host.
        handovers: The digest of each acknowledged move that both namespaces ask for, by host.
        rerouted: The hosts whose owners ask for a way that puts the object in another namespace.
        joins: The digest by which a namespace becomes a further owner, by host and namespace.
        moved_from: The namespace that lost a host by such a move and still asks for it, by host.
        closed_ports: Namespace and name of each port whose Service asks for protection or is off.
        perhaps_wanted: The live DNS records that an Ingress may want whose hosts pic cannot read.
        gateways: The Gateways through which a namespace claims a host, by namespace and host.
        behind_proxy: The sources that ask for each host that leads to a proxy.
        wishes: Those for the live hosts that are claimed, by namespace and name.
    """

    def __init__(self) -> None:
        self.ignored: dict[Key, Stop] = {}
        self.refused: dict[Key, dict[str, Stop]] = defaultdict(dict)
        self.refused_records: dict[Key, dict[str, Stop]] = defaultdict(dict)
        self.departures: dict[Key, Why] = {}
        self.weakenings: dict[str, Why] = {}
        self.handovers: dict[str, str] = {}
        self.rerouted: set[str] = set()
        self.joins: dict[str, dict[str, str]] = defaultdict(dict)
        self.moved_from: dict[str, str] = {}
        self.closed_ports: set[tuple[str, str]] = set()
        self.perhaps_wanted: set[str] = set()
        self.gateways: dict[tuple[str, str], set[str]] = defaultdict(set)
        self.behind_proxy: dict[str, Sequence[Ref]] = {}
        self.wishes: dict[Key, Wish] = {}
        self._stops: dict[str, tuple[Stop, Collection[Key]]] = {}

    def refuse(self, ingress: Ingress, host: str, problem: "Problem") -> None:
        """Record why an Ingress does not get a host; the first rule counts."""
        self.refused[ingress.key].setdefault(host, problem.stop)

    def refuse_record(self, ingress: Ingress, host: str, problem: "Problem") -> None:
        """Record why an Ingress does not get the DNS record of a host; the first rule counts."""
        self.refused_records[ingress.key].setdefault(host, problem.stop)

    def stop(self, host: str, claimants: Collection[Key], reason: Reason, message: str) -> None:
        """Record why a host is held or has no resource; the first rule counts."""
        self._stops.setdefault(host, (Stop(reason, message), claimants))

    def stop_of(self, host: str) -> Stop:
        """Return why a host is held or has no resource; empty for no reason."""
        return self._stops.get(host, (NO_STOP, ()))[0]

    def against(self, key: Key, host: str) -> Stop | None:
        """Return why an Ingress does not get a host that it asks for; None for no reason."""
        if stop := self.refused.get(key, {}).get(host):
            return stop
        stop, claimants = self._stops.get(host, (NO_STOP, ()))
        return stop if key in claimants else None

    def keep(self, subject: Key | str, decision: object) -> None:
        """Record what a step has decided about an Ingress or a host, if this is a `FullTrail`."""


class FullTrail(Trail):
    """Keeps every decision, for an explanation and for the account of every Ingress.

    It keeps the values of each step alive, so the collector of Python has more to do. A run that
    shows nothing of it uses `Trail`.

    A decision is found by its type and its subject, so the trail needs to know none of the steps.
    `Selected`, `Claim` and `DnsName` are kept under the key of their Ingress, and `Contest` and
    `Routes` under their host.
    """

    def __init__(self) -> None:
        super().__init__()
        self._decisions: dict[tuple[type, Key | str], list[Any]] = defaultdict(list)

    def keep(self, subject: Key | str, decision: object) -> None:
        """Keep a decision about an Ingress or a host."""
        self._decisions[type(decision), subject].append(decision)

    def every(self, kind: type[_Decision], subject: Key | str) -> Sequence[_Decision]:
        """Return the decisions of one type about a subject, the oldest first."""
        return self._decisions.get((kind, subject), ())

    def last(self, kind: type[_Decision], subject: Key | str) -> _Decision | None:
        """Return the latest decision of one type about a subject; None if there is none."""
        decisions = self.every(kind, subject)
        return decisions[-1] if decisions else None


@frozen
class Problem:
    """A notice before it has an object: a reason, its text, and the host that it is about.

    The steps of planning return and raise these. The caller knows the Ingress, and logs them.

    Attributes:
        host: None if the notice is about the whole Ingress.
        annotation: The annotation that cannot be used, if the notice is about one.
        urgent: Whether it is a warning although its reason usually needs no action.
        unread: As in `Notice`.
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
    """Collects notices and drops duplicates, together with the trail of the decisions.

    Duplicates are normal: a missing tunnel, for example, is a problem of every host of an Ingress.

    Attributes:
        trail: Why planning decided as it did.
    """

    def __init__(self, trail: Trail | None = None) -> None:
        self.trail = Trail() if trail is None else trail
        self._notices: dict[Notice, None] = {}
        self._of_services: Counter[tuple[Ref, Reason]] = Counter()

    def add(self, ingress: Ingress, problem: Problem) -> None:
        """Add a notice about an Ingress, or about one host of it."""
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
                unread=problem.unread,
                misplaced=problem.misplaced,
                is_still_open=problem.is_still_open,
            )
        )

    def refuse(self, ingress: Ingress, host: str, problem: Problem) -> None:
        """Add a notice about a host that an Ingress does not get."""
        self.trail.refuse(ingress, host, problem)
        self.add(ingress, problem)

    def refuse_record(self, ingress: Ingress, host: str, problem: Problem) -> None:
        """Add a notice about a host whose DNS record an Ingress does not get."""
        self.trail.refuse_record(ingress, host, problem)
        self.add(ingress, problem)

    def put(self, notice: Notice) -> None:
        """Add a notice about any object."""
        if notice.about.kind == names.SERVICE and notice not in self._notices:
            # One Service can list 2,000 ports that have the same problem.
            self._of_services[notice.about, notice.reason] += 1
            if self._of_services[notice.about, notice.reason] > MOST_OF_A_SERVICE:
                notice = Notice(notice.reason, notice.about, _MORE_PORTS)
        self._notices[notice] = None

    def sorted(self) -> tuple[Notice, ...]:
        """Return the notices by object, host and reason."""
        return tuple(sorted(self._notices, key=lambda notice: notice.order))
