"""The referee accepts what pic rightly does, and notices a stack that does not settle."""

from itertools import count

import pytest

from pic.planning.guard.approval.approvals import Approvals
from pic.planning.guard.approval.digests import Digests
from tests.histories import replaying
from tests.histories.steps import (
    Apply,
    Create,
    Delete,
    Filter,
    MoveRegister,
    Neighbour,
    Ports,
    Rebuild,
    Rename,
    RenameHost,
    Secret,
    Set,
    Up,
)

pytestmark = pytest.mark.slow

EXPLICIT = Set({"autoApprove": "explicit"})
SSO, LOCKED = {"sso": "true"}, {"password-secret-ref": "door", "sso-roles": "Ops"}
HELD = [Apply("red/a", SSO), Up(), Apply("red/a"), Up()]
RENAME = [RenameHost("red/a", "d"), Rename("a", to="d")]
FREED_NAME = [Set({"maxMoves": 1}), Apply("red/a"), Up(), *RENAME, Apply("blue/a")]
RIGHT = {
    "a port awaits its Service while another namespace asks for it": [
        Ports("red", {"tcp-ports": "15432:5432"}),
        Up(),
        Rebuild(new_id=True, restored="register"),
        Up(),
        Ports("blue", {"tcp-ports": "15432:5432"}),
        Up(),
    ],
    "a name is published in the run after a rename": [*FREED_NAME, Up()],
    "a history ends with such a rename": FREED_NAME,
    "a name is held in the run after a rename": [*FREED_NAME[1:], Up()],
    "a list blocks a host that gives up its login": [
        EXPLICIT,
        Filter("red/a", "list"),
        Apply("red/a", SSO, route="hosted"),
        Up(),
        Apply("red/a", {"sso": "false"}, route="hosted"),
    ],
    "the approval of a filter follows a rename": [
        Filter("red/a", "plugin"),
        Apply("red/a", route="hosted"),
        Up(acknowledge="a"),
        *RENAME,
    ],
    "an explicit edit comes with a new password": [
        EXPLICIT,
        Apply("red/a", LOCKED),
        Up(),
        Secret("red", "second"),
        Apply("red/a", LOCKED | {"sso-users": "ann@example.com"}),
    ],
    "one of two rivals takes a host over": [
        Create("a"),
        Apply("red/a2", SSO, route="hosted"),
        Apply("red/a"),
        Up(acknowledge="a", take_over="a"),
    ],
    "the only source goes while the register moves": [
        Apply("red/a"),
        Up(),
        MoveRegister(),
        Delete("red/a"),
    ],
    "whitelists without a common entry leave the other logins": [
        Apply("red/a", LOCKED | {"whitelist-emails": "eve@example.org"}),
        Up(),
        Apply("red/a2", {"whitelist-emails": "joe@example.org"}),
    ],
    "one of two sources replaces its whitelist with SSO": [
        Apply("red/a", {"whitelist-emails": "eve@example.org"}),
        Apply("red/a2", {"whitelist-emails": "eve@example.org"}),
        Up(),
        Apply("red/a", SSO),
    ],
    "the default login returns beside an unknown key": [
        Set({"defaultLogin": True}),
        Apply("red/a", {"sso": "false"}),
        Up(),
        Apply("red/a", {"allowed-emails": "eve@example.org"}),
    ],
    "a deny waits with an allow that would expose another route": [
        Set({"tenants": "one", "maxWeakened": None}),
        Apply("red/a", SSO, through=True),
        Up(acknowledge="a"),
        Neighbour("blue", "a", "IngressRoute"),
        Apply("red/a", SSO | {"rules": "- deny country DE\n- allow cidr 10.0.0.0/8"}, through=True),
        Up(),
    ],
    "a source does not block the host that it has left to another": [
        Apply("red/a", SSO),
        Apply("red/a2", SSO),
        Up(),
        RenameHost("red/a", "d"),
        Apply("red/a", SSO | {"block-access": "true"}),
        Up(),
    ],
    "a source does not block the host that it has left public": [
        Apply("red/a", SSO),
        Apply("red/a2"),
        Up(),
        RenameHost("red/a", "d"),
        Apply("red/a", {"block-access": "true"}),
        Up(acknowledge="all"),
    ],
    "a deny would lose its effect": [
        EXPLICIT,
        Apply("red/a", SSO | {"rules": "- deny path /admin/*"}),
        Up(),
        Apply("red/a", SSO | {"rules": "- allow path /admin/*\n- deny path /admin/*"}),
    ],
}


def list_symptoms(history):
    return [violation.symptom for violation in replaying.replay(history, repeats=True).violations]


@pytest.mark.parametrize("name", RIGHT)
def test_the_referee_accepts_that(name):
    world = replaying.replay(RIGHT[name], repeats=True)

    assert not world.violations, replaying.account(world)


def test_a_digest_that_changes_in_each_run_is_noticed(monkeypatch):
    numbers = count()
    monkeypatch.setattr(Digests, "compute_digest", lambda *_: f"{next(numbers):016x}")

    assert "a third run holds something else" in list_symptoms(HELD)


def test_a_digest_that_approves_nothing_is_noticed(monkeypatch):
    monkeypatch.setattr(Approvals, "approve_changes", lambda *_: [])

    assert list_symptoms(HELD) == ["a settled digest does not work (weakened)"]


def test_a_second_run_may_not_publish_a_host_unannounced(monkeypatch):
    monkeypatch.setattr("tests.histories.repetitions.list_postponed", lambda _: [])

    assert list_symptoms([*FREED_NAME, Up()]) == ["a repeated run changes access"]
