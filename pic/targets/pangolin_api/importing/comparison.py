"""Says what a plan that takes over a resource would change for its visitors. No I/O.

It asks the functions that the guard asks, but in both directions: a host must neither open nor
close by its move.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from pic.model import reach
from pic.model.backends import Backend
from pic.model.notices import Level
from pic.model.plan import LiveResource, Plan, Resource, Snapshot
from pic.model.policy import AccessPolicy
from pic.model.published import Published
from pic.model.widening import widenings
from pic.planning.hosts import reached
from pic.report.import_report import Entry, Movability
from pic.targets.pangolin_api import forwarding, sites, take_over
from pic.targets.pangolin_api.importing.proposals import CannotMoveError, ProposedMove


class Trial:
    """A plan with some proposals in it.

    `cluster_sites` has the ids of the sites at which a short name or an address means a Service.
    """

    def __init__(self, plan: Plan, snapshot: Snapshot, cluster_sites: Collection[int]) -> None:
        self._snapshot, self._sites = snapshot, cluster_sites
        self._published = snapshot.published or Published()
        self._planned = {it.host: it for it in plan.resources if not it.held}
        self._lives = {it.host: it for it in snapshot.live}
        self._held = {it.host: it.reason for it in plan.held}
        self._warnings: dict[str, list[str]] = defaultdict(list)
        for notice in (it for it in plan.notices if it.level is Level.WARNING):
            for host in notice.named_hosts:
                self._warnings[host].append(notice.message)

    def proved(self, entry: Entry, proposal: ProposedMove, asked: Resource | None) -> Entry:
        """Return the entry of a resource with its proposal, and with what the move would change.

        `asked` is the host as its sources ask for it, before the guard has judged it.

        Raises:
            CannotMoveError: The plan would hold or refuse the host, or change its access or reach.
        """
        host = proposal.host
        # A stack reaches a proxy at one port, and a hold would name only the routes behind it.
        ports = {it.port for it in asked.spec.targets} if asked else set()
        if ports and ports.isdisjoint(it.port for it in self._lives[host].spec.targets):
            raise CannotMoveError(f"pic would use port {min(ports)}. Give its target that port")
        if reason := self._held.get(host):
            raise CannotMoveError(f"pic would hold it, because {reason}")
        live, planned, warnings = self._lives[host], self._planned.get(host), self._warnings[host]
        if not (live.offered and planned):
            raise CannotMoveError(
                live.refusal or ". ".join(warnings) or "pic would not take it over"
            )
        differences = [*_of_access(live.policy, planned), *self._of_reach(live, planned)]
        differences += [f"it loses {it}" for it in planned.losses]
        for option, value in planned.spec.access.pass_through.items():
            if (old := live.spec.access.pass_through.get(option)) and old != value:
                differences.append(f"{option.title} changes from {old} to {value}")
        kept, _ = forwarding.fates(self._published, live.pangolin_id, planned)
        return replace(
            entry,
            outcome=Movability.DIFFERS if differences else Movability.EQUAL,
            annotations={it.about.title: it.annotations for it in proposal.edits},
            differences=differences,
            warnings=warnings,
            in_dashboard=[*take_over.unmanaged(planned, live), *kept],
        )

    def _of_reach(self, live: LiveResource, planned: Resource) -> Iterator[str]:
        placed = sites.placed(self._published, planned, live.pangolin_id) or ()
        targets = [replace(it, site=site) for site, it in placed]
        detail = self._published.detail(live.pangolin_id)
        old = detail.targets if detail else ()
        before = reached.of_targets(old, self._snapshot, self._sites)
        after = reached.of_targets(targets, self._snapshot, self._sites)
        meant = reached.as_meant(before, after)
        if gained := reach.gained(meant, after):
            raise CannotMoveError(f"pic would newly send {_routes(gained)}")
        if lost := reach.gained(after, meant):
            raise CannotMoveError(f"pic would no longer send {_routes(lost)}")
        if _connections(old) != _connections(targets):
            raise CannotMoveError("pic would reach its backend by another protocol or site")
        for route in reach.gained(after, before):
            path = route.match.path
            yield f"the prefix {path} no longer matches paths such as {path}x"


def _of_access(before: AccessPolicy, planned: Resource) -> Iterator[str]:
    after = planned.spec.policy.filled_from(before)
    if not before.enabled:
        before = replace(before, enabled=True, blocked=True)
        yield "it is blocked instead of disabled, so visitors get 401"
    if opening := widenings(before, after):
        raise CannotMoveError(f"more visitors would get in: {', '.join(map(str, opening))}")
    if widenings(after, before):
        raise CannotMoveError("annotations in the cluster would keep out visitors who get in now")


def _routes(routes: Iterable[reach.PathRoute]) -> str:
    return ", ".join(f"{it.match.path} to {it.backend}" for it in routes)


def _connections(targets: Iterable[Backend]) -> set[tuple[int, int, str]]:
    return {(it.site, it.port, it.method or "http") for it in targets if it.enabled}
