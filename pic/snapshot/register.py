"""Reads the register from its ConfigMaps, and writes the data of a ConfigMap. No I/O.

Each of the sixteen buckets is a ConfigMap; `pic.model.bucket_data` describes its data.
"""

import json
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw, integer, mapping, text
from pic.model import access, bucket_data, names
from pic.model.bucket_data import HEAD, usual_name
from pic.model.plan import Family
from pic.model.published import Known
from pic.model.register import (
    BUCKETS,
    ORGANISATION,
    Bucket,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    bucket_of,
)
from pic.snapshot import organisation

KNOWN = "_organisation"
_FAMILIES = tuple(map(str, Family))


def read(config_maps: Iterable[Raw]) -> dict[str, Register]:
    """Return the register of each stack, by the value of the stack label.

    Args:
        config_maps: The ConfigMaps with a stack label in the namespace of the registers.
    """
    registers: dict[str, Register] = {}
    for body in config_maps:
        labels = mapping(mapping(body.get("metadata"), "metadata").get("labels"), "labels")
        stack, digit = text(labels.get(names.STACK_LABEL)), text(labels.get(names.BUCKET_LABEL))
        register = registers.get(stack, Register(RegisterStatus.READ))
        if stack and digit in tuple(BUCKETS):
            registers[stack] = _with_bucket(register, digit, body)
        if stack and digit == ORGANISATION:
            registers[stack] = _with_known(register, body)
    return registers


def organisations(config_maps: Iterable[Raw]) -> tuple[Known, ...]:
    """Return what the registers of all stacks say of organisations; arguments as in `read`."""
    bodies = (body for body in config_maps if _is_of_organisation(body))
    return tuple(filter(None, (register.known for register in read(bodies).values())))


def _is_of_organisation(body: Raw) -> bool:
    labels = mapping(mapping(body.get("metadata"), "metadata").get("labels"), "labels")
    return labels.get(names.BUCKET_LABEL) == ORGANISATION


def _with_known(register: Register, body: Raw) -> Register:
    try:
        data = mapping(body.get("data"), "data")
        return replace(register, known=organisation.read_known(_decoded(data.get(KNOWN))))
    except (MalformedError, ValueError):
        # As in _with_bucket: the next run asks Pangolin for everything, and writes it again.
        return replace(register, unreadable=(*register.unreadable, ORGANISATION))


def _with_bucket(register: Register, digit: str, body: Raw) -> Register:
    try:
        data = mapping(body.get("data"), "data")
        head = _decoded(data.get(HEAD))
        bucket, packed = _bucket(head), bucket_data.unpacked(head)
        # A host is in its own bucket, or someone else has written it.
        keys = {bucket_data.host_of(key): key for key in data}
        values = {host: _decoded(data[keys[host]]) for host in keys if _belongs(host, digit)}
        hosts = {host: it for host in values for it in _host(host, values[host], packed.get(host))}
        records = {entry.record: entry for host in values for entry in _records(host, values[host])}
    except (MalformedError, ValueError):
        # Someone has edited it. The next run writes it again from what is live.
        return replace(register, unreadable=(*register.unreadable, digit))
    return replace(
        register,
        hosts={**register.hosts, **hosts},
        records={**register.records, **records},
        buckets={**register.buckets, digit: bucket},
    )


def _belongs(key: str, digit: str) -> bool:
    return key != HEAD and bucket_of(key) == digit


def _decoded(value: object) -> Raw:
    return mapping(json.loads(text(value) or "{}"), "value")


def _bucket(head: Raw) -> Bucket:
    serial, pihole = integer(head.get("serial")) or 0, text(head.get("pihole"))
    return Bucket(text(head.get("stack")), text(head.get("cluster")), serial, pihole)


def _host(host: str, value: Raw, packed: object) -> Iterator[HostEntry]:
    if "namespace" not in value:
        return
    namespace, source = text(value["namespace"]), text(value.get("source"))
    yield HostEntry(
        host,
        namespace,
        text(value.get("name")) or usual_name(namespace, source, host),
        source,
        text(value.get("tunnel")),
        sso=value.get("login") is True,
        block_access=value.get("block") is True,
        since=text(value.get("since")),
        serial=integer(value.get("serial")) or 0,
        gone=text(value.get("gone")),
        gone_by=_gone_by(value),
        form=text(value.get("form")),
        access=access.from_json(
            {**mapping(value.get("access"), "access"), **mapping(packed, "access")}
        ),
        tenants=tuple(text(value.get("tenants")).split()),
        moved_from=text(value.get("movedFrom")),
    )


def _records(host: str, value: Raw) -> Iterator[RecordEntry]:
    for family in _FAMILIES:
        if family in value:
            entry = mapping(value[family], family)
            yield RecordEntry(
                f"{host}/{family}",
                text(entry.get("ip")),
                text(entry.get("namespace")),
                text(entry.get("source")),
                since=text(entry.get("since")),
                serial=integer(entry.get("serial")) or 0,
                gone=text(entry.get("gone")),
                gone_by=_gone_by(entry),
            )


def _gone_by(value: Raw) -> GoneBy | None:
    return GoneBy(text(value.get("goneBy"))) if value.get("gone") else None


def data(register: Register) -> dict[str, dict[str, str]]:
    """Return the data of each ConfigMap that is not empty, by its digit."""
    known = register.known
    content = {KNOWN: bucket_data.encoded(organisation.known(known))} if known else {}
    return ({ORGANISATION: content} if content else {}) | {
        digit: bucket_data.data(register.buckets.get(digit, Bucket()), entries)
        for digit, entries in sorted(register.by_bucket().items())
    }
