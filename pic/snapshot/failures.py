"""Reads and writes the ConfigMap in which a stack notes the changes that failed. No I/O.

It has the labels of the register, so that the same listing finds it, but it is no part of it: the
engine writes the register before it knows what fails.
"""

import contextlib
import json
from collections.abc import Iterable, Mapping

from pic.core.json_values import MalformedError, Raw, mapping, text
from pic.model import names

BUCKET = "failed"
_KEY = "failures"
# Ends the name of a host whose change has begun, and of which no run has seen the end.
UNCONFIRMED = "/unconfirmed"
# A ConfigMap holds 1 MiB.
MOST, LONGEST = 500, 500


def read(config_maps: Iterable[Raw]) -> dict[str, dict[str, str]]:
    """Return why changes failed, by the label of the stack and by host or record."""
    found: dict[str, dict[str, str]] = {}
    for body in config_maps:
        labels = mapping(mapping(body.get("metadata"), "metadata").get("labels"), "labels")
        if labels.get(names.BUCKET_LABEL) != BUCKET:
            continue
        noted = found.setdefault(text(labels.get(names.STACK_LABEL)), {})
        # After an edit by hand, the next deployment writes it again.
        with contextlib.suppress(MalformedError, ValueError):
            content = json.loads(text(mapping(body.get("data"), "data").get(_KEY)))
            noted.update((name, text(why)) for name, why in mapping(content, _KEY).items())
    return found


def config_map(name: str, stack: str, failures: Mapping[str, str]) -> Raw:
    """Return the ConfigMap for the failures of the stack with this label."""
    noted = {host: failures[host][:LONGEST] for host in sorted(failures)[:MOST]}
    labels = {names.STACK_LABEL: stack, names.BUCKET_LABEL: BUCKET}
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "labels": labels},
        "data": {_KEY: json.dumps(noted, indent=0, ensure_ascii=False)},
    }
