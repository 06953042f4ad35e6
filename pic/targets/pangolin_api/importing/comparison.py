"""Finds the changes that visitors would notice if a plan took over a resource. No I/O.

A deployment holds a change, which then waits for approval, if the change opens a host. This module
makes the same checks in both directions, because a move to pic must neither open nor close a host.
It also compares each backend with the one that pic would write.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pic.core.text import join_with_and
from pic.model import reach
from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.widening import find_widenings
from pic.model.backends import Backend
from pic.model.notices import Level
from pic.model.plan import Plan
from pic.model.published import Published
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.hosts import reached
from pic.report.import_report import Entry, Movability
from pic.targets.pangolin_api import forwarding, sites, take_over
from pic.targets.pangolin_api.client import check_requests, targets
from pic.targets.pangolin_api.importing import dashboard_logins, routers
from pic.targets.pangolin_api.importing.proposals import CannotMoveError, ProposedMove

_NO_HTTPS = "HTTPS stays switched off, which pic status reports as an error"


class _Change(NamedTuple):
    """A value that pic would store differently. Only a noticeable change makes a host unequal."""

    text: str
    is_noticeable: bool = True


class Trial:
    """The plan for the cluster as it would be with the proposals, against which each is checked.

    `cluster_sites` has the ids of the sites that resolve the cluster's names.
    """

    def __init__(self, plan: Plan, snapshot: Snapshot, cluster_sites: Collection[int]) -> None:
        self._snapshot = snapshot
        self._cluster_sites = cluster_sites
        self._published = snapshot.published or Published()
        self._planned = {
            resource.host: resource for resource in plan.resources if not resource.kept
        }
        self._live_hosts = {live.host: live for live in snapshot.live}
        self._hold_reasons = {hold.host: hold.reason for hold in plan.held}
        self._warnings: dict[str, list[str]] = defaultdict(list)
        for notice in (notice for notice in plan.notices if notice.level is Level.WARNING):
            for host in notice.named_hosts:
                self._warnings[host].append(notice.message)

    def verify_proposal(
        self, entry: Entry, proposal: ProposedMove, asked: Resource | None
    ) -> Entry:
        """Return the report's entry for a resource, with its proposal and the move's changes.

        `asked` is the host as its Ingresses ask for it, before any of its changes is held.

        Raises:
            CannotMoveError: The plan would hold or refuse the host, or change its access or reach.
        """
        host = proposal.host
        # A stack reaches a proxy at one port only. Check the port before the hold, whose reason
        # would name only the routes behind the proxy.
        if asked and asked.spec.targets:
            ports = {backend.port for backend in asked.spec.targets}
            if ports.isdisjoint(backend.port for backend in self._live_hosts[host].spec.targets):
                raise CannotMoveError(f"pic would use port {min(ports)}. Give its target that port")
        if reason := self._hold_reasons.get(host):
            raise CannotMoveError(f"pic would hold it, because {reason}")
        live = self._live_hosts[host]
        planned = self._planned.get(host)
        warnings = self._warnings[host]
        # `offered` says that the live resource is one that pic may take over.
        if not (live.offered and planned):
            raise CannotMoveError(
                live.refusal or ". ".join(warnings) or "pic would not take it over"
            )
        all_changes = [
            *self._list_backend_changes(live, planned),
            *_list_option_changes(live, planned),
        ]
        _check_access(live.policy, planned)
        differences = [change.text for change in all_changes if change.is_noticeable]
        differences += [f"it loses {loss}" for loss in planned.losses]
        unnoticeable = [change.text for change in all_changes if not change.is_noticeable]
        detail = self._published.get_detail(live.pangolin_id)
        if detail and "ssl" in detail.forwarding:
            warnings = [*warnings, _NO_HTTPS]
        warnings = [
            *warnings,
            *dashboard_logins.list_further_ways(live.policy, planned.spec.policy),
        ]
        kept_settings, _ = forwarding.list_kept_and_lost_settings(
            self._published, live.pangolin_id, planned
        )
        return replace(
            entry,
            outcome=Movability.DIFFERS if differences else Movability.EQUAL,
            annotations={
                edit.about.title: edit.annotations for edit in proposal.edits if edit.annotations
            },
            differences=list(dict.fromkeys(differences)),
            changes=list(dict.fromkeys(unnoticeable)),
            warnings=warnings,
            in_dashboard=[*take_over.describe_unmanaged_protection(planned, live), *kept_settings],
        )

    def _list_backend_changes(self, live: LiveResource, planned: Resource) -> Iterator[_Change]:
        """Yield how each backend would change, or raise a `CannotMoveError`."""
        old, new = self._list_old_and_new_backends(live, planned)
        self._check_reach(old, new, planned)
        for backend in old:
            successor = self._find_successor(backend, new, planned)
            self._check_health(backend, successor, live)
            yield from map(_Change, routers.describe_differences(backend, successor))
            if successor.health and successor.health.enabled and not backend.health:
                yield _Change(f"{backend.ip}:{backend.port} gets a health check")
            if backend.rewrite_type and not backend.rewrite:
                text = (
                    f"the idle {backend.rewrite_type} of {backend.path} goes, which has no new path"
                )
                yield _Change(text, is_noticeable=False)
            if successor.ip != backend.ip:
                yield _Change(f"{backend.ip} becomes {successor.ip}", is_noticeable=False)

    def _list_old_and_new_backends(
        self, live: LiveResource, planned: Resource
    ) -> tuple[list[Backend], list[Backend]]:
        """Return the enabled backends of a resource and the planned ones, each with its site."""
        detail = self._published.get_detail(live.pangolin_id)
        old = [backend for backend in detail.targets if backend.enabled] if detail else []
        placed = sites.spread_over_sites(self._published, planned, live.pangolin_id) or ()
        return old, [replace(backend, site=site) for site, backend in placed]

    def _compute_routes(
        self, backends: Iterable[Backend], planned: Resource
    ) -> list[reach.PathRoute]:
        """Return which paths lead to which backends, however an address is spelt."""
        return reached.build_path_routes(
            backends, self._snapshot, self._cluster_sites, planned.port, by_scheme=True
        )

    def _check_reach(
        self, old: Sequence[Backend], new: Sequence[Backend], planned: Resource
    ) -> None:
        """Raise a `CannotMoveError` if a request may go to another backend than before."""
        after = self._compute_routes(new, planned)
        before = reached.align_prefixes(self._compute_routes(old, planned), after)
        old_schemes = {backend.method or "http" for backend in old}
        if old_schemes.isdisjoint(backend.method or "http" for backend in new):
            raise CannotMoveError("pic would reach its backend by another protocol")
        if gained := reach.find_gained_routes(before, after):
            raise CannotMoveError(f"pic would newly send {_format_routes(gained)}")
        if lost := reach.find_gained_routes(after, before):
            raise CannotMoveError(f"pic would no longer send {_format_routes(lost)}")
        if {backend.site for backend in old} != {backend.site for backend in new}:
            raise CannotMoveError("pic would reach its backend through another site")

    def _find_successor(
        self, backend: Backend, new: Sequence[Backend], planned: Resource
    ) -> Backend:
        """Return the planned backend with the same site, scheme, destination and path."""
        # Both sides get the same priority, so that a difference in priority does not count.
        for candidate in new:
            after = self._compute_routes([replace(candidate, priority=1)], planned)
            before = reached.align_prefixes(
                self._compute_routes([replace(backend, priority=1)], planned), after
            )
            if before == after and _make_connection_key(candidate) == _make_connection_key(backend):
                return candidate
        raise CannotMoveError(
            f"no Ingress can describe its target {backend.ip}:{backend.port}"
            f" for {backend.path or '/'}"
        )

    def _check_health(self, backend: Backend, successor: Backend, live: LiveResource) -> None:
        """Raise a `CannotMoveError` if a health check would lose a part that it may need.

        A vital part is one that no annotation can express, and without which the check may fail.
        """
        detail = self._published.get_detail(live.pangolin_id)
        key = (backend.ip, backend.port, backend.path)
        vital_parts = detail.vital_checks.get(key, ()) if detail else ()
        # Pangolin keeps a backend, and so its check, only while its address and its path stay.
        old_route = (backend.ip, backend.path, backend.match)
        stays = old_route == (successor.ip, successor.path, successor.match)
        is_untouched = successor.health is None or successor.health.is_met_by(backend.health)
        if (
            successor.health
            and is_untouched
            and check_requests.can_inherit_request(successor, backend)
        ):
            vital_parts = [part for part in vital_parts if part not in targets.INHERITED_PARTS]
        if not vital_parts or (stays and is_untouched):
            return
        advice = "Simplify the check in the dashboard"
        if backend.ip != successor.ip:
            advice += f", or give the target and its check the address {successor.ip} there"
        raise CannotMoveError(
            f"the health check of {backend.ip}:{backend.port} would lose its"
            f" {join_with_and(vital_parts)}, and a check that fails takes the host down. {advice}"
        )


def _list_option_changes(live: LiveResource, planned: Resource) -> Iterator[_Change]:
    """Yield the changes of fields such as the Host header."""
    set_to_host = []
    for option, value in planned.spec.access.pass_through.items():
        before = live.spec.access.pass_through.get(option)
        # Behind a proxy, pic sets such a field to the host, which visitors send anyway.
        if not before and value == planned.host:
            set_to_host.append(option.title)
        elif (before or value) and before != value:
            yield _Change(f"{option.title} changes from {before or 'none'} to {value or 'none'}")
    if set_to_host:
        yield _Change(f"pic sets {join_with_and(set_to_host)} to the host", is_noticeable=False)


def _check_access(before: AccessPolicy, planned: Resource) -> None:
    """Raise a `CannotMoveError` if the plan would let in more visitors, or fewer."""
    after = planned.spec.policy.with_unmanaged_from(before)
    if opening := find_widenings(before, after):
        raise CannotMoveError(f"more visitors would get in: {', '.join(map(str, opening))}")
    if find_widenings(after, before):
        raise CannotMoveError("annotations in the cluster would keep out visitors who get in now")


def _format_routes(routes: Iterable[reach.PathRoute]) -> str:
    return ", ".join(f"{route.match.path} to {route.backend}" for route in routes)


def _make_connection_key(backend: Backend) -> tuple[int, int, str]:
    return backend.site, backend.port, backend.method or "http"
