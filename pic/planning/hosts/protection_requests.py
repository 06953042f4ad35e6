"""Finds the sources that ask to keep strangers out, whatever pic can deploy for them. No I/O.

A new host that would be public in spite of such a request is refused. The guard blocks a live one.
An unsure sign of such a request refuses a new host too, and only fails the status of a live one.
`require-login` is such a request, and sets nothing itself: its login may come from the dashboard.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.model.access_control.access import ALLOW
from pic.model.access_control.coverage import Coverage, is_open, measure_coverage
from pic.model.access_control.policy import UNSEEN_LOGIN, AccessPolicy
from pic.model.access_control.rule_lists import Rules
from pic.model.ingress import Ingress
from pic.model.notices import Problem, Reason, Stop
from pic.planning.desired import ProtectionRequest
from pic.planning.hosts import access_merge, unclear_protection
from pic.planning.hosts.claims import ClaimedHost, MergedHost
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import NO_OPTIONS, IngressOptions
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN


def find_request(
    sources: Iterable[tuple[Ingress, IngressOptions]], *, has_dashboard: bool
) -> ProtectionRequest | None:
    """Return the first request with the most coverage; None if no source keeps strangers out.

    Args:
        sources: The sources of one host, each with its parsed annotations.
        has_dashboard: Whether a login from Pangolin's dashboard counts. pic sees none through an
            operator.
    """
    requests = (
        request
        for source, options in sources
        if options is not NO_OPTIONS
        for request in _list_requests(source, options, has_dashboard=has_dashboard)
        if request.coverage is not Coverage.NONE
    )
    return max(requests, key=lambda request: request.coverage, default=None)


def _list_requests(
    source: Ingress, options: IngressOptions, *, has_dashboard: bool
) -> Iterator[ProtectionRequest]:
    """Yield each way in which a source asks for protection, the most telling one first."""
    title = unclear_protection.describe_source(source)
    names_login = options.sso or access_merge.has_other_login(options)
    rules_alone = AccessPolicy(rules=options.access.rules or ())
    coverage_with_login = measure_coverage(replace(rules_alone, sso=True))
    if names_login or options.protection_unreadable or not is_open(rules_alone):
        cause = (
            f"{title} asks for a protection that pic cannot deploy as written. Correct what the"
            " other warnings name"
        )
        yield ProtectionRequest(source.about, cause, coverage_with_login)
    elif options.require_login:
        advice = (
            f"Add {PREFIX}sso or {PREFIX}password-secret-ref. For an existing host, a password from"
            " Pangolin's dashboard counts too. To rename such a host, change its domain there"
        )
        if not has_dashboard:
            advice = (
                f"With an operator, a login from the dashboard does not count. Add {PREFIX}sso, or"
                f" use the Integration API for {PREFIX}password-secret-ref"
            )
        cause = f"{title} has {PREFIX}{REQUIRE_LOGIN}, and visitors would meet no login. {advice}"
        yield ProtectionRequest(source.about, cause, coverage_with_login)
    elif _only_allows(rules_alone.rules) and all(rule.names_visitors for rule in rules_alone.rules):
        yield ProtectionRequest(source.about, _describe_allow_list(source))
    yield from unclear_protection.list_unapplied_requests(source, options)


def _only_allows(rules: Rules) -> bool:
    """Say whether a list allows an address and refuses nobody, unlike such a list in nginx."""
    return all(rule.action == ALLOW for rule in rules) and any(
        rule.names_visitors for rule in rules
    )


def _describe_allow_list(source: Ingress) -> str:
    return (
        f"the rules of {unclear_protection.describe_source(source)} only allow, and so keep nobody"
        " out. End them with deny cidr 0.0.0.0/0 and deny cidr ::/0"
    )


def with_unsure_signs(merged: MergedHost, inventory: Inventory, notices: NoticeLog) -> MergedHost:
    """Return a host with the unsure signs of its sources, or refused if it is new and public."""
    claimed = merged.claimed
    is_new = _is_new(claimed, inventory)
    signs: list[Stop] = []
    for claim in claimed.claims:
        signs += unclear_protection.find_unsure_signs(claim.ingress, is_new=is_new)
        if _only_allows(claim.options.access.rules or ()):
            signs.append(Stop(Reason.RULES_ONLY_ALLOW, _describe_allow_list(claim.ingress)))
    if not signs:
        return merged
    if is_new and merged.resource and measure_coverage(merged.resource.policy) is Coverage.NONE:
        return _refuse_host(merged, signs[0].message, notices)
    return merged.with_unsure_signs(signs)


def _is_new(claimed: ClaimedHost, inventory: Inventory) -> bool:
    return not (claimed.live or inventory.get_own_objects(claimed.host))


def assume_login(merged: MergedHost, notices: NoticeLog) -> MergedHost:
    """Return a host with a login of unknown kind, for a plan that has not read Pangolin."""
    resource = merged.resource
    if resource is None or resource.spec.policy.has_login:
        return merged
    message = (
        f"pic cannot see the login of {resource.host} without reading Pangolin. The host has"
        f" {PREFIX}{REQUIRE_LOGIN}, so a deployment refuses or blocks it if it would be public"
    )
    source = next(claim.ingress for claim in merged.claimed.claims if claim.options.require_login)
    notices.add(source, Problem(Reason.LOGIN_UNSEEN, message, resource.host))
    return replace(merged, resource=replace(resource, unmanaged=UNSEEN_LOGIN))


def refuse_new_open_host(
    merged: MergedHost, inventory: Inventory, notices: NoticeLog
) -> MergedHost:
    """Return a host without a resource if it is new and would be public; else unchanged."""
    claimed = merged.claimed
    request = merged.protection_request
    if not _is_new(claimed, inventory):
        return merged
    if request is None or merged.resource is None or request.is_met_by(merged.resource.spec.policy):
        return merged
    return _refuse_host(merged, request.cause, notices)


def _refuse_host(merged: MergedHost, cause: str, notices: NoticeLog) -> MergedHost:
    claimed = merged.claimed
    message = f"{claimed.host} is not exposed, because {cause}"
    problem = Problem(Reason.PROTECTION_MISSING, message, claimed.host)
    for claim in claimed.claims:
        notices.add(claim.ingress, problem)
    return merged.with_obstacle(problem, None)
