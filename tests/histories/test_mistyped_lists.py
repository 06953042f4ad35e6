"""No invariant breaks while a list has a slip, or a new host has an unknown name."""

import pytest

from tests.histories import replaying
from tests.histories.steps import Apply, Kill, RenameHost, Set, Up

pytestmark = pytest.mark.slow

EXPLICIT = Set({"autoApprove": "explicit"})


@pytest.mark.parametrize("slip", ["ops", "Ops Devs", "devs;Ops"])
@pytest.mark.parametrize("mistake", [{}, {"tunnel-name": "nowhere"}], ids=["sound", "kept"])
def test_a_slip_in_roles_lasts_two_runs_and_is_corrected(slip, mistake):
    correct = Apply("red/a", {"sso-roles": "Devs, Ops"})
    mistyped = Apply("red/a", {"sso-roles": slip} | mistake)

    replaying.check([EXPLICIT, correct, Up(), mistyped, Up(), Up(), correct, Up()])


def test_a_host_with_an_unknown_user_is_created_and_renamed():
    listed = Apply("red/a", {"sso-users": "carl@example.com; bob@example.com"})

    replaying.check([EXPLICIT, Apply("blue/c"), listed, Up(), RenameHost("red/a", "b"), Up()])


@pytest.mark.parametrize("writes", range(3))
def test_a_first_invitation_beside_a_role_survives_a_killed_run(writes):
    role = {"sso-roles": "Ops"}
    invited = Apply("red/a", role | {"sso-users": "carl@example.com", "rules": "- deny country DE"})

    replaying.check([EXPLICIT, Apply("red/a", role), Up(), invited, Kill(writes), Up(), Up()])
