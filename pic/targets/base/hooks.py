"""Defines the hooks of a target as values: their checks and their Event texts."""

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol

from pic.model.ingress import Owner
from pic.model.plan import Plan
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.planning.ownership.owner_kinds import Ownership

if TYPE_CHECKING:
    from pic.cluster.listing import Transport  # it loads urllib3, which work on files saves

type Values = Mapping[str, Any]
type Owners = Mapping[str, Sequence[Owner]]
type Messages = Iterable[tuple[Owner, str]]


@dataclass(frozen=True, slots=True)
class HookContext:
    """The facts about a run that the hooks need.

    Attributes:
        unread_reasons: Why this run does not know what a target holds, by target. pic deletes
            nothing there.
        owners: The Ingresses by target and host, where the inputs of a resource do not name them.
        quiet: The namespaces that get no Event for each change, or none at all: the API server
            creates nothing in one that is being deleted.
        unpublish: Whether a host is blocked in Pangolin before its object is deleted.
        replaced: The live object that each new one replaces, by the new one's namespace and name.
        unchanged: The hosts that are as planned already. Their update only changes Pulumi's state.
        staying: The planned hosts that lose no live resource. The same goes for their deletion.
        created: Namespace and name of each planned object that did not exist when pic planned.
    """

    transport: Transport
    ownership: Ownership
    events: bool
    unread_reasons: Mapping[str, str] = frozendict()
    owners: Mapping[str, Owners] = frozendict()
    quiet: frozenset[str] = frozenset()
    unpublish: bool = False
    replaced: Mapping[tuple[str, str], LiveResource] = frozendict()
    unchanged: frozenset[str] = frozenset()
    staying: frozenset[str] = frozenset()
    created: frozenset[tuple[str, str]] = frozenset()


@dataclass(frozen=True, slots=True)
class EngineStep:
    """A step of the engine, as a hook sees it.

    Attributes:
        inputs: The declared inputs; for a deletion, the former ones.
        owners: The Ingresses of the target, by host.
    """

    inputs: Values
    old_outputs: Values
    new_outputs: Values
    owners: Owners
    run: HookContext


class InThread(Protocol):
    """Runs a request with a deadline, without blocking the event loop."""

    def __call__[T](self, job: Callable[[], T], /) -> Awaitable[T]:
        """Return the result of the job."""


# Returns the Events to post after a step, each with the Ingress that gets it.
type Describe = Callable[[EngineStep], Messages]
# Runs before a step, and makes it fail by raising an error.
type Check = Callable[[EngineStep, InThread], Awaitable[None]]


@dataclass(frozen=True, slots=True)
class TargetHooks:
    """The checks and Event texts for the resources of a target.

    Attributes:
        system: The name that messages use for the place of the resources.
        before_delete: Also without a check, a deletion fails if this run has not read the target.
        before_adopt: Runs before the update of an object that the Go controller made.
        before_replace: Runs before the create of a declaration with `creates_first`.
        owners: Returns the Ingresses by host, also for removed hosts.
    """

    system: str
    after_create: Describe
    after_update: Describe
    after_delete: Describe
    before_delete: Check | None = None
    before_adopt: Check | None = None
    before_replace: Check | None = None
    owners: Callable[[Snapshot, Plan], Owners] | None = None


def make_event_hook(text: str) -> Describe:
    """Return a hook that posts a text, with inputs in its braces, at the Ingresses of a host."""

    def list_messages(step: EngineStep) -> Messages:
        owners = step.owners.get(str(step.inputs.get("host")), ())
        return [(owner, text.format_map(step.inputs)) for owner in owners]

    return list_messages
