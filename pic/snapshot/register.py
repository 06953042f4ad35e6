"""Reads the register from its ConfigMaps, and writes the data of a ConfigMap. No I/O.

Each of the sixteen buckets is a ConfigMap; `pic.model.bucket_data` describes its data.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import Any, TypeVar

from pic.core.json_values import MalformedError, Raw, integer, mapping, text
from pic.model import access, bucket_data, names, unmanaged
from pic.model.bucket_data import HEAD, usual_name
from pic.model.plan import Family
from pic.model.published import Known
from pic.model.register import (
    BUCKETS,
    ORGANISATION,
    AccessAnnotations,
    Bucket,
    GoneBy,
    HostEntry,
    LastMove,
    PassedFilter,
    ProxyEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    bucket_of,
)
from pic.snapshot.strict import list_field, map_field

T = TypeVar("T")
KNOWN = "_organisation"
# The keys of what the register says of an organisation, each with its attribute of `Known`.
_OF_KNOWN = {
    "url": "url",
    "org": "org",
    "stack": "stack_id",
    "word": "resource_segment",
    "read": "read",
}
_FAMILIES = tuple(map(str, Family))


def read(config_maps: Iterable[Raw], lazy: Collection[str] = ()) -> dict[str, Register]:
    """Return the register of each stack, by the value of the stack label.

    Args:
        config_maps: The ConfigMaps with a stack label in the namespace of the registers.
        lazy: Stacks of `whole` whose entries are decoded only when they are looked up.
    """
    registers: dict[str, Register] = {}
    undecoded: dict[str, dict[str, Raw]] = {}
    for stack, digit, body in labelled(config_maps):
        if not stack:
            continue
        register = registers.get(stack, Register(RegisterStatus.READ))
        if digit == ORGANISATION:
            registers[stack] = _with_known(register, body)
        elif digit in tuple(BUCKETS) and stack in lazy:
            registers[stack] = register
            undecoded.setdefault(stack, {})[digit] = data_of(body)
        elif digit in tuple(BUCKETS):
            registers[stack] = _with_bucket(register, digit, body)
    return registers | {it: _Undecoded(undecoded[it]).added_to(registers[it]) for it in undecoded}


def whole(config_maps: Iterable[Raw], cluster_id: str) -> dict[str, str]:
    """Return the stack id of each register that has all its buckets, of one id and this cluster.

    An empty bucket is not written, so nothing tells a small register from one that has lost a part.
    """
    heads: dict[str, list[tuple[str, str]]] = {}
    for stack, digit, body in labelled(config_maps):
        if stack and digit in tuple(BUCKETS):
            bucket = Bucket()
            with suppress(MalformedError, ValueError):
                bucket = _bucket(decoded(data_of(body).get(HEAD)))
            stack_id = bucket.stack_id if bucket.cluster_id in ("", cluster_id) else ""
            heads.setdefault(stack, []).append((digit, stack_id))
    return {
        stack: found[0][1]
        for stack, found in heads.items()
        if found[0][1] and sorted(found) == [(digit, found[0][1]) for digit in BUCKETS]
    }


def exposed(config_maps: Iterable[Raw], stacks: Collection[str]) -> int:
    """Count the hosts of some stacks that have a tunnel and are not gone."""
    return sum(
        _is_exposed(value)
        for stack, digit, body in labelled(config_maps)
        if stack in stacks and digit in tuple(BUCKETS)
        for key, value in data_of(body).items()
        if key != HEAD
    )


def _is_exposed(value: object) -> bool:
    try:
        entry = decoded(value)
    except (MalformedError, ValueError):
        return False
    return bool(entry.get("tunnel")) and not entry.get("gone")


def access_parts(config_maps: Iterable[Raw]) -> tuple[frozenset[str], bool]:
    """Return the fields of `Access` that any stack's entries set, and whether one is damaged.

    This builds no entries, so it takes far less time than `read`. A damaged entry hides no other.
    The emails and rules that a large bucket has packed into its head do not count.
    """
    keys: set[str] = set()
    is_damaged = False
    for _, digit, body in labelled(config_maps):
        if digit not in tuple(BUCKETS):
            continue
        try:
            values = [value for key, value in data_of(body).items() if key != HEAD]
        except MalformedError:
            is_damaged = True
            continue
        for value in values:
            try:
                keys.update(mapping(decoded(value).get("access"), "access"))
            except (MalformedError, ValueError):
                is_damaged = True
    return frozenset(part for part, key in access.NAMES.items() if key in keys), is_damaged


def labelled(config_maps: Iterable[Raw]) -> Iterator[tuple[str, str, Raw]]:
    """Yield the stack, the bucket and the body of each ConfigMap. A missing label is empty."""
    for body in config_maps:
        labels = map_field(map_field(body, "metadata"), "labels")
        yield text(labels.get(names.STACK_LABEL)), text(labels.get(names.BUCKET_LABEL)), body


class _Entries(Mapping[str, T]):
    """Entries that are decoded one by one. To iterate or to count them decodes all."""

    def __init__(self, find: Callable[[str], T | None], keys: Callable[[], Iterable[str]]) -> None:
        self._find = find
        self._keys = keys

    def get(self, key: str, default: Any = None) -> Any:
        # Nearly every lookup misses, and an exception for each would take time.
        return self._find(key) or default

    def __contains__(self, key: object) -> bool:
        return isinstance(key, str) and self._find(key) is not None

    def __getitem__(self, key: str) -> T:
        if (entry := self._find(key)) is None:
            raise KeyError(key)
        return entry

    def __iter__(self) -> Iterator[str]:
        return filter(self._find, self._keys())

    def __len__(self) -> int:
        return sum(1 for _ in self)


class _Undecoded:
    """The buckets of another stack. A damaged entry is taken, by a namespace without a name."""

    def __init__(self, buckets: Mapping[str, Raw]) -> None:
        self._buckets = buckets
        self._heads = {digit: decoded(data.get(HEAD)) for digit, data in buckets.items()}
        self._packed: dict[str, Raw] = {}

    def added_to(self, register: Register) -> Register:
        return replace(
            register,
            hosts=_Entries(self._host, lambda: self._keys),
            records=_Entries(
                self._record, lambda: (f"{it}/{kind}" for it in self._keys for kind in _FAMILIES)
            ),
            buckets={digit: _bucket(head) for digit, head in self._heads.items()},
        )

    @cached_property
    def _keys(self) -> dict[str, str]:
        keys = (key for data in self._buckets.values() for key in data if key != HEAD)
        return {bucket_data.host_of(key) if "_" in key else key: key for key in keys}

    def _value(self, host: str) -> Raw:
        return decoded(self._buckets[bucket_of(host)].get(self._keys[host]))

    def _host(self, host: str) -> HostEntry | None:
        if host not in self._keys:
            return None
        try:
            if (digit := bucket_of(host)) not in self._packed:
                self._packed[digit] = bucket_data.unpacked(self._heads[digit])
            return next(_host(host, self._value(host), self._packed[digit].get(host)), None)
        except (MalformedError, ValueError):
            return HostEntry(host, "", "", sso=True)

    def _record(self, record: str) -> RecordEntry | None:
        host, _, family = record.rpartition("/")
        if host not in self._keys or family not in _FAMILIES:
            return None
        try:
            entries = _records(host, self._value(host))
            return next((it for it in entries if it.record == record), None)
        except (MalformedError, ValueError):
            return RecordEntry(record, "", "")


def organisations(config_maps: Iterable[Raw]) -> tuple[Known, ...]:
    """Return what the registers of all stacks say of organisations; arguments as in `read`."""
    bodies = (body for _, digit, body in labelled(config_maps) if digit == ORGANISATION)
    return tuple(filter(None, (register.known for register in read(bodies).values())))


def _with_known(register: Register, body: Raw) -> Register:
    try:
        content = decoded(data_of(body).get(KNOWN))
        known = Known(**{name: text(content.get(key)) for key, name in _OF_KNOWN.items()})
        return replace(register, known=known)
    except (MalformedError, ValueError):
        # As in _with_bucket: the next run asks Pangolin for everything, and writes it again.
        return replace(register, unreadable=(*register.unreadable, ORGANISATION))


def _with_bucket(register: Register, digit: str, body: Raw) -> Register:
    try:
        data = data_of(body)
        head = decoded(data.get(HEAD))
        bucket = _bucket(head)
        packed = bucket_data.unpacked(head)
        # A host is in its own bucket, or someone else has written it.
        keys = {bucket_data.host_of(key): key for key in data}
        values = {host: decoded(data[keys[host]]) for host in keys if _belongs(host, digit)}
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


def data_of(config_map: Raw) -> Raw:
    """Return the data of a ConfigMap, or raise a `MalformedError`."""
    return map_field(config_map, "data")


def _words(value: Raw, key: str) -> tuple[str, ...]:
    return tuple(text(value.get(key)).split())


def decoded(value: object) -> Raw:
    """Return the map in a value of such data, which is JSON, or raise a `ValueError`."""
    return mapping(json.loads(text(value) or "{}"), "value")


def _bucket(head: Raw) -> Bucket:
    serial = integer(head.get("serial")) or 0
    pihole = text(head.get("pihole"))
    return Bucket(text(head.get("stack")), text(head.get("cluster")), serial, pihole)


def _host(host: str, value: Raw, packed: object) -> Iterator[HostEntry]:
    if "namespace" not in value:
        return
    namespace = text(value["namespace"])
    source = text(value.get("source"))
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
        spec_hash=text(value.get("form")),
        access=access.from_json({**map_field(value, "access"), **mapping(packed, "access")}),
        tenants=_words(value, "tenants"),
        shared=_words(value, "shared"),
        moved_from=text(value.get("movedFrom")),
        role_ids=tuple(integer(it) or 0 for it in list_field(value, "roleIds")),
        former_members=access.from_json(map_field(value, "formerMembers")),
        unmanaged=unmanaged.from_json(map_field(value, "unmanaged")),
        withheld=value.get("withheld") is True,
        login_by_default=value.get("loginByDefault") is True,
        second_name_of=text(value.get("secondNameOf")),
        former_uid=text(value.get("formerUid")),
        gateways=_words(value, "gateways"),
        proxy=_proxy(map_field(value, "proxy")),
        last_move=_last_move(map_field(value, "lastMove")),
        held=_words(value, "held"),
        closed=text(value.get("closed")),
        requires_login=value.get("requiresLogin") is True,
        reopened=value.get("reopened") is True,
        annotations=_parse_annotations(map_field(value, "annotations")),
        former_annotations=_parse_annotations(map_field(value, "formerAnnotations")),
    )


def _parse_annotations(by_source: Raw) -> AccessAnnotations:
    return {
        source: {name: text(value) for name, value in map_field(by_source, source).items()}
        for source in by_source
    }


def _proxy(value: Raw) -> ProxyEntry | None:
    if not value:
        return None
    return ProxyEntry(
        text(value.get("address")),
        tuple(map(text, list_field(value, "logins"))),
        tuple(map(text, list_field(value, "filters"))),
        _words(value, "public"),
        _words(value, "sources"),
        _words(value, "protected"),
        tuple(map(_passed_filter, list_field(value, "passed"))),
        _words(value, "backends"),
    )


def _passed_filter(value: object) -> PassedFilter:
    body = mapping(value, "a filter")
    return PassedFilter(text(body.get("name")), text(body.get("kind")), _words(body, "marks"))


def _last_move(value: Raw) -> LastMove | None:
    if not value:
        return None
    return LastMove(text(value.get("namespace")), _words(value, "backends"))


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
                held=_words(entry, "held"),
                proxy=text(entry.get("proxy")),
            )


def _gone_by(value: Raw) -> GoneBy | None:
    if value.get("gone") or value.get("closed"):
        return GoneBy(text(value.get("goneBy")))
    return None


def data(register: Register) -> dict[str, dict[str, str]]:
    """Return the data of each ConfigMap that is not empty, by its digit."""
    found = {}
    if register.known:
        content = {key: getattr(register.known, name) for key, name in _OF_KNOWN.items()}
        found[ORGANISATION] = {KNOWN: bucket_data.encoded(content)}
    return found | {
        digit: bucket_data.data(register.buckets.get(digit, Bucket()), entries)
        for digit, entries in sorted(register.by_bucket().items())
    }
