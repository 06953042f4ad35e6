"""Notices when another stack gives up a host that this stack asks for.

No follower sees that: roles grant only `list` on the registers, and Pangolin sends no events. So
the watcher asks for the buckets of those hosts, but only while there are any.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from pic.cluster import listing
from pic.cluster.listing import Listing, Transport
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_map, as_str
from pic.model import names
from pic.model.notices import Reason
from pic.model.register import choose_bucket
from pic.model.resources import Family
from pic.planning.ownership.owner_kinds import OwnerKind
from pic.run.context import RunContext
from pic.run.stack_config import StackConfig
from pic.settings.kinds import choose_register_namespace

_CONFLICTS = (Reason.HOST_CONFLICT, Reason.RECORD_CONFLICT, Reason.RECORD_EXISTS)
# A lasting conflict must not make each check read whole registers.
BUCKETS_A_CHECK = 4
# A stack writes its register before it deletes a host. So after a change, a plan is due at each of
# these checks as well.
FOLLOW_UPS = frozenset({1, 2, 3, 4, 6, 8, 12, 16, 32, 64})


def find_contested_hosts(context: RunContext) -> frozenset[str]:
    """Return the hosts that a plan would expose, or give a record, if another stack let it."""
    conflicts = (notice for notice in context.plan.notices if notice.reason in _CONFLICTS)
    asked = {host for notice in conflicts for host in notice.named_hosts}
    if not asked:
        return frozenset()
    memory = context.memory
    lives = (live for live in context.snapshot.live if live.host in asked)
    found = {live.host for live in lives if memory.classify_owner(live) is OwnerKind.OTHER_STACK}
    if others := memory.other_stacks:
        found |= {host for host in asked if others.list_host_entries(host)}
        found |= {
            host
            for host in asked
            for family in Family
            if others.list_record_entries(f"{host}/{family}")
        }
    return frozenset(found)


@dataclass
class StackConflicts:
    """The hosts of other stacks that the last plan waits for.

    Attributes:
        hosts: Those hosts.
    """

    config: StackConfig
    transport: Transport

    def __post_init__(self) -> None:
        self.hosts: frozenset[str] = frozenset()
        # What the other stacks had in the bucket of each host.
        # The one asked for longest ago is first.
        self._buckets: dict[str, dict[str, object]] = {}
        self._checks = 0

    def set_awaited_hosts(self, hosts: frozenset[str], config_maps: Collection[Raw]) -> None:
        """Take the hosts of a new plan, and the registers that it was made from."""
        digits = {choose_bucket(host) for host in hosts}
        ordered = [digit for digit in (*self._buckets, *sorted(digits)) if digit in digits]
        buckets = {digit: self._select_foreign_buckets(config_maps, digit) for digit in ordered}
        if (hosts, buckets) != (self.hosts, self._buckets):
            self._checks = 0
        self.hosts = hosts
        self._buckets = buckets

    def poll_buckets(self) -> bool:
        """Say whether a host may have become free, by one request."""
        self._checks += 1
        digits = list(self._buckets)[:BUCKETS_A_CHECK]
        before = {digit: self._buckets.pop(digit) for digit in digits}
        found = self._read_buckets(digits) or before
        self._buckets.update(found)
        if found != before:
            self._checks = 0
        return found != before or self._checks in FOLLOW_UPS

    def _read_buckets(self, digits: Collection[str]) -> dict[str, dict[str, object]]:
        """Return some buckets; none if they cannot be read, which the next plan reports."""
        namespace = choose_register_namespace(self.config.settings)
        selector = f"{names.BUCKET_LABEL} in ({','.join(digits)})"
        collection = Listing(listing.REGISTER, namespace, selector)
        try:
            bodies = listing.list_objects(self.transport, collection) if namespace else []
        except ClusterError:
            return {}
        return {digit: self._select_foreign_buckets(bodies, digit) for digit in digits}

    def _select_foreign_buckets(self, config_maps: Iterable[Raw], digit: str) -> dict[str, object]:
        found: dict[str, object] = {}
        for body in config_maps:
            labels = as_map(as_map(body.get("metadata"), "metadata").get("labels"), "labels")
            stack = as_str(labels.get(names.STACK_LABEL))
            if labels.get(names.BUCKET_LABEL) == digit and stack != self.config.label:
                found[stack] = body.get("data")
        return found
