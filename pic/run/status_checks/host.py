"""Collects the register's entry, the plan and the notices of each live host, for the checks."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from pic.core.remedies import Deploy
from pic.model import serialise
from pic.model.notices import NO_STOP, Notice, Reason, Stop
from pic.model.plan import LiveResource, Resource
from pic.model.register import HostEntry
from pic.planning.desired import RequestedAccess
from pic.planning.ownership.inventory import Inventory
from pic.run.run_context import RunContext


@dataclass(frozen=True, slots=True)
class HostUnderCheck:
    """A live host of the stack, with its entry in the register and its part of the plan.

    Attributes:
        entry: What pic has deployed; an empty entry if the register lacks the host.
        planned: The planned resource; None if the next run removes or moves the host.
        requested: The protection that the host's sources ask for.
        owners: The namespaces that own the host. Behind a Gateway, these are the routes'.
        notices: The notices about the host at objects in those namespaces.
        differing: The path of each field that the next run changes, such as `spec.tunnelRef`.
        stop: Why planning keeps the host as it is.
        is_kept_down: Whether the plan blocks or removes the host, although its sources want it up.
    """

    live: LiveResource
    entry: HostEntry
    planned: Resource | None
    requested: RequestedAccess
    owners: tuple[str, ...]
    notices: Sequence[Notice]
    differing: Sequence[str]
    stop: Stop = NO_STOP
    is_kept_down: bool = False

    @property
    def was_deployed(self) -> bool:
        """Whether pic has deployed the planned spec already.

        If the live host still differs from the plan, someone else has edited it.
        """
        return self.planned is not None and self.entry.spec_hash == serialise.hash_spec(
            self.planned.spec
        )

    @property
    def repair(self) -> Deploy:
        """The advice that repairs the host: run `pic up`.

        If the planned spec was deployed already, others have edited the host, and only `pic up
        --full` reads enough to find that.
        """
        return Deploy("--full" if self.was_deployed else "")

    def select_notices(self, *reasons: Reason) -> list[Notice]:
        """Return the host's notices that have one of the given reasons."""
        return [notice for notice in self.notices if notice.reason in reasons]


def list_hosts_to_check(context: RunContext, *, by_plan: bool) -> Iterator[HostUnderCheck]:
    """Yield each live host of the stack, with the entry and the plan to compare it to.

    Without `by_plan`, a host is compared only with what the register says pic has deployed.
    """
    memory = context.memory
    plan = context.plan
    desired = context.log.desired
    resources = {resource.key: resource for resource in plan.resources}
    changed_fields = {update.live.key: update.fields for update in context.changes.updated}
    kept_down = context.kept_down
    notices = defaultdict(list)
    for notice in plan.notices:
        for name in set(notice.named_hosts):
            notices[name].append(notice)
    for live in Inventory(context.snapshot.live, memory).ours:
        entry = memory.find_entry(live.host) or HostEntry(live.host, *live.key)
        planned = resources.get(live.key)
        # `tenants` are the namespaces that own a host behind a Gateway.
        planned_owners = planned.tenants if planned else ()
        owners = entry.tenants or planned_owners or (live.namespace,)
        # `entry.declared` is the policy that pic has set.
        deployed = RequestedAccess(entry.declared)
        if not by_plan:
            yield HostUnderCheck(live, entry, None, deployed, owners, (), ())
            continue
        requested = desired.requested_access.get(live.key, deployed)
        # Another namespace must not be able to put a host in error by asking for it.
        own_notices = [
            notice
            for notice in notices[live.host]
            if notice.about.namespace in (*owners, live.namespace)
        ]
        # A field that is absent on one side and false or empty on the other does not differ.
        differing = [
            change.path for change in changed_fields.get(live.key, ()) if change.old or change.new
        ]
        why_kept = desired.obstacles.get(live.host, NO_STOP)
        yield HostUnderCheck(
            live,
            entry,
            planned,
            requested,
            owners,
            own_notices,
            differing,
            why_kept,
            live.host in kept_down,
        )
