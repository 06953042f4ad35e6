"""Finds the access rules that probably do something else than their author means. No I/O."""

import json
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pic.core.text import format_first_names
from pic.model.access_control import rule_paths, rule_proof
from pic.model.access_control.access import ALLOW, DENY, AccessRule
from pic.model.access_control.policy import (
    DENY_EVERY_ADDRESS,
    is_exhaustive,
    select_reachable_rules,
)
from pic.model.access_control.rule_kinds import Trait
from pic.model.access_control.rule_lists import Rules
from pic.model.access_control.shadowed_rules import find_shadowed_rules

# How globs and regular expressions say "and everything below", as in `/admin*` or `/admin/.*`.
_OPEN_END = re.compile(r"\(?/?(\.?\*\*?|\.\+)\)?\$?$")
# Some characters that a rule has to encode, with the wildcards beside them. A comma counts too,
# because it separates the rules of an annotation.
_UNWRITABLE = re.compile(r"[^-\w.~&=+!$'();:@]+", re.ASCII)
# A comma or a semicolon before another path or at the end, perhaps with that path's opening quote.
_SEPARATOR = re.compile(r"[,;]'?(?=/|$)")
_HIDDEN_FILES = "/.*"
_UNSPECIFIED_ADDRESSES = ("0.0.0.0", "0.0.0.0/32", "::", "::/128")  # noqa: S104 - values of rules


class RuleDoubt(NamedTuple):
    """Some rules of a list that pic doubts, and a message with the rules that were likely meant.

    Attributes:
        is_about_ending: Whether the doubt is that a `deny` only seems to refuse everyone else.
    """

    rules: Rules
    message: str
    is_about_ending: bool = False


def find_doubts(rules: Rules, *, has_login: bool) -> Iterator[RuleDoubt]:
    """Yield every doubt about the rules of a host."""
    if has_login:
        yield from _find_skipped_login(rules)
    yield from find_unreliable_rules(rules, has_login=has_login)
    yield from _find_seeming_folders(rules)
    yield from _find_seeming_endings(rules)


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
        if _has_separator(rule):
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
    for position, rule in enumerate(rules):
        meant = _guess_folder_rule(rule)
        if meant is None or meant in rules:
            continue
        with_meant = (*rules[:position], meant, *rules[position:])
        if rule_proof.admits_no_more(with_meant, rules, may_have_login=True):
            continue
        effect = "refuse" if rule.action == DENY else "require the login for"
        message = (
            f"{rule} does not {effect} every path below {meant.value.removesuffix('/*')}, because"
            f" a * within a segment ends at the next slash, and a dot is only a dot. To {effect}"
            f" those paths, add {meant}"
        )
        yield RuleDoubt((rule,), message)


def _find_seeming_endings(rules: Rules) -> Iterator[RuleDoubt]:
    """Yield a doubt for each `deny` below some exceptions that only looks like "everyone else"."""
    if is_exhaustive(select_reachable_rules(rules)):
        return
    for position, rule in enumerate(rules):
        exceptions = [earlier for earlier in rules[:position] if earlier.action != DENY]
        if rule.value == _HIDDEN_FILES:
            # Below `allow path /.well-known/*`, it rightly refuses the other hidden files.
            exceptions = [earlier for earlier in exceptions if not earlier.value.startswith("/.")]
        if exceptions and (fitting := _describe_seeming_ending(rule, rules)):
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
    decides_ipv6 = any(other.value in ("::/0", "ALL") for other in rules)
    if (rule.match, rule.value) == ("cidr", "0.0.0.0/0") and rule == rules[-1] and not decides_ipv6:
        return "visitors with IPv4"
    if rule.match != "path" or _OPEN_END.sub("", rule.value).strip("/*"):
        return ""
    return "the home page" if rule.value == "/" else "some paths"


def _has_separator(rule: AccessRule) -> bool:
    return rule.match == "path" and bool(_SEPARATOR.search(rule.value))


def _advise_separate_rules(rule: AccessRule) -> str:
    """Return the rules that a path with separators probably stands for, as advice."""
    parts = filter(None, _SEPARATOR.split(rule.value))
    paths = (part.removeprefix("/'").rstrip(",;'") for part in parts)
    meant = [AccessRule(rule.action, rule.match, path) for path in paths]
    # `/*;/*` and `/..;/admin` are meant as one path, and a part of them may match every request.
    if len(meant) > 1 and any(part.is_total or part.is_ambiguous for part in meant):
        return "If you mean several paths, give each a rule of its own"
    advice = f"Unless you mean that, write {_format_list(dict.fromkeys(meant))} instead"
    if len(set(meant)) > 1:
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


def _guess_folder_rule(rule: AccessRule) -> AccessRule | None:
    """Return `deny path /admin/*`, or such a `pass`, for a rule that only looks like it."""
    if rule.action == ALLOW or rule.match != "path" or rule.value.endswith("/*"):
        return None
    if rule.depends_on_version or _has_separator(rule):
        return None  # The guess would have the same flaw.
    folder = _OPEN_END.sub("", rule.value)
    # Without a folder, the rule is like `/.*`, which rightly refuses hidden files.
    if folder == rule.value or not folder.strip("/*"):
        return None
    # `/wp-*` stands for several folders, none of which is called `/wp-`.
    if folder.endswith(("-", "_")):
        folder += "*"
    return AccessRule(rule.action, "path", f"{folder.removesuffix('/')}/*")
