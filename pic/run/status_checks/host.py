"""Collects the register's entry, the plan and the notices of each live host, for the checks."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from pic.core.remedies import Deploy
from pic.model import field_paths, serialise
from pic.model.decisions import (
    Closed,
)
from pic.model.notices import NO_STOP, Notice, Reason, Stop
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Effect, Trouble
from pic.planning.ownership import hand_made
from pic.run.context import RunContext
from pic.run.status_checks.in_force import ExpectedAccess
from pic.run.status_checks.written import WrittenAccessReader, read_deployed_access

_USERS = field_paths.make_access_path("users")


@dataclass(frozen=True, slots=True, kw_only=True)
class HostUnderCheck:
    """A live host of the stack, with its entry in the register and its part of the plan.

    Attributes:
        entry: What pic has deployed; an empty entry if the register lacks the host.
        planned: The planned resource; None if the next run removes or moves the host.
        expectations: The access that its annotations ask for, its deployed access, or both.
        owners: The namespaces that own the host. Behind a Gateway, these are the routes'.
        notices: The notices about the host at objects in those namespaces.
        differing: The path of each field that the next run changes, such as `spec.tunnelRef`.
        stop: Why planning keeps the host as it is.
        outage: Why the plan takes or keeps the host down, although its sources want it up.
        is_abandoned: Whether no source asks for the host, and pic expects none to arrive.
        is_closing: Whether the plan is the first to block the host in place of deleting it.
        is_unwanted_port: Whether it is a port that the plan lacks, because its Service asks for
            protection or is switched off.
        hand_made_settings: What its deletion would lose, if a finding may advise that.
    """

    live: LiveResource
    entry: HostEntry
    planned: Resource | None
    expectations: Sequence[ExpectedAccess]
    owners: tuple[str, ...]
    notices: Sequence[Notice]
    differing: Sequence[str]
    stop: Stop = NO_STOP
    outage: Trouble | None = None
    is_abandoned: bool = False
    is_closing: bool = False
    is_unwanted_port: bool = False
    hand_made_settings: Sequence[str] = ()

    @property
    def requested(self) -> ExpectedAccess:
        """The access that its annotations ask for; the deployed one if no source is left."""
        return self.expectations[0]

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


def list_hosts_to_check(
    context: RunContext,
    reader: WrittenAccessReader,
    *,
    by_plan: bool,
    hosts: Collection[str] | None = None,
) -> Iterator[HostUnderCheck]:
    """Yield each live host of the stack, or some `hosts`, with the entry and the plan for it.

    Without `by_plan`, a host is compared only with what the register says pic has deployed.
    """
    memory = reader.memory
    plan = context.plan
    desired = context.log.desired
    resources = {resource.key: resource for resource in plan.resources}
    changed_fields = {update.live.key: update.fields for update in context.changes.updated}
    outages = {
        it.host: it for it in plan.troubles if it.effect in (Effect.BLOCKED, Effect.HELD_DOWN)
    }
    asked_for = {*desired.claimants, *(refusal.host for refusal in desired.refused_hosts)}
    closed = {host for host, decided in plan.decisions.items() if isinstance(decided.fate, Closed)}
    notices = defaultdict(list)
    for notice in plan.notices:
        for name in set(notice.named_hosts):
            notices[name].append(notice)
    for live in reader.inventory.ours:
        if hosts is not None and live.host not in hosts:
            continue
        entry = memory.find_entry(live.host) or HostEntry(live.host, *live.key)
        planned = resources.get(live.key)
        # `tenants` are the namespaces that own a host behind a Gateway.
        planned_owners = planned.tenants if planned else ()
        owners = entry.tenants or planned_owners or (live.namespace,)
        hand_made_settings = (
            hand_made.describe_settings(live, memory) if entry.has_old_leavers else ()
        )
        if not by_plan:
            deployed = read_deployed_access(live, entry, memory)
            yield HostUnderCheck(
                live=live,
                entry=entry,
                planned=None,
                expectations=[deployed],
                owners=owners,
                notices=(),
                differing=(),
                hand_made_settings=hand_made_settings,
            )
            continue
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
        if planned and _has_planned_users(live, planned):
            differing = [path for path in differing if not path.startswith(_USERS)]
        is_closed_by_service = (live.namespace, live.host) in desired.closed_ports
        yield HostUnderCheck(
            live=live,
            entry=entry,
            planned=planned,
            expectations=reader.list_expectations(live, entry, planned),
            owners=owners,
            notices=own_notices,
            differing=differing,
            stop=desired.obstacles.get(live.host, NO_STOP),
            outage=outages.get(live.host),
            is_abandoned=live.host not in asked_for and not memory.is_awaited(live.host),
            is_closing=live.host in closed and not entry.closed,
            is_unwanted_port=live.is_observed and is_closed_by_service and planned is None,
            hand_made_settings=hand_made_settings,
        )


def _has_planned_users(live: LiveResource, planned: Resource) -> bool:
    """Say whether a host has the planned users, apart from those who have left."""
    users = live.spec.access.users
    return users is not None and live.drop_departed_users(users) == planned.spec.access.users
