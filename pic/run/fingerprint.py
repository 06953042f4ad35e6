"""Identifies a deployment by its declared resources, and by its versions and settings.

The stack outputs hold this fingerprint. The next run compares it with its own, and does nothing if
both are equal and nothing has changed in the cluster. Such a run never imports Pulumi.
"""

import hashlib
from collections.abc import Collection, Iterable
from dataclasses import replace

from pic.core.json_values import Raw, as_list, as_map
from pic.core.version import installed_version
from pic.model import serialise
from pic.model.access_control.policy import OPEN
from pic.model.host_kinds import HostKind
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Resource
from pic.report import event_texts
from pic.run.context import RunContext
from pic.settings.parse import Settings
from pic.targets import registry as targets
from pic.targets.base import kubernetes

DEEP_READ = "deepRead"
HELD = "held"
# The other keys of a report are prose, which may name users, and may change from run to run.
_HELD_KEYS = ("host", "verdict", "digest", "togetherWith")


def build_outputs(context: RunContext) -> dict[str, object]:
    """Return the stack outputs that identify a deployment of this context.

    `digest` covers what is declared or held, `deployed` has the versions and settings, and `told`
    has a digest of each warning that is reported as an Event.
    """
    held = list_held(context) or ()
    return {
        "digest": compute_digest(context.plan, context.settings, context.changes.going, held),
        "deployed": collect_conditions(context),
        "told": event_texts.list_digests(context.warnings),
    }


def list_held(context: RunContext, unsure: Collection[str] = ()) -> list[Raw] | None:
    """Return the output `HELD`, in which a target that does not answer keeps its last entries.

    Returns None in place of an empty list if no run has listed the holds of such a target.

    Args:
        context: What the run declares.
        unsure: The hosts and records whose change has failed, or is not made yet. If the run has
            an approval, they keep their last entries, because the next run may hold them again.
    """
    if not context.settings.acknowledge:
        unsure = ()
    last_entries = context.last_outputs.get(HELD)
    entries: list[Raw] = []
    for stored in as_list(last_entries or [], HELD):
        entry = as_map(stored, HELD)
        name = str(entry.get("host"))
        if name in unsure or _is_unread(name, context):
            entries.append(entry)
    kept_names = {entry.get("host") for entry in entries}
    for change in context.changes.held:
        if change.host not in kept_names:
            reported = serialise.dump_held(change)
            entries.append({key: reported[key] for key in _HELD_KEYS if key in reported})
    if not entries and last_entries is None and context.unread_targets:
        return None
    return sorted(entries, key=lambda entry: str(entry.get("host")))


def _is_unread(name: str, context: RunContext) -> bool:
    """Say whether the target of a host, or of a record such as `a.example.com/A`, is unread."""
    if "/" in name:
        return bool(context.snapshot.records_unread)
    return context.lacks_hosts


def collect_conditions(context: RunContext) -> dict[str, object]:
    """Return the versions and settings that decide how the engine deploys the same plan.

    If one of them differs from the last deployment, the next run asks the engine for a preview.
    """
    settings = context.settings
    result: dict[str, object] = {
        "pic": installed_version(),
        "plugin": kubernetes.read_plugin_version(),
        "cluster": context.snapshot.cluster_id,
        "namespaces": ", ".join(sorted(settings.namespaces)) or "all",
        "targets": ", ".join(sorted(settings.targets)),
        "ingressClasses": ", ".join(sorted(settings.ingress_classes)),
    }
    for target in targets.load_active_targets(settings):
        result.update(target.get_connection_settings(settings))
    return result


def get_deep_read_time(plan: Plan) -> str | None:
    """Return when pic last read every host in detail; None without the Integration API.

    A run stores this time twice: in the register before it repairs hosts, and in the stack output
    `DEEP_READ` afterwards. If the two times differ, the run was killed in between.
    """
    # `known` is what the register remembers of the organisation in Pangolin.
    return plan.register.known.read if plan.register and plan.register.known else None


def compute_digest(
    plan: Plan, settings: Settings, going: Iterable[LiveResource] = (), held: Iterable[Raw] = ()
) -> str:
    """Return a digest of a plan's hosts, records and holds, and of the version of pic.

    Args:
        plan: What should exist.
        settings: They decide whether owner references are declared.
        going: Objects that Kubernetes is deleting. Pulumi's state keeps them until they are gone.
            The digest then changes, so that a run drops them from the state.
        held: The output `HELD`. A hold can begin, change or end while no resource changes.
    """
    kind = settings.capabilities.host_kind
    # Turn each part into text right away. Keeping all as objects would raise the watcher's peak of
    # memory.
    parts = [
        serialise.encode_canonical(_list_declared_values(resource, kind))
        for resource in plan.resources
    ]
    parts += [serialise.encode_canonical([record.host, record.ip]) for record in plan.records]
    parts += [serialise.encode_canonical(["going", *live.key]) for live in going]
    parts += [serialise.encode_canonical(entry) for entry in held]
    if plan.register is None:
        # The stack outputs show a protection that was set in Pangolin's dashboard. Without a
        # register, only this digest can notice a new one.
        parts += [
            f"{resource.policy.label} {resource.host}"
            for resource in plan.resources
            if resource.unmanaged != OPEN
        ]
    text = serialise.encode_canonical([installed_version(), settings.owner_references, parts])
    return hashlib.sha256(text.encode()).hexdigest()


def _list_declared_values(resource: Resource, kind: HostKind) -> list[object]:
    """Return the values that the engine gets for a host, as the input of `compute_digest`."""
    # `kept` is left out: a kept resource is declared like any other.
    resource = replace(resource, kept=False) if resource.kept else resource
    if not kind.object_kind:
        # Without an object, a host has neither labels nor owners.
        return [resource.host, *resource.key, serialise.dump_spec(resource.spec)]
    return [serialise.dump_resource(resource), [owner.uid for owner in resource.owners]]
