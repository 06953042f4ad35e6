"""Behind a proxy, the job fails for the protections of the owner's routes, and for nothing else."""

import re

import pytest

from tests.histories import objects
from tests.support.narrowing import HOST, PASSWORD, new_host
from tests.support.proxy_objects import custom
from tests.support.wording import says

pytestmark = pytest.mark.slow
FLAG = "--check-protection"
SSO = {"sso": "true"}
DENY = {"rules": "deny path /admin/*"}
BASIC = {"basicAuth": {"secret": "users"}}


@pytest.fixture
def host():
    with new_host() as edited:
        edited.way = "controller"
        edited.lab.settings["foreignProtection"] = "warn"
        yield edited


def approve_and_check(host):
    result = host.ask("diff")
    digests = set(re.findall(r"--acknowledge ([0-9a-f]+)", result.out + result.err))
    return host.lab.up(FLAG, acknowledge=",".join(digests) or None)


@pytest.mark.parametrize(
    ("of_host", "of_route"),
    [
        ({}, SSO),
        ({}, PASSWORD),
        ({}, DENY),
        ({}, {"require_login": "true"}),
        ({}, {"sso_role": "Ops"}),
        (SSO, {"block_access": "true"}),
        (SSO, {"blocked": "true"}),
        (SSO | {"rules": "allow path /admin/api/*"}, SSO),
        ({"sso_roles": "Devs, Ops"}, {"sso_roles": "Ops"}),
    ],
)
def test_a_protection_on_the_owners_second_route_is_missing(host, of_host, of_route):
    host.deploy(**of_host)
    admitted = host.admitted

    host.apply_sibling("red", "traefik", **of_route)

    assert (host.lab.up(FLAG).code, host.admitted) == (6, admitted)
    assert host.check_status() == (6, {"not-in-force"})


@pytest.mark.parametrize(
    ("of_host", "of_route"),
    [
        ({}, {}),
        (SSO, {"enabled": "false"}),
        ({}, {"tunnel_name": ""}),
        ({"sso_roles": "Ops"}, SSO),
        (PASSWORD, PASSWORD),
        (DENY, DENY),
        (SSO | {"rules": "allow path /hook/*"}, SSO),
        ({"block_access": "true"}, SSO),
    ],
)
def test_a_second_route_that_lacks_no_protection_passes(host, of_host, of_route):
    host.deploy(**of_host)

    host.apply_sibling("red", "traefik", **of_route)

    assert host.lab.up(FLAG).code == 0


def test_another_namespace_fails_only_the_status(host):
    host.deploy()

    host.apply_sibling("blue", "traefik", **SSO)

    assert (host.lab.up(FLAG).code, host.check_status()) == (0, (6, set()))


def test_the_login_of_an_ingress_route_is_missing_until_it_is_approved(host):
    host.deploy()
    rule = {"match": f"Host(`{HOST}`) && Path(`/x`)", "services": [{"name": "web", "port": 80}]}
    body = custom("IngressRoute", "red/x", routes=[rule], tls={})
    body["metadata"]["annotations"] = {"pangolin.ingress.k8s.io/sso": "true"}
    host.site.put("IngressRoute", "red", "x", body)

    assert says(host.read_status()[1]["message"], "IngressRoute red/x", "login")
    assert (approve_and_check(host).code, host.check_status()) == (0, (0, set()))


@pytest.mark.parametrize(
    ("namespace", "middleware", "code"),
    [("red", BASIC, 6), ("blue", BASIC, 0), ("red", {"plugin": {"cache": {}}}, 0)],
)
def test_only_the_owners_lost_login_fails_the_job(host, namespace, middleware, code):
    host.apply()
    host.site.put("Middleware", namespace, "guard", custom("Middleware", **middleware))
    body = objects.ingress("a2", {}, 80, "traefik")
    key = "traefik.ingress.kubernetes.io/router.middlewares"
    body["metadata"]["annotations"][key] = f"{namespace}-guard@kubernetescrd"
    host.site.put("Ingress", namespace, "a2", body)
    assert approve_and_check(host).code == 0

    host.apply_sibling(namespace, "traefik")

    assert (host.lab.up(FLAG).code, host.ask("status").code) == (code, 6)
    assert approve_and_check(host).code == 0
