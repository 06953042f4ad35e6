"""An external check or an unread proxy causes one warning, or holds a host of a strict stack."""

import pytest

from tests.support.controllers import ADDRESS, MIDDLEWARES, NGINX, TRAEFIK, stack_with_traefik
from tests.support.wording import says

OPEN = ("open", ADDRESS)
CHECK, CLASS = "red-portal@kubernetescrd", "IngressClass traefik"
each_cause = pytest.mark.parametrize("name", [CHECK, CLASS], ids=["check", "proxy"])


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.settings["foreignProtection"] = "warn"
        stack.middleware("portal", forwardAuth={"address": "http://portal"})
        yield stack


def run_haproxy(stack):
    controller = "haproxy-ingress.github.io/controller"
    stack.site.put("IngressClass", "", "traefik", {"spec": {"controller": controller}})


def expose(stack, name, key="red/web", **ours):
    """Apply an Ingress that stands behind the filter of this name."""
    if name == CLASS:
        run_haproxy(stack)
    stack.exposed(key, theirs={MIDDLEWARES: CHECK} if name == CHECK else {}, **ours)


def warnings(stack, **settings):
    return [it for it in stack.diff(**settings)["notices"] if it["level"] == "Warning"]


@each_cause
def test_a_host_gets_one_warning_until_it_is_trusted_or_ignored(stack, name):
    expose(stack, name)
    expose(stack, name, "red/web2")

    assert (stack.up(), stack.route()) == (0, OPEN)
    (warning,) = warnings(stack)
    assert says(warning["message"], name, "trusted")
    assert "ControllerLogin" not in stack.notices()
    assert warnings(stack, controllers=[{**TRAEFIK, "trusted": [name]}]) == []
    assert warnings(stack, foreignProtection="ignore") == []


@each_cause
def test_a_login_in_pangolin_needs_neither_a_warning_nor_an_approval(stack, name):
    expose(stack, name, sso="true")

    assert (warnings(stack), stack.held(foreignProtection="hold")) == ([], {})


@each_cause
def test_a_strict_stack_holds_a_new_host_until_it_is_approved_or_trusted(stack, name):
    stack.settings["foreignProtection"] = "hold"
    expose(stack, name)

    digest = stack.held()["shared"]["digest"]
    assert stack.held(controllers=[{**TRAEFIK, "trusted": [name]}]) == {}
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=digest), stack.route(), warnings(stack)) == (0, OPEN, [])


@each_cause
def test_a_live_host_of_a_strict_stack_only_warns_also_about_a_new_route(stack, name):
    expose(stack, name)
    stack.up()
    stack.settings["foreignProtection"] = "hold"
    expose(stack, name, "red/web2")

    assert (stack.up(), stack.route()) == (0, OPEN)
    assert [it["reason"] for it in warnings(stack)] == ["UnknownFilter"]


def test_an_unread_proxy_has_no_sure_login_and_no_further_warning_for_a_plain_key(stack):
    run_haproxy(stack)
    keys = {"auth-secret": "users", "of-a-later-version": "true"}
    stack.exposed(theirs={f"haproxy-ingress.github.io/{key}": it for key, it in keys.items()})

    assert stack.notices(controllers=[{**TRAEFIK, "trusted": [CLASS]}]) == {}


def test_trust_in_a_proxy_does_not_cover_its_allow_list(stack):
    run_haproxy(stack)
    stack.exposed(theirs={"haproxy-ingress.github.io/allowlist-source-range": "10.0.0.0/8"})

    assert (stack.up(controllers=[{**TRAEFIK, "trusted": [CLASS]}]), stack.route()) == (0, None)


def test_a_required_certificate_behind_a_login_is_a_warning(stack):
    stack.settings["controllers"] = [{**TRAEFIK, "class": "nginx"}]
    theirs = {f"{NGINX}auth-tls-secret": "red/ca"}
    stack.exposed(theirs=theirs, spec={"ingressClassName": "nginx"}, sso="true")

    (warning,) = warnings(stack)
    assert warning["reason"] == "TunnelFiltered"
    assert says(warning["message"], "auth-tls-secret")
