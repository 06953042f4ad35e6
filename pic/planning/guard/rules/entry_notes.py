"""Collects what the register has to remember of a host, once its fate is decided."""

from collections.abc import Mapping, Sequence
from functools import cached_property, partial

from pic.model.access_control.rule_lists import Rules
from pic.model.decisions import (
    NO_NOTES,
    Declared,
    EntryNotes,
    Fate,
    get_declared_resource,
    get_remembered_resource,
)
from pic.model.ingress import Ingress, Key
from pic.model.marks import EntryMark, FlagMark
from pic.model.notices import Reason
from pic.model.resources import Resource
from pic.model.stored_marks import sort_marks
from pic.planning.guard import hold_marks, imposed_marks, kinds
from pic.planning.guard.auto_approval.explicit_edits import ExplicitEdits
from pic.planning.guard.findings.lost_signs import list_guarded_paths
from pic.planning.guard.findings.opened_names import OpenedNames
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.rules.cases import GuardRun, HostCase
from pic.planning.hosts import cut_lists, logins
from pic.planning.ownership import change_reasons
from pic.planning.sources import annotations


class EntryNoter:
    """Makes the notes of a run's hosts. `auto_approved` has what `pic:autoApprove` deploys."""

    def __init__(
        self,
        run: GuardRun,
        edits: ExplicitEdits,
        opened_names: OpenedNames,
        auto_approved: Sequence[GuardedChange],
    ) -> None:
        self._run = run
        self._edits = edits
        self._opened_names = opened_names
        self._auto_approved = collect_subject_ids(auto_approved)
        self._auto_opened = collect_subject_ids(filter(kinds.ends_login, auto_approved))

    def make_notes(self, case: HostCase, fate: Fate, displaced_rules: Rules | None) -> EntryNotes:
        """Return the notes for the entry of one host."""
        resource = get_remembered_resource(fate)
        if resource is None:
            return NO_NOTES
        name = case.name
        desired = self._run.desired
        make_notes = partial(
            EntryNotes,
            former_annotations=self._edits.find_baseline(name)
            if name in self._auto_approved
            else {},
            gateways=tuple(sorted(desired.gateways.get((resource.namespace, name), ()))),
            moved_from=desired.moved_from.get(name, ""),
            approved_owners=tuple(desired.approved_owners.get(name, ())),
            has_unclear_requirement=name in desired.unclear_requirements,
            is_auto_opened=name in self._auto_opened,
            displaced_rules=displaced_rules,
            guarded_paths=list_guarded_paths(case, fate),
            excused_signs=self._choose_excused_signs(case, resource),
        )
        if not isinstance(fate, Declared):
            return make_notes()
        waiting = case.live_subject if resource.kept or case.held else None
        cut = waiting.cut_lists if waiting else NO_NOTES.cut_lists
        if waiting and waiting.planned and cut.rules:
            cut = cut_lists.with_new_rules(cut, resource.spec.access, waiting.planned.spec.access)
        return make_notes(
            annotations=self._edits.build_next_baseline(fate),
            login_by_default=self._has_default_login(name),
            bypass=self._opened_names.find_lasting_bypass(resource, case.held) or NO_NOTES.bypass,
            opened_behind_block=self._opened_names.is_opened_behind_block(fate),
            cut_lists=cut,
        )

    def _choose_excused_signs(self, case: HostCase, resource: Resource) -> tuple[str, ...]:
        """Return the hashes from planning, unless the `sso: "false"` of a host is not deployed."""
        entry = self._run.request.memory.register.hosts.get(case.name)
        stored = entry.excused_signs if entry else ()
        keeps_login = bool(case.held) and resource.spec.policy.has_login
        return stored if keeps_login else self._run.desired.excused_signs.get(case.name, stored)

    def compute_marks(self, case: HostCase, fate: Fate) -> tuple[EntryMark, ...]:
        """Return the marks for the entry of one host."""
        request = self._run.request
        entry = request.memory.register.hosts.get(case.name)
        declared = get_declared_resource(fate)
        marks: set[EntryMark] = {
            *hold_marks.compute_next_marks(request, entry, case.held, declared, case.live_subject),
            *imposed_marks.compute_marks(case, fate),
        }
        if declared and any(cause.reason is Reason.FOREIGN_PROTECTION for cause in case.causes):
            marks.add(FlagMark.SIGN_BLOCK)
        if declared and request.settings.default_login:
            # An invalid `sso` has replaced the opt-out, whose deletion still brings the login.
            had_opt_out = FlagMark.IMPOSED_LOGIN in marks and entry and logins.has_opted_out(entry)
            if had_opt_out or hold_marks.needs_opt_out_mark(
                declared, self._run.desired, request.memory, is_held=bool(case.held)
            ):
                marks.add(FlagMark.OPTED_OUT)
        return sort_marks(marks)

    def _has_default_login(self, name: str) -> bool:
        """Say whether the login of a host, if it has one, came from `pic:defaultLogin`."""
        request = self._run.request
        planned = self._run.hosts.planned.get(name)
        if planned is None or planned.kept or not planned.spec.http.sso:
            # Its sources did not decide this login, so the login still has its earlier cause.
            entry = request.memory.register.hosts.get(name)
            return entry is not None and entry.login_by_default
        return request.settings.default_login and _lacks_login_annotations(planned, self._sources)

    @cached_property
    def _sources(self) -> Mapping[Key, Ingress]:
        return self._run.request.snapshot.index_sources()


def _lacks_login_annotations(resource: Resource, ingresses: Mapping[Key, Ingress]) -> bool:
    """Say whether all sources of a host are Ingresses without an annotation for a login.

    Those annotations are `sso` and those that imply it.
    """
    keys = {f"{annotations.PREFIX}{name}" for name in (change_reasons.SSO, *annotations.IMPLY_SSO)}
    sources = [ingresses.get(owner.about.key) for owner in resource.owners]
    # An HTTPRoute (`source.route`) does not count, since it may inherit a login from its Gateway.
    return bool(sources) and all(
        source and not source.route and keys.isdisjoint(source.annotations) for source in sources
    )
