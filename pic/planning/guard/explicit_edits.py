"""Decides which widenings an edited annotation asks for, so that `pic:autoApprove` deploys them.

The register has the annotations with which each host's access was last deployed. A widening is
explicit if an owner's Ingress or route has since added or changed the annotation that asks for
it, and nothing else may have caused it. docs/held-changes.md has the table.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.model import names
from pic.model.access_control.access import ALLOW
from pic.model.access_control.coverage import is_open
from pic.model.access_control.policy import MEMBERS, OPEN, SECRETS, AccessPolicy, Part
from pic.model.access_control.widening import (
    LOGIN,
    Widening,
    find_widenings,
    find_widenings_to_approve,
)
from pic.model.ingress import Ingress
from pic.model.register import AccessAnnotations
from pic.planning.desired import Desired
from pic.planning.guard import access_annotations
from pic.planning.guard.access_annotations import BLOCK, IMPLIED, OFF, ON, SSO
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership import hand_made
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.keys import IMPLY_SSO, PASSING, VISIBILITY


@dataclass(frozen=True, slots=True)
class _Edit:
    """The annotations of one source, as last deployed and now. `old` is None for a new source."""

    old: Mapping[str, str] | None
    new: Mapping[str, str]
    is_by_owner: bool

    def sets(self, name: str) -> bool:
        """Say whether an annotation is new or has another value, and is not switched off."""
        return self.new.get(name) not in (None, OFF, IMPLIED, (self.old or {}).get(name))

    def switches_off(self, name: str) -> bool:
        """Say whether an annotation has become false. A new source may have had that for long."""
        return self.old is not None and self.old.get(name) != OFF and self.new.get(name) == OFF

    @property
    def may_widen_by_accident(self) -> bool:
        """Whether a protecting annotation has gone, or a Gateway or a guest has changed any."""
        old = self.old or {}
        if self.is_by_owner or not self.new:
            return any(value != OFF and name not in self.new for name, value in old.items())
        return old != self.new

    def asks_for(self, widening: Widening) -> bool:
        """Say whether an owner has edited the annotation that asks for a widening."""
        if not self.is_by_owner:
            return False
        if widening.token == LOGIN:
            return self.switches_off(SSO)
        if widening.part is Part.BLOCKED:
            return self.switches_off(BLOCK) and (self.old or {}).get(BLOCK) == ON
        if widening.part is Part.PRIVATE:
            return self.switches_off(VISIBILITY)
        if widening.part is Part.SSO:
            return any(map(self.sets, (SSO, *IMPLY_SSO)))
        return widening.part in PASSING and self.sets(PASSING[widening.part])


class ExplicitEdits:
    """Compares the annotations of a plan's hosts with the annotations in the register.

    Args:
        losing_filters: The hosts that lose a filter of their proxy.
    """

    def __init__(
        self,
        request: PlanRequest,
        hosts: HostSubjects,
        desired: Desired,
        losing_filters: Collection[str] = (),
    ) -> None:
        self._memory = request.memory
        self._hosts = hosts
        self._desired = desired
        self._losing_filters = losing_filters
        # Unlike the sources of claims, these lack the annotations that a route inherits.
        self._sources = request.snapshot.index_sources()
        self._gateways = {
            str(gateway.source.about): gateway.source
            for gateway in request.snapshot.gateways
            if not gateway.parent
        }

    def is_explicit(self, name: str) -> bool:
        """Say whether a host has widenings, and all of them are explicit."""
        host = self._hosts.known.get(name)
        if host is None or host.planned is None or host.live is None:
            return False
        if name in self._losing_filters or host.live.read_failure or host.find_foreign_secrets():
            return False
        edits = self._list_edits(host)
        before = host.approved
        wanted = effective_access.compute_policy_after(host.planned, host.live)
        found = find_widenings_to_approve(before, wanted)
        for widening in found:
            if not _may_be_asked_for(widening, before, wanted):
                return False
            others = [edit for edit in edits if not edit.asks_for(widening)]
            if len(others) == len(edits) or any(edit.may_widen_by_accident for edit in others):
                return False
        return bool(found)

    def find_baseline(self, name: str) -> AccessAnnotations:
        """Return the annotations with which a host's access was last deployed.

        The result is empty if no edit of them may count, as for a host that moves or returns. The
        register then forgets them, so that the hold outlasts its cause.
        """
        host = self._hosts.known.get(name)
        if host is None or host.planned is None or host.live is None:
            return {}
        entry = host.entry
        returns = entry.gone or host.is_closed or host.is_awaited
        if returns or host.live.offered or host.is_moving or host.find_planned_move():
            return {}
        # pic writes the register first, so an edit that has failed to arrive must count again.
        is_retry = bool(entry.former_annotations) and not host.is_confirmed
        baseline = entry.former_annotations if is_retry else entry.annotations
        by_hand = hand_made.find_access(host.live, self._memory)
        login = hand_made.find_login(host.live, self._memory)
        if is_retry and any(values.get(SSO) in (ON, IMPLIED) for values in baseline.values()):
            login = replace(login, sso=False)
        if host.live.policy.unseen_login:
            login = replace(login, unseen_login=True)
        is_replaced = effective_access.is_replaced(host.planned, host.live)
        if is_replaced and hand_made.describe_settings(host.live, self._memory):
            return {}
        wanted = effective_access.compute_policy_after(host.planned, host.live)
        return {} if _overrides_dashboard(host.approved, wanted, by_hand, login) else baseline

    def build_register_annotations(self, builder: PlanBuilder) -> dict[str, AccessAnnotations]:
        """Return the annotations for the register, by host. They stay until they are deployed."""
        recorded = {}
        for name in builder.resources:
            sources = self._list_sources(name)
            if sources and not self._is_waiting(name, builder):
                recorded[name] = access_annotations.summarise(sources)
            else:
                recorded[name] = self.find_baseline(name)
        return recorded

    def _is_waiting(self, name: str, builder: PlanBuilder) -> bool:
        """Say whether the sources of a host ask for visitors whom this run does not let in."""
        planned = self._hosts.planned[name]
        declared = builder.resources[name]
        if declared is planned and not planned.held:
            return False
        host = self._hosts.find_with_history(planned)
        if host and declared.held and host.is_moved_by(planned):
            return True
        live = host.current if host else None
        requested = self._desired.requested_access.get(planned.key) if planned.held else None
        asked = requested.policy if requested else planned.spec.policy
        withheld = builder.withheld.get(name)
        deployed = (
            withheld.approved if withheld else effective_access.compute_policy_after(declared, live)
        )
        wanted = asked.with_unmanaged_from(effective_access.compute_surviving_policy(planned, live))
        return bool(find_widenings(deployed, wanted))

    def _list_sources(self, name: str) -> list[Ingress]:
        """Return a host's sources and their Gateways; empty unless pic could read all of them."""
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
        of_owners = {
            access_annotations.make_source_key(source)
            for source in sources
            if source.kind != names.GATEWAY and source.namespace in host.entry.owners
        }
        return [
            _Edit(baseline.get(key), present.get(key, {}), is_by_owner=key in of_owners)
            for key in baseline.keys() | present.keys()
        ]


def _may_be_asked_for(widening: Widening, before: AccessPolicy, wanted: AccessPolicy) -> bool:
    """Say whether a widening goes no further than the plain meaning of its annotation."""
    # Under a shared policy, pic writes nothing but the block.
    if (before.shared and widening.part is not Part.BLOCKED) or before.get_unread_reason(
        widening.part
    ):
        return False
    served = replace(wanted, blocked=False, enabled=True)
    if widening.token == LOGIN:
        return before.sso and not replace(before, sso=False).has_login
    if widening.part is Part.PRIVATE:
        return wanted.has_login and not is_open(served)
    if widening.part is Part.RULES:
        if _has_allow_rule(wanted):
            # An allow list that replaces a login and lacks its `deny` rules is a mistake.
            reference = replace(before, blocked=False, enabled=True)
        else:
            reference = replace(served, rules=before.rules)
        return not is_open(served) or is_open(reference)
    if widening.part is Part.SSO:
        return not any(map(wanted.get_unread_reason, MEMBERS))
    return True


def _has_allow_rule(policy: AccessPolicy) -> bool:
    return any(rule.action == ALLOW for rule in policy.rules)


def _overrides_dashboard(
    before: AccessPolicy, wanted: AccessPolicy, by_hand: AccessPolicy, login: AccessPolicy
) -> bool:
    """Say whether a host loses access settings from the dashboard, or gets a way around them.

    `by_hand` has those settings, and `login` the login methods among them.
    """
    if by_hand == OPEN and not login.has_login:
        return False
    for part in (*MEMBERS, Part.EMAILS, Part.RULES):
        if set(getattr(by_hand, part) or ()).difference(getattr(wanted, part) or ()):
            return True
    if login.sso and not wanted.sso:
        return True
    widened = {widening.part for widening in find_widenings(before, wanted)}
    if by_hand.rules and Part.RULES in widened:
        return True
    adds_whitelist = before.emails is None and Part.EMAILS in widened
    adds_method = adds_whitelist or not widened.isdisjoint((Part.SSO, *SECRETS))
    skips_login = Part.RULES in widened and _has_allow_rule(wanted)
    return login.has_login and (adds_method or skips_login)
