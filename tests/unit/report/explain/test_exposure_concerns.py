from tests.histories.replaying import new_world
from tests.histories.steps import Apply


def test_the_page_names_an_unusable_secret_once_at_its_top_and_once_in_the_details():
    with new_world() as world:
        world.do(Apply("red/a", {"password-secret-ref": "typo"}))

        parts = world.ask("prod", "page").out.split('<script id="stories"')

    assert [part.count("kubectl label secret typo") for part in parts] == [1, 1]
