"""Defines `PlanRequest`, the input of planning."""

from dataclasses import dataclass

from pic.model.snapshot import Snapshot
from pic.planning.ownership.memory import Memory
from pic.settings.parse import Settings


@dataclass(frozen=True, slots=True)
class PlanRequest:
    """All inputs that a plan depends on.

    Attributes:
        stack: The value of the stack label of new objects, before it is shortened to fit a label:
            `<project>.<stack>`.
        memory: The completed register, which says which live objects are ours.
        protects_only: Whether the run is refused, so that it may only keep visitors out.
        knows_logins: Whether the snapshot has the logins that hosts would keep. Only then can
            `require-login` or the filters of a proxy refuse a host.
    """

    snapshot: Snapshot
    settings: Settings
    stack: str
    memory: Memory
    protects_only: bool = False
    knows_logins: bool = True
