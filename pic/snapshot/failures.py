"""Reads and writes the ConfigMap with a stack's record of writes, and why changes failed. No I/O.

It has the labels of the register, so that the same listing finds it, but it is no part of it: the
engine writes the register before it knows what fails.
"""

import contextlib
import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import islice

from pic.core.json_values import MalformedError, Raw, as_int, as_map, as_str_map
from pic.model import names
from pic.model.access_control import access
from pic.model.access_control.access import NO_ACCESS
from pic.model.bucket_data import encode_value
from pic.model.resource_id import ResourceId
from pic.model.writes import NO_WRITES, Writes, parse_removals
from pic.snapshot.register import decode_value, get_data, list_buckets

BUCKET = "failed"
_KEY = "failures"
_WRITES = "writes"
# A ConfigMap holds 1 MiB. The reasons get up to 400 KB, the hosts 150, and the credentials 480.
MOST = 500
LONGEST = 500
MOST_HOST_BYTES = 150_000
MOST_WITH_CREDENTIALS = 10_000
MOST_SPARED = 200


def read(config_maps: Iterable[Raw]) -> dict[str, dict[str, str]]:
    """Return why changes failed, by the label of the stack and by host or record."""
    found: dict[str, dict[str, str]] = {}
    for stack, body in _select_failure_buckets(config_maps):
        noted = found.setdefault(stack, {})
        # After an edit by hand, the next deployment writes it again.
        with contextlib.suppress(MalformedError, ValueError):
            noted.update(as_str_map(decode_value(get_data(body).get(_KEY)), _KEY))
    return found


def read_writes(config_maps: Iterable[Raw]) -> dict[str, Writes]:
    """Return the record of writes of each stack that has one, by its label."""
    found = {}
    for stack, body in _select_failure_buckets(config_maps):
        try:
            found[stack] = _parse_writes(decode_value(get_data(body).get(_WRITES)))
        except MalformedError, ValueError:
            # It may have named any host.
            found[stack] = Writes(is_all=True)
    return found


def _select_failure_buckets(config_maps: Iterable[Raw]) -> Iterator[tuple[str, Raw]]:
    return ((stack, body) for stack, bucket, body in list_buckets(config_maps) if bucket == BUCKET)


def _parse_writes(content: Raw) -> Writes:
    hosts = as_map(content.get("unconfirmed"), "unconfirmed")
    credential_ids: dict[ResourceId, dict[str, int]] = {}
    for credential, ids in as_map(content.get("lockIds"), "lockIds").items():
        for resource, number in as_map(ids, credential).items():
            credential_ids.setdefault(ResourceId(resource), {})[credential] = as_int(number) or 0
    ended = {host: parse_removals(as_map(parts, host)) for host, parts in hosts.items()}
    spared = {
        host: frozenset(lists.split())
        for host, lists in as_str_map(content.get("spared"), "spared").items()
        if host in ended
    }
    return Writes(ended, content.get("all") is True, credential_ids, spared)


def truncate_writes(writes: Writes) -> Writes:
    """Return as much of a record as the ConfigMap holds. Hosts that end something come first."""
    hosts = dict(writes.unconfirmed)
    is_all = writes.is_all
    if _compute_size(hosts) > MOST_HOST_BYTES:
        hosts = {host: ended for host, ended in hosts.items() if ended != NO_ACCESS}
        is_all = True
    if _compute_size(hosts) > MOST_HOST_BYTES:
        hosts = {}
    credential_ids = dict(islice(sorted(writes.credential_ids.items()), MOST_WITH_CREDENTIALS))
    # With as many hosts as that, there is no room for their lists.
    spared = writes.spared if not is_all and len(writes.spared) <= MOST_SPARED else {}
    return replace(
        writes, unconfirmed=hosts, is_all=is_all, credential_ids=credential_ids, spared=spared
    )


def _compute_size(hosts: Mapping[str, access.Access]) -> int:
    return len(encode_value(_serialise_hosts(hosts)))


def _serialise_hosts(hosts: Mapping[str, access.Access]) -> Raw:
    return {host: access.as_json(hosts[host]) for host in sorted(hosts)}


def build_config_map(
    name: str, stack: str, failures: Mapping[str, str], writes: Writes = NO_WRITES
) -> Raw:
    """Return the ConfigMap for the failures and the writes of the stack with this label."""
    noted = {host: failures[host][:LONGEST] for host in sorted(failures)[:MOST]}
    writes = truncate_writes(writes)
    credential_ids = dict[str, dict[str, int]]()
    for resource, ids in writes.credential_ids.items():
        for credential, number in ids.items():
            credential_ids.setdefault(credential, {})[str(resource)] = number
    record = {
        "unconfirmed": _serialise_hosts(writes.unconfirmed),
        "all": writes.is_all,
        "lockIds": credential_ids,
        "spared": {host: " ".join(sorted(lists)) for host, lists in sorted(writes.spared.items())},
    }
    labels = {names.STACK_LABEL: stack, names.BUCKET_LABEL: BUCKET}
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "labels": labels},
        "data": {
            _KEY: json.dumps(noted, indent=0, ensure_ascii=False),
            _WRITES: encode_value({key: value for key, value in record.items() if value}),
        },
    }
