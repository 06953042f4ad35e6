"""Holds a known host that becomes public as a second name of a protected host. No I/O.

Such a host has a widening anyway. Here that widening comes to need its digest, whatever
`pic:autoApprove` and the limits allow. `renames` does the same for a host that is new.

The end of a block opens nothing if the host was public before the block. So the register notes the
hosts that were created, or have lost their protection, behind one.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import TYPE_CHECKING

from pic.model.access_control.policy import AccessPolicy
from pic.model.register import Barrier
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.kinds import GuardedChange, collect_subject_ids
from pic.planning.guard.objections import (
    PlainObjection,
)
from pic.planning.guard.openness import Openness, measure_openness
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access
from pic.planning.ownership.plan_request import PlanRequest

if TYPE_CHECKING:
    from pic.planning.guard.second_names import SecondNames


class OpenedNames:
    """Compares the hosts that one plan opens to strangers with the stack's other hosts.

    Attributes:
        first_names: The hosts whose rules the comparisons depend on.
    """

    def __init__(self, request: PlanRequest, hosts: HostSubjects, desired: Desired) -> None:
        self._request = request
        self._hosts = hosts
        self._desired = desired
        # pic sees no dashboard through an operator.
        self._has_dashboard = request.snapshot.schema.access
        self.first_names: set[str] = set()

    @cached_property
    def _second_names(self) -> "SecondNames":
        from pic.planning.guard.second_names import SecondNames  # noqa: PLC0415 - keeps the watcher small

        return SecondNames(self._request, self._desired)

    def with_objection(self, widening: kinds.AccessChange) -> kinds.AccessChange:
        """Return a widening, which no setting approves if it opens a second name."""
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
        """Return the host and the protection that a host would begin to bypass."""
        host = self._hosts.known.get(name)
        if not self._has_dashboard or host is None or host.planned is None or host.port:
            return None
        entry = host.entry
        waits_already = entry.second_name_of or entry.unmanaged.has_login
        if host.current is None and (entry.gone or waits_already):
            return None  # It is compared as a new host, or held for a login from the dashboard.
        wanted = effective_access.compute_policy_after(host.planned, host.current)
        if measure_openness(wanted) <= _measure_approved_openness(host):
            return None
        if entry.second_name_of:
            return entry.second_name_of, entry.bypassed
        bypass = self._second_names.find_bypass(host.planned)
        self.first_names = self._second_names.first_names
        return (bypass.host, bypass.barrier) if bypass else None

    def collect_lasting_bypasses(
        self, held: Sequence[GuardedChange], builder: PlanBuilder
    ) -> Mapping[str, tuple[str, Barrier]]:
        """Return what each waiting host would bypass, so that the hold outlasts the other host."""
        widened = collect_subject_ids(change for change in held if change.ignores_limit)
        bypasses = {}
        for name, resource in builder.resources.items():
            # After a rename, the host's own login would be taken for that of the other host.
            if resource.unmanaged.has_login:
                continue
            entry = self._request.memory.register.hosts.get(name)
            bypass = self._find_bypass(name) if name in widened else None
            # A failed read is no lasting reason to wait.
            if bypass and Barrier.UNREAD_RULES not in bypass:
                bypasses[name] = bypass
            elif resource.kept and entry and entry.second_name_of:
                bypasses[name] = entry.second_name_of, entry.bypassed
        return bypasses

    def find_opened_behind_blocks(self, builder: PlanBuilder) -> set[str]:
        """Return the blocked hosts that would be more open without the block than before it."""
        opened = set()
        for name, resource in builder.resources.items():
            if not (self._has_dashboard and resource.spec.http.block_access):
                continue
            host = self._hosts.find_live(name) or self._hosts.find_with_history(resource)
            policy = effective_access.compute_policy_after(resource, host.current if host else None)
            if withheld := builder.withheld.get(name):
                policy = withheld.approved
            before = Openness.NONE
            if host and host.current:
                before = _measure_approved_openness(host)
            if policy.blocked and _measure_unblocked_openness(policy) > before:
                opened.add(name)
        return opened


def _measure_approved_openness(host: HostSubject) -> Openness:
    """Return how open a host is, or was before its block."""
    if host.entry.opened_behind_block:
        return Openness.NONE
    return _measure_unblocked_openness(host.approved)


def _measure_unblocked_openness(policy: AccessPolicy) -> Openness:
    return measure_openness(replace(policy, blocked=False, enabled=True))
