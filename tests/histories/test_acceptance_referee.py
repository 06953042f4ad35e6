"""The referee passes a green run only if each finding in it was accepted with those facts."""

import pytest

from pic.run import acceptances
from tests.histories import machine, replaying
from tests.histories.acceptances import CHECKED, INVARIANT
from tests.histories.steps import Apply, Edit, Up

pytestmark = pytest.mark.slow

HOOK = "allow path /admin"
ACCEPTED = [
    *(Apply("red/a", {"sso-roles": "Ops"}), Up(), Edit("a", "rules", (HOOK,))),
    *(Up(), Up(accept="new")),
]
GROWN = [*ACCEPTED, Edit("a", "rules", (HOOK, "allow path /*")), Up()]
RETURNED = [*ACCEPTED, Edit("a", "rules", ()), Up(), Edit("a", "rules", (HOOK,)), Up(accept="used")]
UNCOVERED = [
    *(Apply("red/a", {"sso-roles": "Ops"}), Up()),
    *(Edit("a", "rules", ("deny path /admin/*", "allow path /*")), Up(), Up(accept="new")),
    *(Edit("a", "rules", ("allow path /*",)), Apply("red/a", {"sso-roles": "Admin"}), Up()),
]


def list_broken(history):
    return {it.invariant for it in replaying.replay(history, repeats=True).violations}


@pytest.mark.parametrize("history", [ACCEPTED, GROWN, RETURNED, UNCOVERED])
def test_pic_breaks_no_invariant(history):
    world = replaying.replay(history, repeats=True)

    assert (world.violations, world.referee.met[CHECKED] > 0) == ([], True)


@pytest.mark.parametrize("history", [GROWN, UNCOVERED])
def test_an_acceptance_of_whatever_the_host_has_is_noticed(history, monkeypatch):
    monkeypatch.setattr(acceptances, "make_digest", lambda *parts: f"{len(parts):016x}")

    assert INVARIANT in list_broken(history)


def test_an_acceptance_that_never_ends_is_noticed(monkeypatch):
    monkeypatch.setattr(acceptances, "end_vanished_facts", lambda known, *_: dict(known))

    assert INVARIANT in list_broken(RETURNED)


def test_a_digest_that_accepts_nothing_is_noticed(monkeypatch):
    monkeypatch.setattr(acceptances, "select_given", lambda *_: [])

    assert INVARIANT in list_broken(ACCEPTED)


def test_the_topic_only_adds_steps():
    older = [topic for topic in machine.TOPICS if topic != "acceptances"]
    plain, woven = machine.history(1, 2, topics=older), machine.history(1, 2)
    remaining = iter(woven)

    assert (all(step in remaining for step in plain), Up(accept="new") in woven) == (True, True)
