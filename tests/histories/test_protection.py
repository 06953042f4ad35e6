"""The referee notices a host that is more open than its sources ask, or blocked in vain."""

from dataclasses import replace

import pytest

from tests.histories import replaying
from tests.histories.choosing_protection import COUNTRIES, OFFICE
from tests.histories.choosing_widenings import ADMIN_ONLY
from tests.histories.steps import Apply, Edit, Filter, SecondName, Secret, Up

pytestmark = pytest.mark.slow

PUBLIC = Apply("red/a")
PASSWORD = Apply("red/a", {"password-secret-ref": "door"})
REQUIRED = Apply("red/a", {"require-login": "true"})
BOTH_USERS = {"sso-users": "ann@example.com, bob@example.com"}
# By symptom: a history, its last source, and what a faulty pic would take that source for.
CASES = {
    "a host that asks for protection stays public": (
        [PUBLIC, Up(), Secret("red", "gone")],
        PASSWORD,
        {"annotations": {}},
    ),
    "a public host is blocked without a cause": (
        [PUBLIC, Up(), Secret("red", "gone"), PASSWORD, Up()],
        PUBLIC,
        {"annotations": PASSWORD.annotations},
    ),
    "a host opens without the login that it requires": ([], REQUIRED, {"annotations": {}}),
    "a new host is public without its filter": (
        [Filter("red/a", "login")],
        Apply("red/a", {"rules": COUNTRIES[0]}),
        {"annotations": {"rules": COUNTRIES[0], "sso": "false"}},
    ),
    "a new host bypasses a protection from the dashboard": (
        [PUBLIC, Up(), Edit("a", "password", value=True), SecondName("red/a", "d"), Up()],
        Apply("red/b"),
        {"port": 81},
    ),
    "a source with an unapplied filter adds to a host": (
        [PUBLIC, Up(), Filter("red/a2", "login")],
        Apply("red/a2", port=81),
        {"annotations": {"sso": "false"}},
    ),
    "strangers get past a missing login": (
        [PUBLIC, Up(), Secret("red", "gone")],
        Apply("red/a", PASSWORD.annotations | {"rules": ADMIN_ONLY}),
        {"annotations": {}},
    ),
    "a new host is refused for a harmless key": (
        [],
        Apply("red/a", {"/visibility": "external"}),
        {"annotations": {"/visibility": "private"}},
    ),
    "a removed member still gets in": (
        [Apply("red/a", BOTH_USERS), Up()],
        Apply("red/a", {"sso-users": "carl@example.com, bob@example.com"}),
        {"annotations": BOTH_USERS},
    ),
}
# What the dashboard does to a public host, so that a second name has to wait.
RELYING = [
    [Edit("a", "rules", tuple(OFFICE.splitlines()))],
    [Edit("a", "password", value=True), REQUIRED, Up(), Edit("a", "password", value=False), Up()],
]


def list_symptoms(history, source, misread):
    with replaying.new_world() as world:
        for step in [*history, replace(source, **misread)]:
            world.do(step)
        assert not world.violations, replaying.account(world)
        world.tenants.apply(source)
        world.do(Up())
    return [violation.symptom for violation in world.violations]


@pytest.mark.parametrize("symptom", CASES)
def test_the_referee_notices_if_pic_misreads_a_source(symptom):
    assert list_symptoms(*CASES[symptom]) == [symptom]


@pytest.mark.parametrize("edits", RELYING)
def test_the_referee_notices_a_second_name_beside_a_list_or_a_lost_login(edits):
    history, second = [PUBLIC, Up(), *edits], Apply("red/b")

    assert list_symptoms(history, second, {}) == []
    symptoms = list_symptoms(history, second, {"port": 81})
    assert symptoms == ["a new host bypasses a protection from the dashboard"]
