"""Decides which changes of access are clearly intended, so that `pic:autoApprove` deploys them.

A *widening* is a change that may let someone new into a host. pic holds it back until a user
approves it, unless the settings let it pass. `pic:autoApprove` lets the *explicit* ones pass. For
example, changing `sso` from "true" to "false" is explicit. Deleting the annotation is not, because
a bad merge can do that too.

The register, the ConfigMaps in which pic remembers each host, has the *baseline*: the annotations
with which the host's access was last deployed. A widening is explicit if a source (an Ingress or a
route) of a namespace that owns the host has since added, changed or restored the annotation that
asks for it, and nothing else may have caused it. It is also explicit if a role or user appears in
Pangolin whom the owner has *invited*, by listing the name before it existed.

Any other widening gets an *objection*, the reason that pic shows for not approving it
automatically. docs/approvals.md has the table.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING

from pic.model import names
from pic.model.access_control.access import ALLOW
from pic.model.access_control.policy import MEMBERS, OPEN, SECRETS, AccessPolicy, Part
from pic.model.access_control.widening import (
    WayInAdded,
    Widening,
    find_widenings,
    find_widenings_to_approve,
    is_admitted,
    restrict_policy,
)
from pic.model.decisions import Blocked, Declared
from pic.model.formats import SWITCH_IMPLIED, SWITCH_OFF, SWITCH_ON, Standing
from pic.model.ingress import Ingress
from pic.model.marks import FlagMark
from pic.model.register import AccessAnnotations, has_expired, hash_source
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.auto_approval import protection_wishes, rollbacks
from pic.planning.guard.auto_approval.invitations import Invitations
from pic.planning.guard.auto_approval.objections import MOST_LOGINS, Objection, PlainObjection
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.hosts.cut_lists import is_return
from pic.planning.ownership import hand_made
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import access_annotations
from pic.planning.sources.access_annotations import BLOCK, SSO
from pic.planning.sources.foreign import backends
from pic.planning.sources.keys import IMPLY_SSO, PASSING, REQUIRE_LOGIN, VISIBILITY
lazy from pic.planning.guard.auto_approval import plain_meaning

if TYPE_CHECKING:
    from pic.planning.guard.proxies.sharing import SharedHostGuard

_RULES = PASSING[Part.RULES]
_SPELT_OUT = {Part.BLOCKED: BLOCK, Part.RULES: _RULES}


@dataclass(frozen=True, slots=True)
class _Edit:
    """The annotations of one source or Gateway, as last deployed and as they are.

    Attributes:
        old: The annotations in the baseline; None if the source is new to the host.
        new: The present annotations; empty if the source is gone.
        is_by_owner: Whether it is a present source in a namespace that owns the host. That is false
            for a Gateway, and for a guest, which is a namespace that only adds a route to the host.
        revoked: The annotations whose old value a run has since taken from the host, while other
            changes waited. Restoring such a value counts as an edit, although it equals `old`.
        standings: The roles and users whose names Pangolin did not know in the last deployment,
            each with whether it was invited.
    """

    old: Mapping[str, str] | None
    new: Mapping[str, str]
    is_by_owner: bool
    revoked: Collection[str]
    standings: Mapping[tuple[Part, str], Standing]

    def sets(self, name: str) -> bool:
        """Say whether an annotation is new, changed or restored, and is not switched off."""
        if self.new.get(name) in (None, SWITCH_OFF, SWITCH_IMPLIED):
            return False
        return name in self.revoked or self.new[name] != (self.old or {}).get(name)

    def spell_out(self, names: Collection[str]) -> _Edit:
        """Return the edit as if its owner had switched off or emptied what it has deleted."""
        deleted = (name for name in names if self.is_by_owner and self.deletes(name))
        empty = access_annotations.hash_empty_list()
        written = {name: empty if name == _RULES else SWITCH_OFF for name in deleted}
        return replace(self, new={**self.new, **written})

    def switches_off(self, name: str) -> bool:
        """Say whether an annotation has become false.

        A source that is new to the host does not count, since it may have had that value long
        before it joined the host.
        """
        return (
            self.old is not None
            and self.old.get(name) != SWITCH_OFF
            and self.new.get(name) == SWITCH_OFF
        )

    def deletes(self, name: str) -> bool:
        """Say whether an annotation is deleted, unless its old value was false anyway."""
        return (self.old or {}).get(name, SWITCH_OFF) != SWITCH_OFF and name not in self.new

    @property
    def may_widen_by_accident(self) -> bool:
        """Whether this edit may have caused a widening that nobody intended.

        That is so if an annotation that was not false has gone, alone or with its source. For a
        Gateway or a guest, any change of the annotations counts.
        """
        old = self.old or {}
        if self.is_by_owner or not self.new:
            return any(map(self.deletes, old))
        return old != self.new

    def asks_for(self, widening: Widening) -> bool:
        """Say whether an owner has edited the annotation that asks for a widening."""
        if not self.is_by_owner:
            return False
        if widening.ends_login:
            return self.switches_off(SSO)
        if widening.part is Part.BLOCKED:
            return self.switches_off(BLOCK) and (self.old or {}).get(BLOCK) == SWITCH_ON
        if widening.part is Part.PRIVATE:
            return self.switches_off(VISIBILITY)
        if widening.part is Part.SSO:
            return any(map(self.sets, (SSO, *IMPLY_SSO)))
        return widening.part in PASSING and self._asks_for_way_in(widening)

    def _asks_for_way_in(self, widening: Widening) -> bool:
        """Say whether the annotation for a widening's part, such as `sso-users`, is edited.

        For a role or user whose name was unknown in the last deployment, only an invitation counts.
        Any other such name may be that of someone who has left, and belong to a new person.
        """
        member = widening.edit.member if isinstance(widening.edit, WayInAdded) else None
        if member and (widening.part, member) in self.standings:
            return self.standings[widening.part, member] is Standing.INVITED
        return self.sets(PASSING[widening.part])


class ExplicitEdits:
    """Compares the annotations of a plan's hosts with the annotations in the register.

    Args:
        proxies: Knows the hosts that lead to an ingress controller or a Gateway; None in a stack
            without such hosts.
    """

    def __init__(
        self,
        request: PlanRequest,
        hosts: HostSubjects,
        desired: Desired,
        proxies: SharedHostGuard | None = None,
    ) -> None:
        self._request = request
        self._hosts = hosts
        self._desired = desired
        self._proxies = proxies
        self._invitations = Invitations(request)
        self._losing_filters = proxies.losing_filters if proxies else set()
        # These sources have only their own annotations. The copies that ask for hosts in planning
        # also have the annotations that a route inherits.
        self._sources = backends.with_protections(request.snapshot).index_sources()
        self._gateways = {
            str(gateway.source.about): gateway.source
            for gateway in request.snapshot.gateways
            if not gateway.parent
        }

    def with_objections(self, widenings: Sequence[kinds.AccessChange]) -> list[kinds.AccessChange]:
        """Return the widenings of a run, each with its `objection`. Explicit ones have none.

        An objection to one widening applies to all widenings of its host, unless it is a return.
        """
        objections = {name: self._find_objection(name) for name in collect_subject_ids(widenings)}
        losing_login = [change.subject for change in widenings if kinds.ends_login(change)]
        for host in losing_login:
            if FlagMark.MANY_LOGINS in host.entry.marks:
                objections[host.id] = PlainObjection.MANY_LOGINS
        counted = [host.id for host in losing_login if objections[host.id] is None]
        if counted and len({*counted, *self._find_recently_opened()}) > MOST_LOGINS:
            objections |= dict.fromkeys(counted, PlainObjection.MANY_LOGINS)
        return [
            replace(change, objection=_find_return(change) or objections[change.subject.id])
            for change in widenings
        ]

    def _find_recently_opened(self) -> set[str]:
        """Return the hosts whose login the setting has removed within `pic:removalWindow`."""
        memory = self._request.memory
        window = self._request.settings.removal_window
        return {
            entry.host
            for entry in memory.register.hosts.values()
            if entry.opened_at and not has_expired(entry.opened_at, memory.now, window)
        }

    def find_explicit_values(
        self, held: Sequence[GuardedChange]
    ) -> dict[GuardedChange, tuple[str, ...]]:
        """Return the annotations that would let held changes pass, such as `rules: "[]"`.

        To delete an annotation is not explicit, but to empty it or to switch it off is. The message
        gives that advice only if the host would then need no approval at all.
        """
        values: dict[GuardedChange, tuple[str, ...]] = {}
        for name, changes in kinds.group_by_subject(held).items():
            needs_digest = any(
                change.ignores_limit
                or not isinstance(change, kinds.AccessChange)
                or change.objection in (None, PlainObjection.MANY_LOGINS)
                for change in changes
            )
            if not needs_digest and (written := self._list_explicit_values(name, changes)):
                values |= dict.fromkeys(changes, written)
        return values

    def _list_explicit_values(self, name: str, held: Sequence[GuardedChange]) -> tuple[str, ...]:
        planned = self._hosts.planned[name]
        # A private (VPN only) host cannot have the annotation. A host in `list_blocks` would let
        # visitors past an address allow list of its ingress controller or Gateway, so pic would
        # block it instead of opening it.
        if planned.kept or planned.spec.access.private or name in self._desired.list_blocks:
            return ()
        of_access = (change for change in held if isinstance(change, kinds.AccessChange))
        widenings = [widening for change in of_access for widening in change.widenings]
        widened = {SSO for widening in widenings if widening.ends_login}
        widened.update(_SPELT_OUT[it.part] for it in widenings if it.part in _SPELT_OUT)
        if self._find_objection(name, spelt_out=widened) is not None:
            return ()
        edits = self._list_edits(self._hosts.known[name])
        deleted = (key for key in sorted(widened) if any(edit.deletes(key) for edit in edits))
        return tuple(f'{key}: "{"[]" if key == _RULES else SWITCH_OFF}"' for key in deleted)

    def _find_objection(self, name: str, spelt_out: Collection[str] = ()) -> Objection | None:
        """Return why not all widenings of a host are explicit; None if they are."""
        host = self._hosts.find_with_history(self._hosts.planned[name])
        if host is None or host.planned is None or host.live is None:
            is_new = host is not None and bool(host.entry.second_name_of)
            return PlainObjection.NEW_HOST if is_new else PlainObjection.NO_BASELINE
        if obstacle := self._find_obstacle(host, host.planned, host.live):
            return obstacle
        edits = [edit.spell_out(spelt_out) for edit in self._list_edits(host)]
        before, wanted = host.compare_access(host.planned)
        found = find_widenings_to_approve(before, wanted)
        if not (edits and found):
            return PlainObjection.NO_BASELINE
        for widening in (it for it in found if not is_return(it, host.cut_lists)):
            objection = plain_meaning.find_excess(widening, before, wanted)
            objection = objection or _find_accident(widening, edits)
            if objection is None and widening.ends_login:
                objection = self._find_wish(host.planned, wanted, edits)
            if objection:
                return objection
        is_narrowed = any(_RULES in edit.revoked for edit in edits)
        sources = self._list_sources(name)
        return plain_meaning.find_doubted_loss(before, wanted, sources, is_narrowed=is_narrowed)

    def _find_obstacle(
        self, host: HostSubject, planned: Resource, live: LiveResource
    ) -> Objection | None:
        """Return why no edit of a host's annotations can be explicit in this run; else None."""
        if host.id in self._losing_filters:
            return PlainObjection.LOSES_FILTER
        if live.read_failure:
            return PlainObjection.UNREAD_ACCESS
        if host.find_foreign_secrets():
            return PlainObjection.FOREIGN_SECRET
        if self._defeats_dashboard(host, planned, live):
            return PlainObjection.DEFEATS_DASHBOARD
        if host.id not in self._desired.readable_sources:
            return PlainObjection.SOURCE_ERROR
        return None

    def _find_wish(
        self, planned: Resource, wanted: AccessPolicy, edits: Sequence[_Edit]
    ) -> Objection | None:
        """Return an objection if a host would lose its login, but still asks for protection."""
        return protection_wishes.find_wish(
            planned,
            self._list_sources(planned.host),
            wanted,
            self._proxies.exposures.find_virtual_host(planned) if self._proxies else None,
            drops_requirement=any(edit.deletes(REQUIRE_LOGIN) for edit in edits),
        )

    def find_baseline(self, name: str) -> AccessAnnotations:
        """Return the annotations with which a host's access was last deployed.

        The result is empty if no edit may count as explicit, as for a host that moves to another
        namespace, or comes back after its removal. The register then forgets the annotations, so
        the widening stays held in later runs too, when that cause is no longer visible.
        """
        host = self._hosts.known.get(name)
        if host is None or host.planned is None or host.live is None:
            return {}
        returns = host.entry.gone or host.is_closed or host.is_awaited
        if returns or host.live.offered or host.is_moving or host.has_planned_move:
            return {}
        if self._defeats_dashboard(host, host.planned, host.live):
            return {}
        return _get_retried_annotations(host) or host.entry.annotations

    def _defeats_dashboard(self, host: HostSubject, planned: Resource, live: LiveResource) -> bool:
        """Say whether a planned host loses or bypasses something from Pangolin's dashboard."""
        memory = self._request.memory
        is_replaced = effective_access.is_replaced(planned, live)
        if is_replaced and hand_made.describe_settings(live, memory):
            return True
        login = hand_made.find_login(live, memory)
        retried = _get_retried_annotations(host)
        if any(values.get(SSO) in (SWITCH_ON, SWITCH_IMPLIED) for values in retried.values()):
            login = replace(login, sso=False)
        if live.policy.unseen_login:
            login = replace(login, unseen_login=True)
        wanted = effective_access.compute_policy_after(planned, live)
        by_hand = hand_made.find_access(live, memory)
        if host.entry.own_rules and all(rule.action == ALLOW for rule in by_hand.rules):
            # Each run removes these from among pic's rules, so no edit is to blame for their loss.
            by_hand = replace(by_hand, rules=())
        if not host.is_confirmed and wanted.rules == live.policy.rules:
            # A failed write has left pic's own rules in place, and the annotation asks for them
            # again. They must not be mistaken for rules from the dashboard.
            by_hand = replace(by_hand, rules=())
        return _overrides_dashboard(host.approved, wanted, by_hand, login)

    def build_next_baseline(self, fate: Declared) -> AccessAnnotations:
        """Return the baseline that the register stores for a host after this run.

        A host keeps its old baseline until its present annotations are deployed in full. Otherwise
        the next run would not see an edit that is still waiting.
        """
        name = fate.resource.host
        sources = self._list_sources(name)
        if sources and not self._is_waiting(name, fate):
            return self._build_deployed_record(name, sources)
        return self._build_waiting_record(name, fate)

    def _build_deployed_record(self, name: str, sources: Sequence[Ingress]) -> AccessAnnotations:
        """Return a host's present annotations, with notes on roles and users that are unknown."""
        record = dict(access_annotations.summarise(sources))
        for source in sources:
            key = hash_source(source.about)
            if any(PASSING[part] in record[key] for part in MEMBERS):
                notes = self._invitations.make_notes(self._hosts.planned[name], source)
                record[key] = {**record[key], **notes}
        return record

    def _build_waiting_record(self, name: str, fate: Declared) -> AccessAnnotations:
        """Return the old baseline of a host whose annotations are not deployed in full.

        Even such a host loses the access that its sources stop granting. Notes in the result say
        which annotations that concerns, so that restoring one counts as an edit (`rollbacks`).
        """
        host = self._hosts.find_live(name)
        if host is None:
            return {}
        is_planned = name in self._hosts.planned
        baseline = self.find_baseline(name) if is_planned else host.entry.annotations
        # A source takes access away even if it has an error, or no longer gets the host.
        present = access_annotations.summarise(
            self._sources_by_hash[key] for key in baseline if key in self._sources_by_hash
        )
        deployed = fate.approved if isinstance(fate, Blocked) else fate.resource.spec.policy
        record = rollbacks.note_revocations(baseline, present, host.entry.declared, deployed)
        # If pic refuses a whole run, it assumes a mistake such as a wrong setting. So the hosts
        # that such a run would remove are not noted as having lost their sources.
        if is_planned or self._request.protects_only:
            return record
        return rollbacks.note_departure(record)

    @cached_property
    def _sources_by_hash(self) -> Mapping[str, Ingress]:
        """All Ingresses, routes and Gateways, by the hash under which the register has them."""
        sources = (*self._sources.values(), *self._gateways.values())
        return {hash_source(source.about): source for source in sources}

    def _is_waiting(self, name: str, fate: Declared) -> bool:
        """Say whether the sources of a host ask for visitors whom this run does not let in."""
        planned = self._hosts.planned[name]
        declared = fate.resource
        if declared is planned and not planned.kept:
            return False
        host = self._hosts.find_with_history(planned)
        if host and declared.kept and host.is_moved_by(planned):
            return True
        live = host.current if host else None
        requested = self._desired.requested_access.get(planned.key) if planned.kept else None
        asked = requested.policy if requested else planned.spec.policy
        deployed = effective_access.compute_policy_after(declared, live)
        if isinstance(fate, Blocked):
            deployed = fate.approved
        wanted = asked.with_unmanaged_from(effective_access.compute_surviving_policy(planned, live))
        return bool(find_widenings(deployed, wanted))

    def _list_sources(self, name: str) -> list[Ingress]:
        """Return a host's sources and their Gateways; empty for a port, or if any has an error."""
        keys = self._desired.readable_sources.get(name)
        planned = self._hosts.planned.get(name)
        if not keys or planned is None or planned.port:
            return []
        gateways = self._desired.gateways.get((planned.namespace, name), ())
        found = (*map(self._sources.get, keys), *map(self._gateways.get, gateways))
        return [source for source in found if source]

    def _list_edits(self, host: HostSubject) -> Sequence[_Edit]:
        """Return an edit for each present and former source; empty if pic cannot compare them."""
        baseline = self.find_baseline(host.id)
        if not baseline:
            return []
        sources = self._list_sources(host.id)
        present = access_annotations.summarise(sources)
        old = rollbacks.without_notes(baseline)
        if rollbacks.has_departed(baseline) and present != old:
            return []
        planned = self._hosts.planned[host.id]
        standings_of_owners = {
            key: self._invitations.find_standings(planned, source, baseline.get(key, {}))
            for key, source in ((hash_source(source.about), source) for source in sources)
            if source.kind != names.GATEWAY and source.namespace in host.entry.owners
        }
        keys = baseline.keys() | present.keys()
        if _is_only_renamed(old, present) and present.keys() <= standings_of_owners.keys():
            keys = set(present)
        return [
            _Edit(
                old=old.get(key),
                new=present.get(key, {}),
                is_by_owner=key in standings_of_owners,
                revoked=rollbacks.list_revoked(baseline.get(key, {})),
                standings=standings_of_owners.get(key, {}),
            )
            for key in keys
        ]


def _is_only_renamed(old: AccessAnnotations, present: AccessAnnotations) -> bool:
    """Say whether a host's only source has one successor, which has all of its annotations.

    The loss of the old source then widens nothing that the successor does not ask for.
    """
    if len(old) != 1 or len(present) != 1 or old.keys() == present.keys():
        return False
    (before,), (after,) = old.values(), present.values()
    return before.keys() <= after.keys()


def _get_retried_annotations(host: HostSubject) -> AccessAnnotations:
    """Return the baseline before an explicit edit whose write may have failed; else nothing."""
    # pic writes the register before it changes Pangolin. If that change fails, the baseline has the
    # edit already, so the next run needs the earlier baseline to see the edit again.
    return {} if host.is_confirmed else host.entry.former_annotations


def _find_return(change: kinds.AccessChange) -> Objection | None:
    has_return = any(widening in change.access.returns for widening in change.widenings)
    return PlainObjection.TAKEN_OFF if has_return else None


def _find_accident(widening: Widening, edits: Sequence[_Edit]) -> Objection | None:
    """Return why a widening may be an accident; None if only a deliberate edit has caused it."""
    others = [edit for edit in edits if not edit.asks_for(widening)]
    if len(others) == len(edits):
        return _explain_missing_edit(widening, edits)
    if any(edit.may_widen_by_accident for edit in others):
        return PlainObjection.OTHER_SOURCE_CHANGED
    return None


def _explain_missing_edit(widening: Widening, edits: Sequence[_Edit]) -> Objection:
    """Return the objection to a widening that no edit asks for."""
    if widening.ends_login:
        if any(edit.new.get(SSO) == SWITCH_OFF for edit in edits):
            return PlainObjection.SSO_OFF_IS_NO_EDIT
        return PlainObjection.SSO_NOT_OFF
    if widening.part is Part.BLOCKED:
        # A host with a held change or an error keeps its old baseline. That baseline lacks a
        # `block-access: "true"` that was set meanwhile, so the later "false" does not count.
        if any(edit.is_by_owner and edit.new.get(BLOCK) == SWITCH_OFF for edit in edits):
            return PlainObjection.BLOCK_OFF_IS_NO_EDIT
        return PlainObjection.BLOCK_NOT_OFF
    return PlainObjection.NOT_EDITED


def _overrides_dashboard(
    before: AccessPolicy, wanted: AccessPolicy, by_hand: AccessPolicy, login: AccessPolicy
) -> bool:
    """Say whether a host loses access settings from the dashboard, or gets a way around them.

    `by_hand` has those settings, and `login` the login methods among them.
    """
    if by_hand == OPEN and not login.has_login:
        return False
    if set(by_hand.rules).difference(wanted.rules):
        return True
    # An annotation such as `sso-roles` replaces its list even while the host's widenings are held.
    # So a role or user from the dashboard counts as lost only if holding would keep it.
    during_hold = restrict_policy(before, wanted)
    for part in (*MEMBERS, Part.EMAILS):
        saved = set(getattr(by_hand, part) or ()).intersection(getattr(during_hold, part) or ())
        if not all(is_admitted(member, getattr(wanted, part) or ()) for member in saved):
            return True
    if login.sso and not wanted.sso:
        return True
    widened = {widening.part for widening in find_widenings(before, wanted)}
    if by_hand.rules and Part.RULES in widened:
        return True
    adds_whitelist = before.emails is None and Part.EMAILS in widened
    adds_method = adds_whitelist or not widened.isdisjoint((Part.SSO, *SECRETS))
    skips_login = Part.RULES in widened and plain_meaning.has_allow_rule(wanted)
    return login.has_login and (adds_method or skips_login)
