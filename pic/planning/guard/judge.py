"""Judges a plan: what needs an acknowledgement is held, and all the rest goes through.

A verdict is about one subject: a host or a DNS record. `holding` says what becomes of a host
meanwhile, and a record stays as it is. What its own namespace gives up goes as if no other one
claimed it: a claim that waits changes nothing. So one held subject stops no other, and a run that
holds something still does the rest.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TYPE_CHECKING

from pic.core.frozen import frozen
from pic.model import unmanaged
from pic.model.notices import NO_STOP, Held, Notice, Reason, Verdict
from pic.model.plan import LiveResource, Plan, Resource, record_id
from pic.model.policy import OPEN
from pic.model.register import GoneBy, Register, moment, timestamp
from pic.planning.desired import Desired
from pic.planning.guard import added_protection, hold_marks, refused_run, removals, widened_hosts
from pic.planning.guard.approvals import SETTING, Approvals
from pic.planning.guard.digests import Digests
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subjects import (
    REMOVALS,
    GuardedChange,
    HostSubjects,
    RecordSubject,
    RecordSubjects,
    ids_of,
)
from pic.planning.guard.verdicts import Verdicts
from pic.planning.hosts import weakening
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory, live_form
from pic.planning.ownership.memory import PlanRequest
from pic.planning.ownership.next_register import RegisterBuilder

if TYPE_CHECKING:
    from pic.planning.guard.proxies.sharing import SharedHostGuard

_WITHHELD = ". pic cannot keep the old protection, so the host is {} until you approve"


def judge(request: PlanRequest, desired: Desired, notices: NoticeLog) -> Plan:
    """Return the plan: the desired state without the changes that wait, and the next register."""
    guard = _Guard(request, desired, notices)
    decision = guard.decide()
    draft = guard.declare(decision)
    register = guard.remember(decision, draft)
    return guard.report(decision, draft, register)


@frozen
class _Decision:
    """Which changes of a plan pass, and which wait.

    Attributes:
        passing: The changes that a digest of this run approves.
        offers: The warnings about shared hosts, which have a digest and hold nothing.
    """

    of_hosts: Verdicts
    of_records: Verdicts
    passing: Sequence[GuardedChange]
    waiting: Sequence[GuardedChange]
    offers: Sequence[GuardedChange]


class _Guard:
    """The steps of `judge`, and what they share."""

    def __init__(self, request: PlanRequest, desired: Desired, notices: NoticeLog) -> None:
        self._request, self._desired, self._notices = request, desired, notices
        self._inventory = Inventory(request.snapshot.live, request.memory)
        self._asked = {resource.host: resource for resource in desired.resources}
        unmoved = _unmoved(desired, self._asked, self._inventory, notices)
        # A host keeps its old way while the new one cannot be planned.
        for host in sorted(desired.rerouted - self._asked.keys()):
            if lives := self._inventory.ours_for(host):
                unmoved[host] = live_form(lives[0])
        self._hosts = HostSubjects(request, self._inventory, self._asked | unmoved)
        records = {record_id(record): record for record in desired.records}
        self._records = RecordSubjects(request, records, desired.perhaps_wanted)
        self._sharing = _sharing(request, self._hosts, desired, notices)
        self._digests = Digests(request, self._sharing.routes if self._sharing else None)
        self._approvals = Approvals(request, self._digests, desired)

    def decide(self) -> _Decision:
        """Find what needs an approval, and which of it the digests of this run approve."""
        of_hosts, of_records = self._verdicts()
        shared = self._sharing.changes if self._sharing else []
        offers = self._sharing.offers if self._sharing else []
        found = [*of_hosts.changes, *of_records.changes, *shared]
        passing = self._approvals.of_held(found) + self._approvals.of_offers(offers)
        if not (of_hosts.nothing_survives or of_records.nothing_survives):
            passing += self._approvals.of_first_release(found, self._desired)
        if moved := ids_of(it for it in passing if it.vacates):
            # What may move is not removed, so it does not count against the other removals.
            of_hosts, of_records = self._verdicts(moved)
            found = [*of_hosts.changes, *of_records.changes, *shared]
        approved = {self._digests.of(it) for it in passing}
        waiting = [it for it in found if self._digests.of(it) not in approved]
        return _Decision(of_hosts, of_records, passing, waiting, offers)

    def _verdicts(self, moved: Collection[str] = ()) -> tuple[Verdicts, Verdicts]:
        return (
            Verdicts(self._request, self._hosts, self._desired, moved),
            Verdicts(self._request, self._records, self._desired, moved),
        )

    def declare(self, decision: _Decision) -> PlanBuilder:
        """Leave out what waits. Whatever keeps a host as it is, what closes it still arrives."""
        request, hosts, notices = self._request, self._hosts, self._notices
        draft = PlanBuilder(dict(hosts.planned), dict(self._records.planned))
        draft.hold(decision.waiting)
        if request.closes_only:
            refused_run.restrict(draft, request, hosts, self._desired)
        added_protection.add(draft, request, hosts, self._asked, self._desired)
        draft.block_unfinished_moves(hosts, notices)
        if self._sharing:
            self._sharing.settle(draft, decision.passing)
        resources = {host: _with_unmanaged(it, hosts) for host, it in draft.resources.items()}
        return replace(draft, resources=widened_hosts.expressed(request, resources, notices))

    def remember(self, decision: _Decision, draft: PlanBuilder) -> Register | None:
        """Return the next register."""
        request, hosts, of_hosts = self._request, self._hosts, decision.of_hosts
        approved = ids_of(it for it in decision.passing if it.verdict in REMOVALS)
        reasons = {
            **dict.fromkeys(hosts.collected(draft.resources), GoneBy.KUBERNETES),
            **{it.id: GoneBy.OWNER for it in of_hosts.gone if of_hosts.is_free(it)},
            **{it.id: GoneBy.OWNER for it in decision.of_records.gone if self._records.yields(it)},
            **dict.fromkeys(approved, GoneBy.ACKNOWLEDGED),
        }
        yielded = [it.id for it in of_hosts.gone if hosts.yields(it)]
        memory = request.memory.continuing(draft.resources.keys() | draft.withheld.keys(), yielded)
        shown, used = ids_of([*decision.waiting, *decision.offers]), self._used(decision)
        registrar = replace(
            _registrar(replace(request, memory=memory), self._inventory, shown, used),
            moved_from=self._desired.moved_from,
            gateways=self._desired.gateways,
            joins=self._desired.joins,
            withheld=draft.withheld,
            untouched=draft.untouched,
            leaving=hosts.leaving(draft.resources),
            marks=hold_marks.after(request, decision.waiting, draft, hosts, self._records),
            default_logins=widened_hosts.default_logins(request, hosts.planned, draft.resources),
        )
        return registrar.register(draft.resources, draft.records, reasons)

    def _used(self, decision: _Decision) -> set[str]:
        """Return the subjects of which this run uses a digest."""
        return ids_of(decision.passing) | self._desired.joins.keys()

    def report(self, decision: _Decision, draft: PlanBuilder, register: Register | None) -> Plan:
        """Add the notices, and return the judged plan."""
        request, notices, resources = self._request, self._notices, draft.resources
        # A used digest raises the serial, which the other digests of its subject name.
        digests = self._digests.after(register, self._used(decision))
        waiting = [_with_fate(it, draft.withheld, resources) for it in decision.waiting]
        waiting = [_with_absence(it, draft) for it in waiting]
        for change in waiting:
            notices.put(_notice(change))
        widened_hosts.report_opened(request, decision.of_hosts.opened, resources, notices)
        if self._sharing:
            self._sharing.warn(resources, digests)
        held, planned = [_held(it, digests.of(it)) for it in waiting], self._hosts.planned
        judged = Plan(
            resources=tuple(resources[host] for host in sorted(resources)),
            records=tuple(draft.records[name] for name in sorted(draft.records)),
            held=tuple(sorted(held, key=lambda it: (it.host, it.verdict))),
            register=register,
            no_host_survives=decision.of_hosts.nothing_survives and not request.closes_only,
            no_record_survives=decision.of_records.nothing_survives and not request.closes_only,
            next_change=_next_change(request, waiting),
            asked={it: planned[it].spec.access for it in planned.keys() & ids_of(waiting)},
            held_earlier=tuple(_held(it, old) for it in waiting for old in digests.earlier(it)),
        )
        self._approvals.report_unused(judged, notices)
        return judged


def _sharing(
    request: PlanRequest, hosts: HostSubjects, desired: Desired, notices: NoticeLog
) -> "SharedHostGuard | None":
    # The settings may just have lost the proxy that a host still leads to.
    had_proxies = any(it.proxy or it.tenants for it in hosts.entries)
    if not (request.settings.has_proxies or had_proxies):
        return None
    from pic.planning.guard.proxies.sharing import SharedHostGuard  # noqa: PLC0415 - few runs need it

    return SharedHostGuard(request, hosts, desired, notices)


def _held(change: GuardedChange, digest: str) -> Held:
    name, namespace = change.subject.id, change.subject.entry.namespace
    return Held(
        name,
        change.verdict,
        namespace,
        *change.difference,
        change.reason,
        digest,
        change.meanwhile,
        change.is_withheld,
        change.opens,
    )


def _with_fate(
    change: GuardedChange, withheld: Collection[str], declared: Collection[str]
) -> GuardedChange:
    """Return a change that says so if its host is withheld."""
    if change.subject.id not in withheld or change.verdict is Verdict.SHARED:
        return change
    fate = "blocked" if change.subject.id in declared else "not published"
    return replace(change, reason=change.reason + _WITHHELD.format(fate), is_withheld=True)


def _with_absence(change: GuardedChange, draft: PlanBuilder) -> GuardedChange:
    """Return a move that says so if neither namespace has the host or the record meanwhile."""
    subject = change.subject
    if not change.vacates or subject.id in draft.resources or subject.id in draft.records:
        return change
    fate = "is not published"
    if isinstance(subject.live, LiveResource) and subject.live.pangolin_id:
        fate = "goes offline"
    elif subject.live:
        # Pangolin may go on serving a host whose object is removed.
        fate = "is removed"
    return replace(change, meanwhile=f"{fate}, and stays reserved for {change.difference[0]}")


def _with_unmanaged(resource: Resource, hosts: HostSubjects) -> Resource:
    """Return a resource with the protection of others that it keeps."""
    live = hosts.current(resource)
    if live is None or not weakening.keeps(resource, live):
        return resource
    policy = live.policy
    # Under a shared policy, nothing that pic declares decides.
    others = unmanaged.of(policy, OPEN if policy.shared else resource.spec.policy)
    if policy.shared:
        others = replace(others, sso=policy.sso)
    return resource if others is OPEN else replace(resource, unmanaged=others)


def _unmoved(
    desired: Desired,
    resources: Mapping[str, Resource],
    inventory: Inventory,
    notices: NoticeLog,
) -> dict[str, Resource]:
    """Return the hosts that stay as they are, since their new namespace cannot expose them."""
    taken, staying = desired.handovers, {}
    for host in sorted(taken.keys() - resources.keys()):
        why = desired.obstacles.get(host, NO_STOP).message
        message = (
            f"{taken[host]} does not move {host}, because the new namespace cannot expose the"
            f" host: {why}"
        )
        notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, SETTING, message))
        if lives := inventory.ours_for(host):
            staying[host] = live_form(lives[0])
    return staying


def _registrar(
    request: PlanRequest, inventory: Inventory, waiting: Collection[str], used: Collection[str]
) -> RegisterBuilder:
    state, published = request.snapshot.state, request.snapshot.published
    members = published.members if published else None
    return RegisterBuilder(
        request.memory,
        inventory,
        request.settings,
        request.snapshot.cluster_id,
        state.serials if state else {},
        waiting,
        used,
        keeps_hosts=request.snapshot.silent is not None,
        keeps_records=request.snapshot.unanswered is not None,
        keeps_protection=not request.snapshot.schema.protection,
        pihole="" if request.snapshot.records is None else request.settings.pihole_url,
        role_ids={role.name: role.id for role in members.roles} if members else {},
    )


def _notice(change: GuardedChange) -> Notice:
    name, old = change.subject.id, change.difference[0]
    message = (
        f"{name} {_kept(change)} {old}: {change.reason}. The change is held until you approve it"
    )
    if change.is_withheld:
        message = f"the change to {name} is held: {change.reason}"
    reason = Reason.LEFT_OUTSIDE if change.verdict is Verdict.OUTSIDE else Reason.HELD
    return Notice(reason, change.subject.about, message, name)


def _kept(change: GuardedChange) -> str:
    if change.verdict is Verdict.WEAKENED:
        return "keeps its"
    if change.verdict in (Verdict.SHADOWING, Verdict.SHARED):
        return "stays"
    if change.vacates or change.subject.live is None:
        return "is reserved for"
    is_address = isinstance(change.subject, RecordSubject) and change.verdict is not Verdict.MOVED
    return "stays at" if is_address or change.verdict is Verdict.RETARGETED else "stays in"


def _next_change(request: PlanRequest, waiting: Sequence[GuardedChange]) -> str:
    """Return when time alone lets something through that waits now; empty for never."""
    moments = list(_moments(request, waiting))
    return timestamp(min(moments)) if moments else ""


def _moments(request: PlanRequest, waiting: Sequence[GuardedChange]) -> Iterator[datetime]:
    memory = request.memory
    hosts, records = memory.register.hosts, memory.register.records
    for name in ids_of(it for it in waiting if it.verdict is Verdict.MOVED):
        entry = memory.entry(name) or memory.last_record(name)
        if entry and entry.gone:
            yield moment(entry.gone) + memory.limits.move_after
    if any(it.verdict is Verdict.REMOVED for it in waiting):
        for entry in (
            *removals.counted(hosts.values(), memory),
            *removals.counted(records.values(), memory),
        ):
            yield moment(entry.gone) + request.settings.removal_window
