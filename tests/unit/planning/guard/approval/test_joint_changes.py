"""A digest is used up only if its change is declared, and the printed commands always end."""

import pytest

from tests.histories import dashboard
from tests.support.gateway_stack import HOST, PROXY, printed_digests, stack_with_gateway
from tests.support.wording import says

pytestmark = pytest.mark.slow

DIGESTS = {"[0-9a-f]{16}": "DIGEST"}
CHECK = {"extAuth": {"http": {"backendRefs": [{"name": "auth", "port": 80}]}}}
DEVS, WIDER = {"sso_roles": "Devs"}, {"sso_roles": "Ops", "rules": "allow path /api/*"}
DIRECT = "web.red.svc.cluster.local"


@pytest.fixture
def stack():
    """A strict stack whose public host comes from an Ingress in `red`."""
    with stack_with_gateway() as stack:
        stack.settings["foreignProtection"] = "hold"
        stack.ingress()
        stack.up()
        yield stack


def to_route(stack, namespace, *, keeps_ingress, **annotations):
    stack.route(namespace, **annotations)
    stack.policy(namespace, **CHECK)
    if not keeps_ingress:
        stack.site.delete("Ingress", "red", "a")


@pytest.mark.parametrize("which", [0, -1], ids=["first command", "last command"])
@pytest.mark.parametrize("keeps_ingress", [True, False])
@pytest.mark.parametrize("namespace", ["red", "blue"])
@pytest.mark.parametrize(
    "edit",
    [
        pytest.param(({}, {}), id="public"),
        pytest.param((DEVS, {}), id="opens", marks=pytest.mark.slow),
        pytest.param((DEVS, WIDER), id="wider", marks=pytest.mark.slow),
    ],
)
def test_the_printed_commands_end_in_two_approvals(stack, edit, namespace, keeps_ingress, which):
    before, after = edit
    stack.ingress(**before)
    stack.up()
    to_route(stack, namespace, keeps_ingress=keeps_ingress, **after)
    run = stack.up()

    run = stack.up(acknowledge=printed_digests(run)[which])
    if digests := printed_digests(run):
        run = stack.up(acknowledge=digests[which])

    assert (run.code, printed_digests(run), stack.backends) == (0, [], [PROXY])


def test_the_offer_of_a_move_shows_the_hold_that_would_stop_it(stack):
    to_route(stack, "red", keeps_ingress=True)

    run = stack.up()

    [offer] = run.warnings(HOST, "HostConflict")
    assert says(offer, "SecurityPolicy red/a", "approve that too", varying=DIGESTS)
    assert (stack.up(acknowledge=printed_digests(run)[0]).code, stack.backends) == (0, [PROXY])


def test_the_offer_of_a_move_shows_a_hold_that_would_follow_it(stack):
    stack.ingress(**DEVS)
    stack.up()
    stack.ingress("blue", sso_roles="Ops")

    run = stack.up()

    assert says(run.warnings(HOST, "HostConflict")[0], "role Ops added", varying=DIGESTS)
    assert stack.up(acknowledge=printed_digests(run)[0]).held == {HOST: {"weakened"}}


@pytest.mark.parametrize("which", [0, -1])
def test_the_digest_of_a_move_that_waits_is_not_used_up(stack, which):
    to_route(stack, "red", keeps_ingress=True)
    # A second held change makes pic print a command for all.
    stack.ingress("blue", "c", sso="true")
    stack.up()
    stack.ingress("blue", "c")
    [both] = [it for it in printed_digests(stack.up()) if "," in it]
    move, _ = both.split(",")

    waiting = stack.up(acknowledge=move)
    assert (waiting.code, stack.backends) == (8, [DIRECT])
    assert both in printed_digests(stack.up())

    stack.up(acknowledge=printed_digests(waiting)[which])
    assert stack.backends == [PROXY]


def test_each_digest_of_a_held_move_and_its_filter_stays_valid_alone(stack):
    to_route(stack, "blue", keeps_ingress=False)
    stack.up()
    held = stack.held()
    digests = [it["digest"] for it in held]

    assert [[it["digest"], *it["togetherWith"]] for it in held] == [digests, digests[::-1]]
    for digest in digests:
        assert (stack.up(acknowledge=digest).code, stack.backends) == (8, [])
    assert [it["digest"] for it in stack.held()] == digests


@pytest.mark.parametrize("closing", [{"block_access": "true"}, {"sso": "true"}])
def test_the_digest_of_a_move_outlasts_the_closing_that_comes_with_it(stack, closing):
    stack.route(**closing)
    stack.site.delete("Ingress", "red", "a")

    [digest] = printed_digests(stack.up())

    assert not stack.gets_in()
    assert (stack.up(acknowledge=digest).code, stack.backends) == (0, [PROXY])


def test_an_offered_move_takes_the_password_from_the_dashboard_along(stack):
    stack.edit("password", value=True)
    stack.up(full=True)
    stack.ingress("blue")

    [digest] = printed_digests(stack.up())

    assert stack.up(acknowledge=digest).code == 0
    assert (stack.backends, stack.live.door.password) == (["web.blue.svc.cluster.local"], "hand")


def test_no_digest_is_offered_for_a_new_host_whose_name_a_private_resource_has(stack):
    stack.site.delete("Ingress", "red", "a")
    stack.up()
    stack.site.pause(days=2)
    dashboard.create(stack.server, "a", {}, private=True, targets=())
    to_route(stack, "red", keeps_ingress=True)

    run = stack.up()

    assert (run.code, printed_digests(run)) == (0, [])
    assert "private resource" in run.warnings(HOST, "HostConflict")[0]


def test_a_watcher_takes_both_digests_of_an_offer(stack):
    to_route(stack, "red", keeps_ingress=True)
    [both] = printed_digests(stack.up())
    assert "," in both
    watcher = stack.site.watcher("prod", stack.settings)
    watcher.announce()
    stack.pic("status", "--publish")

    assert stack.pic("acknowledge", both, "--watcher", "pic-1").code == 0
    assert (stack.up(acknowledge=watcher.digests()).code, stack.backends) == (0, [PROXY])
