"""Defines the record of writes, which names the hosts whose last write is unconfirmed. No I/O.

pic writes the register before it writes the hosts. Until Pulumi has written a host, its entry only
shows pic's intention. If that write was to remove a password and failed, the entry no longer names
the password. So this record keeps the parts of the access that the write was to remove, each with
an empty value.
"""

import contextlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from pic.core.json_values import MalformedError, as_map
from pic.model import formats
from pic.model.access_control import access
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.resource_id import ResourceId

# Release 0.2.0 had no record of writes. It listed a host whose update had begun among the failed
# changes, with this suffix after its name.
BEGUN = "/unconfirmed"
# Begins the `spec_hash` of an entry whose unconfirmed write is missing from the record of writes.
# No real hash begins like this, so the entry matches no plan.
_UNCONFIRMED_PREFIX = formats.SPEC_HASH_UNCONFIRMED


@dataclass(frozen=True, slots=True)
class Writes:
    """The unconfirmed writes of one stack, and the ids that Pangolin gave to its credentials.

    Attributes:
        unconfirmed: The hosts whose last write no run has seen complete. Each has an empty value
            for the parts of its access that this write removes.
        is_all: Whether those hosts were too many to name, so that every host counts as unconfirmed.
        credential_ids: The id of each credential as pic wrote it, by the id of its resource.
        spared: For some unconfirmed hosts, the lists that the write leaves as they were. Whoever
            is missing from such a list has been taken off in the dashboard.
        is_stored: Whether the cluster has all of this; if not, some of it is from the state.
    """

    unconfirmed: Mapping[str, Access] = frozendict()
    is_all: bool = False
    credential_ids: Mapping[ResourceId, Mapping[str, int]] = frozendict()
    spared: Mapping[str, frozenset[str]] = frozendict()
    is_stored: bool = True

    @property
    def has_unconfirmed(self) -> bool:
        """Whether any write is unconfirmed. Even a run that deploys nothing may confirm it."""
        return self.is_all or bool(self.unconfirmed)

    def with_failed(self, names: Iterable[str]) -> Writes:
        """Return a copy in which the hosts of failed changes count as unconfirmed too.

        `names` are the names of the failed changes. One with a slash, such as the DNS record
        `wiki.example.com/A`, is not a host and is skipped.
        """
        hosts = (name.removesuffix(BEGUN) for name in names)
        failed = {host: NO_ACCESS for host in hosts if "/" not in host}
        return replace(self, unconfirmed={**failed, **self.unconfirmed}) if failed else self


NO_WRITES = Writes()


def make_unconfirmed_hash(ended: Access) -> str:
    """Return a `spec_hash` by which a host's entry itself says that its write is unconfirmed.

    pic uses it if it cannot store the record of writes. `ended` has the parts of the access that
    the write is to remove. They follow the prefix as JSON, which `parse_access_to_clear` reads.
    """
    parts = access.as_json(ended)
    if not parts:
        return _UNCONFIRMED_PREFIX
    return _UNCONFIRMED_PREFIX + json.dumps(parts, separators=(",", ":"))


def parse_access_to_clear(form: str) -> Access | None:
    """Return the access that an unconfirmed write was to remove, from an entry's `spec_hash`.

    `form` is that `spec_hash`. The result is None unless `make_unconfirmed_hash` made it. If its
    JSON is missing or damaged, the write is unconfirmed but removes nothing.
    """
    if not form.startswith(_UNCONFIRMED_PREFIX):
        return None
    with contextlib.suppress(MalformedError, ValueError):
        parts = json.loads(form.removeprefix(_UNCONFIRMED_PREFIX))
        return parse_removals(as_map(parts, "form"))
    return NO_ACCESS


def parse_removals(parts: Mapping[str, object]) -> Access:
    """Parse an access from JSON, and keep only its empty parts, which stand for removals.

    So even an edited record of writes can never grant access.

    Raises:
        MalformedError: A part that must be a list has another type.
    """
    return access.from_json({name: value for name, value in parts.items() if not value})
