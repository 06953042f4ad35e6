"""Adds to a list the rules that its `deny` and `pass` rules plainly mean. No I/O.

In Pangolin, `deny path /admin*` does not stop `/admin/x`, and an allow list that ends with
`deny cidr 0.0.0.0/0` admits everyone with IPv6. A rule is added only with a proof that the list
then admits nobody new, and that each written exception still gets a request. No written rule moves.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from pic.model.access_control import rule_proof
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import is_exhaustive, select_reachable_rules
from pic.model.access_control.rule_lists import Rules

# How globs and regular expressions say "and everything below", as in `/admin*` or `/admin/.*`.
OPEN_END = re.compile(r"\(?/?(\.?\*\*?|\.\+)\)?\$?$")
# A comma or a semicolon before another path or at the end, perhaps with that path's opening quote.
SEPARATOR = re.compile(r"[,;]'?(?=/|$)")
DENY_IPV4 = AccessRule(DENY, "cidr", "0.0.0.0/0")
DENY_IPV6 = AccessRule(DENY, "cidr", "::/0")


def select_written_rules(rules: Rules) -> Rules:
    """Return a list without the rules that pic has added."""
    return tuple(rule for rule in rules if not rule.is_added)


def with_meant_rules(written: Rules) -> Rules:
    """Return a written list with each meant rule that has a place with a proof."""
    rules = written
    for rule, meant in find_open_folders(written):
        if meant not in rules:
            rules = _insert_rule(replace(meant, is_added=True), rules, after=rule)
    if lacks_ipv6_ending(written):
        rules = (*rules, replace(DENY_IPV6, is_added=True))
    return rules


def find_open_folders(rules: Rules) -> Iterator[tuple[AccessRule, AccessRule]]:
    """Yield each `deny` or `pass` that leaves a part of its folder open, with the meant rule."""
    for position, rule in enumerate(rules):
        meant = _guess_folder_rule(rule)
        if meant and meant not in rules and rule_proof.would_tighten(rules, position, meant):
            yield rule, meant


def lacks_ipv6_ending(rules: Rules) -> bool:
    """Say whether a list of exceptions ends by refusing everyone else only if they have IPv4."""
    if not rules or rules[-1] != DENY_IPV4 or is_exhaustive(select_reachable_rules(rules)):
        return False
    decides_ipv6 = any(rule.value in (DENY_IPV6.value, "ALL") for rule in rules)
    return not decides_ipv6 and any(rule.action != DENY for rule in rules)


def has_separator(rule: AccessRule) -> bool:
    """Say whether the path of a rule looks like several paths."""
    return rule.match == "path" and bool(SEPARATOR.search(rule.value))


def _insert_rule(meant: AccessRule, rules: Rules, after: AccessRule) -> Rules:
    """Return the rules with a meant one at its first safe place; unchanged if it has none."""
    last = rule_proof.find_last_position(rules, meant)
    above = [
        position
        for position, rule in enumerate(rules)
        if _must_stay_above(rules, position, meant)
        # A `pass` must not take requests from a `deny`. None of them gets below `last`.
        or (rule.action == DENY != meant.action and position <= last)
    ]
    place = max([rules.index(after), *above]) + 1
    return (*rules[:place], meant, *rules[place:]) if place <= last else rules


def _must_stay_above(rules: Rules, position: int, meant: AccessRule) -> bool:
    """Say whether a rule is an exception within the meant folder, which must keep its requests."""
    rule = rules[position]
    return (
        rule.action not in (DENY, meant.action)
        and (rule.is_ambiguous or rule_proof.includes(meant, rule))
        and rule_proof.find_last_position(rules, rule) == position
    )


def _guess_folder_rule(rule: AccessRule) -> AccessRule | None:
    """Return `deny path /admin/*`, or such a `pass`, for a rule that only looks like it."""
    if rule.action == ALLOW or rule.match != "path" or rule.value.endswith("/*"):
        return None
    if rule.depends_on_version or has_separator(rule):
        return None  # The guess would have the same flaw.
    folder = OPEN_END.sub("", rule.value)
    # Without a folder, the rule is like `/.*`, which rightly refuses hidden files.
    if folder == rule.value or not folder.strip("/*"):
        return None
    # `/wp-*` stands for several folders, none of which is called `/wp-`.
    if folder.endswith(("-", "_")):
        folder += "*"
    return AccessRule(rule.action, "path", f"{folder.removesuffix('/')}/*")
