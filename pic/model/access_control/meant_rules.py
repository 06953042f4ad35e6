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
    last_added: dict[AccessRule, AccessRule] = {}
    for rule, meant in find_open_folders(written):
        if meant not in rules:
            rules = _insert_rule(replace(meant, is_added=True), rules, last_added.get(rule, rule))
            last_added |= {rule: meant} if meant in rules else {}
    if lacks_ipv6_ending(written):
        rules = (*rules, replace(DENY_IPV6, is_added=True))
    if ends_by_denying_every_path(written):
        missing = (rule for rule in (DENY_IPV4, DENY_IPV6) if rule not in rules)
        rules = (*rules, *(replace(rule, is_added=True) for rule in missing))
    return rules


def find_open_folders(rules: Rules) -> Iterator[tuple[AccessRule, AccessRule]]:
    """Yield each `deny` or `pass` that leaves open a part of what it names, with a meant rule."""
    for position, rule in enumerate(rules):
        if _make_files_rule(rule) in rules:
            continue
        for meant in _guess_meant_rules(rule):
            if meant not in rules and rule_proof.would_tighten(rules, position, meant):
                yield rule, meant


def find_twofold_rules(written: Rules) -> Iterator[tuple[AccessRule, AccessRule, AccessRule]]:
    """Yield each rule that ends in `.*`, with its two readings: a folder, and files.

    A list that has one of the two readings too has said what it means.
    """
    for position, rule in enumerate(written):
        if files := _make_files_rule(rule):
            folder = replace(rule, value=f"{rule.value[:-2].removesuffix('/')}/*", spelling=())
            is_settled = files in written or folder in written
            if not is_settled and rule_proof.would_tighten(written, position, folder):
                yield rule, folder, files


def _make_files_rule(rule: AccessRule) -> AccessRule | None:
    """Return `deny path /config.*/*` for `deny path /config.*`; None for another ending."""
    if not (_may_be_completed(rule) and rule.value.endswith(".*")) or rule.value.endswith("*.*"):
        return None
    return AccessRule(rule.action, "path", f"{rule.value}/*")


def ends_by_denying_every_path(rules: Rules) -> bool:
    """Say whether a list ends with `deny path /*`, which Pangolin skips for a very long path."""
    is_reached = bool(rules) and select_reachable_rules(rules) == rules
    return is_reached and rules[-1].action == DENY and rules[-1].is_total


def lacks_ipv6_ending(rules: Rules) -> bool:
    """Say whether a list of exceptions ends by refusing everyone else only if they have IPv4."""
    if not rules or rules[-1] != DENY_IPV4 or is_exhaustive(select_reachable_rules(rules)):
        return False
    decides_ipv6 = any(rule.value in (DENY_IPV6.value, "ALL") for rule in rules)
    return not decides_ipv6 and any(rule.action != DENY for rule in rules)


def has_separator(rule: AccessRule) -> bool:
    """Say whether the path of a rule looks like several paths."""
    return rule.match == "path" and bool(SEPARATOR.search(rule.value))


def split_paths(rule: AccessRule) -> list[AccessRule]:
    """Return a rule for each path between separators; none if they are meant as one path."""
    parts = filter(None, SEPARATOR.split(rule.value))
    paths = (part.removeprefix("/'").rstrip(",;'") for part in parts)
    meant = [AccessRule(rule.action, rule.match, path) for path in paths]
    # `/*;/*` and `/..;/admin` are meant as one path, and a part of them may match every request.
    if len(meant) > 1 and any(part.is_total or part.is_ambiguous for part in meant):
        return []
    return list(dict.fromkeys(meant))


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


def _may_be_completed(rule: AccessRule) -> bool:
    # A guess from a path with an escape would have the same flaw.
    return rule.action != ALLOW and rule.match == "path" and not rule.depends_on_version


def _guess_meant_rules(rule: AccessRule) -> list[AccessRule]:
    """Return the rules that a `deny` or a `pass` only looks like."""
    if not _may_be_completed(rule):
        return []
    if not has_separator(rule):
        return _guess_folder_rules(rule)
    parts = split_paths(rule)
    if len(parts) < 2:
        return []
    return [*parts, *(meant for part in parts for meant in _guess_folder_rules(part))]


def _guess_folder_rules(rule: AccessRule) -> list[AccessRule]:
    """Return `deny path /admin/*` and `deny path /admin*/*` for `deny path /admin*`."""
    folder = OPEN_END.sub("", rule.value)
    # Without a folder, the rule is like `/.*`, which may rightly refuse hidden files.
    if rule.value.endswith("/*") or folder == rule.value or not folder.strip("/*"):
        return []
    # `/wp-*` stands for several folders, none of which is called `/wp-`.
    is_start = folder.endswith(("-", "_"))
    folders = [] if is_start else [folder.removesuffix("/")]
    if is_start or rule.value.rstrip("*") == folder:
        folders.append(f"{folder}*")
    return [AccessRule(rule.action, "path", f"{each}/*") for each in folders]
