"""A real Traefik drops these routes, or redirects their visitors for ever."""

import pytest

from dev.gateway_api.objects import gateway
from tests.support.controllers import HOST, MIDDLEWARES, TRAEFIK
from tests.support.wording import says

LISTED = {MIDDLEWARES: "red-lan@kubernetescrd"}
REDIRECT = {"type": "RequestRedirect", "requestRedirect": {"scheme": "https"}}


@pytest.fixture(autouse=True)
def _middlewares(stack):
    stack.middleware("lan", ipAllowList={"sourceRange": ["10.0.0.0/8"]})
    stack.middleware("secure", redirectScheme={"scheme": "https"})
    stack.middleware("gzip.v2", compress={})
    stack.middleware("login", basicAuth={"secret": "users"})


def extension(name):
    reference = {"group": "traefik.io", "kind": "Middleware", "name": name}
    return {"type": "ExtensionRef", "extensionRef": reference}


def backend(name, port):
    return {"service": {"name": name, "port": {"number": port}}}


@pytest.mark.parametrize(
    ("applied", "fact"),
    [(extension("secure"), "red-secure"), (REDIRECT, "redirect"), (extension("gzip.v2"), "404")],
    ids=["Middleware", "filter", "dot"],
)
def test_a_rule_that_cannot_answer_at_a_gateway_gets_a_warning(stack, applied, fact):
    entry = {"gateway": "edge/public", "target": "gateway", "service": "traefik:80"}
    stack.settings |= {"sources": ["ingress", "httproute"], "gateways": [entry]}
    stack.settings["hostPolicy"]["edge"] = [HOST]
    stack.site.put(
        "Gateway", "edge", "public", {"spec": gateway()["spec"] | {"gatewayClassName": "traefik"}}
    )
    rules = [
        {"backendRefs": [{"name": "web", "port": 80}]},
        {"matches": [{"path": {"type": "PathPrefix", "value": "/app"}}], "filters": [applied]},
    ]
    parents = [{"namespace": "edge", "name": "public"}]
    stack.site.put(
        "HTTPRoute",
        "red",
        "web",
        {"spec": {"parentRefs": parents, "hostnames": [HOST], "rules": rules}},
    )

    assert says(stack.notices()["TargetCannot"], "HTTPRoute", fact)


def test_a_redirect_at_the_service_gets_a_warning_only_for_plain_http(stack):
    annotations = {MIDDLEWARES.replace("router", "service"): "red-secure@kubernetescrd"}
    stack.site.put(
        "Service",
        "red",
        "web",
        {"metadata": {"annotations": annotations}, "spec": {"ports": [{"port": 80}]}},
    )
    stack.exposed()

    assert "TargetCannot" not in stack.notices()
    plain = stack.notices(controllers=[TRAEFIK | {"service": "edge/traefik:80"}])
    assert says(plain["TargetCannot"], "red-secure@kubernetescrd")


def test_a_missing_middleware_gets_a_warning_behind_a_login_too(stack):
    stack.exposed(
        theirs={MIDDLEWARES: "red-login@kubernetescrd,red-gone@kubernetescrd"}, sso="true"
    )

    notices = stack.notices()

    assert says(notices["TargetCannot"], "red-gone@kubernetescrd", 404)
    assert "ControllerLogin" not in notices


def test_a_middleware_of_another_provider_is_not_missing(stack):
    stack.exposed(theirs={MIDDLEWARES: "red-login@kubernetescrd,headers@file"}, sso="true")

    assert stack.notices().keys() & {"TargetCannot", "ControllerLogin"} == {"ControllerLogin"}


@pytest.mark.parametrize(
    ("service", "port", "is_reached"), [("web", 80, False), ("web", 9, True), ("gone", 80, True)]
)
def test_a_path_without_its_backend_does_not_hide_a_default_backend(
    stack, service, port, is_reached
):
    path = {"path": "/", "pathType": "Prefix", "backend": backend(service, port)}
    stack.exposed(spec={"rules": [{"host": HOST, "http": {"paths": [path]}}]})
    stack.ingress(
        "red/rest", theirs=LISTED, spec={"rules": [], "defaultBackend": backend("web", 80)}
    )

    assert ("AllowListBypassed" in stack.notices()) == is_reached
