"""Finds the hosts that HTTPRoutes claim.

A route that is attached claims its hosts as an Ingress does. One that is not attached claims no new
host, but keeps those that are live: only its own spec, or its deletion, removes a host.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, cached_property
from typing import NamedTuple

from pic.core import wording
from pic.model import names
from pic.model.access import NO_ACCESS, Access
from pic.model.ingress import HttpRoute, Ingress, Key, Owner, Rule, is_granted
from pic.model.notices import Ignored, Misplaced, Notice, Reason, Stop
from pic.model.pass_through import HOST_HEADER, OptionValues
from pic.model.plan import LiveResource, Snapshot
from pic.model.proxies import FilterKind
from pic.planning.desired import Refusal
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim, ClaimedHost, ClaimReader
from pic.planning.hosts.gateway import direct
from pic.planning.hosts.gateway.attachment import (
    AttachedListener,
    Attachment,
    Exclusion,
    Parents,
    covers,
    is_pattern,
)
from pic.planning.hosts.gateway.proxied import GatewayBackends
from pic.planning.hosts.proxies import proxy_service
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import PlanRequest
from pic.planning.problems import Problem
from pic.planning.sources import annotations, selection
from pic.planning.sources.annotations import PREFIX, IngressOptions, Switch
from pic.planning.sources.foreign import reading
from pic.planning.sources.selection import Selected, options_of
from pic.settings.fields import GatewayTarget
from pic.settings.kinds import GATEWAY, LISTENER_SET
from pic.settings.parse import ForeignProtection, Settings

# A route can override a default, but it cannot let anyone pass whom its Gateway keeps out.


def gateway_defaults(gateway: Ingress) -> dict[str, str | None]:
    """Return the annotations of a Gateway that are ours, or were meant to be."""
    return {
        key: value
        for key, value in gateway.annotations.items()
        if key.startswith(PREFIX) or key in annotations.NAMES or annotations.LOOK_ALIKES.meant(key)
    }


def route_options(route: Ingress, inherited: IngressOptions, settings: Settings) -> IngressOptions:
    """Return what a route asks for.

    Args:
        route: With the defaults among its annotations.
        inherited: What the Gateway alone asks for.
        settings: The settings of the stack.
    """
    own = options_of(route, settings, inherited.access)
    if inherited is annotations.NO_OPTIONS:
        return own
    strict = replace(
        own,
        sso=access_merge.has_sso((own, inherited)),
        block_access=own.block_access or inherited.block_access,
        access=access_merge.merged([Claim("", route, it) for it in (own, inherited)]),
        unusable=own.unusable or inherited.unusable,
        unmet=own.unmet or inherited.unmet,
        unclear=own.unclear or inherited.unclear,
    )
    message = (
        "the route's annotations would let in more visitors than those of its Gateway, so the"
        " Gateway's annotations apply"
    )
    conflict = [Problem(Reason.ANNOTATION_CONFLICT, message)] if strict != own else []
    return replace(strict, problems=(*own.problems, *inherited.problems, *conflict))


def with_gateway_protections(
    own: IngressOptions, route: Ingress, listeners: Iterable[AttachedListener], settings: Settings
) -> IngressOptions:
    """Add what protects a route only at its Gateway, which requests of Pangolin do not pass."""
    ignoring = settings.foreign_protection is ForeignProtection.IGNORE
    if ignoring or reading.is_decided(own, route.annotations):
        return own
    filters, lost = list(route.filters), set[Misplaced]()
    for listener in listeners:
        for head in (listener.gateway.head, listener.parent):
            filters += (it for it in head.filters if it.section in ("", listener.spec.name))
            keys = reading.protecting(reading.read(head.annotations), own, {})
            lost |= {replace(it, on=head.about) for it in keys if not it.key.startswith(PREFIX)}
    lost |= {Misplaced(it.name) for it in filters if it.kind is not FilterKind.HARMLESS}
    return replace(own, unguarded=(*own.unguarded, *sorted(lost, key=str))) if lost else own


_REDIRECTS = Stop(
    Ignored.REDIRECTS, "the route only redirects to HTTPS, which Pangolin does anyway"
)
_ASSUMED = (
    "the Gateway is not in the files, so pic assumes that it admits its routes and has no"
    " annotations. Add the Gateway, or pass --complete if the files hold everything"
)
_MOVING = frozenset(f"{annotations.PREFIX}{name}" for name in ("domain-name", "subdomain"))
ByHost = Mapping[str, Sequence[Attachment]]


class _Route(NamedTuple):
    """A route that names one of our Gateways, with where it is attached and where not."""

    source: Ingress
    spec: HttpRoute
    hostnames: Sequence[str]
    attached: Sequence[Attachment]
    excluded: Sequence[Exclusion]


class RouteClaims:
    """Finds the claims of all routes of a snapshot."""

    def __init__(
        self, request: PlanRequest, reader: ClaimReader, inventory: Inventory, notices: NoticeLog
    ) -> None:
        self._snapshot = snapshot = request.snapshot
        self._settings, self._reader, self._inventory = request.settings, reader, inventory
        self._notices = notices
        self._parents = Parents(
            snapshot.gateways,
            snapshot.namespaces or (),
            request.settings.gateways,
            partial=bool(snapshot.files and snapshot.files.partial),
            files=snapshot.files,
        )
        self._backends = GatewayBackends(snapshot)
        self._unread = direct.unread_policies(snapshot)
        heads = (gateway.head for gateway in snapshot.gateways)
        self._defaults = {
            it.key: (
                gateway_defaults(it),
                annotations.read(it.annotations, it.labels, it.namespace),
            )
            for it in heads
        }
        self._by_host: dict[str, list[tuple[Ingress, Attachment]]] = defaultdict(list)
        # Any number of routes may share a host.
        self._split, self._waiting_at = cache(self._find_split), cache(self._find_waiting_at)

    def all(self) -> list[Claim]:
        """Return the claims, and report each rule that keeps a route out."""
        routes = list(self._routes())
        for gateway in self._parents.assumed:
            self._notices.put(Notice(Reason.NOT_IN_FILES, gateway, _ASSUMED))
        for route in routes:
            for attachment in route.attached:
                self._by_host[attachment.host].append((route.source, attachment))
        claims = [list(self._of_attached(route)) for route in routes]
        shared = {it.host: it.ingress.gateway for own in claims for it in own if it.ingress.gateway}
        for route, own in zip(routes, claims, strict=True):
            own.extend(self._covering(route, shared))
        kept = {it.host for own in claims for it in own if self._is_of_tenant(it)}
        return [
            claim
            for route, own in zip(routes, claims, strict=True)
            for claim in (*own, *self._of_excluded(route, own, kept))
        ]

    def _is_of_tenant(self, claim: Claim) -> bool:
        if claim.ingress.gateway is None:
            return False
        tenants = self._inventory.remembered_tenants(claim.host)
        return not tenants or claim.is_of(tenants)

    def _routes(self) -> Iterator[_Route]:
        for source in self._snapshot.ingresses:
            if spec := source.route:
                hostnames = [names.normalised(rule.host) for rule in source.rules] or [""]
                parents = self._parents.attach(spec, source.namespace, hostnames)
                route = _Route(source, spec, hostnames, *parents)
                if stop := _ignored(route):
                    self._reader.ignored[source.key] = stop
                    if not route.excluded and (slip := self._parents.misspelt_parent(spec)):
                        self._notices.add(source, Problem(Reason.ROUTE_NOT_ATTACHED, slip))
                else:
                    yield route

    def _of_attached(self, route: _Route) -> Iterator[Claim]:
        by_gateway: dict[Key, dict[str, list[Attachment]]] = {}
        for it in route.attached:
            by_gateway.setdefault(it.listener.gateway.head.key, {}).setdefault(it.host, []).append(
                it
            )
        for _, by_host in sorted(by_gateway.items()):
            listener = next(iter(by_host.values()))[0].listener
            selected = self._as_ingress(route, listener, by_host)
            if selected.options.enabled is Switch.OFF:
                self._reader.ignored[route.source.key] = selection.DISABLED
            elif listener.entry.target is GatewayTarget.GATEWAY:
                for host, attached in by_host.items():
                    yield from self._claim(
                        self._through_gateway(selected, host, [it.listener for it in attached])
                    )
            else:
                yield from map(self._awaiting_policies, self._claim(selected))

    def _awaiting_policies(self, claim: Claim) -> Claim:
        """Block the claim on a new public host that an unread policy may protect."""
        settings = self._settings
        if self._unread is None or settings.foreign_protection is not ForeignProtection.HOLD:
            return claim
        if settings.default_login or reading.is_decided(claim.options, claim.ingress.annotations):
            return claim
        if claim.blocked or self._inventory.ours_for(claim.host):
            return claim
        problem = replace(self._unread, host=claim.host)
        self._notices.add(claim.ingress, problem)
        return replace(claim, blocked=problem)

    def _covering(self, route: _Route, shared: Mapping[str, Owner]) -> Iterator[Claim]:
        """Protect the hosts of other routes, at which a Gateway serves a wildcard route too."""
        for pattern, listener, _ in route.attached:
            if is_pattern(pattern) and _protects(route.source):
                selected = self._as_ingress(route, listener, {})
                for host, gateway in shared.items():
                    if gateway == listener.gateway.head.owner and covers(pattern, host):
                        claims = self._claim(self._through_gateway(selected, host, [listener]))
                        yield from (replace(it, by_wildcard=True) for it in claims)

    def _claim(self, selected: Selected) -> Iterator[Claim]:
        source = selected.ingress
        self._notices.keep(selected.ingress.key, selected)
        problems = (*selected.options.problems, *annotations.yaml_problems(source))
        self._notices.add(source, *problems, *selected.blocked.values())
        for claim in self._reader.of(selected):
            self._reader.gateways[source.home, claim.host].add(selected.class_name)
            yield claim

    def _as_ingress(self, route: _Route, listener: AttachedListener, by_host: ByHost) -> Selected:
        """Return a route as an Ingress of one Gateway would say it."""
        head, entry = listener.gateway.head, listener.entry
        inherited, of_gateway = self._defaults.get(head.key, ({}, annotations.NO_OPTIONS))
        paths = tuple(path for rule in route.spec.rules for path in rule.paths)
        source = replace(
            route.source,
            annotations={**inherited, **self._annotations(route.source, listener)},
            rules=tuple(Rule(host, paths) for host in by_host),
        )
        options, blocked = route_options(source, of_gateway, self._settings), {}
        if entry.target is GatewayTarget.ROUTES:
            blocked = dict(self._blocked(route, by_host))
            options = direct.options(options, route.spec, entry, self._snapshot.schema)
            listeners = (it.listener for attached in by_host.values() for it in attached)
            options = with_gateway_protections(options, source, listeners, self._settings)
        tunnel = entry.tunnel or self._settings.default_tunnel
        origin = wording.setting("gateways") if entry.tunnel else wording.setting("defaultTunnel")
        name = f"{head.namespace}/{head.name}"
        return Selected(source, options, tunnel, name, origin, blocked, inherited)

    def _annotations(self, source: Ingress, listener: AttachedListener) -> Mapping[str, str | None]:
        if listener.entry.target is GatewayTarget.ROUTES:
            return source.annotations
        for key in proxy_service.RESERVED & source.annotations.keys():
            message = f"{key} has no effect with target: gateway. Use a filter or spec.hostnames"
            self._notices.add(source, Problem(Reason.TARGET_CANNOT, message))
        return proxy_service.unreserved(source.annotations)

    def _blocked(self, route: _Route, by_host: ByHost) -> Iterator[tuple[str, Problem]]:
        namespace = route.source.namespace
        of_rules = direct.problem(route.spec, namespace, self._snapshot)
        for host, attached in by_host.items():
            if problem := of_rules or _waiting(attached) or self._split(host, namespace):
                yield host, replace(problem, host=host)

    def _find_split(self, host: str, namespace: str) -> Problem | None:
        """Return a problem unless one port of one Gateway has all routes of a host."""
        if len(self._by_host[host]) == 1:
            return None
        ports: dict[str, set[str]] = defaultdict(set)
        for source, (_, listener, _) in self._by_host[host]:
            if source.namespace == namespace:
                ports[f"{listener.gateway.head.about}:{listener.spec.port}"].add(source.name)
        if set[str]().union(*ports.values()) in ports.values():
            return None
        what = f"spec.parentRefs: {host} has different routes at {' and '.join(sorted(ports))}"
        return direct.unsupported(what, "attach all of them to one listener")

    def _through_gateway(
        self, selected: Selected, host: str, listeners: Sequence[AttachedListener]
    ) -> Selected:
        """Lead a host through a Gateway. Its routes share the way, so one accepted is enough."""
        proxied = self._backends.with_backend(selected, host, listeners)
        problem = self._waiting_at(host, listeners[0].gateway.head.key) or proxied.blocked.get(host)
        return replace(proxied, blocked={host: replace(problem, host=host)} if problem else {})

    def _find_waiting_at(self, host: str, gateway: Key) -> Problem | None:
        attached = (it for _, it in self._by_host[host])
        return _waiting([it for it in attached if it.listener.gateway.head.key == gateway])

    def _of_excluded(
        self, route: _Route, own: Sequence[Claim], shared: Collection[str]
    ) -> Iterator[Claim]:
        """Report the hostnames that no listener takes, and hold those that are live.

        Args:
            route: The route.
            own: What it claims where it is attached.
            shared: The hosts that one of their owners claims through a Gateway.
        """
        attached = [it.host for it in route.attached]
        lost = [name for name in route.hostnames if not any(covers(name, it) for it in attached)]
        refusals = [it for it in route.excluded if lost or not it.by_hostname]
        if not refusals or route.source.key in self._reader.ignored:
            return
        problem = Problem(Reason.ROUTE_NOT_ATTACHED, "; ".join(sorted({it.why for it in refusals})))
        taken = {claim.host for claim in own}
        held = {
            host: source
            for host, source in self._live(route, lost, refusals)
            if host not in taken and (not source.gateway or self._may_hold(source, host, shared))
        }
        named = {(it.gateway.namespace, it.gateway.name) for it in refusals if it.gateway}
        heads = (it.head for it in self._snapshot.gateways if not it.parent)
        parents = [it for it in heads if (it.namespace, it.name) in named]
        if any(map(_protects, (route.source, *parents))):
            # Or a new host would be public until the next run, in which the route holds it.
            held = dict(self._coming(route.source, lost)) | held
        yield from self._hold(route, lost, held, problem)

    def _coming(self, source: Ingress, lost: Sequence[str]) -> Iterator[tuple[str, Ingress]]:
        """Yield the hosts of a detached route that another source of its namespace claims."""
        for host in lost:
            if other := self._reader.claimants.get((source.namespace, host)):
                yield host, replace(source, gateway=other.gateway)

    def _may_hold(self, source: Ingress, host: str, shared: Collection[str]) -> bool:
        """Say whether a host of a Gateway needs a detached route, and has been its own."""
        tenants = self._inventory.remembered_tenants(host)
        if host in shared:
            return source.namespace in tenants and _protects(source)
        return source.namespace in tenants or not tenants

    def _hold(
        self, route: _Route, lost: Sequence[str], held: Mapping[str, Ingress], problem: Problem
    ) -> Iterator[Claim]:
        source = route.source
        gateways = sorted(f"{it.namespace}/{it.name}" for _, it, _ in route.excluded if it)
        if not gateways and not held:
            self._reader.ignored[source.key] = Stop(Ignored.OTHER_GATEWAY, problem.message)
            return
        selected = Selected(
            source, selection.options_of(source, self._settings), "", ", ".join(gateways)
        )
        if not route.attached:
            self._notices.keep(selected.ingress.key, selected)
        self._notices.put(
            Notice(problem.reason, source.about, problem.message, hosts=tuple(filter(None, lost)))
        )
        for name in lost:
            if not any(covers(name, host) for host in held):
                self._reader.refused.append(Refusal(source, name, problem))
        for host, holder in held.items():
            yield from self._reader.holding(replace(selected, ingress=holder), host, problem)

    def _live(
        self, route: _Route, lost: Sequence[str], refusals: Sequence[Exclusion]
    ) -> Iterator[tuple[str, Ingress]]:
        """Yield the live hosts that a route may still mean, each with what holds it."""
        source, inventory = route.source, self._inventory
        # A host that came from the hostname of a listener follows that listener.
        is_cut_off = not all(it.by_hostname for it in refusals)
        patterns = list(filter(is_pattern, route.hostnames)) if is_cut_off else []
        owned = inventory.owned_by(source.key)
        candidates = [*owned, *self._of_gateways] if patterns else []
        meant = [live for name in lost for live in inventory.ours_for(name)]
        meant += [it for it in candidates if any(covers(name, it.host) for name in patterns)]
        # An annotation may have moved its hosts, perhaps one of a Gateway that is gone.
        is_moved = not any(covers(name, it.host) for name in route.hostnames for it in owned)
        may_move = is_cut_off or not _MOVING.isdisjoint(source.annotations)
        meant += owned if may_move and is_moved and not route.attached else ()
        for live in meant:
            gateway = next((it for it in live.sources if it.kind == names.GATEWAY), None)
            if gateway and any(_may_be(it, gateway) for it in refusals):
                yield live.host, replace(source, gateway=gateway)
            elif live.namespace == source.namespace:
                yield live.host, source
            elif gateway and source.namespace in inventory.remembered_tenants(live.host):
                # The owner has turned to another Gateway, which does not take the route yet.
                yield live.host, replace(source, gateway=gateway)

    @cached_property
    def _of_gateways(self) -> list[LiveResource]:
        return [
            it for it in self._inventory.ours if it.labels.get(names.KIND_LABEL) == names.GATEWAY
        ]


def _protects(source: Ingress) -> bool:
    options = annotations.read(source.annotations, source.labels)
    return bool(options.sso or options.block_access or options.access.protects or options.unmet)


def _may_be(exclusion: Exclusion, owner: Owner) -> bool:
    named = exclusion.gateway
    place = owner.namespace, owner.name
    return named is None or (named.namespace, names.label_value(named.name)) == place


def _ignored(route: _Route) -> Stop | None:
    if not route.excluded:
        parents = ", ".join(dict.fromkeys(map(str, route.spec.parents)))
        message = (
            f"{wording.setting('gateways')} does not list {parents}"
            if parents
            else ("the route has no parentRefs")
        )
        if parents and all(it.kind not in (GATEWAY, LISTENER_SET) for it in route.spec.parents):
            message = f"pic reads Gateways and ListenerSets, but not {parents}"
        return Stop(Ignored.OTHER_GATEWAY, message)
    if annotations.switch(route.source.annotations, f"{annotations.PREFIX}enabled") is Switch.OFF:
        return selection.DISABLED
    if route.source.labels.get(selection.SOLVER_LABEL) == "true":
        return Stop(Reason.SOLVER_IGNORED, selection.WHY_IGNORED[Reason.SOLVER_IGNORED])
    return None if route.spec.rules else _REDIRECTS


def _waiting(attached: Sequence[Attachment]) -> Problem | None:
    """Return why a host waits at all of its listeners; None if one of them serves it."""
    why = min((it.waiting for it in attached), default="")
    return Problem(Reason.ROUTE_NOT_ATTACHED, why) if why else None


# Without one rule, its requests would go to a more general one: a path that a header or a filter
# protects would be public.


def claims_of(
    request: PlanRequest, reader: ClaimReader, inventory: Inventory, notices: NoticeLog
) -> list[Claim]:
    """Return the claims of all routes."""
    return RouteClaims(request, reader, inventory, notices).all()


def whole_hosts(
    claimed_hosts: Iterable[ClaimedHost],
    claims: Sequence[Claim],
    snapshot: Snapshot,
    notices: NoticeLog,
) -> Iterator[ClaimedHost]:
    """Yield the hosts, with all claims blocked where one rule of the host would be lost.

    Args:
        claimed_hosts: Who gets each host.
        claims: All claims, also those that lose.
        snapshot: Has the ReferenceGrants.
        notices: Gets why a source waits for another one.
    """
    blocked: dict[str, list[Claim]] = defaultdict(list)
    for claim in claims:
        if claim.ingress.route and claim.blocked:
            blocked[claim.host].append(claim)
    for claimed in claimed_hosts:
        home = claimed.claims[0].ingress.home
        vetoes = [it for it in blocked.get(claimed.host, ()) if _counts(it, home, snapshot)]
        problem = _veto(vetoes) if vetoes else _differing_headers(claimed)
        yield claimed.blocked_by(problem, notices) if problem else claimed


def _counts(claim: Claim, home: str, snapshot: Snapshot) -> bool:
    """Say whether a rule is about the Services of the namespace that has the host.

    Any other route of another namespace must not be able to hold the host.
    """
    source = claim.ingress
    backends = direct.backends(source.route) if source.route else ()
    return source.home == home or any(
        it.namespace == home and is_granted(it, source.namespace, snapshot.grants)
        for _, it in backends
    )


def _veto(claims: Sequence[Claim]) -> Problem:
    return next(
        Problem(
            it.blocked.reason, f"the host waits for {it.ingress.about.title}: {it.blocked.message}"
        )
        for it in sorted(claims, key=lambda it: it.ingress.age)
        if it.blocked
    )


def _differing_headers(claimed: ClaimedHost) -> Problem | None:
    """Return a problem if rules set different headers: Pangolin sets them for a whole host."""
    routes = (it.ingress.route for it in claimed.claims if not it.ingress.gateway)
    filtered = (rule for it in routes if it for rule in it.rules if rule.filters)
    if all(rule.for_host == NO_ACCESS for rule in filtered):
        return None
    places = {headers: place for claim in claimed.claims for headers, place in _headers(claim)}
    if len(places) == 1:
        return None
    first, second, *_ = places.values()
    what = f"{first} and {second} set different headers, but Pangolin sets them for a whole host"
    return direct.unsupported(what, "give all rules the same headers")


def _headers(claim: Claim) -> Iterator[tuple[object, str]]:
    source = claim.ingress
    if source.route is None:
        host = claim.options.access.pass_through.get(HOST_HEADER)
        yield Access(pass_through=OptionValues({HOST_HEADER: host})), source.about.title
        return
    for rule in source.route.rules:
        yield rule.for_host, f"{rule.where}.filters of {source.about.title}"
