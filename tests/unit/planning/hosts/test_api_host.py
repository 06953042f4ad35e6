"""Tests that the host of Pangolin's API is never published, and what pic says if it was."""

from dataclasses import replace

import pytest

from dev.gateway_api.objects import gateway, route
from pic.cluster import listing
from pic.core.errors import PangolinError
from pic.model.notices import Reason
from pic.model.register import GoneBy, Register, StateMemory
from pic.planning.hosts import api_host
from pic.run import run_context
from pic.settings.proxy_entries import GatewayEntry
from pic.targets.pangolin_api.client.client import ApiServer, connect
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.target import PangolinApi
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import ObjectStore
from tests.support import loopback_names, memories, tenants
from tests.support.api import GATEWAY_API, Answer, ingress, serving
from tests.support.doctor_contexts import FakeCheckout
from tests.support.evaluators import refill
from tests.support.hand_made import HandMade
from tests.support.loopback_names import named
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

API = "api.example.com"
URL = f"https://{API}"
PORT = {r":\d{5}\b": ":<port>"}
CAUSE = api_host._describe_key_leak(API)  # noqa: SLF001 - pic recognises its own explanation by this text


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    loopback_names.resolve_all(monkeypatch)
    with publishing(tmp_path) as publisher:
        yield publisher


@pytest.fixture
def url(publisher):
    return named(publisher.server.url, API)


@pytest.fixture
def backend():
    """Return the URL of the API once it leads to a web application."""
    with serving() as application:
        application.answer = lambda _: Answer("<html>shop</html>")
        yield named(application.server, API)


def said(plan, reason):
    return [it.message for it in plan.notices if it.reason is reason]


def hosts(publisher):
    return sorted(row["fullDomain"] for row in publisher.server.store.resources.values())


@pytest.mark.parametrize(
    ("address", "asked"),
    [
        (URL, API),
        (URL, "API.Example.com"),
        (URL, f"{API}."),
        ("https://API.example.COM.:8443/v1", API),
        ("https://bücher.example.com", "xn--bcher-kva.example.com"),
        ("https://xn--bcher-kva.example.com", "BÜCHER.example.com"),
    ],
)
def test_no_spelling_is_exposed_by_an_operator(address, asked):
    snapshot = tenants.cluster([tenants.ingress(asked, HOST)], remembered=())

    plan = tenants.plan(snapshot, tenants.settled(pangolin_url=address))

    assert tenants.places(plan) == {HOST: "prod"}
    assert [it.reason for it in plan.notices] == [Reason.HOST_NOT_ALLOWED]
    assert plan.held == ()


def test_hosts_above_and_below_it_are_exposed():
    others = [f"v2.{API}", "api.example.org", "my-api.example.com"]
    snapshot = tenants.cluster([tenants.ingress(*others)], remembered=())

    plan = tenants.plan(snapshot, tenants.settled(pangolin_url=URL))

    assert sorted(tenants.places(plan)) == sorted(others)


@pytest.mark.parametrize(
    "asking",
    [
        ingress("web", API),
        ingress("web", HOST, subdomain="api"),
        ingress("web", "api.example.org", domain_name="example.com"),
        ingress("web", API, visibility="private", sso_roles="Admin"),
    ],
    ids=["rule", "subdomain", "domain", "private"],
)
def test_no_ingress_publishes_it_whatever_the_policy_allows(publisher, url, asking):
    publisher.ingresses(asking)

    context = publisher.deploy(pangolin_url=url, host_policy={"prod": ("*",)})

    assert (context.plan.resources, publisher.server.writes) == ((), [])
    assert says(said(context.plan, Reason.HOST_NOT_ALLOWED), API, "pic:pangolinUrl")


def test_no_route_publishes_it(publisher, url):
    publisher.ingresses()
    publisher.api.set_objects(f"{GATEWAY_API}/gateways", gateway())
    asking = route(key="prod/web", hostnames=[API, HOST])
    publisher.api.set_objects(f"{GATEWAY_API}/httproutes", asking)

    publisher.deploy(pangolin_url=url, sources=("httproute",), gateways=(GatewayEntry("*/*"),))

    assert hosts(publisher) == [HOST]


def test_a_resource_that_routes_the_api_is_not_taken_over(publisher, url):
    made = HandMade.of(publisher.server, "api")
    before = made.row()
    publisher.ingresses(ingress("web", API))

    context = publisher.deploy(pangolin_url=url, take_over=(API,))

    assert (context.plan.resources, made.row()) == ((), before)
    assert not said(context.plan, Reason.API_HOST_PUBLISHED)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("asking", "settings"),
    [
        ([ingress("web", API)], {}),
        ([ingress("web", API, tunnel_name="missing")], {}),
        ([ingress("web", API, subdomain="not a name")], {}),
        ([ingress("web", API, namespace="team")], {}),
        ([], {"max_removals": 0}),
    ],
    ids=["as before", "kept", "unreadable", "moving", "no removal allowed"],
)
def test_a_published_one_is_deleted_and_nothing_holds_it(publisher, url, asking, settings):
    publisher.ingresses(ingress("web", API, sso="true"))
    publisher.deploy()
    publisher.ingresses(*asking)

    context = publisher.deploy(pangolin_url=url, **settings)

    assert (hosts(publisher), context.plan.held) == ([], ())
    assert not context.changes.no_host_survives
    [message] = said(context.plan, Reason.API_HOST_PUBLISHED)
    assert says(message, API)


def test_it_goes_from_a_namespace_that_is_no_longer_listed():
    snapshot = tenants.cluster([], [tenants.live(API, owned=False)], [memories.entry(API)])

    plan = tenants.plan(snapshot, tenants.settled(pangolin_url=URL, namespaces=("team",)))

    assert (plan.resources, plan.held) == ((), ())


@pytest.mark.parametrize(("gone", "warnings"), [("", 1), (tenants.RECENTLY, 1), (tenants.SINCE, 0)])
def test_a_remembered_one_does_not_return_and_the_warning_ends(gone, warnings):
    entry = memories.entry(API, gone=gone, gone_by=GoneBy.OWNER if gone else None)
    snapshot = tenants.cluster([tenants.ingress(API)], remembered=[entry])

    plan = tenants.plan(snapshot, tenants.settled(pangolin_url=URL))

    assert (plan.resources, len(said(plan, Reason.API_HOST_PUBLISHED))) == ((), warnings)


def test_the_register_explains_a_garbled_answer(publisher, backend, tmp_path):
    publisher.ingresses(ingress("web", API))
    publisher.deploy()
    doctor = FakeCheckout(tmp_path).context(environment=publisher.environment)

    context = publisher.read_context(pangolin_url=backend)
    findings = PangolinApi().examine(doctor, context.settings)

    assert CAUSE in str(context.unread_targets["pangolin-api"])
    assert said(context.plan, Reason.API_HOST_PUBLISHED)
    assert CAUSE in next(it.message for it in findings if it.name == "pangolin api")
    again = run_context.with_state_memory(context, StateMemory())
    assert str(again.unread_targets["pangolin-api"]).count(CAUSE) == 1


def test_without_a_register_the_state_explains_it(publisher, backend):
    publisher.ingresses(ingress("web", API))
    publisher.remember(Register())
    context = publisher.read_context(pangolin_url=backend)
    assert CAUSE not in str(context.unread_targets["pangolin-api"])

    context = run_context.with_state_memory(context, StateMemory((memories.entry(API),)))

    assert CAUSE in str(context.unread_targets["pangolin-api"])
    assert says(str(context.unread_targets["pangolin-api"]), API, varying=PORT)
    assert said(context.plan, Reason.API_HOST_PUBLISHED)


def test_the_register_of_another_stack_explains_it(publisher, backend):
    other = memories.register([replace(memories.entry(API), spec_hash="0")], stack_id="0" * 16)
    publisher.remember_earlier("other", other)
    publisher.remember(Register())

    assert CAUSE in str(publisher.read_context(pangolin_url=backend).unread_targets["pangolin-api"])


def test_the_provider_does_not_create_it_from_an_old_declaration(publisher, url):
    publisher.ingresses(ingress("web", API))
    [declared] = publisher.declarations(publisher.read_context())
    client = connect(ApiServer(url, "home"), publisher.environment)

    with pytest.raises(PangolinError) as raised:
        client.create_resource(inputs.decode(declared.inputs))

    assert says(raised.value, API)
    assert publisher.server.writes == []


def test_the_watcher_does_not_plan_it(publisher, url):
    publisher.ingresses(ingress("web", API, HOST))
    config = publisher.config(pangolin_url=url)
    transport = listing.connect(config.settings, publisher.environment)
    store = ObjectStore(listing.build_listings(config.settings), lambda: 1.0, lambda: None)
    evaluator = Evaluator(config, transport, store, publisher.environment)
    refill(evaluator)

    assert [it.host for it in evaluator.evaluate()[1].resources] == [HOST]
