"""Lists the targets. Only this module names all of them.

To add one, write a package next to `operator` and `pihole` that implements
`pic.targets.base.interface.Target`, add its instance to `TARGETS`, and its name to `TargetName` in
the settings. The import contracts in pyproject.toml list the packages too.
"""

from collections.abc import Iterator

from pic.model.plan import Plan, Snapshot
from pic.planning import plan as planning
from pic.planning.ownership.memory import Memory, Ownership, PlanRequest, recall
from pic.planning.trail import Trail
from pic.settings.parse import Settings, TargetName
from pic.settings.permissions import (
    Permission,
    event_permissions,
    read_permissions,
    register_permissions,
    secret_permissions,
    status_permissions,
)
from pic.targets.base.interface import Look, Target
from pic.targets.operator.target import Pangolin
from pic.targets.pangolin_api.target import PangolinApi
from pic.targets.pihole.target import Pihole

TARGETS: tuple[Target, ...] = (Pangolin(), PangolinApi(), Pihole())


def active(settings: Settings) -> tuple[Target, ...]:
    """Return the targets that `pic:targets` lists.

    Where both list the hosts, they move to Pangolin itself, so nothing is declared for an operator.
    """
    listed = [target for target in TARGETS if target.name in settings.targets]
    left = TargetName.PANGOLIN if settings.migrates else ""
    return tuple(target for target in listed if target.name != left)


def build_plan(
    snapshot: Snapshot,
    settings: Settings,
    stack: str,
    ownership: Ownership,
    trail: Trail | None = None,
) -> Plan:
    """Return the plan of all active targets; the trail gets its decisions."""
    request = PlanRequest(snapshot, settings, stack, recall(snapshot, ownership, settings))
    return planning.build(request, active(settings), trail)


def of_hosts(settings: Settings) -> Target:
    """Return the target that has the public hosts: the operator's, unless one is `direct`."""
    return next((target for target in active(settings) if target.direct), TARGETS[0])


def observe(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot in which each target has said which of its things are ours."""
    for target in TARGETS:
        snapshot = target.observe(snapshot, memory, settings)
    return snapshot


def look_closer(snapshot: Snapshot, plan: Plan, settings: Settings, look: Look) -> Snapshot:
    """Return the snapshot with what the active targets had left open; the same one for nothing."""
    for target in active(settings):
        closer = target.look_closer(snapshot, plan, settings, look)
        # Only this target observes again: another one would forget what the state has told it.
        if closer is not snapshot:
            snapshot = target.observe(closer, look.memory, settings)
    return snapshot


def permissions_for_up(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that `pic up` needs with these settings."""
    yield from read_permissions(settings)
    yield from write_permissions(settings)


def write_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that `up` and `destroy` need beyond reading."""
    for target in active(settings):
        yield from target.permissions(settings)
    yield from register_permissions(settings)
    yield from event_permissions(settings)
    yield from status_permissions(settings)
    yield from secret_permissions(settings)


def target_of(token: str) -> str:
    """Return the name of the target that a type token of the engine belongs to.

    A provider resource belongs to the target whose resources it serves.
    """
    package = token.removeprefix("pulumi:providers:").partition(":")[0]
    for target in TARGETS:
        if target.token.partition(":")[0] == package:
            return str(target.name)
    return str(TARGETS[0].name)
