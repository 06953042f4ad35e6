"""Plans the DNS records that Pi-hole should have, from the Ingresses that request them.

`requests` reads what each Ingress requests. The namespace that has a record keeps it, and a new
record goes to the oldest Ingress. A record that another client made stays untouched, unless
`pic:piholeTakeOver` is set: docs/pihole.md#which-records-belong-to-pic has the cases.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import assert_never

from pic.core import wording
from pic.core.remedies import Deploy, Set
from pic.model.ingress import Ingress
from pic.model.names import SOURCE_KINDS
from pic.model.notices import Notice, Problem, Reason, Ref
from pic.model.register import RecordEntry, RegisterStatus
from pic.model.resources import RECORD_ORDER, Family, LiveRecord, Maker, Record, make_record_id
from pic.model.snapshot import Snapshot
from pic.planning.desired import Desired, RefusedClaim
from pic.planning.dns import stack_conflicts
from pic.planning.dns.addresses import Statuses
from pic.planning.dns.requests import (
    DnsRequest,
    DnsRequests,
    check_default_address,
    collect_requests,
    hides_hosts,
    lacks_listeners,
    report_misplaced_annotations,
)
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import conflicts, markers
from pic.planning.ownership.limits import Limits
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.other_stacks import OtherStackEntry
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import deletions
from pic.settings.field import TakeOver
from pic.settings.parse import Settings

_MAKER_DESCRIPTIONS = {
    Maker.UNKNOWN: "which pic did not create",
    Maker.OTHER_STACK: "which pic created for another stack of this cluster",
    Maker.OTHER_CLUSTER: "which pic created in another cluster",
}


def may_take_over(mode: TakeOver, maker: Maker, *, alone: bool) -> bool:
    """Say whether `pic:piholeTakeOver` lets pic replace a record of another owner.

    `NONE` allows no replacement. `PIC` allows it for a record that any other pic made. `ALL` allows
    it for every record except those of another stack of this cluster.

    Args:
        mode: The setting.
        maker: Who made the record; `UNKNOWN` if no pic did.
        alone: Whether its line in Pi-hole has no other name, which a replacement would change too.
    """
    match mode:
        case TakeOver.NONE:
            return False
        case TakeOver.PIC:
            return alone and maker is not Maker.UNKNOWN
        case TakeOver.ALL:
            return alone and maker is not Maker.OTHER_STACK
        case _:
            assert_never(mode)


def _get_maker(record: LiveRecord) -> Maker:
    """Return who has made a record that is not ours."""
    # Earlier releases gave all stacks of a cluster one `legacy` marker, so assume another stack.
    return Maker.OTHER_STACK if record.legacy else record.maker


def _may_take_over_all(mode: TakeOver, others: Sequence[LiveRecord]) -> bool:
    return all(may_take_over(mode, _get_maker(other), alone=other.alone) for other in others)


def _describe_foreign_records(others: Sequence[LiveRecord], stack: str) -> str:
    """Word the records of other owners. `stack` is the one whose register has them, if any."""
    addresses = ", ".join(dict.fromkeys(other.ip for other in others))
    # Another pic ranks above an unknown maker, since it wants the host too.
    maker = max(map(_get_maker, others))
    made_by = _MAKER_DESCRIPTIONS[maker]
    if stack and maker is Maker.OTHER_STACK:
        made_by = f"which pic created for stack {stack}"
    return f"Pi-hole has {others[0].host} with {addresses}, {made_by}"


def _decide_equal_record(
    others: Sequence[LiveRecord], mode: TakeOver, *, was_taken: bool
) -> tuple[Reason, str]:
    """Decide on the lines of others, one of which has the planned address, and word the effect.

    `was_taken` says whether this stack claimed the record before, and so may have lost it.
    """
    if len(others) > 1:
        return Reason.RECORD_EXISTS, "pic leaves these lines unchanged"
    if was_taken:
        return Reason.RECORD_EXISTS, (
            "This stack has claimed the record before, so it does not take it back. If the other"
            " stack no longer runs, delete the line in Pi-hole"
        )
    if _may_take_over_all(mode, others):
        return Reason.RECORD_TAKEN_OVER, "pic takes the record over"
    effect = "This stack leaves the record unchanged, even when the Ingress is deleted"
    if _may_take_over_all(TakeOver.PIC, others):
        advice = wording.advise(Set("piholeTakeOver", "pic"))
        if mode is TakeOver.ALL:
            advice = f"change {wording.name_setting('piholeTakeOver')} from all to pic"
        effect += f". To let it take over, {advice}"
    return Reason.RECORD_EXISTS, effect


def _decide_differing_record(others: Sequence[LiveRecord], mode: TakeOver) -> tuple[Reason, str]:
    """Decide on the lines of others, none of which has the planned address, and word the effect."""
    setting = wording.name_setting("piholeTakeOver")
    if _may_take_over_all(mode, others):
        return Reason.RECORD_TAKEN_OVER, "pic replaces the other record"
    if mode is not TakeOver.NONE:
        effect = (
            f"The other record stays, because {setting} {mode.name.lower()} does not cover it, or"
            " its line has more names"
        )
    elif max(map(_get_maker, others)) is Maker.UNKNOWN:
        effect = f"Remove the other record, or set {setting} to all"
    else:
        effect = f"Remove the record in that stack, or set {setting} to pic"
    return Reason.RECORD_CONFLICT, effect


type HostFamily = tuple[str, Family]


def plan_records(
    snapshot: Snapshot, settings: Settings, notices: NoticeLog, memory: Memory | None = None
) -> Desired:
    """Return one DNS record for each host and address family, and the refused requests.

    While a source's request is unreadable, its live record stays as it is.
    """
    if snapshot.records_unread:
        url = snapshot.records_unread.url
        error = snapshot.records_unread.error
        message = f"pic could not read the records of Pi-hole, so it changes none of them: {error}"
        notices.put(Notice(Reason.PIHOLE_UNREADABLE, Ref("Pi-hole", "", url), message))
    for gateway in snapshot.gateways:
        report_misplaced_annotations(gateway.source, notices)
    requests = collect_requests(snapshot, settings, notices)
    memory = memory or Memory(Ownership(""), Limits(settings))
    return _RecordPlanner(snapshot, settings, notices, memory).plan_records(requests)


def find_perhaps_wanted_records(snapshot: Snapshot, memory: Memory) -> Iterator[LiveRecord]:
    """Yield the live records that pic must keep, because it cannot read their source's hosts.

    If any source could not be parsed, every record is kept. If a source has misspelt the annotation
    `hosts`, the records of its namespace are kept. If a route's listeners are unknown, the route's
    records are kept. In both cases, so is each record that the register lacks.
    """
    records = snapshot.records or ()
    if any(unreadable.kind in SOURCE_KINDS for unreadable in snapshot.unreadable):
        yield from records
        return
    namespaces = {ingress.namespace for ingress in snapshot.ingresses if hides_hosts(ingress)}
    statuses = Statuses(snapshot, memory.limits.settings)
    # Each route is spelt as in the register, such as `("apps", "HTTPRoute/web")`.
    routes = {
        (source.namespace, source.owner.entry)
        for source in snapshot.ingresses
        if lacks_listeners(source, statuses)
    }
    if not (namespaces or routes):
        return
    for record in records:
        entry = memory.find_record_entry(make_record_id(record))
        if (
            entry is None
            or entry.namespace in namespaces
            or (entry.namespace, entry.source) in routes
        ):
            yield record


def _sort_owners_first(requests: list[DnsRequest], memory: Memory) -> list[DnsRequest]:
    """Sort the requests for a host by age, but put its owning namespace first."""
    entries = (memory.find_last_record_entry(f"{requests[0].host}/{family}") for family in Family)
    owners = {entry.namespace for entry in entries if entry}
    # The sort is stable, so within each group the requests stay in the order of their age.
    return sorted(requests, key=lambda request: request.ingress.namespace not in owners)


class _RecordPlanner:
    """Turns the requests into the desired records. It serves one call of `plan_records`."""

    def __init__(
        self, snapshot: Snapshot, settings: Settings, notices: NoticeLog, memory: Memory
    ) -> None:
        """Sort the live records into this stack's and those of other owners.

        A record's `key` is its host and address family. The records are None if Pi-hole was not
        read.
        """
        self._snapshot = snapshot
        self._settings = settings
        self._notices = notices
        self._memory = memory
        self._is_read = snapshot.records is not None
        self._ours: dict[str, dict[HostFamily, LiveRecord]] = {}
        self._others: dict[HostFamily, list[LiveRecord]] = {}
        for record in sorted(snapshot.records or (), key=RECORD_ORDER):
            if record.ours:
                # An interrupted update leaves two records of one family. Only one can be declared.
                self._ours.setdefault(record.host, {}).setdefault(record.key, record)
            else:
                self._others.setdefault(record.key, []).append(record)
        self._refused: list[RefusedClaim] = []
        self._hosts_with_foreign_record: set[str] = set()

    def plan_records(self, requests: DnsRequests) -> Desired:
        """Return the DNS records that should exist, and the requests that are refused.

        A live record that nobody requests stays if it may belong to a source whose hosts pic cannot
        read.
        """
        by_host: dict[str, list[DnsRequest]] = {}
        for request in requests.requests:
            by_host.setdefault(request.host, []).append(request)
        records: list[Record] = []
        for host_requests in by_host.values():
            records += self._plan_host_records(_sort_owners_first(host_requests, self._memory))
        perhaps_wanted_ids = set(
            map(make_record_id, find_perhaps_wanted_records(self._snapshot, self._memory))
        )
        for host in self._ours.keys() - by_host.keys():
            for live in self._ours[host].values():
                # `doubt` is set if the record's marker does not prove that it is ours.
                if make_record_id(live) in perhaps_wanted_ids and not live.doubt:
                    records.append(Record(host, live.ip, (), kept=True))
        conflicting_hosts = (
            claim.host for claim in self._refused if claim.problem.reason is Reason.HOST_CONFLICT
        )
        return Desired(
            records=tuple(sorted(records, key=RECORD_ORDER)),
            refused_records=(*requests.refused, *self._refused),
            conflicts=frozenset(conflicting_hosts),
            foreign_records=frozenset(self._hosts_with_foreign_record),
            perhaps_wanted=frozenset(perhaps_wanted_ids),
        )

    def _plan_host_records(self, requests: Sequence[DnsRequest]) -> Iterator[Record]:
        """Yield the DNS records of one host, given its requests in order of precedence.

        The first request wins, and requests for other addresses are refused. An unreadable request
        has None as its `addresses`. It wins only if the host has live records of ours, which then
        stay as they are. A source that is being deleted gets no new record.
        """
        host = requests[0].host
        live_addresses = [live.ip for live in self._ours.get(host, {}).values()]
        if self._is_read and not live_addresses:
            requests = list(self._refuse_sources_being_deleted(requests))
        self._refused += (
            RefusedClaim(request.ingress, host, request.problem)
            for request in requests
            if request.problem
        )
        winner = next(
            (request for request in requests if request.addresses is not None or live_addresses),
            None,
        )
        if winner is None:
            return
        # A record keeps its address while the proxy has it, so a node that returns changes nothing.
        winner = winner.with_preferred_addresses(
            live_addresses or self._list_remembered_addresses(host)
        )
        is_kept = winner.addresses is None
        addresses = tuple(live_addresses) if winner.addresses is None else winner.addresses
        requests = [request.with_preferred_addresses(addresses) for request in requests]
        # Several Ingresses own a record together if they request the same addresses.
        agreeing = [
            request for request in requests if request.addresses in (winner.addresses, addresses)
        ]
        owners = tuple(dict.fromkeys(request.ingress.owner for request in agreeing))
        for request in requests:
            if request.addresses is not None and request not in agreeing:
                message = (
                    f"the DNS record of {host} belongs to {winner.ingress.about.title}, which had"
                    " it first and requests another address"
                )
                self._refuse_request(
                    request.ingress, host, Problem(Reason.HOST_CONFLICT, message, host)
                )
        # A shadow is something that Pi-hole prefers to the record, such as a CNAME.
        if shadow := self._snapshot.shadows.get(host):
            message = f"Pi-hole answers {host} with {shadow}, so pic's record has no effect"
            self._notices.add(winner.ingress, Problem(Reason.RECORD_SHADOWED, message, host))
        for address in addresses:
            record = winner.with_trusted_proxy(Record(host, address, owners, kept=is_kept))
            if self._may_declare(record, winner.ingress):
                self._report_doubts(agreeing)
                yield record

    def _report_doubts(self, requests: Sequence[DnsRequest]) -> None:
        """Tell each source of a record if its address may not serve that source."""
        for request in requests:
            if doubt := check_default_address(request, self._settings):
                self._notices.add(request.ingress, doubt)

    def _refuse_request(self, ingress: Ingress, host: str, problem: Problem) -> None:
        """Note that a source does not get the DNS record of a host, and warn the source."""
        self._refused.append(RefusedClaim(ingress, host, problem))
        self._notices.add(ingress, problem)

    def _list_remembered_addresses(self, host: str) -> list[str]:
        """Return the addresses that the register has for the DNS records of a host."""
        entries = (self._memory.find_record_entry(f"{host}/{family}") for family in Family)
        return [entry.ip for entry in entries if entry]

    def _refuse_sources_being_deleted(self, requests: Iterable[DnsRequest]) -> Iterator[DnsRequest]:
        """Refuse the requests of sources that Kubernetes is deleting, and yield all others."""
        for request in requests:
            ingress = request.ingress
            host = request.host
            if ingress.going:
                effect = f"pic creates no DNS record for {host}"
                notice = deletions.make_source_notice(ingress, ingress.going, host, effect, "")
                self._notices.put(notice)
                self._refused.append(
                    RefusedClaim(ingress, host, Problem(notice.reason, notice.message))
                )
            else:
                yield request

    def _may_declare(self, record: Record, ingress: Ingress) -> bool:
        """Say whether pic may declare a record, and report conflicts with the records of others.

        It may not if another stack had the record first. Nor may it if the record is new, and
        someone else has a record of that host and family which pic may not take over.
        """
        others = self._others.get(record.key, [])
        is_live = record.key in self._ours.get(record.host, {})
        memory = self._memory
        if memory.other_stacks and self._is_read:
            stack_problem = stack_conflicts.find_conflict(record, others, memory, is_live=is_live)
            if stack_problem and stack_problem.reason is Reason.HOST_CONFLICT:
                self._refuse_request(ingress, record.host, stack_problem)
                return False
            if stack_problem:
                self._notices.add(ingress, stack_problem)
                return True
        if record.kept or not others or _are_from_former_id(record, others, memory):
            return True
        problem = self._make_foreign_record_problem(record, others, is_live=is_live)
        self._notices.add(ingress, problem)
        if problem.reason is Reason.RECORD_TAKEN_OVER:
            return True
        self._hosts_with_foreign_record.add(record.host)
        if not is_live:
            self._refused.append(RefusedClaim(ingress, record.host, problem))
        return is_live

    def _make_foreign_record_problem(
        self, record: Record, others: Sequence[LiveRecord], *, is_live: bool
    ) -> Problem:
        """Return the problem that other owners have records of the same host and family.

        The reason is `RECORD_TAKEN_OVER` if pic replaces them. Otherwise it is `RECORD_EXISTS` if
        one of them has the planned address, and else `RECORD_CONFLICT`.

        Args:
            record: The planned record.
            others: The records of others, sorted by address.
            is_live: Whether this stack also has a live record of that host and family.
        """
        name = make_record_id(record)
        holder = conflicts.find_holder(self._memory.list_other_stack_records(name))
        message = _describe_foreign_records(others, holder.stack if holder else "")
        mode = self._settings.pihole_take_over
        if any(other.ip == record.ip for other in others):
            reason, effect = Reason.RECORD_EXISTS, "pic leaves that line unchanged"
            if not is_live:
                was_taken = self._was_taken(name, others[0], holder)
                reason, effect = _decide_equal_record(others, mode, was_taken=was_taken)
            return Problem(reason, f"{message}. {effect}", record.host)
        if not is_live:
            reason, effect = _decide_differing_record(others, mode)
        elif record.host in self._snapshot.shadows:
            reason, effect = Reason.RECORD_CONFLICT, "Pi-hole has both"
        else:
            reason, effect = Reason.RECORD_CONFLICT, "Pi-hole answers with both"
        message += f", but the Ingress requests {record.ip}"
        return Problem(reason, f"{message}. {effect}", record.host)

    def _was_taken(
        self, name: str, other: LiveRecord, holder: OtherStackEntry[RecordEntry] | None
    ) -> bool:
        """Say whether this stack had a record before the stack whose marker its line has now.

        Two stacks with `pic:piholeTakeOver` would otherwise take it from each other in every run.
        `holder` is the entry of the other stack, if that one is in this cluster.
        """
        memory = self._memory
        stack = memory.ownership.stack
        own = memory.stored.records.get(name)
        if own is None or not other.stack_id:
            return False
        # The register is written first, so the entry may stem from an unfinished take-over.
        if holder:
            return not holder.precedes(own, stack)
        return name not in self._snapshot.failures.get(stack, {})


def _are_from_former_id(record: Record, others: Sequence[LiveRecord], memory: Memory) -> bool:
    """Say whether this stack itself wrote the conflicting records `others`, under a former id.

    The user says so by naming this stack in `pic:adoptFrom` and setting `pic:piholeTakeOver` to
    pic. Each record must have another stack's marker and a line of its own in Pi-hole.
    """
    mode = memory.limits.settings.pihole_take_over
    # An inferred record is known only by its marker, which is too little proof.
    if (
        not memory.has_new_id
        or mode is not TakeOver.PIC
        or memory.is_inferred(make_record_id(record))
    ):
        return False
    return all(other.maker is Maker.OTHER_STACK and other.alone for other in others)


def report_lost_records(
    request: PlanRequest, planned: Iterable[Record], notices: NoticeLog
) -> None:
    """Report the planned records that the register has and Pi-hole does not.

    A Pi-hole whose pihole.toml is mounted as a file accepts each write and loses it when it starts
    again: it replaces the file, which a mount does not allow. No response of its API shows that.

    Records whose write failed, or that the register marks as removed (`gone`), do not count. Lines
    that a user has edited in Pi-hole are reported too.
    """
    memory = request.memory
    snapshot = request.snapshot
    if snapshot.records is None or memory.stored.status is not RegisterStatus.READ:
        return
    _report_edited_lines(request, snapshot.records, notices)
    live = {make_record_id(record) for record in snapshot.records}
    entries = memory.stored.records
    # The register is written first, so it also has the records that Pi-hole then rejected.
    failed = snapshot.failures.get(memory.ownership.stack, {})
    remembered = [
        name for name in map(make_record_id, planned) if name in entries and name not in failed
    ]
    lost = sorted(name for name in remembered if name not in live and not entries[name].gone)
    if lost:
        shown = markers.format_name_list(lost)
        message = f"Pi-hole lacks {len(lost)} of the records that pic created: {shown}"
        about = Ref("Pi-hole", "", request.settings.pihole_url)
        notices.put(Notice(Reason.RECORDS_LOST, about, message))


def _report_edited_lines(
    request: PlanRequest, live: Sequence[LiveRecord], notices: NoticeLog
) -> None:
    """Report pic's records whose line in Pi-hole now has a name that a user has added.

    A line has one address and its names. After such an edit, pic no longer manages the record.
    """
    ours = {make_record_id(record) for record in live if record.ours}
    registered = {
        (entry.record, entry.ip)
        for entry in request.memory.stored.records.values()
        if not entry.gone
    }
    shared = (record for record in live if not record.alone and record.maker is Maker.UNKNOWN)
    if (
        edited := {
            make_record_id(record)
            for record in shared
            if (make_record_id(record), record.ip) in registered
        }
        - ours
    ):
        message = (
            f"the line of {markers.format_name_list(edited)} was edited in Pi-hole, so pic no"
            " longer changes or deletes it. Delete the line, put your own names on another line,"
            f" and {wording.advise(Deploy())}"
        )
        about = Ref("Pi-hole", "", request.settings.pihole_url)
        notices.put(Notice(Reason.RECORD_LINE_EDITED, about, message))
