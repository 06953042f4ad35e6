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
from pic.model.plan import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.rules.holds import Hold, PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access


def keep_whole_lists(
    builder: PlanBuilder, hosts: HostSubjects, desired: Desired, held_hosts: set[str]
) -> None:
    """Declare the live rules of each waiting host that the dashboard has only made stricter.

    A host waits if it has a held change, or is `kept` as it is, for example because its Ingress has
    an error. pic's own rules go into `displaced_rules`, so that later runs still know them.
    """
    for name, resource in list(builder.resources.items()):
        if not (resource.spec.access.rules and (resource.kept or name in held_hosts)):
            continue
        host = hosts.find_live(name)
        if host and host.live and _keeps_live_rules(host, host.live, resource, desired):
            _declare_rules(builder, name, host.live.policy.rules)
            builder.displaced_rules[name] = host.entry.own_rules or ()


def review_narrowed_hosts(builder: PlanBuilder, hosts: HostSubjects) -> None:
    """Stop keeping a dashboard's list where the run's new restrictions conflict with it.

    After `keep_whole_lists`, the run narrows each waiting host: it deploys the edits that only keep
    visitors out. If that has replaced the list, the replacement stays. If it has given the host its
    first login, an `allow` from the dashboard could skip that login. The host then gets pic's own
    rules plus the dashboard's `deny` rules.
    """
    for name, own_rules in list(builder.displaced_rules.items()):
        host = hosts.find_live(name)
        if host is None or host.live is None:
            continue
        declared = effective_access.compute_policy_after(builder.resources[name], host.live)
        if declared.rules != host.live.policy.rules:
            del builder.displaced_rules[name]
        elif effective_access.widens_rules(declared, own_rules, declared.rules):
            del builder.displaced_rules[name]
            _declare_rules(builder, name, effective_access.with_denials(own_rules, declared.rules))


def admits_nobody_meanwhile(held: GuardedChange, builder: PlanBuilder) -> bool:
    """Say whether the dashboard's `deny` rules refuse everyone while a host's rules are held."""
    declared = builder.resources.get(held.subject.id)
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


def _declare_rules(builder: PlanBuilder, name: str, rules: Rules) -> None:
    resource = builder.resources[name]
    spec = resource.spec.with_policy(resource.spec.policy.with_part(Part.RULES, rules))
    resource = replace(resource, spec=spec)
    if withheld := builder.withheld.get(name):
        approved = withheld.approved.with_part(Part.RULES, rules)
        withheld = replace(withheld, resource=resource, approved=approved)
    builder.set_host(name, Hold(resource, withheld))
