"""Checks claims against a target's limits. It refuses a protection, and drops other options."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain
from typing import Any

from pic.core import wording
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import AccessLevel, is_evadable, select_reachable_rules
from pic.model.notices import Notice, Problem, Reason, Ref, Verdict
from pic.model.operators import Schema
from pic.model.pass_through import Option
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.troubles import Cause
from pic.planning.desired import Desired
from pic.planning.hosts.claims import Claim, ClaimedHost
from pic.planning.hosts.protection_requests import make_only_allowing_cause
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.notice_log import NoticeLog
from pic.planning.sources.key_causes import list_facts
from pic.planning.sources.keys import NAMES, PASSING, PREFIX
lazy from pic.planning.hosts import rule_doubts

# The options that apply to single paths, each with its annotations.
_PATH_OPTIONS = {
    "health": tuple(name for name in NAMES if name.startswith("health-check-")),
    "rewrite": ("rewrite-path", "rewrite-type"),
}
_NO_NEWT = Problem(
    Reason.TUNNEL_NOT_FOUND,
    "a private host needs sites of the kind newt, and Pangolin refuses other kinds. Name only"
    " newt sites",
)


def find_unsupported_protections(
    claims: Sequence[Claim], schema: Schema
) -> Iterator[tuple[Claim, Cause]]:
    """Yield each claim that asks for a protection which the operator lacks, with the cause."""
    for claim in claims:
        # Only the Integration API has roles, users, whitelists, rules, passwords and privacy.
        access = claim.options.access
        if not schema.access and access.protects:
            # `PASSING` maps each field of `Access` that restricts visitors to its annotation.
            names = [name for part, name in PASSING.items() if getattr(access, part) is not None]
            text = f"the Pangolin operator does not support {', '.join(names)}"
            fix = f"{wording.advise_api(begins_sentence=True)}, or remove the annotation"
            written = claim.ingress.annotations
            facts = (list_facts(PREFIX + name, written.get(PREFIX + name)) for name in names)
            yield claim, Cause(Reason.PROTECTION_UNSUPPORTED, text, fix, facts=(*chain(*facts),))


def with_rule_warnings(plan: Plan, desired: Desired, notices: NoticeLog) -> Plan:
    """Warn of access rules that let visitors bypass a protection, and return the plan.

    A held widening normally tells the user that the host keeps its protection meanwhile. If a rule
    skips the host's login, the returned plan says so instead.
    """
    skipped_login_notices = list(_check_skipped_logins(plan.resources, desired))
    notices.put(*_check_evadable_rules(plan.resources, desired), *skipped_login_notices)
    notices.put(*_check_allow_only_lists(plan.resources, desired))
    notices.put(*_check_doubtful_rules(plan.resources, desired))
    hosts_with_skipped_login = {notice.host for notice in skipped_login_notices}
    # pic's own rules get no warning, but may let everyone past the login too.
    held_hosts = {change.host for change in plan.held}
    for resource in (resource for resource in plan.resources if resource.host in held_hosts):
        if resource.policy.has_login and resource.policy.widest_level is AccessLevel.PUBLIC:
            hosts_with_skipped_login.add(resource.host)
    held = (
        replace(change, meanwhile="stays as it is, and a rule skips its login")
        if change.host in hosts_with_skipped_login and change.verdict is Verdict.WEAKENED
        else change
        for change in plan.held
    )
    return replace(plan, held=tuple(held))


def _check_evadable_rules(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host that relies on a rule which Pangolin does not always apply.

    That rule is `deny path /*`. It may come from an annotation, or from Pangolin's dashboard
    (`unmanaged`).
    """
    for resource in resources:
        if (resource.spec.access.rules or resource.unmanaged.rules) and is_evadable(
            resource.policy
        ):
            add = "Add" if resource.spec.access.rules else "If the rule is intended, add"
            message = (
                f"only deny path /* keeps strangers from {resource.host}."
                " Pangolin skips that rule for a very long path."
                f" {add} the rules deny cidr 0.0.0.0/0 and deny cidr ::/0 below it"
            )
            yield Notice(
                Reason.PATH_RULE_EVADABLE,
                _choose_notice_source(resource, desired),
                message,
                resource.host,
            )


def _check_allow_only_lists(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host without a login whose rules only allow.

    In nginx, such a list refuses all other visitors. In Pangolin, it has no effect.
    """
    for resource in resources:
        if not (resource.spec.access.rules or resource.unmanaged.rules):
            continue
        policy = resource.policy
        # The plan does not know whether a shared policy has SSO.
        if policy.has_login or policy.shared or policy.label != AccessLevel.PUBLIC:
            continue
        if {rule.action for rule in policy.rules} == {ALLOW}:
            place = "" if resource.spec.access.rules else " in Pangolin's dashboard"
            message = (
                f"the rules of {resource.host} keep nobody out, because they only allow and the"
                " host has no login. To refuse all other visitors, add the rules"
                f" deny cidr 0.0.0.0/0 and deny cidr ::/0 below them{place}"
            )
            source = _choose_notice_source(resource, desired)
            cause = make_only_allowing_cause(policy.rules)
            yield Notice(Reason.RULES_ONLY_ALLOW, source, message, resource.host, typed_cause=cause)


def _check_doubtful_rules(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a doubt for each rule that probably means something else."""
    for resource in resources:
        for message in dict.fromkeys(_describe_rule_doubts(resource, desired)):
            source = _choose_notice_source(resource, desired)
            yield Notice(Reason.RULE_DOUBTFUL, source, message, resource.host)


def _describe_rule_doubts(resource: Resource, desired: Desired) -> Iterator[str]:
    has_login = resource.policy.has_login
    if rules := resource.spec.access.rules:
        yield from (doubt.message for doubt in rule_doubts.find_doubts(rules, has_login=has_login))
    elif rules := resource.unmanaged.rules:
        for doubt in rule_doubts.find_unreliable_rules(rules, has_login=has_login):
            yield f"in Pangolin's dashboard, {doubt.message}"
    # Whoever is to approve a held list needs the doubts about it beforehand.
    requested = desired.requested_access.get(resource.key)
    if requested and requested.policy.rules != rules:
        has_login = has_login or requested.policy.has_login
        for doubt in rule_doubts.find_doubts(requested.policy.rules, has_login=has_login):
            yield doubt.message


def _check_skipped_logins(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host whose login a rule from the dashboard skips."""
    for resource in resources:
        # `unmanaged` has the settings made outside pic. Rules from one of Pangolin's shared
        # policies get a warning elsewhere.
        if not resource.unmanaged.rules or resource.unmanaged.shared:
            continue
        planned = resource.spec.policy
        # A rule does not count if it follows one which matches every request.
        allow_rules = [
            rule
            for rule in select_reachable_rules(resource.unmanaged.rules)
            if rule.action == ALLOW
        ]
        if allow_rules and planned.has_login and planned.enabled and not planned.blocked:
            cause = make_skipped_login_cause(allow_rules)
            source = _choose_notice_source(resource, desired)
            yield Notice(Reason.LOGIN_SKIPPED, source, str(cause), resource.host, typed_cause=cause)


def make_skipped_login_cause(rules: Sequence[AccessRule]) -> Cause:
    """Return the cause for rules from the dashboard that skip a login."""
    names = tuple(map(str, rules))
    fix = "Delete the rule in Pangolin's dashboard"
    # A rule that allows everyone cancels the login, so keeping it is no option.
    if not any(rule.concerns_everyone or rule.is_ambiguous for rule in rules):
        fix += f", or add it to the annotation {PREFIX}rules"
    text = f"a rule that pic did not set skips the login ({', '.join(names)})"
    return Cause(Reason.LOGIN_SKIPPED, text, fix, facts=names)


def _choose_notice_source(resource: Resource, desired: Desired) -> Ref:
    """Return the object at which a notice about a resource is reported.

    That is its first source behind a proxy, else its first owner, else the host itself.
    """
    sources = [
        *desired.behind_proxy.get(resource.host, ()),
        *(owner.about for owner in resource.owners),
    ]
    return sources[0] if sources else Ref("Host", "", resource.host)


def apply_limits(
    claimed: ClaimedHost, schema: Schema, rules: HostRules, notices: NoticeLog
) -> ClaimedHost:
    """Return a host whose claims have only the options that the target supports.

    A private host needs sites that run newt, Pangolin's tunnel client. A claim with other sites
    gets a problem in place of its tunnel.
    """
    is_private = claimed.is_private
    claims = []
    for claim in claimed.claims:
        # Only newt can run health checks. Unknown sites count as newt.
        tunnel = claim.tunnel
        has_newt = not isinstance(tunnel, ResolvedTunnel) or rules.can_check_health(tunnel.ref)
        supported = _drop_unsupported_options(
            claim, schema, notices, is_private=is_private, has_newt=has_newt
        )
        if is_private and schema.access and not has_newt:
            supported = replace(supported, tunnel=_NO_NEWT)
        elif is_private and isinstance(tunnel, ResolvedTunnel):
            notices.add(claim.ingress, *rules.check_private_tunnel(tunnel.ref, claim.host))
        claims.append(supported)
    return replace(claimed, claims=tuple(claims))


def _drop_unsupported_options(
    claim: Claim, schema: Schema, notices: NoticeLog, *, is_private: bool, has_newt: bool
) -> Claim:
    """Return a claim without the options that the target lacks, and warn of each such option.

    The options are health checks, rewrites and those that pic passes through to Pangolin. The
    operator has none of them. With the Integration API (`schema.access`), a private host has
    none, and a public host lacks only health checks, if its sites do not run newt. A rule
    that matches less than it seems to gets a warning too.
    """
    options = claim.options
    left_out: list[Option | str] = [*options.access.pass_through]
    left_out += (option for option in _PATH_OPTIONS if getattr(options, option) is not None)
    what_lacks_them = "the Pangolin operator"
    if schema.access and is_private:
        # Leave out only options from annotations. An option that a route's filter or a Gateway
        # needs must stay, so that the host is refused later (`private.py`).
        what_lacks_them = "a private host"
        left_out = [option for option in left_out if _list_option_annotations(claim, option)]
    elif schema.access:
        what_lacks_them = "a site that is not of the kind newt"
        left_out = ["health"] if "health" in left_out and not has_newt else []
    for message in _describe_rule_gaps(options.access.rules or ()) if schema.access else ():
        notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
    if not left_out:
        return claim
    names = ", ".join(
        name for option in left_out for name in _list_option_annotations(claim, option)
    )
    message = f"{what_lacks_them} does not support {names}, so pic leaves that out for this host"
    if not schema.access and wording.get_renderer().is_offline:
        # Without settings, the user may not have chosen the operator at all.
        message += f". {wording.advise_api(begins_sentence=True)}"
    notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
    values = options.access.pass_through.with_values(
        {option: None for option in left_out if isinstance(option, Option)}
    )
    unset: dict[str, Any] = {option: None for option in left_out if isinstance(option, str)}
    options = replace(options, access=replace(options.access, pass_through=values), **unset)
    return replace(claim, options=options)


def _describe_rule_gaps(rules: Sequence[AccessRule]) -> Iterator[str]:
    """Yield a message for each rule that matches less than its author probably expects."""
    denied = [rule for rule in rules if rule.action == DENY]
    # `ALL` does not match private addresses, but a further rule may refuse them.
    is_closed = any(rule.value in ("/*", "0.0.0.0/0") for rule in denied)
    for rule in rules:
        if rule in denied and rule.value == "ALL" and rule.concerns_everyone and not is_closed:
            yield (
                f"{rule} does not refuse private addresses, such as that of a proxy in front of"
                " Pangolin. To refuse everyone else, end the rules with deny cidr 0.0.0.0/0 and"
                " deny cidr ::/0"
            )
        # A path that ends in a comma needs its slash.
        if rule.written.endswith("/") and not rule.value.endswith(("/", "/*", ",")):
            yield (
                f"{rule.written} matches nothing below that path. Write {rule.value}/* to include"
                f" that, or else {rule.value}"
            )


def _list_option_annotations(claim: Claim, option: Option | str) -> list[str]:
    """Return the names of the annotations by which a claim's source sets an option.

    `option` is one that pic passes through to Pangolin, or else "health" or "rewrite".
    """
    names = (option.annotation,) if isinstance(option, Option) else _PATH_OPTIONS[option]
    present = claim.ingress.annotations
    return [name for name in names if f"{PREFIX}{name}" in present]
