"""Says whether an edit of an annotation lets in more visitors than it plainly says. No I/O.

`pic:autoApprove` deploys a *widening*, a change of access that may let in someone new, if an edited
annotation asks for it. But `sso: "false"` says nothing about a password that the host would lose
too, and a slip in a list of rules can open a whole folder. For such a case, this module returns an
*objection*: a reason why the setting does not approve the change.

Pangolin applies the first rule that matches a request. `allow` skips the login, `pass` sends the
visitor to the login, and `deny` refuses the request.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, OPENNESS, PASS, AccessRule
from pic.model.access_control.coverage import is_open, measure_coverage
from pic.model.access_control.policy import MEMBERS, AccessPolicy, Part
from pic.model.access_control.rule_lists import Rules
from pic.model.access_control.shadowed_rules import find_newly_shadowed_rules
from pic.model.access_control.widening import Widening
from pic.model.ingress import Ingress
from pic.planning.guard.auto_approval.objections import (
    AmbiguousPathRule,
    BroadAllowRule,
    DoubtedLoss,
    IneffectiveRule,
    Objection,
    OpenedFolder,
    PlainObjection,
)
from pic.planning.hosts import rule_doubts
from pic.planning.hosts.effective_access import widens_rules
from pic.planning.sources import list_comments
from pic.planning.sources.look_alikes import is_one_edit

# The kinds of rule that people use for an exception to a login, such as an office or a webhook.
_KINDS_OF_EXCEPTIONS = ("ip", "cidr", "path")

# Short names and versions, such as /en or /v2, differ in one character on purpose.
_WORD = re.compile(r"[A-Za-z]{4,}")


def find_excess(widening: Widening, before: AccessPolicy, wanted: AccessPolicy) -> Objection | None:
    """Return why a widening goes beyond what any annotation can ask for; None if it does not."""
    # If a shared policy in Pangolin decides who gets in, pic writes nothing but the block.
    if before.shared and widening.part is not Part.BLOCKED:
        return PlainObjection.SHARED_POLICY
    adds_sso = widening.part is Part.SSO and not widening.ends_login
    if before.get_unread_reason(widening.part) or (
        adds_sso and any(map(wanted.get_unread_reason, MEMBERS))
    ):
        return PlainObjection.UNREAD_ACCESS
    has_only_sso = before.sso and not before.credentials and before.emails is None
    if widening.ends_login and not has_only_sso:
        return PlainObjection.LOSES_OTHER_LOGIN
    served = replace(wanted, blocked=False, enabled=True)
    if widening.part is Part.PRIVATE and (is_open(served) or not wanted.has_login):
        return PlainObjection.OPENS_PRIVATE_HOST
    if widening.part is Part.RULES:
        return _find_excess_of_rules(replace(before, blocked=False, enabled=True), served)
    return None


def find_doubted_loss(
    before: AccessPolicy, wanted: AccessPolicy, sources: Sequence[Ingress], *, is_narrowed: bool
) -> Objection | None:
    """Return an objection if an edit takes away a `deny` or `pass`, probably by a slip.

    `is_narrowed` says that a hold has deployed a part of the new list, so `before` has its doubts.
    """
    lost = [rule for rule in before.rules if rule.action != ALLOW and rule not in wanted.rules]
    if not (lost and widens_rules(wanted, before.rules, wanted.rules)):
        return None
    old_rules = () if is_narrowed else before.rules
    if slip := _find_slip(lost, old_rules, wanted, sources):
        return slip
    older_doubts = list(rule_doubts.find_doubts(old_rules, has_login=before.has_login))
    for doubt in rule_doubts.find_doubts(wanted.rules, has_login=wanted.has_login):
        # A doubt that the old list raised too does not count against the edit, with one exception.
        # A list that ends with `deny cidr 0.0.0.0/0` is doubted because it forgets IPv6, but it
        # still refuses IPv4. That old doubt must not excuse a new one of another kind, for example
        # that no request gets to this last rule at all.
        excuses = [old for old in older_doubts if doubt.is_about_ending or not old.is_about_ending]
        doubted_before = {rule for old in excuses for rule in old.rules}
        # The old list does not say which rules pic has added, so it raises no doubt about those.
        if doubt.added in old_rules:
            doubted_before.update(old_rules)
        if not doubted_before.issuperset(doubt.rules):
            return DoubtedLoss(lost[0], doubt.message)
    return None


def _find_slip(
    lost: Sequence[AccessRule], old: Rules, wanted: AccessPolicy, sources: Sequence[Ingress]
) -> Objection | None:
    """Return an objection if a comment, a missing star or a wrong letter explains a lost rule."""
    swallowed = {rule for source in sources for rule in list_comments.find_swallowed_rules(source)}
    added = [rule for rule in wanted.rules if rule not in old]
    for rule in lost:
        if rule in swallowed:
            return DoubtedLoss(rule, "a comment may have swallowed that rule")
        if replacement := _find_rule_without_star(rule, old, wanted):
            return OpenedFolder(rule, replacement)
        if typo := next((new for new in added if _may_be_typo(new, rule)), None):
            return DoubtedLoss(rule, f"{typo} differs from it in only one letter")
    return None


def _may_be_typo(new: AccessRule, lost: AccessRule) -> bool:
    """Say whether the path of a new rule is that of a lost one, with a slip in one of its words."""
    if (new.action, new.match) != (lost.action, "path") or lost.match != "path":
        return False
    has_same_form = _WORD.sub("w", new.value) == _WORD.sub("w", lost.value)
    return has_same_form and is_one_edit(new.value, lost.value)


def _find_rule_without_star(
    lost: AccessRule, old: Rules, wanted: AccessPolicy
) -> AccessRule | None:
    """Return the new rule for `/admin` that has replaced `lost`, a rule for `/admin/*`.

    The same goes for any other folder. The result is None unless that edit opens the folder.
    """
    # A list may have both forms. Without a login, `pass` lets everyone into the folder.
    shutting_actions = (DENY, PASS) if wanted.has_login else (DENY,)
    if any(replace(lost, action=action) in wanted.rules for action in shutting_actions):
        return None
    for position, rule in enumerate(wanted.rules):
        is_new_path = rule.match == "path" and rule.action != ALLOW and rule not in old
        if is_new_path and lost.value == f"{rule.value.removesuffix('/')}/*":
            restored = (*wanted.rules[:position], lost, *wanted.rules[position:])
            if widens_rules(wanted, restored, wanted.rules):
                return rule
    return None


def has_allow_rule(policy: AccessPolicy) -> bool:
    """Say whether a rule may let visitors skip a login."""
    return any(rule.action == ALLOW for rule in policy.rules)


def _find_excess_of_rules(before: AccessPolicy, wanted: AccessPolicy) -> Objection | None:
    """Return how new rules admit more visitors than they seem to, or None.

    The caller has taken any block out of both policies.
    """
    if ambiguous := _find_ambiguous_exception(before.rules, wanted.rules):
        return AmbiguousPathRule(ambiguous)
    if wanted.has_login:
        for rule in rule_proof.list_new_allow_rules(before.rules, wanted.rules):
            if rule.concerns_everyone or rule.match not in _KINDS_OF_EXCEPTIONS:
                return BroadAllowRule(rule)
    # An allow list that replaces a login but lacks its final `deny` rules leaves the host public,
    # which is a mistake. So a list with an `allow` is compared with the whole old policy, including
    # its login. For any other list, only the effect of the changed rules counts.
    reference = before if has_allow_rule(wanted) else replace(wanted, rules=before.rules)
    if measure_coverage(wanted) < measure_coverage(reference):
        return PlainObjection.RULES_ADMIT_STRANGERS
    for rule, allow in find_newly_shadowed_rules(before.rules, wanted.rules).items():
        return IneffectiveRule(rule, allow)
    return None


def _find_ambiguous_exception(old: Rules, new: Rules) -> AccessRule | None:
    """Return an `allow` or `pass` rule with an ambiguous path that gets more requests than before.

    That is so if the rule is new, or if a stricter rule no longer stands above it.
    """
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
