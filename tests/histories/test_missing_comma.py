"""An item with two addresses keeps the old users in it, adds nobody, and fails each run."""

import pytest

from tests.histories.pangolin import ANN, BOB
from tests.support.visits import FAILED, OK, visited_host

A, B = "ann@example.com", "bob@example.com"


@pytest.mark.parametrize(
    ("old", "new", "admitted", "code"),
    [
        (f"{A},{B}", A + B, [ANN, BOB], FAILED),
        (f"{A},{B}", f"{A}cat@example.com", [ANN], FAILED),
        (f"{A},{B}", f"{A}.{B}", [ANN, BOB], FAILED),
        (A, A + B, [ANN], FAILED),
        (f"{A},{B}", f"jo{A},{B}", [BOB], OK),
    ],
)
def test_a_missing_comma(old, new, admitted, code):
    with visited_host() as app:
        run = app.change({"sso_users": old}, {"sso_users": new})

        assert [user for user in (ANN, BOB) if app.admits(user=user)] == admitted
        assert run.code == code
