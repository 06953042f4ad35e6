"""Examples of a take-over where pic has, or had, another resource for the host."""

import pytest

from tests.histories.replaying import account, new_world
from tests.histories.steps import Apply, Create, Delete, Rename, Settle, Up
from tests.histories.test_writes import DENY, LOCK, SSO, Stack, printed
from tests.support.wording import says


def test_a_take_over_leaves_the_password_of_a_resource_that_has_the_name_of_ours():
    with new_world() as world:
        stack = Stack(world)
        stack.up(Apply("red/a", LOCK))

        said = stack.up(Rename("a"), Create("a", {"password": True}), take_over="a", code=6)
        stack.do(Up(), Settle())

        assert says(it for it in map(printed, said.splitlines()) if "pic:takeOver" in it)
        assert not world.violations, account(world)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("asked", "by_hand"),
    [
        (LOCK, {"password": True}),
        (SSO, {"whitelist": ("eve@example.org",)}),
        ({"sso-roles": "Ops"}, {"sso": True, "roles": ("Devs",)}),
        (DENY, {"rules": ("deny path /*",)}),
    ],
    ids=["password", "sso", "role", "rules"],
)
def test_what_pic_had_set_on_a_former_resource_approves_nothing_on_this_one(asked, by_hand):
    with new_world() as world:
        stack = Stack(world)
        stack.up(Apply("red/c"), Apply("red/a", asked))
        stack.up(Delete("red/a"))

        made = Create("a", by_hand, targets=("/ web.red.svc:80",))
        # While the take-over is held, the resource admits visitors whom the annotations refuse.
        # And a role that leaves may be from before Pangolin 1.19.
        loses_role = "roles" in by_hand
        code = 6 if asked == LOCK or loses_role else 8
        stack.up(made, Apply("red/a", asked), take_over="a", code=code)
        stack.up(code=code)
        stack.up(acknowledge="a", code=6 if loses_role else 0)
        stack.do(Settle())

        assert not world.violations, account(world)


def test_a_login_that_pic_remembers_still_counts_on_an_open_resource():
    with new_world() as world:
        stack = Stack(world)
        stack.up(Apply("red/c"), Apply("red/a", SSO))
        stack.up(Delete("red/a"))

        stack.up(Create("a", {}), Apply("red/a"), take_over="a", code=8)

        assert not world.violations, account(world)


def test_a_disabled_target_outlasts_a_take_over_and_closes_the_host_when_it_is_removed():
    with new_world() as world:
        stack = Stack(world)
        made = Create("a", targets=("/hook api.red.svc:80", "/admin 10.43.0.10:80 disabled"))
        stack.up(made, Apply("red/a", SSO), take_over="a", acknowledge="a")

        said = stack.up(Delete("red/a"), code=8)

        assert "10.43.0.10:80" in said
        assert stack.door().blocked
        assert not world.violations, account(world)
