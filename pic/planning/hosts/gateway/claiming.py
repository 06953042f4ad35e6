"""Finds the hosts that HTTPRoutes claim.

An attached route claims its hosts as an Ingress does. A detached route, which no listener admits,
claims no new host. But it keeps its live hosts: only its own spec, or its deletion, removes a host.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import chain, product
from typing import NamedTuple

from pic.core import wording
from pic.model import names
from pic.model.gateways import is_granted
from pic.model.ingress import HttpRoute, Ingress, IngressPath, Key, Owner, Rule
from pic.model.notices import Ignored, Notice, Problem, Reason, Stop
from pic.model.signs import Sign
from pic.model.snapshot import Snapshot
from pic.planning.desired import RefusedClaim
from pic.planning.hosts.claims import Claim, ClaimedHost, ClaimReader
from pic.planning.hosts.gateway import direct, redirects
from pic.planning.hosts.gateway.attachment import (
    AttachedListener,
    Attachment,
    Exclusion,
    Parents,
    covers,
    is_pattern,
)
from pic.planning.hosts.gateway.proxied import GatewayBackends
from pic.planning.hosts.gateway.route_options import (
    merge_route_options,
    select_gateway_defaults,
    with_defaults,
)
from pic.planning.hosts.proxies import proxy_service
from pic.planning.hosts.signs import of_routes
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX, IngressOptions, Switch
from pic.planning.sources.selection import (
    DISABLED,
    SOLVER_LABEL,
    WHY_IGNORED,
    Selected,
    opts_out,
    parse_options,
)
from pic.settings.kinds import GATEWAY, LISTENER_SET
from pic.settings.parse import ForeignProtection
from pic.settings.proxy_entries import GatewayDestination

_ONLY_REDIRECTS = Stop(
    Ignored.REDIRECTS, "the route only redirects to HTTPS, which Pangolin does anyway"
)
_GATEWAY_ASSUMED_MESSAGE = (
    "the Gateway is not in the files, so pic assumes that it admits its routes and has no"
    " annotations. Add the Gateway, or pass --complete if the files hold everything"
)
_HOST_RENAMING_ANNOTATIONS = frozenset(f"{PREFIX}{name}" for name in ("domain-name", "subdomain"))
type ByHost = Mapping[str, Sequence[Attachment]]


class _Route(NamedTuple):
    """An HTTPRoute with its attachments to listed Gateways, and the parents that refuse it."""

    source: Ingress
    spec: HttpRoute
    hostnames: Sequence[str]
    attached: Sequence[Attachment]
    excluded: Sequence[Exclusion]


class RouteClaims:
    """Finds the claims of all routes of a snapshot."""

    def __init__(self, snapshot: Snapshot, reader: ClaimReader) -> None:
        self._snapshot = snapshot
        self._reader = reader
        self._settings = reader.settings
        self._inventory = reader.inventory
        self._notices = reader.notices
        self._parents = Parents(
            snapshot.gateways,
            snapshot.namespaces or (),
            reader.settings.gateways,
            files=snapshot.files,
        )
        self._backends = GatewayBackends(snapshot)
        self._behind_gateways = [
            live
            for live in self._inventory.ours
            if live.labels.get(names.KIND_LABEL) == names.GATEWAY
        ]
        self._unread_policies = of_routes.list_unread_policy_signs(snapshot)
        # For each Gateway: the annotations that its routes inherit, and the options they give.
        self._defaults: dict[Key | None, tuple[dict[str, str | None], IngressOptions]] = {
            source.key: (
                select_gateway_defaults(source),
                annotations.read(source.annotations, source.labels, source.namespace),
            )
            for source in (gateway.source for gateway in snapshot.gateways)
        }
        self._routes: dict[Key, _Route] = {}
        self._by_host: dict[str, list[tuple[Ingress, Attachment]]] = defaultdict(list)
        # Many routes may share a host, so these results for a host are computed only once.
        self._split_routes_error = cache(self._find_split_routes_error)
        self._not_served_error = cache(self._find_not_served_error)

    def collect(self) -> list[Claim]:
        """Return the claims of all routes, and warn about each route that is not attached.

        An attached route claims its hosts. A wildcard route adds its protection to the hosts of
        other routes. A detached route, which no listener admits, only keeps its live hosts.
        """
        routes = list(self._select_routes())
        for gateway in self._parents.assumed:
            self._notices.put(Notice(Reason.NOT_IN_FILES, gateway, _GATEWAY_ASSUMED_MESSAGE))
        for route in routes:
            self._routes[route.source.key] = route
            for attachment in route.attached:
                self._by_host[attachment.host].append((route.source, attachment))
        # Each step needs the claims that the step before has found for all routes.
        by_route = [list(self._claim_attached_hosts(route)) for route in routes]
        gateway_by_host = {
            claim.host: claim.ingress.gateway for claim in chain(*by_route) if claim.ingress.gateway
        }
        for route, claims in zip(routes, by_route, strict=True):
            claims.extend(self._claim_wildcard_hosts(route, gateway_by_host))
        claimed_by_owners = {claim.host for claim in chain(*by_route) if self._is_by_owner(claim)}
        for route, claims in zip(routes, by_route, strict=True):
            claims.extend(
                self._claim_detached_hosts(
                    route, {claim.host for claim in claims}, claimed_by_owners
                )
            )
        return list(chain(*by_route))

    def _is_by_owner(self, claim: Claim) -> bool:
        """Say whether a claim goes through a Gateway, from a namespace that may own the host.

        If the register remembers no owners of the host, any namespace may own it.
        """
        if claim.ingress.gateway is None:
            return False
        tenants = self._inventory.find_registered_tenants(claim.host)
        return not tenants or claim.is_from(tenants)

    def _select_routes(self) -> Iterator[_Route]:
        """Yield the HTTPRoutes that pic plans, and record why it ignores each of the others."""
        for written in self._snapshot.ingresses:
            if written.route is None:
                continue
            spec = direct.drop_unsettable_headers(written.route, self._snapshot)
            source = written if spec is written.route else replace(written, route=spec)
            # The empty hostname stands for any host.
            hostnames = [names.normalise_or_keep(rule.host) for rule in source.rules] or [""]
            attached, excluded = self._parents.find_attachments(spec, source.namespace, hostnames)
            route = _Route(source, spec, hostnames, attached, excluded)
            # A route may have its host from the listener.
            for attachment in attached:
                self._reader.named_by[attachment.host].append(source)
            if stop := _find_reason_to_ignore(route):
                self._reader.ignored[source.key] = stop
                # Without an exclusion, the route names no Gateway that the settings list.
                if not excluded and (typo := self._parents.describe_misspelt_parent(spec)):
                    self._notices.add(source, Problem(Reason.ROUTE_NOT_ATTACHED, typo))
            else:
                yield route

    def _claim_attached_hosts(self, route: _Route) -> Iterator[Claim]:
        """Yield a route's claims on the hosts for which a listener admits it, Gateway by Gateway.

        With `target: gateway`, the backend of each host is the Gateway's Service. Otherwise it is
        the route's own backends. A route with `enabled: "false"` is recorded as ignored.
        """
        by_gateway: dict[Key, dict[str, list[Attachment]]] = {}
        for attachment in route.attached:
            is_direct = attachment.listener.entry.target is GatewayDestination.ROUTES
            if not (is_direct and self._only_upgrades(route, attachment.host)):
                by_host = by_gateway.setdefault(attachment.listener.gateway.source.key, {})
                by_host.setdefault(attachment.host, []).append(attachment)
        if route.attached and not by_gateway:
            self._reader.ignored[route.source.key] = _ONLY_REDIRECTS
        for _, by_host in sorted(by_gateway.items()):
            # Any listener will do, since all have the same Gateway. `listener.entry` has the
            # settings of that Gateway from `pic:gateways`.
            listener = next(iter(by_host.values()))[0].listener
            selected = self._convert_to_ingress(route, listener, by_host)
            if selected.options.enabled is Switch.OFF:
                self._reader.ignored[route.source.key] = DISABLED
            else:
                yield from self._claim_at_gateway(selected, listener, by_host)

    def _claim_at_gateway(
        self, selected: Selected, listener: AttachedListener, by_host: ByHost
    ) -> Iterator[Claim]:
        if listener.entry.target is GatewayDestination.ROUTES:
            yield from self._claim_hosts(selected)
            return
        for host, attached in by_host.items():
            listeners = [attachment.listener for attachment in attached]
            yield from self._claim_through_gateway(selected, host, listeners)

    def _only_upgrades(self, route: _Route, host: str) -> bool:
        """Say whether a route only redirects from HTTP to what other routes serve at a host."""
        count = sum(len(rule.paths) for rule in route.spec.rules)
        return len(self._find_upgraded_paths(route, host)) == count

    def _find_upgraded_paths(self, route: _Route, host: str) -> list[IngressPath]:
        return redirects.find_upgraded_paths(route.spec, route.attached, host, self._by_host[host])

    def _list_direct_paths(self, route: _Route, host: str) -> Iterator[IngressPath]:
        """Yield the paths that Pangolin has to serve or to close for a route at a host."""
        upgraded = {path.where for path in self._find_upgraded_paths(route, host)}
        for rule in route.spec.rules:
            for path in rule.paths:
                if path.where in upgraded or redirects.is_harmless(path, rule.redirect, host):
                    message = (
                        f"Pangolin does not support the RequestRedirect of {rule.where}. It hides"
                        " nothing, so pic leaves it out"
                    )
                    self._notices.add(route.source, Problem(Reason.TARGET_CANNOT, message, host))
                    continue
                prepared = direct.prepare_path(route.source, rule, path, self._snapshot)
                if prepared.obstacle:
                    prepared = replace(prepared, obstacle=replace(prepared.obstacle, host=host))
                yield prepared

    def _claim_wildcard_hosts(
        self, route: _Route, gateways: Mapping[str, Owner]
    ) -> Iterator[Claim]:
        """Yield the claims of a protected route for `*.example.com` on other routes' hosts.

        The Gateway serves the wildcard route at those hosts too, so its login must apply there.
        `gateways` has the Gateway of each host that goes through one. A claim with `by_wildcard`
        only adds protection to the host of another route.
        """
        for pattern, listener, _ in route.attached:
            if is_pattern(pattern) and _asks_for_protection(route.source):
                selected = self._convert_to_ingress(route, listener, {})
                for host, gateway in gateways.items():
                    if gateway == listener.gateway.source.owner and covers(pattern, host):
                        claims = self._claim_through_gateway(selected, host, [listener])
                        yield from (replace(claim, by_wildcard=True) for claim in claims)

    def _claim_hosts(self, selected: Selected) -> Iterator[Claim]:
        """Yield the claims of a selected route, and log its problems and its Gateway."""
        source = selected.ingress
        # `pic explain` shows this record.
        self._notices.record_decision(source.key, selected)
        self._notices.add(source, *selected.problems, *selected.errors.values())
        for claim in self._reader.claim_hosts(selected):
            # The `class_name` of a route is its Gateway, as `namespace/name`.
            self._reader.gateways[source.home, claim.host].add(selected.class_name)
            yield claim

    def _convert_to_ingress(
        self, route: _Route, listener: AttachedListener, by_host: ByHost
    ) -> Selected:
        """Return an HTTPRoute in the form of a selected Ingress, for one of its Gateways.

        It has a rule for each host in `by_host`, and the Gateway's default annotations and tunnel.

        With `target: routes`, Pangolin must apply the route's rules itself. So the result then also
        has the route's header filters, the Gateway's protections that would be lost, and an error
        for each host that cannot be exposed.
        """
        gateway = listener.gateway.source
        gateway_settings = listener.entry
        paths = tuple(path for rule in route.spec.rules for path in rule.paths)
        source = replace(
            route.source,
            annotations=self._select_annotations(route.source, listener),
            rules=tuple(Rule(host, paths) for host in by_host),
        )
        (source, options, inherited) = self._inherit_gateway_defaults(source, gateway.key)
        errors = {}
        if gateway_settings.target is GatewayDestination.ROUTES:
            rules = [Rule(host, tuple(self._list_direct_paths(route, host))) for host in by_host]
            source = replace(source, rules=tuple(rules))
            errors = dict(self._find_host_errors(route, rules, by_host))
            options = direct.complete_route_options(
                options, source, route.spec, gateway_settings, self._snapshot.schema
            )
            signs = (*options.signs, *self._list_bypassed_signs(route, by_host))
            options = replace(options, signs=signs) if signs else options
        return Selected(
            source,
            options,
            class_tunnel=gateway_settings.tunnel or self._settings.default_tunnel,
            class_name=f"{gateway.namespace}/{gateway.name}",
            class_origin=wording.name_setting(
                "gateways" if gateway_settings.tunnel else "defaultTunnel"
            ),
            errors=errors,
            inherited=inherited,
        )

    def _list_bypassed_signs(self, route: _Route, by_host: ByHost) -> Iterator[Sign]:
        """Yield the protections of a route and its Gateway that Pangolin's requests do not pass."""
        yield from of_routes.list_rule_signs(route.spec)
        if self._settings.foreign_protection is not ForeignProtection.IGNORE:
            listeners = {host: [each.listener for each in by_host[host]] for host in by_host}
            yield from of_routes.list_gateway_signs(route.source, route.spec, listeners)
            yield from self._unread_policies

    def _inherit_gateway_defaults(
        self, route: Ingress, gateway: Key | None
    ) -> tuple[Ingress, IngressOptions, Mapping[str, str | None]]:
        """Return a route with its Gateway's defaults, their merged options, and the defaults."""
        inherited, asked = self._defaults.get(gateway, ({}, annotations.NO_OPTIONS))
        options = merge_route_options(route, inherited, asked, self._settings)
        return with_defaults(route, inherited), options, inherited

    def _select_annotations(
        self, source: Ingress, listener: AttachedListener
    ) -> Mapping[str, str | None]:
        """Return the annotations of a route that count at a listener.

        With `target: routes`, all of them count. With `target: gateway`, the reserved ones, such as
        `subdomain`, are dropped with a warning, because they could reach another host at the
        Gateway.
        """
        if listener.entry.target is GatewayDestination.ROUTES:
            return source.annotations
        for key in proxy_service.RESERVED & source.annotations.keys():
            message = f"{key} has no effect with target: gateway. Use a filter or spec.hostnames"
            self._notices.add(source, Problem(Reason.TARGET_CANNOT, message))
        return proxy_service.without_reserved_annotations(source.annotations)

    def _find_host_errors(
        self, route: _Route, rules: Iterable[Rule], by_host: ByHost
    ) -> Iterator[tuple[str, Problem]]:
        """Yield each host of a route that `target: routes` cannot expose now, with the reason.

        The reason is the first of these: Pangolin cannot apply the route's rules, the Gateway does
        not serve the host yet, or the host's routes are spread over several ports.
        """
        for rule in rules:
            host = rule.host
            if (
                problem := direct.find_route_problem(route.spec, rule.paths, self._snapshot.schema)
                or _find_reason_to_wait(by_host[host])
                or self._split_routes_error(host, route.source.namespace)
            ):
                yield host, replace(problem, host=host)

    def _find_split_routes_error(self, host: str, namespace: str) -> Problem | None:
        """Return a problem if no single Gateway port has all routes of a namespace for a host.

        Pangolin has one set of paths for a host, so it cannot serve different routes at different
        ports. The result is None if one port has all the routes.
        """
        # The names of the routes at each port of each Gateway.
        by_port: dict[str, set[str]] = defaultdict(set)
        for source, (_, listener, _) in self._by_host[host]:
            if source.namespace == namespace and not self._only_upgrades(
                self._routes[source.key], host
            ):
                by_port[f"{listener.gateway.source.about}:{listener.spec.port}"].add(source.name)
        all_routes = set[str]().union(*by_port.values())
        if all_routes in by_port.values():
            return None
        what = f"spec.parentRefs: {host} has different routes at {' and '.join(sorted(by_port))}"
        return direct.make_unsupported_problem(what, "attach all of them to one listener")

    def _claim_through_gateway(
        self, selected: Selected, host: str, listeners: Sequence[AttachedListener]
    ) -> Iterator[Claim]:
        """Yield the claim of a route on a host, with the Service of its Gateway as the backend.

        The claim has an error if the Gateway serves none of the host's routes yet, or if pic cannot
        use the Service. All routes of the host share that backend, so it is enough that the Gateway
        accepts one.
        """
        proxied = self._backends.with_backend(selected, host, listeners)
        problem = self._not_served_error(host, listeners[0].gateway.source.key)
        return self._claim_hosts(proxy_service.with_error(proxied, host, problem))

    def _find_not_served_error(self, host: str, gateway: Key) -> Problem | None:
        """Return why a Gateway serves none of a host's routes yet; None if it serves any."""
        attached = (attachment for _, attachment in self._by_host[host])
        return _find_reason_to_wait(
            [
                attachment
                for attachment in attached
                if attachment.listener.gateway.source.key == gateway
            ]
        )

    def _claim_detached_hosts(
        self, route: _Route, claimed: Collection[str], claimed_by_owners: Collection[str]
    ) -> Iterator[Claim]:
        """Warn about a route's hostnames that no listener takes, and yield claims that keep them.

        Each claim has an error, so it keeps a live host as it is. A change at the Gateway therefore
        removes no host.

        Args:
            route: The route.
            claimed: The hosts that the route claims where it is attached.
            claimed_by_owners: The hosts that one of their owners claims through a Gateway.
        """
        detached_hostnames = [
            name
            for name in route.hostnames
            if not any(covers(name, attachment.host) for attachment in route.attached)
        ]
        # With `by_hostname`, the parent admits the route. That exclusion matters only if a hostname
        # is detached.
        exclusions = [
            exclusion
            for exclusion in route.excluded
            if detached_hostnames or not exclusion.by_hostname
        ]
        if not exclusions or route.source.key in self._reader.ignored:
            return
        problem = Problem(
            Reason.ROUTE_NOT_ATTACHED,
            "; ".join(sorted({exclusion.why for exclusion in exclusions})),
        )
        # `source.gateway` is set if the live host goes through a Gateway.
        kept = {
            host: source
            for host, source in self._find_live_hosts(route, detached_hostnames, exclusions)
            if host not in claimed
            and (not source.gateway or self._may_keep(source, host, claimed_by_owners))
        }
        refusing_names = {
            (exclusion.gateway.namespace, exclusion.gateway.name)
            for exclusion in exclusions
            if exclusion.gateway
        }
        gateways = (gateway.source for gateway in self._snapshot.gateways if not gateway.parent)
        refusing_gateways = [
            gateway for gateway in gateways if (gateway.namespace, gateway.name) in refusing_names
        ]
        if any(map(_asks_for_protection, (route.source, *refusing_gateways))):
            # The route should be protected, so it also stops a new host that another source claims.
            # Otherwise that host would be public until the next run.
            # With that source's Gateway, both claim the same resource.
            claimed_by_others = {
                host: replace(route.source, gateway=other.gateway)
                for host in detached_hostnames
                if (other := self._reader.claimants.get((route.source.namespace, host)))
            }
            kept = claimed_by_others | kept
        self._report_detached(route, detached_hostnames, kept, problem)
        # A Gateway protects the hosts of a route also while it refuses that route.
        keys: list[Key | None] = [gateway.key for gateway in refusing_gateways]
        is_refused_by_spec = all(exclusion.is_by_spec for exclusion in exclusions)
        for host, gateway in product(kept, keys or [None]):
            source, options, _ = self._inherit_gateway_defaults(kept[host], gateway)
            for claim in self._reader.claim_host_with_error(source, options, host, problem):
                yield replace(claim, has_all_paths=is_refused_by_spec)

    def _may_keep(self, source: Ingress, host: str, claimed_by_owners: Collection[str]) -> bool:
        """Say whether a route that no listener admits may keep a live host behind a Gateway.

        It may if its namespace owns the host, or if no owner is known. The rule is stricter if an
        owner's attached route claims the host anyway: the detached route must then be in an owner's
        namespace and ask for a protection.
        """
        tenants = self._inventory.find_registered_tenants(host)
        if host in claimed_by_owners:
            return source.namespace in tenants and _asks_for_protection(source)
        return source.namespace in tenants or not tenants

    def _report_detached(
        self,
        route: _Route,
        detached_hostnames: Sequence[str],
        kept: Collection[str],
        problem: Problem,
    ) -> None:
        """Warn about a detached route, which keeps the hosts in `kept` as they are.

        `problem` says why no listener takes `detached_hostnames`. A hostname that matches no kept
        host is recorded as refused.

        A route with nothing to keep and no Gateway in `pic:gateways` is only recorded as ignored.
        """
        source = route.source
        gateways = sorted(
            f"{gateway.namespace}/{gateway.name}" for _, gateway, *_ in route.excluded if gateway
        )
        if not gateways and not kept:
            self._reader.ignored[source.key] = Stop(Ignored.OTHER_GATEWAY, problem.message)
            return
        # The route gets no tunnel, and its Gateways stand in for an ingress class.
        selected = Selected(source, parse_options(source, self._settings), "", ", ".join(gateways))
        if not route.attached:
            self._notices.record_decision(source.key, selected)
        # A route with a wildcard, or without hostnames, does not spell out the hosts that it keeps.
        hosts = dict.fromkeys((*filter(None, detached_hostnames), *sorted(kept)))
        self._notices.put(Notice(problem.reason, source.about, problem.message, hosts=tuple(hosts)))
        for name in detached_hostnames:
            if not any(covers(name, host) for host in kept):
                self._reader.refused.append(RefusedClaim(source, name, problem))

    def _find_live_hosts(
        self, route: _Route, detached_hostnames: Sequence[str], exclusions: Sequence[Exclusion]
    ) -> Iterator[tuple[str, Ingress]]:
        """Yield each live host that may belong to a detached route, together with the route.

        A host may belong to the route if one of its hostnames or wildcards matches, or if the route
        owns the host under another name. For a host behind a Gateway, the route is a copy that
        names that Gateway. `exclusions` says why no listener takes `detached_hostnames`.
        """
        source = route.source
        inventory = self._inventory
        # Wildcards count only if a parent refuses the whole route. If just a listener's hostname
        # has changed, the hosts change with it.
        is_refused_by_parent = not all(exclusion.by_hostname for exclusion in exclusions)
        patterns = list(filter(is_pattern, route.hostnames)) if is_refused_by_parent else []
        owned = inventory.get_source_objects(source.key)
        for_wildcards = [*owned, *self._behind_gateways] if patterns else []
        matched = [live for name in detached_hostnames for live in inventory.get_own_objects(name)]
        matched += [
            live for live in for_wildcards if any(covers(name, live.host) for name in patterns)
        ]
        # An annotation may have renamed the route's hosts, perhaps on a Gateway that is gone.
        owns_no_named_host = not any(
            covers(name, live.host) for name in route.hostnames for live in owned
        )
        may_rename = is_refused_by_parent or not _HOST_RENAMING_ANNOTATIONS.isdisjoint(
            source.annotations
        )
        if may_rename and owns_no_named_host and not route.attached:
            matched += owned
        for live in matched:
            gateway = next((owner for owner in live.sources if owner.kind == names.GATEWAY), None)
            if gateway and any(_may_be_from(exclusion, gateway) for exclusion in exclusions):
                yield live.host, replace(source, gateway=gateway)
            elif live.namespace == source.namespace:
                yield live.host, source
            elif gateway and source.namespace in inventory.find_registered_tenants(live.host):
                # The owner has turned to another Gateway, which does not take the route yet.
                yield live.host, replace(source, gateway=gateway)


def _asks_for_protection(source: Ingress) -> bool:
    """Say whether the annotations of a route or a Gateway ask for any protection."""
    options = annotations.read(source.annotations, source.labels)
    # An unreadable annotation for a password or the like still asks for protection.
    return bool(
        options.sso
        or options.require_login
        or options.block_access
        or options.access.protects
        or options.credential_unreadable
    )


def _may_be_from(exclusion: Exclusion, gateway: Owner) -> bool:
    """Say whether an exclusion may come from `gateway`, the Gateway of a live host.

    An exclusion whose Gateway is unknown may come from any Gateway.
    """
    refusing = exclusion.gateway
    namespace_and_name = gateway.namespace, gateway.name
    # `gateway.name` may come from a label, so compare names in the form of a label value.
    return (
        refusing is None
        or (refusing.namespace, names.make_label_value(refusing.name)) == namespace_and_name
    )


def _find_reason_to_ignore(route: _Route) -> Stop | None:
    """Return why pic ignores an HTTPRoute; None if pic plans it."""
    # `excluded` has an item for each parent in `pic:gateways`, even for one that admits the route.
    # So it is empty only if the route has no such parent.
    if not route.excluded:
        parents = ", ".join(dict.fromkeys(map(str, route.spec.parents)))
        if not parents:
            message = "the route has no parentRefs"
        elif any(parent.kind in (GATEWAY, LISTENER_SET) for parent in route.spec.parents):
            message = f"{wording.name_setting('gateways')} does not list {parents}"
        else:
            message = f"pic reads Gateways and ListenerSets, but not {parents}"
        return Stop(Ignored.OTHER_GATEWAY, message)
    if opts_out(route.source):
        return DISABLED
    if route.source.labels.get(SOLVER_LABEL) == "true":
        return Stop(Reason.SOLVER_IGNORED, WHY_IGNORED[Reason.SOLVER_IGNORED])
    return None if route.spec.rules else _ONLY_REDIRECTS


def _find_reason_to_wait(attached: Sequence[Attachment]) -> Problem | None:
    """Return why a host is not served yet; None if any listener serves it, or none is attached."""
    # `waiting` is the reason at one listener, or "" if that one serves the host. `min` prefers "".
    why = min((attachment.waiting for attachment in attached), default="")
    return Problem(Reason.ROUTE_NOT_ATTACHED, why) if why else None


def collect_claims(snapshot: Snapshot, reader: ClaimReader) -> list[Claim]:
    """Return the claims of all routes."""
    return RouteClaims(snapshot, reader).collect()


def require_whole_hosts(
    claimed_hosts: Iterable[ClaimedHost],
    claims: Sequence[Claim],
    snapshot: Snapshot,
    notices: NoticeLog,
) -> Iterator[ClaimedHost]:
    """Yield each host, with an error on all its claims if one of its routes has an error.

    If pic left out only that route, a more general one would get its requests, and a protected path
    could become public.

    Args:
        claimed_hosts: Who gets each host.
        claims: All claims, also those that lose.
        snapshot: Has the ReferenceGrants.
        notices: Gets why a source waits for another one.
    """
    with_mistakes: dict[str, list[Claim]] = defaultdict(list)
    for claim in claims:
        if claim.ingress.route and _find_mistake(claim):
            with_mistakes[claim.host].append(claim)
    for claimed in claimed_hosts:
        home = claimed.claims[0].ingress.home
        # pic closes a waiting path of the winning routes, but knows no path of a losing one.
        failed = [
            claim
            for claim in with_mistakes.get(claimed.host, ())
            if (claim.error or claim.ingress.home != home) and _may_fail_host(claim, home, snapshot)
        ]
        yield claimed.with_error(_make_waiting_problem(failed), notices) if failed else claimed


def _find_mistake(claim: Claim) -> Problem | None:
    obstacles = (path.obstacle for path in claim.paths)
    filters = (
        Problem(Reason.FOREIGN_PROTECTION, f"{sign} has no effect in Pangolin")
        for sign in claim.options.signs
        if sign.is_of_rule
    )
    return claim.error or claim.path_error or next(filter(None, chain(obstacles, filters)), None)


def _may_fail_host(claim: Claim, home: str, snapshot: Snapshot) -> bool:
    """Say whether the error of a claim stops the whole host, whose resource is in `home`.

    The claim's route must be in the namespace `home`, or have a ReferenceGrant for a Service there.
    Otherwise any tenant could stop the host.
    """
    source = claim.ingress
    backends = direct.list_service_backends(source.route) if source.route else ()
    return source.home == home or any(
        backend.namespace == home and is_granted(backend, source.namespace, snapshot.grants)
        for backend in backends
    )


def _make_waiting_problem(claims: Sequence[Claim]) -> Problem:
    """Return the problem that makes a host wait for the oldest of these claims with a mistake."""
    return next(
        Problem(
            mistake.reason, f"the host waits for {claim.ingress.about.title}: {mistake.message}"
        )
        for claim in sorted(claims, key=lambda claim: claim.ingress.age)
        if (mistake := _find_mistake(claim))
    )
