"""Follows each filter of a proxy from run to run, and finds the routes that have lost one.

A proxy is the ingress controller or Gateway that a host leads to. A filter is something that it
puts in front of a route, such as a login, an address allow list or a plugin. Filters that pic knows
to be harmless, because they treat all visitors alike, are not followed.

pic cannot tell what a plugin or a Middleware from a file does, nor whether the filters that stay do
its job too. So each filter that is removed from a route may have been what kept out strangers, the
visitors without credentials. pic reports it as missed, unless a new filter takes its place.

Between runs, the host's entry in the register (pic's ConfigMaps) keeps each filter with the hashes
of its routes (see `route_hashes`).
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from pic.model import formats
from pic.model.access_control.policy import AccessPolicy
from pic.model.proxies import FilterKind
from pic.model.register import PassedFilter, ProxyEntry
from pic.planning.guard.proxies.route_hashes import RouteHashes
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.middlewares import CRD_SUFFIX
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter
from pic.settings.kinds import MIDDLEWARE, TRAEFIK_SERVICE

# An object may have thousands of paths and filters, and the register has little room.
_MOST_FILTERS = 10
_MOST_HASHES = 20

type FilterId = tuple[str, str]  # the name and the kind, since one policy may have several kinds


@dataclass(frozen=True, slots=True)
class MissedFilter:
    """A filter that was removed from routes which strangers can reach.

    Attributes:
        is_login: Whether it was of the kind `FilterKind.LOGIN`.
    """

    name: str
    is_login: bool
    routes: Sequence[ProxyRoute]


class FilterHistory:
    """The filters in front of a host's routes, compared with the filters in the register.

    Args:
        routes: The routes and filters that the proxy has now.
        before: The register's entry for this proxy. Releases up to 0.4 did not store `passed`.
        policy: Whom Pangolin lets into the host.
        unlisted: The kinds of objects that pic has no permission to list.

    Attributes:
        missed: The filters that were removed from routes which strangers can reach.
    """

    def __init__(
        self,
        routes: RouteHashes,
        before: ProxyEntry,
        policy: AccessPolicy,
        unlisted: Collection[str],
    ) -> None:
        self._routes = routes
        self._before = before
        self._policy = policy
        self._unlisted = unlisted
        self._routes_by_filter: dict[FilterId, set[ProxyRoute]] = {}
        for route, filters in routes.filters.items():
            # An address list with a `doubt` is one that this proxy probably does not apply.
            for filter_id in (
                _make_filter_id(route_filter) for route_filter in filters if not route_filter.doubt
            ):
                if self._is_followed(filter_id):
                    self._routes_by_filter.setdefault(filter_id, set()).add(route)
        self._remembered_hashes = {
            (passed.name, passed.kind): set(passed.hashes)
            for passed in before.passed
            if self._is_followed((passed.name, passed.kind))
        }
        self._left_routes = {
            filter_id: self._find_vacated_routes(filter_id) for filter_id in self._remembered_hashes
        }
        self.missed: list[MissedFilter] = []
        for name, kind in self._remembered_hashes:
            if exposed := self._find_exposed_routes((name, kind)):
                is_login = kind == FilterKind.LOGIN
                self.missed.append(MissedFilter(name, is_login=is_login, routes=exposed))

    def merge_with_entry(
        self, entry: ProxyEntry, *, has_unapproved_loss: bool, skips_new_lists: bool
    ) -> ProxyEntry:
        """Return an entry with the filters that the register must keep.

        The entry keeps the hashes of a route that is absent for now. With `has_unapproved_loss`, it
        also keeps those of the routes that have lost a filter, so that the next run finds the loss.
        `skips_new_lists` is for a host that is public apart from a block or an imposed login.
        """
        passed = []
        filter_ids = self._routes_by_filter.keys() | self._remembered_hashes.keys()
        for filter_id in sorted(filter_ids, key=self._rank_by_importance):
            name, kind = filter_id
            # The proxy sees the tunnel's address for every visitor, so an address list may admit
            # them all, and pic blocks such a host. If it was public, that block ends with the list,
            # so the list is not remembered. Its removal would need an approval.
            is_new_list = (
                kind == FilterKind.ADDRESS_LIST and filter_id not in self._remembered_hashes
            )
            if is_new_list and skips_new_lists:
                continue
            covered = self._routes_by_filter.get(filter_id, set())
            unsettled = self._find_undecided_routes(filter_id)
            if has_unapproved_loss:
                unsettled += self._find_exposed_routes(filter_id)
            # Forget a route without the filter, unless its loss is undecided or unapproved.
            hashes_to_forget = self._routes.collect_uncovered_hashes(
                covered
            ) - self._routes.collect_hashes(unsettled)
            earlier_hashes = sorted(
                self._remembered_hashes.get(filter_id, set()) - hashes_to_forget
            )
            hashes = list(
                dict.fromkeys((*self._routes.select_hashes_to_remember(covered), *earlier_hashes))
            )
            if hashes:
                passed.append(PassedFilter(name, kind, tuple(sorted(hashes[:_MOST_HASHES]))))
        return replace(entry, passed=tuple(sorted(passed[:_MOST_FILTERS])))

    def _rank_by_importance(self, filter_id: FilterId) -> tuple[bool, bool, FilterId]:
        """Return a sort key that puts logins first, and then the filters that routes have now.

        The register has room for only `_MOST_FILTERS` filters of a host, and keeps the first ones.
        """
        _, kind = filter_id
        return kind != FilterKind.LOGIN, filter_id not in self._routes_by_filter, filter_id

    def _is_followed(self, filter_id: FilterId) -> bool:
        """Say whether pic follows a filter from run to run, to notice when it leaves a route.

        The one exception is a filter from an object that pic has not read, such as a Middleware,
        although pic may list that kind. Either the object does not exist, so the proxy does not
        serve its route, or pic can read the object in this run, and follows it under its real kind
        of filter.
        """
        name, kind = filter_id
        return kind != formats.UNREAD_FILTER or _parse_object_kind(name) in self._unlisted

    def _find_vacated_routes(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes that a remembered filter has left, with nothing in its place."""
        hashes = self._remembered_hashes[filter_id]
        covered = self._routes_by_filter.get(filter_id, set())
        replaced = {
            route
            for route in self._routes.find_vacated_routes(hashes, covered)
            if self._has_successor(route)
        }
        return self._routes.find_vacated_routes(hashes, covered | replaced)

    def _has_successor(self, route: ProxyRoute) -> bool:
        """Say whether a route has a new filter that may stand in for one that has left."""
        for found in self._routes.filters[route]:
            filter_id = _make_filter_id(found)
            earlier_hashes = self._remembered_hashes.get(filter_id, set())
            is_new = earlier_hashes.isdisjoint(self._routes.collect_hashes([route]))
            if is_new and self._is_followed(filter_id) and may_replace_login(found, self._before):
                return True
        return False

    def _find_exposed_routes(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes that a filter has surely left, and that strangers can reach."""
        undecided = self._find_undecided_routes(filter_id)
        return [
            route
            for route in self._left_routes.get(filter_id, ())
            if route not in undecided and strangers.can_reach(route.rule.paths, self._policy)
        ]

    def _find_undecided_routes(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes for which only a later run can tell whether a filter is missed."""
        name, kind = filter_id
        left = self._left_routes.get(filter_id, [])
        # Nobody reaches a blocked host, so the loss matters only once the block ends.
        if self._policy.blocked:
            return [*left]
        if kind == formats.UNREAD_FILTER:
            return []
        # If pic may not list the kind of object that defines the filter, such as SecurityPolicy,
        # the filter may still be there.
        if _parse_object_kind(name) in self._unlisted:
            return [*left]
        # If the route has a Middleware or TraefikService that pic cannot read, that object may be
        # the missing filter, or may include it in a chain.
        return [
            route
            for route in left
            if any(
                _make_filter_id(route_filter)[1] == formats.UNREAD_FILTER
                for route_filter in self._routes.filters[route]
            )
        ]


def may_replace_login(found: RouteFilter, before: ProxyEntry) -> bool:
    """Say whether a filter may stand in for a login that has left its route.

    A login or an external check (the proxy asks another service) always may. So may any other
    filter that is new at the host and may keep visitors out, such as a plugin, since pic warns
    about that filter anyway. A filter that the settings list as `trusted` does not count: it causes
    no warning, and might do no more than set headers. Neither does a misspelt annotation, which
    the proxy ignores.
    """
    if found.is_check:
        return True
    is_new = found.filter.name not in before.filters
    return found.may_protect and is_new and not (found.is_trusted or found.filter.is_misspelt)


def _make_filter_id(found: RouteFilter) -> FilterId:
    """Return the name and the kind by which the register knows a filter."""
    name = found.filter.name
    kind = found.filter.kind
    if found.filter.is_unread and _parse_object_kind(name) in (MIDDLEWARE, TRAEFIK_SERVICE):
        return name, formats.UNREAD_FILTER
    # An annotation that pic does not know is `UNLISTED` or `UNKNOWN`, depending on
    # `pic:foreignProtection`. Store one kind, so that a change of that setting does not look like a
    # removed filter.
    if kind is FilterKind.UNLISTED:
        return name, FilterKind.UNKNOWN.value
    return name, kind.value


def _parse_object_kind(name: str) -> str:
    """Return the kind of the object that defines a filter, as in `SecurityPolicy apps/door`."""
    return MIDDLEWARE if name.endswith(CRD_SUFFIX) else name.partition(" ")[0]
