"""Asks the code of `pic up` whether it would refuse a stack, for `pic init` and `pic doctor`.

Both ask only after their own checks have passed, because those name a missing permission or key
better than a failed run does.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from pic.cluster import listing
from pic.core import wording
from pic.planning.guard.refusals import Refusal, list_refusals
from pic.run import run_context, stack_config


def find_refusals(
    stack: str,
    values: Mapping[str, object],
    environment: Mapping[str, str],
    *,
    creates_namespace: bool = False,
) -> Sequence[Refusal]:
    """Read and plan as a deployment does, and return the guard's refusals. This writes nothing.

    Args:
        stack: The name of the stack.
        values: Its settings, without their prefix.
        environment: Selects the cluster, and has the credentials of the targets.
        creates_namespace: The caller creates the namespace of the register next.

    Raises:
        SettingsError: The settings do not suffice for a deployment.
        ClusterError: The cluster cannot be read completely.
        TargetError: Pangolin or Pi-hole cannot be read.
    """
    config = stack_config.load_for_deployment(values, stack, environment)
    transport = listing.connect(config.settings, environment)
    context = run_context.read_and_plan(config, transport, environment, deploys=False)
    changes = context.changes
    if creates_namespace:
        changes = replace(changes, missing_namespace="")
    found = list_refusals(changes, config.settings)
    if not found and context.unread_targets:
        raise next(iter(context.unread_targets.values()))
    return found


def describe_how_to_approve() -> str:
    """Say where to get the digest of a refusal. It may depend on the state, which was not read."""
    return f"if that is intended, {wording.format_stack_command('up')} shows how to approve it"
