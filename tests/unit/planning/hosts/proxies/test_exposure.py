"""An address allow list would admit the internet, since the controller sees only the tunnel."""

import pytest

from tests.histories.objects import ALLOW_LIST
from tests.support.controllers import ADDRESS, MIDDLEWARES
from tests.support.wording import says

LISTED = {MIDDLEWARES: "red-lan@kubernetescrd"}
BLOCKED = ("blocked", ADDRESS)


@pytest.fixture(autouse=True)
def _local_list(stack):
    stack.middleware("lan", ipAllowList={"sourceRange": ["10.0.0.0/8"]})


@pytest.mark.parametrize(
    "theirs",
    [LISTED, {MIDDLEWARES: "red-gzip@kubernetescrd, red-all@kubernetescrd"}],
    ids=["middleware", "chain"],
)
def test_a_new_host_with_a_list_is_not_exposed(stack, theirs):
    stack.middleware("gzip", compress={})
    stack.middleware("all", chain={"middlewares": [{"name": "all"}, {"name": "lan"}]})
    stack.exposed(theirs=theirs)
    stack.settings["foreignProtection"] = "ignore"

    assert says(stack.notices()["AllowListBypassed"], "red/web", "is not exposed")
    assert (stack.up(), stack.route()) == (0, None)


@pytest.mark.parametrize(
    ("ours", "is_exposed"),
    [
        ({"sso": "true"}, True),
        ({"password_secret_ref": "door"}, True),
        ({"rules": "- allow ip 192.0.2.7\n- deny path /*"}, True),
        ({"sso": "true", "rules": "- allow ip 192.0.2.7\n- deny path /*"}, True),
        ({"sso": "true", "rules": "- allow path /health"}, False),
        ({"sso": "true", "rules": "- allow ip 192.0.2.7"}, False),
        ({"rules": "- allow path /health\n- deny path /*"}, False),
        ({"rules": "- deny country NL"}, False),
    ],
)
def test_only_what_keeps_every_stranger_out_makes_up_for_a_list(stack, ours, is_exposed):
    stack.exposed(theirs=LISTED, **ours)

    assert (stack.up(), bool(stack.route())) == (0, is_exposed)


def test_a_harmless_middleware_and_a_list_of_everyone_close_nothing(stack):
    stack.middleware("gzip", compress={})
    stack.exposed(theirs={MIDDLEWARES: "red-gzip@kubernetescrd", ALLOW_LIST: "0.0.0.0/0"})

    assert (stack.up(), stack.route()) == (0, ("open", ADDRESS))


def test_a_live_host_that_gains_a_list_is_blocked_until_someone_approves_its_return(stack):
    stack.exposed()
    stack.up()
    stack.ingress("red/web2", theirs=LISTED)
    assert says(stack.notices()["AllowListBypassed"], "red/web2", "is blocked")
    assert (stack.up(), stack.up(), stack.route()) == (0, 0, BLOCKED)

    stack.ingress("red/web2")
    held = stack.held()["weakened"]
    assert says(held["reason"], "allow list")
    assert (stack.up(), stack.route()) == (8, BLOCKED)
    assert (stack.up(acknowledge=held["digest"]), stack.route()) == (0, ("open", ADDRESS))


def test_a_host_whose_removal_is_held_is_blocked_too(stack):
    stack.exposed()
    stack.exposed("red/other", "b.example.com")
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.ingress("red/web2", theirs=LISTED)

    assert (stack.up(maxRemovals=0, maxRemovalRatio=0), stack.route()) == (8, BLOCKED)


def test_a_snapshot_has_all_that_decides(stack):
    stack.middleware("gzip", compress={})
    stack.middleware("lan", ipAllowList={"sourceRange": ["10.1.0.0/16"]})
    stack.middleware("all", chain={"middlewares": [{"name": "lan"}]})
    stack.exposed(theirs={MIDDLEWARES: "red-gzip@kubernetescrd"})
    stack.exposed("red/other", "b.example.com", theirs={MIDDLEWARES: "red-all@kubernetescrd"})
    file = stack.site.folder / "snapshot.json"
    file.write_text(stack.pic("snapshot").out)

    assert stack.pic("diff", "--snapshot", str(file)).out == stack.pic("diff").out
    assert "10.1.0.0" not in file.read_text()
