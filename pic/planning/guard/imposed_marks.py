"""Notes that a host's login or block is imposed, so that its end needs no approval. No I/O.

The register stores such a login or block like any other, and adds a mark. So the host keeps it
while it waits, and wherever pic cannot see that the cause is gone. `hosts.imposed` and
`proxies.proxy_rules` name the causes.
"""

from dataclasses import replace

from pic.model.access_control.policy import LOGINS, OPEN
from pic.model.access_control.widening import find_widenings
from pic.model.decisions import Blocked, Fate, get_declared_resource
from pic.model.marks import IMPOSED_MARKS, FlagMark
from pic.planning.guard.rules.cases import HostCase
from pic.planning.hosts import effective_access


def compute_marks(case: HostCase, fate: Fate) -> set[FlagMark]:
    """Return those of the `IMPOSED_MARKS` that a host has after a run."""
    host, declared = case.subject, get_declared_resource(fate)
    if declared is None or case.requested is None:
        entry = case.run.request.memory.register.hosts.get(case.name)
        return {mark for mark in IMPOSED_MARKS if entry and mark in entry.marks}
    causes = declared.imposed | case.requested.imposed
    # A new host has never been public.
    if host is None or not causes:
        return set()
    before = host.approved_without_imposed
    policy = effective_access.compute_policy_after(declared, host.current)
    if isinstance(fate, Blocked):
        policy = fate.approved
    marks = set()
    if FlagMark.IMPOSED_BLOCK in causes and policy.blocked and not before.blocked:
        marks.add(FlagMark.IMPOSED_BLOCK)
        policy = replace(policy, blocked=False)
    is_first_login = FlagMark.IMPOSED_LOGIN in causes and policy.has_login and not before.has_login
    # Whoever approves a wider access behind the login may count on that login.
    if is_first_login and not find_widenings(before, policy.with_parts_from(OPEN, LOGINS)):
        marks.add(FlagMark.IMPOSED_LOGIN)
    return marks
