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
        memory: What pic remembers of each host and DNS record, from its ConfigMaps (the register)
            and from Pulumi's state. It says which existing objects belong to this stack.
        protects_only: Whether pic has refused the run as a whole, so that the plan may have only
            changes that keep visitors out, such as a new login.
        knows_logins: Whether the snapshot, which is all that the run has read, shows the logins
            that hosts have in Pangolin and would keep. Only then can pic refuse a host because of
            `require-login`, or because of the checks at its ingress controller or Gateway. It is
            false in a trial plan that leaves out the resources to take over.
    """

    snapshot: Snapshot
    settings: Settings
    stack: str
    memory: Memory
    protects_only: bool = False
    knows_logins: bool = True
