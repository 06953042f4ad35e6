"""Describes the steps of a run as lines of a log: level, message and fields. No I/O.

The lines about DNS records have the messages and fields of the Pi-hole operator that pic follows,
so that existing log filters keep working.
"""

import logging
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.engine.outcome.events import Failure, Outcome, parse_resource_name
from pic.model.ingress import Ingress, Owner, parse_managed_hosts
from pic.model.notices import Ref
from pic.model.plan import Plan
from pic.model.register import RecordEntry
from pic.model.resource_types import RECORD_TYPE, is_host
from pic.model.resources import LiveResource, Record, Resource, make_record_id
from pic.planning.changes import Changes
from pic.run.plan_log import LogLine
from pic.settings.targets import CAPABILITIES

# What the log calls each step of the engine. Pulumi replaces an object in several steps, and only
# one of them is listed, so that a replacement is one line. In this order one run can do several
# things to one object: it imports what the state does not have before it deletes it.
RESULTS: Mapping[str, str] = {
    "import": "adopted",
    "import-replacement": "adopted",
    "create": "created",
    "create-replacement": "updated",
    "update": "updated",
    "delete": "deleted",
}


@dataclass(frozen=True, slots=True)
class LogContext:
    """The input for the log of a run: the plan, the changes, and the Ingresses behind them.

    Attributes:
        ingresses: All Ingresses of the cluster, of any class.
        has_report: Whether a report beside the log says who can open each host.
        only_in_state: The operation and the URN of each step that has changed only the state.
        remembered: The register's entry for each record before the run, by its id.
    """

    plan: Plan
    changes: Changes
    ingresses: Sequence[Ingress] = ()
    has_report: bool = True
    only_in_state: Collection[tuple[str, str]] = ()
    remembered: Mapping[str, RecordEntry] = frozendict()


def build_start_lines(context: LogContext) -> tuple[LogLine, ...]:
    """Return one line for each Ingress that the run changes something for."""
    changes = context.changes
    owners: list[Sequence[Owner]] = [
        *(resource.owners for resource in changes.created),
        *(change.resource.owners for change in changes.rewritten),
        *(live.sources for live in changes.removed),
        *(record.owners for record in changes.records.written),
    ]
    names = sorted({_format_owner(owner) for group in owners for owner in group})
    return tuple(LogLine(logging.DEBUG, "reconcile started", {"ingress": name}) for name in names)


def build_outcome_lines(outcome: Outcome, context: LogContext) -> tuple[LogLine, ...]:
    """Return one line for each resource that the engine changed or could not change, by name.

    At the end there is one line for each Ingress with a failure.
    """
    log = _OutcomeLog(outcome, context)
    steps = sorted(_list_finished_steps(outcome), key=lambda step: parse_resource_name(step[1]))
    steps = [step for step in steps if step not in context.only_in_state]
    lines = [log.build_step_line(op, urn) for op, urn in steps]
    changed = {parse_resource_name(urn) for _, urn in steps}
    # The engine reads a resource before it changes it. A failed read leaves no step.
    unread = [failure for failure in outcome.failures if failure.host not in changed]
    lines += [log.build_unread_line(failure) for failure in unread]
    return (*lines, *log.build_ingress_lines())


def _list_finished_steps(outcome: Outcome) -> Iterator[tuple[str, str]]:
    for op in RESULTS:
        urns = sorted({urn for urn in outcome.steps.get(op, ()) if outcome.running.get(urn) != op})
        yield from ((op, urn) for urn in urns if _is_logged(urn))


def _is_logged(urn: str) -> bool:
    return is_host(urn) or RECORD_TYPE in urn


class _OutcomeLog:
    """Builds the lines for the steps of the engine, and collects the errors of each Ingress."""

    def __init__(self, outcome: Outcome, context: LogContext) -> None:
        self.failures = {failure.host: failure.message for failure in outcome.failures}
        self.resources = _describe_resources_by_host(context)
        described = () if context.has_report else context.changes.written
        self.access = {resource.host: str(resource.policy.label) for resource in described}
        self.losses = {
            resource.host: ", ".join(resource.losses) for resource in described if resource.losses
        }
        self.deletion_losses = context.changes.deletion_losses
        self.records = {make_record_id(record): record for record in context.plan.records}
        self.old_ips = {
            make_record_id(update.record): update.live.ip
            for update in context.changes.records.updated
        }
        self.annotated = {
            host: f"{ingress.namespace}/{ingress.name}"
            for ingress in context.ingresses
            for host in sorted(parse_managed_hosts([ingress]))
        }
        self.remembered = context.remembered
        self.errors: dict[str, list[str]] = {}

    def build_step_line(self, op: str, urn: str) -> LogLine:
        name = parse_resource_name(urn)
        return (
            self.build_record_line(op, name)
            if RECORD_TYPE in urn
            else self.build_resource_line(op, name)
        )

    def build_resource_line(self, op: str, host: str) -> LogLine:
        ingress, key = self.resources.get(host, ("", ""))
        fields = {"ingress": ingress, "host": host, "object": key}
        if host in self.failures:
            failure = {"operation": op, "error": self.add_error(ingress, host)}
            return LogLine(logging.ERROR, "resource failed", {**fields, **failure})
        if host in self.access and op != "delete":
            fields["access"] = self.access[host]
        if host in self.losses and op == "update":
            fields["loses"] = self.losses[host]
        if op == "delete" and self.deletion_losses.get(host):
            fields["loses"] = ", ".join(self.deletion_losses[host])
        return LogLine(logging.INFO, f"resource {RESULTS[op]}", fields)

    def build_unread_line(self, failure: Failure) -> LogLine:
        """Return the line for a resource that the engine could not even read."""
        if CAPABILITIES[failure.target].records:
            return self.build_record_line("read", failure.host)
        return self.build_resource_line("read", failure.host)

    def build_record_line(self, op: str, name: str) -> LogLine:
        host, _, _ = name.rpartition("/")
        planned = self.records.get(name)
        ingress = (
            _format_owners(planned.owners) if planned else self.find_former_ingress(name, host)
        )
        if name in self.failures:
            error = self.add_error(ingress, name)
            fields = {"ingress": ingress, "operation": op, "error": error}
            return LogLine(logging.ERROR, "pi-hole api error", fields)
        fields = {"ingress": ingress, "host": host, **self.build_address_fields(op, name, planned)}
        return LogLine(logging.INFO, f"dns record {RESULTS[op]}", fields)

    def find_former_ingress(self, name: str, host: str) -> str:
        """Return the Ingress of a record that the plan no longer has."""
        entry = self.remembered.get(name)
        if entry is None or not entry.source:
            # Without a register, only an Ingress that still exists can say so.
            return self.annotated.get(host, "")
        kind, _, source = entry.source.partition("/")
        return Ref(kind, entry.namespace, source).short

    def build_address_fields(self, op: str, name: str, planned: Record | None) -> dict[str, str]:
        new = planned.ip if planned else ""
        match RESULTS[op]:
            case "deleted":
                return {}
            case "updated":
                return {"old_ip": self.old_ips.get(name, ""), "new_ip": new}
            case _:
                return {"ip": new}

    def add_error(self, ingress: str, name: str) -> str:
        """Add the error of a resource to its Ingress, and return it."""
        self.errors.setdefault(ingress, []).append(f"{name}: {self.failures[name]}")
        return self.failures[name]

    def build_ingress_lines(self) -> Iterator[LogLine]:
        for ingress, errors in sorted(self.errors.items()):
            fields = {"ingress": ingress, "error": "\n".join(errors)}
            yield LogLine(logging.ERROR, "reconcile failed", fields)


def _describe_resources_by_host(context: LogContext) -> dict[str, tuple[str, str]]:
    """Return the Ingresses and the object of each host that is planned or to be removed."""
    removed = {live.host: live for live in context.changes.removed}
    planned = {resource.host: resource for resource in context.plan.resources}
    by_host: dict[str, LiveResource | Resource] = {**removed, **planned}
    return {
        host: (_format_owners(_find_owners(entry)), "/".join(entry.key))
        for host, entry in by_host.items()
    }


def _find_owners(resource: LiveResource | Resource) -> tuple[Owner, ...]:
    """Return the Ingresses of an object: its ownerReferences, or the one in its labels."""
    return resource.owners or Owner.from_labels(resource.namespace, resource.labels)


def _format_owners(owners: Iterable[Owner]) -> str:
    return ",".join(map(_format_owner, owners))


def _format_owner(owner: Owner) -> str:
    return owner.about.short
