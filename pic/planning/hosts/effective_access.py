"""Works out the access policy of a host before and after a change, for the guard. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.model import formats
from pic.model.access_control.access import DENY, AccessRule
from pic.model.access_control.policy import MEMBERS, OPEN, SECRETS, AccessPolicy, Part
from pic.model.access_control.rule_lists import Rules
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
lazy from pic.model.access_control.widening import (
    find_widenings,
    find_widenings_to_approve,
)


def compute_live_policy(live: LiveResource) -> AccessPolicy:
    """Return the access policy of a live host, with which the guard compares a change.

    Enabling a host needs an approval only if an administrator has disabled it in Pangolin. So any
    other disabled host is returned as enabled.
    """
    policy = live.policy
    if policy.unseen_login:
        # An offline review assumes this login only while a source requires one.
        policy = replace(policy, unseen_login=False)
    if policy.shared:
        # The login and rules come from a policy that several resources share in Pangolin. pic
        # writes nothing but a block to such a host, so it compares only what it has declared.
        own = live.spec.policy
        policy = replace(own, shared=policy.shared, certificate=policy.certificate)
    # pic may enable a host again that it has disabled itself, or whose object a tenant has edited.
    if policy.enabled or live.is_disabled_by_others:
        return policy
    return replace(policy, enabled=True)


def compute_surviving_policy(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return the live policy that stays in Pangolin when a planned resource is written.

    That is `OPEN`, the policy without protection, if the host is new or is replaced, or if pic
    cannot read what is in force.
    """
    return compute_live_policy(live) if live and is_updated_in_place(resource, live) else OPEN


def is_updated_in_place(resource: Resource, live: LiveResource) -> bool:
    """Say whether pic updates the live resource in Pangolin, and does not replace it.

    The result is False if pic has not read the resource from Pangolin itself (`is_observed`).
    """
    return live.is_observed and not is_replaced(resource, live)


def is_replaced(resource: Resource, live: LiveResource) -> bool:
    """Say whether a host needs a new resource in Pangolin, as it turns private or public.

    The result is False if pic has not read the resource from Pangolin itself (`is_observed`).
    """
    return live.is_observed and live.policy.private != bool(resource.spec.access.private)


def compute_policy_after(resource: Resource, live: LiveResource | None) -> AccessPolicy:
    """Return the policy once a resource is written: the declared parts, and the untouched parts."""
    policy = resource.spec.policy.with_unmanaged_from(compute_surviving_policy(resource, live))
    if resource.unmanaged.unseen_login:
        return replace(policy, unseen_login=True)
    return policy


def compute_approved_policy(
    entry: HostEntry, objects: Sequence[LiveResource], *, is_confirmed: bool = True
) -> AccessPolicy:
    """Return the widest access policy that a host may have without a new approval.

    It starts from the policy that pic has set, so pic needs no approval to restore that. It also
    has the protection that someone has added since, so pic needs an approval to remove that.

    Args:
        entry: The host's entry in pic's memory.
        objects: The host's live resources. If it has several, pic keeps the first.
        is_confirmed: Whether the last write of the host is known to be complete.
    """
    if entry.displaced_rules is not None:
        rules = entry.displaced_rules
        if not objects:
            # Of the dashboard's list, only the denials return with a deleted resource.
            rules = with_denials(rules, entry.access.rules or ())
        entry = replace(entry, access=replace(entry.access, rules=rules))
    if not objects:
        return _with_possible_rules(entry.policy, entry.unmanaged.rules)
    in_force = compute_live_policy(objects[0])
    if objects[0].is_bare:
        in_force = _with_remembered_protection(in_force, entry.unmanaged)
    set_by_pic = _with_possible_rules(entry.declared, in_force.rules)
    # During a hold, pic may have set a block or a login in place of a protection that it cannot
    # write (`withheld`). Those are temporary, so they do not count. But pic sets such a login only
    # in place of another one.
    live_specs = [live.spec.policy for live in objects]
    is_stand_in = entry.withheld and entry.policy.has_login
    is_own_login = is_stand_in or entry.has_leftover_login(is_confirmed=is_confirmed)
    is_guards_block = entry.has_temporary_block(is_confirmed=is_confirmed)
    # pic closes a port by disabling it.
    is_closed_port = bool(entry.port) and is_guards_block and entry.unmanaged.enabled
    widest = replace(
        set_by_pic.with_unmanaged_from(in_force),
        enabled=in_force.enabled or is_closed_port,
        private=set_by_pic.private or in_force.private,
        sso=set_by_pic.sso or (not is_own_login and any(policy.sso for policy in live_specs)),
        blocked=set_by_pic.blocked
        or (not is_guards_block and any(policy.blocked for policy in live_specs)),
    )
    if set_by_pic.users:
        # A hold declares this policy, and Pangolin refuses a list with a user who has left.
        widest = replace(widest, users=objects[0].drop_departed_users(set_by_pic.users))
    if Part.RULES in set_by_pic.managed and is_confirmed:
        # A denial from the dashboard counts only as long as the dashboard has it.
        own_rules = [rule for rule in entry.own_rules or () if rule in set_by_pic.rules]
        widest = replace(widest, rules=with_denials(own_rules, in_force.rules))
    elif Part.RULES in set_by_pic.managed:
        # A `deny` that the unconfirmed write was to remove is left over, and not added on purpose.
        live_rules = [rule for rule in in_force.rules if rule not in entry.dropped_denials]
        widest = replace(widest, rules=with_denials(set_by_pic.rules, live_rules))
    # `offered` means that someone else made the resource, and `pic:takeOver` names its host.
    return _compute_takeover_policy(in_force, widest) if objects[0].offered else widest


def without_unnamed_members(
    approved: AccessPolicy, entry: HostEntry, planned: Resource | None
) -> AccessPolicy:
    """Return the approved policy without the dashboard's roles or users beside pic's own list.

    Those whom the plan keeps get in already, so they stay, and naming them needs no approval.
    """
    managed = entry.managed_access
    for part in MEMBERS:
        if getattr(managed, part) is None or getattr(entry.access, part) is not None:
            continue
        named = getattr(planned.spec.access, part) if planned and planned.spec.http.sso else ()
        if named is not None:
            staying = tuple(member for member in getattr(approved, part) if member in named)
            approved = approved.with_part(part, staying)
    return approved


def _with_remembered_protection(live: AccessPolicy, remembered: AccessPolicy) -> AccessPolicy:
    """Return the policy of a resource without backends, with the protections that it has lost.

    Nobody gets in there, so it is pic's write that would open the host, as for a missing resource.
    """
    lacking = [
        part
        for part in (Part.RULES, Part.EMAILS, *SECRETS)
        if getattr(live, part) == getattr(OPEN, part) != getattr(remembered, part)
    ]
    return live.with_parts_from(remembered, lacking)


def without_withdrawn_rules(
    approved: AccessPolicy, entry: HostEntry, live: LiveResource, planned: Resource
) -> AccessPolicy:
    """Return the approved policy of an unconfirmed write, with the live rules if it is withdrawn.

    The register has the rules of that write, of which Pangolin may have none or some. A hold would
    finish it, and so admit visitors whom only pic's memory names. The live rules admit nobody new.
    """
    wanted = compute_policy_after(planned, live).rules
    as_live = replace(approved, rules=live.policy.rules)
    if wanted == as_live.rules:
        return as_live
    if wanted == entry.access.rules or live.policy.shared or not live.policy.is_read(Part.RULES):
        return approved
    return as_live if widens_rules(approved, as_live.rules, approved.rules) else approved


def _compute_takeover_policy(live: AccessPolicy, remembered: AccessPolicy) -> AccessPolicy:
    """Return the approved policy of a resource that pic takes over from someone else.

    `remembered` comes from pic's earlier resource for the host, so it must not weaken `live`. If
    `live` has a login, it is the result. Otherwise `remembered` is, but with the live rules if
    there are any or pic could not read them. A block from either side stays.
    """
    blocked = live.blocked or remembered.blocked
    if live.has_login:
        return replace(live, blocked=blocked)
    has_rules = live.rules or live.get_unread_reason(Part.RULES)
    return replace(
        remembered.with_parts_from(live, [Part.RULES] if has_rules else []), blocked=blocked
    )


def _with_possible_rules(policy: AccessPolicy, seen: Sequence[AccessRule]) -> AccessPolicy:
    """Return a policy without pic's own invalid rules, which earlier releases accepted.

    A `deny` that pic has `seen` in Pangolin stays, because Pangolin may understand more values than
    pic does. Rules that pic does not manage are left alone.
    """
    if Part.RULES not in policy.managed:
        return policy
    denials = [rule for rule in seen if rule.action == DENY]
    rules = tuple(rule for rule in policy.rules if rule.is_possible or rule in denials)
    return replace(policy, rules=rules)


def with_denials(own: Sequence[AccessRule], live: Sequence[AccessRule]) -> tuple[AccessRule, ...]:
    """Return pic's rules with each `deny` rule that someone has added, at its live position."""
    rules = list(own)
    position = 0
    for rule in live:
        if rule not in rules and rule.action == DENY:
            rules.insert(position, rule)
        # The next added rule belongs after this one, as it does in the live list.
        if rule in rules:
            position = max(position, rules.index(rule) + 1)
    return tuple(rules)


def has_stricter_live_rules(entry: HostEntry, live: LiveResource, policy: AccessPolicy) -> bool:
    """Say whether the dashboard has added denials with exceptions, which admit nobody new.

    `policy` has the host's login, since an `allow` admits more visitors if it skips one.
    """
    own = entry.own_rules
    if own is None or not live.is_observed or live.offered or live.policy.shared:
        return False
    added_actions = {rule.action for rule in live.policy.rules if rule not in own}
    if DENY not in added_actions or added_actions == {DENY}:
        return False
    return not widens_rules(policy, own, live.policy.rules)


def with_adopted_rules(
    approved: AccessPolicy, entry: HostEntry, live: LiveResource, planned: Resource
) -> AccessPolicy:
    """Return the approved policy, with a stricter list from the dashboard if the plan keeps that.

    So it needs no approval to copy that list into the annotation, or to leave it on a kept host.
    """
    if not has_stricter_live_rules(entry, live, approved):
        return approved
    wanted = compute_policy_after(planned, live)
    if not has_stricter_live_rules(entry, live, wanted):
        return approved
    if widens_rules(approved, live.policy.rules, wanted.rules):
        return approved
    return replace(approved, rules=live.policy.rules)


def widens_rules(policy: AccessPolicy, old: Rules, new: Rules) -> bool:
    """Say whether a host with the login of `policy` may admit someone new by other rules."""
    return bool(find_widenings(replace(policy, rules=old), replace(policy, rules=new)))


def list_lost_protections(
    resource: Resource, objects: Sequence[LiveResource], *, ends_own_block: bool
) -> Iterator[str]:
    """Yield the name of each protection that a live host would lose or loosen with `resource`.

    `objects` are the host's live resources. Each name comes once, as the JSON of a review spells
    it, such as "sso" or "blockAccess". Widenings that need no approval are left out, and so is the
    block with `ends_own_block`.
    """
    widenings = (
        widening
        for live in objects
        for widening in find_widenings_to_approve(
            compute_live_policy(live), compute_policy_after(resource, live)
        )
        if not (ends_own_block and widening.part is Part.BLOCKED)
    )
    yield from dict.fromkeys(
        formats.LOSSES_OF_RUN.get(widening.token, widening.token) for widening in widenings
    )
