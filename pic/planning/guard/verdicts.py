"""Finds the changes of a plan that need an approval, and gives each its verdict.

Most verdicts have a limit in the settings. If a run exceeds a limit, all its changes with that
verdict are held.

A widening has the verdict `WEAKENED`. A change that would take a credential from a Secret of
another namespace has the verdict `MOVED`, but moves no host.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from pic.core import wording
from pic.model.access_control.policy import OPEN, Part
from pic.model.access_control.widening import find_widenings
from pic.model.host_kinds import HostKind
from pic.model.notices import Verdict
from pic.model.plan import LiveRecord, LiveResource, Plan, Record
from pic.planning.changes import compute_changes
from pic.planning.desired import Desired
from pic.planning.guard import hold_marks, removals, server_names, widened_hosts
from pic.planning.guard.removals import Removal
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects, is_outside_namespaces
from pic.planning.guard.subjects import (
    Difference,
    GuardedChange,
    HostSubject,
    Subject,
    collect_subject_ids,
)
from pic.planning.hosts import api_host
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import AutoApprove, Tenants
from pic.settings.ports import allows

_AWAITED = (
    "nothing asks for it, but its source may still arrive, because the cluster was rebuilt or pic"
    " has lost its register"
)
_ALL_RECORDS = "the run would remove all DNS records"


class Verdicts:
    """Applies the limits to the hosts of a plan, or to its DNS records. Each counts separately.

    Attributes:
        removed: The subjects that pic would remove. A subject that its owner has given up is among
            them, unless its id is in the argument `approved_moves`.
        removes_all: Whether every live subject would be removed, with no sign that this is
            intended. The argument `is_withdrawn` is such a sign (`withdrawal`).
        nothing_survives: Whether that refuses the run. For DNS records, it is false if the argument
            `hosts_survive` is true, since the refusal would stop the changes of those hosts.
        any_stays: Whether the stack has subjects before and after a run that is not refused.
        unapproved_widenings: The widenings that the limit lets through without an approval.
        auto_approved: The widenings that `pic:autoApprove` lets through. These are the ones to
            which the argument `with_objections` gives no objection.
        changes: The changes that need an approval.
    """

    def __init__(  # noqa: PLR0913 - one argument is only for hosts, and one only for records
        self,
        request: PlanRequest,
        subjects: HostSubjects | RecordSubjects,
        desired: Desired,
        approved_moves: Collection[str],
        with_objections: Callable[[list[GuardedChange]], list[GuardedChange]],
        *,
        hosts_survive: bool = False,
        is_withdrawn: bool = False,
    ) -> None:
        self._with_objections = with_objections
        self._request = request
        self._desired = desired
        self._subjects = subjects
        self._limits = request.memory.limits
        self._moves = self._select_held_by_limit(
            self._find_moves(), self._limits.max_moves, "maxMoves"
        )

        # A subject that its owner has given up is removed while its move waits for an approval.
        given_up = collect_subject_ids(move for move in self._moves if move.is_given_up)
        staying = subjects.planned.keys() - given_up.difference(approved_moves)
        self.removed: list[Subject] = list(subjects.find_removed(staying))
        self._hosts_survive = hosts_survive
        self.removes_all = not is_withdrawn and self._removes_everything(staying)
        self.nothing_survives = self.removes_all
        if self.removes_all and hosts_survive:
            # Release 0.5.0 refused such a run. Its digest brings that refusal back, and lifts it.
            self.nothing_survives = self._has_digest_of_refusal()
        self.any_stays = bool(subjects.live_ids and staying) and not self.nothing_survives
        self.unapproved_widenings: list[GuardedChange] = []
        self.auto_approved: list[GuardedChange] = []
        max_retargeted = self._limits.compute_max_retargeted(subjects.count)
        self.changes = [
            *self._moves,
            *server_names.find_shadowing_changes(
                request, subjects, collect_subject_ids(self._moves)
            ),
            *self._judge_widenings(),
            *self._select_held_by_limit(self._find_retargets(), max_retargeted, "maxRetargeted"),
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
        # A closed host does not count as surviving while it is planned in its live form (`kept`).
        still_closed = {name for name in subjects.closed & staying if subjects.planned[name].kept}
        surviving = staying - still_closed
        if not subjects.live_ids.isdisjoint(surviving):
            return False
        # An Ingress that renames its only host is still selected, so the settings are not at fault.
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

    def _has_digest_of_refusal(self) -> bool:
        """Say whether the user has approved the removal of all DNS records as a whole run."""
        request = self._request
        if not request.settings.acknowledge:
            return False
        # The digest names the removed records, and those whose source may still arrive stay.
        awaited = tuple(
            Record(subject.live.host, subject.live.ip, owners=())
            for subject in self.removed
            if isinstance(subject.live, LiveRecord) and subject.is_awaited
        )
        plan = Plan(resources=self._desired.resources, records=awaited, no_record_survives=True)
        run = compute_changes(request.snapshot, plan, request.stack, request.memory)
        given = request.settings.given_digests
        return run.digest in given or run.earlier_digest in given

    def _are_dropped_by_program(self) -> bool:
        """Say whether a user's program has taken all removed hosts out of its `ingresses`.

        The removal is then intended. After a mistake, such as a wrong class or namespace, the hosts
        would still be in that argument of the component.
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
                change = make_removal(Verdict.REMOVED, subject, _AWAITED)
                yield replace(change, meanwhile="stays as it is")

    def is_exempt(self, subject: Subject) -> bool:
        """Say whether a removal is exempt from the limits, which is so in these cases.

        - Its sources have switched the subject off, or are in a preview environment.
        - Another stack had the subject first.
        - The subject is a port that must close, or the host of Pangolin's API.
        """
        if self._subjects.is_disabled(subject, self._desired):
            return True
        return self.is_deleted_on_purpose(subject)

    def is_deleted_on_purpose(self, subject: Subject) -> bool:
        """Say whether pic deletes a subject at once, whatever others have added to it.

        The cases are those of `is_exempt`, but each source must have `enabled: "false"` itself.
        """
        return (
            self._is_api_host(subject)
            or self.is_preview(subject)
            or self._is_closed_port(subject)
            or self._subjects.is_disabled_explicitly(subject, self._desired)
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

        A port must close if its Service asks for protection or is off, or the port policy forbids
        it.
        """
        port = subject.port
        policy = self._request.settings.port_policy
        if port is None or not subject.namespace:
            return False
        is_closed_by_service = (subject.namespace, subject.id) in self._desired.closed_ports
        return is_closed_by_service or not allows(policy, subject.namespace, port)

    def _is_api_host(self, subject: Subject) -> bool:
        """Say whether a subject is the host of Pangolin's API, which no hold may keep published."""
        return subject.id == api_host.parse_api_host(self._request.settings)

    def _find_moves(self) -> Iterator[GuardedChange]:
        """Yield each move of a subject, its tunnel or its Secret to another namespace."""
        for subject in self._subjects.known.values():
            if move := subject.find_planned_move():
                yield from self._judge_move(move)
            elif tunnels := subject.find_tunnel_move():
                reason = "the new tunnel is in another namespace"
                yield GuardedChange(
                    verdict=Verdict.MOVED,
                    subject=subject,
                    difference=tunnels,
                    reason=reason,
                    meanwhile=f"stays with {tunnels[0]}",
                )
            if not isinstance(subject, HostSubject):
                continue
            if secrets := subject.find_foreign_secrets():
                yield _make_foreign_secrets_change(subject, secrets)

    def _judge_move(self, move: GuardedChange) -> Iterator[GuardedChange]:
        """Yield the move of a subject, unless `pic:hostPolicy` alone decides it."""
        subject = move.subject
        settings = self._request.settings
        is_inherited = subject.is_closed and self._subjects.is_given_up(subject.id)
        if is_inherited and (subject.is_awaited or settings.tenants is not Tenants.ONE):
            # Another team would get the password and the share links of the old owner.
            yield replace(move, ignores_limit=True, is_given_up=True)
        elif subject.is_awaited:
            # The old source may still arrive, so its owner may still want the subject. But no
            # hold may keep a port open that has to close.
            yield replace(move, ignores_limit=True, is_given_up=self._is_closed_port(subject))
        # `pic:hostPolicy` does not cover ports.
        elif settings.host_policy is None or subject.port:
            yield self._with_reservation(move)

    def _with_reservation(self, move: GuardedChange) -> GuardedChange:
        """Return a move that also says whether its old owner has given the subject up.

        If the subject is not live, the reason begins by saying that its name is still reserved.
        """
        reason = move.reason
        if not move.subject.live:
            reason = f"the name is still reserved, and {reason}"
        return replace(move, reason=reason, is_given_up=self._subjects.is_given_up(move.subject.id))

    def _judge_widenings(self) -> list[GuardedChange]:
        """Return the widenings to hold, and note which setting lets each of the others through.

        DNS records have no access, so for them the result is empty.
        """
        hosts = self._subjects
        if not isinstance(hosts, HostSubjects):
            return []
        # These hosts themselves move, unlike those with only a new tunnel or a foreign credential.
        moving = collect_subject_ids(
            move
            for move in self._moves
            if move.subject.find_planned_move() and not move.credentials_from_other_namespace
        )
        changes = list(
            widened_hosts.find_widening_changes(self._request, hosts, moving, self._desired)
        )
        if not changes:
            return []
        changes = self._with_objections(changes)
        if self._request.settings.auto_approve is AutoApprove.EXPLICIT:
            self.auto_approved = [change for change in changes if not change.objection]
            changes = [change for change in changes if change.objection]
        # The limit is a share of the protected hosts: those that the policy without any protection,
        # `OPEN`, would widen.
        protected_count = sum(
            bool(find_widenings(entry.policy, OPEN)) for entry in hosts.entries if not entry.gone
        )
        held = self._select_held_by_limit(
            changes, self._limits.compute_max_weakened(protected_count), "maxWeakened"
        )
        # The approval of a move also covers the host's access in the new namespace.
        held_or_approved = collect_subject_ids(held) | self._desired.approved_moves.keys()
        self.unapproved_widenings = [
            change for change in changes if change.subject.id not in held_or_approved
        ]
        hint = (
            f"With {wording.name_setting('autoApprove')} set to explicit,"
            " pic would deploy this edit"
        )
        return [
            change if change.objection else replace(change, reason=f"{change.reason}. {hint}")
            for change in held
        ]

    def _select_held_by_limit(
        self, changes: Iterable[GuardedChange], limit: float, setting: str
    ) -> list[GuardedChange]:
        """Return the changes to hold, which are all of them if there are more than `limit`.

        Within the limit, a change is held only if it always needs an approval (`ignores_limit`), or
        if an earlier run has held it (`is_marked`). `setting` is the name of the limit.
        """
        listed = list(changes)
        if len(listed) > limit:
            return listed
        held = []
        for change in listed:
            if change.ignores_limit:
                held.append(change)
            elif hold_marks.is_marked(change, self._request.memory):
                reason = self._describe_earlier_hold(
                    change, f"the limit ({wording.name_setting(setting)})"
                )
                # The usual reason for a new backend is only that the run exceeds the limit.
                if change.verdict is not Verdict.RETARGETED:
                    reason = f"{change.reason}. Besides, {reason}"
                held.append(replace(change, reason=reason))
        return held

    def _describe_earlier_hold(self, change: GuardedChange, limit: str) -> str:
        """Return the reason for a change that is held only because an earlier run has held it.

        `limit` is a text such as "the limit (pic:maxMoves)".
        """
        waiting = "waiting will not release it"
        # A name that its owner has given up is free for any namespace once its reservation ends.
        if change.is_given_up:
            waiting += f" before the reservation ends ({wording.name_setting('moveAfter')})"
        what = "the removal" if change.verdict is Verdict.REMOVED else "this edit"
        if change.verdict is Verdict.REMOVED and self._hosts_survive:
            # The mark of a DNS record does not say which of the two has held it.
            limit += " or would have removed all records"
        return f"{what} was part of an earlier change that exceeded {limit}, and {waiting}"

    def _find_retargets(self) -> Iterator[GuardedChange]:
        """Yield a change for each host that would lose a backend or a site of its tunnel.

        For DNS records, it yields a change for each record that would get another address.
        """
        # Skip a subject that moves to another namespace, since that approval covers its backends. A
        # change with `credentials_from_other_namespace` is only about a Secret, so its approval
        # covers no backend.
        moving = collect_subject_ids(
            move for move in self._moves if not move.credentials_from_other_namespace
        )
        moving |= self._desired.approved_moves.keys()
        for subject in self._subjects.known.values():
            # A hold keeps the old backend, which a port that its owner has closed must lose.
            if subject.id in moving or self._is_closed_port(subject):
                continue
            if addresses := subject.find_address_change():
                kind = self._request.settings.capabilities.host_kind
                yield _make_retarget_change(subject, addresses, kind)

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
                if is_outside_namespaces(namespace, self._request.settings)
            ]
            if outside:
                reason = f"{wording.name_setting('namespaces')} does not list {outside[0]}"
                yield make_removal(Verdict.OUTSIDE, subject, reason)
            elif not self.is_exempt(subject):
                not_exempt[subject.id] = subject
        if self.removes_all and len(not_exempt) > 1:
            held = (
                make_removal(Verdict.REMOVED, record, _ALL_RECORDS)
                for record in not_exempt.values()
            )
            yield from map(self._with_removal_cause, held)
        elif not_exempt:
            yield from self._find_removals_over_limit(not_exempt)

    def _find_removals_over_limit(
        self, to_remove: Mapping[str, Subject]
    ) -> Iterator[GuardedChange]:
        """Yield the removals that exceed the limit, or that an earlier run has held (`is_marked`).

        `to_remove` has the subjects that count towards the limit, by id. Earlier removals within
        `pic:removalWindow` count too. If a removal exceeds the limit only because of those, it
        `passes_in_time`.
        """
        subjects = self._subjects
        memory = self._request.memory
        new_removals = [
            Removal(subject.id, min(subject.owners, default="")) for subject in to_remove.values()
        ]
        # An earlier removal stops counting once its subject is planned again (`returning`). That is
        # not so if another namespace asks for the subject, because that move may be held.
        moving = {subject.id for subject in subjects.known.values() if subject.find_planned_move()}
        returning = subjects.planned.keys() - moving
        over_limit = removals.find_excess_removals(
            new_removals, subjects.entries, memory, subjects.live_counts, returning
        )
        # Count again without the earlier removals, to find what waiting would not let through.
        not_removed = [entry for entry in subjects.entries if not removals.get_removal_time(entry)]
        over_limit_alone = set(
            removals.find_excess_removals(new_removals, not_removed, memory, subjects.live_counts)
        )
        limit = f"the limit for records ({wording.name_setting('maxRemovals')})"
        if isinstance(subjects, HostSubjects):
            settings = (
                f"{wording.name_setting('maxRemovals')}, {wording.name_setting('removalWindow')}"
            )
            limit = f"the limit for hosts ({settings})"
        for new_removal in new_removals:
            subject = to_remove[new_removal.name]
            change = make_removal(Verdict.REMOVED, subject, f"the removals would exceed {limit}")
            is_over = new_removal in over_limit
            is_over_alone = is_over and new_removal in over_limit_alone
            if hold_marks.is_marked(change, memory) and not is_over_alone:
                change = replace(change, reason=self._describe_earlier_hold(change, limit))
            elif is_over:
                reason = f"{change.reason}. {self._describe_excess(over_limit[new_removal])}"
                change = replace(change, reason=reason, passes_in_time=not is_over_alone)
            else:
                continue
            yield self._with_removal_cause(change)

    def _describe_excess(self, excess: removals.Excess) -> str:
        """Return the sentences with the numbers of an exceeded limit on removals."""
        scope = f"namespace {excess.namespace}" if excess.namespace else "the whole stack"
        limit = str(excess.limit)
        if excess.limit > self._request.settings.max_removals:
            limit += f" ({wording.name_setting('maxRemovalRatio')})"
        return (
            f"The limit for {scope} is {limit}, and planned and recent removals come to"
            f" {excess.count}. Preview namespaces in {wording.name_setting('ephemeral')} are exempt"
        )

    def _with_removal_cause(self, change: GuardedChange) -> GuardedChange:
        """Return a held removal whose reason begins with its cause, such as a deleted source."""
        live = change.subject.live
        cause = self._desired.removal_reasons.get(live.key) if live else None
        if cause is None:
            return change
        but = " But" if cause.text.endswith("?") else ", but"
        return replace(change, reason=f"{cause.text}{but} {change.reason}")


def _make_retarget_change(subject: Subject, addresses: Difference, kind: HostKind) -> GuardedChange:
    """Return the change by which a host gets other backends, or a DNS record another address.

    `addresses` has the old and the new ones as text. The report of a host adds its tunnels if they
    change too. Releases up to 0.2.0 hashed only the addresses into a digest. `difference_0_2` keeps
    those texts, so that an approval from such a release stays valid.
    """
    if isinstance(subject, HostSubject):
        difference = subject.describe_backends_with_tunnels(addresses)
        problem = f"too many hosts would change their backend or {kind.tunnel}"
    else:
        difference = addresses
        problem = "too many records would change"
    reason = f"{problem} in one run ({wording.name_setting('maxRetargeted')})"
    return GuardedChange(
        verdict=Verdict.RETARGETED,
        subject=subject,
        difference=difference,
        reason=reason,
        difference_0_2=addresses,
    )


def _make_foreign_secrets_change(host: HostSubject, secrets: Mapping[Part, str]) -> GuardedChange:
    """Return the change by which a Secret of another namespace would decide who reaches a host.

    `secrets` has that Secret, as `namespace/name`, for each password, PIN or basic authentication.
    The change counts as a move, because another namespace gains control of the host.
    """
    secret_names = " and ".join(f"Secret {secret}" for secret in sorted(set(secrets.values())))
    reason = f"a route of another namespace asks that {secret_names} decides who gets in"
    difference = host.place, secret_names
    return GuardedChange(
        verdict=Verdict.MOVED,
        subject=host,
        difference=difference,
        hashed_difference=(host.hashed_place, secret_names),
        reason=reason,
        credentials_from_other_namespace=frozenset(secrets),
    )


def make_removal(verdict: Verdict, subject: Subject, reason: str) -> GuardedChange:
    """Return the change that removes a subject, with the verdict removed or outside.

    Its old value is the subject's `place`, such as `shop (login)` or a record's address, and its
    new value is empty. `difference_0_2` has both as the texts that releases up to 0.2.0 hashed
    into a digest, so that an approval from such a release stays valid.
    """
    return GuardedChange(
        verdict=verdict,
        subject=subject,
        difference=(subject.place, ""),
        hashed_difference=(subject.hashed_place, "") if isinstance(subject, HostSubject) else None,
        reason=reason,
        difference_0_2=(subject.digest_place, ""),
    )
