"""Finds the changes of a plan that need an approval, and gives each its verdict."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from pic.core import wording
from pic.model.notices import Verdict
from pic.model.policy import OPEN, Part
from pic.model.widening import widenings
from pic.planning.desired import Desired
from pic.planning.guard import hold_marks, removals, server_names, widened_hosts
from pic.planning.guard.removals import Removal
from pic.planning.guard.subjects import (
    GuardedChange,
    HostSubject,
    HostSubjects,
    RecordSubjects,
    Subject,
    ids_of,
    is_outside,
)
from pic.planning.hosts import api_host
from pic.planning.ownership.memory import PlanRequest
from pic.settings.ports import allows

_AWAITED = (
    "nothing asks for it, but its source may still arrive, because the cluster was rebuilt or pic"
    " has lost its register and its state"
)


class Verdicts:
    """Decides about the subjects of one kind: each limit counts hosts and records separately.

    Attributes:
        gone: What pic would remove. That includes what waits to move, unless it is `permitted`.
        nothing_survives: Whether that is all that is live, and no Ingress of it keeps anything.
        opened: The weakenings that the limit lets through.
        changes: Every change that a limit does not let through.
    """

    def __init__(
        self,
        request: PlanRequest,
        subjects: HostSubjects | RecordSubjects,
        desired: Desired,
        permitted: Collection[str] = (),
    ) -> None:
        self._request, self._desired = request, desired
        self._subjects, self._limits = subjects, request.memory.limits
        self._moves = self._beyond(self._moved(), self._limits.moves)
        self._vacating = ids_of(it for it in self._moves if it.vacates)
        self._claimed = ids_of(
            it for it in self._moves if it.subject.claim() and not it.foreign_locks
        )
        staying = subjects.planned.keys() - self._vacating.difference(permitted)
        self.gone: list[Subject] = list(subjects.gone(staying))
        self.nothing_survives = (
            not all(it.is_awaited or self.is_free(it) for it in self.gone)
            and subjects.live_ids.isdisjoint(staying)
            and not subjects.keep_a_source(staying)
            and not self._are_dropped()
        )
        self.opened: list[GuardedChange] = []
        self.changes = self._changes()

    def _are_dropped(self) -> bool:
        """Say whether the component's `ingresses` no longer ask for any removed host.

        The removal is then intended: a wrong class or namespace leaves the hosts in `ingresses`.
        """
        snapshot = self._request.snapshot
        asked = {host for source in snapshot.ingresses for host in source.hosts}
        return snapshot.is_chosen and asked.isdisjoint(it.id.partition("/")[0] for it in self.gone)

    def _changes(self) -> list[GuardedChange]:
        return [
            *self._moves,
            *server_names.changes(self._request, self._subjects, ids_of(self._moves)),
            *self._weakened(),
            *self._beyond(self._retargeted(), self._limits.retargeted(self._subjects.count)),
            *self._awaited(),
            # `pic.planning.guard.refusals` stops such a run as a whole.
            *(() if self.nothing_survives else self._removed()),
        ]

    def _awaited(self) -> Iterator[GuardedChange]:
        """Yield the removals that would rest on a guess. No limit lets them through."""
        for subject in self.gone:
            if subject.is_awaited and not self.is_free(subject):
                change = _removal(Verdict.REMOVED, subject, _AWAITED)
                yield replace(change, meanwhile="stays as it is")

    def is_free(self, subject: Subject) -> bool:
        """Say whether no limit counts a removal: its owner wants it, or another stack has it."""
        if self._is_api(subject):
            return True
        owners = subject.owners or ("",)
        is_ephemeral = not subject.is_awaited and all(map(self._limits.is_ephemeral, owners))
        is_wanted = self._subjects.is_disabled(subject) or self._is_closed(subject)
        return is_ephemeral or is_wanted or self._subjects.yields(subject)

    def _is_closed(self, subject: Subject) -> bool:
        """Say whether a port goes in place of a block, which Pangolin does not have for ports."""
        port, policy = subject.port, self._request.settings.port_policy
        if port is None or not subject.namespace:
            return False
        is_protected = (subject.namespace, subject.id) in self._desired.closed_ports
        return is_protected or not allows(policy, subject.namespace, port)

    def _is_api(self, subject: Subject) -> bool:
        """Say whether it is the host of Pangolin's API, which no hold may keep published."""
        return subject.id == api_host.of(self._request.settings)

    def _moved(self) -> Iterator[GuardedChange]:
        for subject in self._subjects.known.values():
            if claim := subject.claim():
                places, named, reason = claim
                if subject.is_awaited:
                    # Its owner may still arrive, so pic cannot know that it has given the host up.
                    yield GuardedChange(
                        Verdict.MOVED, subject, places, reason, named=named, ignores_limit=True
                    )
                elif self._request.settings.host_policy is None or subject.port:
                    reason = reason if subject.live else f"the name is still reserved, and {reason}"
                    vacates = self._subjects.may_vacate(subject.id)
                    yield GuardedChange(Verdict.MOVED, subject, places, reason, vacates, named)
            elif tunnels := subject.other_tunnel():
                reason = "the new tunnel is in another namespace"
                yield GuardedChange(
                    Verdict.MOVED, subject, tunnels, reason, meanwhile=f"stays with {tunnels[0]}"
                )
            if isinstance(subject, HostSubject) and (secrets := subject.foreign_secrets()):
                yield _by_secrets(subject, secrets)

    def _weakened(self) -> list[GuardedChange]:
        hosts = self._subjects
        if not isinstance(hosts, HostSubjects):
            return []
        entries = (it for it in hosts.entries if not it.gone)
        changes = list(widened_hosts.weakened(self._request, hosts, self._claimed))
        if not changes:
            return []
        protected = sum(bool(widenings(it.policy, OPEN)) for it in entries)
        held = self._beyond(changes, self._limits.weakened(protected))
        # The digest of a move has shown the access in the new namespace.
        decided = ids_of(held) | self._desired.handovers.keys()
        self.opened = [it for it in changes if it.subject.id not in decided]
        return held

    def _beyond(self, changes: Iterable[GuardedChange], limit: float) -> list[GuardedChange]:
        """Return all changes if they exceed the limit, or else those that it does not decide."""
        listed, memory = list(changes), self._request.memory
        if len(listed) > limit:
            return listed
        return [it for it in listed if it.ignores_limit or hold_marks.is_marked(it, memory)]

    def _retargeted(self) -> Iterator[GuardedChange]:
        # The approval of a move covers the backends of the new namespace.
        moving = ids_of(it for it in self._moves if not it.foreign_locks)
        moving |= self._desired.handovers.keys()
        for subject in self._subjects.known.values():
            if subject.id not in moving and (addresses := subject.other_address()):
                shown = (
                    subject.with_tunnels(addresses)
                    if isinstance(subject, HostSubject)
                    else addresses
                )
                reason = self._subjects.why_retargeted()
                yield GuardedChange(Verdict.RETARGETED, subject, shown, reason, named=addresses)

    def _removed(self) -> Iterator[GuardedChange]:
        subjects, counted = self._subjects, {}
        for subject in (it for it in self.gone if not it.is_awaited):
            is_closed = self._is_api(subject) or self._is_closed(subject)
            places = subject.namespace, *subject.owners
            outside = [it for it in places if is_outside(it, self._request.settings)]
            if outside and not is_closed:
                reason = f"{wording.setting('namespaces')} does not list {outside[0]}"
                yield _removal(Verdict.OUTSIDE, subject, reason)
            elif not self.is_free(subject):
                counted[subject.id] = subject
        if not counted:
            return
        going = [Removal(it.id, min(it.owners, default="")) for it in counted.values()]
        memory, counts = self._request.memory, subjects.live_counts
        beyond = set(removals.beyond_limits(going, subjects.entries, memory, counts))
        # These exceed the limit on any day, even without the earlier removals of the window.
        present = [it for it in subjects.entries if not it.gone]
        too_many = set(removals.beyond_limits(going, present, memory, counts))
        for removal in going:
            subject = counted[removal.name]
            why = self._desired.departures.get(subject.live.key) if subject.live else None
            reason = f"{why.text}, but {subjects.why_removed()}" if why else subjects.why_removed()
            change = _removal(Verdict.REMOVED, subject, reason)
            if removal in beyond:
                yield replace(change, passes_in_time=removal not in too_many)
            elif hold_marks.is_marked(change, memory):
                yield change


def _by_secrets(host: HostSubject, secrets: Mapping[Part, str]) -> GuardedChange:
    named = " and ".join(f"Secret {it}" for it in sorted(set(secrets.values())))
    reason = f"a route of another namespace asks that {named} decides who gets in"
    difference = host.place, named
    return GuardedChange(Verdict.MOVED, host, difference, reason, foreign_locks=frozenset(secrets))


def _removal(verdict: Verdict, subject: Subject, reason: str) -> GuardedChange:
    return GuardedChange(
        verdict, subject, (subject.place, ""), reason, named=(subject.named_place, "")
    )
