import pytest

from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Up

SSO, MISSING = {"sso": "true"}, {"password-secret-ref": "typo"}


@pytest.mark.parametrize(
    "steps",
    [
        [Apply("red/a", MISSING)],
        [Apply("red/a"), Up(), Apply("red/a", MISSING), Up()],
        [Apply("red/a", SSO), Up(), Apply("red/a", SSO | MISSING)],
    ],
    ids=["refused", "blocked", "kept"],
)
def test_the_page_names_an_unusable_secret_once_at_its_top_and_once_in_the_details(steps):
    with new_world() as world:
        for step in steps:
            world.do(step)

        parts = world.ask("prod", "page").out.split('<script id="stories"')

    assert [part.count("kubectl label secret typo") for part in parts] == [1, 1]
