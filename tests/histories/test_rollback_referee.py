"""The referee demands that a slip locks nobody out for longer than it lasts."""

import pytest

from tests.histories import replaying
from tests.histories.choosing_edits import EXPLICIT, SLIPS, STRICTER_RULES
from tests.histories.steps import Apply, Backend, Edit, Filter, Set, Up, UseOperator
from tests.histories.test_edit_referee import list_violations

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("whole", "slip"), SLIPS)
def test_the_referee_notices_a_rollback_that_is_held(whole, slip):
    history = [EXPLICIT, Apply("red/a", whole), Up(), Apply("red/a", slip), Up()]
    history += [Backend("red", exists=False), Up(), Backend("red", exists=True)]
    history.append(Apply("red/a", whole))

    assert list_violations(history, {}) == []
    (violation,) = list_violations(history, {"autoApprove": "none"})
    assert violation.symptom == "a rollback does not restore access"


def test_the_referee_judges_a_stricter_list_from_the_dashboard():
    history = [Apply("red/a", {"rules": f"- {STRICTER_RULES[0]}"}), Up()]

    world = replaying.replay([*history, Edit("a", "rules", STRICTER_RULES), Up(), Up()])

    assert not world.violations, replaying.account(world)
    assert world.referee.met["a stricter list from the dashboard is held"]


@pytest.mark.parametrize("way", [{"through": True}, {"route": "gateway"}], ids=str)
@pytest.mark.parametrize("start", [[], [UseOperator()]], ids=["api", "operator"])
def test_the_referee_judges_a_held_login_behind_an_address_list(start, way):
    history = [*start, Set({"hostPolicy": {"red": ("*.example.com",)}}), Filter("red/a", "list")]
    history += [Apply("red/a", {"sso": "true"}, **way), Up()]

    world = replaying.replay([*history, Apply("red/a", **way), Up()])

    assert not world.violations, replaying.account(world)
    assert world.referee.met["a host with an address list keeps its login"]
    assert world.referee.sights["a"].visits
