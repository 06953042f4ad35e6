"""Lists the targets, and loads the package of one when a setting or the state names it.

To add a target, write a package next to `operator` and `pihole` whose module `target` has a
`TARGET` that implements `pic.targets.base.interface.Target`. Add a row to `ENTRIES` here, and one
to `CAPABILITIES` in `pic.settings.targets`.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from importlib import import_module

from pic.model.plan import Plan
from pic.model.register import AcceptedFacts
from pic.model.resource_types import OBJECT_TYPE, PUBLIC_TYPE, RECORD_TYPE
from pic.model.snapshot import Snapshot
from pic.planning import plan as planning
from pic.planning.decision_log import DecisionLog
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.unreadable import with_sources_only
from pic.settings import targets as named
from pic.settings.parse import Settings
from pic.settings.permissions import (
    Permission,
    list_event_permissions,
    list_read_permissions,
    list_register_permissions,
    list_secret_permissions,
    list_status_permissions,
)
from pic.settings.targets import CAPABILITIES, TargetName
from pic.targets.base.interface import DetailRequest, Target


@dataclass(frozen=True, slots=True)
class TargetEntry:
    """The facts about a target that need no import. States store the token and the hook names.

    Attributes:
        module: The module that has the `TARGET`.
        token: The Pulumi type token of its resources, such as `package:module:Type`. The package
            belongs to this target alone.
        hook_prefix: The prefix of the names of its hooks; empty if it has no hooks.
        checks_writes: Whether it also has hooks before an adoption and before a replacement.
    """

    module: str
    token: str
    hook_prefix: str = ""
    checks_writes: bool = False


ENTRIES: Mapping[str, TargetEntry] = {
    TargetName.PANGOLIN: TargetEntry(
        "pic.targets.operator.target", OBJECT_TYPE, "pic:", checks_writes=True
    ),
    TargetName.PANGOLIN_API: TargetEntry(
        "pic.targets.pangolin_api.target", PUBLIC_TYPE, "pic:public-"
    ),
    TargetName.PIHOLE: TargetEntry("pic.targets.pihole.target", RECORD_TYPE, "pic:pihole-"),
}
# It answers for the resources of no target, and for the hosts of a stack that exposes none.
DEFAULT = TargetName.PANGOLIN


def load_target(name: str) -> Target:
    """Return a target, and import its package if this process has not done so yet."""
    target: Target = import_module(ENTRIES[name].module).TARGET
    return target


def load_active_targets(settings: Settings) -> tuple[Target, ...]:
    """Return the targets for which a run with these settings declares something."""
    return tuple(map(load_target, named.select_active(settings.targets)))


def list_inactive_names(settings: Settings) -> list[str]:
    """Return the names of the targets that are not active."""
    return [str(name) for name in ENTRIES if name not in named.select_active(settings.targets)]


def build_plan(  # noqa: PLR0913 - the parts of a request, and the log
    snapshot: Snapshot,
    settings: Settings,
    stack: str,
    ownership: Ownership,
    log: DecisionLog | None = None,
    *,
    protects_only: bool = False,
    acceptances: Mapping[str, AcceptedFacts] | None = None,
) -> Plan:
    """Return the plan of all active targets; the log gets its decisions.

    `acceptances` take the place of those that the register has.
    """
    snapshot = with_sources_only(snapshot, settings)
    memory = assemble_memory(snapshot, ownership, settings)
    if acceptances is not None:
        memory = replace(memory, acceptances=acceptances)
    request = PlanRequest(snapshot, settings, stack, memory, protects_only)
    return planning.build(request, load_active_targets(settings), log)


def name_host_target(settings: Settings) -> str:
    """Return the name of the target that has the public hosts."""
    names = named.select_active(settings.targets)
    return next((name for name in names if CAPABILITIES[name].hosts), DEFAULT)


def load_host_target(settings: Settings) -> Target:
    """Return the target that has the public hosts."""
    return load_target(name_host_target(settings))


def resolve_ownership(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot in which each target has said which resources or records are ours."""
    for target in load_active_targets(settings):
        snapshot = target.resolve_ownership(snapshot, memory, settings)
    return snapshot


def read_details(
    snapshot: Snapshot, plan: Plan, settings: Settings, request: DetailRequest
) -> Snapshot:
    """Return the snapshot with the active targets' missing details; the same one if none lacks."""
    for target in load_active_targets(settings):
        detailed = target.read_details(snapshot, plan, settings, request)
        # Only this target resolves ownership again: another would forget what the state told it.
        if detailed is not snapshot:
            snapshot = target.resolve_ownership(detailed, request.memory, settings)
    return snapshot


def list_up_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that `pic up` needs with these settings."""
    yield from list_read_permissions(settings)
    yield from list_write_permissions(settings)


def list_write_permissions(settings: Settings) -> Iterator[Permission]:
    """Yield the permissions that `up` and `destroy` need beyond reading."""
    for target in load_active_targets(settings):
        yield from target.list_permissions(settings)
    yield from list_register_permissions(settings)
    yield from list_event_permissions(settings)
    yield from list_status_permissions(settings)
    yield from list_secret_permissions(settings)


def find_target_name(token: str) -> str:
    """Return the name of the target that a type token of the engine belongs to.

    A provider resource belongs to the target whose resources it serves.
    """
    package = token.removeprefix("pulumi:providers:").partition(":")[0]
    owners = (name for name, entry in ENTRIES.items() if entry.token.startswith(f"{package}:"))
    return str(next(owners, DEFAULT))
