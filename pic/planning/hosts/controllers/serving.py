"""Finds all Ingresses that a controller serves at a host, and closes the host where it must.

The controller sees the address of the tunnel in place of the visitor's. That address is inside the
cluster, so a list of local addresses would admit the whole internet.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from pic.model import names
from pic.model.ingress import Ingress
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import LiveResource, Resource
from pic.model.policy import AccessLevel, AccessPolicy
from pic.planning.hosts import weakening
from pic.planning.hosts.claims import Contest
from pic.planning.hosts.controllers import annotations as theirs
from pic.planning.hosts.controllers.ways import Ways
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import selection
from pic.planning.sources.foreign import backends
from pic.planning.trail import NoticeLog

_OPEN = (AccessLevel.PUBLIC, AccessLevel.LOGIN_OR_RULE)
_EVERY_HOST = ""


class Served(NamedTuple):
    """An Ingress that serves some paths of a host.

    Attributes:
        paths: Those paths as a message shows them.
    """

    ingress: Ingress
    paths: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.ingress.about.title} ({', '.join(self.paths)})"


class Serving:
    """Knows what the controllers of a stack serve."""

    def __init__(self, request: PlanRequest) -> None:
        snapshot = backends.guarded(request.snapshot)
        self._can_block = snapshot.schema.protection
        self.ways = Ways(snapshot, request.settings)
        self._middlewares = theirs.Middlewares(snapshot.middlewares)
        # By the host of the rule, which may be a wildcard.
        self._by_rule: dict[str, list[Served]] = defaultdict(list)
        for ingress in (*snapshot.ingresses, *snapshot.unchosen):
            if ingress.kind == names.INGRESS:
                self._index(ingress)

    def _index(self, ingress: Ingress) -> None:
        for rule in ingress.rules:
            host = _EVERY_HOST if rule.host == "_" else rule.host.lower().rstrip(".")
            where = "" if host and "*" not in host else f" of {host or 'every host'}"
            paths = tuple(f"{it.path or '/'}{where}" for it in rule.paths) or (f"/{where}",)
            key = host if host.isascii() else names.normalised(host)
            self._by_rule[key].append(Served(ingress, paths))
        if ingress.default_backend:
            self._by_rule[_EVERY_HOST].append(Served(ingress, ("the default backend",)))

    def at(self, resource: Resource) -> list[Served]:
        """Return each Ingress whose paths a visitor of a host reaches through a controller."""
        # Many controllers also serve the Ingresses without a class.
        classes = {*self.ways.classes_at(resource.spec.targets), ""}
        if len(classes) == 1 or resource.port:
            return []
        labels = resource.host.split(".")
        # The wildcard of nginx matches several labels.
        wildcards = (".".join(["*", *labels[at:]]) for at in range(1, len(labels)))
        found: dict[Ref, Served] = {}
        for key in (resource.host, *wildcards, _EVERY_HOST):
            for ingress, paths in self._by_rule.get(key, ()):
                if selection.class_of(ingress) in classes:
                    before = found.get(ingress.about, Served(ingress, ()))
                    found[ingress.about] = Served(ingress, (*before.paths, *paths))
        return [found[it] for it in sorted(found)]

    def planned(
        self, contest: Contest, resource: Resource | None, log: NoticeLog
    ) -> Resource | None:
        """Name what else a host serves, and return the host as far as it may be exposed."""
        if resource is None or not (served := self.at(resource)):
            return resource
        owners, live = {it.about for it in resource.owners}, contest.live
        if others := [str(it) for it in served if it.ingress.about not in owners]:
            message = f"the ingress controller also serves {', '.join(others)} at {resource.host}"
            notice = Notice(Reason.HOST_SHARED, _about(resource), message, resource.host)
            # The plan that opens those paths must show them.
            is_new = not (live and self.ways.classes_at(live.spec.targets))
            log.put(replace(notice, urgent=is_new))
        if not (bypassed := self._bypassed(resource, live, served)):
            return resource
        if live and not live.offered and self._can_block:
            return _blocked(resource, bypassed, log)
        notice = _notice(resource, bypassed, "is not exposed")
        log.put(notice)
        log.trail.stop(contest.host, contest.claimants, notice.reason, notice.message)
        return None

    def closed(
        self, resources: Mapping[str, Resource], lives: Mapping[str, LiveResource], log: NoticeLog
    ) -> Iterator[tuple[str, Resource]]:
        """Yield the hosts that the guard keeps as they are, and that must be blocked meanwhile."""
        for host, resource in resources.items() if self._can_block else ():
            if bypassed := self._bypassed(resource, lives.get(host), self.at(resource)):
                yield host, _blocked(resource, bypassed, log)

    def _bypassed(
        self, resource: Resource, live: LiveResource | None, served: Sequence[Served]
    ) -> list[str]:
        """Return the allow lists that a host would open, each with its Ingress."""
        if not served or _keeps_strangers_out(weakening.after(resource, live)):
            return []
        return [
            f"{it.ingress.about.title} has {what}"
            for it in served
            for what in theirs.allow_lists(it.ingress, self._middlewares)
        ]


def _keeps_strangers_out(policy: AccessPolicy) -> bool:
    by_rules = AccessPolicy(rules=policy.rules).level is AccessLevel.RULES_ONLY
    return by_rules or policy.level not in _OPEN


def _blocked(resource: Resource, lists: Sequence[str], log: NoticeLog) -> Resource:
    log.put(_notice(resource, lists, "is blocked"))
    http = replace(resource.spec.http, block_access=True)
    return replace(resource, spec=replace(resource.spec, http=http))


def _notice(resource: Resource, lists: Sequence[str], fate: str) -> Notice:
    message = (
        f"{resource.host} {fate}, because {lists[0]}. The ingress controller sees only the address"
        " of the tunnel, so such a list would admit the whole internet. Add a login, or rules that"
        " end with deny path /*, or remove the list"
    )
    return Notice(Reason.ALLOW_LIST_BYPASSED, _about(resource), message, resource.host)


def _about(resource: Resource) -> Ref:
    return resource.owners[0].about if resource.owners else Ref("Host", "", resource.host)
