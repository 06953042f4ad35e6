"""A record follows the controller or the Gateway that serves its host."""

import json

import pytest

from dev.gateway_api.objects import gateway, listener, named, parent, route
from pic.planning.dns.requests import HOSTS, REGISTER, TARGET_IP
from tests.histories.site import PIHOLE_URL
from tests.support.controllers import HOST, stack_with_traefik
from tests.support.wording import says

pytestmark = pytest.mark.slow

ONE, TWO, THREE = "192.0.2.1", "192.0.2.2", "192.0.2.3"
HELD = 8  # the exit code


@pytest.fixture
def stack():
    """Provide a stack with only Pi-hole, in which any counted change of a record is held."""
    with stack_with_traefik() as stack:
        stack.settings |= {
            "targets": ["pihole"],
            "piholeUrl": PIHOLE_URL,
            "piholeAnnotate": False,
            "sources": ["ingress", "httproute"],
            "controllers": None,
            "gateways": None,
            "portPolicy": None,
            "maxRetargeted": 0,
        }
        yield stack


def deployed(stack, **settings):
    """Deploy, and return the address of each record of pic."""
    assert stack.up(**settings) in (0, HELD)
    lines = (it.split() for it in stack.site.pihole.lines if "# k8s:" in it)
    return {words[1]: words[0] for words in lines}


def put_ingress(stack, *addresses, key="red/web", class_name="traefik", annotations=()):
    theirs = {REGISTER: "true", **dict(annotations)}
    stack.ingress(key, theirs=theirs, spec={"ingressClassName": class_name})
    body = stack.site.cluster.objects["Ingress", *key.split("/")]
    body["status"] = {"loadBalancer": {"ingress": [{"ip": it} for it in addresses]}}
    return body


def put(stack, body):
    stack.site.put(body["kind"], body["metadata"]["namespace"], body["metadata"]["name"], body)


def put_gateway(stack, *addresses, key="edge/lan", hostname="", **spec):
    status = {"addresses": [{"value": it} for it in addresses]}
    put(stack, gateway(listener(hostname=hostname), key=key, **spec) | {"status": status})


def put_route(stack, *gateways, annotations=(), **spec):
    usual = {"hostnames": [HOST], "parentRefs": [parent(it) for it in gateways or ["edge/lan"]]}
    body = route(key="red/web", **usual | spec)
    body["metadata"]["annotations"] = {REGISTER: "true", **dict(annotations)}
    put(stack, body)


def test_a_record_leaves_a_failed_node_and_does_not_flap_back(stack):
    steps = [((TWO, ONE), ONE), ((TWO,), TWO), ((ONE, TWO), TWO), ((), TWO), ((THREE,), THREE)]
    for nodes, expected in steps:
        put_ingress(stack, *nodes)

        assert deployed(stack) == {HOST: expected}


def test_ingresses_of_one_host_agree_while_their_statuses_are_updated(stack):
    put_ingress(stack, TWO)
    put_ingress(stack, ONE, TWO, key="red/web2")

    assert deployed(stack) == {HOST: TWO}
    assert "HostConflict" not in stack.notices()


def test_another_class_is_held_although_its_status_follows_later(stack):
    for class_name, address in (("traefik", ONE), ("nginx", ONE), ("nginx", TWO)):
        put_ingress(stack, address, class_name=class_name)

        assert deployed(stack) == {HOST: ONE}
    assert stack.held().keys() == {"retargeted"}


@pytest.mark.parametrize(("before", "after"), [({}, {TARGET_IP: TWO}), ({TARGET_IP: TWO}, {})])
def test_a_change_of_the_annotation_is_held(stack, before, after):
    put_ingress(stack, ONE, annotations=before)
    records = deployed(stack)
    put_ingress(stack, ONE, annotations=after)

    assert deployed(stack) == records
    assert stack.held().keys() == {"retargeted"}


def test_an_address_is_held_until_other_namespaces_have_it_too(stack):
    put_ingress(stack, ONE)
    put_ingress(stack, ONE, key="blue/web", annotations={REGISTER: "false"})
    deployed(stack)

    put_ingress(stack, TWO)
    assert deployed(stack) == {HOST: ONE}

    put_ingress(stack, TWO, key="blue/web", annotations={REGISTER: "false"})
    assert deployed(stack) == {HOST: TWO}


def test_a_review_gives_a_new_ingress_the_address_of_its_class(stack, tmp_path):
    live = put_ingress(stack, ONE, annotations={REGISTER: "false"})
    metadata = {"namespace": "red", "name": "new", "annotations": {REGISTER: "true"}}
    new = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": metadata}
    (tmp_path / "new.json").write_text(json.dumps(new | {"spec": live["spec"]}))

    assert ONE in stack.pic("diff", "--manifests", str(tmp_path)).out


@pytest.mark.parametrize("targets", [["pihole"], ["pangolin-api", "pihole"]])
def test_a_route_follows_a_gateway_that_is_not_exposed(stack, targets):
    stack.settings |= {"targets": targets, "gateways": ["other/public"]}
    put_route(stack)
    for addresses, expected in (((ONE,), ONE), ((), ONE), ((TWO,), TWO)):
        put_gateway(stack, *addresses)

        assert deployed(stack) == {HOST: expected}
    assert stack.route() is None


def test_the_setting_wins_over_the_gateway_and_its_removal_is_held(stack):
    put_gateway(stack, ONE)
    put_route(stack)

    assert deployed(stack, piholeTargetIp=TWO) == {HOST: TWO}
    assert deployed(stack) == {HOST: TWO}


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, ONE),
        ({"gateways": ["*/*"]}, ONE),
        ({"gateways": ["red/own"]}, TWO),
        ({"tenants": "one"}, TWO),
    ],
)
def test_a_tenant_cannot_retarget_through_its_own_gateway(stack, settings, expected):
    put_gateway(stack, ONE, key="red/own")
    put_route(stack, "red/own")
    deployed(stack, **settings)
    put_gateway(stack, TWO, key="red/own")

    assert deployed(stack, **settings) == {HOST: expected}


def test_two_gateways_that_disagree_give_no_record(stack):
    put_gateway(stack, ONE)
    put_gateway(stack, TWO, key="edge/public")
    put_route(stack, "edge/lan", "edge/public")

    assert deployed(stack) == {}
    assert says(stack.notices()["InvalidTargetIP"], "edge/lan", "edge/public", TARGET_IP)

    put_gateway(stack, key="edge/public")
    assert deployed(stack) == {}
    assert deployed(stack, gateways=["edge/public"]) == {HOST: ONE}


def test_each_inherited_hostname_gets_its_gateways_address_and_outlasts_it(stack, tmp_path):
    put_gateway(stack, ONE, hostname=HOST)
    put_gateway(stack, TWO, key="edge/public", hostname="b.example.com")
    put_route(stack, "edge/lan", "edge/public", hostnames=[])
    file = str(tmp_path / "snapshot.json")
    stack.pic("snapshot", "--out", file)

    assert TWO in stack.pic("diff", "--snapshot", file).out
    assert deployed(stack) == {HOST: ONE, "b.example.com": TWO}

    stack.site.cluster.delete("Gateway", "edge", "lan")
    assert deployed(stack) == {HOST: ONE, "b.example.com": TWO}
    assert says(stack.notices()["NoHosts"], "edge/lan", HOSTS)


def test_a_route_at_a_listener_set_gets_the_address_of_the_gateway(stack, tmp_path):
    put_gateway(stack, ONE, allowedListeners={"namespaces": {"from": "All"}})
    spec = {"parentRef": parent("edge/lan"), "listeners": [listener(hostname=HOST)]}
    (tmp_path / "set.json").write_text(json.dumps(named("ListenerSet", "red/more", spec)))
    parents = [parent("red/more", kind="ListenerSet")]
    put_route(stack, parentRefs=parents, annotations={HOSTS: "alias.example.com"})

    plan = json.loads(stack.pic("plan", "--output", "json", "--manifests", str(tmp_path)).out)

    assert [(it["host"], it["ip"]) for it in plan["records"]] == [("alias.example.com", ONE)]


def test_an_account_that_may_not_list_gateways_keeps_its_records(stack):
    put_route(stack)
    stack.site.cluster.unlisted.add("Gateway")

    assert deployed(stack, piholeTargetIp=ONE) == {HOST: ONE}
    assert stack.notices(piholeTargetIp=ONE) == {}
    assert deployed(stack) == {HOST: ONE}
    assert says(stack.notices()["InvalidTargetIP"], "edge/lan", "gateways")


@pytest.mark.parametrize("others", [[], ["b.example.com"]])
def test_a_host_that_no_listener_takes_gets_no_record(stack, others):
    put_gateway(stack, ONE, hostname="b.example.com")
    put_route(stack, hostnames=[HOST, *others])

    assert deployed(stack) == dict.fromkeys(others, ONE)
    assert says(stack.notices()["InvalidTargetIP"], TARGET_IP)
