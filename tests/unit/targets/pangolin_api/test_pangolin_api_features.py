"""Tests what runs, `status` and `doctor` see of locks, ports, several sites and private hosts."""

from dataclasses import replace

import pytest

from dev.gateway_api import objects
from dev.pangolin_api import V1_24
from pic.cluster import status
from pic.model.notices import Reason
from pic.model.published import DetailLevel
from pic.model.register import Register
from pic.planning.sources.annotations import PREFIX
from pic.run import published_status, run_context
from pic.settings.proxy_entries import GatewayEntry
from pic.targets.pangolin_api.client import naming, private, private_writing
from pic.targets.pangolin_api.client.model import CredentialValue
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.target import PangolinApi
from tests.support import secrets
from tests.support.api import CORE, GATEWAY_API, ingress, service
from tests.support.doctor_contexts import FakeCheckout
from tests.support.hand_made import HandMade
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says

PORT = "tcp:15432"
PIN = {"pincode_secret_ref": "door"}
PRIVATE = {"visibility": "private", "sso_roles": "Devs"}


@pytest.fixture
def publisher(tmp_path):
    policy = {"prod": (PORT, "udp:15353")}
    with publishing(tmp_path, read_secrets=True, port_policy=policy) as publisher:
        publisher.server.store.role("home", "Devs")
        publisher.ingresses()
        yield publisher


def deploy(publisher: Publisher, **settings):
    """Deploy as `Publisher.deploy` does, with what only the provider knows."""
    context = publisher.read_context(**settings)
    live = {it.host: it.pangolin_id for it in context.snapshot.live if it.labels}
    client = publisher.client
    for declaration in publisher.declarations(context):
        wanted = inputs.decode(declaration.inputs)
        wanted = replace(wanted, read_credential=lambda *_: CredentialValue("123456"))
        if wanted.private:
            private_writing.create_resource(client.reader, wanted)
        elif number := live.get(declaration.name):
            client.update_resource(client.reader.fetch_live(number, wanted), wanted)
        else:
            client.create_resource(wanted)
    publisher.remember(context.plan.register)
    return context


def at_rest(publisher, **settings):
    """Return how many requests a run sends that has nothing to do."""
    assert not publisher.read_context(everything=True, **settings).changes
    publisher.server.log.clear()
    context = publisher.read_context(**settings)
    assert (bool(context.changes), context.plan.held) == (False, ())
    assert context.plan.register == context.memory.stored
    return len(publisher.server.log)


def report(publisher):
    return published_status.build_report(publisher.read_context())


def said(context, reason):
    return "\n".join(it.message for it in context.plan.notices if it.reason is reason)


def doctor(publisher, tmp_path):
    context = FakeCheckout(tmp_path).context(environment=publisher.environment)
    return {it.name: it for it in PangolinApi().examine(context, publisher.config().settings)}


def lock(publisher):
    secrets.put(publisher.api, secrets.secret(password="open sesame"))  # noqa: S106 - of a test
    publisher.ingresses(ingress("web", HOST, password_secret_ref="door"))  # noqa: S106 - a name
    deploy(publisher)
    return HandMade(publisher.client.reader, publisher.id_of(), "")


def ports(publisher, **lists):
    body = service()
    body["metadata"] |= {"uid": "uid-db", "creationTimestamp": "2026-01-01T00:00:00Z"}
    body["metadata"]["annotations"] = {f"{PREFIX}{it}-ports": lists[it] for it in lists}
    body["spec"]["ports"].append({"port": 53, "protocol": "UDP"})
    publisher.api.set_objects(f"{CORE}/services", body)


def raw(publisher, name):
    reader = publisher.client.reader
    body = {"name": name, "mode": "tcp", "proxyPort": 15432}
    row = reader.send_request("PUT", f"{reader.org_path}/resource", "", body)
    return HandMade(reader, row["resourceId"], row["niceId"])


def test_a_credential_is_ours_for_as_long_as_pangolin_has_it(publisher):
    ours = lock(publisher)
    [row] = report(publisher).rows
    assert (at_rest(publisher), row.readiness.value, row.message) == (4, "ready", "")

    ours.send("POST", "/password", password=None)
    [row] = report(publisher).rows
    assert row.access == "public"
    assert says(row.message, "pic up")
    assert deploy(publisher).changes
    assert (at_rest(publisher), ours.row().credentials) == (4, {"password"})

    ours.send("POST", "/pincode", pincode="654321")
    assert not deploy(publisher).changes, "only the register notes it"
    assert at_rest(publisher) == 4
    assert says(report(publisher).rows[0].message)


def test_the_block_of_a_killed_rotation_is_lifted_without_an_acknowledgement(publisher):
    ours = lock(publisher)
    ours.send("POST", "", name=naming.format_temporary_block_name(HOST), blockAccess=True)

    assert deploy(publisher).plan.held == ()
    assert (at_rest(publisher), ours.entrance().blocked) == (4, False)


def test_ports_come_to_rest_also_after_a_lost_register(publisher):
    ports(publisher, tcp="15432:80", udp="15353:53")
    deploy(publisher)
    rows = [(it.host, it.readiness.value, it.url, it.message) for it in report(publisher).rows]
    assert (at_rest(publisher), rows) == (
        3,
        [(PORT, "ready", "", ""), ("udp:15353", "ready", "", "")],
    )

    publisher.remember(Register())
    assert not publisher.read_context().changes


def test_a_port_that_a_killed_run_has_created_is_finished(publisher):
    ports(publisher, tcp="15432:80")
    publisher.remember(publisher.read_context().plan.register)
    bare = raw(publisher, PORT)

    deploy(publisher)

    assert (publisher.id_of(PORT), at_rest(publisher)) == (bare.id, 3)


def test_a_second_resource_of_ours_on_a_port_goes(publisher):
    ports(publisher, tcp="15432:80")
    deploy(publisher)
    twin = raw(publisher, PORT)

    assert [it.pangolin_id for it in publisher.read_context().changes.removed] == [twin.id]


def test_a_port_of_others_is_a_conflict_until_it_is_taken_over(publisher):
    ports(publisher, tcp="15432:80")
    made = raw(publisher, "Database")
    assert says(said(publisher.read_context(), Reason.HOST_CONFLICT))

    made.send("POST", "", enabled=False)
    disabled = publisher.read_context(take_over=(PORT,))
    assert says(said(disabled, Reason.HOST_CONFLICT))

    made.send("POST", "", enabled=True)
    [held] = publisher.read_context(take_over=(PORT,)).plan.held
    deploy(publisher, take_over=(PORT,), acknowledge=held.digest)
    assert (publisher.id_of(PORT), at_rest(publisher)) == (made.id, 3)


def two_sites(publisher):
    other = publisher.server.store.site("home", "away")
    publisher.ingresses(ingress("web", HOST, tunnel_name="home, away"))
    deploy(publisher)
    publisher.server.report_health("healthy")
    return other


def test_each_site_has_the_backend_and_is_repaired(publisher):
    other = two_sites(publisher)
    store = publisher.server.store
    assert (at_rest(publisher), len(store.targets)) == (3, 2)

    [lost] = (number for number, it in store.targets.items() if it["siteId"] == other)
    publisher.client.reader.send_request(
        "POST", f"/target/{lost}", "", {"siteId": other, "ip": "x", "hcEnabled": False}
    )

    [update] = publisher.read_context().changes.updated
    assert update.live.spec.tunnel is None

    publisher.client.reader.send_request("DELETE", f"/target/{lost}", "")
    assert deploy(publisher).changes
    assert (at_rest(publisher), len(store.targets)) == (3, 2)


def test_an_unknown_site_keeps_the_host_on_those_it_has(publisher):
    two_sites(publisher)
    publisher.ingresses(ingress("web", HOST, tunnel_name="home, awy"))
    publisher.server.log.clear()

    context = deploy(publisher)

    assert says(said(context, Reason.TUNNEL_NOT_FOUND), "awy")
    assert (bool(context.changes), len(publisher.server.store.targets)) == (False, 2)


def test_status_shows_each_site(publisher):
    other = two_sites(publisher)
    publisher.server.store.sites[other]["online"] = False

    found = report(publisher)

    assert found.rows[0].readiness.value == "pending"
    assert says(found.rows[0].message, "away")
    assert says(status.format_report(found), "away", "home")
    assert '"away": "offline"' in status.as_json(found)
    assert says(said(publisher.read_context(), Reason.TUNNEL_NOT_READY), "home", "away")


def test_a_private_host_comes_to_rest(publisher):
    publisher.ingresses(ingress("web", HOST, **PRIVATE))
    context = deploy(publisher)

    # Both lists of resources, roles and users.
    assert at_rest(publisher) == 6
    [row] = published_status.Poller(context).read().rows
    assert (row.readiness.value, row.message, row.url, row.access) == ("ready", "", "", "private")
    context = publisher.read_context()
    assert published_status.fetch_remaining_hosts(context, context.snapshot.live) == (
        [HOST],
        [],
    )


@pytest.mark.parametrize("sources", [[PRIVATE], [{}], []], ids=["private", "public", "gone"])
def test_without_their_list_private_hosts_stay_new_ones_wait_and_others_go_on(publisher, sources):
    publisher.ingresses(ingress("web", HOST, **PRIVATE), ingress("shop", "shop.example.com"))
    entry = deploy(publisher).plan.register.hosts[HOST]
    publisher.server.forbid(private.LIST)
    publisher.ingresses(
        *(ingress("web", HOST, **it) for it in sources),
        ingress("new", "new.example.com", **PRIVATE),
        ingress("shop", "shop.example.com", sso="true"),
        ingress("twin", "twin.example.com"),
    )

    context = publisher.read_context()

    assert [it.name for it in publisher.declarations(context)] == ["shop.example.com"]
    assert context.changes.names == {"shop.example.com"}
    assert says(said(context, Reason.ACCESS_NOT_MANAGED))
    after = context.plan.register.hosts[HOST]
    assert (after.key, after.access, after.gone) == (entry.key, entry.access, "")
    assert private.LIST in str(context.partly_unread["pangolin-api"])
    assert says(report(publisher).rows[1].message)


def test_a_public_twin_of_a_private_host_goes(publisher):
    publisher.ingresses(ingress("web", HOST, **PRIVATE))
    deploy(publisher)
    [ours] = private.fetch_resources(publisher.client.reader)
    twin = HandMade.of(publisher.server, niceId=ours.nice_id)

    assert [it.pangolin_id for it in publisher.read_context().changes.removed] == [twin.id]


def test_a_public_resource_of_others_is_a_conflict_for_a_private_host(publisher):
    HandMade.of(publisher.server)
    publisher.ingresses(ingress("web", HOST, **PRIVATE))

    context = publisher.read_context()

    assert context.plan.resources == ()
    assert says(said(context, Reason.HOST_CONFLICT))


def test_entrances_are_read_when_a_report_asks(publisher):
    made = HandMade.protected(publisher.server)
    gone = HandMade.of(publisher.server, "gone")
    publisher.ingresses(ingress("app", "app.example.com", **PRIVATE))
    deploy(publisher)
    context = publisher.read_context()
    ids = frozenset(row.id for row in context.snapshot.published.resources)
    publisher.client.delete_resource(gone.id)

    readings = run_context.read_in_detail(
        context, ids, DetailLevel.WHOLE
    ).snapshot.published.readings

    assert {number: it.policy.roles for number, it in readings.items()} == {
        made.id: ("Devs",),
        -1: ("Devs",),
    }


def test_only_a_route_with_response_headers_asks_for_them(publisher):
    if publisher.server.version < V1_24:
        pytest.skip("resources have response headers from Pangolin 1.24 on")
    routes = {"sources": ("httproute",), "gateways": (GatewayEntry("*/*"),)}
    publisher.api.set_objects(f"{GATEWAY_API}/gateways", objects.gateway())
    publisher.api.set_objects(f"{GATEWAY_API}/httproutes", objects.route(key="prod/web"))
    deploy(publisher, **routes)
    assert at_rest(publisher, **routes) == 3

    rule = objects.filtered("ResponseHeaderModifier", set=[{"name": "X-A", "value": "b"}])
    publisher.api.set_objects(f"{GATEWAY_API}/httproutes", objects.route(rule, key="prod/web"))
    deploy(publisher, **routes)

    assert at_rest(publisher, **routes) == 4
    assert publisher.server.store.resources[publisher.id_of(objects.HOST)]["responseHeaders"]


def test_the_doctor_checks_only_the_features_in_use(publisher, tmp_path):
    publisher.server.forbid("setResourcePincode", private.CREATE)
    assert not {"pangolin locks", "pangolin private", "pangolin ports"} & {
        *doctor(publisher, tmp_path)
    }

    ours = lock(publisher)
    logins = doctor(publisher, tmp_path)["pangolin locks"]
    assert says(logins.message, "Set Resource Password")
    assert "lock" not in logins.title
    assert ours.row().credentials == {"password"}

    publisher.ingresses(ingress("a", HOST, **PIN), ingress("b", "b.example.com", **PRIVATE))
    ports(publisher, tcp="15432:80, 22:80", udp="15353:53")
    publisher.server.forbid(private.LIST)
    found = doctor(publisher, tmp_path)

    assert says(found["pangolin locks"].message, "setResourcePincode")
    assert says(found["pangolin private"].message, private.LIST)
    entries = "tcp-15432", ":15432/tcp", "udp-15353", ":15353/udp"
    assert says(found["pangolin ports"].message, "allow_raw_resources", *entries)


def test_the_doctor_tries_to_create_a_private_resource(publisher, tmp_path):
    publisher.ingresses(ingress("web", HOST, **PRIVATE))
    assert not doctor(publisher, tmp_path)["pangolin private"].is_failure
    assert private.fetch_resources(publisher.client.reader) == ()

    publisher.server.forbid(private.CREATE)
    assert doctor(publisher, tmp_path)["pangolin private"].is_failure
