"""Judges a plan: what needs an acknowledgement is held, and all the rest goes through."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from pic.model.held import Held, Verdict, digest_of_all
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import KIND, Plan, Record, Resource, record_id
from pic.model.register import GoneBy, moment, timestamp
from pic.planning import changes as comparing
from pic.planning.guard import crd_fields as guarding_crd
from pic.planning.guard import holds, record_holds, removals
from pic.planning.guard.holds import Candidate, HostGuard
from pic.planning.guard.record_holds import RecordCandidate, RecordGuard
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import known
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.live_form import live_form
from pic.planning.ownership.registering import Registrar
from pic.planning.ownership.request import PlanRequest

_REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)
_SETTING = Ref("Setting", "", "acknowledge")


def judge(request: PlanRequest, plan: Plan, notices: NoticeLog) -> Plan:
    """Return the plan with what needs an acknowledgement as it is, and with the next register."""
    inventory = Inventory(request.snapshot.live, request.memory)
    resources = {resource.host: resource for resource in plan.resources}
    records = {record_id(record): record for record in plan.records}
    taken = notices.trail.handovers
    resources |= _unmoved(taken, resources, inventory, notices)
    hosts = HostGuard(request, inventory, resources, trail=notices.trail)
    entries = RecordGuard(request, records, notices.trail)
    candidates: list[Candidate | RecordCandidate] = [*hosts.candidates(), *entries.candidates()]
    held = [it.held for it in candidates]
    acknowledged = {
        *_acknowledged(request, plan, held, taken.values(), notices),
        *(it.digest for it in held if it.host in taken and it.verdict is Verdict.MOVED),
    }
    judged = candidates
    if moved := _acknowledged_moves(candidates, acknowledged):
        hosts = HostGuard(request, inventory, resources, moved, notices.trail)
        judged = [*hosts.candidates(), *entries.candidates()]
    waiting = [it for it in judged if it.held.digest not in acknowledged]
    of_hosts = [it for it in waiting if isinstance(it, Candidate)]
    resources = guarding_crd.expressed(request, holds.apply(resources, of_hosts), notices)
    records = record_holds.apply(records, [it for it in waiting if isinstance(it, RecordCandidate)])
    for candidate in waiting:
        notices.put(_notice(candidate))
    used = {it.held.host for it in candidates if it.held.digest in acknowledged}
    registrar = _registrar(request, inventory, {it.held.host for it in waiting}, used)
    register = replace(registrar, moved_from=notices.trail.moved_from).register(
        resources,
        _registered(request, records),
        {**hosts.removal_reasons, **_released(candidates, acknowledged)},
    )
    return Plan(
        resources=tuple(resource for _, resource in sorted(resources.items())),
        records=tuple(record for _, record in sorted(records.items(), key=_record_order)),
        held=tuple(sorted((it.held for it in waiting), key=lambda it: (it.host, it.verdict))),
        register=register,
        no_host_survives=hosts.nothing_survives,
        no_record_survives=entries.nothing_survives,
        next_change=_next_change(request, waiting),
    )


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
            f"{taken[host]} does not move {host}, which its new namespace cannot expose: {why}"
        )
        notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, _SETTING, message))
        if lives := inventory.ours_for(host):
            staying[host] = live_form(lives[0])
    return staying


def _acknowledged_moves(
    candidates: Sequence[Candidate | RecordCandidate], acknowledged: Collection[str]
) -> Collection[str]:
    return {
        it.held.host
        for it in candidates
        if isinstance(it, Candidate) and it.leaves_namespace and it.held.digest in acknowledged
    }


def _registered(request: PlanRequest, records: Mapping[str, Record]) -> Mapping[str, Record]:
    """Return the records that the register gets: without an answer of Pi-hole no new ones.

    Pi-hole may refuse a new one, since another client has a record of that host. If the register
    had it nevertheless, the next run would take the record of that client as ours.
    """
    if request.snapshot.records is not None:
        return records
    return {name: it for name, it in records.items() if request.memory.record(name)}


def _record_order(item: tuple[str, object]) -> str:
    return item[0]


def _acknowledged(
    request: PlanRequest,
    plan: Plan,
    held: Sequence[Held],
    taken: Collection[str],
    notices: NoticeLog,
) -> Collection[str]:
    """Return the digests of the changes that the settings acknowledge."""
    given = set(filter(None, request.settings.acknowledge.split(","))).difference(taken)
    if not given:
        return ()
    digests = {it.digest for it in held}
    # A digest of a whole run is from a refusal, or from an earlier release of pic.
    of_all = given & {digest_of_all(digests), _digest_of_run(request, plan)}
    for digest in sorted(given - digests - of_all):
        message = f"{digest} fits nothing that waits: it was used, or something has changed"
        notices.put(Notice(Reason.ACKNOWLEDGEMENT_UNUSED, _SETTING, message))
    return digests if of_all else digests & given


def _digest_of_run(request: PlanRequest, plan: Plan) -> str:
    changes = comparing.between(request.snapshot, plan, request.stack, request.memory)
    return changes.digest


def _released(
    candidates: Sequence[Candidate | RecordCandidate], acknowledged: Collection[str]
) -> dict[str, GoneBy]:
    return {
        it.held.host: GoneBy.ACKNOWLEDGED
        for it in candidates
        if it.held.verdict in _REMOVALS and it.held.digest in acknowledged
    }


def _registrar(
    request: PlanRequest, inventory: Inventory, waiting: Collection[str], used: Collection[str]
) -> Registrar:
    state = request.snapshot.state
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
        known=known.after(
            request.memory.stored, request.snapshot.published, request.settings, request.memory.now
        ),
        pihole="" if request.snapshot.records is None else request.settings.pihole_url,
    )


def _notice(candidate: Candidate | RecordCandidate) -> Notice:
    held = candidate.held
    kept = _kept(candidate)
    message = f"{held.host} {kept} {held.old}: {held.reason}. This waits for an acknowledgement"
    reason = Reason.LEFT_OUTSIDE if held.verdict is Verdict.OUTSIDE else Reason.HELD
    return Notice(reason, _about(candidate), message, held.host)


def _kept(candidate: Candidate | RecordCandidate) -> str:
    verdict = candidate.held.verdict
    if verdict is Verdict.WEAKENED:
        return "keeps its"
    if candidate.live is None:
        return "is kept for"
    is_address = isinstance(candidate, RecordCandidate) and verdict is not Verdict.MOVED
    return "stays at" if is_address or verdict is Verdict.RETARGETED else "stays in"


def _about(candidate: Candidate | RecordCandidate) -> Ref:
    if isinstance(candidate, RecordCandidate):
        return Ref("DNS record", "", candidate.held.host)
    resource, live = candidate.about, candidate.live
    # The Ingress that would change the host waits, so its owner has to know.
    for owners in (resource.owners if resource else (), live.owners if live else ()):
        for owner in owners:
            return owner.about
    name = live.name if live else candidate.held.host
    return Ref(KIND, candidate.held.namespace, name)


def _next_change(request: PlanRequest, waiting: Sequence[Candidate | RecordCandidate]) -> str:
    """Return when time alone lets something through that waits now; empty for never."""
    moments = list(_moments(request, waiting))
    return timestamp(min(moments)) if moments else ""


def _moments(
    request: PlanRequest, waiting: Sequence[Candidate | RecordCandidate]
) -> Iterator[datetime]:
    memory, settings = request.memory, request.settings
    hosts, records = memory.register.hosts, memory.register.records
    verdicts = {it.held.verdict for it in waiting}
    for candidate in waiting:
        entry = hosts.get(candidate.held.host) or records.get(candidate.held.host)
        if candidate.held.verdict is Verdict.MOVED and entry and entry.gone:
            yield moment(entry.gone) + memory.limits.move_after
    if Verdict.REMOVED in verdicts:
        for entry in (
            *removals.counted(hosts.values(), memory),
            *removals.counted(records.values(), memory),
        ):
            yield moment(entry.gone) + settings.removal_window
