"""Finds the hosts that a Gateway would add, because it has lost `enabled: "false"`. No I/O.

With that annotation, pic exposes only the Gateway's routes that opt in. The register remembers it,
also while the Gateway is deleted, until all that its loss adds is approved.
"""

from collections.abc import Callable, Iterator, Sequence

from pic.model import serialise
from pic.model.ingress import Ingress
from pic.model.register import HostEntry
from pic.model.resources import Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import paths, selection
from pic.settings.parse import AutoApprove


def find_lost_opt_outs(request: PlanRequest) -> set[str]:
    """Return the Gateways whose loss of the annotation needs an approval, as `namespace/name`."""
    is_explicit = request.settings.auto_approve is AutoApprove.EXPLICIT
    lost = request.memory.opt_outs.keys() - _select_gateways(request, selection.opts_out)
    return lost - _select_gateways(request, selection.opts_in) if is_explicit else lost


def _select_gateways(request: PlanRequest, condition: Callable[[Ingress], bool]) -> set[str]:
    gateways = (gateway.source for gateway in request.snapshot.gateways if not gateway.parent)
    return {str(gateway.about) for gateway in filter(condition, gateways)}


class OptOuts:
    """Compares the Gateways of a run with the register."""

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._request = request
        self._desired = desired
        self._lost = find_lost_opt_outs(request)
        self._sources = request.snapshot.index_sources() if self._lost else {}

    def find_changes(self, hosts: HostSubjects) -> Iterator[kinds.LostOptOut]:
        """Yield a change for each host that such a route would add, or lead to a further backend.

        A host that leads to the Gateway itself is left to the rule for routes at proxies.
        """
        for name, planned in hosts.planned.items() if self._lost else ():
            gateways = self._find_lost_gateways(planned)
            if not gateways or planned.kept or name in self._desired.behind_proxy:
                continue
            routes = self._list_unasked_routes(name)
            new = HostSubject(name, HostEntry(name, *planned.key), live=None, planned=planned)
            host = hosts.find_with_history(planned) or new
            if routes and _gains_backend(host, planned):
                yield kinds.LostOptOut(
                    subject=host, planned=planned, gateway=min(gateways), routes=routes
                )

    def _find_lost_gateways(self, planned: Resource) -> set[str]:
        return self._lost.intersection(
            self._desired.gateways.get((planned.namespace, planned.host), ())
        )

    def _list_unasked_routes(self, host: str) -> tuple[str, ...]:
        claimants = self._desired.claimants.get(host)
        claiming = map(self._sources.get, sorted(claimants.keys if claimants else ()))
        routes = (source for source in claiming if source and source.route)
        return tuple(dict.fromkeys(it.about.title for it in routes if not selection.opts_in(it)))

    def list_remembered(
        self, approved: Sequence[GuardedChange], held: Sequence[GuardedChange]
    ) -> dict[str, str]:
        """Return the value of `Bucket.opt_outs` for the next register."""
        memory = self._request.memory
        opened = _select_gateways(self._request, selection.opts_in)
        ended = (opened | self._collect_gateways(approved)) - self._collect_gateways(held)
        remembered = {name: since for name, since in memory.opt_outs.items() if name not in ended}
        closed = _select_gateways(self._request, selection.opts_out)
        return dict.fromkeys(closed, memory.now) | remembered

    def _collect_gateways(self, changes: Sequence[GuardedChange]) -> set[str]:
        return {
            gateway
            for change in changes
            if isinstance(change, kinds.LostOptOut | kinds.ExposedRoutes) and change.subject.planned
            if self._list_unasked_routes(change.subject.id)
            for gateway in self._find_lost_gateways(change.subject.planned)
        }


def _gains_backend(host: HostSubject, planned: Resource) -> bool:
    deployed = serialise.parse_deployed_hash(host.entry.spec_hash)
    if not host.entry.gone and deployed == serialise.hash_spec(planned.spec):
        return False
    served, wanted = (
        {(paths.make_path_key(backend), backend.ip) for backend in resource.spec.serving}
        if resource
        else set()
        for resource in (host.live, planned)
    )
    return not wanted <= served
