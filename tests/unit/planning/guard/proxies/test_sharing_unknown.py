"""A filter that pic does not know costs one approval."""

import pytest

from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, NGINX, TRAEFIK, stack_with_traefik
from tests.support.wording import says

pytestmark = pytest.mark.slow

OPEN, BLOCKED = ("open", ADDRESS), ("blocked", ADDRESS)
PLUGIN = {MIDDLEWARES: "red-bouncer@kubernetescrd"}
DIGESTS = {"[0-9a-f]{16}": "DIGEST"}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "warn"
        stack.middleware("bouncer", plugin={"crowdsec": {"key": "hunter2"}})
        yield stack


def trusting(*names, **entry):
    return [{**TRAEFIK, **entry, "trusted": list(names)}]


@pytest.mark.parametrize("name", ["red-bouncer@kubernetescrd", "red-new@kubernetescrd", "a@file"])
def test_a_new_host_waits_for_an_approval_or_for_the_settings(stack, name):
    stack.middleware("new", inventedNextYear={})
    stack.exposed(theirs={MIDDLEWARES: name})

    held = stack.held()["shared"]
    assert says(held["reason"], "red/web", name, "trusted")
    assert stack.held(controllers=trusting(name)) == {}
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.route()) == (0, OPEN)
    assert (stack.up(), stack.notices()) == (0, {})


def test_an_annotation_is_trusted_only_with_its_value(stack):
    key = f"{NGINX}configuration-snippet"
    stack.exposed(theirs={key: "include a.conf;\n"}, spec={"ingressClassName": "nginx"})

    def held(value):
        return [*stack.held(controllers=trusting(f"{key}={value}", **{"class": "nginx"}))]

    assert (held("include a.conf;"), held("include b.conf;")) == ([], ["shared"])


def test_nobody_can_vouch_for_an_address_list(stack):
    stack.middleware("bouncer", ipAllowList={"sourceRange": ["10.0.0.0/8"]})
    stack.exposed(theirs=PLUGIN)

    assert (stack.up(controllers=trusting(*PLUGIN.values())), stack.route()) == (0, None)


def test_a_public_route_that_gains_a_plugin_stays_with_a_warning(stack):
    stack.exposed()
    stack.up()
    stack.exposed(theirs=PLUGIN)

    warning = stack.notices()["UnknownFilter"]
    assert says(warning, "crowdsec", varying=DIGESTS)
    assert (stack.up(), stack.up(), stack.route(), stack.pic("status").code) == (0, 0, OPEN, 0)
    assert (stack.up(acknowledge=warning.split()[-1]), stack.notices()) == (0, {})

    stack.middleware("bouncer", plugin={"geoblock": {}})
    assert [*stack.notices()] == ["UnknownFilter"]


@pytest.mark.parametrize("way_out", ["approve", "vouch", "delete"])
def test_a_new_route_of_the_owner_blocks_the_host_until_that_is_settled(stack, way_out):
    stack.exposed()
    stack.up()
    stack.ingress("red/web2", theirs=PLUGIN)
    digest = stack.held()["shared"]["digest"]

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, BLOCKED)

    if way_out == "delete":
        stack.site.delete("Ingress", "red", "web2")
    if way_out == "vouch":
        stack.settings["controllers"] = trusting(*PLUGIN.values())
    code = stack.up(acknowledge=digest if way_out == "approve" else None)
    assert (code, stack.up(), stack.route()) == (0, 0, OPEN)


def test_such_a_route_also_blocks_a_host_whose_removal_is_held(stack):
    stack.exposed()
    stack.exposed("red/other", "b.example.com")
    stack.up()
    stack.site.delete("Ingress", "red", "web")
    stack.ingress("red/web2", theirs=PLUGIN)
    stack.settings |= {"maxRemovals": 0, "maxRemovalRatio": 0}

    assert says(stack.notices()["UnknownFilter"], "decided to block")
    assert says(stack.held()["removed"]["reason"], "a filter that pic does not know")
    assert (stack.up(), stack.up(), stack.route()) == (8, 8, BLOCKED)


def test_a_new_route_of_another_namespace_fails_the_status_and_blocks_nothing(stack):
    stack.exposed()
    stack.up()
    stack.exposed("blue/web2", theirs=PLUGIN)

    assert (stack.up(), stack.up(), stack.route(), stack.pic("status").code) == (0, 0, OPEN, 6)
    stack.up(acknowledge=stack.notices()["SharedUnapproved"].split()[-1])
    assert "SharedUnapproved" not in stack.notices()


def test_a_login_stays_while_it_is_all_that_hides_a_plugin(stack):
    stack.settings["maxWeakened"] = 5
    stack.exposed(theirs=PLUGIN, sso="true")
    assert (stack.up(), stack.notices()) == (0, {})
    stack.exposed(theirs=PLUGIN)
    digest = stack.held()["shared"]["digest"]

    assert (stack.up(), stack.route()) == (8, ("login", ADDRESS))
    assert (stack.up(acknowledge=digest), stack.route()) == (0, OPEN)


def test_a_plain_key_that_pic_lacks_holds_only_a_strict_stack(stack):
    stack.exposed(theirs={"traefik.ingress.kubernetes.io/router.colour": "blue"})

    assert says(stack.notices()["UnknownFilter"], "router.colour")
    assert ([*stack.held()], [*stack.held(foreignProtection="hold")]) == ([], ["shared"])


def test_a_rule_that_pic_cannot_parse_holds_only_its_host(stack):
    stack.exposed()
    stack.exposed("red/other", "b.example.com")
    stack.ingress_route("red/odd", f"Host(`{HOST}`) && Moon(`full`)")

    assert says(stack.held()["shared"]["reason"], "IngressRoute red/odd")
    assert (stack.up(), stack.route(), stack.route("b.example.com")) == (8, None, OPEN)


def test_a_kind_that_pic_may_not_list_holds_the_new_hosts_of_a_strict_stack(stack):
    stack.site.cluster.unlisted = {"IngressRoute"}
    stack.exposed()

    assert says(stack.held(foreignProtection="hold")["shared"]["reason"], "IngressRoute")
    assert (stack.up(), stack.up(foreignProtection="hold"), stack.route()) == (0, 0, OPEN)


def test_a_route_is_not_new_because_pic_may_list_it_at_last(stack):
    stack.site.cluster.unlisted = {"IngressRoute"}
    stack.ingress_route("red/app", f"Host(`{HOST}`)", "bouncer")
    stack.exposed()
    stack.up()
    stack.site.cluster.unlisted = set()

    assert (stack.up(), stack.route()) == (0, OPEN)
    assert "UnknownFilter" in stack.notices()


def test_a_block_does_not_end_because_pic_may_no_longer_see_the_list(stack):
    stack.settings["maxWeakened"] = 5
    stack.exposed()
    stack.up()
    stack.ingress_route("red/app", f"Host(`{HOST}`) && ClientIP(`10.0.0.0/8`)")
    stack.up()
    stack.site.cluster.unlisted = {"IngressRoute"}

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, BLOCKED)
    assert says(stack.held(maxWeakened=0)["shared"]["reason"], "may not list")
