"""Examples with a resource that someone has renamed in the dashboard."""

from tests.histories.replaying import account, new_world
from tests.histories.steps import Apply, Create, Rename, Settle, Up
from tests.histories.test_writes import LOCK, Stack


def test_a_take_over_leaves_the_password_of_a_resource_that_has_the_name_of_ours():
    with new_world() as world:
        stack = Stack(world)
        stack.up(Apply("red/a", LOCK))

        said = stack.up(Rename("a"), Create("a", {"password": True}), take_over="a", code=6)
        stack.do(Up(), Settle())

        assert "under another name" in said
        assert not world.violations, account(world)
