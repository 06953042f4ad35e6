"""Decides in which order the audit reads the hosts. No I/O."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field

from pic.model.published import PublicResource
from pic.model.resource_id import ResourceId

# So many hosts with a fault or a change may jump the queue. More would keep the others waiting.
MOST_URGENT = 5
# In place of the number of a turn. Both come before every host that was read.
_NEVER_ASKED = -1
_ASK_AGAIN = 0


@dataclass
class Rotation:
    """Puts the resources first that have waited longest.

    Attributes:
        queue: The remaining resources of the current turn.
    """

    queue: list[ResourceId] = field(default_factory=list)
    # Turns are counted, and each resource has the number of the last one that has asked for it.
    _turn: int = 0
    _asked_in: dict[ResourceId, int] = field(default_factory=dict)
    # The resources of the batches that got no response. Any one of them may be the cause.
    _suspects: set[ResourceId] = field(default_factory=set)

    def set_resources(self, resources: Collection[ResourceId]) -> None:
        """Take in which resources the stack has now."""
        self._asked_in = {
            resource: self._asked_in.get(resource, _NEVER_ASKED) for resource in resources
        }
        self._suspects.intersection_update(resources)
        self.queue = [resource for resource in self.queue if resource in resources]

    def begin_turn(
        self, rows: Iterable[PublicResource], urgent: Collection[ResourceId] = ()
    ) -> None:
        """Begin a turn through some of the resources."""
        self._turn += 1
        waiting = [row.id for row in sorted(rows, key=self._rank_row)]
        # A suspect in front could end every turn at its beginning.
        first = [
            resource
            for resource in waiting
            if resource in urgent and resource not in self._suspects
        ][:MOST_URGENT]
        self.queue = first + [resource for resource in waiting if resource not in first]

    def take_batch(self, size: int) -> list[ResourceId]:
        """Return the next batch. It counts as asked, and as suspect until `record_response`."""
        if not self._suspects.isdisjoint(self.queue[:size]):
            size = 1
        batch = self.queue[:size]
        self.queue = self.queue[size:]
        self._asked_in.update(dict.fromkeys(batch, self._turn))
        self._suspects.update(batch)
        return batch

    def record_response(self, batch: Iterable[ResourceId]) -> None:
        """Note that Pangolin has answered for a whole batch."""
        self._suspects.difference_update(batch)

    def prioritise_resource(self, resource: ResourceId) -> None:
        """Let a resource come early in the next turn."""
        self._asked_in[resource] = _ASK_AGAIN

    def _rank_row(self, row: PublicResource) -> tuple[int, bool, bool, int]:
        """Sort by the time since the last reading, and then put hosts with a login first."""
        has_login = bool(row.sso or row.whitelist or row.credentials or row.private)
        # The hash differs in each process, so a watcher that often restarts still reads all hosts.
        return self._asked_in[row.id], row.id in self._suspects, not has_login, hash(row.host)
