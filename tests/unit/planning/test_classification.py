"""Tests how the change of a host is classified."""

from dataclasses import replace

import pytest

from pic.model.access_control.policy import AccessLevel
from pic.model.notices import Held, Verdict
from pic.model.plan import OutsideChange, OutsideExposure
from pic.planning.changes import Changes, Move, Update, Weakening
from pic.planning.classification import (
    Action,
    classify_changes,
    find_newly_public_hosts,
    opens_outside_host,
)
from tests.support.deployed import make_live, wanted

PUBLIC, LOGIN = AccessLevel.PUBLIC, AccessLevel.LOGIN
NONE = Changes("pic.prod", "")
HOST = "a.example.com"
OPEN, CLOSED = wanted(HOST), wanted(HOST, sso=True)
WAS_OPEN, WAS_CLOSED = make_live(OPEN), make_live(CLOSED)
LOST_LOGIN = (Weakening(OPEN, "sso"),)


@pytest.mark.parametrize(
    ("parts", "expected"),
    [
        ({"created": (OPEN,)}, (Action.CREATE, None, PUBLIC, True)),
        ({"created": (CLOSED,)}, (Action.CREATE, None, LOGIN, False)),
        ({"updated": (Update(OPEN, WAS_CLOSED, ()),)}, (Action.UPDATE, LOGIN, PUBLIC, True)),
        ({"updated": (Update(OPEN, WAS_OPEN, ()),)}, (Action.UPDATE, PUBLIC, PUBLIC, False)),
        ({"moved": (Move(CLOSED, WAS_OPEN),)}, (Action.MOVE, PUBLIC, LOGIN, False)),
        ({"removed": (WAS_OPEN,)}, (Action.REMOVE, PUBLIC, None, False)),
        ({"weakened": LOST_LOGIN}, (Action.KEEP, None, PUBLIC, False)),
    ],
)
def test_a_change_has_an_action_and_the_access_before_and_after(parts, expected) -> None:
    [change] = classify_changes(replace(NONE, **parts))

    assert (change.action, change.before, change.after, change.opens) == expected
    assert find_newly_public_hosts([change]) == ({HOST} if change.opens else set())


def test_a_loss_belongs_to_the_resource_that_stays_and_not_to_a_removed_one() -> None:
    changes = replace(
        NONE,
        updated=(Update(OPEN, WAS_OPEN, ()),),
        removed=(WAS_CLOSED,),
        weakened=LOST_LOGIN,
        widening_reasons={HOST: "no annotation"},
        removal_reasons={WAS_CLOSED.key: "deleted"},
    )

    assert [(it.action, it.lost, it.why) for it in classify_changes(changes)] == [
        (Action.UPDATE, ("login",), "no annotation"),
        (Action.REMOVE, (), "deleted"),
    ]


@pytest.mark.parametrize(("verdict", "awaits"), [(Verdict.MOVED, True), (Verdict.SHARED, False)])
def test_a_removed_host_awaits_a_move_only_if_its_move_is_held(verdict, awaits) -> None:
    held = Held(HOST, verdict, "a", old="a", new="b", reason="b asks", digest="0a")

    [change] = classify_changes(replace(NONE, removed=(WAS_OPEN,), held=(held,)))

    assert change.awaits_move is awaits


@pytest.mark.parametrize(
    ("change", "after", "before", "opens"),
    [
        (OutsideChange.ADDED, WAS_OPEN, None, True),
        (OutsideChange.ADDED, None, None, False),
        (OutsideChange.CHANGED, WAS_OPEN, WAS_CLOSED, True),
        (OutsideChange.CHANGED, WAS_OPEN, WAS_OPEN, False),
        (OutsideChange.CHANGED, WAS_OPEN, make_live(wanted("b.example.com")), True),
        (OutsideChange.REMOVED, WAS_OPEN, None, False),
    ],
)
def test_a_resource_outside_pic_opens_if_its_host_was_not_public(change, after, before, opens):
    assert opens_outside_host(OutsideExposure(change, "apps", "raw", after, before)) is opens
