"""Finds the changes of a plan that need an approval, and gives each its verdict.

A verdict is the kind of a risky change, such as removed, moved (to another namespace) or weakened.
A weakening, which the code calls a widening, is a change of access that may let in someone new.
Most verdicts have a limit in the settings, such as `pic:maxRemovals`. If a run exceeds a limit, all
its changes with that verdict are held: they are not deployed until a user approves them by their
digest, a code that pic prints for each.

A subject is the host or DNS record that a change is about. It is live if it is deployed, and its
sources are the Ingresses, HTTPRoutes or Services that ask for it. A subject `is_awaited` if its
source may just not have been applied yet, as in a rebuilt cluster. A host `is_closed` if an earlier
run has blocked it in place of deleting it, to preserve its settings from Pangolin's dashboard.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import compress

from pic.model.resources import LiveRecord, LiveResource
from pic.planning.desired import Desired, RemovalCause
from pic.planning.guard import hold_marks, kinds
from pic.planning.guard.findings import removals, server_names, widened_hosts
from pic.planning.guard.findings.planned_moves import find_host_move, find_record_move
from pic.planning.guard.findings.removals import Removal
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects, is_outside_namespaces
from pic.planning.guard.subjects import RecordSubject, Subject
from pic.planning.hosts import api_host
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import AutoApprove, Tenants
from pic.settings.ports import allows


class Verdicts:
    """Applies the limits to the hosts of a plan, or to its DNS records. Each counts separately.

    Attributes:
        removed: The subjects that pic would remove. They include a subject that its owner no longer
            asks for while another namespace does, unless that move is in the argument
            `approved_moves`.
        removes_all: Whether every live subject would be removed, with no sign that this is
            intended. One such sign is the argument `is_withdrawn`, which says that the only source
            of all of them is deleted or no longer asks for them (see `withdrawal`).
        nothing_survives: Whether pic refuses the whole run because of `removes_all`. For DNS
            records, it is false if the argument `hosts_survive` is true, since the refusal would
            stop the changes of those hosts too.
        any_stays: Whether the stack has subjects before and after a run that is not refused.
        unapproved_widenings: The widenings that the limit lets through without an approval.
        auto_approved: The widenings that `pic:autoApprove` lets through. These are the ones in
            which the argument `with_objections` finds no reason to ask a user.
        changes: The changes that need an approval.
    """

    def __init__(  # noqa: PLR0913 - one argument is only for hosts, and one only for records
        self,
        request: PlanRequest,
        subjects: HostSubjects | RecordSubjects,
        desired: Desired,
        approved_moves: Collection[str],
        with_objections: Callable[[list[kinds.AccessChange]], list[kinds.AccessChange]],
        *,
        hosts_survive: bool = False,
        is_withdrawn: bool = False,
    ) -> None:
        self._with_objections = with_objections
        self._request = request
        self._desired = desired
        self._subjects = subjects
        self._limits = request.memory.limits
        self._moves = self._select_held_by_limit(self._find_moves(), self._limits.max_moves)

        # If the owner no longer asks for a subject and another namespace does, the subject is
        # removed while its move waits for an approval.
        given_up = collect_subject_ids(filter(kinds.is_given_up, self._moves))
        staying = subjects.planned.keys() - given_up.difference(approved_moves)
        self.removed: list[Subject] = list(subjects.find_removed(staying))
        self._hosts_survive = hosts_survive
        self.removes_all = not is_withdrawn and self._removes_everything(staying)
        self.nothing_survives = self.removes_all and not hosts_survive
        self.any_stays = bool(subjects.live_ids and staying) and not self.nothing_survives
        self.unapproved_widenings: list[kinds.AccessChange] = []
        self.auto_approved: list[kinds.AccessChange] = []
        max_retargeted = self._limits.compute_max_retargeted(subjects.count)
        self.changes: list[GuardedChange] = [
            *self._moves,
            *server_names.find_shadowing_changes(
                request, subjects, collect_subject_ids(self._moves)
            ),
            *self._judge_widenings(),
            *self._select_held_by_limit(self._find_retargets(), max_retargeted),
            *self._find_awaited_removals(),
        ]
        # A run that removes everything is refused as a whole, so it holds no single removal.
        if not self.nothing_survives:
            self.changes.extend(self._find_held_removals())

    def _removes_everything(self, staying: set[str]) -> bool:
        """Say whether the run would remove every live subject, with no sign that this is intended.

        Such a plan usually comes from a wrong setting, such as another ingress class. `staying` has
        the ids of the subjects that exist after the run.
        """
        subjects = self._subjects
        if all(
            subject.is_awaited or subject.is_closed or self.is_exempt(subject)
            for subject in self.removed
        ):
            return False
        # A closed host does not count as surviving while the plan only repeats its live, blocked
        # form (`kept`).
        still_closed = {name for name in subjects.closed & staying if subjects.planned[name].kept}
        surviving = staying - still_closed
        if not subjects.live_ids.isdisjoint(surviving):
            return False
        # If an Ingress renames its only host, all live hosts go. But pic still exposes that
        # Ingress, so the settings are not at fault.
        if subjects.any_source_stays(surviving):
            return False
        return not self._are_dropped_by_program()

    def list_unexplained_removals(self) -> list[LiveResource | LiveRecord]:
        """Return the hosts or records because of which `removes_all` is true; else none."""
        if not self.removes_all:
            return []
        return [
            subject.live
            for subject in self.removed
            if subject.live and not (subject.is_closed or self.is_exempt(subject))
        ]

    def _are_dropped_by_program(self) -> bool:
        """Say whether a user's program has taken all removed hosts out of its `ingresses`.

        `ingresses` is an argument of pic's component, for users who run pic in their own Pulumi
        program. A removal from there is intended. After a mistake, such as a wrong class or
        namespace, the hosts would still be in that argument.
        """
        snapshot = self._request.snapshot
        asked = {host for source in snapshot.ingresses for host in source.hosts}
        # The id of a record is its host with a suffix, such as `/A`.
        removed_hosts = (subject.id.partition("/")[0] for subject in self.removed)
        # `is_chosen` says that a user's program has named the sources.
        return snapshot.is_chosen and asked.isdisjoint(removed_hosts)

    def _find_awaited_removals(self) -> Iterator[GuardedChange]:
        """Yield the removals of subjects whose source may still arrive, whatever the limit is.

        A source may still arrive after the cluster was rebuilt, or after pic has lost its register
        and its state.
        """
        for subject in self.removed:
            if subject.is_awaited and not self.is_exempt(subject):
                yield kinds.AwaitedRemoval(subject=subject)

    def is_exempt(self, subject: Subject) -> bool:
        """Say whether a removal is exempt from the limits, which is so in these cases.

        - Its sources have switched the subject off, or are in a preview environment.
        - Another stack had the subject first.
        - The subject is a port that must close, or the host of Pangolin's API.
        """
        if self._subjects.is_disabled(subject, self._desired) or self._is_closed_port(subject):
            return True
        return self.is_deleted_on_purpose(subject)

    def is_deleted_on_purpose(self, subject: Subject) -> bool:
        """Say whether pic deletes a subject at once, even if it has settings from the dashboard."""
        return (
            self._is_api_host(subject)
            or self.is_preview(subject)
            or self._subjects.loses_conflict(subject)
        )

    def is_preview(self, subject: Subject) -> bool:
        """Say whether only the preview namespaces of `pic:ephemeral` own a subject."""
        # An unknown owner counts as "", since `all` would be true for no owners. A subject whose
        # source may still arrive is never taken for a preview.
        owners = subject.owners or ("",)
        return not subject.is_awaited and all(map(self._limits.is_ephemeral, owners))

    def _is_closed_port(self, subject: Subject) -> bool:
        """Say whether a subject is a port that must be removed, as Pangolin cannot block ports.

        A port must be removed if its Service asks for protection or switches pic off, or if the
        port policy forbids the port.
        """
        port = subject.port
        policy = self._request.settings.port_policy
        if port is None or not subject.namespace:
            return False
        is_closed_by_service = (subject.namespace, subject.id) in self._desired.closed_ports
        return is_closed_by_service or not allows(policy, subject.namespace, port)

    def _is_api_host(self, subject: Subject) -> bool:
        """Say whether a subject is the host of Pangolin's API, whose removal must never wait."""
        return subject.id == api_host.parse_api_host(self._request.settings)

    def _find_moves(self) -> Iterator[GuardedChange]:
        """Yield each move of a subject, its tunnel or its Secret to another namespace."""
        for subject in self._subjects.known.values():
            if isinstance(subject, RecordSubject):
                if record_move := find_record_move(subject):
                    yield from self._judge_move(record_move)
                continue
            if host_move := find_host_move(subject):
                yield from self._judge_move(host_move)
            elif tunnels := subject.find_tunnel_move():
                old, new = tunnels
                yield kinds.TunnelMove(subject=subject, old_tunnel=old, new_tunnel=new)
            if secrets := subject.find_foreign_secrets():
                yield kinds.ForeignSecrets(subject=subject, secrets=secrets)

    def _judge_move(self, move: kinds.OwnerChange) -> Iterator[GuardedChange]:
        """Yield the move of a subject, unless `pic:hostPolicy` alone decides it."""
        subject = move.subject
        settings = self._request.settings
        is_inherited = subject.is_closed and self._subjects.is_given_up(subject.id)
        if is_inherited and (subject.is_awaited or settings.tenants is not Tenants.ONE):
            # The closed host still has the password and the share links of its old owner, and
            # another team would get them. So the move needs an approval whatever the limit is.
            yield replace(move, ignores_limit=True, is_given_up=True)
        elif subject.is_awaited:
            # The old source may still arrive, so its owner may still want the subject, which stays
            # while the move is held. The exception is a port that must be removed, since it would
            # stay open meanwhile.
            yield replace(move, ignores_limit=True, is_given_up=self._is_closed_port(subject))
        # `pic:hostPolicy` does not cover ports.
        elif settings.host_policy is None or subject.port:
            is_given_up = self._subjects.is_given_up(subject.id)
            yield replace(move, is_only_reserved=subject.live is None, is_given_up=is_given_up)

    def _judge_widenings(self) -> list[kinds.AccessChange]:
        """Return the widenings to hold, and note which setting lets each of the others through.

        DNS records have no access, so for them the result is empty.
        """
        hosts = self._subjects
        if not isinstance(hosts, HostSubjects):
            return []
        moving = collect_subject_ids(
            move for move in self._moves if isinstance(move, kinds.HostMove)
        )
        changes = list(
            widened_hosts.find_widening_changes(self._request, hosts, moving, self._desired)
        )
        if not changes:
            return []
        changes = self._with_objections(changes)
        if self._request.settings.auto_approve is AutoApprove.EXPLICIT:
            self.auto_approved = [change for change in changes if change.objection is None]
            changes = [change for change in changes if change.objection is not None]
        held = self._select_held_by_limit(changes, self._request.settings.max_weakened)
        # The approval of a move also covers the host's access in the new namespace.
        held_or_approved = collect_subject_ids(held) | self._desired.approved_moves.keys()
        self.unapproved_widenings = [
            change for change in changes if change.subject.id not in held_or_approved
        ]
        return [replace(change, lacks_auto_approval=change.objection is None) for change in held]

    def _select_held_by_limit[ChangeT: GuardedChange](
        self, changes: Iterable[ChangeT], limit: float
    ) -> list[ChangeT]:
        """Return the changes to hold, which are all of them if there are more than `limit`.

        Within the limit, a change is held only if it always needs an approval (`ignores_limit`), or
        if an earlier run has held it and has noted that with the subject (`is_marked`). Such a
        change counts against no further change in another namespace.
        """
        listed = list(changes)
        memory = self._request.memory
        waiting = [
            change.ignores_limit or hold_marks.is_marked(change, memory) for change in listed
        ]
        waiting_counts = Counter(
            _choose_namespace(change.subject) for change in compress(listed, waiting)
        )
        further_count = waiting.count(False)
        held = []
        for change, is_waiting in zip(listed, waiting, strict=True):
            if is_waiting:
                is_only_marked = len(listed) <= limit and not change.ignores_limit
                held.append(replace(change, was_held_earlier=True) if is_only_marked else change)
            elif further_count + waiting_counts[_choose_namespace(change.subject)] > limit:
                held.append(change)
        return held

    def _find_retargets(self) -> Iterator[GuardedChange]:
        """Yield a change for each host that would lose a backend or a site of its tunnel.

        For DNS records, it yields a change for each record that would get another address.
        """
        # Skip a subject that moves to another namespace, since the approval of the move covers its
        # backends. `_moves` also has the uses of another namespace's Secret, whose approval covers
        # no backend.
        moving = collect_subject_ids(
            move for move in self._moves if not isinstance(move, kinds.ForeignSecrets)
        )
        moving |= self._desired.approved_moves.keys()
        for subject in self._subjects.known.values():
            # A held change keeps the old backend online, which must not happen to a port that its
            # owner wants removed.
            if subject.id in moving or self._is_closed_port(subject):
                continue
            if isinstance(subject, RecordSubject):
                if addresses := subject.find_address_change():
                    yield kinds.AddressChange(
                        subject=subject, old_address=addresses[0], new_address=addresses[1]
                    )
            elif specs := subject.find_backend_change():
                old, new = specs
                host_kind = self._request.settings.capabilities.host_kind
                yield kinds.BackendChange(subject=subject, old=old, new=new, host_kind=host_kind)

    def _find_held_removals(self) -> Iterator[GuardedChange]:
        """Yield the removals to hold, because they are outside `pic:namespaces` or over the limit.

        If several DNS records go and none stays, they are held whatever the limit is.
        """
        not_exempt = {}
        for subject in self.removed:
            # `_find_awaited_removals` holds the subjects whose source may still arrive. The host of
            # Pangolin's API and a port that must close are never held.
            if subject.is_awaited or self._is_api_host(subject) or self._is_closed_port(subject):
                continue
            # A closed host has passed these checks when pic closed it.
            if subject.is_closed:
                continue
            namespaces = subject.namespace, *subject.owners
            outside = [
                namespace
                for namespace in namespaces
                if namespace is not None
                and is_outside_namespaces(namespace, self._request.settings)
            ]
            if outside:
                yield kinds.OutsideRemoval(subject=subject, namespace=outside[0])
            elif not self.is_exempt(subject):
                not_exempt[subject.id] = subject
        if self.removes_all and len(not_exempt) > 1:
            yield from (
                kinds.RemovalOfAllRecords(subject=record, cause=self._find_cause(record))
                for record in not_exempt.values()
            )
        elif not_exempt:
            yield from self._find_removals_over_limit(not_exempt)

    def _find_removals_over_limit(
        self, to_remove: Mapping[str, Subject]
    ) -> Iterator[GuardedChange]:
        """Yield the removals that exceed the limit, or that an earlier run has held (`is_marked`).

        `to_remove` has the subjects that count towards the limit, by id. Earlier removals within
        `pic:removalWindow` count too. A removal that exceeds the limit only because of those gets
        `passes_in_time`, since it needs no approval once they have left the window.
        """
        subjects = self._subjects
        memory = self._request.memory
        marked = {
            name: kinds.MarkedRemoval(
                subject=subject,
                cause=self._find_cause(subject),
                may_have_been_all=self._hosts_survive,
            )
            for name, subject in to_remove.items()
        }
        new_removals = [
            Removal(name, _choose_namespace(subject), hold_marks.is_marked(marked[name], memory))
            for name, subject in to_remove.items()
        ]
        # An earlier removal stops counting once its subject is planned again (`returning`). That is
        # not so if another namespace asks for the subject, because that move may be held.
        moving = {subject.id for subject in subjects.known.values() if subject.has_planned_move}
        returning = subjects.planned.keys() - moving
        over_limit = removals.find_excess_removals(
            new_removals, subjects.entries, memory, subjects.live_counts, returning
        )
        # Count again without the earlier removals, to find what waiting would not let through.
        not_removed = [entry for entry in subjects.entries if not removals.get_removal_time(entry)]
        over_limit_alone = set(
            removals.find_excess_removals(new_removals, not_removed, memory, subjects.live_counts)
        )
        for new_removal in new_removals:
            subject = to_remove[new_removal.name]
            cause = self._find_cause(subject)
            excess = over_limit.get(new_removal)
            is_over_alone = excess is not None and new_removal in over_limit_alone
            if new_removal.was_held and not is_over_alone:
                yield marked[new_removal.name]
            elif excess is not None:
                yield kinds.RemovalOverLimit(
                    subject=subject,
                    cause=cause,
                    excess=excess,
                    is_limit_a_ratio=excess.limit > self._request.settings.max_removals,
                    passes_in_time=not is_over_alone,
                )

    def _find_cause(self, subject: Subject) -> RemovalCause | None:
        """Return why nothing asks for a subject any more, such as a deleted source."""
        return self._desired.removal_reasons.get(subject.live.key) if subject.live else None


def _choose_namespace(subject: Subject) -> str:
    """Return the namespace against which a change counts: of several owners, the first."""
    return min(subject.owners, default="")
