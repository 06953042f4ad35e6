"""Changes of many rules: who passes at each moment, whatever comes, goes and changes places."""

from itertools import permutations
from random import Random

import pytest

from pic.targets.pangolin_api.client.model import PangolinRule
from tests.support.examples import SCALE
from tests.support.pangolin_client import wanted
from tests.support.passages import IP, bench, check, check_killed

KINDS = [
    (action, match, value)
    for action in ("ACCEPT", "DROP", "PASS")
    for match, value in (("IP", IP), ("CIDR", "0.0.0.0/0"))
]
LISTS = [chosen for count in range(4) for chosen in permutations(KINDS, count)]


def numbered(kinds: tuple[tuple[str, str, str], ...]) -> tuple[PangolinRule, ...]:
    return tuple(PangolinRule(at, *kind) for at, kind in enumerate(kinds, 1))


@pytest.mark.random
@pytest.mark.slow
@pytest.mark.parametrize("before", [True, False])
@pytest.mark.parametrize("after", [True, False])
def test_no_change_of_rules_lets_anyone_else_pass(before: bool, after: bool) -> None:  # noqa: FBT001
    # Every pair would be 24,000 changes; these are other ones than in the tests of login and rules.
    dice, table = Random(15), bench()  # noqa: S311 - no secret
    for _ in range(150 * SCALE):
        old, new = (numbered(dice.choice(LISTS)) for _ in range(2))
        check(table, wanted(sso=before, rules=old), wanted(sso=after, rules=new))


def test_a_pass_that_opens_and_closes_at_once_takes_the_accepts_below_away_for_a_moment() -> None:
    kinds = (("ACCEPT", "IP", IP), ("DROP", "CIDR", "0.0.0.0/0"))
    table = bench()
    table.bring(wanted(rules=numbered(kinds)))
    health = ("PASS", "PATH", "/health")

    sent = [
        f"{it.method} {it.action}" for it in table.plan(wanted(rules=numbered((health, *kinds))))
    ]

    create, delete = "PUT createResourceRule", "DELETE deleteResourceRule"
    assert sent == [delete, create, create]


@pytest.mark.random
@pytest.mark.slow
def test_no_one_else_passes_if_pic_is_killed_among_rules_and_begins_again() -> None:
    dice, table = Random(16), bench()  # noqa: S311 - no secret
    cut = 0
    for _ in range(125 * SCALE):
        old, new = (numbered(dice.choice(LISTS)) for _ in range(2))
        before, after = wanted(rules=old), wanted(sso=dice.random() < 0.5, rules=new)
        cut += check_killed(table, before, after, dice.randrange(1, 7))
    assert cut > 25 * SCALE
