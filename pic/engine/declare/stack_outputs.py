"""Makes the outputs of a stack, in which a run describes its deployment to the next run.

They also remember which warnings became Events, because Events expire, and an annotation would
change the Ingresses of tenants.
"""

from collections.abc import Awaitable, Callable, Collection, Mapping

import pulumi

from pic.backend import obstacles
from pic.core.json_values import as_list, as_map, as_str
from pic.core.text import format_first_names
from pic.engine.declare import scope
from pic.engine.prepare import last_run, register_copy, state_memory, unread_register
from pic.planning.changes import Changes
from pic.report import hosts_output
from pic.run import fingerprint
from pic.run.context import RunContext
from pic.targets.base import register

type Export = Callable[[Mapping[str, object]], None]

DIGEST = state_memory.DIGEST
_COUNT = "resources"
# Pulumi prints the outputs last, in the order of their names. So this one stays on the screen.
_WARNING = "warning"
# They change with every plan, and tell a reader of a preview nothing new. For one changed host,
# the engine would print all of `hosts`.
BOOKKEEPING = obstacles.OUTPUTS - {_COUNT}


def build_outputs(context: RunContext) -> dict[str, object]:
    """Return the outputs of a run."""
    plan = context.plan
    outputs: dict[str, object] = {
        _COUNT: None if context.lacks_hosts else len(plan.resources),
        **fingerprint.build_outputs(context),
    }
    if scope.is_large(context):
        outputs[scope.MEANS] = scope.compute_shared_digest(context)
    if read := fingerprint.get_deep_read_time(plan):
        outputs[fingerprint.DEEP_READ] = read
    if plan.register:
        buckets = plan.register.buckets.items()
        outputs[last_run.SERIALS] = {digit: bucket.serial for digit, bucket in buckets}
    elif context.kept_register:
        outputs[last_run.SERIALS] = unread_register.compute_due_serials(context.kept_register)
    # The copy changes only once the engine has written the register.
    if (plan.register or context.kept_register) and register_copy.OUTPUT in context.last_outputs:
        outputs[register_copy.OUTPUT] = context.last_outputs[register_copy.OUTPUT]
    return outputs


def build_register_copy(context: RunContext) -> dict[str, object]:
    """Return the output with a copy of the register that a run has written, if it has."""
    if context.plan.register is None or context.kept_register:
        return {}
    buckets = register.build_declarations(
        context.plan, context.snapshot, context.settings, context.config.label
    )
    config_maps = (bucket.inputs for bucket in buckets.resources)
    return {register_copy.OUTPUT: register_copy.pack_copy(config_maps)}


def build_hosts_output(context: RunContext, failed: Collection[str] | None) -> Mapping[str, object]:
    """Return the output `hosts`, in which a change counts only once the engine has made it.

    Args:
        context: Has the plan that the run declares.
        failed: The hosts whose change failed; None if it is open which changes are made.
    """
    if context.lacks_hosts:
        last = context.last_outputs.get(hosts_output.NAME)
        return {} if last is None else {hosts_output.NAME: last}
    changes = context.changes
    entries = hosts_output.serialise_hosts(context.plan.resources)
    lives = [change.live for change in changes.rewritten]
    before = hosts_output.serialise_hosts(resource for resource in lives if not resource.is_bare)
    is_as_before = failed is not None and not context.settings.capabilities.partial_writes
    for host in (
        collect_written_hosts(changes)
        if failed is None
        else collect_written_hosts(changes).intersection(failed)
    ):
        planned = entries.pop(host, None)
        live = before.get(host)
        if planned and live:
            is_known = is_as_before or planned["access"] == live["access"]
            entries[host] = live if is_known else {**live, "access": hosts_output.UNKNOWN}
    if failed is None:
        entries = (
            hosts_output.serialise_hosts(resource for resource in changes.removed if resource.host)
            | entries
        )
    return {hosts_output.NAME: entries}


def make_exporter() -> Export:
    """Return a function that sets outputs. The engine gets their last values at the program's end.

    The values that only pic reads go into one output, which Pulumi does not display.
    """
    internal: dict[str, object] = {}

    def export_outputs(outputs: Mapping[str, object]) -> None:
        for name, value in outputs.items():
            if name in (hosts_output.NAME, fingerprint.HELD, _COUNT, _WARNING):
                pulumi.export(name, value)
            else:
                internal[name] = value
        if fingerprint.HELD in outputs:
            pulumi.export(_WARNING, _describe_holds(outputs[fingerprint.HELD]))
        pulumi.export(obstacles.INTERNAL, internal)

    return export_outputs


def _describe_holds(held: object) -> str | None:
    """Return one line about the entries of the output `held`; None without any."""
    hosts = {as_str(as_map(entry, "held").get("host")) for entry in as_list(held, "held")}
    names = format_first_names(sorted(hosts))
    return f"Held for approval: {names}. Run pic diff to see how to approve" if hosts else None


def collect_written_hosts(changes: Changes) -> frozenset[str]:
    """Return the hosts that a run writes."""
    return frozenset(resource.host for resource in changes.written)


async def clear_digest_on_failure(
    registering: Awaitable[frozenset[str]], export: Export
) -> frozenset[str]:
    """Await a registration, return the names that fail, and clear the digest unless all succeed.

    Only the digest tells the next run of a failure that leaves everything looking as planned: an
    import into the state, or a block or a path, which the list of Pangolin does not show.
    """
    failed = None
    try:
        failed = await registering
    finally:
        if failed != frozenset():
            export({DIGEST: ""})
    return failed
