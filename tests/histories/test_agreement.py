"""Shows that a history fails if one report gives a host another state than the others do."""

import pytest

from pic.planning.explain.explanation import Explanation
from pic.report.plans import accounts, tables
from pic.run.context import RunContext
from pic.watch.status import probes
from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Up

# In the end, a is held, b is kept and c is refused.
HISTORY = [
    Apply("red/a", {"sso": "true"}),
    Apply("red/b", {"sso": "true"}),
    Up(),
    Apply("red/a"),
    Apply("red/b", {"sso": "true", "tunnel-name": "nowhere"}),
    Apply("red/c", {"sso": "true", "tunnel-name": "nowhere"}),
    Up(),
]


def list_symptoms():
    with new_world() as world:
        for step in HISTORY:
            world.do(step)
    return [violation.symptom for violation in world.violations]


def test_the_reports_agree_on_a_held_a_kept_and_a_refused_host():
    assert list_symptoms() == []


@pytest.mark.parametrize(
    ("report", "fault"),
    [
        ("status", (accounts, "select_waiting", lambda _: {})),
        ("explain", (Explanation, "is_kept", False)),
        ("plan", (tables, "WAITING", ())),
        ("up", (RunContext, "refused_count", 0)),
        ("the metric", (probes, "count_hosts", lambda *_: {("pangolin-api", "held"): 2})),
    ],
)
def test_a_report_with_a_state_of_its_own_is_found(report, fault, monkeypatch):
    monkeypatch.setattr(*fault)

    [symptom] = list_symptoms()

    assert symptom.startswith(f"{report} and the page")
