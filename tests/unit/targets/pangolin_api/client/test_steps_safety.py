"""Every change of access together with a change of targets: who passes at each moment, and where.

At no moment may a visitor pass to a backend who passes to it neither before nor after. A host that
is reachable before and after is reachable at every moment. Both hold, too, if pic is killed after
any request and begins again.
"""

from dataclasses import replace
from itertools import product
from typing import Any

import pytest

from pic.targets.pangolin_api.client.model import PangolinRule, Wanted
from tests.support.examples import SCALE
from tests.support.pangolin_client import wanted
from tests.support.passages import IP, A, B, bench, check, check_killed

EMAILS: tuple[frozenset[str], ...] = (frozenset(), frozenset([A]), frozenset([A, B]))
ACCEPT, DROP = PangolinRule(1, "ACCEPT", "IP", IP), PangolinRule(1, "DROP", "IP", IP)
RULES: tuple[tuple[PangolinRule, ...], ...] = (
    (),
    (ACCEPT,),
    (DROP,),
    (DROP, PangolinRule(2, "ACCEPT", "CIDR", "0.0.0.0/0")),
    (PangolinRule(0, "PASS", "IP", IP), DROP),
)


def states(
    rules: tuple[tuple[PangolinRule, ...], ...], **fields: tuple[object, ...]
) -> list[Wanted]:
    names = ("sso", "emails", "rules", *fields)
    values = product((True, False), EMAILS, rules, *fields.values())
    chosen: list[dict[str, Any]] = [dict(zip(names, choice, strict=True)) for choice in values]
    return [wanted(**choice) for choice in chosen]


@pytest.mark.slow
@pytest.mark.parametrize("sso", [True, False])
@pytest.mark.parametrize("emails", EMAILS)
def test_no_change_of_login_and_rules_lets_anyone_else_pass(
    sso: bool,  # noqa: FBT001 - a parameter of the test
    emails: frozenset[str],
) -> None:
    table = bench()
    for rules, after in product(RULES, states(RULES)):
        check(table, wanted(sso=sso, emails=emails, rules=rules), after)


@pytest.mark.slow
def test_no_change_of_block_and_state_lets_anyone_else_pass() -> None:
    table = bench()
    flags: dict[str, tuple[object, ...]] = {"block": (True, False), "enabled": (True, False)}
    for before, after in product(states(RULES[:1], **flags), repeat=2):
        check(table, before, after)


@pytest.mark.slow
def test_a_host_that_has_lost_its_targets_can_make_every_change_too() -> None:
    table = bench()
    for before, after in product(states(RULES[:3]), repeat=2):
        check(table, replace(before, targets=()), after)


@pytest.mark.slow
@pytest.mark.parametrize("sent", range(1, 6))
def test_no_one_else_passes_if_pic_is_killed_and_begins_again(sent: int) -> None:
    table = bench()
    pairs = list(product(states(RULES[:3]), repeat=2))[:: max(1, 5 // SCALE)]
    cut = [check_killed(table, before, after, sent) for before, after in pairs]
    assert any(cut)
