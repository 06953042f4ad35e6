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
from pic.model.notices import Problem, Reason
from pic.model.troubles import Cause
from pic.planning.block_texts import make_refusal
from pic.planning.desired import ProtectionRequest
from pic.planning.hosts import access_merge, unclear_protection
from pic.planning.hosts.claims import ClaimedHost, MergedHost
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import NO_OPTIONS, IngressOptions
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN
lazy from pic.planning.hosts import rule_doubts

# A more telling cause takes its place if the host has one, such as a missing Secret.
UNDEPLOYABLE = Cause(
    Reason.PROTECTION_MISSING,
    "its source asks for a protection that pic cannot deploy as written",
    "Correct what the warnings about the host name",
    facts=(Reason.PROTECTION_MISSING,),
)
NO_LOGIN = Cause(
    Reason.PROTECTION_MISSING,
    f"there is no login, in spite of {PREFIX}{REQUIRE_LOGIN}",
    f"Add {PREFIX}sso or {PREFIX}password-secret-ref",
    facts=(REQUIRE_LOGIN,),
)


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
    title = source.annotated_title
    names_login = options.sso or access_merge.has_other_login(options)
    rules_alone = AccessPolicy(rules=options.access.rules or ())
    coverage_with_login = measure_coverage(replace(rules_alone, sso=True))
    if names_login or options.protection_unreadable or not is_open(rules_alone):
        cause = options.mistakes[0] if options.protection_unreadable and options.mistakes else None
        cause = (cause or UNDEPLOYABLE).with_source(title)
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
        cause = replace(NO_LOGIN, fix=advice).with_source(title)
        yield ProtectionRequest(source.about, cause, coverage_with_login)
    elif only_allows_addresses(rules_alone.rules):
        yield ProtectionRequest(source.about, _make_allow_list_cause(source, rules_alone.rules))
    yield from unclear_protection.list_unapplied_requests(source, options)


def only_allows_addresses(rules: Rules) -> bool:
    """Say whether a list is surely meant as an allow list, and lacks its ending."""
    return _only_allows(rules) and all(rule.names_visitors for rule in rules)


def _only_allows(rules: Rules) -> bool:
    """Say whether a list allows an address and refuses nobody, unlike such a list in nginx."""
    return all(rule.action == ALLOW for rule in rules) and any(
        rule.names_visitors for rule in rules
    )


def _make_allow_list_cause(source: Ingress, rules: Rules) -> Cause:
    return make_only_allowing_cause(rules).with_source(source.annotated_title)


def make_only_allowing_cause(rules: Rules) -> Cause:
    """Return the cause for a list of rules that is meant to admit only some visitors."""
    return Cause(
        Reason.RULES_ONLY_ALLOW,
        "the rules only allow, and so would keep nobody out",
        "End them with deny cidr 0.0.0.0/0 and deny cidr ::/0",
        facts=tuple(map(str, rules)),
    )


def _make_missing_ending_cause(rules: Rules) -> Cause:
    cause = make_only_allowing_cause(rules)
    if all(rule.action == ALLOW for rule in rules):
        return cause
    return replace(cause, text="the rules allow some visitors, and do not refuse the others")


def _find_missed_denial(policy: AccessPolicy) -> Cause | None:
    if not policy.rules:
        return None
    missed = rule_doubts.find_missed_denials(
        policy.rules, has_login=policy.has_login, decodes_paths=True
    )
    return next((replace(cause, reason=Reason.RULE_DOUBTFUL) for cause in missed), None)


def with_unsure_signs(merged: MergedHost, inventory: Inventory, notices: NoticeLog) -> MergedHost:
    """Return a host with the unsure signs of its sources, or refused if it is new and public."""
    claimed = merged.claimed
    is_new = _is_new(claimed, inventory)
    signs: list[Cause] = []
    for claim in claimed.claims:
        signs += unclear_protection.find_unsure_signs(claim.ingress, is_new=is_new)
        if _only_allows(rules := claim.options.access.rules or ()):
            signs.append(_make_allow_list_cause(claim.ingress, rules))
        elif rules and rule_doubts.lacks_ending(rules):
            signs.append(
                _make_missing_ending_cause(rules).with_source(claim.ingress.annotated_title)
            )
    if is_new and merged.resource and (missed := _find_missed_denial(merged.resource.policy)):
        return _refuse_host(merged, missed, notices)
    if not signs:
        return merged
    if is_new and merged.resource and measure_coverage(merged.resource.policy) is Coverage.NONE:
        return _refuse_host(merged, signs[0], notices)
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


def _refuse_host(merged: MergedHost, cause: Cause, notices: NoticeLog) -> MergedHost:
    claimed = merged.claimed
    problem = make_refusal(Reason.PROTECTION_MISSING, claimed.host, cause)
    for claim in claimed.claims:
        notices.add(claim.ingress, problem)
    return merged.with_obstacle(problem, None)
