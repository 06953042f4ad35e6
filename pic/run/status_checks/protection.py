"""Finds where a live host lets in more visitors than its sources ask for, or where pic cannot tell.

What others have added to a host counts against it only where that defeats what is asked for.
"""

from collections.abc import Iterator
from dataclasses import replace

from pic.core.remedies import Deploy
from pic.model.access import ALLOW, DENY, LOCKS, NAMES, AccessRule
from pic.model.knowledge import Basis
from pic.model.notices import Reason, Stop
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
from pic.planning.hosts.target_limits import advice_on_skipping
from pic.run.status_checks.host import HostUnderCheck

_MOST_NAMED = 3
_DETACH = "Detach the shared policy in Pangolin's dashboard, or remove the annotations for access"


def problems(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield each way in which a live host is less protected than its sources ask, then remarks."""
    actual = host.live.policy
    yield from _closed_by_pic(host)
    yield from _unverified(host)
    lacking = list(_unattainable(host))
    skipping = _foreign_allow_rules(host)
    if skipping:
        lacking.append(_login_skipped(host, skipping))
    # The rules that are named already must not count a second time.
    others = replace(actual, rules=tuple(it for it in actual.rules if it not in skipping))
    if pending := _not_deployed(host, others):
        lacking.append(pending)
    elif not lacking and (shortfall := _shortfall(actual, host.requested.policy)):
        lacking.append(not_in_force(shortfall, _advice(host)))
    yield from lacking
    yield from _remarks(host)


def _is_closed(policy: AccessPolicy) -> bool:
    """Say whether a host lets nobody in, because it is blocked or disabled."""
    return policy.blocked or not policy.enabled


def _closed_by_pic(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield why pic blocks a host whose sources ask for no block."""
    if not host.live.policy.blocked or host.requested.policy.blocked:
        return
    if lists := host.notices_with(Reason.ALLOW_LIST_BYPASSED):
        yield HostProblem(Link.PROXY, ReadyState.ERROR, lists[0].message, repeats=lists[0].stop)
    elif host.planned and host.planned.spec.policy.blocked:
        yield remark("it stays blocked for now, although its sources ask for no block")


def _unverified(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield a problem if pic could not read who gets into a host, its block or its rules."""
    live, asked = host.live, host.requested.policy
    rules, block = live.knowledge(Part.RULES), live.knowledge(Part.BLOCKED)
    if why := live.access.why or live.ambiguity:
        yield unverified(f"pic does not know who gets in: {why}")
    elif block.basis is Basis.UNKNOWN and asked.blocked:
        yield unverified(f"pic cannot read whether it is blocked: {block.why}")
    elif rules.basis is Basis.UNKNOWN:
        if (live.policy.has_login or asked.rules) and not _is_closed(live.policy):
            yield unverified(f"pic cannot read its rules, which may let anyone in: {rules.why}")
        else:
            yield remark(f"it has rules that pic cannot read: {rules.why}")


def _unattainable(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield a protection that the sources ask for and no run can deploy, with the cause."""
    if _is_closed(host.live.policy):
        return
    for cause in host.requested.obstacles[:1]:
        why = f"({cause.reason}): {cause.message}"
        if cause.reason == Reason.SECRET_UNUSABLE and host.live.policy.locks:
            yield unverified(f"it keeps a login that pic cannot compare with its Secret {why}")
        else:
            yield not_in_force(f"it lacks a protection that its annotations ask for {why}")


def _foreign_allow_rules(host: HostUnderCheck) -> list[AccessRule]:
    """Return the allow rules, set by others, that skip a host's login and that no run removes.

    That includes the rules of a resource that pic has taken over. pic keeps them, but the sources
    say that everyone has to log in.
    """
    actual, asked = host.live.policy, host.requested.policy
    # A held or kept host has a login that its sources no longer ask for.
    keeps_login = host.planned is not None and host.planned.spec.policy.has_login
    if not (asked.has_login or (keeps_login and host.entry.declared.has_login)) or _is_closed(
        actual
    ):
        return []
    own = {*asked.rules, *host.entry.declared.rules}
    staying = actual.rules
    if host.planned and not actual.shared:
        staying = host.planned.spec.policy.filled_from(actual).rules
    allowing = (it for it in reached(actual.rules) if it.action == ALLOW)
    return [it for it in allowing if it in staying and it not in own]


def _login_skipped(host: HostUnderCheck, rules: list[AccessRule]) -> HostProblem:
    """Return the problem that rules which pic did not set skip the login, with advice."""
    message = f"a rule that pic did not set skips the login ({_first_few(list(map(str, rules)))})"
    if not host.live.policy.shared:
        advice = advice_on_skipping(rules)
        warning = Stop(Reason.LOGIN_SKIPPED, f"{message}. {advice}")
        return replace(not_in_force(message, advice), repeats=warning)
    way_to_keep = "remove the annotations for access, so that the shared policy alone decides"
    return not_in_force(message, f"Delete the rule in Pangolin's dashboard, or {way_to_keep}")


def _not_deployed(host: HostUnderCheck, actual: AccessPolicy) -> HostProblem | None:
    """Return the problem that a host lacks a protection which the next run adds; else None."""
    if host.planned is None:
        return None
    planned = host.planned.spec.policy
    if actual.shared:
        planned = AccessPolicy(blocked=planned.blocked)
    message = _shortfall(actual, planned)
    if not message and not _is_closed(actual):
        for lock in planned.locks:
            if f"spec.access.{NAMES[lock]}" in host.differing and lock in actual.locks:
                message = f"its {LOCKS[lock]} may not be the one that its Secret has now"
    if not message:
        return None
    return not_in_force(message).cured_by(Deploy() if _missing(actual, planned) else host.repair)


def _shortfall(actual: AccessPolicy, asked: AccessPolicy) -> str:
    """Return in words how the actual policy lets in more than was asked for; empty if not."""
    if _is_closed(actual):
        return ""
    if missing := _missing(actual, asked):
        return f"it lacks the {missing} that it should have"
    parts = set(LOGINS) if asked.has_login else set()
    # Rules do not apply to a private host.
    if (asked.has_login or asked.rules) and not actual.private:
        parts.add(Part.RULES)
    found = widenings(asked.filled_from(actual), actual)
    wider = [it.way_in or it.token for it in found if it.part in parts]
    if wider:
        return f"it lets in more visitors than its annotations ask for ({_first_few(wider)})"
    return "it lets anyone in" if is_bypassed(actual, asked) else ""


def _missing(actual: AccessPolicy, asked: AccessPolicy) -> str:
    """Return the name of a protection that is asked for and absent, such as `login`; else empty."""
    if asked.blocked:
        return "block"
    if asked.private and not actual.private:
        return "private visibility"
    if asked.has_login and not actual.has_login:
        return next((LOCKS[it] for it in asked.locks), "login")
    return ""


def _advice(host: HostUnderCheck) -> str:
    """Return what the user can do about a missing protection that the next run would not add."""
    if host.live.policy.shared:
        return _DETACH
    if host.notices_with(Reason.HELD):
        return "That lasts until you approve its held change"
    return "Correct what the warnings about its sources name" if host.planned else ""


def _remarks(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield remarks on access that the dashboard has added, and on surprising rules."""
    actual, asked = host.live.policy, host.requested.policy
    if "" in actual.locks.values():
        yield remark("it has a password, a PIN or basic authentication that pic did not set")
    if asked.has_login and not actual.shared:
        parts = (*MEMBERS, Part.EMAILS) if actual.sso else (Part.EMAILS,)
        unnamed = [it for it in parts if it not in asked.managed and it not in actual.managed]
        if others := [name for part in unnamed for name in getattr(actual, part) or ()]:
            yield remark(f"the dashboard also lets {_first_few(others)} log in")
    if not _is_closed(actual):
        yield from _rule_remarks(actual, asked)


def _rule_remarks(actual: AccessPolicy, asked: AccessPolicy) -> Iterator[HostProblem]:
    """Yield remarks on rules that let all skip the login, refuse everyone, or can be evaded."""
    rules, annotation = reached(actual.rules), "the annotation pangolin.ingress.k8s.io/rules"
    for rule in rules:
        is_opening = rule.action == ALLOW and rule.concerns_everyone
        if is_opening and asked.has_login and rule in asked.rules:
            message = f"its own rule {rule} lets visitors in without the login"
            yield remark(message, f"If that is not intended, remove it from {annotation}")
    if is_exhaustive(rules) and all(it.action == DENY for it in rules):
        place = annotation if rules[-1] in asked.rules else "Pangolin's dashboard"
        message = f"its rules refuse every visitor ({_first_few(list(map(str, rules)))})"
        advice = f"If that is not intended, change them in {place}"
        yield replace(remark(message, advice), may_stop=True)
    elif is_evadable(actual):
        advice = "Add the rules deny cidr 0.0.0.0/0 and deny cidr ::/0 below it"
        yield remark("a very long path gets past deny path /*", advice)


def _first_few(names: list[str]) -> str:
    """Return the first few names joined by commas, with the count of the others."""
    rest = len(names) - _MOST_NAMED
    return ", ".join(names[:_MOST_NAMED]) + (f" and {rest} more" if rest > 0 else "")
