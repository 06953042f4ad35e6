"""Runs the Pulumi engine for one stack, with the program inside this process."""

from collections.abc import Callable, Collection, Mapping, Sequence
from datetime import timedelta
from pathlib import Path

from pic.backend.command import Command
from pic.cluster.pinned import Pinned
from pic.engine.drive import private_kubeconfig, selection
from pic.engine.drive.stack import Stack
from pic.engine.outcome.events import Outcome
lazy from pic.engine.drive.operation import Runner

# A pattern, since the engine refuses a plain URN that it does not know.
NO_RESOURCE = "urn:pulumi:*::*::pic:index:Nothing::*"

type Program = Callable[[], None]


class Engine(Stack):
    """A stack with the operations of the engine."""

    def up(self, program: Program) -> Outcome:
        """Run the program and deploy its resources. The engine trusts its state: no refresh.

        Raises:
            PicError: The program refused, the stack is locked, or the engine could not start.
        """
        return self._run_operation("up", program=program, message=self.message)

    def up_targeted(self, program: Program, urns: Collection[str]) -> Outcome:
        """Deploy only these resources, and keep all others in the state; raises as `up` does."""
        # Without any URN, the engine would delete every resource that the program leaves out.
        targeted_urns = sorted(urns) or [NO_RESOURCE]
        return self._run_operation(
            "up", program=program, target=targeted_urns, message=self.message
        )

    def preview(self, program: Program) -> Outcome:
        """Run the program and return the steps that `up` would take; raises as `up` does."""
        return self._run_operation("preview", program=program)

    def preview_refreshed(self, program: Program, urns: Collection[str]) -> Outcome:
        """Return the steps of `up_targeted` after a refresh of its URNs; raises as `up` does."""
        return self._run_operation("preview", program=program, target=sorted(urns), refresh=True)

    def refresh(self, urns: Sequence[str]) -> Outcome:
        """Refresh some resources from the cluster; raises as `up` does."""
        # Without a program, the CLI starts the project's Python host, which first builds a .venv.
        return self._run_operation(
            "refresh", program=lambda: None, target=list(urns), run_program=False
        )

    def destroy(self, program: Program) -> Outcome:
        """Delete everything in the state; raises as `up` does. The program registers the hooks."""
        return self._run_operation(
            "destroy", program=program, run_program=True, message=self.message
        )

    def _run_operation(self, operation: str, **arguments: object) -> Outcome:
        return Runner(self).run(operation, **arguments)


def make_engine(
    stack: str,
    environment: Mapping[str, str],
    kubeconfig: Pinned,
    *,
    steal_after: timedelta | None = None,
) -> Engine:
    """Return the engine for a stack of the project in the working directory.

    Args:
        stack: The name of the stack.
        environment: The environment of this process.
        kubeconfig: Leads to the cluster that the run has read.
        steal_after: Remove locks of unknown owners that are older than this; None removes none.

    Raises:
        SettingsError: The environment would make the engine skip steps.
    """
    selection.refuse_skipping_variables(environment)
    private_kubeconfig.remove_abandoned()
    command = Command(environment)
    return Engine(
        Path.cwd(),
        stack,
        environment,
        command=command,
        steal_after=steal_after,
        kubeconfig=kubeconfig,
    )
