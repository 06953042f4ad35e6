"""What pic says about the path of a rule is true under both of Pangolin's readings."""

from dataclasses import replace
from functools import cache
from itertools import product
from random import Random

import pytest

from dev.pangolin_api import V1_22, V1_27
from dev.pangolin_api.visitors import Gate, Visitor
from pic.model.access_control.access import OPENNESS
from pic.model.access_control.coverage import Coverage, measure_coverage
from pic.model.access_control.policy import AccessLevel, AccessPolicy, opens_host
from pic.model.access_control.rule_proof import admits_no_more
from pic.model.access_control.shadowed_rules import find_shadowed_rules
from pic.model.access_control.widening import find_widenings
from pic.model.proxies import MatchKind, PathMatch
from pic.planning.hosts import protections
from pic.planning.hosts.proxies import strangers
from tests.support.policies import rules


def make_login(text):
    return AccessPolicy(sso=True, rules=rules(*text.split(", ")))


@pytest.mark.parametrize(
    "rest", ["../*", "./*", "..", "%2e%2E/*", ".%2e/*", "..%2f*", "%2A", "%252e%252e/*"]
)
def test_an_ambiguous_path_may_match_every_request_or_none(rest):
    ambiguous = make_login(f"allow path /share/{rest}")

    assert ambiguous.label == protections.describe_policy(ambiguous) == "public"
    assert find_widenings(make_login("allow path /share/*"), ambiguous)
    assert find_widenings(ambiguous, make_login("allow path /share/x"))
    assert find_widenings(make_login(f"deny path /share/{rest}"), make_login("deny path /share/*"))


@pytest.mark.parametrize("rest", [".well-known/*", "...", "a..b", "my%20files/*", "%2Ehidden"])
def test_other_dots_and_escapes_stay_in_their_folder(rest):
    narrower = make_login(f"allow path /share/{rest}")

    assert narrower.label == "login-or-rule"
    assert not find_widenings(make_login("allow path /share/*"), narrower)


def test_an_ambiguous_path_cancels_no_login_and_changes_no_digest():
    policy = make_login("allow path /share/../*")

    assert (policy.level, measure_coverage(policy)) == (AccessLevel.LOGIN_OR_RULE, Coverage.WHOLE)
    assert protections.describe_for_digest(policy) == "login"
    assert opens_host(policy, replace(policy, sso=False))
    assert not opens_host(policy, policy)


@pytest.mark.parametrize(
    ("old", "new", "is_stricter"),
    [
        ("/tax%20returns/*", "/tax*returns/*", True),
        ("/b%C3%BCro", "/b*ro/*", True),
        ("/tax%20returns", "/tax*20returns", False),
        ("/admin", "/%61dmin", False),
        ("/a%0Ab", "/a*b", False),
    ],
)
def test_a_denial_replaces_another_only_if_it_does_so_under_both_readings(old, new, is_stricter):
    widenings = find_widenings(make_login(f"deny path {old}"), make_login(f"deny path {new}"))

    assert (not widenings) == is_stricter


@pytest.mark.parametrize(("path", "is_reached"), [("/my%20files/*", True), ("/my*/*", False)])
def test_a_denial_with_an_escape_keeps_nobody_from_a_route(path, is_reached):
    policy = AccessPolicy(rules=rules(f"deny path {path}"))
    route = PathMatch(kind=MatchKind.ELEMENTS, path="/my%20files")

    assert strangers.can_reach([route], policy) == is_reached


# The property

PLAIN = ("a", "b", "*", "*", "a*", "a*b", "*20b")
ESCAPED = ("a%20b", "%61", "a%20*", "a%3F*", "a%0Ab")
AMBIGUOUS = (".", "..", "..", "%2e%2E", "%2A", "a%2Fb", "a%2520b")
# A request is decoded twice, so a percent sign arrives only if it is encoded twice.
REQUESTED = ("a", "b", "ab", "a%20b", "a%252520b", "%252561", "a%0Ab")
PATHS = ["/" + "/".join(parts) for size in range(3) for parts in product(REQUESTED, repeat=size)]
PATHS += ["/a/a/b", "/a/b/a%20b", "/b/a/b"]


@cache
def find_fitting(pattern):
    """Return each path that a rule fits in the simulated Pangolin, together with the reading."""
    gates = (Gate("open", (("DROP", "PATH", pattern),), version=it) for it in (V1_22, V1_27))
    visitor = Visitor()
    return {
        (gate.version > V1_22, path)
        for gate, path in product(gates, PATHS)
        if gate.reach(path, visitor) == "denied"
    }


def decide_requests(listed):
    """Return how far each request gets under each reading, as a position in `OPENNESS`."""
    outcomes = dict.fromkeys(product((False, True), PATHS), OPENNESS.index("pass"))
    for rule in reversed(listed):
        outcomes |= dict.fromkeys(find_fitting(rule.value), OPENNESS.index(rule.action))
    return outcomes


def draw_segment(random):
    return random.choice(random.choice((PLAIN, PLAIN, ESCAPED, AMBIGUOUS)))


def draw_line(random):
    return (
        f"{random.choice(OPENNESS)} path /{draw_segment(random)}{random.choice(('', '/*', '/*'))}"
    )


def draw_pair(random):
    """Return a list, and the same list with one rule edited, added, moved or removed."""
    old = [draw_line(random) for _ in range(random.randint(1, 3))]
    position = random.randrange(len(old))
    head, first, *rest = old[position].split("/")
    replacements = (
        [],
        ["/".join((head, draw_segment(random), *rest))],
        ["/".join((head, first, draw_segment(random), *rest))],
        [draw_line(random), old[position]],
        [old[-1], old[position]],
    )
    new = [*old[:position], *random.choice(replacements), *old[position + 1 :]]
    return rules(*dict.fromkeys(old)), rules(*dict.fromkeys(new))


@pytest.mark.random
def test_no_list_counts_as_stricter_that_admits_a_further_request_under_either_reading():
    random = Random(2027)  # noqa: S311 - seeded lists
    wider_in_one_reading = proved_with_escape = 0
    for _ in range(1500):
        pair = draw_pair(random)
        for old, new in (pair, reversed(pair)):
            had, has = decide_requests(old), decide_requests(new)
            readings = {request[0] for request in has if has[request] > had[request]}
            is_proved = admits_no_more(old, new, may_have_login=True)
            if readings:
                before, after = (AccessPolicy(sso=True, rules=listed) for listed in (old, new))
                assert not is_proved, (old, new)
                assert find_widenings(before, after), (old, new)
            shadowed = find_shadowed_rules(new, has_login=True)
            assert decide_requests([rule for rule in new if rule not in shadowed]) == has, new
            wider_in_one_reading += len(readings) == 1
            proved_with_escape += is_proved and "%" in str({*old} ^ {*new})

    assert min(wider_in_one_reading, proved_with_escape) > 100
