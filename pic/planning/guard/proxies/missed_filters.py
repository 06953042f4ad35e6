"""Follows each filter of a proxy that is not harmless, and finds the routes that it has left.

pic cannot tell what a plugin or a Middleware from a file does, nor whether the filters that stay do
its job too. So each one is missed by itself, unless something new takes its place.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model.policy import AccessPolicy
from pic.model.proxies import FilterKind
from pic.model.register import PassedFilter, ProxyEntry
from pic.planning.guard.proxies.route_marks import RouteMarks
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.middlewares import CRD_SUFFIX
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter
from pic.settings.kinds import MIDDLEWARE, TRAEFIK_SERVICE

# The kind that the register notes for an object of the cluster that pic could not read. Once pic
# can read it, it may turn out to be harmless.
_UNREAD = "unread"
# An object may have thousands of paths and filters, and the register has little room.
_MOST_FILTERS = 10
_MOST_MARKS = 20

FilterId = tuple[str, str]  # the name and the kind, since one policy may have several kinds


@frozen
class MissedFilter:
    """A filter that has left routes which strangers can reach.

    Attributes:
        is_login: Whether it was of the kind `FilterKind.LOGIN`.
    """

    name: str
    is_login: bool
    routes: Sequence[ProxyRoute]


class FilterHistory:
    """The filters in front of a host's routes, compared with those that the register remembers.

    Args:
        routes: The routes and filters that the proxy has now.
        before: What pic last saw at this proxy. Releases up to 0.4 did not store `passed`.
        policy: Whom Pangolin lets into the host.
        unlisted: The kinds of objects that pic has no permission to list.

    Attributes:
        missed: The filters that have left.
    """

    def __init__(
        self,
        routes: RouteMarks,
        before: ProxyEntry,
        policy: AccessPolicy,
        unlisted: Collection[str],
    ) -> None:
        self._routes = routes
        self._before = before
        self._policy = policy
        self._unlisted = unlisted
        self._covered: dict[FilterId, set[ProxyRoute]] = {}
        for route, filters in routes.filters.items():
            # An address list with a `doubt` is one that this proxy probably does not apply.
            for filter_id in (_id_of(it) for it in filters if not it.doubt):
                if self._counts(filter_id):
                    self._covered.setdefault(filter_id, set()).add(route)
        self._remembered = {
            (it.name, it.kind): set(it.marks)
            for it in before.passed
            if self._counts((it.name, it.kind))
        }
        self._left = {it: self._left_by(it) for it in self._remembered}
        self.missed = [
            MissedFilter(name, kind == FilterKind.LOGIN, reached)
            for name, kind in self._remembered
            if (reached := self._missing((name, kind)))
        ]

    def added_to(self, entry: ProxyEntry, *, is_missed: bool) -> ProxyEntry:
        """Return an entry with the filters that the register must keep.

        It keeps the marks of an absent route. `is_missed` says that nobody has approved the present
        losses, and then it keeps those too.
        """
        passed = []
        # If there are too many, the logins stay, and then the filters that routes have now.
        filter_ids = sorted(
            self._covered.keys() | self._remembered.keys(),
            key=lambda it: (it[1] != FilterKind.LOGIN, it not in self._covered, it),
        )
        for filter_id in filter_ids:
            # pic blocks a host for an address list, and the end of that block is a hold already.
            is_new_list = (
                filter_id[1] == FilterKind.ADDRESS_LIST and filter_id not in self._remembered
            )
            if is_new_list and self._policy.blocked:
                continue
            covered = self._covered.get(filter_id, set())
            unsettled = self._undecided(filter_id)
            if is_missed:
                unsettled += self._missing(filter_id)
            ended = self._routes.of_others(covered) - self._routes.of(unsettled)
            earlier = sorted(self._remembered.get(filter_id, set()) - ended)
            if marks := [*dict.fromkeys((*self._routes.to_remember(covered), *earlier))]:
                passed.append(PassedFilter(*filter_id, tuple(sorted(marks[:_MOST_MARKS]))))
        return replace(entry, passed=tuple(sorted(passed[:_MOST_FILTERS])))

    def _counts(self, filter_id: FilterId) -> bool:
        """Say whether pic follows a filter.

        An unread object counts only while pic may not list its kind. Otherwise it does not exist,
        and the proxy does not serve its route, or it now counts with the kind that it has.
        """
        name, kind = filter_id
        return kind != _UNREAD or _object_kind(name) in self._unlisted

    def _left_by(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes that a remembered filter has left, with nothing in its place."""
        marks = self._remembered[filter_id]
        covered = self._covered.get(filter_id, set())
        replaced = {it for it in self._routes.left(marks, covered) if self._has_successor(it)}
        return self._routes.left(marks, covered | replaced)

    def _has_successor(self, route: ProxyRoute) -> bool:
        """Say whether a route has a new filter that may stand in for one that has left."""
        for found in self._routes.filters[route]:
            filter_id = _id_of(found)
            is_new = self._remembered.get(filter_id, set()).isdisjoint(self._routes.of([route]))
            if is_new and self._counts(filter_id) and may_replace_login(found, self._before):
                return True
        return False

    def _missing(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes that a filter has surely left, and that strangers can reach."""
        undecided = self._undecided(filter_id)
        return [
            route
            for route in self._left.get(filter_id, ())
            if route not in undecided and strangers.can_reach(route.rule.paths, self._policy)
        ]

    def _undecided(self, filter_id: FilterId) -> list[ProxyRoute]:
        """Return the routes for which only a later run can tell whether a filter is missed."""
        name, kind = filter_id
        left = self._left.get(filter_id, [])
        if self._policy.blocked:
            return [*left]
        if kind == _UNREAD:
            return []
        # pic does not see a policy whose kind it may not list.
        if _object_kind(name) in self._unlisted:
            return [*left]
        # The filter may be an object that pic cannot read now, or be chained by one.
        return [
            route
            for route in left
            if any(_id_of(it)[1] == _UNREAD for it in self._routes.filters[route])
        ]


def may_replace_login(found: RouteFilter, before: ProxyEntry) -> bool:
    """Say whether a filter may stand in for a login that has left its route.

    That is a login or an external check, or else a filter that is new at the host, such as a
    plugin. pic warns about such a filter. A trusted one has no warning, and may only set headers.
    """
    if found.is_check:
        return True
    return found.may_protect and not found.is_trusted and found.filter.name not in before.filters


def _id_of(found: RouteFilter) -> FilterId:
    """Return the name and the kind by which the register knows a filter."""
    name = found.filter.name
    kind = found.filter.kind
    if found.filter.is_unread and _object_kind(name) in (MIDDLEWARE, TRAEFIK_SERVICE):
        return name, _UNREAD
    # Whether an annotation is unlisted or unknown depends on `pic:foreignProtection`.
    return name, (FilterKind.UNKNOWN if kind is FilterKind.UNLISTED else kind).value


def _object_kind(name: str) -> str:
    """Return the kind of the object that defines a filter, as in `SecurityPolicy apps/door`."""
    return MIDDLEWARE if name.endswith(CRD_SUFFIX) else name.partition(" ")[0]
