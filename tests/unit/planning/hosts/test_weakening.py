"""Tests that a change which lets anyone else pass never goes without a phrase that says so."""

from itertools import permutations, product

import pytest

from dev.pangolin_api import Visitor
from dev.pangolin_api.visitors import Gate
from pic.model.access import OPENNESS, Access, AccessRule, rule
from pic.model.plan import HttpConfig, Resource, Spec
from pic.planning.hosts import weakening
from pic.planning.hosts.weakening import Posture

RULES = [rule(f"{action} ip {ip}") for action in OPENNESS for ip in ("10.0.0.1", "10.0.0.2")]
RULES += [rule(f"{action} cidr 10.0.0.0/8") for action in OPENNESS]
LISTS = [(), *((it,) for it in RULES), *permutations(RULES, 2)]
LONG = [*LISTS, *permutations(RULES, 3)]
VISITORS = [Visitor(ip) for ip in ("10.0.0.1", "10.0.0.2", "10.0.0.3", "192.0.2.1")]
WORDS = {"allow": "ACCEPT", "deny": "DROP", "pass": "PASS"}
ORDER = ("denied", "login", "open")


def outcomes(rules: tuple[AccessRule, ...], *, login: bool) -> list[int]:
    """Return how far each visitor gets on the server, the least being 0."""
    sent = tuple((WORDS[it.action], it.match.upper(), it.value) for it in rules)
    gate = Gate("login" if login else "open", sent)
    return [ORDER.index(gate.reach("/", visitor)) for visitor in VISITORS]


def posture(rules: tuple[AccessRule, ...], *, sso: bool) -> Posture:
    return Posture(sso, Access(rules=rules))


@pytest.mark.parametrize("sso", [False, True])
def test_whoever_gets_further_by_other_rules_is_said(sso: bool) -> None:  # noqa: FBT001
    reached = {rules: outcomes(rules, login=sso) for rules in LONG}
    silent = [
        (before, after)
        for before, after in product(LISTS, LONG)
        if any(new > old for old, new in zip(reached[before], reached[after], strict=True))
        and not weakening.phrases(posture(before, sso=sso), posture(after, sso=sso))
    ]

    assert silent == []


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([], ["deny ip 10.0.0.1"]),
        (["allow ip 10.0.0.1"], []),
        (["allow ip 10.0.0.1", "deny ip 10.0.0.2"], ["deny ip 10.0.0.2", "allow ip 10.0.0.1"]),
        (["allow cidr 10.0.0.0/8"], ["pass cidr 10.0.0.0/8"]),
        (["pass path /x"], []),
    ],
)
def test_what_only_closes_needs_no_word(before: list[str], after: list[str]) -> None:
    old, new = (posture(tuple(map(rule, lines)), sso=True) for lines in (before, after))

    assert weakening.phrases(old, new) == ()


def test_rules_that_close_a_public_host_may_have_exceptions() -> None:
    rules = (rule("allow cidr 10.0.0.0/8"), rule("deny country ALL"))

    assert weakening.phrases(posture((), sso=False), posture(rules, sso=False)) == ()


def test_members_count_only_with_a_login() -> None:
    roles = Access(roles=("Devs",))

    assert weakening.phrases(Posture(sso=False, access=Access()), Posture(True, roles)) == ()  # noqa: FBT003
    assert weakening.phrases(
        Posture(sso=False, access=Access(emails=("a@example.com",))),
        Posture(sso=True, access=Access(roles=("Devs",), emails=())),
    ) == ("role Devs added",)


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (Access(roles=("A", "B")), Access(roles=("B", "C")), Access(roles=("B",))),
        (
            Access(rules=(rule("deny ip 10.0.0.1"),)),
            Access(rules=(rule("deny ip 10.0.0.2"),)),
            Access(rules=(rule("deny ip 10.0.0.1"),)),
        ),
    ],
)
def test_what_waits_leaves_only_what_both_let_pass(
    before: Access, after: Access, expected: Access
) -> None:
    kept = strict(Posture(sso=True, access=before), HttpConfig(sso=True), after)

    assert (kept.http.sso, kept.access) == (True, expected)


def test_an_address_of_a_domain_that_passed_is_not_new() -> None:
    before = Posture(sso=False, access=Access(emails=("*@example.com",)))
    after = Posture(sso=False, access=Access(emails=("a@example.com", "b@example.org")))

    assert weakening.phrases(before, after) == ("email b@example.org added",)
    assert strict(before, HttpConfig(), after.access).access.emails == ("a@example.com",)


def test_a_whitelist_that_waits_never_opens_the_host() -> None:
    emails = Access(emails=("a@example.com",))

    instead = strict(Posture(sso=True, access=Access()), HttpConfig(sso=False), emails)
    other = strict(
        Posture(sso=False, access=Access(emails=("b@example.com",))), HttpConfig(sso=False), emails
    )

    assert (instead.http.sso, instead.access.emails) == (True, ())
    assert (other.http.sso, other.access.emails) == (False, ("b@example.com",))


def strict(before: Posture, http: HttpConfig, access: Access) -> Spec:
    planned = Resource("a.example.com", "prod", "a", (), {}, Spec(http=http, access=access))
    return weakening.as_strict(planned, before).spec
