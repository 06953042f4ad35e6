"""Works out the access policy of a host before and after a change, for the guard. No I/O."""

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
    """Return the access policy of a live host, with which the guard compares a change."""
    policy = live.policy
    if policy.shared:
        # pic writes nothing there but a block, so only what it would write itself can differ.
        own = live.spec.policy
        policy = replace(own, shared=policy.shared, certificate=policy.certificate)
    # Tenants can edit an operator's object, and pic takes back what it has switched off itself.
    if policy.enabled or live.is_disabled_by_others:
        return policy
    return replace(policy, enabled=True)


def surviving(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return the live policy that a planned resource inherits. A new resource inherits none."""
    return found(live) if live and keeps(resource, live) else OPEN


def keeps(resource: Resource, live: LiveResource) -> bool:
    """Say whether pic updates the live resource in Pangolin, and does not replace it."""
    return live.is_observed and not is_replaced(resource, live)


def is_replaced(resource: Resource, live: LiveResource) -> bool:
    """Say whether a host needs another resource in Pangolin, because its visibility changes."""
    return live.is_observed and live.policy.private != bool(resource.spec.access.private)


def after(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return the policy once a resource is written: what pic declares, and what it leaves alone."""
    return resource.spec.policy.filled_from(surviving(resource, live))


def approved(
    entry: HostEntry, objects: Sequence[LiveResource], *, is_confirmed: bool = True
) -> AccessPolicy:
    """Return the widest access policy that a host may have without a new approval.

    What pic has set counts, so that a repair passes. Protection that someone has added counts too.

    Args:
        entry: What pic remembers of the host.
        objects: Its live objects; the first is the one that stays.
        is_confirmed: Whether the last write of the host is known to be complete.
    """
    if not objects:
        return _with_possible_rules(entry.policy)
    has, own = found(objects[0]), _with_possible_rules(entry.declared)
    # While pic withholds a host, its live block and login may only replace another protection.
    others = [] if entry.withheld else [live.spec.policy for live in objects]
    before = replace(
        own.filled_from(has),
        enabled=has.enabled,
        private=own.private or has.private,
        sso=own.sso or any(it.sso for it in others),
        blocked=own.blocked or any(it.blocked for it in others),
    )
    # The roles, users and addresses that have access now count as approved.
    for part in own.managed.intersection((*MEMBERS, Part.EMAILS)):
        before = before.setting(
            part, tuple(sorted({*getattr(own, part), *(getattr(has, part) or ())}))
        )
    if Part.RULES in own.managed and is_confirmed:
        before = replace(before, rules=_with_denials(own.rules, has.rules))
    return _approved_for_takeover(has, before) if objects[0].offered else before


def _approved_for_takeover(has: AccessPolicy, remembered: AccessPolicy) -> AccessPolicy:
    """Return the approved policy of a resource that pic takes over from someone else.

    What pic remembers was on another resource, so it replaces no protection of this one.
    """
    blocked = has.blocked or remembered.blocked
    if has.has_login:
        return replace(has, blocked=blocked)
    has_rules = has.rules or has.unread(Part.RULES)
    return replace(remembered.taking(has, [Part.RULES] if has_rules else []), blocked=blocked)


def _with_possible_rules(policy: AccessPolicy) -> AccessPolicy:
    """Return a policy without those of pic's rules that an annotation could not have."""
    if Part.RULES not in policy.managed:
        return policy
    return replace(policy, rules=tuple(filter(is_possible, policy.rules)))


def _with_denials(own: Sequence[AccessRule], live: Sequence[AccessRule]) -> tuple[AccessRule, ...]:
    """Return pic's rules with each `deny` rule that someone has added, at its live position."""
    rules, at = list(own), 0
    for rule in live:
        if rule not in rules and rule.action == DENY and is_possible(rule):
            rules.insert(at, rule)
        if rule in rules:
            at = max(at, rules.index(rule) + 1)
    return tuple(rules)


def lost(resource: Resource, objects: Sequence[LiveResource]) -> Iterator[str]:
    """Yield the name of each protection of the live objects that a resource loses or loosens."""
    names: list[str] = []
    for live in objects:
        widenings = counted(found(live), after(resource, live))
        names += (_FIELDS.get(it.token, it.token) for it in widenings)
    yield from dict.fromkeys(names)
