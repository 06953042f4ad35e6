"""Finds the live resources that `pulumi state taint` has marked for replacement. No I/O.

pic declares everything that is live with its id, and the engine ends the whole run if it has to
replace such a resource. pic does not drop the id either: the new host would lack any protection
that was set in Pangolin's dashboard, and no plan would have shown that.
"""

from collections.abc import Iterable

from pic.backend.state import StackState
from pic.core.errors import EngineError
from pic.engine.declare import scope
from pic.engine.outcome.events import parse_resource_name
from pic.run.context import RunContext
from pic.targets.base.interface import Declarations

_TO_RECREATE = "To recreate a resource, delete it in the cluster, Pangolin or Pi-hole, and deploy"


def find_tainted_urns(context: RunContext, state: StackState) -> list[str]:
    """Return the tainted URNs that would end a deployment of this plan."""
    if not state.tainted:
        return []
    return _select_tainted_urns(scope.build_declarations(context, state), state)


def _select_tainted_urns(declared: Iterable[Declarations], state: StackState) -> list[str]:
    live = {
        declaration.name
        for group in declared
        for declaration in group.resources
        if declaration.import_id
    }
    return sorted(urn for urn in state.tainted if parse_resource_name(urn) in live)


def describe_removal(urns: Iterable[str]) -> str:
    """Return the warning of a run that has removed taints."""
    names = ", ".join(map(parse_resource_name, urns))
    return f"pic replaces no live resource, so it removed the taint of {names}. {_TO_RECREATE}"


def refuse(declared: Iterable[Declarations], state: StackState) -> None:
    """End a program, which cannot edit the state, before the engine fails half way.

    Raises:
        EngineError: A live resource is tainted.
    """
    if urns := _select_tainted_urns(declared, state):
        raise EngineError(
            "pic replaces no live resource, but the state has a taint on"
            f" {', '.join(map(parse_resource_name, urns))}. No host was changed."
            f" Remove the taint with pulumi state untaint, and run again. {_TO_RECREATE}"
        )
