"""Calls the steps from a snapshot to a plan and its changes with a run's settings. No I/O."""

from collections.abc import Mapping
from dataclasses import replace

from pic.model.notices import Ref
from pic.model.plan import Plan
from pic.model.register import AcceptedFacts
from pic.model.snapshot import Snapshot
from pic.planning import changes as comparing
from pic.planning.changes import Changes
from pic.planning.decision_log import DecisionLog
from pic.planning.hosts import api_host
from pic.planning.ownership import markers
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.sources.unreadable import with_sources_only
from pic.run.stack_config import StackConfig
from pic.settings.kinds import HTTP_ROUTE, INGRESS, choose_register_namespace
from pic.targets import registry as targets


def build_memory(config: StackConfig, snapshot: Snapshot) -> Memory:
    """Return the memory of the stack's earlier runs, from a snapshot's register and state."""
    return assemble_memory(snapshot, config.ownership, config.settings)


def with_ownership(config: StackConfig, snapshot: Snapshot) -> Snapshot:
    """Return the snapshot ready for planning, with the stack's own hosts and DNS records marked.

    Unreadable sources, and those that a component has not chosen, are set aside first.
    """
    snapshot = with_sources_only(snapshot, config.settings)
    if config.sources is not None:
        snapshot = _restrict_sources(snapshot, config.sources)
    # If Pangolin's API did not answer, this adds the likely cause to the error.
    snapshot = api_host.explain_api_failure(snapshot, config.settings)
    return targets.resolve_ownership(snapshot, build_memory(config, snapshot), config.settings)


def _restrict_sources(snapshot: Snapshot, sources: frozenset[Ref]) -> Snapshot:
    """Return the snapshot in which only the given Ingresses and HTTPRoutes are sources.

    The others move to `unchosen`, or to `unchosen_unreadable` if they are malformed. pic still
    needs them, because a proxy serves them. `is_chosen` records that a program has named the
    sources.
    """
    # Malformed objects stay in `unreadable` if they are chosen, or are of another kind.
    still_unreadable = tuple(
        malformed
        for malformed in snapshot.unreadable
        if malformed.kind not in (INGRESS, HTTP_ROUTE)
        or Ref(malformed.kind, malformed.namespace, malformed.name) in sources
    )
    return replace(
        snapshot,
        ingresses=tuple(ingress for ingress in snapshot.ingresses if ingress.about in sources),
        unreadable=still_unreadable,
        unchosen_unreadable=tuple(
            malformed for malformed in snapshot.all_unreadable if malformed not in still_unreadable
        ),
        is_chosen=True,
        unchosen=(
            *snapshot.unchosen,
            *(ingress for ingress in snapshot.ingresses if ingress.about not in sources),
        ),
    )


def build_plan(
    config: StackConfig,
    snapshot: Snapshot,
    log: DecisionLog | None = None,
    acceptances: Mapping[str, AcceptedFacts] | None = None,
) -> Plan:
    """Return the plan for a snapshot; `registry.build_plan` describes the other arguments."""
    return targets.build_plan(
        snapshot,
        config.settings,
        config.label,
        config.ownership,
        log,
        protects_only=config.protects_only,
        acceptances=acceptances,
    )


def compute_changes(config: StackConfig, snapshot: Snapshot, plan: Plan) -> Changes:
    """Return the creations, updates and removals that make the live hosts match a plan.

    The result also names two things that the guard needs to know: another stack with our marker in
    Pangolin, and the register's namespace if the cluster lacks it.
    """
    has_owners = config.settings.owner_references and snapshot.schema.namespaced
    memory = build_memory(config, snapshot)
    changes = comparing.compute_changes(
        snapshot, plan, config.label, memory, owner_references=has_owners
    )
    namespace = choose_register_namespace(config.settings)
    is_missing = any(
        listed.name == namespace and not listed.exists for listed in snapshot.namespaces or ()
    )
    return replace(
        changes,
        same_marker_stack=markers.find_stack_with_same_marker(
            snapshot, config.ownership, config.settings
        ),
        missing_namespace=namespace if is_missing else "",
    )
