"""Histories in which a watcher and its audit deploy."""

import pytest

from tests.histories import machine, replaying
from tests.histories.steps import Apply, Backup, Edit, Gateway, Lose, Restore, UseOperator, Watch

pytestmark = pytest.mark.slow

LOGIN = Apply("red/a", {"sso": "true"})
RESTORED = [
    Apply("red/a", {"sso": "true", "sso-roles": "Devs, Ops"}),
    Watch(turn="none"),
    Backup(),
    Apply("red/a", {"sso": "true", "sso-roles": "Ops"}),
    Watch(turn="none"),
    Restore(),
    Watch(),
]
HISTORIES = {
    "a restored role": RESTORED,
    "a private host": [Apply("red/a", {"visibility": "private"}), Watch()],
    "a block that is newer than the last reading": [
        *(Apply("red/a"), Watch(), Edit("a", "blocked", value=True)),
        *(Apply("red/a", port=81), Watch(turn="none"), Watch()),
    ],
    "a lost register beside an operator": [
        *(UseOperator(), LOGIN, Watch(), Apply("red/a", {"block-access": "true"}), Watch()),
        *(Lose("register"), Watch()),
    ],
}


@pytest.mark.parametrize("name", HISTORIES)
def test_the_watcher_comes_to_rest(name):
    replaying.check(HISTORIES[name])


@pytest.mark.random
@pytest.mark.parametrize("number", range(4))
def test_a_history_of_the_sample_breaks_no_invariant(number):
    replaying.check(machine.history(1, number, watcher=True))


def test_an_audit_that_doubts_nothing_is_noticed(monkeypatch):
    monkeypatch.setattr("pic.run.audit_comparison._find_doubted_resources", lambda *_: frozenset())

    assert 2 in [it.invariant for it in replaying.replay(RESTORED).violations]


def test_a_route_gets_and_loses_the_identity_provider_of_its_gateway():
    def login(*steps):
        store = replaying.replay(list(steps)).server.store
        [number] = store.resources
        return [store.in_force(number).flags[it] for it in ("sso", "skipToIdpId")]

    asked = Gateway("gates", {"sso-provider": "Google"}), Apply("red/a", route="routes"), Watch()

    assert login(*asked) == [True, 2]
    assert login(*asked, Gateway("gates", {"sso": "true"}), Watch()) == [True, None]
