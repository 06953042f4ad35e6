"""The rules that pic adds agree with the proof of whole lists, and need no such proof each."""

from random import Random

import pytest

from pic.model.access_control import meant_rules, rule_proof
from pic.model.access_control.access import ALLOW, parse_rule
from pic.planning.hosts import rule_doubts

PATHS = ("/a*", "/a/*", "/a/b*", "/a/b/*", "/a/b/c", "/b*", "/b/x/*", "/*", "/a")
MATCHES = (*(f"path {path}" for path in PATHS), "cidr 10.0.0.0/8", "cidr 0.0.0.0/0", "cidr ::/0")


def make_lists(count):
    random = Random(1)  # noqa: S311 - seeded examples
    for _ in range(count):
        lines = (
            f"{random.choice(('allow', 'pass', 'deny'))} {random.choice(MATCHES)}"
            for _ in range(random.randint(1, 6))
        )
        yield tuple(dict.fromkeys(map(parse_rule, lines)))


@pytest.mark.random
def test_added_rules_admit_nobody_new_and_leave_each_exception_in_force():
    extended = 0
    for written in make_lists(1500):
        rules = meant_rules.with_meant_rules(written)

        assert meant_rules.select_written_rules(rules) == written
        assert rule_proof.admits_no_more(written, rules, may_have_login=True), written
        deciding = rule_proof.list_deciding_allow_rules
        assert deciding(rules) == deciding(written), written
        extended += rules != written
    assert extended > 300


@pytest.mark.parametrize("action", ["pass", "deny"])
def test_starred_rules_cost_no_more_than_the_square_of_their_number(action, monkeypatch):
    includes, calls = rule_proof.includes, []
    monkeypatch.setattr(rule_proof, "includes", lambda *pair: calls.append(pair) or includes(*pair))
    starred = (parse_rule(f"{action} path /p{number}x*") for number in range(50))

    rules = meant_rules.with_meant_rules((*starred, parse_rule(f"{ALLOW} path /*")))
    doubts = list(rule_doubts.find_doubts(rules, has_login=True))

    assert sum(doubt.added is not None for doubt in doubts) == 50
    assert len(calls) <= 10 * 50**2
