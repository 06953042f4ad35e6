"""Reads the changes of each deployment from the history of a stack.

A backend of files keeps for each run its entry and the state after it. Two states that follow each
other say what changed. At any time only two of them are in memory.
"""

import json
import re
import zlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime

from pic.backend import layout, state, stores
from pic.backend.state import StackState, StateResource
from pic.backend.stores import Store
from pic.core.errors import EngineError
from pic.core.json_values import Raw, as_map, as_str
from pic.core.text import format_count
from pic.engine.outcome import differences
from pic.engine.outcome.events import load_urn_target, parse_resource_name
from pic.model.register import HostEntry
from pic.model.resources import FieldChange, Resource
from pic.model.spec import Spec
from pic.planning import spec_comparison
from pic.planning.explain.past import (
    ADOPTED,
    AFTER_GAP,
    FOUND,
    LEFT,
    Deployment,
    Happening,
    What,
    with_removal_cause,
)
from pic.run import provenance
from pic.settings.targets import CAPABILITIES
from pic.snapshot import register

# Names as in `pic.backend.history`.
_NAME = r"{}-(\d+)\.(history|checkpoint)\.json(\.gz|\.zst)?"
# A state of 10,000 hosts has 60 MB. A file that expands to more is no state of pic.
LARGEST = 512 * 2**20
_GZIP = 16 + zlib.MAX_WBITS


@dataclass
class ReadHistory:
    """The deployments and their changes, as far as the history was read.

    Attributes:
        remarks: Messages about the parts that could not be read.
        older: How many deployments the backend has before the first that was read.
        unmade: The hosts that a deployment entered in the register, and that no state has.
    """

    deployments: list[Deployment] = field(default_factory=list)
    happenings: list[Happening] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    older: int = 0
    unmade: set[str] = field(default_factory=set)


def read(backend_url: str, project: str, stack: str, most: int) -> ReadHistory:
    """Read the newest deployments of a stack.

    Args:
        backend_url: As the CLI knows it.
        project: The project of the stack.
        stack: The name of the stack, without its project.
        most: How many deployments to read.
    """
    reading = ReadHistory()
    try:
        with stores.open_store(backend_url) as store:
            if isinstance(store, stores.NoStore):
                reading.remarks.append(
                    "the state backend is a service that keeps the deployments itself, so pic"
                    " shows only the register. To list the deployments, run pulumi stack history"
                    f" --stack {stack}"
                )
                return reading
            folder = f"history/{layout.find_stack_path(store, project, stack)}"
            entries = list(_group_file_names(store.list_files(folder), stack).items())
            reading.older = len(entries[:-most])
            _add_deployments(store, folder, dict(entries[-most:]), reading)
    except EngineError as error:
        reading.remarks.append(
            f"the history of the stack cannot be read: {error}. To list its deployments, run"
            f" pulumi stack history --stack {stack}"
        )
    return reading


def _group_file_names(names: list[str], stack: str) -> dict[int, dict[str, str]]:
    """Return the names of the entries by their number and their kind, in their order."""
    pattern = re.compile(_NAME.format(re.escape(stack)))
    entries = dict[int, dict[str, str]]()
    for name in sorted(names):
        if match := pattern.fullmatch(name):
            entries.setdefault(int(match[1]), {})[match[2]] = name
    return {number: entries[number] for number in sorted(entries)}


def _add_deployments(
    store: Store, folder: str, entries: Mapping[int, Mapping[str, str]], reading: ReadHistory
) -> None:
    before: StackState | None = None
    unread = list[Mapping[str, str]]()
    is_after_gap = False
    for number, names in entries.items():
        try:
            info = _read_document(store, folder, names.get("history", ""))
            after = _parse_state(_read_document(store, folder, names.get("checkpoint", "")))
            deployment = _parse_deployment(number, info)
            known = StackState() if before is None and _is_first(info) else before
            forgotten = set[str]()
            if known:
                after = _with_unread_backends(after, known)
                forgotten = _find_forgotten_hosts(known, after, info)
            did = list(
                _compare_states(known, after, deployment)
                if known
                else _list_earlier_exposures(after)
            )
            absent = _find_absent_hosts(after)
        except ValueError, zlib.error:
            unread.append(names)
            reading.older += before is None
            is_after_gap = before is not None
            continue
        if info.get("kind") == "refresh":
            did = list(map(_mark_as_found, did))
        did = [
            _with_explanation(
                happening, absent.get(happening.host), forgotten, is_after_gap=is_after_gap
            )
            for happening in did
        ]
        reading.unmade |= {host for host, entry in absent.items() if not entry.gone}
        reading.deployments.append(deployment)
        reading.happenings += did
        before = after
        is_after_gap = False
    reading.unmade -= {
        happening.host for happening in reading.happenings if not happening.is_record
    }
    if unread:
        reading.remarks.append(
            _describe_unread_deployments(unread, is_newest=unread[-1] is entries[max(entries)])
        )


def _describe_unread_deployments(entries: list[Mapping[str, str]], *, is_newest: bool) -> str:
    effect = (
        "the newest is among them, so the latest changes are missing"
        if is_newest
        else "the next readable one includes those changes"
    )
    remark = f"{format_count(len(entries), 'deployment')} cannot be read; {effect}"
    if any(name.endswith(".zst") for names in entries for name in names.values()):
        return (
            f"{remark}. pic cannot read zstd. Set PULUMI_DIY_BACKEND_GZIP in place of"
            " PULUMI_DIY_BACKEND_ZSTD. To list these deployments, run pulumi stack history"
        )
    return remark


def _find_absent_hosts(after: StackState) -> dict[str, HostEntry]:
    """Return the entries in the register of a state for the hosts that the state does not have."""
    # To decode all entries would double the time for a large stack.
    rests = (
        {**config_map, "data": {key: data[key] for key in data.keys() - after.resources.keys()}}
        for config_map in after.config_maps
        if (data := as_map(config_map.get("data"), "data"))
    )
    return {
        host: entry
        for stack_register in register.read(rests).values()
        for host, entry in stack_register.hosts.items()
    }


def _mark_as_found(happening: Happening) -> Happening:
    if happening.what in (What.CHANGED, What.REMOVED):
        return replace(happening, remark=FOUND)
    return happening


def _with_explanation(
    happening: Happening, entry: HostEntry | None, forgotten: set[str], *, is_after_gap: bool
) -> Happening:
    """Add why a host went, and the doubt which deployment did something."""
    if is_after_gap and happening.deployment:
        return replace(happening, remark=AFTER_GAP, is_after_gap=True)
    if happening.what is not What.REMOVED or happening.is_record:
        return happening
    if entry and entry.gone_by:
        return with_removal_cause(happening, entry)
    # The register learns of it only in a later pass.
    if happening.host in forgotten:
        return replace(happening, remark=LEFT, has_left=True)
    return happening


def _read_document(store: Store, folder: str, name: str) -> Raw:
    """Return a file of the history.

    Raises:
        ValueError: It is gone, too large, or no JSON.
    """
    content = store.read(folder, name) if name else None
    if content is None:
        raise ValueError(f"{name} is gone")
    if name.endswith(".gz"):
        expander = zlib.decompressobj(_GZIP)
        content = expander.decompress(content, LARGEST)
        if not expander.eof:
            raise ValueError(f"{name} is too large")
    return as_map(json.loads(content), name)


def _parse_state(document: Raw) -> StackState:
    checkpoint = as_map(document.get("checkpoint"), "checkpoint")
    # A stack without resources has no deployment.
    return state.parse({"deployment": checkpoint.get("latest")})


def _is_first(info: Raw) -> bool:
    """Say whether a deployment found nothing that an earlier one had made."""
    counts = as_map(info.get("resourceChanges"), "resourceChanges")
    return bool(counts) and set(counts) <= {"create", "import", "read"}


def _parse_deployment(number: int, info: Raw) -> Deployment:
    metadata = as_map(info.get("environment"), "environment")
    message = as_str(info.get("message"))
    told = provenance.parse_message(
        message, {key: as_str(value) for key, value in metadata.items()}
    )
    time = _format_time(info.get("startTime"))
    result = as_str(info.get("result"))[: provenance.LONGEST]
    inferred = told.actor != provenance.parse_message(message, {}).actor
    return Deployment(number, time, result, *told, inferred)


def _format_time(seconds: object) -> str:
    """Return a time in RFC 3339; empty for one that no clock shows."""
    if not isinstance(seconds, int) or seconds <= 0:
        return ""
    try:
        return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    except ValueError, OverflowError, OSError:
        return ""


def _list_earlier_exposures(after: StackState) -> Iterator[Happening]:
    """Yield the hosts and records that are older than every deployment that the backend has."""
    for host, resource in sorted(after.resources.items()):
        level = _parse_spec(resource).policy.widest_level
        yield Happening(
            "", host, What.EXPOSED, "/".join(resource.key), level, namespaces=resource.key[:1]
        )
    for _, record in sorted(after.records.items()):
        yield Happening("", record.host, What.EXPOSED, record.ip, is_record=True)


def _compare_states(
    before: StackState, after: StackState, deployment: Deployment
) -> Iterator[Happening]:
    """Yield the changes that a deployment made, sorted by host."""
    for host in sorted(before.resources.keys() | after.resources.keys()):
        happening = _find_host_change(host, before, after, deployment)
        if happening and happening.what is What.EXPOSED and after.resources[host].imported:
            # Another run exposed it: one with another backend, or one that was killed.
            yield Happening(
                "", host, What.EXPOSED, happening.place, namespaces=happening.namespaces
            )
            yield replace(happening, what=What.CHANGED, remark=ADOPTED)
        elif happening:
            yield happening
    for name in sorted(before.records.keys() | after.records.keys()):
        old, new = before.records.get(name), after.records.get(name)
        record = new or old
        if record and (old is None or new is None or old.ip != new.ip):
            what = What.REMOVED if new is None else What.CHANGED if old else What.EXPOSED
            fields = (FieldChange("ip", old.ip, new.ip),) if old and new else ()
            yield Happening(
                *(deployment.time, record.host, what, record.ip),
                fields=fields,
                deployment=deployment,
                is_record=True,
            )


def _find_host_change(
    host: str, before: StackState, after: StackState, deployment: Deployment
) -> Happening | None:
    """Return the change that a deployment made to a host; None if it made none."""
    old, new = before.resources.get(host), after.resources.get(host)
    if new is None:
        key = old.key if old else ()
        return Happening(
            deployment.time,
            host,
            What.REMOVED,
            "/".join(key),
            deployment=deployment,
            namespaces=key[:1],
        )
    if old and _is_untouched(old, new):
        return None
    spec = _parse_spec(new)
    place = "/".join(new.key)
    fields = tuple(spec_comparison.find_spec_changes(spec, _parse_spec(old))) if old else ()
    what = What.CHANGED if old else What.EXPOSED
    namespaces = [new.key[0]]
    if old and old.key[0] != new.key[0]:
        namespaces.insert(0, old.key[0])
        what = What.MOVED
        place = f"{'/'.join(old.key)} → {place}"
    shown = None
    if old:
        sides = (
            differences.Side(host, _parse_spec(old), before),
            differences.Side(host, spec, after),
        )
        shown = differences.compare_host(*sides)
    return Happening(
        *(deployment.time, host, what, place, spec.policy.widest_level, fields),
        deployment=deployment,
        shown=shown,
        sides=(_parse_resource(old), _parse_resource(new)) if old else None,
        namespaces=tuple(namespaces),
    )


def _is_untouched(old: StateResource, new: StateResource) -> bool:
    """Say whether a host has stayed as it was, although its inputs may differ."""
    if new.repairs and new.repairs != old.repairs:
        return False  # The deployment has undone an edit from outside pic.
    # Pangolin does not know the name of a host's object, but a new namespace is a new owner.
    if old.identity != new.identity or old.key[0] != new.key[0]:
        return False
    if old.inputs == new.inputs:
        return True
    target = load_urn_target(new.urn)
    return target.select_host_settings(old.inputs) == target.select_host_settings(new.inputs)


def _with_unread_backends(after: StackState, before: StackState) -> StackState:
    """Give their former backends to the hosts that were declared without any, being unread."""
    resources = dict(after.resources)
    for host, new in after.resources.items():
        old = before.resources.get(host)
        if old and new.inputs.get("unread") and not new.inputs.get("targets"):
            inputs = {**new.inputs, "targets": old.inputs.get("targets")}
            resources[host] = replace(new, inputs=inputs)
    return replace(after, resources=resources)


def _find_forgotten_hosts(before: StackState, after: StackState, info: Raw) -> set[str]:
    """Return the hosts in Pangolin itself that left the state in a run that deleted nothing."""
    counts = as_map(info.get("resourceChanges"), "resourceChanges")
    # A refresh counts a resource that it does not find as deleted.
    if counts.get("delete") and info.get("kind") != "refresh":
        return set()
    gone = before.resources.keys() - after.resources.keys()
    return {host for host in gone if not _has_object(before.resources[host])}


def _has_object(resource: StateResource) -> bool:
    return bool(CAPABILITIES[load_urn_target(resource.urn).name].host_kind.object_kind)


def _parse_spec(resource: StateResource) -> Spec:
    return _parse_resource(resource).spec


def _parse_resource(resource: StateResource) -> Resource:
    """Parse the host that a deployment declared.

    Raises:
        MalformedError: It is neither a PangolinResource nor a resource in Pangolin itself.
    """
    return load_urn_target(resource.urn).decode(parse_resource_name(resource.urn), resource, None)
