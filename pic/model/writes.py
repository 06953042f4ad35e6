"""Defines the record of writes: which entries of the register are not yet a fact. No I/O.

pic writes the register before the hosts. Until the engine has written a host, its entry only says
what pic meant to do, and no longer names what that write was to end.
"""

import contextlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import field, replace

from pic.core.frozen import frozen
from pic.core.json_values import MalformedError, mapping
from pic.model import access
from pic.model.access import NO_ACCESS, Access
from pic.model.resource_id import ResourceId

# Earlier releases put it after the name of a host whose change had begun, among the failures.
BEGUN = "/unconfirmed"
# Begins the form of an entry whose write the record does not have. It is the form of no plan.
_UNCONFIRMED_PREFIX = "2-unnoted"


@frozen
class Writes:
    """What one stack has begun to write, and what Pangolin made of the locks that it wrote.

    Attributes:
        unconfirmed: The hosts whose last write no run has seen to its end. Each has an empty value
            for the parts of its access that this write ends.
        is_all: Whether they were too many to name, so that every host counts as one of them.
        lock_ids: The id of each lock as pic wrote it, by the id of its resource.
        is_stored: Whether the cluster has all of this; if not, some of it is from the state.
    """

    unconfirmed: Mapping[str, Access] = field(default_factory=dict)
    is_all: bool = False
    lock_ids: Mapping[ResourceId, Mapping[str, int]] = field(default_factory=dict)
    is_stored: bool = True

    def with_failed(self, names: Iterable[str]) -> "Writes":
        """Return the same, and the hosts among some changes that have failed or begun."""
        hosts = (name.removesuffix(BEGUN) for name in names)
        failed = {host: NO_ACCESS for host in hosts if "/" not in host}
        return replace(self, unconfirmed={**failed, **self.unconfirmed}) if failed else self


NO_WRITES = Writes()


def hash_marking_unconfirmed(ended: Access) -> str:
    """Return the form by which an entry itself says that it is unconfirmed, and what it ends."""
    parts = access.as_json(ended)
    if not parts:
        return _UNCONFIRMED_PREFIX
    return _UNCONFIRMED_PREFIX + json.dumps(parts, separators=(",", ":"))


def ended_by(form: str) -> Access | None:
    """Return what such a form ends; None for any other form."""
    if not form.startswith(_UNCONFIRMED_PREFIX):
        return None
    with contextlib.suppress(MalformedError, ValueError):
        parts = json.loads(form.removeprefix(_UNCONFIRMED_PREFIX))
        return only_empty(mapping(parts, "form"))
    return NO_ACCESS


def only_empty(parts: Mapping[str, object]) -> Access:
    """Return the parts of an access in JSON that are empty. So the record can never grant any.

    Raises:
        MalformedError: A list is none.
    """
    return access.from_json({name: value for name, value in parts.items() if not value})
