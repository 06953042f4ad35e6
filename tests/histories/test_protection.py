"""The referee notices a host that is more open than its sources ask, or blocked in vain."""

from dataclasses import replace

import pytest

from tests.histories import replaying
from tests.histories.choosing_protection import COUNTRIES, OFFICE
from tests.histories.choosing_widenings import ADMIN_ONLY
from tests.histories.steps import Apply, Edit, Filter, SecondName, Secret, Set, Up

pytestmark = pytest.mark.slow

PUBLIC = Apply("red/a")
PASSWORD = Apply("red/a", {"password-secret-ref": "door"})
REQUIRED = Apply("red/a", {"require-login": "true"})
BOTH_USERS = {"sso-users": "ann@example.com, bob@example.com"}
NO_SSO = {"sso": "false"}
BESIDE_PASSWORD = [
    Set({"autoApprove": "explicit"}),
    PUBLIC,
    Up(),
    Edit("a", "password", value=True),
]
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
    "a second name opens without an approval": (
        [*BESIDE_PASSWORD, Apply("red/b", {"sso": "true"}), Up()],
        Apply("red/b", NO_SSO),
        {"port": 81},
    ),
    "the default login does not come back": (
        [Set({"defaultLogin": True}), Apply("red/a", NO_SSO), Up()],
        PUBLIC,
        {"annotations": NO_SSO},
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


@pytest.mark.parametrize("switch", ["sso", "block-access"])
@pytest.mark.parametrize("settings", [{}, {"autoApprove": "none", "maxWeakened": 5}], ids=str)
def test_the_referee_accepts_that_a_second_name_waits_to_open(switch, settings):
    history = [*BESIDE_PASSWORD, Set(settings), Apply("red/b", {switch: "true"}), Up()]

    assert list_symptoms(history, Apply("red/b", {switch: "false"}), {}) == []


@pytest.mark.parametrize("target", ["pangolin-api", "pangolin"])
def test_the_referee_accepts_the_return_of_the_default_login(target):
    history = [Set({"defaultLogin": True, "targets": [target]}), Apply("red/a", NO_SSO), Up()]

    assert list_symptoms(history, PUBLIC, {}) == []


@pytest.mark.parametrize("edits", RELYING)
def test_the_referee_notices_a_second_name_beside_a_list_or_a_lost_login(edits):
    history, second = [PUBLIC, Up(), *edits], Apply("red/b")

    assert list_symptoms(history, second, {}) == []
    symptoms = list_symptoms(history, second, {"port": 81})
    assert symptoms == ["a new host bypasses a protection from the dashboard"]
