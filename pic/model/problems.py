"""Defines the problems of a live host, and their places on the way of a request. No I/O."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from enum import StrEnum

from pic.core import wording
from pic.core.remedies import Remedy
from pic.model.notices import Stop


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


def make_unverified(message: str) -> HostProblem:
    """Return the error that pic cannot tell whether a protection is in force."""
    return HostProblem(Link.PROTECTION, ReadyState.ERROR, message, Risk.UNVERIFIED)


def make_remark(message: str, advice: str = "") -> HostProblem:
    """Return a remark about the protection of a host, which leaves the host ready."""
    return HostProblem(Link.PROTECTION, ReadyState.READY, message, advice=advice)


def choose_worst_state(states: Iterable[ReadyState]) -> ReadyState:
    """Return the worst of some states; READY for none."""
    return min(states, key=list(ReadyState).index, default=ReadyState.READY)
