"""Checks `find_widenings` and `restrict_policy` against the judge.

The checks cover all pairs of small sets of policies.
"""

from dataclasses import replace
from functools import cache
from itertools import permutations, product

import pytest

from pic.model.access_control.access import OPENNESS
from pic.model.access_control.policy import OPEN, AccessLevel, AccessPolicy, Part
from pic.model.access_control.widening import find_widenings, may_narrow_rules, restrict_policy
from tests.support.policies import CREDENTIALS, REQUESTS, admitted, rules

STAMP = "apps/door 1 1"
SUBJECTS = ("ip 10.0.0.1", "cidr 10.0.0.0/16", "path /*")
RULES = rules(*(f"{action} {it}" for action in OPENNESS for it in SUBJECTS))
LISTS = [(), *((it,) for it in RULES), *permutations(RULES, 2)]
LOGIN = AccessPolicy(sso=True)

SSO = [{}, {"sso": True}, *({"sso": True, "roles": it} for it in (("Devs",), ("Devs", "Ops")))]
SSO += [{"roles": ("Ops",)}, {"sso": True, "users": ("ann",)}]
EMAILS = [None, (), ("a@example.com",), ("*@example.com",), ("a@example.com", "c@example.org")]
LOCKS = [{}, {"password": STAMP}, {"password": ""}, {"password": STAMP, "pincode": STAMP}]
LOCKS += [{"basic_auth": STAMP, "links": 1}]
OTHERS = [{}, {"enabled": False}, {"blocked": True}, {"certificate": True}]
SOME_RULES = [
    (),
    rules("allow path /admin/*"),
    rules("deny path /admin/*"),
    rules("allow cidr 10.0.0.0/16", "deny path /*"),
]
UNIVERSES = {
    "logins": [AccessPolicy(emails=it, **a, **b) for a, it, b in product(SSO, EMAILS, LOCKS)],
    "rules": [AccessPolicy(rules=it, sso=sso) for it, sso in product(LISTS, (False, True))],
    "mixed": [
        *(
            AccessPolicy(rules=it, **a, **b, **c)
            for it, a, b, c in product(SOME_RULES, SSO[:3], LOCKS[:2], OTHERS)
        ),
        *(AccessPolicy(private=True, **a, **b) for a, b in product(SSO[1:4], OTHERS[:3])),
    ],
}
every_universe = pytest.mark.parametrize("universe", UNIVERSES)


@cache
def _admitted(universe, policy):
    fields = dict(policy)
    credentials = CREDENTIALS[:2] if universe == "rules" else CREDENTIALS
    return admitted(
        AccessPolicy(**fields), credentials, REQUESTS[: 1 if universe == "logins" else None]
    )


def who(universe, policy):
    return _admitted(universe, tuple((part.value, getattr(policy, part)) for part in Part))


def pairs(universe):
    # No change by pic gives a host a password that someone else has set.
    return (
        (before, after)
        for before, after in product(UNIVERSES[universe], repeat=2)
        if after.password != "" or before.password == ""
    )


def tokens(before, after):
    return [it.token for it in find_widenings(before, after)]


@pytest.mark.slow
@every_universe
def test_whoever_gets_in_anew_has_a_widening(universe):
    silent = [
        (before, after)
        for before, after in pairs(universe)
        if not who(universe, after) <= who(universe, before) and not find_widenings(before, after)
    ]

    assert silent[:1] == []


@pytest.mark.slow
@every_universe
def test_a_restricted_change_opens_nothing_and_is_the_same_in_the_next_run(universe):
    for before, wanted in pairs(universe):
        kept = restrict_policy(before, wanted)

        assert who(universe, kept) <= who(universe, before), (before, wanted)
        assert find_widenings(before, kept) == [], (before, wanted)
        is_narrowed = may_narrow_rules(before)
        assert is_narrowed or kept.rules in (before.rules, wanted.rules), (before, wanted)
        assert tokens(restrict_policy(kept, wanted), wanted) == tokens(kept, wanted), (
            before,
            wanted,
        )


@pytest.mark.slow
def test_a_restricted_login_lets_in_those_who_pass_before_and_after_or_else_stays():
    for before, wanted in pairs("logins"):
        kept = who("logins", restrict_policy(before, wanted))
        old, new = who("logins", before), who("logins", wanted)
        shares_a_method = (
            (before.sso and wanted.sso)
            or None not in (before.emails, wanted.emails)
            or wanted.emails == ()
            or before.credentials.items() & wanted.credentials.items()
        )

        if any(
            not stamp and wanted.credentials.get(lock) for lock, stamp in before.credentials.items()
        ):
            # A password from the dashboard stays while its replacement waits.
            assert old & new <= kept <= old, (before, wanted)
        elif shares_a_method or not before.has_login:
            assert kept == old & new, (before, wanted)
        elif find_widenings(before, wanted):
            assert kept - _by_link(kept) == old - _by_link(old), (before, wanted)


def _by_link(visitors):
    return {it for it in visitors if "link" in CREDENTIALS[it[0]]}


@pytest.mark.slow
def test_a_block_and_a_first_login_arrive_whatever_else_waits():
    for before, wanted in pairs("mixed"):
        kept = restrict_policy(before, wanted)

        assert kept.blocked == (before.blocked or wanted.blocked)
        assert kept.has_login == (before.has_login or wanted.has_login)


@pytest.mark.slow
@pytest.mark.parametrize("sso", [False, True])
def test_whoever_gets_further_by_longer_lists_of_rules_has_a_widening(sso):
    short = [AccessPolicy(rules=it, sso=sso) for it in LISTS]
    long = [AccessPolicy(rules=it, sso=sso) for it in permutations(RULES, 3)]
    seen = {it.rules: who("rules", it) for it in (*short, *long)}

    for before, after in (*product(short, long), *product(long, short)):
        assert seen[after.rules] <= seen[before.rules] or find_widenings(before, after)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([], ["deny ip 10.0.0.1"]),
        (["allow ip 10.0.0.1"], []),
        (["allow ip 10.0.0.1", "deny ip 10.0.0.2"], ["deny ip 10.0.0.2", "allow ip 10.0.0.1"]),
        (["allow cidr 10.0.0.0/8"], ["pass cidr 10.0.0.0/8"]),
        (["pass path /x"], []),
        (["allow cidr 10.0.0.0/8", "deny path /*"], ["allow cidr 10.1.0.0/16", "deny path /*"]),
        (["allow path /api/*"], ["allow path /api/health"]),
    ],
)
def test_rules_that_only_close_are_no_widening(before, after):
    assert tokens(replace(LOGIN, rules=rules(*before)), replace(LOGIN, rules=rules(*after))) == []


def test_rules_that_close_a_public_host_may_have_exceptions():
    assert tokens(OPEN, AccessPolicy(rules=rules("allow cidr 10.0.0.0/8", "deny path /*"))) == []


@pytest.mark.parametrize(
    ("before", "wanted"),
    [
        (["deny ip 10.0.0.1"], ["deny ip 10.0.0.2"]),
        (["allow ip 10.0.0.1"], ["allow ip 10.0.0.2"]),
        (["allow cidr 10.1.0.0/16"], ["allow cidr 10.0.0.0/8"]),
        (["allow path /a"], ["deny ip 10.0.0.1", "allow path /a", "allow path /b"]),
    ],
)
def test_a_list_from_the_dashboard_stays_whole_while_a_wider_one_waits(before, wanted):
    old, new = (replace(LOGIN, rules=rules(*it)) for it in (before, wanted))

    assert restrict_policy(old, new) == old


def test_a_list_that_only_closes_arrives_while_a_role_waits():
    wanted = replace(LOGIN, roles=("Devs",), rules=rules("deny path /admin/*"))

    assert restrict_policy(LOGIN, wanted) == replace(wanted, roles=())


def test_a_first_login_and_a_block_arrive_while_a_list_waits():
    before = AccessPolicy(rules=rules("deny path /admin/*"))

    assert restrict_policy(before, replace(LOGIN, blocked=True)) == replace(
        before, sso=True, blocked=True
    )


def test_a_rotation_is_no_widening_but_replacing_the_password_of_others_is():
    assert tokens(AccessPolicy(password=STAMP), AccessPolicy(password="apps/other 2 7")) == []  # noqa: S106
    assert tokens(AccessPolicy(password=""), AccessPolicy(password=STAMP)) == ["password replaced"]


def test_what_others_have_set_does_not_become_pics_by_a_hold():
    before = AccessPolicy(password="", rules=rules("deny path /admin"))
    wanted = before.with_part(Part.PASSWORD, STAMP).with_part(Part.RULES, ())

    assert restrict_policy(before, wanted) == before


def test_unread_rules_widen_only_if_a_change_discards_them():
    before = replace(LOGIN, unknown={Part.RULES: "the key may not listResourceRules"})

    assert find_widenings(before, replace(before, blocked=True)) == []
    [found] = find_widenings(before, before.with_part(Part.RULES, rules("deny path /x")))
    assert "listResourceRules" in str(found)
    assert restrict_policy(before, LOGIN) == before
    assert find_widenings(replace(LOGIN, remembered=frozenset({Part.RULES})), LOGIN) == []


def test_a_shared_policy_and_a_client_certificate_cannot_go_unsaid():
    assert tokens(AccessPolicy(certificate=True, shared=3), OPEN) == [
        "client certificate no longer needed",
        "shared policy 3 detached",
    ]


@every_universe
def test_a_host_is_called_public_only_if_an_anonymous_visitor_gets_in(universe):
    for policy in UNIVERSES[universe]:
        anonymous = {it[1:3] for it in who(universe, policy) if it[0] == 0 and not any(it[3:])}
        is_closed = policy.level in {AccessLevel.LOGIN, AccessLevel.BLOCKED, AccessLevel.OFF}

        assert not (is_closed and anonymous), policy
        assert anonymous or policy.level is not AccessLevel.PUBLIC, policy
