"""Decides what to declare for a host while changes of it wait.

A hold freezes only its own subject: a held move keeps the namespace, a held retarget the address,
and a held weakening the protection. Whatever closes goes through. Protection that cannot be written
is never an error: the host is *withheld*, which means blocked, or not published if it is gone.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from pic.core.frozen import frozen
from pic.model.access import NO_ACCESS, Access
from pic.model.notices import Notice, Reason, Verdict
from pic.model.plan import LiveResource, Record, Resource
from pic.model.policy import AccessPolicy, Part
from pic.model.widening import restrict, widenings
from pic.planning.guard.subjects import (
    REMOVALS,
    GuardedChange,
    HostSubject,
    HostSubjects,
    RecordSubject,
)
from pic.planning.hosts import private, weakening
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import moves
from pic.planning.ownership.inventory import live_form
from pic.planning.ownership.next_register import Withheld


@frozen
class Hold:
    """What becomes of a host.

    Attributes:
        resource: What to declare; None for nothing.
        withheld: What the register has to remember instead; None if that is the declaration.
    """

    resource: Resource | None
    withheld: Withheld | None = None


@dataclass
class PlanBuilder:
    """What a run declares, while the guard works on it.

    Attributes:
        resources: By host, like `withheld`.
        records: By their id.
        untouched: The hosts and records whose entry in the register stays exactly as it is.
    """

    resources: dict[str, Resource]
    records: dict[str, Record]
    withheld: dict[str, Withheld] = field(default_factory=dict)
    untouched: set[str] = field(default_factory=set)

    def put(self, host: str, result: Hold) -> None:
        """Replace what becomes of a host."""
        self.resources.pop(host, None)
        self.withheld.pop(host, None)
        if result.resource:
            self.resources[host] = result.resource
        if result.withheld:
            self.withheld[host] = result.withheld

    def hold(self, waiting: Sequence[GuardedChange]) -> None:
        """Take out the changes that wait."""
        of_hosts: dict[str, list[GuardedChange]] = {}
        # What moves away may have to stay, as a removal.
        for change in sorted(waiting, key=lambda it: not it.vacates):
            if isinstance(change.subject, HostSubject):
                of_hosts.setdefault(change.subject.id, []).append(change)
            else:
                self._hold_record(change, change.subject)
        for host, changes in of_hosts.items():
            self.put(host, hold(changes))

    def _hold_record(self, change: GuardedChange, subject: RecordSubject) -> None:
        """Plan a record as it is. One that is gone is not made again."""
        if subject.live is None or change.vacates:
            self.records.pop(subject.id, None)
            return
        # A record that would also move stays with the namespace whose address it has.
        keeps_owners = change.verdict is Verdict.RETARGETED and not subject.claim()
        owners = self.records[subject.id].owners if keeps_owners else ()
        self.records[subject.id] = Record(subject.live.host, subject.live.ip, owners, held=True)

    def block_unfinished_moves(self, hosts: HostSubjects, notices: NoticeLog) -> None:
        """Block each host that has to stay as it is, with parts of two namespaces."""
        for resource in [it for it in self.resources.values() if it.held and not it.port]:
            host = hosts.live(resource.host)
            if host is None or not host.is_moving:
                continue
            locks = {*resource.spec.access.locks, *host.ending}
            if locks or host.has_former_backend:
                self.put(host.id, _between_namespaces(resource, host, sorted(locks)))
                message = (
                    f"{host.id} is blocked, because its move to namespace {host.owners[0]} was"
                    " interrupted. pic finishes the move once the host has no other problem"
                )
                notices.put(Notice(Reason.HOST_FAILED, host.about, message, host.id))


def _between_namespaces(resource: Resource, host: HostSubject, locks: Sequence[str]) -> Hold:
    """Block a host, and end the passwords that may belong to either namespace."""
    policy = replace(resource.spec.policy, blocked=True)
    for lock in locks:
        # Should someone lift the block, visitors still meet a login.
        policy = replace(policy.setting(Part(lock), None), sso=True)
    blocked = replace(resource, spec=resource.spec.with_policy(policy))
    return Hold(blocked, Withheld(blocked, host.approved))


def hold(changes: Sequence[GuardedChange]) -> Hold:
    """Return what becomes of a host, given all changes of it that wait."""
    hosts = {it.verdict: it.subject for it in changes if isinstance(it.subject, HostSubject)}
    if removed := next((hosts[it] for it in REMOVALS if it in hosts), None):
        return as_it_is(removed)
    host = next(iter(hosts.values()))
    resource, live = host.planned, host.live
    if resource is None or Verdict.SHADOWING in hosts or any(it.vacates for it in changes):
        return Hold(None)
    foreign = [lock for it in changes for lock in it.foreign_locks]
    is_only_access = all(it.is_about_access for it in changes)
    if host.is_moved_by(resource) and not is_only_access:
        return as_it_is(host) if foreign else _unmoved(resource, host)
    parts = frozenset(part for it in changes for part in it.parts)
    wanted = weakening.after(resource, host.current)
    if foreign:
        # The guard has judged the access with these locks. Without them, nothing may open.
        parts |= frozenset(Part) - {Part.BLOCKED, Part.ENABLED}
        wanted = _without_locks(resource, host, foreign)
    limit = wanted.taking(host.approved, parts)
    if host.current is None and (foreign or any(it.ignores_limit for it in changes)):
        # A copy of what others had set would be pic's own, which the settings may allow to end.
        return Hold(None, Withheld(resource, limit))
    if not is_only_access:
        if live is None:
            return Hold(None)
        resource = _at_its_address(resource, live, is_private=wanted.private)
    return _restricted(resource, host, limit, wanted)


def _unmoved(resource: Resource, host: HostSubject) -> Hold:
    """Keep a host where it is. Owners who only ask for another way to it can still close it."""
    # A move is one step. The access of the new namespace must not open the old backend.
    if host.live is None or moves.changes_owners(host.entry, resource):
        return as_it_is(host)
    wanted = weakening.after(resource, host.current)
    return _restricted(live_form(host.live), host, host.approved, wanted)


def _without_locks(resource: Resource, host: HostSubject, locks: Sequence[Part]) -> AccessPolicy:
    """Return what would be in force if a resource did not ask for some locks."""
    left = weakening.surviving(resource, host.current)
    policy = weakening.after(resource, host.current).taking(
        replace(left, managed=frozenset()), locks
    )
    for lock in host.approved.managed.intersection(locks):
        policy = policy.setting(lock, None)
    return policy


def as_it_is(host: HostSubject) -> Hold:
    """Keep a host in its live form. Someone may have edited it, so what was approved counts."""
    if host.live is None:
        return Hold(None)
    resource = live_form(host.live)
    return _restricted(resource, host, host.approved, weakening.after(resource, host.live))


def _at_its_address(resource: Resource, live: LiveResource, *, is_private: bool) -> Resource:
    """Return a host that leads where it does now, with a visibility if it can have that there."""
    kept = live_form(live)
    if resource.namespace == kept.namespace:
        # A live resource in Pangolin has no owners, and the register would forget its source.
        kept = replace(
            kept, owners=resource.owners, labels=resource.labels, tenants=resource.tenants
        )
    spec = kept.spec
    if is_private == bool(spec.access.private):
        return kept
    if is_private and (not spec.targets or private.beyond(spec.access, spec.targets)):
        return kept
    access = Access(private=True) if is_private else NO_ACCESS
    targets = tuple(replace(it, health=None) for it in spec.targets)
    return replace(kept, spec=replace(spec, access=access, targets=targets))


def _restricted(
    resource: Resource, host: HostSubject, limit: AccessPolicy, wanted: AccessPolicy
) -> Hold:
    """Declare what is wanted as far as it lets in nobody whom a limit keeps out."""
    policy, live = restrict(limit, wanted), host.current
    if policy.private != bool(resource.spec.access.private) and live:
        resource = _at_its_address(resource, live, is_private=policy.private)
    # What pic has set and the policy no longer has must end, and not just be forgotten.
    is_kept = live is not None and weakening.keeps(resource, live)
    policy = replace(policy, managed=policy.managed | (limit.managed if is_kept else set()))
    spec = resource.spec.with_policy(_writable(policy, wanted, resource, host))
    declared = replace(resource, spec=spec)
    result = weakening.after(declared, live)
    if policy.private == result.private and not widenings(limit, result):
        return Hold(declared)
    if policy.emails == ():
        # The register cannot say that a whitelist is on and empty.
        policy = policy.setting(Part.EMAILS, limit.emails)
    if live is None or not weakening.keeps(declared, live):
        return Hold(None, Withheld(resource, replace(limit, managed=policy.managed)))
    # Should someone lift the block, visitors still meet a login.
    http = replace(spec.http, block_access=True, sso=spec.http.sso or not result.has_login)
    blocked = replace(declared, spec=replace(spec, http=http))
    return Hold(blocked, Withheld(blocked, replace(policy, private=result.private)))


def _writable(
    policy: AccessPolicy, wanted: AccessPolicy, resource: Resource, host: HostSubject
) -> AccessPolicy:
    """Return a policy without the passwords that pic can neither write nor leave in place.

    pic reads a Secret only while a source names it, and never gives one to another namespace.
    """
    is_own = not moves.is_move(host.entry, resource) and not host.entry.withheld
    if host.is_moving:
        is_own = False  # the password in Pangolin may still be that of the former namespace
    in_place = weakening.surviving(resource, host.current).locks if is_own else {}
    for lock, stamp in policy.locks.items():
        if stamp and stamp != wanted.locks.get(lock) and lock not in in_place:
            policy = policy.setting(lock, None)
    return policy
