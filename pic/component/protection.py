"""Makes `protect=True` hold in a run without a preview.

The engine deletes the hosts of a protected component before it refuses the component itself, and a
host that was protected could never go. So one more child inherits the protection and depends on all
others: the engine comes to it first, and stops.
"""

import asyncio
from collections.abc import Sequence
from itertools import compress

import pulumi
from pulumi.resource import DependencyResource

from pic.backend.components import SEPARATOR
from pic.component import given
from pic.component.past import ComponentState
from pic.core.errors import EngineError
from pic.targets.base.interface import Declarations

TYPE = "pic:index:Protection"


def is_stored(past: ComponentState) -> bool:
    """Say whether the state has the protecting child, or the component has inherited protection."""
    own = {past.urn, past.record.urn if past.record else past.urn}
    return any(
        (resource.get("urn") in own and resource.get("protect"))
        or (resource.get("parent") in own and resource.get("type") == TYPE)
        for resource in past.entries
    )


async def register(
    component: pulumi.Resource, urn: str, declared: Sequence[Declarations], sources: Sequence[str]
) -> None:
    """Register the protecting child, after all other children.

    Args:
        component: Its parent.
        urn: The URN of the component.
        declared: The other children.
        sources: The URNs of the Ingresses, with which Kubernetes would delete their hosts.
    """
    types, _, name = urn.rpartition("::")
    prefix = f"{name}{SEPARATOR}"
    urns = [
        f"{types}${group.token}::{prefix}{declaration.name}"
        for group in declared
        for declaration in group.resources
    ]
    made = await asyncio.gather(*map(_is_made, urns))
    others = [DependencyResource(dependency) for dependency in (*compress(urns, made), *sources)]
    options = pulumi.ResourceOptions(parent=component, depends_on=others)
    # Without the separator in its name, the reader of the state passes over it.
    pulumi.ComponentResource(TYPE, f"{name}-protection", None, options)


async def _is_made(urn: str) -> bool:
    """Say whether this run has a resource. To depend on one that failed would damage the state."""
    try:
        return bool((await given.fetch_resource(urn)).get("id"))
    except EngineError:
        return False
