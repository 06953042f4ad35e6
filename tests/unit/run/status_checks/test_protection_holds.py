"""`pic status` fails while a hold keeps a host down that its sources want up."""

import json

import pytest

from tests.histories import objects
from tests.support.controllers import HOST, MIDDLEWARES, stack_with_traefik
from tests.support.wording import says

pytestmark = pytest.mark.slow

OTHER = "b.example.com"
WITH_PLUGIN = {MIDDLEWARES: "red-plugin@kubernetescrd"}
PASSWORD = {"password": "made by hand"}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.middleware("plugin", plugin={"geoblock": {}})
        stack.exposed("red/other", OTHER)
        yield stack


def own(stack, namespace, **annotations):
    stack.site.put("Ingress", namespace, "a", objects.ingress("a", annotations, 80))


def status(stack, *flags, **settings):
    """Return the exit code, the ready hosts, and the hosts that a hold keeps down."""
    result = stack.pic("status", "--output", "json", *flags, **settings)
    document = json.loads(result.out)
    ready = [it["host"] for it in document["resources"] if it["state"] == "ready"]
    return result.code, ready, sorted({it["host"] for it in document["asked"] if it.get("down")})


def block_for_a_filter(stack):
    stack.exposed()
    stack.up()
    stack.exposed("red/web2", theirs=WITH_PLUGIN)


def hold_a_new_host(stack):
    stack.exposed(theirs=WITH_PLUGIN)


def move_in_one_step(stack):
    own(stack, "red")
    stack.up(hostPolicy=None, controllers=None)
    stack.site.delete("Ingress", "red", "a")
    own(stack, "blue")


def end_a_block(stack):
    own(stack, "red", **{"block-access": "true"})
    stack.up()
    own(stack, "red")


def rename_a_host_with_a_password(stack):
    stack.site.put("Ingress", "red", "a", objects.ingress("c", {}, 80))
    stack.up()
    stack.server.ask("POST", f"/resource/{max(stack.server.store.resources)}/password", PASSWORD)
    own(stack, "red")
    stack.up(acknowledge=stack.held()["removed"]["digest"])


def lose_the_login_at_the_proxy(stack):
    stack.middleware("login", basicAuth={"secret": "users"})
    stack.exposed(theirs={MIDDLEWARES: "red-login@kubernetescrd"})
    stack.up()
    stack.settings["foreignProtection"] = "hold"
    stack.exposed()


@pytest.fixture(
    params=[
        block_for_a_filter,
        hold_a_new_host,
        move_in_one_step,
        end_a_block,
        rename_a_host_with_a_password,
        lose_the_login_at_the_proxy,
    ]
)
def held(stack, request):
    """A stack whose next run holds a change that keeps `HOST` down."""
    if request.param is move_in_one_step:
        stack.settings |= {"hostPolicy": None, "controllers": None}
        stack.site.put("Ingress", "red", "other", objects.ingress("b", {}, 80))
    stack.up()
    request.param(stack)
    return stack


def test_the_status_fails_until_the_hold_is_approved(held):
    code, ready, down = status(held)
    assert (code, HOST in ready, down) == (6, False, [HOST])
    assert held.up() == 8

    assert status(held) == (6, [OTHER], [HOST])
    assert says(held.pic("status").out, HOST)

    [change] = held.held().values()
    assert held.up(acknowledge=change["digest"]) == 0
    assert status(held) == (0, [HOST, OTHER], [])


def test_the_published_status_fails_too(held):
    held.up()
    watcher = held.site.watcher("prod", {k: v for k, v in held.settings.items() if v is not None})
    watcher.announce()

    assert held.pic("status", "--publish").code == 6
    assert status(held, "--watcher", held.settings["registerNamespace"]) == (6, [OTHER], [HOST])


def test_a_deployment_does_not_wait_for_such_a_host(held):
    assert held.pic("up", "--yes", "--wait", "1").code == 8


def test_the_status_of_another_namespace_passes(stack):
    hold_a_new_host(stack)
    stack.up()

    assert status(stack, "--namespace", "blue") == (0, [], [])


def test_a_hold_that_leaves_its_host_up_passes(stack):
    own(stack, "red", sso="true")
    stack.up()
    own(stack, "red")

    assert (stack.up(), status(stack)) == (8, (0, [HOST, OTHER], []))


def test_a_held_host_whose_source_blocks_it_passes(stack):
    own(stack, "red", sso="true", **{"block-access": "true"})
    stack.up()
    own(stack, "red", **{"block-access": "true"})

    assert status(stack) == (0, [HOST, OTHER], [])
