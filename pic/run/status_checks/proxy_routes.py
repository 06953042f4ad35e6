"""Finds the protections that the owner's routes at a host's proxy lack. No I/O.

The routes of other namespaces do not count, or any tenant could raise the alarm for another's host.
Neither does what a user has approved.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.model.access_control.policy import AccessPolicy, make_declared_policy
from pic.model.notices import Reason
from pic.model.problems import HostProblem, Risk, make_gap
from pic.model.proxies import MatchKind
from pic.model.troubles import Cause
from pic.planning.guard.proxies import lost_logins, opt_ins
from pic.planning.guard.proxies.unapproved import ExposedItem
from pic.planning.guard.proxies.uncovered_backends import LoginPaths
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.middlewares import CRD_SUFFIX
from pic.planning.hosts.proxies.virtual_hosts import ServedObject, VirtualHost
from pic.planning.sources.annotations import PREFIX, Switch
from pic.run.status_checks import further_ways, other_paths, wrong_keys
from pic.run.status_checks.host import HostUnderCheck
from pic.run.status_checks.in_force import ExpectedAccess, find_gaps
from pic.run.status_checks.written import WrittenAccessReader


def find_problems(
    host: HostUnderCheck, virtual_host: VirtualHost, reader: WrittenAccessReader
) -> Iterator[HostProblem]:
    """Yield each login that the owner's routes have lost, and each that they ask for in vain."""
    for warning in host.select_notices(Reason.PROXY_LOGIN_LOST):
        unlisted = opt_ins.OptIns(reader.request).unlisted
        logins = lost_logins.compare_logins(
            virtual_host, host.entry.proxy, host.live.policy, unlisted, host.owners
        )
        if any(route.about.namespace in host.owners for route in logins.routes_with_lost_login):
            # Its own digest approves the loss, so it has no facts to accept.
            yield make_gap(replace(warning.stop.cause, facts=()))
    yield from map(make_gap, _find_deleted_logins(host, virtual_host))
    yield from _check_replaced_logins(host, virtual_host)
    sources = {source.about for source in reader.find_sources(host.live, host.entry)}
    for served in virtual_host.served:
        if served.about not in sources and _has_say(served, host):
            yield from _check_annotations(served, host)


def _find_deleted_logins(host: HostUnderCheck, virtual_host: VirtualHost) -> Iterator[Cause]:
    """Yield each path whose route with a login is gone, while its Service still answers there."""
    if not (host.entry.proxy and host.entry.proxy.login_paths):
        return
    login_paths = LoginPaths(virtual_host, host.entry.proxy, host.owners)
    for gone in login_paths.list_uncovered(host.live.policy):
        path = gone.match.path
        yield Cause(
            Reason.PROXY_LOGIN_LOST,
            f"the route with the login for {path} is gone, and another route leads strangers to the"
            " same Service",
            f"Restore that route, or add deny path {path.rstrip('/')}/* to {PREFIX}rules",
            facts=(f"{gone.backend}{path}",),
        )


def _check_replaced_logins(
    host: HostUnderCheck, virtual_host: VirtualHost
) -> Iterator[HostProblem]:
    """Yield each filter that has taken the place of a login, and that pic cannot see to be one."""
    logins = host.entry.proxy.logins if host.entry.proxy else ()
    for found in virtual_host.find_unknown_filters(host.live.policy) if logins else ():
        is_stand_in = found.filter.name in logins and not found.is_check
        if not is_stand_in or found.route.about.namespace not in host.owners:
            continue
        # A Middleware that is missing stops its route, and one that is unlisted may be unchanged.
        is_unseen = found.filter.is_unread and found.filter.name.endswith(CRD_SUFFIX)
        if not (is_unseen or ExposedItem.of_filter(found).is_approved(_collect_approvals(host))):
            cause = Cause(
                Reason.PROXY_LOGIN_LOST,
                f"{found.filter.name} has replaced a login at the proxy, and pic cannot tell"
                " whether it is one",
                f"If it is, list it under trusted in {virtual_host.proxy.setting}, or use the"
                " digest in its warning. Otherwise restore the login",
            )
            gap = make_gap(cause.with_source(found.route.about.title))
            yield replace(gap, risk=Risk.UNVERIFIED)


def _collect_approvals(host: HostUnderCheck) -> set[str]:
    return {*host.entry.shared, *(host.planned.shared if host.planned else ())}


def _has_say(served: ServedObject, host: HostUnderCheck) -> bool:
    """Say whether the annotations of a route that is no source are a wish for this host."""
    if served.about.namespace not in host.owners or opt_ins.only_redirects(served):
        return False
    # An Ingress means its annotations for its own hosts, wherever its default backend answers.
    source = served.routes[0].source
    if source and source.hosts and all(route.is_default for route in served.routes):
        return False
    approved = _collect_approvals(host)
    return not opt_ins.make_exposed_item(served, host.live.policy).is_approved(approved)


def _check_annotations(served: ServedObject, host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield why a host admits more visitors to a route than the route's annotations do."""
    is_opted_out = opt_ins.parse_route_options(served.routes[0]).enabled is Switch.OFF
    matches = (match for route in served.routes for match in route.rule.paths)
    if is_opted_out and strangers.can_reach(matches, host.live.policy):
        withdrawn = Cause(
            Reason.SHARED_UNAPPROVED,
            f"{served.shown} has opted out, but the proxy serves it to strangers at this host",
            f"Move it to another host, or add a rule such as deny path /PATH* to {PREFIX}rules",
            facts=served.paths,
        )
        yield make_gap(withdrawn.with_source(served.about.title))
    expected = _read_expected_access(served, host.live.policy)
    if not expected.restricts:
        return
    advice = (
        "pic applies only the annotations of the Ingress or HTTPRoute that exposes the host. Write"
        " the protection there, or move this route to another host"
    )
    for gap in find_gaps(expected, host.live):
        message = f"{served.shown} asks to protect the host, but {gap.message}"
        cause = gap.typed_cause and gap.typed_cause.with_source(served.about.title)
        yield replace(gap, message=message, advice=advice, typed_cause=cause)


def _read_expected_access(served: ServedObject, actual: AccessPolicy) -> ExpectedAccess:
    route = served.routes[0]
    options = opt_ins.parse_route_options(route)
    asked = make_declared_policy(options.access, sso=options.sso, blocked=options.block_access)
    obstacles = options.mistakes if options.protection_unreadable else ()
    unmet_keys = (
        [*wrong_keys.find_unmet_keys(route.source, options, actual)] if route.source else []
    )
    expected = ExpectedAccess(asked, options.require_login, (*obstacles, *unmet_keys))
    matches = [match for route in served.routes for match in route.rule.paths]
    if expected.restricts and not any(match.kind is MatchKind.EXPRESSION for match in matches):
        # The host may let visitors skip its login at paths that do not lead to this route.
        elsewhere = other_paths.select_exceptions(actual.rules, [match.path for match in matches])
        asked = replace(asked, rules=tuple(dict.fromkeys((*elsewhere, *asked.rules))))
    reduced = None
    if obstacles and route.source and not unmet_keys:
        reduced = further_ways.compute_reduced_policy(asked, [options], [route.source])
    return replace(expected, policy=asked, reduced=reduced)
