"""Finds the entries that the register lacks, because it is lost, stale or in a new namespace.

The state has the whole data of each ConfigMap that the last deployment wrote. But a refresh drops a
ConfigMap that it does not find, or replaces it with a restored backup. So the output `OUTPUT` has
a packed copy of them, which no refresh reaches. After a change of `pic:registerNamespace`, the
ConfigMaps in the former namespace may be newer than both.
"""

import base64
import json
import zlib
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.backend.state import StackState
from pic.cluster import listing
from pic.core import wording
from pic.core.errors import RefusedError
from pic.core.json_values import MalformedError, Raw, as_list, as_map, as_str
from pic.model.access_control.access import NO_ACCESS
from pic.model.register import Register, RegisterStatus, choose_bucket
from pic.model.writes import NO_WRITES
from pic.run.context import RunContext
from pic.settings.kinds import CONFIG_MAP, choose_register_namespace
from pic.snapshot import failures, register

OUTPUT = "registerCopy"


def pack_copy(config_maps: Iterable[Raw]) -> str:
    """Return the value of `OUTPUT` for the ConfigMaps that a run has written."""
    text = json.dumps(list(config_maps), separators=(",", ":"), sort_keys=True)
    return base64.b64encode(zlib.compress(text.encode())).decode()


def _unpack_copy(outputs: Raw) -> list[Raw]:
    """Return the ConfigMaps in `OUTPUT`; none if it is missing or damaged."""
    try:
        listed = json.loads(zlib.decompress(base64.b64decode(as_str(outputs.get(OUTPUT)))))
        return [as_map(config_map, OUTPUT) for config_map in as_list(listed, OUTPUT)]
    except ValueError, zlib.error, MalformedError:
        return []


def find_moving_buckets(context: RunContext, state: StackState) -> dict[str, str]:
    """Return the former namespace of each ConfigMap that another one replaces, by its digit."""
    namespaces = (
        as_map(config_map.get("metadata"), "metadata").get("namespace")
        for config_map in state.config_maps
    )
    found = dict(zip(state.buckets, map(as_str, namespaces), strict=True))
    now = choose_register_namespace(context.settings)
    label = context.config.label
    # A ConfigMap is named after its stack.
    renamed = {
        digit
        for digit, urn in state.buckets.items()
        if state.get_stack_label(urn) not in ("", label)
    }
    return {
        digit: namespace
        for digit, namespace in found.items()
        if now and namespace and (namespace != now or digit in renamed)
    }


def find_old_cluster_buckets(context: RunContext, state: StackState) -> frozenset[str]:
    """Return the digits of the ConfigMaps in the state, if it was deployed to another cluster."""
    copy = register.read(state.config_maps).get(context.config.label, Register())
    if any(copy.is_from_elsewhere(digit, context.snapshot.cluster_id) for digit in copy.buckets):
        return frozenset(state.buckets)
    return frozenset()


def find_unlabelled_buckets(context: RunContext, state: StackState) -> frozenset[str]:
    """Return the digits of the ConfigMaps in the state that exist, but have lost pic's labels.

    Raises:
        ClusterError: The namespace could not be read.
    """
    stored = context.memory.stored
    missing = state.buckets.keys() - {*stored.parts, *stored.unreadable}
    if not missing or context.plan.register is None:
        return frozenset()
    unfiltered = listing.Listing(listing.REGISTER, choose_register_namespace(context.settings))
    live = {*map(_get_name, listing.list_objects(context.transport, unfiltered))}
    declared = dict(zip(state.buckets, map(_get_name, state.config_maps), strict=True))
    moving = find_moving_buckets(context, state)
    return frozenset(digit for digit in missing - moving.keys() if declared[digit] in live)


def _get_name(config_map: Raw) -> object:
    return as_map(config_map.get("metadata"), "metadata").get("name")


def recover_entries(context: RunContext, state: StackState) -> tuple[RunContext, Register]:
    """Return a context that knows which old writes are confirmed, and the recovered entries.

    Raises:
        RefusedError: The run would delete the former register, and write no new one.
        ClusterError: The former namespace could not be read.
    """
    label = context.config.label
    newest = context.memory.stored
    former = [*_read_former_config_maps(context, state)]
    entries = Register()
    for config_maps in (state.config_maps, _unpack_copy(state.outputs), former):
        copy = register.read(config_maps).get(label)
        # A stack with the same name may have its register in the former namespace by now.
        if copy and all(
            bucket.stack_id in ("", context.settings.stack_id) for bucket in copy.buckets.values()
        ):
            entries = _with_newer_buckets(entries, copy, newest)
    before = context.snapshot.writes.get(label, NO_WRITES)
    noted = failures.read_writes(former).get(label, NO_WRITES)
    noted = noted.with_failed(failures.read(former).get(label, ()))
    # The record of writes is lost with its register, but the state knows which writes have ended.
    made = {
        host for host, resource in state.resources.items() if resource.urn not in state.unfinished
    }
    unconfirmed = {
        host: NO_ACCESS for host, entry in entries.hosts.items() if not (entry.gone or host in made)
    }
    writes = replace(
        before,
        unconfirmed={**unconfirmed, **noted.unconfirmed, **before.unconfirmed},
        is_all=before.is_all or noted.is_all,
    )
    if writes == before:
        return context, entries
    every = {**context.snapshot.writes, label: replace(writes, is_stored=False)}
    return replace(context, snapshot=replace(context.snapshot, writes=every)), entries


def _read_former_config_maps(context: RunContext, state: StackState) -> Iterator[Raw]:
    settings = context.settings
    namespaces = sorted(
        {*find_moving_buckets(context, state).values()} - {choose_register_namespace(settings)}
    )
    if namespaces and context.memory.stored.status is RegisterStatus.FORBIDDEN:
        raise RefusedError(
            f"The register is in namespace {namespaces[0]}, and cannot move to"
            f" {choose_register_namespace(settings)}, since pic may not list ConfigMaps there."
            " Nothing was changed. Grant that permission (docs/permissions.md),"
            f" or restore {wording.name_setting('registerNamespace')}."
        )
    for namespace in namespaces:
        there = replace(settings, register_namespace=namespace)
        yield from listing.read_register(context.transport, there).get(CONFIG_MAP, ())


def _with_newer_buckets(entries: Register, copy: Register, stored: Register) -> Register:
    """Add the buckets of a copy that are newer than any other one."""
    known = {**stored.buckets, **entries.buckets}
    newer = {
        digit: bucket
        for digit, bucket in copy.buckets.items()
        if digit not in known or known[digit].serial < bucket.serial
    }
    return Register(
        hosts={
            **entries.hosts,
            **{
                key: entry
                for key, entry in copy.hosts.items()
                if choose_bucket(entry.host) in newer
            },
        },
        records={
            **entries.records,
            **{
                key: entry
                for key, entry in copy.records.items()
                if choose_bucket(entry.host) in newer
            },
        },
        buckets={**entries.buckets, **newer},
    )
