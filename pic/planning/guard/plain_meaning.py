"""Says whether a widening goes further than the plain meaning of its annotation. No I/O."""

from dataclasses import replace

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, OPENNESS, AccessRule
from pic.model.access_control.coverage import is_open, measure_coverage
from pic.model.access_control.policy import MEMBERS, AccessPolicy, Part
from pic.model.access_control.rule_lists import Rules
from pic.model.access_control.shadowed_rules import find_newly_shadowed_rules
from pic.model.access_control.widening import LOGIN, Widening

UNREAD = "pic could not read all of the host's access in Pangolin"
# The kinds of rule that people use for an exception to a login, such as an office or a webhook.
_KINDS_OF_EXCEPTIONS = ("ip", "cidr", "path")


def describe_excess(widening: Widening, before: AccessPolicy, wanted: AccessPolicy) -> str:
    """Return a clause on why no annotation can approve a widening; "" if one can."""
    # Under a shared policy, pic writes nothing but the block.
    if before.shared and widening.part is not Part.BLOCKED:
        return "a shared policy in Pangolin decides who gets in"
    adds_sso = widening.part is Part.SSO and widening.token != LOGIN
    if before.get_unread_reason(widening.part) or (
        adds_sso and any(map(wanted.get_unread_reason, MEMBERS))
    ):
        return UNREAD
    has_only_sso = before.sso and not before.credentials and before.emails is None
    if widening.token == LOGIN and not has_only_sso:
        return "the host would lose a login other than SSO"
    served = replace(wanted, blocked=False, enabled=True)
    if widening.part is Part.PRIVATE and (is_open(served) or not wanted.has_login):
        return "the private host would be on the internet without a login"
    if widening.part is Part.RULES:
        return _describe_excess_of_rules(replace(before, blocked=False, enabled=True), served)
    return ""


def has_allow_rule(policy: AccessPolicy) -> bool:
    """Say whether a rule may let visitors skip a login."""
    return any(rule.action == ALLOW for rule in policy.rules)


def _describe_excess_of_rules(before: AccessPolicy, wanted: AccessPolicy) -> str:
    """Return a clause on the strangers whom new rules let in. Neither policy has a block."""
    if ambiguous := _find_ambiguous_exception(before.rules, wanted.rules):
        return f"pic cannot tell which requests {ambiguous} matches"
    if wanted.has_login:
        for rule in rule_proof.list_new_allow_rules(before.rules, wanted.rules):
            if rule.concerns_everyone:
                return f"{rule} lets about everyone skip the login"
            if rule.match not in _KINDS_OF_EXCEPTIONS:
                return f"{rule} lets strangers skip the login, unlike {rule.behind_login}"
    # An allow list that replaces a login and lacks its `deny` rules is a mistake.
    reference = before if has_allow_rule(wanted) else replace(wanted, rules=before.rules)
    if measure_coverage(wanted) < measure_coverage(reference):
        return "the new rules would leave the host open to strangers"
    for rule, allow in find_newly_shadowed_rules(before.rules, wanted.rules).items():
        return f"{rule} would have no effect below {allow}"
    return ""


def _find_ambiguous_exception(old: Rules, new: Rules) -> AccessRule | None:
    """Return an `allow` or `pass` with an ambiguous path that is new, or gets further requests."""
    for position, rule in enumerate(new):
        if rule.action == DENY or not rule.is_ambiguous:
            continue
        if rule not in old:
            return rule
        stricter_actions = OPENNESS[: OPENNESS.index(rule.action)]
        no_longer_above = set(old[: old.index(rule)]).difference(new[:position])
        if any(earlier.action in stricter_actions for earlier in no_longer_above):
            return rule
    return None
