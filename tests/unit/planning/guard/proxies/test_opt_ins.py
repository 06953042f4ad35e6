"""To opt in one path of a host does not publish the others."""

import pytest

from tests.support.controllers import ADDRESS, HOST, stack_with_traefik
from tests.support.wording import says

OPEN = ("open", ADDRESS)
CLOSED = [{"sso": "true"}, {"block_access": "true"}]


def with_path(path, kind="Prefix"):
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    paths = [{"path": path, "pathType": kind, "backend": backend}]
    return {"rules": [{"host": HOST, "http": {"paths": paths}}]}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        yield stack


def test_a_new_host_waits_for_a_sibling_with_further_paths(stack):
    stack.exposed("red/hook", spec=with_path("/webhook"))
    stack.ingress("red/web")

    held = stack.held()["shared"]
    assert says(held["reason"], "red/web (/)")
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.up(), stack.route()) == (0, 0, OPEN)


@pytest.mark.parametrize(
    ("opted_in", "sibling", "held"),
    [
        (with_path("/api"), with_path("/api/v1"), []),
        (with_path("/api"), with_path("/api", "Exact"), []),
        (with_path("/"), with_path("/a(.*)", "ImplementationSpecific"), []),
        ({"rules": [{"host": HOST}]}, with_path("/"), []),
        (with_path("/api", "Exact"), with_path("/api"), ["shared"]),
        (with_path("/api"), with_path("/admin"), ["shared"]),
        (with_path("/api"), with_path("/api|/x", "ImplementationSpecific"), ["shared"]),
        (with_path("/", "Exact"), with_path("/admin"), ["shared"]),
    ],
)
def test_only_paths_beyond_those_that_have_opted_in_count(stack, opted_in, sibling, held):
    stack.exposed("red/hook", spec=opted_in)
    stack.ingress("red/web", spec=sibling)

    assert [*stack.held()] == held


def test_an_ingress_route_is_such_a_sibling(stack):
    stack.exposed("red/hook", spec=with_path("/webhook"))
    stack.ingress_route("red/app", f"Host(`{HOST}`)")

    assert "IngressRoute red/app" in stack.held()["shared"]["reason"]


def test_a_default_backend_opts_in_no_sibling(stack):
    fallback = {"defaultBackend": {"service": {"name": "web", "port": {"number": 80}}}}
    stack.exposed("red/hook", spec=with_path("/webhook") | fallback)
    stack.ingress("red/web2")

    assert "red/web2" in stack.held()["shared"]["reason"]


def test_the_solver_of_a_certificate_challenge_holds_nothing(stack):
    stack.exposed("red/hook", spec=with_path("/webhook"))
    stack.ingress("red/cm-acme-http-solver-x", spec=with_path("/.well-known/acme-challenge/x"))
    (solver,) = (it for it in stack.site.cluster.all("Ingress") if "acme" in it["metadata"]["name"])
    solver["metadata"]["labels"] = {"acme.cert-manager.io/http01-solver": "true"}

    assert stack.held() == {}


def test_a_public_host_stays_as_it_is(stack):
    stack.exposed("red/hook", spec=with_path("/webhook"))
    stack.up()
    stack.ingress("red/web")

    assert (stack.up(), stack.route(), stack.pic("status").code) == (0, OPEN, 0)


@pytest.mark.parametrize("closed", CLOSED)
@pytest.mark.parametrize("key", ["red/web", "blue/web"])
def test_a_host_that_loses_its_block_or_login_counts_as_new(stack, key, closed):
    stack.exposed("red/hook", spec=with_path("/webhook"), **closed)
    stack.up()
    before = stack.route()
    stack.ingress(key)
    stack.exposed("red/hook", spec=with_path("/webhook"))
    weakened = stack.held()["weakened"]["digest"]

    assert (stack.up(acknowledge=weakened), stack.route()) == (8, before)
    assert key in stack.held()["shared"]["reason"]
    both = ",".join(it["digest"] for it in stack.held().values())
    assert (stack.up(acknowledge=both), stack.route()) == (0, OPEN)


def test_an_approval_behind_a_login_does_not_cover_strangers(stack):
    stack.exposed(sso="true")
    stack.ingress("blue/web2")
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    stack.exposed()

    assert stack.up(acknowledge=stack.held()["shared"]["digest"]) == 8
    assert [*stack.held()] == ["weakened"]
    assert (stack.up(acknowledge=stack.held()["weakened"]["digest"]), stack.route()) == (0, OPEN)


def test_an_approval_for_strangers_outlasts_a_time_with_a_login(stack):
    stack.exposed()
    stack.ingress("blue/web2")
    stack.up(acknowledge=stack.held()["shared"]["digest"])
    stack.exposed(sso="true")
    assert (stack.up(), stack.pic("status").code) == (0, 0)

    stack.exposed()
    assert [*stack.held()] == ["weakened"]
