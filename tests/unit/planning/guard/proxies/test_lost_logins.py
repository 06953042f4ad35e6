"""A login or an external check does not vanish from a proxy unseen."""

import json

import pytest

from dev.gateway_api.objects import HOST as ROUTED
from dev.gateway_api.objects import gateway, named, route
from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, NGINX, TRAEFIK, stack_with_traefik
from tests.support.routes import EXPOSED, THROUGH, World
from tests.support.wording import says

OPEN, BLOCKED = ("open", ADDRESS), ("blocked", ADDRESS)
DIGESTS = {"[0-9a-f]{16}": "DIGEST"}
LOST = "ProxyLoginLost"
PASSWORD, CHECK = {"basicAuth": {"secret": "users"}}, {"forwardAuth": {"address": "http://auth"}}


def behind(*names):
    return {MIDDLEWARES: ",".join(f"red-{it}@kubernetescrd" for it in names)}


DOOR = behind("door")


def with_path(path):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    paths = [{"path": path, "pathType": "Prefix", "backend": backend}]
    return {"rules": [{"host": HOST, "http": {"paths": paths}}]}


@pytest.fixture
def stack():
    """A host behind a password, and a second host, so that the first can go."""
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "warn"
        trusted = [f"red-{it}@kubernetescrd" for it in ("check", "bouncer")]
        stack.settings["controllers"] = [{**TRAEFIK, "trusted": trusted}]
        stack.middleware("door", **PASSWORD)
        stack.middleware("check", **CHECK)
        stack.middleware("bouncer", plugin={"crowdsec": {}})
        stack.middleware("oidc", plugin={"oidc": {}})
        stack.exposed(theirs=DOOR)
        stack.exposed("red/other", "b.example.com")
        stack.up()
        yield stack


def test_the_loss_warns_and_fails_the_status_until_it_is_approved(stack):
    stack.exposed()

    warning = stack.notices()[LOST]
    assert says(warning, "red-door", "red/web (/)", HOST, varying=DIGESTS)
    assert stack.pic("diff", "--expect-no-changes").code == 7
    assert (stack.up(), stack.up(), stack.route()) == (6, 6, OPEN)
    assert (stack.notices()[LOST], stack.pic("status").code) == (warning, 6)

    assert stack.up(acknowledge=stack.approve_through_watcher(warning.split()[-1])) == 0
    assert (stack.notices(), stack.pic("status").code) == ({}, 0)


def test_a_digest_does_not_approve_a_later_loss(stack):
    stack.exposed()
    digest = stack.notices()[LOST].split()[-1]
    stack.up(acknowledge=digest)
    stack.exposed(theirs=DOOR)
    stack.up()
    stack.exposed()

    assert LOST in stack.notices(acknowledge=digest)


@pytest.mark.slow
@pytest.mark.parametrize("way_out", ["approve", "restore", "login"])
def test_a_strict_stack_blocks_the_host_until_the_loss_is_settled(stack, way_out):
    stack.settings["foreignProtection"] = "hold"
    stack.exposed()
    held = stack.held()["weakened"]

    assert says(held["reason"], "red-door", "block the host")
    assert (stack.up(), stack.up(), stack.route()) == (8, 8, BLOCKED)
    assert stack.pic("status").code == 6

    if way_out == "restore":
        stack.exposed(theirs=DOOR)
    if way_out == "login":
        stack.exposed(sso="true")
    code = stack.up(acknowledge=held["digest"] if way_out == "approve" else None)
    access = "login" if way_out == "login" else "open"
    assert (code, stack.up(), stack.route()) == (0, 0, (access, ADDRESS))
    assert LOST not in stack.notices()


def test_reports_do_not_blame_others_or_an_annotation_for_that_block(stack):
    stack.exposed()
    stack.up(foreignProtection="hold")
    explained = stack.pic("explain", HOST, foreignProtection="hold").out
    assert ("is blocked" in explained, "not set by pic" in explained) == (True, False)

    stack.exposed(theirs=DOOR)
    assert "block-access" not in stack.pic("diff").out


@pytest.mark.parametrize(
    ("key", "path"), [("red/web", "/app"), ("red/main", "/"), ("red/main", "/app")]
)
def test_a_new_name_or_path_does_not_hide_the_loss(stack, key, path):
    stack.site.delete("Ingress", "red", "web")
    stack.exposed(key, spec=with_path(path))

    assert LOST in stack.notices()


def test_a_plugin_that_was_there_before_does_not_hide_the_loss(stack):
    stack.exposed(theirs=behind("bouncer", "check"))
    stack.up()
    stack.exposed(theirs=behind("bouncer"))

    assert "red-check" in stack.notices()[LOST]


def test_a_trusted_filter_need_not_be_a_check(stack):
    stack.exposed(theirs=behind("bouncer"))

    assert LOST in stack.notices()


def test_an_open_route_with_the_same_path_answers_once_the_other_has_gone(stack):
    stack.exposed("blue/web")
    assert (stack.up(), LOST in stack.notices()) == (0, False)

    stack.site.delete("Ingress", "red", "web")
    assert "blue/web" in stack.held()["weakened"]["reason"]


def test_a_middleware_that_becomes_harmless_is_lost(stack):
    stack.middleware("door", headers={})

    assert LOST in stack.notices()


def test_an_annotation_of_nginx_is_lost_although_its_details_stay(stack):
    stack.settings["controllers"] = [{**TRAEFIK, "class": "nginx"}]
    details, nginx = {f"{NGINX}auth-signin": "https://auth"}, {"ingressClassName": "nginx"}
    stack.exposed(theirs={f"{NGINX}auth-url": "http://auth", **details}, spec=nginx)
    stack.up()
    stack.exposed(theirs=details, spec=nginx)

    assert "auth-url" in stack.notices()[LOST]


def test_one_of_two_routes_can_lose_its_login_even_after_a_time_away(stack):
    stack.ingress("red/web2", theirs=DOOR)
    stack.up()
    stack.site.delete("Ingress", "red", "web2")
    assert (stack.up(), LOST in stack.notices()) == (0, False)

    stack.ingress("red/web2")
    assert says(stack.notices()[LOST], "red/web2 (/admin)", varying=DIGESTS)


@pytest.mark.parametrize(("successor", "code"), [("check", 0), ("oidc", 6)])
def test_a_replaced_login_is_not_lost_but_its_successor_can_be(stack, successor, code):
    stack.settings["foreignProtection"] = "hold"
    stack.exposed(theirs=behind(successor))
    assert (stack.up(), stack.up(), stack.route()) == (code, code, OPEN)

    stack.exposed()
    assert f"red-{successor}" in stack.held()["weakened"]["reason"]


def test_a_login_that_pic_cannot_read_is_not_lost_and_not_forgotten(stack):
    stack.settings["foreignProtection"] = "hold"
    stack.site.cluster.unlisted = {"Middleware"}
    assert (stack.up(), stack.up(), stack.route()) == (0, 0, OPEN)

    stack.exposed()
    assert (stack.up(), stack.route()) == (8, BLOCKED)


def test_an_open_path_beside_the_login_is_no_loss(stack):
    stack.exposed("red/web2")
    assert (stack.up(), LOST in stack.notices()) == (0, False)

    stack.site.delete("Ingress", "red", "web")
    assert LOST not in stack.notices()


def test_a_login_in_pangolin_may_take_the_place(stack):
    stack.exposed(sso="true")

    assert (stack.up(foreignProtection="hold"), stack.notices()) == (0, {})


@pytest.mark.parametrize("closed", [{"sso": "true"}, {"block_access": "true"}])
def test_a_host_does_not_open_while_it_loses_the_login_of_its_proxy(stack, closed):
    stack.settings["maxWeakened"] = 5
    stack.exposed(theirs=DOOR, **closed)
    stack.up()
    before = stack.route()
    stack.exposed()
    digest = stack.held()["weakened"]["digest"]

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, before)
    assert (stack.up(acknowledge=digest), stack.notices(), stack.route()) == (0, {}, OPEN)


def test_a_route_of_another_namespace_never_blocks_the_host(stack):
    stack.settings["foreignProtection"] = "hold"
    stack.exposed("blue/web2", theirs=DOOR)
    stack.up()
    stack.exposed("blue/web2")

    assert "blue/web2" in stack.notices()[LOST]
    assert (stack.up(), stack.route(), stack.pic("status").code) == (0, OPEN, 6)


@pytest.mark.slow
@pytest.mark.parametrize("days", [0, 10])
@pytest.mark.parametrize("key", ["red/web", "blue/main"])
def test_a_host_does_not_return_without_its_login(stack, key, days):
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.site.pause(days=days)
    stack.exposed(key)
    digest = stack.held()["weakened"]["digest"]

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, None)
    assert (stack.up(acknowledge=digest), stack.notices(), stack.route()) == (0, {}, OPEN)


@pytest.mark.slow
def test_the_holds_of_a_host_that_is_not_live_say_that_they_pass_only_together(stack):
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.exposed()
    stack.ingress("blue/web2")
    digests = {verdict: it["digest"] for verdict, it in stack.held().items()}

    for verdict, digest in digests.items():
        held = stack.held(acknowledge=digest)
        assert (len(held), "only together" in held[verdict]["reason"]) == (2, True)
        assert (stack.up(acknowledge=digest), stack.route()) == (8, None)
    assert (stack.up(acknowledge=",".join(digests.values())), stack.route()) == (0, OPEN)


def test_a_host_returns_with_its_login(stack):
    stack.site.delete("Ingress", "red", "web")
    stack.up()
    stack.exposed("red/main", theirs=DOOR)

    assert (stack.up(), stack.route()) == (0, OPEN)


@pytest.mark.parametrize(
    ("spec", "meanwhile"), [({}, BLOCKED), ({"ingressClassName": "pangolin"}, OPEN)]
)
def test_a_host_does_not_move_without_its_login(stack, spec, meanwhile):
    stack.site.delete("Ingress", "red", "web")
    stack.exposed("blue/web", spec=spec)
    digest = stack.held()["weakened"]["digest"]

    assert (stack.up(), stack.up(), stack.route()) == (8, 8, meanwhile)
    assert (stack.up(acknowledge=digest), stack.up(), stack.route()[0]) == (0, 0, "open")
    assert LOST not in stack.notices()


def test_the_names_that_release_0_3_has_stored_show_a_loss(stack):
    for config_map in stack.site.cluster.all("ConfigMap"):
        if "proxy" in config_map["data"].get(HOST, ""):
            entry = json.loads(config_map["data"][HOST])
            del entry["proxy"]["protected"]
            config_map["data"][HOST] = json.dumps(entry)
    assert LOST not in stack.notices()

    stack.exposed()
    assert (stack.up(), LOST in stack.notices()) == (6, True)


@pytest.mark.parametrize(
    ("strictness", "after"), [("warn", EXPOSED), ("hold", {ROUTED: "blocked (held)"})]
)
@pytest.mark.parametrize(
    ("key", "target"),
    [("apps/door", ("HTTPRoute", "web")), ("edge/door", ("Gateway", "public"))],
    ids=["route", "gateway"],
)
def test_a_deleted_policy_is_a_lost_login(key, target, strictness, after):
    envoy, world = gateway(gatewayClassName="envoy"), World(gateways=[THROUGH])
    world.values |= {"foreignProtection": strictness}
    targets = [{"kind": target[0], "name": target[1]}]
    world.deploy(envoy, route(), named("SecurityPolicy", key, {"targetRefs": targets, **PASSWORD}))

    assert world.see(envoy, route()) == after
    assert f"SecurityPolicy {key}" in " ".join(it.message for it in world.plan.notices)
