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


@pytest.mark.slow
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


def test_a_live_host_that_gains_a_list_is_blocked_until_the_list_goes(stack):
    stack.exposed()
    stack.up()
    stack.ingress("red/web2", theirs=LISTED)
    assert says(stack.notices()["AllowListBypassed"], "red/web2", "decided to block")
    assert (stack.up(), stack.up(), stack.route()) == (6, 6, BLOCKED)
    assert "red-lan@kubernetescrd" in stack.pic("status").out

    stack.ingress("red/web2")
    assert (stack.up(), stack.route()) == (0, ("open", ADDRESS))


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


@pytest.mark.parametrize("place", ["class", "service", "route", "matcher"])
def test_a_list_counts_wherever_the_proxy_finds_it(stack, place):
    stack.exposed()
    if place == "class":
        stack.ingress("blue/web2", theirs=LISTED, spec={"ingressClassName": "traefik-internal"})
    if place == "service":
        written = {MIDDLEWARES.replace("router", "service"): LISTED[MIDDLEWARES]}
        body = {"metadata": {"annotations": written}, "spec": {"ports": [{"port": 80}]}}
        stack.site.put("Service", "red", "web", body)
    if place == "route":
        stack.ingress_route("red/admin", "Host(`a.example.com`) && PathPrefix(`/admin`)", "lan")
    if place == "matcher":
        stack.ingress_route("red/admin", "Host(`a.example.com`) && ClientIP(`10.0.0.0/8`)")

    assert "AllowListBypassed" in stack.notices()
    assert (stack.up(), stack.route()) == (0, None)


@pytest.mark.parametrize(
    ("denied", "held"),
    [("/admin", []), ("/admin/*", []), ("/admin*", ["shared"]), ("/admin*/*", ["shared"])],
)
def test_a_list_can_be_approved_if_rules_deny_all_its_paths(stack, denied, held):
    stack.exposed(rules=f"- deny path {denied}")
    stack.ingress("red/web2", theirs=LISTED)

    assert [*stack.held()] == held
    assert ("AllowListBypassed" in stack.notices()) == (not held)


def test_a_list_for_another_proxy_still_shows_that_a_host_is_meant_to_be_local(stack):
    stack.settings["foreignProtection"] = "warn"
    stack.exposed(theirs={ALLOW_LIST: "10.0.0.0/8"})

    assert says(stack.held()["shared"]["reason"], ALLOW_LIST)
    assert "ForeignProtection" in stack.notices()


@pytest.mark.parametrize(
    ("admitted", "level"),
    [("10.0.0.0/8", "Normal"), ("192.168.1.0/24", "Warning"), ("203.0.113.0/24", "Warning")],
)
def test_a_list_behind_a_login_must_admit_the_tunnel(stack, admitted, level):
    stack.middleware("lan", ipAllowList={"sourceRange": [admitted]})
    stack.exposed(theirs=LISTED, sso="true")

    (notice,) = stack.diff()["notices"]
    assert (notice["reason"], notice["level"]) == ("TunnelFiltered", level)
    assert says(notice["message"], "red-lan")


def test_a_list_does_not_rely_on_a_rule_for_paths(stack):
    stack.exposed(theirs=LISTED, rules="- deny path /*")
    assert "PathRuleEvadable" not in stack.notices()

    stack.exposed(theirs=LISTED, rules="- deny path /*\n- deny cidr 0.0.0.0/0\n- deny cidr ::/0")
    assert "PathRuleEvadable" not in stack.notices()


def test_a_host_that_a_list_blocks_is_not_called_open(stack):
    stack.exposed()
    stack.up()
    stack.exposed(theirs=LISTED, **{"password-secret-ref": "missing"})

    assert "still open" not in stack.notices()["SecretUnusable"]
    stack.up()
    assert stack.route() == BLOCKED
