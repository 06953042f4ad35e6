"""Keeps every host as it is when pic refuses a plan that would remove all hosts or all records.

Such a plan usually comes from a mistake, such as a wrong ingress class. The run does not stop at
once, though, because the refusal must not stop an owner from blocking a host or locking a user out.
So this rule resets each host to what is live, and later rules add the restrictions that the
annotations ask for.
"""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.decisions import Blocked, Declared, Fate, Untouched, Waiting, get_declared_resource
from pic.model.plan import Plan
from pic.planning.changes import compute_changes
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.rules.holds import make_live_form_hold, undo_held_changes
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.plan_request import PlanRequest


class RefusedRun:
    """Knows which hosts a run would create, change or remove if pic did not refuse it."""

    def __init__(self, request: PlanRequest, cases: Iterable[HostCase]) -> None:
        declared = (get_declared_resource(undo_held_changes(case)) for case in cases)
        self._changed = compute_changes(
            request.snapshot,
            Plan(resources=tuple(filter(None, declared))),
            request.stack,
            request.memory,
            owner_references=request.settings.owner_references,
        ).names

    def keep_live_form(self, case: HostCase, fate: Fate) -> Fate:
        """Keep a live host as it is, and declare no other."""
        host = case.live_subject
        if host is None:
            return Untouched()
        if host.live and (host.namespace, case.name) in case.run.desired.closed_ports:
            # The port has to close. Pangolin cannot block it, and a refused run deletes nothing.
            port = make_live_form(host.live)
            return Waiting(replace(port, spec=replace(port.spec, enabled=False)))
        if case.name not in self._changed:
            return fate
        kept = _keep_host(host, fate)
        if not isinstance(kept, Declared):
            return kept
        # If someone has renamed the host in Pangolin, this run must not publish the old name again.
        return replace(kept, resource=replace(kept.resource, keeps_rename=True))


def _keep_host(host: HostSubject, fate: Fate) -> Fate:
    """Return a live host as it is, but blocked if its fate so far has a block.

    Later rules add only the blocks that annotations ask for. So this keeps those with other causes,
    such as a held change, or an address list at the host's proxy that would admit every visitor.
    """
    kept = make_live_form_hold(host)
    if not (isinstance(kept, Waiting) and isinstance(fate, Declared)):
        return kept
    if host.is_moved_by(fate.resource) or not fate.resource.spec.policy.blocked:
        return kept
    spec = kept.resource.spec
    resource = replace(kept.resource, spec=spec.with_policy(replace(spec.policy, blocked=True)))
    return replace(fate, resource=resource) if isinstance(fate, Blocked) else Waiting(resource)
