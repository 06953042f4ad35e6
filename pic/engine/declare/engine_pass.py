"""The value that one pass of the engine declares.

A deployment can need several passes, and each may declare a little less or more than the final
plan. Each pass gets a value of its own, so the final plan stays what the user has agreed to.
"""

from dataclasses import dataclass

from pic.backend.state import StackState
from pic.engine.declare.scope import Scope
from pic.engine.prepare.final_plan import FinalPlan
from pic.run.context import RunContext


@dataclass(frozen=True, slots=True)
class EnginePass:
    """The plan that the program declares in one pass of the engine.

    Attributes:
        context: Has the plan of this pass.
        state: The state of the stack that the plan was made with.
        final: The final plan that the pass deploys, with the guard's decision. None for
            `pic preview` and for the import before a destroy. The program asks the guard itself
            before it lets such a pass write.
        unrecorded: The Pulumi names of the planned resources that the state does not have. It is
            empty unless `pic up` drives the engine.
        scope: The part of the plan that a targeted pass declares; None for all of it.
    """

    context: RunContext
    state: StackState
    final: FinalPlan | None = None
    unrecorded: frozenset[str] = frozenset()
    scope: Scope | None = None

    @classmethod
    def for_deployment(cls, final: FinalPlan) -> EnginePass:
        """Return the pass that declares a whole final plan."""
        return cls(final.context, final.state, final)

    @classmethod
    def for_preview(cls, final: FinalPlan) -> EnginePass:
        """Return the pass that previews the requested plan, even if the guard refuses it."""
        return cls(final.requested, final.state)

    @property
    def is_refused(self) -> bool:
        """Whether the pass belongs to a final plan whose run the guard refuses."""
        return self.final is not None and self.final.is_refused
