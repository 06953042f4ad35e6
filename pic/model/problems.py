"""Defines the problems of a live host, and their places on the way of a request. No I/O."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from enum import StrEnum

from pic.core import wording
from pic.core.remedies import Remedy
from pic.model.notices import Stop
from pic.model.troubles import Cause, Effect, Trouble


class ReadyState(StrEnum):
    """Whether a host works as it was asked to, in the order of a report: the worst first."""

    ERROR = "error"
    PENDING = "pending"
    READY = "ready"


class State(StrEnum):
    """The state of a link in `pic explain`, the worst first. JSON contains the values.

    BROKEN, PENDING: As `error` and `pending` in `pic status`.
    REMARK: It may be intended, or pic cannot be sure of it.
    """

    BROKEN = "broken"
    PENDING = "pending"
    REMARK = "remark"
    NOT_CHECKED = "not-checked"
    OK = "ok"


_STATES = {
    ReadyState.ERROR: State.BROKEN,
    ReadyState.PENDING: State.PENDING,
    ReadyState.READY: State.REMARK,
}


class Link(StrEnum):
    """A link on the way of a request, in its order. The values are public: JSON contains them.

    RESOURCE: The resource in Pangolin with its paths, or the operator's object.
    PROTECTION: The block, the rules and the login.
    PROXY: The ingress controller or the Gateway.
    ENDPOINTS: The pods or addresses behind the Service.
    PROBE: The whole way, as a request of `--probe` has found it.
    """

    RESOURCE = "resource"
    PROTECTION = "protection"
    SITE = "site"
    PROXY = "proxy"
    SERVICE = "service"
    ENDPOINTS = "endpoints"
    PROBE = "probe"


class Risk(StrEnum):
    """The effect of a problem on a protection that is asked for. JSON contains the values."""

    NONE = ""
    NOT_IN_FORCE = "not-in-force"
    UNVERIFIED = "unverified"


@dataclass(frozen=True, slots=True)
class HostProblem:
    """One thing that is wrong with a live host. With the readiness READY it is only a remark.

    Attributes:
        advice: What to do, as a sentence without its end; empty if the message says it.
        remedy: The step that `advice` names, for code that must know it.
        reason: The reason of the notice that it stands for; empty for none.
        may_stop: Whether it can be why requests fail, even if it is no error.
        repeats: The notice or stop of the plan that says the same, so that reports show it once.
        typed_cause: Has the facts and the source of a gap that a person can accept.
        is_unapplied: Whether the gap is a protection that pic does not apply.
        part_of: The trouble of which it is a cause; None if it is of none.
        is_accepted: Whether a person has accepted that trouble. It is then only a remark.
    """

    link: Link
    readiness: ReadyState
    message: str
    risk: Risk = Risk.NONE
    advice: str = ""
    remedy: Remedy | None = field(default=None, compare=False, metadata={"restored": False})
    reason: str = ""
    may_stop: bool = False
    repeats: Stop | None = field(default=None, compare=False, metadata={"restored": False})
    typed_cause: Cause | None = field(default=None, compare=False, metadata={"restored": False})
    is_unapplied: bool = False
    part_of: Trouble | None = field(default=None, compare=False, metadata={"restored": False})
    is_accepted: bool = False

    @property
    def cause(self) -> Cause:
        """The problem as a cause. An unverified protection without facts is a failed read."""
        known = self.typed_cause or Cause("", "", is_unread=self.risk is Risk.UNVERIFIED)
        return replace(known, reason=self.reason, text=self.message, fix=self.advice)

    @property
    def effect(self) -> Effect:
        """The effect of a problem that has a risk."""
        if self.risk is Risk.UNVERIFIED:
            return Effect.UNVERIFIED
        return Effect.UNAPPLIED if self.is_unapplied else Effect.OPEN

    def without_facts(self) -> HostProblem:
        """Return the gap as one that nobody can accept."""
        return replace(self, typed_cause=self.typed_cause and replace(self.typed_cause, facts=()))

    def with_trouble(self, trouble: Trouble, cause: Cause) -> HostProblem:
        """Return the problem as the given cause of a trouble."""
        return replace(
            self,
            readiness=ReadyState.READY if trouble.is_accepted else self.readiness,
            message=cause.text,
            advice=self.advice or cause.fix,
            reason=cause.reason,
            repeats=Stop(cause.reason, cause.text),
            may_stop=self.may_stop or trouble.is_accepted,
            part_of=trouble,
            is_accepted=trouble.is_accepted,
        )

    @property
    def state(self) -> State:
        """The readiness as `pic explain` shows it."""
        return _STATES[self.readiness]

    def with_remedy(self, remedy: Remedy) -> HostProblem:
        """Return a copy that advises a remedy, both as text and as a value for code."""
        return replace(self, advice=wording.format_sentence(remedy), remedy=remedy)

    @property
    def text(self) -> str:
        """The message with the advice."""
        return ". ".join(filter(None, (self.message, self.advice)))

    @property
    def order(self) -> tuple[int, int]:
        """The worst first, and then along the way of a request."""
        return list(ReadyState).index(self.readiness), list(Link).index(self.link)


def make_not_in_force(message: str, advice: str = "") -> HostProblem:
    """Return the error that a protection is asked for, and lets in more than it should."""
    return HostProblem(
        link=Link.PROTECTION,
        readiness=ReadyState.ERROR,
        message=message,
        risk=Risk.NOT_IN_FORCE,
        advice=advice,
    )


def make_gap(cause: Cause) -> HostProblem:
    """Return the error that a protection is not in force, for a cause that has its facts."""
    return replace(make_not_in_force(cause.text, cause.fix), reason=cause.reason, typed_cause=cause)


def list_cause_problems(trouble: Trouble) -> list[HostProblem]:
    """Return an error for each cause of a trouble, or a remark if that is accepted."""
    link = Link.PROTECTION if trouble.effect is Effect.BLOCKED else Link.RESOURCE
    error = HostProblem(link, ReadyState.ERROR, "")
    return [error.with_trouble(trouble, cause) for cause in trouble.causes]


def make_unverified(message: str) -> HostProblem:
    """Return the error that pic cannot tell whether a protection is in force."""
    return HostProblem(Link.PROTECTION, ReadyState.ERROR, message, Risk.UNVERIFIED)


def make_remark(message: str, advice: str = "") -> HostProblem:
    """Return a remark about the protection of a host, which leaves the host ready."""
    return HostProblem(Link.PROTECTION, ReadyState.READY, message, advice=advice)


def choose_worst_state(states: Iterable[ReadyState]) -> ReadyState:
    """Return the worst of some states; READY for none."""
    return min(states, key=list(ReadyState).index, default=ReadyState.READY)
