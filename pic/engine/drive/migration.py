"""Moves hosts from the objects of an operator to Pangolin itself, without a remote change.

Where `pic:targets` has both, the plan takes over the operator's resources in Pangolin. Before the
engine does so, it forgets the objects: they stay in the cluster, and no one acts on them, since the
operator is scaled to 0. A run that is killed in between only repeats the rest.
"""

from collections.abc import Callable

from pic.backend.state import StackState
from pic.cluster import operator
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import RefusedError
from pic.engine.drive.engine import Engine
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.targets import registry as targets

_FORBIDDEN = (
    "pic may not list Deployments, so it cannot see that the operator is scaled to 0. Grant that"
    " permission (docs/operator.md), and run pic again"
)


def refuse(settings: Settings) -> None:
    """Refuse a run that cannot migrate, if the settings ask for a migration.

    Raises:
        RefusedError: The settings ask for a migration.
    """
    if not settings.migrates:
        return
    both = f"{wording.name_setting('targets')} has both pangolin and pangolin-api"
    if wording.is_component():
        raise RefusedError(
            f"{both}, and a component cannot move hosts between them: keep one of the two"
        )
    raise RefusedError(
        f"{both}, and only {wording.name_deployer()} moves the hosts:"
        f" see the changes with {wording.format_command('diff')}, and remove pangolin from"
        f" {wording.name_setting('targets')} after {wording.format_command('up')}"
    )


def forget_operator_resources(
    engine: Engine, context: RunContext, state: StackState, tell: Callable[[str], None]
) -> StackState:
    """Let the engine forget the objects of the operator, and return the state after that.

    Raises:
        RefusedError: The operator may still run.
        TargetError: Pangolin does not answer.
        ClusterError: The API server does not answer.
    """
    if not context.settings.migrates:
        return state
    if error := context.unread_targets.get(targets.load_host_target(context.settings).name):
        raise error
    _require_stopped_operator(context.transport)
    urns = [resource.urn for resource in state.objects.values()]
    if not urns:
        return state
    tell(f"forgetting {len(urns)} objects of the operator, which stay in the cluster")
    engine.forget_resources(urns)
    return engine.read_state()


def _require_stopped_operator(transport: Transport) -> None:
    bodies = operator.fetch_deployments(transport)
    if bodies is None:
        raise RefusedError(_FORBIDDEN)
    active = [
        deployment
        for deployment in map(operator.parse_deployment, bodies)
        if deployment.wanted or deployment.running
    ]
    if not active:
        return
    names = ", ".join(f"{deployment.namespace}/{deployment.name}" for deployment in active)
    commands = "\n".join(
        f"kubectl scale deployment {deployment.name} --namespace"
        f" {deployment.namespace} --replicas=0"
        for deployment in active
    )
    raise RefusedError(
        f"the operator still runs ({names}), and would change the resources that pic takes over."
        " Nothing was changed. Scale it to 0, wait until its pods are gone, and run pic"
        f" again:\n{commands}"
    )
