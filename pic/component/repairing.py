"""Makes the engine repair resources that others changed or deleted, without a refresh. No I/O.

The engine compares a declaration with its state alone. So a declaration counts its repairs: in its
replacement trigger those of a deletion, and in an input those of an edit. Later runs keep both.
A DNS record counts both in an input, and only in the run that repairs it.
`pic.engine.prepare.forced_updates` counts the edits in Pangolin itself, for every way to run.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pic.backend import components
from pic.component.past import ComponentState
from pic.core.json_values import Raw, as_map, as_str
from pic.engine.prepare.forced_updates import increment_count
from pic.engine.prepare.kept_resources import find_old_names
from pic.model.names import BUCKET_TYPE, REPAIRS_ANNOTATION
from pic.model.resource_types import PUBLIC_TYPE, RECORD_TYPE, REPAIRS
from pic.model.resources import make_record_id
from pic.run.context import RunContext
from pic.targets.base.interface import Declaration, Declarations, Provider

_PROVIDER = "pulumi:providers:"
# Without a trigger in the state, the engine would ignore the next one.
_FIRST = "0"
# The engine first deletes a lost resource. That is quick, unless it fails and the engine hangs.
_REPAIR_SECONDS = 60


def with_repair_counts(
    declared: Sequence[Declarations], context: RunContext, past: ComponentState
) -> list[Declarations]:
    """Return declarations that differ from the state wherever a live resource differs from both."""
    stored = {
        (child.get("type"), components.get_child_name(child)): child for child in past.children
    }
    live = {resource.identity for resource in context.snapshot.live}
    missing_hosts = {
        host for host, resource in past.state.resources.items() if resource.identity not in live
    }
    missing_hosts |= find_old_names(context, past.state)
    # A run has not read the hosts that it keeps as the state has them. They are not gone.
    missing_hosts -= {declaration.name for kept in context.kept.values() for declaration in kept}
    changes = context.changes
    edited = {
        *(change.resource.host for change in changes.updated),
        *(make_record_id(change.record) for change in changes.records.updated),
    }
    planned = {*map(make_record_id, context.plan.records)}

    def build_repair_declaration(token: str, new: Declaration) -> Declaration:
        entry = stored.get((token, new.name))
        if entry is None:
            return replace(new, trigger=_FIRST)
        last = _parse_stored_declaration(entry)
        if new.ignored:
            # A register that pic may not list is not lost.
            return replace(last, ignored=new.ignored)
        repairs = as_str(_get_annotations(last.inputs).get(REPAIRS_ANNOTATION))
        new = replace(new, inputs=_with_repairs(new.inputs, repairs), trigger=last.trigger)
        if token == RECORD_TYPE:
            is_lost = new.name in planned and not new.import_id
            return _with_forced_update(new, entry) if is_lost or new.name in edited else new
        # To create first under the old name would end with the deletion of the new object.
        is_renamed = _get_object_key(new.inputs) != _get_object_key(last.inputs)
        if token != PUBLIC_TYPE:
            new = replace(new, creates_first=is_renamed)
        if not new.import_id and (token == BUCKET_TYPE or new.name in missing_hosts):
            patience = new.patience if new.creates_first else _REPAIR_SECONDS
            return replace(new, trigger=increment_count(last.trigger), patience=patience)
        if token != PUBLIC_TYPE and new.name in edited and new.inputs == last.inputs:
            return replace(new, inputs=_with_repairs(new.inputs, increment_count(repairs)))
        return new

    return [
        replace(
            group,
            resources=[
                build_repair_declaration(group.token, declaration)
                for declaration in group.resources
            ],
        )
        for group in declared
    ]


def build_stored_declarations(
    children: Sequence[Raw], kubernetes: Provider
) -> Iterator[Declarations]:
    """Yield the declarations of a component's children, exactly as the state has them."""
    providers = {"kubernetes": kubernetes}
    groups: dict[str, list[Raw]] = {}
    for entry in children:
        token = as_str(entry.get("type"))
        if not token.startswith(_PROVIDER):
            groups.setdefault(token, []).append(entry)
            continue
        inputs = as_map(entry.get("inputs"), "inputs")
        own = {key: value for key, value in inputs.items() if not key.startswith("__")}
        package = token.removeprefix(_PROVIDER)
        providers.setdefault(package, Provider(package, components.get_child_name(entry), own))
    for package, provider in providers.items():
        yield Declarations(f"{package}:", "", provider, "")
    for token, entries in groups.items():
        seconds = as_map(entries[0].get("customTimeouts"), "customTimeouts").get("delete")
        provider = providers[token.partition(":")[0]]
        timeout = f"{seconds}s" if seconds else ""
        yield Declarations(token, "", provider, timeout, [*map(_parse_stored_declaration, entries)])


def _parse_stored_declaration(entry: Raw) -> Declaration:
    inputs = as_map(entry.get("inputs"), "inputs")
    trigger = entry.get("replacementTrigger")
    return Declaration(components.get_child_name(entry), inputs, trigger=as_str(trigger) or _FIRST)


def _with_forced_update(record: Declaration, entry: Raw) -> Declaration:
    """Return a DNS record for which the engine calls an update, which writes it in any case."""
    count = as_str(as_map(entry.get("outputs"), "outputs").get(REPAIRS))
    return replace(record, inputs={**record.inputs, REPAIRS: increment_count(count)})


def _get_object_key(inputs: Raw) -> tuple[object, object]:
    metadata = as_map(inputs.get("metadata"), "metadata")
    return metadata.get("namespace"), metadata.get("name")


def _with_repairs(inputs: Raw, count: str) -> Raw:
    if not count:
        return inputs
    annotations = {**_get_annotations(inputs), REPAIRS_ANNOTATION: count}
    return {
        **inputs,
        "metadata": {**as_map(inputs["metadata"], "metadata"), "annotations": annotations},
    }


def _get_annotations(inputs: Raw) -> Mapping[str, object]:
    return as_map(as_map(inputs.get("metadata"), "metadata").get("annotations"), "annotations")
