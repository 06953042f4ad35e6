"""The referee notices a green run that hides a stale path, and an opening without an approval."""

import pytest

from pic.planning import troubles
from pic.planning.guard import judge
from pic.planning.guard.findings.lost_opt_outs import OptOuts
from tests.histories import replaying
from tests.histories.first_openings import OPT_OUT_LOST, SIGN_LOST
from tests.histories.steps import PLATFORM, Apply, Gateway, Serve, Up
from tests.support.visits import AUTH_URL

pytestmark = pytest.mark.slow

ROOT = [Apply("blue/c"), Serve("route", ("/ web",)), Up()]
APPROVAL = [Up(), Up(acknowledge="all")]
STALE = [*ROOT, Serve("route", ("/ green",), {"backend-scheme": "maybe"}), Up()]
UNHIDDEN = [*ROOT, Serve("route", ("/ web", "/admin method")), Up()]
LOST_SIGN = [
    *(*ROOT, Serve("first", ("/admin api",), AUTH_URL), Up()),
    *(Serve("first", ("/admin api",)), *APPROVAL),
]
LOST_OPT_OUT = [
    *(Apply("blue/c"), Serve("route", ("/ web",)), Gateway(PLATFORM, {"enabled": "false"}), Up()),
    *(Gateway(PLATFORM, {}), *APPROVAL),
]
STALE_PATH = "a path does not lead where its source says"


def list_symptoms(history):
    return " ".join(map(str, replaying.replay(history).violations))


@pytest.mark.parametrize(
    ("history", "met"),
    [
        (STALE, STALE_PATH),
        (UNHIDDEN, STALE_PATH),
        (LOST_SIGN, SIGN_LOST),
        (LOST_OPT_OUT, OPT_OUT_LOST),
    ],
)
def test_pic_breaks_no_invariant(history, met):
    world = replaying.replay(history, repeats=True)

    assert (world.violations, world.referee.met[met] > 0) == ([], True)


@pytest.mark.parametrize("history", [STALE, UNHIDDEN])
def test_a_green_run_with_a_stale_path_is_noticed(history, monkeypatch):
    monkeypatch.setattr(troubles, "is_answered", lambda *_: False)

    assert STALE_PATH in list_symptoms(history)


def test_a_path_that_opens_with_the_loss_of_its_sign_is_noticed(monkeypatch):
    monkeypatch.setattr(judge, "find_lost_signs", lambda *_: ())

    assert "never public opens" in list_symptoms(LOST_SIGN)


def test_a_route_that_opens_with_the_loss_of_an_opt_out_is_noticed(monkeypatch):
    monkeypatch.setattr(OptOuts, "find_changes", lambda *_: ())

    assert "has not opted in" in list_symptoms(LOST_OPT_OUT)


def test_a_host_without_another_path_stays_blocked_while_its_first_opening_is_held():
    switch = [Serve("first", ("/ green",), AUTH_URL), Up(), Serve("first", ("/ green",))]
    history = [Apply("blue/c"), Serve("first", ("/ web",)), Up(), *switch, *APPROVAL]

    assert replaying.replay(history, repeats=True).violations == []
