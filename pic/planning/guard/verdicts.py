"""Finds the changes of a plan that need an approval, and gives each its verdict.

A verdict is the kind of a change, such as moved, retargeted or removed. Most kinds have a limit in
the settings. If a run exceeds a limit, all its changes of that kind need an approval.
"""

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
    """Applies the limits to the hosts of a plan, or to its DNS records. Each counts separately.

    Attributes:
        removed: The subjects that pic would remove. That includes those that their owner has given
            up, until their move is among `approved_moves`.
        nothing_survives: Whether every live subject would be removed, and none of their sources
            gets another. Such a run is refused.
        unapproved_widenings: The widenings that the limit lets through without an approval.
        changes: The changes that need an approval.
    """

    def __init__(
        self,
        request: PlanRequest,
        subjects: HostSubjects | RecordSubjects,
        desired: Desired,
        approved_moves: Collection[str] = (),
    ) -> None:
        self._request, self._desired = request, desired
        self._subjects, self._limits = subjects, request.memory.limits
        self._moves = self._held_by_limit(self._moved(), self._limits.moves)
        self._given_up = ids_of(it for it in self._moves if it.is_given_up)
        self._changing_namespace = ids_of(
            it for it in self._moves if it.subject.planned_move() and not it.foreign_locks
        )
        staying = subjects.planned.keys() - self._given_up.difference(approved_moves)
        self.removed: list[Subject] = list(subjects.removed(staying))
        self.nothing_survives = (
            not all(it.is_awaited or self.is_exempt(it) for it in self.removed)
            and subjects.live_ids.isdisjoint(staying)
            and not subjects.any_source_stays(staying)
            and not self._are_dropped_by_program()
        )
        self.unapproved_widenings: list[GuardedChange] = []
        self.changes = self._changes()

    def _are_dropped_by_program(self) -> bool:
        """Say whether the component's `ingresses` no longer ask for any removed host.

        The removal is then intended: a wrong class or namespace leaves the hosts in `ingresses`.
        """
        snapshot = self._request.snapshot
        asked = {host for source in snapshot.ingresses for host in source.hosts}
        # The id of a record is its host with a suffix, such as `/A`.
        removed_hosts = (it.id.partition("/")[0] for it in self.removed)
        # `is_chosen` says that a user's program has named the sources.
        return snapshot.is_chosen and asked.isdisjoint(removed_hosts)

    def _changes(self) -> list[GuardedChange]:
        """Return the changes of every verdict that need an approval."""
        return [
            *self._moves,
            *server_names.changes(self._request, self._subjects, ids_of(self._moves)),
            *self._widened(),
            *self._held_by_limit(self._retargeted(), self._limits.retargeted(self._subjects.count)),
            *self._awaited_removals(),
            # A run that removes everything is refused as a whole, so it holds no single removal.
            *(() if self.nothing_survives else self._held_removals()),
        ]

    def _awaited_removals(self) -> Iterator[GuardedChange]:
        """Yield the removals of subjects whose source may still arrive. No limit allows those.

        That is so after the cluster was rebuilt, or pic has lost its register and its state.
        """
        for subject in self.removed:
            if subject.is_awaited and not self.is_exempt(subject):
                change = _removal(Verdict.REMOVED, subject, _AWAITED)
                yield replace(change, meanwhile="stays as it is")

    def is_exempt(self, subject: Subject) -> bool:
        """Say whether a removal is exempt from the limits, which is so in these cases.

        - Its sources have switched the subject off, or are in a preview environment.
        - Another stack had the subject first.
        - The subject is a port that must close, or the host of Pangolin's API.
        """
        if self._is_api_host(subject):
            return True
        # An unknown owner counts as "", since `all` would be true for no owners. A subject whose
        # source may still arrive is never taken for a preview.
        owners = subject.owners or ("",)
        is_preview = not subject.is_awaited and all(map(self._limits.is_ephemeral, owners))
        is_intended = self._subjects.is_disabled(subject) or self._is_closed_port(subject)
        return is_preview or is_intended or self._subjects.loses_conflict(subject)

    def _is_closed_port(self, subject: Subject) -> bool:
        """Say whether a subject is a port that must be removed, as Pangolin cannot block ports.

        A port must close if its Service asks for protection or is off, or the port policy forbids
        it.
        """
        port, policy = subject.port, self._request.settings.port_policy
        if port is None or not subject.namespace:
            return False
        is_closed_by_service = (subject.namespace, subject.id) in self._desired.closed_ports
        return is_closed_by_service or not allows(policy, subject.namespace, port)

    def _is_api_host(self, subject: Subject) -> bool:
        """Say whether a subject is the host of Pangolin's API, which no hold may keep published."""
        return subject.id == api_host.of(self._request.settings)

    def _moved(self) -> Iterator[GuardedChange]:
        """Yield each change that takes a subject, its tunnel or its Secret to another namespace.

        With `pic:hostPolicy`, that policy decides which namespace may have a host, and not the
        guard.
        """
        for subject in self._subjects.known.values():
            if move := subject.planned_move():
                difference, for_digest, reason = move
                if subject.is_awaited:
                    # Its owner may still arrive, so pic cannot know that it has given the host up.
                    yield GuardedChange(
                        Verdict.MOVED,
                        subject,
                        difference,
                        reason,
                        difference_0_2=for_digest,
                        ignores_limit=True,
                    )
                # That policy has no say over ports.
                elif self._request.settings.host_policy is None or subject.port:
                    reason = reason if subject.live else f"the name is still reserved, and {reason}"
                    is_given_up = self._subjects.is_given_up(subject.id)
                    yield GuardedChange(
                        Verdict.MOVED, subject, difference, reason, is_given_up, for_digest
                    )
            elif tunnels := subject.other_tunnel():
                reason = "the new tunnel is in another namespace"
                yield GuardedChange(
                    Verdict.MOVED, subject, tunnels, reason, meanwhile=f"stays with {tunnels[0]}"
                )
            if isinstance(subject, HostSubject) and (secrets := subject.foreign_secrets()):
                yield _foreign_secrets_change(subject, secrets)

    def _widened(self) -> list[GuardedChange]:
        """Return the widenings to hold, and put the others into `unapproved_widenings`.

        DNS records have no access, so for them the result is empty.
        """
        hosts = self._subjects
        if not isinstance(hosts, HostSubjects):
            return []
        entries = (it for it in hosts.entries if not it.gone)
        changes = list(widened_hosts.changes(self._request, hosts, self._changing_namespace))
        if not changes:
            return []
        # The limit is a share of the protected hosts: those for which `OPEN` would be a widening.
        protected = sum(bool(widenings(it.policy, OPEN)) for it in entries)
        held = self._held_by_limit(changes, self._limits.weakened(protected))
        # The digest of a move has shown the access in the new namespace.
        decided = ids_of(held) | self._desired.approved_moves.keys()
        self.unapproved_widenings = [it for it in changes if it.subject.id not in decided]
        return held

    def _held_by_limit(self, changes: Iterable[GuardedChange], limit: float) -> list[GuardedChange]:
        """Return all changes if they exceed the limit, or else those that are held regardless.

        Those are the changes that no limit allows, and the ones that an earlier run has held.
        """
        listed, memory = list(changes), self._request.memory
        if len(listed) > limit:
            return listed
        return [it for it in listed if it.ignores_limit or hold_marks.is_marked(it, memory)]

    def _retargeted(self) -> Iterator[GuardedChange]:
        """Yield a change for each subject that would lose a backend, a site or its address."""
        # The approval of a move covers the backends of the new namespace.
        # A change with `foreign_locks` is only about a Secret, and moves no backend.
        moving = ids_of(it for it in self._moves if not it.foreign_locks)
        moving |= self._desired.approved_moves.keys()
        for subject in self._subjects.known.values():
            if subject.id not in moving and (addresses := subject.other_address()):
                shown = addresses
                if isinstance(subject, HostSubject):
                    shown = subject.with_tunnels(addresses)
                reason = self._subjects.why_retargeted()
                yield GuardedChange(
                    Verdict.RETARGETED, subject, shown, reason, difference_0_2=addresses
                )

    def _held_removals(self) -> Iterator[GuardedChange]:
        """Yield the removals to hold: those outside `pic:namespaces`, and those over the limit."""
        counted = {}
        for subject in self.removed:
            # A removal whose source may still arrive is held elsewhere. The host of Pangolin's API
            # and a port that must close are never held.
            if subject.is_awaited or self._is_api_host(subject) or self._is_closed_port(subject):
                continue
            namespaces = subject.namespace, *subject.owners
            if outside := [it for it in namespaces if is_outside(it, self._request.settings)]:
                reason = f"{wording.setting('namespaces')} does not list {outside[0]}"
                yield _removal(Verdict.OUTSIDE, subject, reason)
            elif not self.is_exempt(subject):
                counted[subject.id] = subject
        if counted:
            yield from self._removed_over_limit(counted)

    def _removed_over_limit(self, counted: Mapping[str, Subject]) -> Iterator[GuardedChange]:
        """Yield the removals among `counted` that the limit holds, now or since an earlier run.

        `counted` has the subjects to remove that are not exempt, by id. A removal `passes_in_time`
        if it exceeds the limit only together with the earlier ones in `pic:removalWindow`.
        """
        subjects, memory = self._subjects, self._request.memory
        planned = [Removal(it.id, min(it.owners, default="")) for it in counted.values()]
        over_limit = set(
            removals.beyond_limits(planned, subjects.entries, memory, subjects.live_counts)
        )
        # These exceed the limit on any day, even without the earlier removals of the window.
        present = [it for it in subjects.entries if not it.gone]
        over_limit_alone = set(
            removals.beyond_limits(planned, present, memory, subjects.live_counts)
        )
        for removal in planned:
            subject, reason = counted[removal.name], subjects.why_removed()
            if subject.live and (cause := self._desired.removal_reasons.get(subject.live.key)):
                reason = f"{cause.text}, but {reason}"
            change = _removal(Verdict.REMOVED, subject, reason)
            if removal in over_limit:
                yield replace(change, passes_in_time=removal not in over_limit_alone)
            elif hold_marks.is_marked(change, memory):
                yield change


def _foreign_secrets_change(host: HostSubject, secrets: Mapping[Part, str]) -> GuardedChange:
    """Return the change by which a Secret of another namespace would decide who reaches a host.

    `secrets` has the Secret of each such lock. The change counts as a move, because another
    namespace gains control of the host.
    """
    named = " and ".join(f"Secret {it}" for it in sorted(set(secrets.values())))
    reason = f"a route of another namespace asks that {named} decides who gets in"
    difference = host.place, named
    return GuardedChange(Verdict.MOVED, host, difference, reason, foreign_locks=frozenset(secrets))


def _removal(verdict: Verdict, subject: Subject, reason: str) -> GuardedChange:
    """Return the change that removes a subject, with the verdict removed or outside.

    Its old value is the subject's `place`, such as `shop (login)` or a record's address, and its
    new value is empty. `digest_place` is the same in the words that the digests of release 0.2
    hash.
    """
    return GuardedChange(
        verdict, subject, (subject.place, ""), reason, difference_0_2=(subject.digest_place, "")
    )
