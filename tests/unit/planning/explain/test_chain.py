"""Breaks a deployed host in many ways, and tests what `pic explain` names as the cause."""

import json

import pytest

from pic.model.endpoints import NOT_LISTED
from pic.model.notices import Ending, Stop
from pic.model.snapshot import Snapshot
from pic.planning.explain.chain import Chains
from pic.planning.explain.explanation import Explanation
from pic.settings.parse import Settings
from tests.histories import objects
from tests.support.controllers import HOST, MIDDLEWARES, PORTS, stack_with_traefik
from tests.support.endpoints import endpoint_slice
from tests.support.rebuilding import TRUSTED
from tests.support.wording import says

DIRECT = {"ingressClassName": "pangolin"}
ENTRY_POINTS = "traefik.ingress.kubernetes.io/router.entrypoints"


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        service(stack)
        pods(stack, one=True, two=False)
        ports = [(it["name"], it["port"]) for it in PORTS]
        proxy = endpoint_slice("traefik", ports=ports, proxy=True)
        stack.site.put("EndpointSlice", "edge", "traefik", proxy)
        yield stack


def service(stack, annotations=(), **spec):
    spec = {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": "http"}], **spec}
    body = {"metadata": {"annotations": dict(annotations)}, "spec": spec}
    stack.site.put("Service", "red", "web", body)


def pods(stack, **given):
    stack.site.put("EndpointSlice", "red", "web", endpoint_slice(**given))


def deploy(stack, **annotations):
    stack.ingress("red/web", spec=DIRECT, **annotations)
    assert stack.up() == 0


def resource(stack):
    return next(it for it in stack.server.store.resources.values() if it["fullDomain"] == HOST)


def target(stack):
    return stack.server.store.targets_of(resource(stack)["resourceId"])[0]


def dashboard(stack, **fields):
    stack.server.ask("POST", f"/resource/{resource(stack)['resourceId']}", fields)


def site(stack):
    return stack.server.store.sites[stack.server.site_id]


def delete_site(stack):
    stack.server.store.targets.clear()
    del stack.server.store.sites[stack.server.site_id]


def delete_domains(stack):
    stack.server.store.domains.clear()


def unverify(stack):
    for domain in stack.server.store.domains.values():
        domain["verified"] = False


def explained(stack, host=HOST, **settings):
    return json.loads(stack.pic("explain", host, "--output", "json", **settings).out)["hosts"][0]


def states(stack, link, host=HOST, **settings):
    return [it["state"] for it in explained(stack, host, **settings)["chain"] if it["link"] == link]


def has_cause(stack, cause, *facts, host=HOST):
    """Assert that a cause leads the text, and that the host's row in `pic status` agrees."""
    found, text = explained(stack, host)["cause"], stack.pic("explain", host).out
    assert f"{found['link']} {found['state']}" == cause, text
    assert found["message"] in text.splitlines()[1]
    for row in json.loads(stack.pic("status", "--output", "json").out)["resources"]:
        assert (row["state"] == "error") == (found["state"] == "broken")
    return says(text, *facts)


def test_a_working_host_has_no_cause(stack):
    deploy(stack)

    assert explained(stack)["cause"] is None
    assert says(stack.pic("explain", HOST).out, "home", "red/web", "1 of 2", 8080)


BREAKS = {
    "deleted": (
        lambda it: it.server.store.delete_resource(resource(it)["resourceId"]),
        "resource broken",
        "pic up",
    ),
    "disabled": (lambda it: dashboard(it, enabled=False), "resource broken", "disabled"),
    "no target": (lambda it: target(it).update(enabled=False), "resource pending", "backend"),
    "other path": (
        lambda it: target(it).update(path="/v1", pathMatchType="prefix"),
        "resource broken",
        "/v1",
    ),
    "deleted domain": (delete_domains, "resource broken", "DomainNotVerified"),
    "domain": (unverify, "resource remark", "DomainNotVerified"),
    "blocked by hand": (lambda it: dashboard(it, blockAccess=True), "protection broken", "blocked"),
    "blocked": (lambda it: deploy(it, block_access="true"), "protection remark", "block-access"),
    "no login": (
        lambda it: it.ingress("red/web", spec=DIRECT, sso="true"),
        "protection broken",
        "login",
    ),
    "offline": (lambda it: site(it).update(online=False), "site broken", "home"),
    "no site": (delete_site, "site broken", "home"),
    "no Service": (lambda it: it.site.delete("Service", "red", "web"), "service broken", "web"),
    "other port": (lambda it: service(it, ports=[{"port": 81}]), "service broken", 81),
    "no pods": (pods, "endpoints remark", "app=web"),
    "not ready": (lambda it: pods(it, one=False), "endpoints remark", "one"),
    "named port": (lambda it: pods(it, ports=(), one=True), "endpoints remark", "targetPort http"),
    "unhealthy": (
        lambda it: target(it).update(hcEnabled=True, hcHealth="unhealthy"),
        "endpoints broken",
        "health",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("damage", "cause", "fact"), BREAKS.values(), ids=BREAKS)
def test_the_cause_comes_first(stack, damage, cause, fact):
    deploy(stack)
    damage(stack)

    assert has_cause(stack, cause, fact)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["deleted", "other path", "no login"])
def test_the_command_of_the_remedy_repairs_the_host(stack, name):
    deploy(stack)
    BREAKS[name][0](stack)

    flags = explained(stack)["cause"]["remedy"].partition("pic up")[2].split()

    assert stack.pic("up", "--yes", *flags).code == 0
    assert explained(stack)["cause"] is None


def test_no_digest_is_offered_that_the_next_run_would_not_accept(stack):
    deploy(stack)
    dashboard(stack, blockAccess=True)

    [held] = explained(stack)["held"]

    assert stack.held() == {}
    assert held["digest"] not in stack.pic("explain", HOST).out


def test_a_snapshot_file_shows_no_link_as_working(stack, tmp_path):
    deploy(stack)
    file = tmp_path / "prod.json"
    file.write_text(stack.pic("snapshot").out)

    out = stack.pic("explain", HOST, "--snapshot", str(file), "--output", "json").out

    assert {it["state"] for it in json.loads(out)["hosts"][0]["chain"]} == {"not-checked"}


AT_PROXY = {
    "no proxy": (lambda it: it.site.delete("Service", "edge", "traefik"), "proxy broken", "edge"),
    "no proxy pods": (
        lambda it: it.site.delete("EndpointSlice", "edge", "traefik"),
        "proxy remark",
        "edge/traefik",
    ),
    "entry point": (lambda it: it.exposed(theirs={ENTRY_POINTS: "web"}), "proxy remark", 404),
    "Middleware": (
        lambda it: it.exposed(theirs={MIDDLEWARES: "red-zip@kubernetescrd"}),
        "proxy broken",
        "red-zip@kubernetescrd",
    ),
    "no route": (lambda it: it.exposed(spec={"rules": [{"host": HOST}]}), "proxy remark", HOST),
    **{name: BREAKS[name] for name in ("no Service", "no pods")},
}


@pytest.mark.slow
@pytest.mark.parametrize(("damage", "cause", "fact"), AT_PROXY.values(), ids=AT_PROXY)
def test_a_request_is_followed_through_a_controller(stack, damage, cause, fact):
    stack.exposed()
    assert (stack.up(), explained(stack)["cause"]) == (0, None)
    damage(stack)

    assert has_cause(stack, cause, fact)


@pytest.mark.slow
@pytest.mark.parametrize("lead", ["gateway", "routes"])
def test_a_gateway_that_no_longer_accepts_the_route(stack, lead):
    def route(accepted):
        condition = {"type": "Accepted", "status": accepted, "reason": "UnsupportedValue"}
        parent = {"parentRef": objects.parent("red"), "conditions": [condition]}
        body = objects.route("a", {}, 80, "red") | {"status": {"parents": [parent]}}
        stack.site.put("HTTPRoute", "red", "a", body)

    entry = {"gateway": "red/public", "target": lead, "status": "require"}
    if lead == "gateway":
        entry |= {"service": "edge/traefik:80"} | TRUSTED
    stack.settings |= {"sources": ["httproute"], "gateways": [entry], "controllers": None}
    stack.site.put("Gateway", "red", "public", objects.gateway({}, admits=True))
    route("True")
    assert (stack.up(), states(stack, "endpoints")) == (0, ["ok"])
    route("False")

    if lead == "gateway":
        assert has_cause(stack, "proxy broken", "UnsupportedValue")
        stack.site.cluster.all("HTTPRoute")[0]["status"]["parents"] = []
        assert has_cause(stack, "proxy remark", "red/public")
    else:
        assert explained(stack)["cause"] is None, "no request passes the Gateway"


@pytest.mark.parametrize("hostnames", [[HOST], ["*.example.com"], []])
def test_a_gateway_that_no_longer_admits_the_namespace_fails_the_status(stack, hostnames):
    def apply(*, admits):
        gateway = objects.gateway({}, admits=admits)
        gateway["spec"]["listeners"][0]["hostname"] = HOST
        condition = {"type": "Accepted", "status": str(admits), "reason": "NotAllowedByListeners"}
        parent = {"parentRef": objects.parent("red"), "conditions": [condition]}
        route = objects.route("a", {}, 80, "red") | {"status": {"parents": [parent]}}
        route["spec"]["hostnames"] = hostnames
        stack.site.put("Gateway", "red", "public", gateway)
        stack.site.put("HTTPRoute", "red", "a", route)

    entry = {"gateway": "red/public", "target": "gateway", "service": "edge/traefik:80"} | TRUSTED
    stack.settings |= {"sources": ["httproute"], "gateways": [entry], "controllers": None}
    apply(admits=True)
    assert (stack.up(), stack.pic("status").code) == (0, 0)

    apply(admits=False)

    assert stack.pic("status").code == 6
    assert explained(stack)["cause"] is not None


def test_of_several_broken_links_the_first_that_stops_a_request_leads(stack):
    deploy(stack)
    for name in ("no login", "no Service", "offline"):
        BREAKS[name][0](stack)

    assert has_cause(stack, "site broken")
    assert states(stack, "service") == states(stack, "protection") == ["broken"]


def test_each_path_is_followed_to_its_own_service(stack):
    stack.site.put("Service", "red", "admin", {"spec": {"ports": [{"port": 80}]}})
    body = objects.ingress("a2", {}, 80)
    body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"] = "admin"
    stack.site.put("Ingress", "red", "a2", body)
    assert stack.up() == 0
    assert states(stack, "resource") == ["ok", "remark"], "the root has no backend"
    deploy(stack)

    assert has_cause(stack, "endpoints remark", "red/admin", "/admin")
    assert sorted(states(stack, "endpoints")) == ["ok", "remark"]


def test_one_offline_site_of_two(stack):
    stack.server.store.site("home", "spare", online=False)
    deploy(stack, tunnel_name="home,spare")

    assert has_cause(stack, "site pending", "spare", "home")


def test_a_rejected_write_is_the_cause():
    host = Explanation(HOST, ending=Ending.EXPOSED, stop=Stop(), failure="400 not today")

    [step] = Chains(Snapshot(), Settings(), NOT_LISTED).trace_host(host, None)

    assert (step.state, step.message, step.reason) == ("broken", host.failure, "HostFailed")


def test_a_broken_route_of_another_namespace_is_only_a_remark(stack):
    stack.exposed()
    assert stack.up() == 0
    backends = [{"name": "gone", "port": 80}, {"name": "mix", "kind": "TraefikService"}]
    stack.ingress_route("blue/x", f"Host(`{HOST}`) && Path(`/x`)", "zip", services=backends)

    assert sorted(states(stack, "service")) == ["not-checked", "ok", "remark"]
    assert "remark" in states(stack, "proxy")


def test_a_local_site_has_no_state(stack):
    deploy(stack)
    site(stack).update(type="local")

    assert states(stack, "site") == ["not-checked"]


@pytest.mark.parametrize("ports", [(("other", 80),), (("", 80),)], ids=["port", "not ready"])
def test_a_service_without_a_selector_is_mended_in_its_slice(stack, ports):
    service(stack, selector=None)
    pods(stack, ports=ports, one=ports[0][0] == "other")
    deploy(stack)

    assert has_cause(stack, "endpoints remark", "EndpointSlice")


def test_a_headless_service_is_found_by_the_port_of_its_pods(stack):
    service(stack, clusterIP="None", ports=[{"port": 80, "targetPort": 8080}])
    deploy(stack)

    assert states(stack, "service") == states(stack, "endpoints") == ["ok"]


def test_a_pod_with_two_ip_families_counts_once(stack):
    stack.site.put("EndpointSlice", "red", "web-6", endpoint_slice(one=None, two=False))
    deploy(stack)

    assert "1 of 2" in stack.pic("explain", HOST).out


@pytest.mark.parametrize(("spec", "link"), [(DIRECT, "service"), ({}, "endpoints")])
def test_an_external_name_is_not_checked(stack, spec, link):
    stack.settings["allowExternalName"] = True
    service(stack, type="ExternalName", externalName="nas.example.org")
    stack.exposed(spec=spec)

    assert (stack.up(), states(stack, link)) == (0, ["not-checked"])


def test_a_port_is_followed_by_its_protocol(stack):
    stack.settings["portPolicy"] = {"red": ["udp:5353"]}
    ports = [{"name": it.lower(), "port": 53, "protocol": it} for it in ("TCP", "UDP")]
    service(stack, {f"{objects.PREFIX}udp-ports": "5353:53"}, ports=ports)
    pods(stack, ports=[("tcp", 53)], one=True)
    assert stack.up() == 0

    assert has_cause(stack, "endpoints remark", "udp", host="udp:5353")


def test_a_private_host(stack):
    deploy(stack, visibility="private")
    pods(stack)

    assert has_cause(stack, "endpoints remark", "private")
    stack.server.forbid("listSiteResources")
    assert states(stack, "resource") == ["not-checked"]


def test_the_operator_and_its_tunnel(stack):
    def tunnel(status):
        body = {"spec": {"organizationRef": {"name": "home"}}, "status": {"status": status}}
        stack.site.put("PangolinTunnel", "red", "home", body)

    stack.settings |= {"targets": ["pangolin"], "resourceSchema": "targets", "controllers": None}
    stack.settings["tunnelNamespace"] = "red"
    stack.site.put("PangolinOrganization", "red", "home", objects.organization())
    tunnel("Ready")
    deploy(stack)
    assert states(stack, "site") == states(stack, "endpoints") == ["ok"]

    for status, state in {"": "remark", "Creating": "pending", "Error": "broken"}.items():
        tunnel(status)
        assert has_cause(stack, f"site {state}", "red/home")
    stack.site.delete("PangolinTunnel", "red", "home")
    assert has_cause(stack, "site broken", "home")
    [live] = stack.site.cluster.all("PangolinResource")
    live["status"] = {"status": "Error", "conditions": [{"type": "Ready", "message": "quota"}]}
    assert has_cause(stack, "resource broken", "quota")


def test_an_old_account_leaves_only_the_endpoints_unchecked(stack):
    stack.site.cluster.unlisted.add("EndpointSlice")
    deploy(stack)

    answer = stack.pic("explain", HOST)

    assert (answer.code, states(stack, "endpoints")) == (0, ["not-checked"])
    assert says(answer.out, "endpointslices")


def test_a_proxy_outside_the_stack_s_namespaces_is_not_missing(stack):
    stack.exposed()
    assert stack.up() == 0
    stack.settings["namespaces"] = ["red"]

    assert states(stack, "proxy") == ["not-checked", "ok"]


def test_without_pangolin_the_cluster_is_still_checked(stack):
    deploy(stack)
    pods(stack)
    stack.server.forbid("listResources")

    answer = stack.pic("explain", HOST)

    assert states(stack, "resource") == states(stack, "site") == ["not-checked"]
    assert answer.code == 5
    assert says(answer.out, "app=web")


def test_only_explanations_list_the_slices_and_only_once(stack):
    asked, answer = [], stack.site.cluster.answer

    def noting(method, path, body=None):
        if "endpointslices" in path:
            asked.append(path)
        return answer(method, path, body)

    stack.site.cluster.answer = noting
    stack.exposed("blue/web", "b.example.com")
    deploy(stack)
    stack.pic("diff")
    assert asked == []
    stack.pic("status", "--publish")
    assert len(asked) == 1


def test_a_proxy_s_login_and_an_approved_filter_are_named(stack):
    stack.middleware("door", basicAuth={})
    stack.middleware("geo", plugin={"geoblock": {}})
    stack.exposed(theirs={MIDDLEWARES: "red-door@kubernetescrd,red-geo@kubernetescrd"})
    digest = stack.held()["shared"]["digest"]
    assert has_cause(stack, "resource broken", digest)
    assert stack.pic("up", "--yes", "--acknowledge", digest).code == 0

    text = stack.pic("explain", HOST).out

    assert "anyone" not in text.lower()
    assert says(text, "red-door@kubernetescrd", "geoblock", "approved")


@pytest.mark.parametrize(("name", "host"), [("pangolin", HOST), ("lan", HOST), ("lan", "nas.lan")])
def test_a_request_for_a_record_without_pihole_is_answered(stack, name, host):
    wish = {"pihole.io/register": "true"}
    if host != HOST:
        wish["pihole.io/hosts"] = host
    stack.ingress("red/web", spec={"ingressClassName": name}, theirs=wish)

    assert explained(stack, host)["recordProblem"]
    assert says(stack.pic("explain", "ingress", "red/web").out, host, "pic:targets")


def test_a_guess_is_shown_in_the_status_and_does_not_fail_it(stack):
    stack.exposed(theirs={ENTRY_POINTS: "web"})
    assert stack.up() == 0

    answer = stack.pic("status")

    assert (answer.code, "router.entrypoints" in answer.out) == (0, True)
    assert stack.pic("explain", HOST).out.count("router.entrypoints") == 1
    assert explained(stack)["cause"]["remedy"]


def test_a_missing_middleware_has_one_remedy_and_an_unread_one_is_not_missing(stack):
    stack.exposed()
    assert stack.up() == 0
    AT_PROXY["Middleware"][0](stack)
    assert "--acknowledge" not in stack.pic("explain", HOST).out

    stack.site.cluster.unlisted.add("Middleware")
    assert "broken" not in states(stack, "proxy")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "word"),
    [
        *((it, "down") for it in ("disabled", "offline", "no site", "no Service")),
        ("other path", "broken"),
        ("no login", "exposed"),
    ],
)
def test_the_headline_says_whether_a_host_is_down(stack, name, word):
    deploy(stack)
    BREAKS[name][0](stack)

    assert stack.pic("explain", HOST).out.startswith(f"{HOST} is {word}")
    assert explained(stack)["cause"]["remedy"]


@pytest.mark.parametrize(("name", "flags"), [("disabled", []), ("blocked by hand", ["--full"])])
def test_a_host_closed_by_hand_says_how_to_open_it_and_how_to_keep_it_closed(stack, name, flags):
    stack.settings["maxWeakened"] = 1
    deploy(stack)
    BREAKS[name][0](stack)

    assert says(explained(stack)["cause"]["remedy"], "pic up", *flags, "block-access")
    assert stack.pic("up", "--yes", *flags).code == 0
    assert explained(stack)["cause"] is None
