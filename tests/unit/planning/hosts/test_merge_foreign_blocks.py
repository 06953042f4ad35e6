from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Up


def test_a_host_that_is_blocked_for_an_unknown_key_is_not_called_public():
    with new_world() as world:
        for step in (Apply("red/a"), Up(), Apply("red/a", {"allowed-emails": "eve@example.org"})):
            world.do(step)

        result = world.ask("prod", "up", "--yes")

    log = result.out + result.err
    assert ("blocked: nobody gets in" in log, "is public" in log) == (True, False)
