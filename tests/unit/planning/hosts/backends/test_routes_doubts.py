"""Tests the warnings about health checks and rewrites that pic deploys, but that cannot work."""

import pytest

from dev.gateway_api.objects import gateway, named, route
from tests.support.routes import World, annotated
from tests.support.wording import says

REGEX = "ImplementationSpecific"
PORTS = [{"port": 80, "targetPort": 8080}, {"port": 81}, {"port": 53, "protocol": "UDP"}]


def build_ingress(kind, *paths, **options):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    rows = [{"path": path, "pathType": kind, "backend": backend} for path in paths]
    rules = [{"host": "web.example.com", "http": {"paths": rows}}]
    spec = {"ingressClassName": "pangolin", "rules": rules}
    return annotated(named("Ingress", "shop/web", spec), **options)


def list_notices(*sources, **service):
    world = World(
        targets="pangolin-api",
        pangolinUrl="https://api.example.com",
        pangolinOrg="home",
        allowExternalName=True,
        gateways=[{"gateway": "edge/public", "status": "ignore"}],
    )
    web = named("Service", "shop/web", {"ports": PORTS, **service})
    assert [*world.see(gateway(), web, *sources).values()] == ["public"], world.notices
    return world.notices


@pytest.mark.parametrize("port", ["8080", "9000", "53"])
def test_a_check_at_a_port_that_the_service_does_not_forward_gets_one_warning(port):
    [notice] = list_notices(build_ingress("Prefix", "/", "/docs", health_check_port=port))

    assert says(notice, port, "health-check-port")


@pytest.mark.parametrize(
    ("port", "service"),
    [
        ("80", {}),
        ("81", {}),
        ("9000", {"clusterIP": "None"}),
        ("9000", {"type": "ExternalName", "externalName": "nas.lan"}),
    ],
)
def test_a_check_that_can_reach_its_port_gets_no_warning(port, service):
    assert list_notices(build_ingress("Prefix", "/", health_check_port=port), **service) == []


def list_rewrite_notices(kind, path, rewrite_type, new_path):
    options = {"path_regex": "true", "rewrite_type": rewrite_type, "rewrite_path": new_path}
    return list_notices(build_ingress(kind, path, **options))


@pytest.mark.parametrize(
    ("kind", "path", "rewrite_type", "new_path", "fact"),
    [
        (REGEX, "/docs/(.*)", "regex", "/$2", "$1"),
        (REGEX, "/(?:a|b)/[(](.*)", "regex", "/${2}", "$1"),
        (REGEX, "/docs/(.*)", "regex", "/$1_old", "${1}_old"),
        (REGEX, "/(?P<page>.*)", "regex", "/$side", "$side"),
        (REGEX, "/docs/(.*)", "regex", "/index.php?page=$1", "%3F"),
        ("Prefix", "/docs", "regex", "/app/$1", "$1"),
        ("Prefix", "/docs", "prefix", "/app?x", "%3F"),
        ("Prefix", "/", "regex", "/$2", "$1"),
        ("Exact", "/docs", "exact", "/$metadata", "$$"),
    ],
)
def test_a_rewrite_that_cannot_work_gets_a_warning(kind, path, rewrite_type, new_path, fact):
    [notice] = list_rewrite_notices(kind, path, rewrite_type, new_path)

    assert says(notice, fact)


@pytest.mark.parametrize(
    ("kind", "path", "new_path"),
    [
        (REGEX, "/docs/(.*)", "/${1}_old"),
        (REGEX, "/docs(/|$)(.*)", "/$2"),
        (REGEX, "/(?P<page>.*)", "/$page/${page}/$1.html"),
        ("Prefix", "/", "/app/$1"),
        ("Exact", "/docs", "/app$0/$$2/$"),
    ],
)
def test_a_sound_rewrite_gets_no_warning(kind, path, new_path):
    assert list_rewrite_notices(kind, path, "regex", new_path) == []


def test_an_httproute_gets_both_warnings():
    source = annotated(route(key="shop/web"), health_check_port="9000", rewrite_path="/app?x")

    assert says(list_notices(source), "9000", "%3F")
