"""Requires an approval if an existing host becomes a way around another host's login. No I/O.

Say that wiki.example.com has a password from Pangolin's dashboard. docs.example.com shares its
Ingress or its backend, and so is a *second name* for the same application. If docs.example.com
loses its SSO, anyone gets to the wiki without the password. The guard sees the lost SSO anyway, but
`pic:autoApprove` or a limit in the settings might let that change through. This module holds the
change until a user approves it. `renames` does the same for a second name that is new.

Lifting a block opens nothing if the host was public before the block. But a host may have been
created, or have lost its protection, while it was blocked. So pic notes such hosts in its register,
the ConfigMaps with an entry for each host.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property

from pic.model.access_control.policy import AccessPolicy
from pic.model.decisions import Blocked, Declared
from pic.model.register import Barrier
from pic.model.resources import Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.auto_approval.objections import PlainObjection
from pic.planning.guard.findings.openness import Openness, measure_openness
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership.plan_request import PlanRequest
lazy from pic.planning.guard.findings.second_names import SecondNames


class OpenedNames:
    """Finds the protected hosts that a plan would let visitors bypass through an existing host.

    Attributes:
        first_names: The hosts for which an opening host may be a second name. Their rules decide
            whether they are protected, so the run has to read those rules.
    """

    def __init__(self, request: PlanRequest, hosts: HostSubjects, desired: Desired) -> None:
        self._request = request
        self._hosts = hosts
        self._desired = desired
        # If pic deploys through an operator, it cannot see what was set in Pangolin's dashboard.
        self._has_dashboard = request.snapshot.schema.access
        self.first_names: set[str] = set()

    @cached_property
    def _second_names(self) -> SecondNames:
        return SecondNames(self._request, self._desired)

    def with_objection(self, widening: kinds.AccessChange) -> kinds.AccessChange:
        """Return a change of access, which needs a user's approval if it opens a second name."""
        bypass = self._find_bypass(widening.subject.id)
        if bypass is None:
            return widening
        return replace(
            widening,
            bypass=bypass,
            objection=widening.objection or PlainObjection.SECOND_NAME,
            ignores_limit=True,
        )

    def _find_bypass(self, name: str) -> tuple[str, Barrier] | None:
        """Return the other host and its protection that visitors would newly bypass via `name`."""
        host = self._hosts.known.get(name)
        if not self._has_dashboard or host is None or host.planned is None or host.port:
            return None
        entry = host.entry
        waits_already = entry.second_name_of or entry.unmanaged.has_login
        if host.current is None and (entry.gone or waits_already):
            # The host has no resource. Either `renames` compares it as a new host, or it is held
            # already for a login from the dashboard.
            return None
        wanted = effective_access.compute_policy_after(host.planned, host.current)
        if measure_openness(wanted) <= _measure_approved_openness(host):
            return None
        if entry.second_name_of:
            return entry.second_name_of, entry.bypassed
        bypass = self._second_names.find_bypass(host.planned)
        self.first_names = self._second_names.first_names
        return (bypass.host, bypass.barrier) if bypass else None

    def find_lasting_bypass(
        self, resource: Resource, held: Sequence[GuardedChange]
    ) -> tuple[str, Barrier] | None:
        """Return the host and the protection that a waiting second name would bypass; else None.

        The register stores the result, so that a second name stays held even after the protected
        host is removed.
        """
        # This host has a login from the dashboard itself (`unmanaged`). The entry of a second name
        # can have the other host's login in that same field, so after a rename pic would confuse
        # the two.
        if resource.unmanaged.has_login:
            return None
        is_widened = any(change.ignores_limit for change in held)
        bypass = self._find_bypass(resource.host) if is_widened else None
        # If pic has only failed to read the other host's rules, the next run may succeed. So that
        # reason is not stored.
        if bypass and Barrier.UNREAD_RULES not in bypass:
            return bypass
        entry = self._request.memory.register.hosts.get(resource.host)
        if resource.kept and entry and entry.second_name_of:
            return entry.second_name_of, entry.bypassed
        return None

    def is_opened_behind_block(self, fate: Declared) -> bool:
        """Say whether a host is blocked and, once unblocked, would be more open than before."""
        resource = fate.resource
        if not (self._has_dashboard and resource.spec.http.block_access):
            return False
        host = self._hosts.find_live(resource.host) or self._hosts.find_with_history(resource)
        policy = effective_access.compute_policy_after(resource, host.current if host else None)
        if isinstance(fate, Blocked):
            policy = fate.approved
        before = _measure_approved_openness(host) if host and host.current else Openness.NONE
        return policy.blocked and _measure_unblocked_openness(policy) > before


def _measure_approved_openness(host: HostSubject) -> Openness:
    """Return how open a host may be without a new approval, apart from any block.

    A host that has opened while it was blocked counts as not open, so that lifting its block is
    checked like any other opening.
    """
    if host.entry.opened_behind_block:
        return Openness.NONE
    return _measure_unblocked_openness(host.approved_without_imposed)


def _measure_unblocked_openness(policy: AccessPolicy) -> Openness:
    return measure_openness(replace(policy, blocked=False, enabled=True))
