"""Tests that a host does not lose its protection from the dashboard by getting a new name."""

import pytest

from dev.gateway_api.objects import gateway, named, route
from pic.model.notices import Verdict, format_approval_digests
from pic.settings.parse import Tenants
from tests.support.api import CORE, ingress, service
from tests.support.controllers import MIDDLEWARES, stack_with_traefik
from tests.support.hand_made import HOST, HandMade
from tests.support.publishing import publishing
from tests.support.routes import THROUGH, World
from tests.support.wording import says

pytestmark = pytest.mark.slow

NEW, STAYS = "new.example.com", ingress("stays", "stays.example.com")
SHOP = service() | {"metadata": {"name": "shop", "namespace": "prod"}}


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        yield publisher


def deploy(publisher, *ingresses, **settings):
    publisher.ingresses(STAYS, *ingresses)
    return publisher.deploy(**settings).plan


def of_new_names(plan):
    """Return the held changes besides the removal of the old host, which is closed."""
    assert [it.verdict for it in plan.held if it.host == HOST] == [Verdict.REMOVED]
    return [it for it in plan.held if it.host != HOST]


def protected(publisher, **annotations):
    """Deploy a host, and give it a password in the dashboard."""
    deploy(publisher, ingress("web", HOST, **annotations))
    ours = HandMade(publisher.client.reader, publisher.id_of(), "")
    ours.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test


@pytest.mark.parametrize("limit", [{}, {"tenants": Tenants.ONE}])
def test_the_new_name_stays_held_until_it_is_approved(publisher, limit):
    protected(publisher)

    first, *later = (deploy(publisher, ingress("web", NEW), **limit) for _ in range(3))

    [held] = of_new_names(first)
    assert (held.host, held.verdict, held.opens) == (NEW, Verdict.WEAKENED, True)
    assert says(held.reason)
    assert [(NEW in it.hosts, it.held) for it in later] == [(False, first.held)] * 2
    both = format_approval_digests(first.held)
    assert deploy(publisher, ingress("web", NEW), acknowledge=both, **limit).held == ()
    assert (publisher.server.reach(NEW), publisher.deploy(**limit).plan.held) == ("open", ())


def test_the_digest_of_a_preview_approves_the_rename_in_one_run(publisher):
    protected(publisher)
    publisher.ingresses(STAYS, ingress("web", NEW))
    held = publisher.read_context().plan.held

    plan = publisher.deploy(acknowledge=format_approval_digests(held)).plan

    assert (plan.held, publisher.server.reach(NEW)) == ((), "open")


def test_a_third_name_is_held_too(publisher):
    protected(publisher)
    deploy(publisher, ingress("web", NEW))

    plan = deploy(publisher, ingress("web", "third.example.com"))

    assert [it.host for it in of_new_names(plan)] == ["third.example.com"]


def test_a_name_that_was_public_earlier_is_held_too(publisher):
    deploy(publisher, ingress("web", NEW))
    protected(publisher)

    assert [it.host for it in of_new_names(deploy(publisher, ingress("web", NEW)))] == [NEW]


def other_backend():
    body = ingress("other", NEW)
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = "shop"
    return body


@pytest.mark.parametrize(
    "new",
    [ingress("web", NEW, namespace="team"), other_backend()],
    ids=["namespace", "source-and-backend"],
)
def test_an_unrelated_new_host_is_not_held(publisher, new):
    protected(publisher)
    publisher.ingresses(STAYS, new)
    publisher.api.set_objects(f"{CORE}/services", service(), service("team"), SHOP)

    plan = publisher.deploy().plan

    assert (of_new_names(plan), NEW in plan.hosts) == ([], True)


@pytest.mark.parametrize(("asked", "is_held"), [({"sso": "true"}, False), ({}, True)])
def test_a_login_of_the_ingress_on_both_sides_needs_no_approval(publisher, asked, is_held):
    protected(publisher, sso="true")

    plan = deploy(publisher, ingress("web", NEW, **asked))

    assert (bool(of_new_names(plan)), NEW in plan.hosts) == (is_held, True)
    assert publisher.server.reach(NEW) == "login"


@pytest.mark.parametrize(("asked", "held"), [({"sso": "true"}, []), ({}, [Verdict.WEAKENED])])
def test_a_login_that_pic_has_declared_counts_too(publisher, asked, held):
    deploy(publisher, ingress("web", HOST, sso="true"))

    assert [it.verdict for it in deploy(publisher, ingress("web", NEW, **asked)).held] == held


def test_a_rename_is_no_way_to_the_name_of_a_server(publisher):
    protected(publisher, sso="true")
    renamed = ingress("web", NEW, sso="true")

    plans = [deploy(publisher, renamed, pihole_server_name=NEW) for _ in range(2)]

    assert [it.verdict for plan in plans for it in of_new_names(plan)] == [Verdict.SHADOWING] * 2


@pytest.mark.parametrize(("keeps_login", "code"), [(True, 0), (False, 8)])
def test_the_login_of_a_proxy_is_inherited(keeps_login, code):
    with stack_with_traefik() as stack:
        login = {MIDDLEWARES: "red-door@kubernetescrd"}
        stack.middleware("door", basicAuth={"secret": "users"})
        stack.exposed(theirs=login)
        assert stack.up() == 0

        stack.exposed(host=NEW, theirs=login if keeps_login else {})

        assert [stack.up(), stack.up(), bool(stack.route(NEW))] == [code, code, keeps_login]


@pytest.mark.parametrize(
    ("key", "held"), [("apps/web", [NEW]), ("apps/shop", []), ("other/web", [])]
)
def test_behind_a_gateway_only_the_same_route_inherits(key, held):
    envoy = gateway(gatewayClassName="envoy")
    at_web = {"targetRefs": [{"kind": "HTTPRoute", "name": "web"}], "oidc": {"clientID": "web"}}
    stays = route(key="apps/stays", hostnames=["stays.example.com"])
    world = World(gateways=[THROUGH])
    world.deploy(envoy, route(), named("SecurityPolicy", "apps/door", at_web))

    for _ in range(2):
        world.deploy(envoy, stays, route(key=key, hostnames=[NEW]))
        assert [it.host for it in world.plan.held] == held
