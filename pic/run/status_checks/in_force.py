"""Says whether a live host admits anyone who should stay out. No I/O.

The answer depends only on the expected access and on what pic has read of the host. It does not
depend on why the two differ, so it also finds what has got past the guard.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from pic.core import text
from pic.model import formats
from pic.model.access_control.access import CREDENTIALS, DENY
from pic.model.access_control.policy import (
    LOGINS,
    MEMBERS,
    OPEN,
    PART_LABELS,
    AccessPolicy,
    Part,
    is_bypassed,
)
from pic.model.access_control.rule_lists import RuleAdded, RuleRemoved, Rules
from pic.model.access_control.widening import WayInAdded, Widening, find_widenings
from pic.model.knowledge import Basis
from pic.model.notices import Reason
from pic.model.problems import HostProblem, Risk, make_gap, make_not_in_force, make_unverified
from pic.model.resources import LiveResource
from pic.model.troubles import Cause, merge_causes
from pic.planning.hosts.protection_requests import NO_LOGIN

_MOST_NAMED = 3


@dataclass(frozen=True, slots=True)
class ExpectedAccess:
    """Who may get into a host, according to its annotations, a deployment or a plan.

    Attributes:
        policy: A login method or a list of members that it does not manage is left to Pangolin's
            dashboard. Rules are not, because they could skip the login.
        requires_login: Whether the host needs some login, which may come from the dashboard.
        obstacles: Why pic cannot set some protection, or cannot tell what is meant.
        outdated: The credentials of the live host that may not have the value of their Secret.
        is_deployed: Whether it comes from a deployment, and not from annotations.
        reduced: The policy without the further ways in that the obstacles are about; None if they
            may be about more. A host that meets it has no gap.
        requires_removal: Whether it is a port that has to go, since a port has no login or block.
        names_visitors: Whether annotations say who passes the login, which `sso` alone does not.
        missed_denials: Why some `deny` rules of the policy do not stop what they mean.
    """

    policy: AccessPolicy = OPEN
    requires_login: bool = False
    obstacles: tuple[Cause, ...] = ()
    outdated: Collection[str] = ()
    is_deployed: bool = False
    reduced: AccessPolicy | None = None
    requires_removal: bool = False
    names_visitors: bool = False
    missed_denials: Sequence[Cause] = ()

    @property
    def needs_login(self) -> bool:
        """Whether a visitor has to log in, unless one of the expected rules says otherwise."""
        return self.policy.has_login or self.requires_login

    @property
    def restricts(self) -> bool:
        """Whether anyone may have to stay out of any path."""
        policy = self.policy
        return self.needs_login or policy.blocked or bool(policy.rules or self.obstacles)


def find_gaps(
    expected: ExpectedAccess, live: LiveResource, known_rules: Rules = ()
) -> Iterator[HostProblem]:
    """Yield why a host admits more visitors than expected, or why pic cannot rule that out.

    The host counts as lacking the `known_rules`, which the caller reports itself.
    """
    if expected.requires_removal:
        # Unlike a host, a port has this gap even while it is disabled.
        yield make_not_in_force("it is still open, although its Service asks to close it")
        return
    actual = select_comparable_policy(live)
    if known_rules:
        actual = replace(actual, rules=tuple(it for it in actual.rules if it not in known_rules))
    if expected.reduced and lacks_only_ways_in(expected, actual):
        expected = replace(expected, policy=expected.reduced, obstacles=())
    if why := _describe_unread_access(expected, live):
        yield make_unverified(why)
    if not is_closed(actual):
        yield from _find_shortfalls(expected, actual)


def _find_shortfalls(expected: ExpectedAccess, actual: AccessPolicy) -> Iterator[HostProblem]:
    """Yield the ways in which a host that is not closed admits too many visitors."""
    shortfall = _find_shortfall(expected, actual)
    if expected.obstacles:
        # With an obstacle, pic may misread who should get in. So it does not name the further
        # visitors, but each of them is a new fact for whoever has accepted the obstacle.
        facts = shortfall.facts if shortfall else ()
        facts += () if actual.has_login else (formats.FACT_NO_LOGIN,)
        for cause in merge_causes(expected.obstacles):
            yield _make_obstacle_problem(cause, actual, facts)
    elif shortfall:
        yield make_gap(shortfall)
    elif expected.requires_login and not (actual.has_login or actual.certificate):
        yield make_gap(replace(NO_LOGIN, facts=(*NO_LOGIN.facts, *_list_admitting_rules(actual))))
    yield from map(make_gap, expected.missed_denials)


def _list_admitting_rules(policy: AccessPolicy) -> list[str]:
    return [str(rule) for rule in policy.rules if rule.action != DENY]


def select_comparable_policy(live: LiveResource) -> AccessPolicy:
    """Return a host's policy, without its users if pic has only their ids."""
    if live.get_knowledge(Part.USERS).basis is Basis.UNKNOWN:
        return replace(live.policy, users=())
    return live.policy


def lacks_only_ways_in(expected: ExpectedAccess, actual: AccessPolicy) -> bool:
    """Say whether a serving host has obstacles, and admits nobody extra in spite of them."""
    if expected.reduced is None or is_closed(actual):
        return False
    return not _find_shortfall(replace(expected, policy=expected.reduced), actual)


def is_closed(policy: AccessPolicy) -> bool:
    """Say whether a host lets nobody in, because it is blocked or disabled."""
    return policy.blocked or not policy.enabled


def _describe_unread_access(expected: ExpectedAccess, live: LiveResource) -> str:
    """Describe what pic could not read of a host, if that may defeat a protection; else empty."""
    rules = live.get_knowledge(Part.RULES)
    block = live.get_knowledge(Part.BLOCKED)
    if why := live.access.why or live.ambiguity:
        return f"pic does not know who gets in: {why}"
    if block.basis is Basis.UNKNOWN and expected.policy.blocked:
        return f"pic cannot read whether it is blocked: {block.why}"
    do_rules_matter = live.policy.has_login or expected.policy.rules
    if rules.basis is Basis.UNKNOWN and do_rules_matter and not is_closed(live.policy):
        return f"pic cannot read its rules, which may let anyone in: {rules.why}"
    for part in _select_lists_to_compare(expected.policy, live.policy):
        members = live.get_knowledge(part)
        if members.basis is Basis.UNKNOWN:
            return f"pic cannot read its {PART_LABELS[part]}: {members.why}"
    return ""


def _select_lists_to_compare(asked: AccessPolicy, actual: AccessPolicy) -> list[Part]:
    """Return the expected lists of roles, users and addresses by which visitors can log in now."""
    if is_closed(actual) or not asked.has_login:
        return []
    in_use = [*MEMBERS] if actual.sso else []
    if actual.emails is not None:
        in_use.append(Part.EMAILS)
    return [part for part in in_use if part in asked.managed]


def _make_obstacle_problem(
    cause: Cause, actual: AccessPolicy, facts: tuple[str, ...]
) -> HostProblem:
    if cause.facts:
        cause = replace(cause, facts=(*cause.facts, *facts))
    gap = replace(make_gap(cause), is_unapplied=True)
    if cause.reason == Reason.SECRET_UNUSABLE and actual.credentials:
        # The host keeps a login that pic cannot compare with its Secret. Nobody can accept that,
        # because no run would see the password change.
        return replace(gap.without_facts(), risk=Risk.UNVERIFIED)
    return gap


def _find_shortfall(expected: ExpectedAccess, actual: AccessPolicy) -> Cause | None:
    """Return the most telling way in which a host admits too many visitors, with all facts."""
    asked = expected.policy
    found: list[tuple[str, Sequence[str]]] = []
    if missing := name_missing_protection(asked, actual):
        found.append((f"it lacks the {missing} that it should have", [formats.FACT_MISSING]))
    if widenings := _list_extra_ways_in(expected, actual):
        limit = "pic has allowed" if expected.is_deployed else "its annotations ask for"
        ways_in = format_first_names(list(map(_describe_way_in, widenings)))
        tokens = [widening.token for widening in widenings]
        found.append((f"it lets in more visitors than {limit} ({ways_in})", tokens))
    if is_bypassed(actual, asked):
        found.append(("it lets anyone in", [formats.FACT_BYPASSED]))
    for credential in asked.credentials:
        if credential in expected.outdated and credential in actual.credentials:
            text = f"its {CREDENTIALS[credential]} may not be the one that its Secret has now"
            found.append((text, [credential]))
    if not found:
        return None
    return Cause("", found[0][0], facts=tuple(fact for _, facts in found for fact in facts))


def name_missing_protection(asked: AccessPolicy, actual: AccessPolicy) -> str:
    """Return the name of a protection that is asked for and absent, such as `login`; else empty."""
    if asked.blocked and not actual.blocked:
        return "block"
    if asked.private and not actual.private:
        return "private visibility"
    if asked.has_login and not actual.has_login:
        return next((CREDENTIALS[credential] for credential in asked.credentials), "login")
    return ""


def _list_extra_ways_in(expected: ExpectedAccess, actual: AccessPolicy) -> list[Widening]:
    """Return the login methods, members and rules by which unexpected visitors get in."""
    asked = expected.policy
    parts = set(LOGINS) if asked.has_login else set()
    if expected.needs_login or asked.rules:
        parts.add(Part.RULES)
    allowed = replace(asked.with_unmanaged_from(actual), rules=asked.rules)
    if expected.requires_login and not asked.has_login:
        allowed = allowed.with_parts_from(actual, LOGINS)
    # Where no login is expected, an `allow` matters only if it gets past a `deny`.
    allowed = replace(allowed, was_read_without_login=not allowed.has_login)
    widenings = find_widenings(allowed, actual)
    return [widening for widening in widenings if widening.part in parts]


def _describe_way_in(widening: Widening) -> str:
    """Name a live host's extra way in, such as `role Devs` or `extra rule allow path /x`."""
    # Nobody need have edited the host: a rule is also extra once the annotation has dropped it.
    match widening.edit:
        case RuleAdded(rule):
            return f"extra rule {rule}"
        case RuleRemoved(rule):
            return f"missing rule {rule}"
        case WayInAdded(member):
            return formats.format_way_in(widening.part, member)
        case _:
            return widening.token


def format_first_names(names: Sequence[str]) -> str:
    """Return the first few names joined by commas, with the count of the others."""
    return text.format_first_names(names, _MOST_NAMED)
