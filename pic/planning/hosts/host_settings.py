"""Keeps the old value of a setting for the whole host, while a source's new one has a mistake.

Pangolin has one site, one Host header and one set of headers for all paths of a host. The paths
that need another value wait, so that the host's other paths can follow their edits. No I/O.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import takewhile

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.notices import Problem
from pic.model.pass_through import HOST_HEADER, OPTIONS, SSO_PROVIDER, OptionValues
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.notice_log import NoticeLog
lazy from pic.planning.hosts.gateway import direct


def with_old_values(claimed: ClaimedHost, deployed: Access, notices: NoticeLog) -> ClaimedHost:
    """Return a host whose claims ask for the `deployed` values where they have no usable ones."""
    claims = [_with_old_options(claim, deployed) for claim in claimed.claims]
    if not any(claim.ingress.gateway or claim.ingress.controller for claim in claims):
        claims = _stop_unplaced_claims(claims, notices)
        if conflict := _find_header_conflict(claims):
            headers = _select_headers(deployed.in_force)
            problem = replace(conflict, host=claimed.host)
            claims = [_stop_other_headers(claim, headers, problem, notices) for claim in claims]
    return replace(claimed, claims=tuple(claims))


def _with_old_options(claim: Claim, deployed: Access) -> Claim:
    old = {
        option: deployed.pass_through[option]
        for option in OPTIONS
        # An identity provider is a protection, and a mistake in one keeps the whole host.
        if option.annotation in claim.options.invalid
        and option in deployed.pass_through
        and option is not SSO_PROVIDER
    }
    if not old:
        return claim
    access = claim.options.access
    return _with_access(claim, replace(access, pass_through=access.pass_through.with_values(old)))


def _with_access(claim: Claim, access: Access) -> Claim:
    access = NO_ACCESS if access == NO_ACCESS else access
    return replace(claim, options=replace(claim.options, access=access))


def _stop_unplaced_claims(claims: list[Claim], notices: NoticeLog) -> list[Claim]:
    """Stop the paths of the oldest claims if their site is unusable, and a younger one's is not."""
    unplaced = list(takewhile(lambda claim: not claim.is_placed, claims))
    if len(unplaced) == len(claims):
        return claims
    for index, claim in enumerate(unplaced):
        if isinstance(claim.tunnel, Problem):
            notices.add(claim.ingress, claim.tunnel)
            unplaced[index] = replace(claim, path_error=claim.path_error or claim.tunnel)
    return unplaced + claims[len(unplaced) :]


def _find_header_conflict(claims: list[Claim]) -> Problem | None:
    """Return a problem if the rules of a host set different headers."""
    routes = (claim.ingress.route for claim in claims if claim.ingress.route)
    filtered = (
        rule for route in routes for rule in direct.list_header_rules(route) if rule.filters
    )
    # `host_access` has the headers that a rule sets, and equals `NO_ACCESS` if it sets none.
    if all(rule.host_access == NO_ACCESS for rule in filtered):
        return None
    place_by_headers = {
        headers: place for claim in claims for headers, place in _list_rule_headers(claim)
    }
    if len(place_by_headers) == 1:
        return None
    first, second, *_ = place_by_headers.values()
    what = f"{first} and {second} set different headers, but Pangolin sets them for a whole host"
    return direct.make_unsupported_problem(what, "give all rules the same headers")


def _list_rule_headers(claim: Claim) -> Iterator[tuple[Access, str]]:
    """Yield the headers that each rule of a claim sets, with the rule's place for a message.

    An Ingress has no filters, so it yields only the Host header that its annotation sets.
    """
    source = claim.ingress
    if source.route is None:
        yield _select_headers(claim.options.access), source.about.title
        return
    for rule in direct.list_header_rules(source.route):
        yield rule.host_access, f"{rule.where}.filters of {source.about.title}"


def _select_headers(access: Access) -> Access:
    return Access(
        pass_through=OptionValues({HOST_HEADER: access.pass_through.get(HOST_HEADER) or None}),
        headers=access.headers,
        response_headers=access.response_headers,
    )


def _stop_other_headers(claim: Claim, kept: Access, problem: Problem, notices: NoticeLog) -> Claim:
    """Return a claim that asks for the `kept` headers, and whose paths wait if they need others."""
    route = claim.ingress.route
    if any(headers != kept for headers, _ in _list_rule_headers(claim)):
        notices.add(claim.ingress, problem)
        if route is None:
            claim = replace(claim, path_error=claim.path_error or problem)
        else:
            rules = (rule for rule in direct.list_header_rules(route) if rule.host_access != kept)
            places = {path.where for rule in rules for path in rule.paths}
            paths = (
                replace(path, obstacle=path.obstacle or problem) if path.where in places else path
                for path in claim.paths
            )
            claim = replace(claim, paths=tuple(paths))
    access = claim.options.access
    host_header = {HOST_HEADER: kept.pass_through.get(HOST_HEADER)}
    return _with_access(
        claim,
        replace(
            access,
            pass_through=access.pass_through.with_values(host_header),
            headers=kept.headers,
            response_headers=kept.response_headers,
        ),
    )
