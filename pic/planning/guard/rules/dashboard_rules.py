"""Keeps a list of rules from Pangolin's dashboard whole while a change to it is held. No I/O.

Suppose that pic manages the rules of wiki.example.com, and someone adds two in the dashboard: a
`pass` for the office's addresses, and a `deny` for everyone else. Writing the annotation's list
again would drop the `deny`, so pic holds that change until a user approves it.

The host's approved rules are pic's own plus the dashboard's `deny` rules, and the hash that
approves the change is computed from those. But deploying them would delete the `pass`, or an
`allow` in its place, and lock out the office, which both lists admit. So the run declares the live
list, the one that Pangolin has, unchanged.
"""

from dataclasses import replace

from pic.model.access_control.policy import Part, refuses_everyone
from pic.model.access_control.rule_lists import Rules
from pic.model.decisions import Blocked, Waiting
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access


def keep_whole_list(
    case: HostCase, fate: Waiting | Blocked
) -> tuple[Waiting | Blocked, Rules | None]:
    """Declare the live rules of a host if the dashboard has only made them stricter.

    The second result then has pic's own rules, so that later runs still know them.
    """
    host = case.live_subject
    if not (fate.resource.spec.access.rules and host and host.live):
        return fate, None
    if not _keeps_live_rules(host, host.live, fate.resource, case.run.desired):
        return fate, None
    return _with_rules(fate, host.live.policy.rules), host.entry.own_rules or ()


def review_narrowed_host(
    fate: Waiting | Blocked, live: LiveResource, own_rules: Rules
) -> tuple[Waiting | Blocked, Rules | None]:
    """Stop keeping the dashboard's list where the run's new restrictions conflict with it.

    If they have replaced the list, the replacement stays. If they have given the host its first
    login, an `allow` from the dashboard could skip that login. The host then gets pic's own rules
    plus the dashboard's `deny` rules. The results are those of `keep_whole_list`.
    """
    declared = effective_access.compute_policy_after(fate.resource, live)
    if declared.rules != live.policy.rules:
        return fate, None
    if effective_access.widens_rules(declared, own_rules, declared.rules):
        return _with_rules(fate, effective_access.with_denials(own_rules, declared.rules)), None
    return fate, own_rules


def admits_nobody_meanwhile(held: GuardedChange, declared: Resource | None) -> bool:
    """Say whether the dashboard's `deny` rules refuse everyone while a host's rules are held."""
    if declared is None or Part.RULES not in kinds.get_held_parts(held):
        return False
    rules = declared.spec.policy.rules
    own_rules = tuple(rule for rule in rules if rule not in declared.unmanaged.rules)
    return refuses_everyone(rules) and not refuses_everyone(own_rules)


def _keeps_live_rules(
    host: HostSubject, live: LiveResource, resource: Resource, desired: Desired
) -> bool:
    """Say whether a host's annotated rules wait only because the dashboard's list is stricter."""
    declared = effective_access.compute_policy_after(resource, live)
    if not effective_access.has_stricter_live_rules(host.entry, live, declared):
        return False
    is_unchanged = declared.rules in (host.approved.rules, live.policy.rules)
    is_narrowed = host.planned is not None and declared.rules != host.planned.spec.policy.rules
    if host.is_moved_by(resource) or not (is_unchanged or is_narrowed):
        return False
    requested = desired.requested_access.get(live.key)
    # If the annotation asks for these very rules, they become pic's own.
    return not (requested and requested.policy.rules == declared.rules)


def _with_rules(fate: Waiting | Blocked, rules: Rules) -> Waiting | Blocked:
    spec = fate.resource.spec
    resource = replace(
        fate.resource, spec=spec.with_policy(spec.policy.with_part(Part.RULES, rules))
    )
    if isinstance(fate, Blocked):
        return replace(fate, resource=resource, approved=fate.approved.with_part(Part.RULES, rules))
    return Waiting(resource)
