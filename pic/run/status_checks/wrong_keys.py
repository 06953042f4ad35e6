"""Finds the protections that a source writes under a wrong key, and that its host lacks. No I/O.

Any login meets a guess at a login. A block or a `deny` also stops visitors who can log in, so only
a block or that `deny` meets it.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from pic.model.access_control import rule_proof
from pic.model.access_control.access import DENY
from pic.model.access_control.policy import AccessPolicy
from pic.model.access_control.rule_lists import Rules
from pic.model.ingress import Ingress
from pic.model.troubles import Cause
from pic.planning.hosts import unclear_protection
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.run.status_checks import other_paths

_REFUSING_WORDS = re.compile(r"(?<!un)block|deny|denied|black-?list", re.IGNORECASE)


def find_unmet_keys(
    source: Ingress, options: IngressOptions, actual: AccessPolicy
) -> Iterator[Cause]:
    """Yield a cause for each key that pic does not apply, and that `actual` does not meet."""
    # Each such key has a problem, and few sources have any.
    if not options.problems:
        return
    requests = unclear_protection.list_unapplied_requests(source, options)
    unmet = [request.cause for request in requests if not request.is_met_by(actual)]
    yield from unmet or find_unmet_refusals(source, actual)


def find_unmet_refusals(source: Ingress, actual: AccessPolicy) -> Iterator[Cause]:
    """Yield a cause for each block or `deny` under a wrong key that `actual` lacks."""
    for key in sorted(source.annotations):
        if not actual.blocked and _refuses_more(source, key, actual):
            fix = f"To refuse visitors, replace it with {PREFIX}rules or {PREFIX}block-access"
            yield replace(unclear_protection.make_key_cause(source, key), fix=fix)


def _refuses_more(source: Ingress, key: str, actual: AccessPolicy) -> bool:
    """Say whether a key is wrong, and may ask to refuse a request that `actual` does not refuse."""
    value = source.annotations[key]
    stray = (
        annotations.resolve_stray_key(key) if annotations.is_bare_protection(source, key) else None
    )
    if stray == "block-access":
        return True
    is_bare_list = stray == "rules"
    if not (is_bare_list or annotations.is_unknown(key)):
        return False
    if rules := annotations.read_rules(value):
        return _denies_more(rules, actual.rules)
    if is_bare_list:
        return "deny" in (value or "").lower()
    name = key.removeprefix(PREFIX)
    if annotations.resembles_protection(key, value):
        return annotations.suggest_name(name) in ("block-access", "rules")
    is_recognised = unclear_protection.is_doubtful(key, value)
    return is_recognised and bool(_REFUSING_WORDS.search(name))


def _denies_more(asked: Rules, live: Rules) -> bool:
    """Say whether the live rules may let a request through that the asked ones deny."""
    denials = [rule for rule in asked if rule.action == DENY]
    if all(rule.match == "path" for rule in denials):
        elsewhere = other_paths.select_exceptions(live, [rule.value for rule in denials])
        live = tuple(rule for rule in live if rule not in elsewhere)
    # Without a login, the proof compares only what the two lists deny.
    return not rule_proof.admits_no_more(asked, live, may_have_login=False)
