"""Finds where a live host lets in more visitors than its sources ask for, or where pic cannot tell.

What others have added to a host counts against it only where that defeats what is asked for.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.core.remedies import Deploy
from pic.model.access import ALLOW, DENY, LOCKS, NAMES, AccessRule
from pic.model.knowledge import Basis
from pic.model.notices import Reason
from pic.model.policy import (
    LOGINS,
    MEMBERS,
    AccessPolicy,
    Part,
    is_bypassed,
    is_evadable,
    is_exhaustive,
    reached,
)
from pic.model.problems import HostProblem, Link, ReadyState, not_in_force, remark, unverified
from pic.model.widening import widenings
from pic.planning.hosts.abilities import advice_on_skipping
from pic.run.status_checks.host import HostUnderCheck

_MOST_NAMED = 3
_DETACH = "Detach the shared policy in Pangolin's dashboard, or remove the annotations for access"


def problems(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield what is wrong with the protection of a host."""
    has = host.live.policy
    yield from _closed_by_pic(host)
    yield from _unverified(host)
    lacking = list(_impossible(host))
    skipping = _foreign_openings(host)
    if skipping:
        lacking.append(_skipped(host, skipping))
    # The rules that are named already must not count a second time.
    others = replace(has, rules=tuple(it for it in has.rules if it not in skipping))
    if pending := _not_deployed(host, others):
        lacking.append(pending)
    elif not lacking and (shortfall := _shortfall(has, host.wish.policy)):
        lacking.append(not_in_force(shortfall, _obstacle(host)))
    yield from lacking
    yield from _remarks(host)


def _is_closed(policy: AccessPolicy) -> bool:
    return policy.blocked or not policy.enabled


def _closed_by_pic(host: HostUnderCheck) -> Iterator[HostProblem]:
    if not host.live.policy.blocked or host.wish.policy.blocked:
        return
    if lists := host.notices_with(Reason.ALLOW_LIST_BYPASSED):
        yield HostProblem(Link.PROXY, ReadyState.ERROR, lists[0].message)
    elif host.planned and host.planned.spec.policy.blocked:
        yield remark("it stays blocked for now, although its sources ask for no block")


def _unverified(host: HostUnderCheck) -> Iterator[HostProblem]:
    live, asked = host.live, host.wish.policy
    rules, block = live.knowledge(Part.RULES), live.knowledge(Part.BLOCKED)
    if why := live.unread or live.twin:
        yield unverified(f"pic does not know who gets in: {why}")
    elif block.basis is Basis.UNKNOWN and asked.blocked:
        yield unverified(f"pic cannot read whether it is blocked: {block.why}")
    elif rules.basis is Basis.UNKNOWN:
        if (live.policy.has_login or asked.rules) and not _is_closed(live.policy):
            yield unverified(f"pic cannot read its rules, which may let anyone in: {rules.why}")
        else:
            yield remark(f"it has rules that pic cannot read: {rules.why}")


def _impossible(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield the protection that no run can give. An earlier password is not the one asked for."""
    if _is_closed(host.live.policy):
        return
    for cause in host.wish.obstacles[:1]:
        why = f"({cause.reason}): {cause.message}"
        if cause.reason == Reason.SECRET_UNUSABLE and host.live.policy.locks:
            yield unverified(f"it keeps a login that pic cannot compare with its Secret {why}")
        else:
            yield not_in_force(f"it lacks a protection that its annotations ask for {why}")


def _foreign_openings(host: HostUnderCheck) -> list[AccessRule]:
    """Return the rules of others that skip a login which is asked for, and that no run removes.

    That includes the rules of a resource that pic has taken over. pic keeps them, but the sources
    say that everyone has to log in.
    """
    has, asked = host.live.policy, host.wish.policy
    # A held or kept host has a login that its sources no longer ask for.
    keeps_login = host.planned is not None and host.planned.spec.policy.has_login
    if not (asked.has_login or (keeps_login and host.entry.declared.has_login)) or _is_closed(has):
        return []
    own = {*asked.rules, *host.entry.declared.rules}
    staying = has.rules
    if host.planned and not has.shared:
        staying = host.planned.spec.policy.over(has).rules
    allowing = (it for it in reached(has.rules) if it.action == ALLOW)
    return [it for it in allowing if it in staying and it not in own]


def _skipped(host: HostUnderCheck, rules: list[AccessRule]) -> HostProblem:
    message = f"a rule that pic did not set skips the login ({_some(list(map(str, rules)))})"
    if not host.live.policy.shared:
        return not_in_force(message, advice_on_skipping(rules))
    way_to_keep = "remove the annotations for access, so that the shared policy alone decides"
    return not_in_force(message, f"Delete the rule in Pangolin's dashboard, or {way_to_keep}")


def _not_deployed(host: HostUnderCheck, has: AccessPolicy) -> HostProblem | None:
    """Return the protection that the next run adds."""
    if host.planned is None:
        return None
    planned = host.planned.spec.policy
    if has.shared:
        planned = AccessPolicy(blocked=planned.blocked)
    message = _shortfall(has, planned)
    if not message and not _is_closed(has):
        for lock in planned.locks:
            if f"spec.access.{NAMES[lock]}" in host.differing and lock in has.locks:
                message = f"its {LOCKS[lock]} may not be the one that its Secret has now"
    if not message:
        return None
    return not_in_force(message).cured_by(Deploy() if _missing(has, planned) else host.repair)


def _shortfall(has: AccessPolicy, asked: AccessPolicy) -> str:
    """Say how a policy lets in more than another one asks for; empty if it does not."""
    if _is_closed(has):
        return ""
    if missing := _missing(has, asked):
        return f"it lacks the {missing} that it should have"
    parts = set(LOGINS) if asked.has_login else set()
    # Rules do not apply to a private host.
    if (asked.has_login or asked.rules) and not has.private:
        parts.add(Part.RULES)
    found = widenings(asked.over(has), has)
    wider = [it.way_in or it.token for it in found if it.part in parts]
    if wider:
        return f"it lets in more visitors than its annotations ask for ({_some(wider)})"
    return "it lets anyone in" if is_bypassed(has, asked) else ""


def _missing(has: AccessPolicy, asked: AccessPolicy) -> str:
    if asked.blocked:
        return "block"
    if asked.private and not has.private:
        return "private visibility"
    if asked.has_login and not has.has_login:
        return next((LOCKS[it] for it in asked.locks), "login")
    return ""


def _obstacle(host: HostUnderCheck) -> str:
    """Return what to do about a protection that the next run would not add."""
    if host.live.policy.shared:
        return _DETACH
    if host.notices_with(Reason.HELD):
        return "That lasts until you approve its held change"
    return "Correct what the warnings about its sources name" if host.planned else ""


def _remarks(host: HostUnderCheck) -> Iterator[HostProblem]:
    has, asked = host.live.policy, host.wish.policy
    if "" in has.locks.values():
        yield remark("it has a password, a PIN or basic authentication that pic did not set")
    if asked.has_login and not has.shared:
        parts = (*MEMBERS, Part.EMAILS) if has.sso else (Part.EMAILS,)
        unnamed = [it for it in parts if it not in asked.managed and it not in has.managed]
        if others := [name for part in unnamed for name in getattr(has, part) or ()]:
            yield remark(f"the dashboard also lets {_some(others)} log in")
    if not _is_closed(has):
        yield from _of_rules(has, asked)


def _of_rules(has: AccessPolicy, asked: AccessPolicy) -> Iterator[HostProblem]:
    """Yield remarks on rules that decide for every visitor."""
    rules, annotation = reached(has.rules), "the annotation pangolin.ingress.k8s.io/rules"
    for rule in rules:
        is_opening = rule.action == ALLOW and rule.concerns_everyone
        if is_opening and asked.has_login and rule in asked.rules:
            message = f"its own rule {rule} lets visitors in without the login"
            yield remark(message, f"If that is not intended, remove it from {annotation}")
    if is_exhaustive(rules) and all(it.action == DENY for it in rules):
        place = annotation if rules[-1] in asked.rules else "Pangolin's dashboard"
        message = f"its rules refuse every visitor ({_some(list(map(str, rules)))})"
        advice = f"If that is not intended, change them in {place}"
        yield replace(remark(message, advice), may_stop=True)
    elif is_evadable(has):
        advice = "Add the rules deny cidr 0.0.0.0/0 and deny cidr ::/0 below it"
        yield remark("a very long path gets past deny path /*", advice)


def _some(names: list[str]) -> str:
    rest = len(names) - _MOST_NAMED
    return ", ".join(names[:_MOST_NAMED]) + (f" and {rest} more" if rest > 0 else "")
