"""Judges a plan: what needs an acknowledgement is held, and all the rest goes through.

A verdict is about one subject: a host or a DNS record. `holding` says what becomes of a host
meanwhile, and a record stays as it is. What its own namespace gives up goes as if no other one
claimed it: a claim that waits changes nothing. So one held subject stops no other, and a run that
holds something still does the rest.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TYPE_CHECKING

from pic.model import unmanaged
from pic.model.notices import Held, Notice, Reason, Ref, Verdict, digest_of, digest_of_all
from pic.model.plan import Plan, Record, Resource, record_id
from pic.model.policy import OPEN
from pic.model.register import GoneBy, HostEntry, RecordEntry, Register, moment, timestamp
from pic.model.widening import widenings
from pic.planning.changes import between
from pic.planning.guard import holding, protection, removals, shadowing
from pic.planning.guard.removals import Removal
from pic.planning.guard.subjects import (
    Change,
    Difference,
    DnsRecord,
    Host,
    Hosts,
    Records,
    Subject,
    is_outside,
)
from pic.planning.hosts import api_host, weakening
from pic.planning.ownership.inventory import Inventory, live_form
from pic.planning.ownership.memory import PlanRequest
from pic.planning.ownership.registering import Registrar, Withheld
from pic.planning.trail import NoticeLog, Trail
from pic.settings.ports import allows

if TYPE_CHECKING:
    from pic.planning.guard.sharing import Sharing

_REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)
_SETTING = Ref("Setting", "", "acknowledge")
_WITHHELD = ". pic cannot keep the old protection, so the host is {} until you approve"


def judge(request: PlanRequest, plan: Plan, notices: NoticeLog) -> Plan:
    """Return the plan with what needs an acknowledgement as it is, and with the next register."""
    inventory, trail = Inventory(request.snapshot.live, request.memory), notices.trail
    resources = {resource.host: resource for resource in plan.resources}
    resources |= _unmoved(trail.handovers, resources, inventory, notices)
    records = {record_id(record): record for record in plan.records}
    hosts = Hosts(request, inventory, dict(resources))
    of_pihole = Records(request, dict(records), trail.perhaps_wanted)
    kinds: list[Hosts | Records] = [hosts, of_pihole]

    of_hosts, of_records = (_Verdicts(request, inventory, it, trail) for it in kinds)
    sharing = _sharing(request, inventory, hosts)
    shared, offers = ([*sharing.changes()], sharing.offers()) if sharing else ([], {})
    found = [*of_hosts.changes(), *of_records.changes(), *shared]
    given = set(request.settings.acknowledge.split(","))
    given -= {"", *trail.handovers.values(), *offers.values()}
    passing = _passing(request, found, given, trail.handovers)
    if given and not (of_hosts.nothing_survives or of_records.nothing_survives):
        passing += _named_by_run(request, plan, found, given)
    if moved := {it.subject.id for it in passing if it.vacates}:
        # What may move is not removed, so it does not count against the other removals.
        of_hosts, of_records = (_Verdicts(request, inventory, it, trail, moved) for it in kinds)
        found = [*of_hosts.changes(), *of_records.changes(), *shared]
    acknowledged = {_digest(request, it) for it in passing}
    waiting = [it for it in found if _digest(request, it) not in acknowledged]

    withheld = _hold(waiting, resources, records)
    resources = sharing.settled(resources, passing, notices) if sharing else resources
    waiting = [_with_fate(it, withheld, resources) for it in waiting]
    resources = {host: _with_unmanaged(it, hosts) for host, it in resources.items()}
    resources = protection.expressed(request, resources, notices)
    for change in waiting:
        notices.put(_notice(change))
    reasons = {
        **dict.fromkeys(hosts.collected(resources), GoneBy.KUBERNETES),
        **{it.id: GoneBy.OWNER for it in of_hosts.gone if of_hosts.is_free(it)},
        **{it.id: GoneBy.OWNER for it in of_records.gone if of_pihole.yields(it)},
        **{it.subject.id: GoneBy.ACKNOWLEDGED for it in passing if it.verdict in _REMOVALS},
    }
    yielded = [it.id for it in of_hosts.gone if hosts.yields(it)]
    memory = request.memory.continuing(resources.keys() | withheld.keys(), yielded)
    registrar = replace(
        _registrar(replace(request, memory=memory), inventory, _ids(waiting), _ids(passing)),
        moved_from=notices.trail.moved_from,
        withheld=withheld,
        leaving=hosts.leaving(resources),
    )
    register = registrar.register(resources, _registered(request, records), reasons)
    held = (
        _held(request, it, register if it.subject.id in registrar.used else None) for it in waiting
    )
    judged = Plan(
        resources=tuple(resources[host] for host in sorted(resources)),
        records=tuple(records[name] for name in sorted(records)),
        held=tuple(sorted(held, key=lambda it: (it.host, it.verdict))),
        register=register,
        no_host_survives=of_hosts.nothing_survives,
        no_record_survives=of_records.nothing_survives,
        next_change=_next_change(request, waiting),
        asked={it: hosts.planned[it].spec.access for it in hosts.planned.keys() & _ids(waiting)},
    )
    if given:
        _report_unused(request, judged, given, notices)
    return judged


def _sharing(request: PlanRequest, inventory: Inventory, hosts: Hosts) -> "Sharing | None":
    if not request.settings.controllers:
        return None
    from pic.planning.guard.sharing import Sharing  # noqa: PLC0415 - few runs need it

    return Sharing(request, inventory, hosts)


class _Verdicts:
    """Decides about the subjects of one kind: each limit counts hosts and records separately.

    Attributes:
        gone: What pic would remove. That includes what waits to move, unless it is `permitted`.
        nothing_survives: Whether that is all that is live, and no Ingress of it keeps anything.
    """

    def __init__(
        self,
        request: PlanRequest,
        inventory: Inventory,
        subjects: Hosts | Records,
        trail: Trail,
        permitted: Collection[str] = (),
    ) -> None:
        self._request, self._inventory, self._trail = request, inventory, trail
        self._subjects, self._limits = subjects, request.memory.limits
        self._moves = _beyond(self._moved(), self._limits.moves)
        self._vacating = _ids(it for it in self._moves if it.vacates)
        self._claimed = _ids(it for it in self._moves if it.subject.claim())
        staying = subjects.planned.keys() - self._vacating.difference(permitted)
        self.gone: list[Subject] = list(subjects.gone(staying))
        self.nothing_survives = (
            not all(map(self.is_free, self.gone))
            and subjects.live_ids.isdisjoint(staying)
            and not subjects.keep_a_source(staying)
            and not self._are_dropped()
        )

    def _are_dropped(self) -> bool:
        """Say whether the component's `ingresses` no longer ask for any removed host.

        The removal is then intended: a wrong class or namespace leaves the hosts in `ingresses`.
        """
        snapshot = self._request.snapshot
        asked = {host for source in snapshot.ingresses for host in source.hosts}
        return snapshot.is_chosen and asked.isdisjoint(it.id.partition("/")[0] for it in self.gone)

    def changes(self) -> list[Change]:
        """Return every change that a limit does not let through."""
        return [
            *self._moves,
            *shadowing.changes(self._request, self._subjects, _ids(self._moves)),
            *self._weakened(),
            *_beyond(self._retargeted(), self._limits.retargeted(self._subjects.count)),
            # `pic.planning.guard.refusals` stops such a run as a whole.
            *(() if self.nothing_survives else self._removed()),
        ]

    def is_free(self, subject: Subject) -> bool:
        """Say whether no limit counts a removal: its owner wants it, or another stack has it."""
        if self._is_api(subject):
            return True
        is_ephemeral = self._limits.is_ephemeral(subject.namespace or "")
        is_wanted = self._subjects.is_disabled(subject) or self._is_closed(subject)
        return is_ephemeral or is_wanted or self._subjects.yields(subject)

    def _is_closed(self, subject: Subject) -> bool:
        """Say whether a port goes in place of a block, which Pangolin does not have for ports."""
        port, policy = subject.port, self._request.settings.port_policy
        if port is None or not subject.namespace:
            return False
        is_protected = (subject.namespace, subject.id) in self._trail.closed_ports
        return is_protected or not allows(policy, subject.namespace, port)

    def _is_api(self, subject: Subject) -> bool:
        """Say whether it is the host of Pangolin's API, which no hold may keep published."""
        return subject.id == api_host.of(self._request.settings)

    def _moved(self) -> Iterator[Change]:
        for subject in self._subjects.known.values():
            if claim := subject.claim():
                if self._request.settings.host_policy is None or subject.port:
                    places, named, reason = claim
                    reason = reason if subject.live else f"the name is still reserved, and {reason}"
                    vacates = self._subjects.may_vacate(subject.id)
                    yield Change(Verdict.MOVED, subject, places, reason, vacates, named)
            elif tunnels := subject.other_tunnel():
                reason = "the new tunnel is in another namespace"
                yield Change(Verdict.MOVED, subject, tunnels, reason)

    def _weakened(self) -> list[Change]:
        hosts = self._subjects
        if not isinstance(hosts, Hosts):
            return []
        entries = (it for it in hosts.entries if not it.gone)
        changes = list(protection.weakened(self._request, hosts, self._claimed))
        if not changes:
            return []
        protected = sum(bool(widenings(it.policy, OPEN)) for it in entries)
        always = [it for it in changes if it.ignores_limit]
        return _beyond(changes, self._limits.weakened(protected)) or always

    def _retargeted(self) -> Iterator[Change]:
        moving = _ids(self._moves)
        for subject in self._subjects.known.values():
            if subject.id not in moving and (addresses := subject.other_address()):
                shown = subject.with_tunnels(addresses) if isinstance(subject, Host) else addresses
                reason = self._subjects.RETARGETED
                yield Change(Verdict.RETARGETED, subject, shown, reason, named=addresses)

    def _removed(self) -> Iterator[Change]:
        subjects, counted = self._subjects, {}
        for subject in self.gone:
            is_closed = self._is_api(subject) or self._is_closed(subject)
            if is_outside(subject.namespace, self._request.settings) and not is_closed:
                reason = f"pic:namespaces does not list {subject.namespace}"
                yield _removal(Verdict.OUTSIDE, subject, reason)
            elif not self.is_free(subject):
                counted[subject.id] = subject
        going = [Removal(it.id, it.namespace or "") for it in counted.values()]
        memory = self._request.memory
        for removal in removals.beyond_limits(
            going, subjects.entries, memory, subjects.live_counts
        ):
            subject = counted[removal.name]
            why = self._trail.departures.get(subject.live.key) if subject.live else None
            reason = f"{why.text}, but {subjects.REMOVED}" if why else subjects.REMOVED
            yield _removal(Verdict.REMOVED, subject, reason)


def _removal(verdict: Verdict, subject: Subject, reason: str) -> Change:
    return Change(verdict, subject, (subject.place, ""), reason, named=(subject.named_place, ""))


def _beyond(changes: Iterable[Change], limit: float) -> list[Change]:
    """Return all changes if they are more than the limit, or else none."""
    listed = list(changes)
    return listed if len(listed) > limit else []


def _ids(changes: Iterable[Change]) -> set[str]:
    return {change.subject.id for change in changes}


def _digest(
    request: PlanRequest,
    change: Change,
    token: Difference | None = None,
    entry: HostEntry | RecordEntry | None = None,
) -> str:
    stack = (request.snapshot.cluster_id, request.memory.ownership.stack)
    name, entry = change.subject.id, entry or change.subject.entry
    return digest_of(
        *stack, name, change.verdict, *token or change.token, entry.serial, entry.since
    )


def _held(request: PlanRequest, change: Change, register: Register | None) -> Held:
    """Return a change that waits.

    Args:
        request: What the plan is made for.
        change: The change.
        register: The next register, if this run uses up another digest of the same subject.
    """
    name = change.subject.id
    entry = (register.hosts.get(name) or register.records.get(name)) if register else None
    namespace, digest = change.subject.entry.namespace, _digest(request, change, entry=entry)
    return Held(name, change.verdict, namespace, *change.difference, change.reason, digest)


def _passing(
    request: PlanRequest, changes: Sequence[Change], given: set[str], taken: Collection[str]
) -> list[Change]:
    """Return the changes that some digests approve, and take those digests out of `given`."""
    digests = [_digest(request, it) for it in changes]
    earlier = [_digest(request, it, it.earlier) for it in changes]
    of_all = given & {digest_of_all(set(digests)), digest_of_all(set(earlier))}
    passing = [
        it
        for it, *own in zip(changes, digests, earlier, strict=True)
        if of_all
        or given.intersection(own)
        or (it.verdict is Verdict.MOVED and it.subject.id in taken)
    ]
    given.difference_update(digests, earlier, of_all)
    return passing


def _named_by_run(
    request: PlanRequest, plan: Plan, changes: Sequence[Change], given: set[str]
) -> list[Change]:
    """Return the changes that a digest of the first release approves, which held nothing."""
    run = between(request.snapshot, plan, request.stack, request.memory)
    if run.earlier_digest not in given:
        return []
    removed = {it.host for it in run.removed} | set(map(record_id, run.records.removed))
    named = {
        Verdict.REMOVED: removed,
        Verdict.OUTSIDE: removed,
        Verdict.MOVED: {it.live.host for it in run.moved},
        Verdict.WEAKENED: {it.host for it in run.weakened},
    }
    # That release had no register. An entry that has changed since was not in its report.
    unused = [it for it in changes if it.subject.entry.serial <= 1]
    approved = [it for it in unused if it.subject.id in named.get(it.verdict, ())]
    if approved:
        given.remove(run.earlier_digest)
    return approved


def _report_unused(request: PlanRequest, plan: Plan, given: set[str], notices: NoticeLog) -> None:
    run = between(request.snapshot, plan, request.stack, request.memory)
    for digest in sorted(given - {run.digest, run.earlier_digest}):
        message = (
            f"{digest} matches no held change. The digest was already used, or the change is now a"
            " different one"
        )
        notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, _SETTING, message))


def _hold(
    waiting: Sequence[Change], resources: dict[str, Resource], records: dict[str, Record]
) -> dict[str, Withheld]:
    """Plan the subjects of some changes without them, and return the hosts that are withheld."""
    of_hosts: dict[str, list[Change]] = {}
    # What moves away may have to stay, as a removal.
    for change in sorted(waiting, key=lambda it: not it.vacates):
        if isinstance(change.subject, Host):
            of_hosts.setdefault(change.subject.id, []).append(change)
        else:
            _hold_record(change, change.subject, records)
    holds = {host: holding.hold(changes) for host, changes in of_hosts.items()}
    for host, hold in holds.items():
        resources.pop(host, None)
        resources.update({host: hold.resource} if hold.resource else {})
    return {host: hold.withheld for host, hold in holds.items() if hold.withheld}


def _hold_record(change: Change, subject: DnsRecord, records: dict[str, Record]) -> None:
    """Plan a record as it is. One that is gone is not made again."""
    if subject.live and not change.vacates:
        owners = records[subject.id].owners if change.verdict is Verdict.RETARGETED else ()
        records[subject.id] = Record(subject.live.host, subject.live.ip, owners, held=True)
    else:
        records.pop(subject.id, None)


def _with_fate(change: Change, withheld: Collection[str], declared: Collection[str]) -> Change:
    """Return a change that says so if its host is withheld."""
    if change.subject.id not in withheld:
        return change
    fate = "blocked" if change.subject.id in declared else "not published"
    return replace(change, reason=change.reason + _WITHHELD.format(fate))


def _with_unmanaged(resource: Resource, hosts: Hosts) -> Resource:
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
    taken: Mapping[str, str],
    resources: Mapping[str, Resource],
    inventory: Inventory,
    notices: NoticeLog,
) -> dict[str, Resource]:
    """Return the hosts that stay as they are, since their new namespace cannot expose them."""
    staying = {}
    for host in sorted(taken.keys() - resources.keys()):
        why = notices.trail.stop_of(host).message
        message = (
            f"{taken[host]} does not move {host}, because the new namespace cannot expose the"
            f" host: {why}"
        )
        notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, _SETTING, message))
        if lives := inventory.ours_for(host):
            staying[host] = live_form(lives[0])
    return staying


def _registered(request: PlanRequest, records: Mapping[str, Record]) -> Mapping[str, Record]:
    """Return the records that the register gets: without an answer of Pi-hole no new ones.

    Pi-hole may refuse a new one, since another client has a record of that host. If the register
    had it nevertheless, the next run would take the record of that client as ours.
    """
    if request.snapshot.records is not None:
        return records
    return {name: it for name, it in records.items() if request.memory.record(name)}


def _registrar(
    request: PlanRequest, inventory: Inventory, waiting: Collection[str], used: Collection[str]
) -> Registrar:
    state, published = request.snapshot.state, request.snapshot.published
    members = published.members if published else None
    return Registrar(
        request.memory,
        inventory,
        request.settings,
        request.snapshot.cluster_id,
        state.serials if state else {},
        waiting,
        used,
        keeps_hosts=request.snapshot.silent is not None,
        keeps_protection=not request.snapshot.schema.protection,
        pihole="" if request.snapshot.records is None else request.settings.pihole_url,
        role_ids={role.name: role.id for role in members.roles} if members else {},
    )


def _notice(change: Change) -> Notice:
    name, old = change.subject.id, change.difference[0]
    message = (
        f"{name} {_kept(change)} {old}: {change.reason}. The change is held until you approve it"
    )
    reason = Reason.LEFT_OUTSIDE if change.verdict is Verdict.OUTSIDE else Reason.HELD
    return Notice(reason, change.subject.about, message, name)


def _kept(change: Change) -> str:
    if change.verdict is Verdict.WEAKENED:
        return "keeps its"
    if change.verdict in (Verdict.SHADOWING, Verdict.SHARED):
        return "stays"
    if change.vacates or change.subject.live is None:
        return "is reserved for"
    is_address = isinstance(change.subject, DnsRecord) and change.verdict is not Verdict.MOVED
    return "stays at" if is_address or change.verdict is Verdict.RETARGETED else "stays in"


def _next_change(request: PlanRequest, waiting: Sequence[Change]) -> str:
    """Return when time alone lets something through that waits now; empty for never."""
    moments = list(_moments(request, waiting))
    return timestamp(min(moments)) if moments else ""


def _moments(request: PlanRequest, waiting: Sequence[Change]) -> Iterator[datetime]:
    memory = request.memory
    hosts, records = memory.register.hosts, memory.register.records
    for name in _ids(it for it in waiting if it.verdict is Verdict.MOVED):
        entry = memory.entry(name) or memory.last_record(name)
        if entry and entry.gone:
            yield moment(entry.gone) + memory.limits.move_after
    if any(it.verdict is Verdict.REMOVED for it in waiting):
        for entry in (
            *removals.counted(hosts.values(), memory),
            *removals.counted(records.values(), memory),
        ):
            yield moment(entry.gone) + request.settings.removal_window
