"""Tests which resources of others `pic:takeOver` takes, and what they keep."""

import pytest

from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX
from pic.run import explanation_inputs
from pic.run.sources import Sources
from pic.settings.parse import Tenants
from pic.targets.pangolin_api import forwarding
from tests.support.api import CORE, ingress, service
from tests.support.hand_made import HOST, WEB, HandMade
from tests.support.publishing import LISTS, publishing
from tests.support.wording import says


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path, take_over=(HOST,)) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def said(context, reason):
    return "\n".join(it.message for it in context.plan.notices if it.reason is reason)


def approved(publisher, **settings):
    """Return the context in which the one held change is approved."""
    [held] = publisher.read_context(**settings).plan.held
    return publisher.read_context(acknowledge=held.digest, **settings)


def untouched(publisher, made, **settings):
    """Deploy, and return the context if the resource is as it was."""
    before = made.row()
    context = publisher.deploy(**settings)
    assert (context.plan.resources, made.row()) == ((), before)
    assert not said(context, Reason.RESOURCE_TAKEN_OVER)
    return context


def test_it_keeps_all_that_no_annotation_names(publisher):
    made = HandMade.protected(publisher.server)
    before = made.entrance()
    publisher.ingresses(ingress("web", HOST, sso="true"))

    context = publisher.deploy()

    assert [it.reason for it in context.plan.notices] == [Reason.RESOURCE_TAKEN_OVER]
    assert says(said(context, Reason.RESOURCE_TAKEN_OVER), "sso", 1)
    assert (publisher.id_of(), made.entrance()) == (made.id, before)
    for take_over in ((HOST,), ()):
        publisher.server.log.clear()
        after = publisher.read_context(take_over=take_over)
        assert (bool(after.changes), after.plan.notices) == (False, ())
        assert len(publisher.server.log) == len(LISTS)


def test_what_the_key_may_not_read_is_not_said_to_be_absent(publisher):
    HandMade.protected(publisher.server)
    publisher.server.forbid("listAccessTokens", "listResourceRules", "getResourcePolicy")

    message = said(approved(publisher), Reason.RESOURCE_TAKEN_OVER)

    assert says(message, "rules")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("switches", "reach"),
    [({"sso": True}, "login"), ({"blockAccess": True}, "blocked"), ({"enabled": False}, "blocked")],
)
@pytest.mark.parametrize("limit", [{}, {"tenants": Tenants.ONE}, {"max_weakened": 5}])
def test_the_guard_holds_what_its_source_does_not_ask_for(publisher, switches, reach, limit):
    publisher.others = {**publisher.others, **limit}
    made = HandMade.of(publisher.server, targets=[WEB], **switches)

    for _ in range(2):
        [held] = publisher.deploy().plan.held
        assert (publisher.id_of(), publisher.server.reach(HOST)) == (made.id, reach)

    publisher.deploy(acknowledge=publisher.read_context().plan.held[0].digest)
    assert (held.host, publisher.server.reach(HOST)) == (HOST, "open")


def test_a_role_that_it_did_not_have_waits(publisher):
    made = HandMade.protected(publisher.server)
    publisher.server.store.role("home", "Ops")
    publisher.ingresses(ingress("web", HOST, sso_roles="Devs,Ops"))

    [held] = publisher.deploy().plan.held

    assert ("role Ops added" in held.reason, made.entrance().roles) == (True, ("Devs",))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("asked", "waits"),
    [
        ({"sso": "true"}, "sso added"),
        ({"sso_roles": "Member"}, "role Member added"),
        ({"rules": "- allow path /*"}, "allow path /* added"),
    ],
)
@pytest.mark.parametrize("is_taken", [False, True], ids=["in the same run", "later"])
def test_nothing_leads_around_its_whitelist_without_an_acknowledgement(
    publisher, asked, waits, is_taken
):
    made = HandMade.of(publisher.server, targets=[WEB], emailWhitelistEnabled=True)
    made.send("POST", "/whitelist", emails=["ann@example.com"])
    before = made.entrance()
    if is_taken:
        taken = publisher.deploy()
        assert says(said(taken, Reason.RESOURCE_TAKEN_OVER), "whitelist", 1)
    publisher.ingresses(ingress("web", HOST, **asked))

    assert [it.new for it in publisher.deploy().plan.held] == [waits]
    assert (publisher.id_of(), made.entrance()) == (made.id, before)
    assert publisher.server.reach(HOST) == "login"


def test_a_conflict_names_the_setting(publisher):
    context = untouched(publisher, HandMade.of(publisher.server), take_over=())

    assert says(said(context, Reason.HOST_CONFLICT), HOST, "pic:takeOver")


def test_one_that_no_source_gets_is_left(publisher):
    made = HandMade.of(publisher.server)
    refused = untouched(publisher, made, host_policy={"prod": ("other.example.com",)})
    publisher.ingresses()
    unclaimed = untouched(publisher, made)

    for context in (refused, unclaimed):
        assert says(said(context, Reason.LEFT_BEHIND), HOST)


def test_an_older_ingress_of_another_controller_does_not_get_it(publisher):
    made = HandMade.of(publisher.server, targets=[WEB])
    older = ingress("old", HOST, namespace="team")
    older["metadata"]["creationTimestamp"] = "2020-01-01T00:00:00Z"
    older["spec"]["ingressClassName"] = "nginx"
    publisher.ingresses(older, ingress("web", HOST))

    [resource] = publisher.deploy().plan.resources

    assert (resource.namespace, publisher.id_of()) == ("prod", made.id)


def test_a_source_with_a_problem_takes_nothing(publisher):
    made = HandMade.of(publisher.server)
    broken = ingress("more", HOST)
    [path] = broken["spec"]["rules"][0]["http"]["paths"]
    path |= {"path": "/api", "backend": {"service": {"name": "gone", "port": {"name": "x"}}}}
    publisher.ingresses(ingress("web", HOST), broken)

    assert says(said(untouched(publisher, made), Reason.HOST_CONFLICT))


def test_it_is_not_replaced_by_a_private_one(publisher):
    made = HandMade.protected(publisher.server)
    publisher.ingresses(ingress("web", HOST, visibility="private", sso_roles="Devs"))

    assert says(said(untouched(publisher, made), Reason.HOST_CONFLICT))


def test_a_private_ingress_is_not_advised_to_take_a_resource_over(publisher):
    made = HandMade.of(publisher.server)
    publisher.ingresses(ingress("web", HOST, visibility="private", sso_roles="Admin"))

    conflict = said(untouched(publisher, made, take_over=()), Reason.HOST_CONFLICT)

    assert says(conflict, HOST)
    assert "takeOver" not in conflict


def test_one_of_another_stack_is_not_taken(publisher):
    made = HandMade.of(publisher.server, niceId="pic-other-12345678-0123456789ab")

    assert says(said(untouched(publisher, made), Reason.HOST_CONFLICT))


# Of two resources, the message names the one whose random niceId sorts first.
EITHER = {r"'(Twin|Wiki)' \(<niceId \d>\)": "<either>"}


def test_of_two_with_one_host_neither_is_taken(publisher):
    made = HandMade.of(publisher.server)
    publisher.server.store.resource("home", name="Twin", fullDomain=HOST)

    assert says(said(untouched(publisher, made), Reason.HOST_CONFLICT), varying=EITHER)


def test_one_that_is_no_http_is_not_taken(publisher):
    made = HandMade.of(publisher.server)
    publisher.server.store.resources[made.id]["mode"] = "ssh"

    assert says(said(untouched(publisher, made), Reason.HOST_CONFLICT))


def test_a_shared_policy_stays(publisher):
    made, store = HandMade.of(publisher.server), publisher.server.store
    store.attach(made.id, store.policy(sso=True))

    context = publisher.deploy()

    assert says(said(context, Reason.RESOURCE_TAKEN_OVER))
    assert (publisher.id_of(), publisher.server.reach(HOST)) == (made.id, "login")


def test_a_run_that_wrote_only_the_register_is_finished_or_forgotten(publisher):
    made = HandMade.of(publisher.server, targets=[WEB], sso=True)
    register = publisher.read_context().plan.register
    publisher.remember(register)
    untouched(publisher, made, take_over=())

    publisher.remember(register)
    publisher.deploy()

    assert (publisher.id_of(), publisher.server.reach(HOST)) == (made.id, "login")


def test_a_conflict_does_not_name_the_setting_where_it_would_refuse(publisher):
    made = HandMade.of(publisher.server)
    publisher.server.store.resource("home", name="Twin", fullDomain=HOST)

    conflict = said(untouched(publisher, made, take_over=()), Reason.HOST_CONFLICT)

    assert says(conflict, varying=EITHER)
    assert "takeOver" not in conflict


def test_each_setting_that_changes_requests_is_said_to_stay_or_to_go(publisher):
    headers = [{"name": "X-Team", "value": "top secret"}]
    made = HandMade.of(publisher.server, stickySession=True, ssl=False, headers=headers)
    made.send("POST", "", setHostHeader="old.example", tlsServerName="tls.example")
    site = made.row().targets[0].site
    check = {"hcEnabled": True, "hcHostname": "x", "hcPort": 80, "hcInterval": 30, "hcMode": "tcp"}
    route = {"path": "/api", "pathMatchType": "prefix", "rewritePathType": "stripPrefix"}
    same = {"siteId": site, "ip": "web.prod.svc.cluster.local", "port": 80, "method": "http"}
    made.send("PUT", "/target", **same, **check)
    made.send("PUT", "/target", **same | {"ip": "192.0.2.8"}, **check, **route)
    made.send("PUT", "/target", **same | {"ip": "192.0.2.9"}, enabled=False)
    publisher.server.report_health("healthy")
    publisher.ingresses(ingress("web", HOST, host_header="new.example"))

    context = publisher.carry_out(approved(publisher))

    [planned], published = context.plan.resources, context.snapshot.published
    keeps, loses = map(str, forwarding.list_kept_and_lost_settings(published, made.id, planned))
    staying = ("tls.example", "X-Team", "web.prod", "192.0.2.9")
    going = ("192.0.2.8",)
    assert [it for it in (*staying, *going, "top secret") if it in keeps] == [*staying]
    assert [it for it in (*staying, *going, "top secret") if it in loses] == [*going]
    message = said(context, Reason.RESOURCE_TAKEN_OVER)
    assert says(message, *staying)
    assert "top secret" not in message
    live = made.reader.fetch_live(made.id)
    fields = ("stickySession", "ssl", "tlsServerName", "headers", "setHostHeader")
    assert [live.fields[it] for it in fields] == [
        True,
        False,
        "tls.example",
        headers,
        "new.example",
    ]
    assert [(it.fields["ip"], it.fields["hcEnabled"]) for it in live.targets if it.is_enabled] == [
        (same["ip"], True)
    ]


@pytest.mark.parametrize(("protocol", "is_sent"), [("tcp", True), ("udp", False)])
def test_take_over_and_explain_tell_of_the_proxy_protocol(publisher, protocol, is_sent):
    port, reader = f"{protocol}:15432", publisher.client.reader
    body = {"name": "Mail", "mode": protocol, "proxyPort": 15432}
    row = reader.send_request("PUT", f"{reader.org_path}/resource", "", body)
    HandMade(reader, row["resourceId"], "").send(
        "POST", "", proxyProtocol=True, proxyProtocolVersion=2
    )
    source = service()
    source["metadata"]["annotations"] = {f"{PREFIX}{protocol}-ports": "15432:80"}
    source["spec"]["ports"] = [{"port": 80, "protocol": protocol.upper()}]
    publisher.api.set_objects(f"{CORE}/services", source)
    settings = {"take_over": (port,), "port_policy": {"prod": (port,)}}

    taken = said(publisher.carry_out(approved(publisher, **settings)), Reason.RESOURCE_TAKEN_OVER)

    world = explanation_inputs.read_status(
        publisher.config(**settings), Sources(publisher.environment)
    )
    explained = explanation_inputs.build_explainer(world.context).explain(port)
    told = explanation_inputs.read_all_access(world, [explained]).get_row(explained).message
    assert [("PROXY" in it) for it in (taken, told)] == [is_sent, is_sent]
    assert says([taken, told], *([2] if is_sent else []))


ABANDONED = "pic-old-shop-12345678-0123456789ab"


@pytest.mark.parametrize(
    "settings",
    [{}, {"adopt_from": "old"}, {"adopt_from": "old.shop", "take_over": ()}],
    ids=["only the host", "another stack", "only the stack"],
)
def test_a_conflict_with_a_stack_without_a_register_names_both_settings(publisher, settings):
    made = HandMade.of(publisher.server, niceId=ABANDONED)

    conflict = said(untouched(publisher, made, **settings), Reason.HOST_CONFLICT)

    assert says(conflict, "pic:adoptFrom", "old-shop", "pic:takeOver", HOST)


@pytest.mark.parametrize("stack", ["old-shop", "old.shop", "acme/old-shop"])
def test_both_settings_take_its_host_with_its_protection(publisher, stack):
    made = HandMade.of(publisher.server, targets=[WEB], sso=True, niceId=ABANDONED)
    before = made.entrance()

    [held] = publisher.deploy(adopt_from=stack).plan.held

    assert (held.host, publisher.id_of(), made.entrance()) == (HOST, made.id, before)


def test_none_is_taken_while_ours_for_the_host_has_another_name(publisher):
    publisher.deploy()
    publisher.server.ask(
        "POST", f"/resource/{publisher.id_of()}", {"subdomain": "old", "domainId": "domain1"}
    )
    made = HandMade.protected(publisher.server)

    context = publisher.read_context()

    assert [it.pangolin_id for it in context.snapshot.live if it.offered] == []
    assert says(said(context, Reason.HOST_CONFLICT))
    assert made.nice_id in said(context, Reason.HOST_CONFLICT)


@pytest.mark.parametrize("key", ["sso", "sso-roles", f"{PREFIX}login"])
def test_a_source_whose_protection_cannot_be_placed_takes_nothing(publisher, key):
    made, source = HandMade.of(publisher.server), ingress("web", HOST)
    source["metadata"]["annotations"] = {key: "true"}
    publisher.ingresses(source)

    assert key in said(untouched(publisher, made), Reason.UNKNOWN_ANNOTATION)
