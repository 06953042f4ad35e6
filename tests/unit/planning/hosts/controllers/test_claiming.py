"""An Ingress of a controller's class opts in, and its host leads to that controller."""

import pytest

from tests.support.controllers import ADDRESS, HOST, MIDDLEWARES, NGINX, TRAEFIK
from tests.support.wording import says

OPEN = ("open", ADDRESS)
PLAIN = [{**TRAEFIK, "service": "edge/traefik:web"}]
OWN = {"ingressClassName": "pangolin"}


def test_only_a_host_that_opts_in_is_exposed_and_it_leaves_with_the_annotation(stack):
    stack.exposed()
    stack.ingress("red/local", "b.example.com", sso="true")

    assert (stack.notices(), stack.up()) == ({}, 0)
    assert (stack.route(), stack.route("b.example.com")) == (OPEN, None)
    (row,) = stack.server.store.resources.values()
    assert (row["setHostHeader"], row["tlsServerName"]) == (HOST, HOST)
    assert says(stack.pic("explain", "b.example.com").out, "enabled")

    stack.ingress("red/web")
    assert (stack.up(maxRemovals=0, maxRemovalRatio=0), stack.route()) == (0, None)


def test_a_stack_without_the_setting_ignores_the_annotation(stack):
    stack.exposed()

    assert (stack.up(controllers=None), stack.route()) == (0, None)


def test_two_ingresses_share_a_host_and_its_login_is_guarded(stack):
    stack.exposed(sso="true")
    stack.exposed("red/web2", sso="true")
    assert (stack.notices(), stack.up(), stack.route()) == ({}, 0, ("login", ADDRESS))

    stack.exposed()
    stack.exposed("red/web2")
    assert (stack.up(), stack.route()) == (8, ("login", ADDRESS))


def test_several_tenants_need_a_host_policy(stack):
    stack.exposed()

    assert says(stack.notices(hostPolicy=None)["HostNotAllowed"], "pic:hostPolicy")
    assert (stack.up(hostPolicy=None), stack.route()) == (0, None)
    assert (stack.up(hostPolicy=None, tenants="one"), stack.route()) == (0, OPEN)


@pytest.mark.parametrize("key", ["host_header", "tls_server_name", "subdomain", "rewrite_path"])
def test_an_annotation_cannot_lead_to_another_host(stack, key):
    stack.exposed(**{key: "internal"})

    assert says(stack.notices()["TargetCannot"], key.replace("_", "-"))
    assert (stack.up(), stack.route()) == (0, OPEN)
    (row,) = stack.server.store.resources.values()
    assert (row["setHostHeader"], row["tlsServerName"]) == (HOST, HOST)


def test_nor_can_an_ingress_of_pics_own_class_on_the_same_host(stack):
    stack.exposed()
    stack.up()
    stack.ingress("red/web2", spec=OWN, host_header="internal.example.com")

    assert says(stack.notices()["SourcesDiffer"], "red/web", "red/web2")
    assert (stack.up(), stack.route()) == (0, OPEN)
    assert [it["setHostHeader"] for it in stack.server.store.resources.values()] == [HOST]


@pytest.mark.parametrize(
    ("service", "reason", "settings"),
    [
        ("edge/gone:443", "BackendNotFound", {}),
        ("edge/traefik:444", "BackendInvalid", {}),
        ("edge/traefik:websecure", "BackendNotFound", {"namespaces": ["red"]}),
    ],
)
def test_a_controller_that_pic_cannot_reach_leaves_a_live_host_as_it_is(
    stack, service, reason, settings
):
    stack.exposed()
    stack.up()
    stack.settings |= {"controllers": [{**TRAEFIK, "service": service}], **settings}

    assert says(stack.notices()[reason], "pic:controllers")
    assert (stack.up(), stack.route()) == (0, OPEN)


@pytest.mark.parametrize(
    ("class_name", "theirs", "spec", "cause"),
    [
        ("traefik", {MIDDLEWARES: "red-secure@kubernetescrd"}, {}, "red-secure"),
        ("nginx", {f"{NGINX}force-ssl-redirect": "true"}, {}, "force-ssl-redirect"),
        ("nginx", {}, {"tls": [{}]}, "spec.tls"),
        ("nginx", {f"{NGINX}ssl-redirect": "false"}, {"tls": [{}]}, ""),
        ("traefik", {}, {"tls": [{}]}, ""),
    ],
)
def test_a_plain_port_is_refused_for_a_host_that_redirects(stack, class_name, theirs, spec, cause):
    stack.middleware("secure", redirectScheme={"scheme": "https"})
    stack.exposed(theirs=theirs, spec={"ingressClassName": class_name, **spec})
    stack.settings["controllers"] = [{**PLAIN[0], "class": class_name}]

    stack.up()

    if cause:
        assert says(stack.notices()["BackendInvalid"], cause, "pic:controllers")
    assert stack.route() == (
        None if cause else ("open", "http://traefik.edge.svc.cluster.local:80")
    )


def test_the_login_of_the_controller_still_applies_and_that_of_another_one_does_not(stack):
    stack.middleware("auth", basicAuth={"secret": "users"})
    stack.exposed(theirs={MIDDLEWARES: "red-auth@kubernetescrd"})
    notices = stack.notices(foreignProtection="hold")
    assert [*notices] == ["ControllerLogin"]
    assert says(notices["ControllerLogin"], "red-auth")

    stack.exposed(theirs={f"{NGINX}auth-url": "https://auth.example.com"})
    assert [*stack.notices()] == ["ForeignProtection"]

    stack.settings["controllers"] = [{**TRAEFIK, "class": "edge-1"}]
    theirs = {f"{NGINX}auth-url": "https://auth.example.com"}
    stack.exposed(theirs=theirs, spec={"ingressClassName": "edge-1"})
    assert [*stack.notices(foreignProtection="warn")] == ["UnknownFilter"]


@pytest.mark.parametrize(
    ("host", "others", "reason"),
    [
        ("*.example.com", {}, "InvalidHost"),
        (HOST, {"spec": {"rules": []}}, "NoRules"),
        (HOST, {"enabled": "maybe"}, "InvalidAnnotation"),
        (HOST, {"theirs": {f"{NGINX}canary": "true"}}, None),
    ],
)
def test_what_cannot_be_a_host_is_not_exposed(stack, host, others, reason):
    stack.exposed(host=host, **others)

    assert [*stack.notices()] == [reason] * bool(reason)
    assert (stack.up(), stack.server.routes) == (0, ())


@pytest.mark.parametrize(
    ("settings", "fact"),
    [
        ({"ingressClasses": ["pangolin", "trae*"]}, "pic:ingressClasses"),
        ({"controllers": [TRAEFIK, *PLAIN]}, "twice"),
        ({"controllers": [{"class": "traefik"}]}, "namespace/name:port"),
        ({"controllers": ["traefik"]}, "namespace/name:port"),
    ],
)
def test_a_wrong_setting_stops_the_run(stack, settings, fact):
    result = stack.pic("diff", **settings)

    assert (result.code, says(result.err, fact)) == (2, True)


def test_a_misspelt_class_in_the_settings_is_told(stack):
    stack.site.put("IngressClass", "", "traefik", {"spec": {"controller": "traefik.io/ingress"}})
    stack.settings["controllers"] = [{**TRAEFIK, "class": "treafik"}]

    assert says(stack.notices()["ObjectIgnored"], "pic:controllers", "treafik")
