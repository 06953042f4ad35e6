"""Behind a proxy, a run fails if strangers reach what the owner has protected or withdrawn."""

import pytest

from tests.support.controllers import ADDRESS, MIDDLEWARES, stack_with_traefik

DOOR = {MIDDLEWARES: "red-door@kubernetescrd"}
OPEN = ("open", ADDRESS)


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "hold"
        stack.middleware("door", basicAuth={"secret": "users"})
        yield stack


def replace_login(stack, **own):
    stack.exposed(theirs=DOOR, **own)
    assert stack.up() == 0
    stack.exposed(theirs={MIDDLEWARES: "headers@file"}, **own)


def test_a_login_that_an_unknown_filter_replaces_fails_until_that_is_trusted(stack):
    replace_login(stack)
    assert (stack.up(), stack.up(), stack.route()) == (6, 6, OPEN)

    stack.settings["controllers"][0]["trusted"] = ["headers@file"]

    assert (stack.up(), stack.route()) == (0, OPEN)


def test_a_typo_in_the_key_of_a_login_blocks_the_host_until_it_is_corrected(stack):
    stack.exposed(theirs=DOOR)
    stack.up()

    stack.exposed(theirs={MIDDLEWARES.removesuffix("s"): DOOR[MIDDLEWARES]})
    assert (stack.up(), stack.route()[0]) == (8, "blocked")

    stack.exposed(theirs=DOOR)
    assert (stack.up(), stack.route()) == (0, OPEN)


def test_a_replaced_login_behind_a_login_of_pangolin_fails_nothing(stack):
    replace_login(stack, sso="true")

    assert stack.up() == 0


@pytest.mark.parametrize(("own", "code"), [({}, 6), ({"rules": "deny path /admin*"}, 0)])
def test_a_path_that_opts_out_fails_while_strangers_reach_it(stack, own, code):
    stack.exposed(**own)
    stack.ingress("red/web2")
    assert stack.up() == 0

    stack.ingress("red/web2", enabled="false")

    assert (stack.up(), stack.up()) == (code, code)


def delete_login_route(stack, **own):
    stack.exposed(**own)
    stack.ingress("red/web2", theirs=DOOR)
    assert stack.up() == 0
    stack.site.delete("Ingress", "red", "web2")


def test_a_deleted_route_with_a_login_fails_until_its_path_is_denied(stack):
    delete_login_route(stack)
    assert (stack.up(), stack.up(), stack.route()) == (6, 6, OPEN)

    stack.exposed(rules="deny path /admin/*")

    assert stack.up() == 0


def test_a_route_with_a_login_that_returns_ends_the_finding(stack):
    delete_login_route(stack)
    stack.up()

    stack.ingress("red/web2", theirs=DOOR)

    assert stack.up() == 0


@pytest.mark.parametrize("own", [{"sso": "true"}, {"theirs": DOOR}])
def test_a_deleted_route_whose_path_has_another_login_fails_nothing(stack, own):
    delete_login_route(stack, **own)

    assert (stack.up(), stack.up()) == (0, 0)
