"""Finds whom an administrator has taken off a host's lists in Pangolin's dashboard. No I/O.

pic must not let such a visitor in again by itself. Each name, address and `allow` rule is judged
alone, so the approved list has those that both pic's list and the dashboard's admit.

A hold deploys the shorter list, and the register then has that. So `HostEntry.cut_lists` keeps what
was taken off. If the administrator puts it back, it counts as approved again.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from itertools import product
from typing import Any, NamedTuple

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, NO_ACCESS, Access, parse_rule
from pic.model.access_control.policy import MEMBERS, AccessPolicy, Part
from pic.model.access_control.rule_lists import RuleAdded, Rules
from pic.model.access_control.widening import WayInAdded, Widening, is_admitted, list_common_members
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.planning.hosts import effective_access


class _LiveList(NamedTuple):
    """What is left of one of pic's lists in Pangolin, with what `cut_lists` keeps for it."""

    part: Part
    entries: tuple[Any, ...]
    cut: tuple[Any, ...]


def with_live_lists(
    approved: AccessPolicy,
    entry: HostEntry,
    live: LiveResource,
    confirmed: Collection[Part],
    asked: Access,
) -> AccessPolicy:
    """Return the approved policy, with the `confirmed` lists as the dashboard has cut them.

    If the annotations (`asked`) have got the dashboard's very list, both sides agree on it.
    """
    for part, entries, _ in _find_live_lists(entry, live, confirmed):
        if part is Part.EMAILS and not live.policy.emails:
            # pic cannot write a whitelist that is on and empty, so it leaves this one alone.
            approved = approved.with_parts_from(replace(live.policy, managed=frozenset()), [part])
        elif getattr(asked, part) == getattr(live.policy, part):
            approved = approved.with_part(part, getattr(asked, part))
        else:
            approved = approved.with_part(part, entries)
    return approved


def find_cut_lists(entry: HostEntry, live: LiveResource, confirmed: Collection[Part]) -> Access:
    """Return the value of `HostEntry.cut_lists`, in which only the `confirmed` lists change."""
    found: dict[str, Any] = {
        part.value: cut or None for part, _, cut in _find_live_lists(entry, live, confirmed)
    }
    if (
        entry.cut_lists.rules
        and Part.RULES not in confirmed
        and live.get_knowledge(Part.RULES).is_read
    ):
        # Nobody has taken off a new rule that a failed write has left out.
        unwritten = set(entry.access.rules or ()).difference(live.policy.rules)
        found[Part.RULES.value] = tuple(
            rule for rule in entry.cut_lists.rules if rule.action != ALLOW or rule not in unwritten
        )
    cut_lists = replace(entry.cut_lists, **found)
    return NO_ACCESS if cut_lists == NO_ACCESS else cut_lists


def is_return(widening: Widening, cut_lists: Access) -> bool:
    """Say whether a widening lets someone in again whom an administrator has taken off."""
    match widening.edit:
        case WayInAdded(member) if member:
            return any(
                is_admitted(cut, [member]) for cut in getattr(cut_lists, widening.part) or ()
            )
        case RuleAdded(rule):
            return parse_rule(rule) in (cut_lists.rules or ())
        case _:
            return False


def can_return_alone(widenings: Collection[Widening], returns: Collection[Widening]) -> bool:
    """Say whether the returning rules can wait while the other widenings of the rules pass.

    The order of rules decides what each of them admits. So that works only if each widening is a
    new `allow`, and none of them has visitors of a returning rule.
    """
    of_rules = [widening for widening in widenings if widening.part is Part.RULES]
    returning = list_added_rules(it for it in of_rules if it in returns)
    others = list_added_rules(it for it in of_rules if it not in returns)
    added = (*returning, *others)
    if not others or len(added) < len(of_rules) or any(rule.action != ALLOW for rule in added):
        return False
    return not any(
        rule_proof.includes(new, old) or rule_proof.includes(old, new)
        for new, old in product(others, returning)
    )


def list_added_rules(widenings: Iterable[Widening]) -> Rules:
    """Return the rules that some widenings add."""
    return tuple(parse_rule(it.edit.rule) for it in widenings if isinstance(it.edit, RuleAdded))


def with_new_rules(cut_lists: Access, declared: Access, planned: Access) -> Access:
    """Return `cut_lists` with the whole planned list of rules, if a hold deploys a new `allow`."""
    whole = cut_lists.rules
    is_outdated = whole and any(
        rule.action == ALLOW and rule not in whole and rule in (planned.rules or ())
        for rule in declared.rules or ()
    )
    return replace(cut_lists, rules=planned.rules) if is_outdated else cut_lists


def _find_live_lists(
    entry: HostEntry, live: LiveResource, confirmed: Collection[Part]
) -> Iterator[_LiveList]:
    """Yield each list that the dashboard has cut, or has made whole again."""
    if not live.is_observed or live.offered or live.is_bare or live.policy.shared:
        return
    for part in (*MEMBERS, Part.EMAILS):
        if part in confirmed and (members := _compare_members(part, entry, live)):
            yield members
    if Part.RULES in confirmed and (rules := _compare_rules(entry, live)):
        yield rules


def _compare_members(part: Part, entry: HostEntry, live: LiveResource) -> _LiveList | None:
    cut_before = getattr(entry.cut_lists, part) or ()
    whole = tuple(sorted({*(getattr(entry.access, part) or ()), *cut_before}))
    if not whole or not live.get_knowledge(part).is_read or entry.unproven_roles:
        return None
    present = getattr(live.policy, part)
    # A login that is switched off is no list, and pic switches it on again.
    if present is None or not (live.policy.sso or part is Part.EMAILS):
        return None
    if part is Part.USERS:
        whole = live.drop_departed_users(whole)
    cut = tuple(member for member in whole if not is_admitted(member, present))
    common = list_common_members([whole, present])
    return _LiveList(part, common, cut) if cut or cut_before else None


def _compare_rules(entry: HostEntry, live: LiveResource) -> _LiveList | None:
    whole = entry.cut_lists.rules or entry.own_rules
    if not whole or not live.get_knowledge(Part.RULES).is_read:
        return None
    present = live.policy.rules
    lacks_exception = any(rule.action != DENY and rule not in present for rule in whole)
    if not (lacks_exception or entry.cut_lists.rules):
        return None
    # The login counts as pic has set it, even if the dashboard has switched it off as well.
    policy = replace(live.policy, sso=live.policy.sso or entry.sso)
    # A list with further denials and their exceptions is held already (`guard.dashboard_rules`).
    if effective_access.has_stricter_live_rules(entry, live, policy):
        return None
    if effective_access.widens_rules(policy, whole, present):
        return _compare_widened_rules(policy, whole)
    is_cut = effective_access.widens_rules(policy, present, whole)
    if not (is_cut or entry.cut_lists.rules):
        return None
    # The order of the rules decides whether a later list admits anyone else, so all of them stay.
    return _LiveList(Part.RULES, present, whole if is_cut else ())


def _compare_widened_rules(policy: AccessPolicy, whole: Rules) -> _LiveList | None:
    """Return pic's list without the `allow` rules that a wider list from the dashboard lacks."""
    present = policy.rules
    allowing = [rule for rule in present if rule.action == ALLOW]
    kept = tuple(
        rule
        for rule in whole
        if rule.action != ALLOW or any(rule_proof.includes(other, rule) for other in allowing)
    )
    # Rules that are switched off are no list. And the visitors of a missing rule may still get in.
    without_new_denials = tuple(rule for rule in present if rule.action != DENY or rule in whole)
    is_cut = present and effective_access.widens_rules(policy, without_new_denials, whole)
    if not is_cut or kept == whole:
        return None
    return _LiveList(Part.RULES, effective_access.with_denials(kept, present), whole)
