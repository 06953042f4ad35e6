"""Finds the access rules that probably do something else than their author means. No I/O."""

import json
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pic.core.text import format_first_names
from pic.model.access_control import meant_rules, rule_paths, rule_proof
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import (
    DENY_EVERY_ADDRESS,
    is_exhaustive,
    select_reachable_rules,
)
from pic.model.access_control.rule_kinds import Trait
from pic.model.access_control.rule_lists import Rules
from pic.model.access_control.shadowed_rules import find_shadowed_rules
from pic.model.troubles import Cause

# Some characters that a rule has to encode, with the wildcards beside them. A comma counts too,
# because it separates the rules of an annotation.
_UNWRITABLE = re.compile(r"[^-\w.~&=+!$'();:@]+", re.ASCII)
_HIDDEN_FILES = "/.*"
_UNSPECIFIED_ADDRESSES = ("0.0.0.0", "0.0.0.0/32", "::", "::/128")  # noqa: S104 - values of rules


class RuleDoubt(NamedTuple):
    """Some rules of a list that pic doubts, and a message with the rules that were likely meant.

    Attributes:
        is_about_ending: Whether the doubt is that a `deny` only seems to refuse everyone else.
        added: The meant rule, if pic has added it to the list.
    """

    rules: Rules
    message: str
    is_about_ending: bool = False
    added: AccessRule | None = None


def find_doubts(rules: Rules, *, has_login: bool) -> Iterator[RuleDoubt]:
    """Yield every doubt about the written rules of a host, also where pic has added a rule."""
    written = meant_rules.select_written_rules(rules)
    if has_login:
        yield from _find_skipped_login(written)
    for doubt in find_unreliable_rules(written, has_login=has_login):
        yield _with_added_paths(doubt, rules)
    yield from _find_seeming_folders(rules)
    yield from _find_seeming_endings(rules)


def _with_added_paths(doubt: RuleDoubt, rules: Rules) -> RuleDoubt:
    """Return a doubt about a path with separators, with the rules that pic has added for it."""
    parts = meant_rules.split_paths(doubt.rules[0])
    added = [rule for rule in rules if rule.is_added and rule in parts]
    if not (added and meant_rules.has_separator(doubt.rules[0])):
        return doubt
    message = f"{doubt.message}. Until then, pic adds {' and '.join(map(str, added))}"
    return doubt._replace(message=message, added=added[0])


def find_missed_denials(rules: Rules, *, has_login: bool, decodes_paths: bool) -> Iterator[Cause]:
    """Yield a cause for each `deny` that is known to let through requests that it means.

    `decodes_paths` says whether Pangolin may decode the path of a rule.
    """
    shadowed = find_shadowed_rules(rules, has_login=has_login)
    unplaced = dict(meant_rules.find_open_folders(rules))
    denials = [rule for rule in rules if rule.action == DENY]
    plain = [rule for rule in denials if not rule.depends_on_version]
    for rule in denials:
        if rule in shadowed:
            text, fix = f"stops nobody below {shadowed[rule]}", "Move it above that rule"
        elif rule in unplaced:
            text = (
                f"leaves paths below it open, and pic cannot add {unplaced[rule]} without hiding an"
                " exception"
            )
            fix = "Write the rule that you mean"
        elif rule.depends_on_version and not (decodes_paths or _is_refused_anyway(rule, plain)):
            text = "stops nobody, because this Pangolin does not decode the path of a rule"
            fix = _advise_plain_path(rule)
        else:
            continue
        yield Cause("", f"{rule} {text}", fix, facts=(str(rule),))


def find_twofold_rules(rules: Rules) -> Iterator[Cause]:
    """Yield a cause for each rule that ends in `.*`, and so has two readings."""
    written = meant_rules.select_written_rules(rules)
    for rule, folder, files in meant_rules.find_twofold_rules(written):
        stem = rule.value.removesuffix("*")
        fix = f"Write {folder} for the folder, or {files} for the names that begin with {stem}"
        yield Cause("", f"{rule} may mean a folder, or files", fix, facts=(str(rule),))


def lacks_ending(rules: Rules) -> bool:
    """Say whether a list allows some visitors, and no rule below keeps the others from anything."""
    if is_exhaustive(rules):
        return False
    seeming = {rule for doubt in _find_seeming_endings(rules) for rule in doubt.rules}
    meant = [rule for rule in rules if rule not in seeming]
    return any(
        rule.action == ALLOW
        and (rule.names_visitors or rule.names_origin or bool(seeming))
        and all(later.action != DENY for later in meant[position:])
        for position, rule in enumerate(meant)
    )


def _is_refused_anyway(rule: AccessRule, denials: Iterable[AccessRule]) -> bool:
    return any(rule_proof.includes(denial, rule) for denial in denials)


def find_unreliable_rules(rules: Rules, *, has_login: bool) -> Iterator[RuleDoubt]:
    """Yield the doubts about rules that may match other requests than they seem to, or none."""
    for rule in rules:
        if rule.depends_on_version:
            yield RuleDoubt((rule,), f"{_describe_readings(rule)}. {_advise_plain_path(rule)}")
        if rule.match == "path" and "#" in rule.value:
            message = (
                f"{rule} matches no fragment, because a browser does not send the # and what"
                " follows it. It matches only a # within a name, which arrives as %23. Unless you"
                " mean that, name a path that the browser requests"
            )
            yield RuleDoubt((rule,), message)
        if meant_rules.has_separator(rule):
            message = (
                f"{rule} has only one path, because Pangolin takes a comma or a semicolon for a"
                f" part of it. {_advise_separate_rules(rule)}"
            )
            yield RuleDoubt((rule,), message)
    shadowed = find_shadowed_rules(rules, has_login=has_login)
    for earlier in dict.fromkeys(shadowed.values()):
        below = tuple(rule for rule in shadowed if shadowed[rule] == earlier)
        names = format_first_names(list(map(str, below)))
        advice = f"Move {names} above that rule"
        # If both match the same requests, another order would only turn the problem round.
        if earlier in find_shadowed_rules((*below, earlier), has_login=has_login):
            advice = "Remove the rule that you do not mean"
        message = (
            f"no request gets to {names}, because the first rule that matches decides, and"
            f" {earlier} stands above. {advice}"
        )
        yield RuleDoubt(below, message)


def _find_seeming_folders(rules: Rules) -> Iterator[RuleDoubt]:
    """Yield a doubt for each `deny` or `pass` that leaves open a part of the folder it names."""
    meant_by_rule: dict[AccessRule, list[AccessRule]] = {}
    for rule, meant in meant_rules.find_open_folders(meant_rules.select_written_rules(rules)):
        if not meant_rules.has_separator(rule):
            meant_by_rule.setdefault(rule, []).append(meant)
    for rule, all_meant in meant_by_rule.items():
        effect = "refuse" if rule.action == DENY else "require the login for"
        added = [meant for meant in all_meant if meant in rules]
        names = " and ".join(map(str, added or all_meant))
        remedy = f"So pic adds {names}" if added else f"To {effect} those paths, add {names}"
        dot = ", and a dot is only a dot" if "." in rule.value else ""
        message = (
            f"{rule} does not {effect} every path below {all_meant[0].value.removesuffix('/*')},"
            f" because a * within a segment ends at the next slash{dot}. {remedy}"
        )
        yield RuleDoubt((rule,), message, added=next(iter(added), None))


def _find_seeming_endings(rules: Rules) -> Iterator[RuleDoubt]:
    """Yield a doubt for each `deny` below some exceptions that only looks like "everyone else"."""
    written = meant_rules.select_written_rules(rules)
    if meant_rules.lacks_ipv6_ending(written) and meant_rules.DENY_IPV6 in rules:
        message = (
            f"{meant_rules.DENY_IPV4} refuses only visitors with IPv4, and not everyone else."
            f" So pic adds {meant_rules.DENY_IPV6}"
        )
        yield RuleDoubt(
            (meant_rules.DENY_IPV4,), message, is_about_ending=True, added=meant_rules.DENY_IPV6
        )
    if is_exhaustive(select_reachable_rules(rules)):
        return
    for position, rule in enumerate(written):
        exceptions = [earlier for earlier in written[:position] if earlier.action != DENY]
        if rule.value == _HIDDEN_FILES:
            # Below `allow path /.well-known/*`, it rightly refuses the other hidden files.
            exceptions = [earlier for earlier in exceptions if not earlier.value.startswith("/.")]
        if exceptions and (fitting := _describe_seeming_ending(rule, written)):
            message = (
                f"{rule} refuses only {fitting}, and not everyone else. To refuse all other"
                " visitors, end the rules with deny cidr 0.0.0.0/0 and deny cidr ::/0"
            )
            yield RuleDoubt((rule,), message, is_about_ending=True)


def _describe_seeming_ending(rule: AccessRule, rules: Rules) -> str:
    """Return what a `deny` fits that looks as if it fitted every request; else ""."""
    if rule.action != DENY:
        return ""
    if rule.match in ("ip", "cidr") and rule.value in _UNSPECIFIED_ADDRESSES:
        return "that one address"
    if rule == meant_rules.DENY_IPV4 and meant_rules.lacks_ipv6_ending(rules):
        return "visitors with IPv4"
    if rule.match != "path" or meant_rules.OPEN_END.sub("", rule.value).strip("/*"):
        return ""
    return "the home page" if rule.value == "/" else "some paths"


def _advise_separate_rules(rule: AccessRule) -> str:
    """Return the rules that a path with separators probably stands for, as advice."""
    meant = meant_rules.split_paths(rule)
    if not meant:
        return "If you mean several paths, give each a rule of its own"
    advice = f"Unless you mean that, write {_format_list(meant)} instead"
    if len(meant) > 1:
        return f"{advice}. In a list with dashes, each rule needs a line of its own"
    return advice


def _format_list(rules: Iterable[AccessRule], ending: Iterable[AccessRule] = ()) -> str:
    """Return rules as a value of the annotation. A long list is cut short before its `ending`."""
    items = [rule.for_annotation for rule in rules]
    last_items = [rule.for_annotation for rule in ending]
    # Without quotes, a comma would end its rule.
    if any("," in item for item in items):
        return json.dumps([*items, *last_items])
    return ", ".join((format_first_names(items), *last_items))


def _describe_readings(rule: AccessRule) -> str:
    effect = "match no request"
    if rule.action == DENY:
        effect = "stop nobody"
    elif rule.is_ambiguous:
        effect = "match every request, or none"
    return (
        f"{rule} may {effect}, because only versions of Pangolin after 1.22 decode the path of a"
        " rule and resolve its dots"
    )


def _advise_plain_path(rule: AccessRule) -> str:
    """Return how to write a rule so that every version of Pangolin reads it alike."""
    # A wildcard matches further paths, which is safe to propose only for a `deny`.
    if rule.action == DENY and (path := _make_plain_path(rule.value)):
        return f"Write deny path {path} instead"
    return (
        "Write the path without escapes and dot segments. A * can stand for an escape, as in"
        " /tax*returns/*, but matches other paths too"
    )


def _make_plain_path(path: str) -> str | None:
    """Return a path with wildcards in place of its escapes; None if that would match far more."""
    segments = rule_paths.resolve_path(path)
    plain = [_UNWRITABLE.sub("*", segment) for segment in segments]
    if plain.count("*") > segments.count("*") or set(plain) <= {"*"}:
        return None
    return "/" + "/".join(plain)


def _find_skipped_login(rules: Rules) -> Iterator[RuleDoubt]:
    """Yield one doubt if rules let a country, a region or an ASN skip the login."""
    skipping = {
        rule: f"{rule.kind.phrase} {rule.value}"
        for rule in rule_proof.list_deciding_allow_rules(rules)
        if rule.kind and rule.kind.looks_at is Trait.ORIGIN
    }
    if not skipping:
        return
    behind_login = (rule.behind_login if rule in skipping else rule for rule in rules)
    meant = (rule for rule in behind_login if rule not in DENY_EVERY_ADDRESS)
    message = (
        f"every stranger {format_first_names(list(skipping.values()))} skips the login, because"
        " that is what allow means. To admit only visitors from there, and ask them to log in,"
        f" write the rules {_format_list(meant, sorted(DENY_EVERY_ADDRESS, key=str))}"
    )
    yield RuleDoubt(tuple(skipping), message)
