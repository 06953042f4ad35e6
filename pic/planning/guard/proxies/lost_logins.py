"""Finds the routes that have lost their login at the proxy. An external check counts as a login.

A route has three *marks*, for its object, its path and its host. The register remembers each path
with a login, and the objects and hosts whose routes all have one. A login is lost once only routes
without one have such a mark. So pic notices the loss even if the route is renamed, returns or
moves, and an owner can still add an open path beside a login.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model.notices import Verdict, digest_of
from pic.model.policy import AccessPolicy
from pic.model.register import ProxyEntry
from pic.planning.guard.subjects import GuardedChange, HostSubject
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.routes import ProxyRoute
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost, by_object, mark_of

_HOST_MARK = "*"
# An entry with logins and without any mark would read like one of release 0.3.
_NO_MARK = "-"
# An object may have thousands of paths, and the register has little room.
_MOST_MARKS = 100


@frozen
class ProxyLogins:
    """The logins at a host's proxy, compared with those that the register remembers.

    Attributes:
        names: The names of the filters that are a login, or have replaced one.
        marks: The marks that the routes with a login give the register.
        open_marks: The marks of the routes without a login.
        before: What pic last saw at this proxy.
        lost: The routes that have lost their login, and that strangers can reach.
        is_undecided: Whether only a later run can tell if a missing login matters.
    """

    names: set[str]
    marks: set[str]
    open_marks: set[str]
    before: ProxyEntry
    lost: Sequence[ProxyRoute]
    is_undecided: bool

    @property
    def token(self) -> str:
        """A hash of the routes in `lost` and their paths, which an approval covers."""
        return digest_of(*(it.shown for it in by_object(self.lost)))

    def change(self, host: HostSubject) -> GuardedChange:
        """Return the change by which strangers reach the routes that have lost their login."""
        gone = " and ".join(sorted(set(self.before.logins) - self.names)) or "a login"
        routes = " and ".join(it.shown for it in by_object(self.lost))
        reason = f"the proxy no longer has {gone} in front of {routes}"
        stays = "protection" if host.live else "unpublished state"
        return GuardedChange(
            Verdict.WEAKENED, host, (stays, "public"), reason, tokens=(self.token,), cause=gone
        )

    def added_to(self, entry: ProxyEntry, *, is_login_lost: bool) -> ProxyEntry:
        """Return an entry with the logins and marks that the register must keep.

        It keeps the marks of an absent route. `is_login_lost` says that nobody has approved a loss
        yet, and then it keeps the lost login too.
        """
        names, earlier = {*entry.logins, *self.names}, set(self.before.protected) - self.marks
        if self.is_undecided or is_login_lost:
            names.update(self.before.logins)
        else:
            earlier -= self.open_marks
        marks = [*sorted(self.marks), *sorted(earlier - {_NO_MARK})][:_MOST_MARKS]
        if names and not marks:
            marks = [_NO_MARK]
        return replace(entry, logins=tuple(sorted(names)), protected=tuple(sorted(marks)))


def compared(
    virtual_host: VirtualHost,
    before: ProxyEntry | None,
    policy: AccessPolicy,
    unlisted: Collection[str],
    owners: Collection[str],
) -> ProxyLogins:
    """Return the logins of a virtual host, and the routes that have lost theirs.

    Args:
        virtual_host: The routes and filters that the proxy has now.
        before: What pic last saw at the host's proxy.
        policy: Whom Pangolin lets into the host.
        unlisted: The kinds of objects that pic has no permission to list.
        owners: The namespaces that own the host.
    """
    # A change of the proxy is a matter for `bypasses`.
    if before is None or before.address != virtual_host.proxy.address:
        before = ProxyEntry("")
    # Release 0.3 has stored only the names.
    if before.logins and not before.protected:
        before = replace(before, protected=(_HOST_MARK,))
    filters: dict[ProxyRoute, list[RouteFilter]] = defaultdict(list)
    for it in virtual_host.filters:
        filters[it.route].append(it)
    # A route without a backend only redirects, or only opts in.
    routes = [it for served in virtual_host.served for it in served.routes if it.rule.backends]
    marks = {it: _marks(it, virtual_host.host) for it in routes}
    logins = {it: _logins(filters[it], before) for it in routes}
    vacated = set(before.protected).difference(*(marks[it] for it in routes if logins[it]))
    for route in routes:
        if marks[route] & vacated:
            logins[route] = _replacements(filters[route], before)
    # The next run counts a replacement like any login, so this run must do so too.
    vacated = vacated.difference(*(marks[it] for it in routes if logins[it]))
    open_routes = [it for it in routes if not logins[it]]
    open_marks = set().union(*(marks[it] for it in open_routes))
    # Only an owner's login counts beside an open route, or a guest could have the host blocked.
    of_owners = (it for it in routes if logins[it] and it.about.namespace in owners)
    protected_paths = set().union(*map(_path_marks, of_owners))
    lost = [it for it in open_routes if marks[it] & vacated]
    # A policy is named after its kind. If pic may not list that kind, the login may still be there.
    is_unread = any(it.partition(" ")[0] in unlisted for it in before.logins)
    return ProxyLogins(
        set().union(*logins.values()),
        (set().union(*marks.values()) - open_marks) | protected_paths,
        open_marks,
        before,
        [] if is_unread else [it for it in lost if strangers.can_reach(it.rule.paths, policy)],
        is_undecided=is_unread or policy.blocked,
    )


def _marks(route: ProxyRoute, host: str) -> set[str]:
    """Return the marks of a route. A wildcard route or a default backend has none for the host."""
    marks = {mark_of(route.about), *_path_marks(route)}
    return marks | {_HOST_MARK} if route.host == host else marks


def _path_marks(route: ProxyRoute) -> set[str]:
    return {digest_of(it)[:8] for it in route.shown}


def _logins(filters: Sequence[RouteFilter], before: ProxyEntry) -> set[str]:
    """Return the names of the logins among some filters.

    A former login still counts if pic cannot read it now, or gives it another kind.
    """
    return {it.filter.name for it in filters if it.is_check or it.filter.name in before.logins}


def _replacements(filters: Sequence[RouteFilter], before: ProxyEntry) -> set[str]:
    """Return the names of the new filters, such as a plugin, that may stand in for a login.

    pic warns about each of them. A trusted filter has no warning, and may only set headers.
    """
    found = {it.filter.name for it in filters if it.may_protect and not it.is_trusted}
    return found - set(before.filters)
