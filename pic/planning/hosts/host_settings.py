"""Keeps the old value of a setting for the whole host, while a source's new one has a mistake.

Pangolin has one site, one Host header and one set of headers for all paths of a host. The paths
that need another value wait, so that the host's other paths can follow their edits. No I/O.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from itertools import takewhile

from pic.core.text import format_first_names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.ingress import Ingress, RouteRule
from pic.model.notices import Problem, Reason
from pic.model.pass_through import HOST_HEADER, OPTIONS, SSO_PROVIDER, OptionValues
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.notice_log import NoticeLog
lazy from pic.planning.hosts.gateway import direct


def with_old_values(claimed: ClaimedHost, deployed: Access, notices: NoticeLog) -> ClaimedHost:
    """Return a host whose claims ask for the `deployed` values where they have no usable ones."""
    claims = [_with_old_options(claim, deployed) for claim in claimed.claims]
    if not any(claim.ingress.gateway or claim.ingress.controller for claim in claims):
        claims = _stop_unplaced_claims(claims, notices)
        if places := _find_header_conflict(claims):
            kept = _choose_headers(places, _select_headers(deployed.in_force))
            _report_harmless_differences(claims, places, notices)
            claims = [_stop_other_headers(claim, kept, places, notices) for claim in claims]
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


def _find_header_conflict(claims: list[Claim]) -> dict[Access, str]:
    """Return a place for each set of headers, if the rules of a host have different ones."""
    routes = (claim.ingress.route for claim in claims if claim.ingress.route)
    filtered = (
        rule for route in routes for rule in direct.list_header_rules(route) if rule.filters
    )
    # `host_access` has the headers that a rule sets, and equals `NO_ACCESS` if it sets none.
    if all(rule.host_access == NO_ACCESS for rule in filtered):
        return {}
    place_by_headers = {
        headers: place for claim in claims for headers, place in _list_rule_headers(claim)
    }
    return place_by_headers if len(place_by_headers) > 1 else {}


def _list_rule_headers(claim: Claim) -> Iterator[tuple[Access, str]]:
    """Yield the headers that each rule of a claim sets, with the rule's place for a message.

    An Ingress has no filters, so it yields only the Host header that its annotation sets.
    """
    source = claim.ingress
    if source.route is None:
        yield _select_headers(claim.options.access), source.about.title
        return
    for rule in direct.list_header_rules(source.route):
        yield rule.host_access, _describe_filters(rule, source)


def _describe_filters(rule: RouteRule, route: Ingress) -> str:
    return f"{rule.where}.filters of {route.about.title}"


def _select_headers(access: Access) -> Access:
    return Access(
        pass_through=OptionValues({HOST_HEADER: access.pass_through.get(HOST_HEADER) or None}),
        headers=access.headers,
        response_headers=access.response_headers,
    )


def _select_sensitive(headers: Access) -> Access:
    """Return the headers without the harmless ones."""
    lines = direct.list_sensitive_headers(headers.headers)
    return replace(headers, headers=lines or None, response_headers=None)


def _list_harmless(headers: Access) -> set[tuple[str, str]]:
    """Return each harmless header as its field of `Access` and its line."""
    of_requests = set(headers.headers or ()) - set(direct.list_sensitive_headers(headers.headers))
    of_responses = (("response_headers", line) for line in headers.response_headers or ())
    return {*(("headers", line) for line in of_requests), *of_responses}


def _choose_headers(asked: Collection[Access], deployed: Access) -> Access:
    """Return the headers of a host whose rules ask for different ones.

    It gains only those that all rules share, and loses no harmless one that a rule asks for.
    """
    first, *others = set(map(_select_sensitive, asked))
    sensitive = _select_sensitive(deployed) if others else first
    harmless = list(map(_list_harmless, asked))
    chosen = set.intersection(*harmless) | (_list_harmless(deployed) & set.union(*harmless))
    chosen.update(("headers", line) for line in sensitive.headers or ())
    headers, response_headers = (
        tuple(sorted(line for part, line in chosen if part == field)) or None
        for field in ("headers", "response_headers")
    )
    return replace(sensitive, headers=headers, response_headers=response_headers)


def _report_harmless_differences(
    claims: list[Claim], asked: Collection[Access], notices: NoticeLog
) -> None:
    harmless = list(map(_list_harmless, asked))
    if differing := set.union(*harmless) - set.intersection(*harmless):
        names = format_first_names(sorted({line.partition(": ")[0] for _, line in differing}))
        message = (
            f"the rules of {claims[0].host} differ in {names}, but Pangolin sets headers for a"
            " whole host. All paths serve. The host keeps such a header if it has it already, and"
            " otherwise gains only those that all rules share"
        )
        for claim in claims:
            notices.add(
                claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host, urgent=True)
            )


def _stop_other_headers(
    claim: Claim, kept: Access, places: Mapping[Access, str], notices: NoticeLog
) -> Claim:
    """Return a claim that asks for the `kept` headers, and whose paths wait if they need others."""

    def differ(headers: Access, others: Access) -> bool:
        return _select_sensitive(headers) != _select_sensitive(others)

    def make_problem(headers: Access, place: str) -> Problem:
        other = next(where for rivals, where in places.items() if differ(rivals, headers))
        what = f"{place} and {other} set different headers, but Pangolin sets them for a whole host"
        problem = direct.make_unsupported_problem(what, "give all rules the same headers")
        return replace(problem, host=claim.host)

    source = claim.ingress
    if source.route:
        obstacles = {
            path.where: make_problem(rule.host_access, _describe_filters(rule, source))
            for rule in direct.list_header_rules(source.route)
            if differ(rule.host_access, kept)
            for path in rule.paths
        }
        paths = (
            replace(path, obstacle=path.obstacle or obstacles.get(path.where))
            for path in claim.paths
        )
        claim = replace(claim, paths=tuple(paths))
    elif differ(headers := _select_headers(claim.options.access), kept):
        notices.add(source, problem := make_problem(headers, source.about.title))
        claim = replace(claim, path_error=claim.path_error or problem)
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
