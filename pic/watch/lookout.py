"""Says from the changed objects alone, without a plan, whether a run will be due. No I/O.

A wrong answer costs time, or a run that finds nothing to do: each run reads and judges for itself.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import cast

from pic.core.json_values import MalformedError
from pic.model.ingress import Ingress
from pic.model.names import DNS_MANAGED_HOSTS
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import selection
from pic.settings.kinds import INGRESS, INGRESS_CLASS, SERVICE
from pic.settings.parse import Settings
from pic.snapshot import parse
from pic.watch.inputs.store import ObjectStore, UnpackedObjects
from pic.watch.schedule import Outlook

# Each change of a burst is a reason to look again, so the cost of one look needs a bound.
MOST_INGRESSES = 32

Packed = Mapping[str, Sequence[bytes]]
"""Packed objects by kind."""


@dataclass
class Lookout:
    """Compares the store with what it held at the last evaluation."""

    store: ObjectStore
    settings: Settings
    _marked: Packed = field(default_factory=dict, init=False)

    def mark(self) -> None:
        """Remember the objects as they are now."""
        self._marked = self._packed()

    def look(self) -> Outlook:
        """Say what the changes since the mark show."""
        return outlook(self._marked, self._packed(), self.settings)

    def _packed(self) -> Packed:
        kinds = cast("Mapping[str, UnpackedObjects]", self.store.objects()[1])
        return {kind: objects.packed for kind, objects in kinds.items()}


def outlook(before: Packed, after: Packed, settings: Settings) -> Outlook:
    """Say what the difference between two states of the cluster shows."""
    old, new = _only(before, after, INGRESS), _only(after, before, INGRESS)
    if not before or not 0 < len(old) + len(new) <= MOST_INGRESSES:
        return Outlook.UNKNOWN
    try:
        classes = tuple(map(parse.ingress_class, UnpackedObjects(after.get(INGRESS_CLASS, ()))))
    except MalformedError:
        return Outlook.UNKNOWN
    were, are = (
        [it.ingress for it in selection.select(_parsed(packed), classes, settings, NoticeLog())[0]]
        for packed in (old, new)
    )
    if _requests(were) == _requests(are):
        return Outlook.UNKNOWN
    # Any other change may remove or move a host. Only a plan shows that, and then the run waits.
    hosts = [host for ingress in are for host in ingress.hosts]
    is_sure = hosts and _only_adds(before, after) and not _mentions(before, hosts)
    return Outlook.SURE if is_sure else Outlook.LIKELY


def _only(these: Packed, others: Packed, kind: str) -> list[bytes]:
    return list(set(these.get(kind, ())).difference(others.get(kind, ())))


def _parsed(packed: Sequence[bytes]) -> Iterator[Ingress]:
    for body in UnpackedObjects(packed):
        with suppress(MalformedError):
            yield parse.ingress(body)


def _requests(ingresses: Iterable[Ingress]) -> dict[object, object]:
    """Return what Ingresses ask for, without their status and what pic writes to them."""
    return {
        it.key: (
            it.class_name,
            it.rules,
            it.default_backend,
            {**it.annotations, DNS_MANAGED_HOSTS: ""},
        )
        for it in ingresses
    }


def _only_adds(before: Packed, after: Packed) -> bool:
    """Say whether every object is as it was, and only Ingresses and Services are new."""
    others = after.keys() - {INGRESS, SERVICE}
    return not (
        any(_only(before, after, kind) for kind in before)
        or any(_only(after, before, kind) for kind in others)
    )


def _mentions(objects: Packed, hosts: Iterable[str]) -> bool:
    words = {host.encode() for host in hosts}
    return any(word in it for word in words for packed in objects.values() for it in packed)
