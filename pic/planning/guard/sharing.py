"""Finds the hosts at which an ingress controller would expose an Ingress that has not agreed.

Such a host waits for an acknowledgement before it leads to the controller. Once it does, the
controller serves each new Ingress at once, so pic can only warn. The register remembers which
Ingresses were acknowledged.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from pic.model.notices import Notice, Reason, Verdict, digest_of
from pic.model.plan import Resource
from pic.model.policy import declared
from pic.model.register import HostEntry
from pic.model.widening import widenings
from pic.planning.guard.digests import Digests
from pic.planning.guard.subjects import Change, Host, Hosts
from pic.planning.hosts import weakening
from pic.planning.hosts.controllers.serving import Served, Serving
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import annotations, selection
from pic.planning.sources.annotations import PREFIX, Switch
from pic.planning.trail import NoticeLog

# Stands for the Ingresses of the namespaces that pic does not read. Digests are made of both words.
_UNREAD, _STAYS = "*", "away from the ingress controller"


class Sharing:
    """Judges the hosts of one plan."""

    def __init__(self, request: PlanRequest, inventory: Inventory, hosts: Hosts) -> None:
        self._request, self._inventory, self._hosts = request, inventory, hosts
        self._serving = Serving(request)

    def changes(self) -> Iterator[Change]:
        """Yield each host that would begin to lead to a controller with strangers."""
        # Files alone do not show what is new.
        for host, planned in (
            self._hosts.planned.items() if self._request.snapshot.cluster_id else ()
        ):
            new = self._unapproved(planned, self._strangers(planned))
            if new and not self._is_served(planned):
                known = self._hosts.known.get(host)
                subject = known or Host(host, HostEntry(host, *planned.key), None, planned)
                reason = f"the ingress controller would also expose {' and '.join(new.values())}"
                yield Change(Verdict.SHARED, subject, (_STAYS, ", ".join(new)), reason)

    def offers(self) -> Iterator[Change]:
        """Yield each host that already exposes strangers. An approval only ends the warning."""
        for host, planned in self._hosts.planned.items():
            if not self._is_served(planned):
                continue
            if new := self._unapproved(planned, self._strangers(planned)):
                yield Change(Verdict.SHARED, self._hosts.known[host], ("", ", ".join(new)), "")

    def settled(
        self, resources: Mapping[str, Resource], passing: Iterable[Change], notices: NoticeLog
    ) -> dict[str, Resource]:
        """Return the hosts with the strangers that are accepted.

        Args:
            resources: What the run declares, once the guard has held what waits.
            passing: The changes that this run acknowledges.
            notices: Gets the warnings.
        """
        lives = {
            it: live
            for it, resource in resources.items()
            if (live := self._hosts.current(resource))
        }
        settled = {**resources, **dict(self._serving.closed(resources, lives, notices))}
        approved = {it.subject.id for it in passing if it.verdict is Verdict.SHARED}
        for host, resource in settled.items():
            if not (strangers := self._strangers(resource)):
                continue
            new = {} if host in approved else self._unapproved(resource, strangers)
            settled[host] = replace(resource, shared=tuple(sorted(strangers.keys() - new.keys())))
        return settled

    def warn(
        self,
        offers: Iterable[Change],
        settled: Mapping[str, Resource],
        digests: Digests,
        notices: NoticeLog,
    ) -> None:
        """Warn of the strangers that visitors can reach, and that nobody has accepted."""
        for offer in offers:
            resource = settled.get(offer.subject.id)
            if resource is None or resource.spec.http.block_access:
                continue
            strangers = self._strangers(resource)
            if new := {name: it for name, it in strangers.items() if name not in resource.shared}:
                notices.put(self._warning(resource, new, digests.of(offer)))

    def _warning(self, resource: Resource, new: Mapping[str, str], digest: str) -> Notice:
        host = resource.host
        message = (
            f"{host} exposes {' and '.join(new.values())}, and nobody has approved that. The"
            " ingress controller serves every Ingress of a host. Remove the host from one of the"
            f" Ingresses, or to accept this, run pic up --acknowledge {digest}"
        )
        return Notice(Reason.SHARED_UNAPPROVED, self._hosts.known[host].about, message, host)

    def _is_served(self, planned: Resource) -> bool:
        """Say whether a host already leads to the controller that it is planned with."""
        classes_at = self._serving.ways.classes_at
        wanted = {*classes_at(planned.spec.targets)}
        lives = (it for it in self._inventory.ours_for(planned.host) if not it.going)
        return bool(wanted) and any(wanted <= {*classes_at(it.spec.targets)} for it in lives)

    def _unapproved(self, resource: Resource, strangers: Mapping[str, str]) -> dict[str, str]:
        entry = self._request.memory.entry(resource.host) if strangers else None
        is_own = entry and not entry.gone and entry.namespace == resource.namespace
        approved = entry.shared if entry and is_own else ()
        return {name: it for name, it in strangers.items() if name not in approved}

    def _strangers(self, resource: Resource) -> dict[str, str]:
        """Return what a host exposes without its agreement, by name, each in words."""
        if not self._serving.ways.classes_at(resource.spec.targets) or resource.port:
            return {}
        served = (it for it in self._serving.at(resource) if not self._agrees(it, resource))
        found = {_name(it): str(it) for it in served}
        if self._request.settings.namespaces:
            found[_UNREAD] = "any Ingress for it outside pic:namespaces, which pic does not read"
        return found

    def _agrees(self, served: Served, resource: Resource) -> bool:
        ingress = served.ingress
        if any(it.about == ingress.about for it in resource.owners):
            return True
        options = annotations.read(ingress.annotations, ingress.labels)
        is_unreadable = options.holds or options.unclear or options.enabled is Switch.UNREADABLE
        if is_unreadable or options.enabled is Switch.OFF:
            return False
        if ingress.namespace != resource.namespace and not selection.opts_in(ingress):
            return False
        # Its annotations do not count for the host, so it must not rely on them.
        asked = declared(options.access, sso=options.sso, blocked=options.block_access)
        return not widenings(asked, weakening.after(resource, self._hosts.current(resource)))


def _name(served: Served) -> str:
    """Return what an approval covers: an Ingress with these paths and these wishes."""
    wishes = (f"{k}={v}" for k, v in served.ingress.annotations.items() if k.startswith(PREFIX))
    return f"{served.ingress.about}@{digest_of(*sorted(served.paths), *sorted(wishes))[:8]}"
