"""Finds the two policies to compare when a host changes, and which widenings count. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.model.access import DENY, AccessRule
from pic.model.plan import LiveResource, Resource
from pic.model.policy import MEMBERS, OPEN, AccessPolicy, Part
from pic.model.register import HostEntry
from pic.model.widening import BLOCK, LOGIN, counted
from pic.planning.sources.access_values import is_possible

# What the JSON of a review, and so the digest of a whole run, calls these losses.
_FIELDS = {LOGIN: "sso", BLOCK: "blockAccess"}


def found(live: LiveResource) -> AccessPolicy:
    """Return the policy of a live host that a change is measured against."""
    policy = live.policy
    if policy.shared:
        # pic writes nothing there but a block, so only what it would write itself can differ.
        own = live.spec.policy
        policy = replace(own, shared=policy.shared, certificate=policy.certificate)
    # Tenants can edit an operator's object, and pic takes back what it has switched off itself.
    is_meant = policy.enabled or live.is_disabled_by_others
    return policy if is_meant else replace(policy, enabled=True)


def surviving(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return what the resource of a host has before pic writes to it. A new one has nothing."""
    return found(live) if live and keeps(resource, live) else OPEN


def keeps(resource: Resource, live: LiveResource) -> bool:
    """Say whether a host keeps its resource in Pangolin. Another visibility needs another one."""
    return live.is_observed and not is_replaced(resource, live)


def is_replaced(resource: Resource, live: LiveResource) -> bool:
    """Say whether a host needs another resource in Pangolin, because its visibility changes."""
    return live.is_observed and live.policy.private != bool(resource.spec.access.private)


def after(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return what is in force once a host is written: its declaration, and what that leaves."""
    return resource.spec.policy.over(surviving(resource, live))


def approved(
    entry: HostEntry, objects: Sequence[LiveResource], *, is_confirmed: bool = True
) -> AccessPolicy:
    """Return who may get into a host without another acknowledgement.

    What pic has set counts, so that a repair passes. Protection that someone has added counts too.

    Args:
        entry: What pic remembers of the host.
        objects: Its live objects; the first is the one that stays.
        is_confirmed: Whether the last write of the host is known to be complete.
    """
    if not objects:
        return _with_possible_rules(entry.policy)
    has, own = found(objects[0]), _with_possible_rules(entry.declared)
    # While pic withholds a host, its block and its login may be stand-ins.
    others = [] if entry.withheld else [live.spec.policy for live in objects]
    before = replace(
        own.over(has),
        enabled=has.enabled,
        private=own.private or has.private,
        sso=own.sso or any(it.sso for it in others),
        blocked=own.blocked or any(it.blocked for it in others),
    )
    # Whoever passes now is not new, under whatever name Pangolin has them.
    for part in own.managed.intersection((*MEMBERS, Part.EMAILS)):
        before = before.setting(
            part, tuple(sorted({*getattr(own, part), *(getattr(has, part) or ())}))
        )
    if Part.RULES in own.managed and is_confirmed:
        before = replace(before, rules=_with_denials(own.rules, has.rules))
    return _of_others(has, before) if objects[0].offered else before


def _of_others(has: AccessPolicy, remembered: AccessPolicy) -> AccessPolicy:
    """Return what is approved for a resource that pic takes over.

    What pic remembers was on another resource, so it replaces no protection of this one.
    """
    blocked = has.blocked or remembered.blocked
    if has.has_login:
        return replace(has, blocked=blocked)
    has_rules = has.rules or has.unread(Part.RULES)
    return replace(remembered.taking(has, [Part.RULES] if has_rules else []), blocked=blocked)


def _with_possible_rules(policy: AccessPolicy) -> AccessPolicy:
    if Part.RULES not in policy.managed:
        return policy
    return replace(policy, rules=tuple(filter(is_possible, policy.rules)))


def _with_denials(own: Sequence[AccessRule], live: Sequence[AccessRule]) -> tuple[AccessRule, ...]:
    """Return the rules of pic with each `deny` that someone has put among them, in its place."""
    rules, at = list(own), 0
    for rule in live:
        if rule not in rules and rule.action == DENY and is_possible(rule):
            rules.insert(at, rule)
        if rule in rules:
            at = max(at, rules.index(rule) + 1)
    return tuple(rules)


def lost(resource: Resource, objects: Sequence[LiveResource]) -> Iterator[str]:
    """Yield what a resource loses or loosens, compared with the live objects of its host."""
    tokens = (it.token for live in objects for it in counted(found(live), after(resource, live)))
    yield from dict.fromkeys(_FIELDS.get(it, it) for it in tokens)
