"""Finds the paths that would open for the first time, because their sure sign is gone. No I/O.

A sign is another controller's protection, which pic cannot apply. pic closes such a path, and the
register remembers which backends strangers had reached there. Only those return by themselves.
"""

from collections.abc import Iterator, Sequence

from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.stranger_paths import can_reach
from pic.model.backends import Backend
from pic.model.decisions import Blocked, Fate, get_remembered_resource
from pic.model.notices import Reason
from pic.model.register import GuardedPath, hash_source
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.hosts import effective_access
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, paths
from pic.settings.parse import AutoApprove
lazy from pic.planning.sources import path_patterns


def find_lost_signs(
    request: PlanRequest, hosts: HostSubjects, desired: Desired
) -> Iterator[kinds.LostSign]:
    """Yield a change for each host at which strangers would reach such paths."""
    for name, host in hosts.known.items():
        planned = host.planned
        if not (planned and host.entry.guarded_paths):
            continue
        policy = effective_access.compute_policy_after(planned, host.current)
        signed = set(map(_make_key, desired.guarded_paths.get(name, ())))
        waived = _find_waiving_sources(request, desired, name)
        opening = {
            path: gained
            for path in host.entry.guarded_paths
            if _make_key(path) not in signed and path.source not in waived
            if (gained := _find_reached(path, policy, planned.spec.targets) - set(path.public))
        }
        if opening:
            backends = tuple(sorted(set().union(*opening.values())))
            yield kinds.LostSign(
                subject=host, planned=planned, paths=tuple(opening), backends=backends
            )


def _find_waiving_sources(request: PlanRequest, desired: Desired, host: str) -> set[str]:
    """Return the hashes of the sources whose `sso: "false"` approves the opening of their paths."""
    if request.settings.auto_approve is not AutoApprove.EXPLICIT:
        return set()
    sources = request.snapshot.index_sources()
    return {
        hash_source(sources[key].about)
        for key in sources.keys() & desired.readable_sources.get(host, ())
        if annotations.read(sources[key].annotations).no_sso
    }


def _find_reached(path: GuardedPath, policy: AccessPolicy, backends: Sequence[Backend]) -> set[str]:
    """Return the backends that strangers reach at a path."""
    if not can_reach(policy, path_patterns.outline_requests(path.closing[0])):
        return set()
    return path_patterns.find_answering_addresses(backends, path.closing)


def _make_key(path: GuardedPath) -> str:
    return paths.make_path_key(path.closing[0])


def list_guarded_paths(case: HostCase, fate: Fate) -> tuple[GuardedPath, ...]:
    """Return the paths that the register remembers of a host after a run."""
    host, resource = case.subject, get_remembered_resource(fate)
    stored = {_make_key(path): path for path in (host.entry.guarded_paths if host else ())}
    signed = {_make_key(path): path for path in case.run.desired.guarded_paths.get(case.name, ())}
    if resource is None or not (stored or signed):
        return ()

    def is_closed(path: GuardedPath) -> bool:
        return not path_patterns.find_answering_addresses(resource.spec.targets, path.closing[:1])

    # A block or an imposed login may end without anyone looking at the paths behind it.
    is_unsettled = isinstance(fate, Blocked) or resource.spec.policy.blocked or resource.imposed
    is_held = any(isinstance(change, kinds.LostSign) for change in case.held)
    remembered = {
        key: path
        for key, path in stored.items()
        if key in signed or is_unsettled or is_held or is_closed(path)
    }
    is_blocked = any(cause.reason is Reason.FOREIGN_PROTECTION for cause in case.causes)
    for key, path in signed.items():
        if key not in stored and (is_blocked or is_closed(path)):
            remembered[key] = path._replace(public=tuple(sorted(_find_former_backends(case, path))))
    return tuple(remembered[key] for key in sorted(remembered))


def _find_former_backends(case: HostCase, path: GuardedPath) -> set[str]:
    live = case.subject.current if case.subject else None
    if live is None or case.requested is None:
        return set()
    # pic leaves the backends unread only if they are as planned.
    backends = live.spec.targets if live.routing.is_read else case.requested.spec.targets
    return _find_reached(path, live.policy, backends)
