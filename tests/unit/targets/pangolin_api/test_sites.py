"""Tests which sites a host can be on, whatever their kinds and their niceIds are."""

import pytest

from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX
from pic.settings.stack_file import StackFile
from pic.targets.pangolin_api import doctor
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import CORE, ingress, service
from tests.support.doctor_contexts import FakeCheckout
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

PRIVATE = {"visibility": "private", "sso_roles": "Devs"}


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path, port_policy={"prod": ("tcp:15432",)}) as publisher:
        publisher.server.store.role("home", "Devs")
        publisher.server.store.site("home", "router", "wireguard")
        publisher.server.store.site("home", "vps", "local")
        publisher.ingresses()
        yield publisher


def refusals(context):
    return [it.message for it in context.plan.notices if it.reason is Reason.TUNNEL_NOT_FOUND]


def failures(publisher, tmp_path, **settings):
    context = FakeCheckout(tmp_path).context(environment=publisher.environment)
    found = PangolinApi().examine(context, publisher.config(**settings).settings)
    return {it.name: it.message for it in found if it.is_failure and it.name != doctor.PLUGIN}


@pytest.mark.parametrize(
    ("asked", "kind"),
    [
        ({"tunnel_name": "router"}, "WireGuard"),
        ({"tunnel_name": "home, router"}, "WireGuard"),
        ({"tunnel_name": "vps", **PRIVATE}, "newt"),
        ({"tunnel_name": "home, vps", **PRIVATE}, "newt"),
    ],
)
def test_plan_and_doctor_refuse_what_pangolin_would(publisher, tmp_path, asked, kind):
    publisher.ingresses(ingress("web", HOST, **asked))

    context = publisher.deploy()

    [refusal] = refusals(context)
    assert (context.plan.resources, publisher.server.writes) == ((), [])
    assert says(refusal, kind)
    [(check, message)] = failures(publisher, tmp_path).items()
    assert (check, "prod/web" in message, refusal in message) == (doctor.HOSTS, True, True)


def test_a_port_is_refused_on_a_wireguard_site_too(publisher):
    body = service()
    body["metadata"]["annotations"] = {f"{PREFIX}tcp-ports": "15432:80"}
    publisher.api.set_objects(f"{CORE}/services", body)

    context = publisher.read_context(default_tunnel="router")

    assert (len(refusals(context)), context.plan.resources) == (1, ())


def test_a_public_host_may_be_on_a_local_site(publisher, tmp_path):
    publisher.ingresses(ingress("web", HOST, tunnel_name="vps"))

    assert (refusals(publisher.deploy()), publisher.server.reach(HOST)) == ([], "open")
    assert failures(publisher, tmp_path) == {}


def test_a_live_host_keeps_its_site_and_still_gets_its_login(publisher):
    publisher.ingresses(ingress("web", HOST))
    publisher.deploy()
    publisher.ingresses(ingress("web", HOST, tunnel_name="home, router", sso="true"))

    context = publisher.deploy()

    [kept] = context.plan.resources
    assert (kept.spec.tunnel.sites, publisher.server.reach(HOST)) == (("home",), "login")


def test_doctor_and_init_refuse_a_wireguard_site_as_the_default(publisher, tmp_path):
    settings = publisher.config(default_tunnel="router").settings
    file = StackFile(tmp_path, "prod")

    review = PangolinApi().review_setup(file, settings, publisher.environment, input, has_site=True)

    [problem] = review.problems
    assert "WireGuard" in problem
    assert failures(publisher, tmp_path, default_tunnel="router") == {doctor.SITES: problem}


@pytest.mark.slow
@pytest.mark.parametrize("nice_id", ["a,b", "home,vps", "#1", "#x", "a/b", " a ", "büro", ","])
@pytest.mark.parametrize("sites", ["Office", "Office, home"])
def test_a_site_may_have_any_text_as_its_nice_id(publisher, nice_id, sites):
    store = publisher.server.store
    office = store.site("home", "Office")
    store.sites[office]["niceId"] = nice_id
    publisher.ingresses(ingress("web", HOST, tunnel_name=sites))

    publisher.deploy()

    used = [it["siteId"] for it in store.targets.values()]
    assert (office in used, len(used)) == (True, len(sites.split(",")))
    for everything in (False, True):
        after = publisher.read_context(everything=everything)
        assert (bool(after.changes), after.plan.notices, after.plan.held) == (False, (), ())


@pytest.mark.parametrize("nice_id", ["a,b", "a/b"])
def test_such_a_nice_id_names_its_site_too(publisher, nice_id):
    store = publisher.server.store
    office = store.site("home", "Office")
    store.sites[office]["niceId"] = nice_id
    publisher.ingresses(ingress("web", HOST))

    publisher.deploy(default_tunnel=nice_id)

    assert [it["siteId"] for it in store.targets.values()] == [office]


def test_init_asks_again_for_a_site_that_does_not_exist(publisher, tmp_path):
    settings, answers = publisher.config(default_tunnel="default").settings, ["hom", "home"]
    file, environment = StackFile(tmp_path, "prod"), publisher.environment

    review = PangolinApi().review_setup(
        file, settings, environment, lambda _: answers.pop(0), has_site=False
    )

    assert (answers, list(review.problems)) == ([], [])


@pytest.mark.parametrize(
    ("address", "status"), [("web.prod.svc", 500), ("192.0.2.1", 400), ("100.89.128.5", 201)]
)
def test_pangolin_takes_only_its_subnet_on_a_wireguard_site(publisher, address, status):
    server = publisher.server
    site = server.store.site("home", "other", "wireguard")
    number = server.store.resource("home", name="web", fullDomain=HOST)["resourceId"]
    body = {"siteId": site, "ip": address, "port": 80}

    assert server.ask("PUT", f"/resource/{number}/target", body).status == status
