"""Tests where the engine's preview differs from a plan."""

import pytest

from pic.engine.outcome.agreement import Agreement, Preview, compare_with_plan
from pic.engine.outcome.events import Outcome
from tests.support.deployed import A, B, C, make_context, make_live, urn, wanted

GONE = "gone.example.com"
# A gets a login, B is removed, and C stays.
CONTEXT = make_context(
    tuple(make_live(wanted(host)) for host in (A, B, C)), (wanted(A, sso=True), wanted(C))
)


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ({"update": [A], "delete": [B]}, Agreement()),
        ({"update": [A, C], "import": [C], "delete": [B, GONE]}, Agreement()),
        ({"same": [A, B, C]}, Agreement(missed=(A, B))),
        ({"update": [B], "delete": [A]}, Agreement(missed=(A, B))),
        ({"update": [A], "delete": [B, C], "create": [GONE]}, Agreement(unplanned=(C, GONE))),
    ],
)
def test_each_host_needs_a_step_of_the_planned_kind(steps, expected):
    outcome = Outcome(steps={operation: [*map(urn, hosts)] for operation, hosts in steps.items()})

    assert compare_with_plan(CONTEXT, Preview(outcome), ()) == expected


def test_a_change_that_the_engine_was_not_asked_about_is_unchecked():
    answer = Preview(Outcome(), skipped=frozenset({A, C}))

    assert compare_with_plan(CONTEXT, answer, [B]) == Agreement(unchecked=(A, B))
